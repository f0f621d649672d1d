package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.raftactors.Token;

/**
 * The clients of all that is promised exactly once: increments with ids, trials, floods and
 * streams. The run's own thread starts, stops, settles and judges them, in this order. Streams go
 * on to the end.
 *
 * <p>The run checks these promises:
 *
 * <ul>
 *   <li>The counter is exact, no two increments get the same value, and an increment that is
 *       repeated up to two minutes later gets the same answer.
 *   <li>A session has up to eight additions in flight. A committed addition is applied once, a
 *       rejected one never, and any other at most once, all in the order in which they were sent.
 *       The same holds for a batch, of which all or nothing is applied.
 *   <li>A ticket is decided twice, committed at about its expiry, or abandoned. The first decision
 *       counts. The command is applied once if an outcome says so, and never after a rollback,
 *       after expiry or without a decision.
 *   <li>A timer is left alone, or is cancelled or set anew at about its time. It fires once, not
 *       before it is due, and not if it was cancelled in time.
 *   <li>All streams of a partition are alike, are in order, and reach the end. They have every
 *       acknowledged write, and nothing that had no effect.
 * </ul>
 */
final class OnceLoad implements AutoCloseable {

  private static final int CLIENTS_OF_A_KIND = 2;
  private static final int PAUSE_MILLIS = 400;
  private static final int KEYS_IN_A_CALL = 200;
  private static final int FAILURES_SHOWN = 5;

  private interface Client {
    void run(Random random) throws InterruptedException;
  }

  private final ChaosOptions options;
  private final Waiting waiting;
  private final Findings findings;
  private final Random random;
  private final Calls calls;
  private final Increments increments;
  private final Trials trials;
  private final Floods floods;
  private final List<StreamReader> readers = new CopyOnWriteArrayList<>();
  private final ChaosCluster cluster;
  private final Ranges ranges;
  private final ExecutorService writing = Executors.newCachedThreadPool();
  private final ExecutorService reading = Executors.newCachedThreadPool();
  private final Map<String, Long> values = new HashMap<>();
  private final Set<StreamJudge.Write> lastWrites = new HashSet<>();
  private final ObjectNode figures = Calls.arguments();

  OnceLoad(
      ChaosOptions options,
      ChaosCluster cluster,
      Ranges ranges,
      Clock clock,
      Waiting waiting,
      Findings findings) {
    this.options = options;
    this.waiting = waiting;
    this.findings = findings;
    this.random = new Random(options.seed());
    this.calls = new Calls(cluster, clock, waiting, findings);
    this.increments = new Increments(calls, waiting, clock, findings);
    this.trials = new Trials(calls, waiting, findings);
    this.floods = new Floods(options, cluster, calls, clock, findings);
    this.cluster = cluster;
    this.ranges = ranges;
  }

  /** Starts the full load, ahead of the other clients. */
  void flood() {
    cluster.nodes().forEach(node -> launch(writing, own -> floods.run(node, writing::isShutdown)));
  }

  void start() {
    for (int i = 0; i < Increments.clients(options); i++) {
      launch(writing, own -> increments.run(options, own));
    }
    for (Trial.Kind kind : Trial.Kind.values()) {
      for (int i = 0; i < CLIENTS_OF_A_KIND; i++) {
        launch(writing, own -> runTrials(kind, own));
      }
    }
    ranges.onEachPartition(this::stream);
  }

  private void stream(int partition) {
    for (ChaosNode node : cluster.nodes()) {
      StreamReader reader = new StreamReader(calls, node, partition);
      readers.add(reader);
      launch(reading, own -> follow(reader, partition));
    }
  }

  private void launch(ExecutorService threads, Client client) {
    Random own = new Random(random.nextLong());
    threads.execute(
        () -> {
          try {
            client.run(own);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } catch (RuntimeException e) {
            findings.doubt("a client failed: " + e);
          }
        });
  }

  private void runTrials(Trial.Kind kind, Random own) throws InterruptedException {
    while (!writing.isShutdown()) {
      trials.run(kind, own);
      waiting.pass(own.nextInt(PAUSE_MILLIS));
    }
  }

  private void follow(StreamReader reader, int partition) throws InterruptedException {
    while (!reading.isShutdown() && !ranges.isGone(partition)) {
      if (!reader.read()) {
        waiting.pass(PAUSE_MILLIS);
      }
    }
  }

  /** Lets no more trials begin. */
  void stop() {
    writing.shutdown();
  }

  /** Waits until nothing more will be applied: all increments are made, and no timer is pending. */
  void settle() throws InterruptedException {
    while (!writing.awaitTermination(5, TimeUnit.SECONDS)) { // each client has its own patience
      System.err.printf("chaos: waiting for clients, %d increments are sent%n", increments.sent());
    }
    List<Trial> timers = new ArrayList<>(trials.done());
    timers.removeIf(trial -> trial.kind() != Trial.Kind.TIMER);
    for (Trial timer : timers) {
      if (mayBePending(timer)
          && calls
              .result(random, "cancel-timer", Calls.arguments().put("key", timer.key()))
              .isEmpty()) {
        findings.violation("after the last fault, " + timer.key() + " cannot be cancelled");
        return;
      }
    }
    waiting.until(
        "all timers to fire",
        () -> {
          read(timers.stream().map(Trial::key).toList());
          timers.removeIf(timer -> !timer.isPending(values.getOrDefault(timer.key(), 0L)));
          return timers.isEmpty();
        });
  }

  /** True if no answer tells whether a timer will fire. */
  private static boolean mayBePending(Trial timer) {
    List<Trial.Promise> promises = timer.steps().stream().map(Trial.Step::promise).toList();
    return !promises.contains(Trial.Promise.ONCE) && !promises.equals(List.of(Trial.Promise.NEVER));
  }

  /** Reads keys through one node; false if a read is not answered. */
  private boolean read(List<String> keys) {
    ChaosNode node = calls.anyNode(random);
    for (int from = 0; from < keys.size(); from += KEYS_IN_A_CALL) {
      List<String> some = keys.subList(from, Math.min(keys.size(), from + KEYS_IN_A_CALL));
      JsonNode answers = calls.once(node, "values", Calls.arguments().putPOJO("keys", some));
      for (int i = 0; i < some.size(); i++) {
        JsonNode answer = answers.path(i);
        if (answer.isEmpty()) {
          return false;
        }
        values.put(some.get(i), answer.path("value").asLong());
        if (answer.has("index")
            && !some.get(i).startsWith(Floods.UNSTREAMED)
            && !options.reshapes()) { // else it may be one of an earlier partition
          lastWrites.add(
              new StreamJudge.Write(
                  answer.get("partition").asLong(), answer.get("index").asLong(), some.get(i)));
        }
      }
    }
    return true;
  }

  /**
   * Reads all its keys and judges them. Returns the number of commands that were applied to them.
   */
  long judgeValues() throws InterruptedException {
    List<Trial> done = trials.done();
    List<String> keys = new ArrayList<>(List.of(Increments.KEY));
    done.forEach(trial -> keys.add(trial.key()));
    floods.done().forEach(flooded -> keys.add(flooded.key()));
    if (!waiting.until("the values of all trials", () -> read(keys))) {
      findings.violation("in the end, the counter and the keys of the trials cannot be read");
      return 0;
    }
    long counter = values.getOrDefault(Increments.KEY, 0L);
    OnceJudge.counter(
        increments.sent(), increments.answers(), increments.lostResults(), counter, findings);
    OnceJudge.trials(done, values, findings);
    figures
        .put("increments", increments.sent())
        .put("counter", counter)
        .put("attemptsInDoubt", increments.inDoubt())
        .put("incrementsUnknown", increments.unknown())
        .put("incrementResultsLost", increments.lostResults().size());
    for (Trial.Kind kind : Trial.Kind.values()) {
      String name = kind.name().toLowerCase(Locale.ROOT);
      long once = steps(kind, Trial.Promise.ONCE);
      figures.put(name + "Commands", once);
      if (once == 0) {
        findings.doubt("no " + name + " succeeded");
      }
    }
    figures
        .put("sessionUnknown", steps(Trial.Kind.SESSION, Trial.Promise.UNKNOWN))
        .put("sessionLost", steps(Trial.Kind.SESSION, Trial.Promise.OPEN));
    return counter
        + judgeFloods()
        + done.stream()
            .mapToLong(trial -> trial.commands(values.getOrDefault(trial.key(), 0L)))
            .sum();
  }

  /** Returns the number of commands that floods have had applied. */
  private long judgeFloods() {
    OnceJudge.floods(floods.done(), values, findings);
    floods.count(figures);
    if (options.fullLoad() && floods.done().stream().allMatch(key -> key.rounds() == 0)) {
      findings.doubt("no write of the full load succeeded");
    }
    return Floods.commands(floods.done(), values);
  }

  private long incrementsWithoutResult() {
    return increments.sent()
        - increments.answers().stream().map(Increments.Answer::id).distinct().count();
  }

  private long steps(Trial.Kind kind, Trial.Promise promise) {
    return trials.done().stream()
        .filter(trial -> trial.kind() == kind)
        .flatMap(trial -> trial.steps().stream())
        .filter(step -> step.promise() == promise)
        .count();
  }

  /**
   * Lets the streams come to the end, and judges them.
   *
   * @param lastIndexes that of the last command of each partition
   * @param commands number of all commands that were applied
   * @param placed the operations of the other clients
   */
  void judgeStreams(Map<Integer, Long> lastIndexes, long commands, List<Placed> placed)
      throws InterruptedException {
    Supplier<List<StreamReader>> behind =
        () -> readers.stream().filter(reader -> reader.isBehind(lastIndexes)).toList();
    if (!waiting.until("all streams to reach the end", () -> behind.get().isEmpty())) {
      findings.violation("streams do not reach " + lastIndexes + ": " + behind.get());
    }
    reading.shutdownNow();
    List<StreamJudge.Write> writes = new ArrayList<>(lastWrites);
    for (Placed one : placed) {
      if (one.isWrite()) {
        writes.add(
            new StreamJudge.Write(one.place().partition(), one.place().index(), one.input().key()));
      }
    }
    Set<Long> incremented = new HashSet<>();
    for (Increments.Answer answer : increments.answers()) {
      if (answer.namesItsEntry()) {
        Token token = answer.token();
        writes.add(new StreamJudge.Write(token.partition().value(), token.index(), Increments.KEY));
        incremented.add(token.index());
      }
    }
    int gaps = readers.stream().mapToInt(StreamReader::gaps).sum();
    StreamJudge streams =
        new StreamJudge(
            readers.stream().flatMap(reader -> reader.runs().stream()).toList(), findings);
    streams.alike();
    streams.contain(writes);
    List<FloodedKey> unstreamed = new ArrayList<>();
    for (FloodedKey key : floods.done()) {
      if (Floods.isStreamed(key)) {
        streams.showAtMost(key.key(), Floods.commands(List.of(key), values));
      } else {
        unstreamed.add(key);
      }
    }
    streams.count(commands - Floods.commands(unstreamed, values), gaps == 0 && !options.reshapes());
    streams.showOnlyEffects(trials.done(), values);
    streams.showAtMost(Increments.KEY, values.getOrDefault(Increments.KEY, 0L));
    if (incrementsWithoutResult() == 0
        && increments.answers().stream().allMatch(Increments.Answer::namesItsEntry)) {
      streams.showOnlyAt(Increments.KEY, incremented);
    }
    if (streams.commands() == 0) {
      findings.doubt("no stream has emitted anything");
    }
    figures.put("streamedCommands", streams.commands()).put("streamGaps", gaps);
  }

  /** Judges the requests of sessions that were answered with anything but a result. */
  void judgeSessions(List<Strike> strikes) {
    List<SessionFailure> failures =
        Stream.concat(calls.failures().stream(), floods.failures().stream()).toList();
    failures.stream().limit(FAILURES_SHOWN).forEach(each -> System.err.println("chaos: " + each));
    figures.put("sessionFailed", failures.size());
    findings.violations(
        "a request of a session has failed, and no fault explains it",
        failures.stream()
            .filter(each -> !each.isExplainedBy(strikes))
            .map(SessionFailure::toString)
            .toList());
  }

  /** Returns what the judging has counted. */
  ObjectNode figures() {
    return figures;
  }

  @Override
  public void close() {
    writing.shutdownNow();
    reading.shutdownNow();
  }
}
