package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * One run with the journal as its workload: load and faults, healing, and the verdict.
 *
 * <p>The entities are <i>accounts</i> under Cluster Sharding. Some accounts take snapshots and
 * delete events by retention, some delete all their events on request, and most accounts keep their
 * events. A projection follows all events by slices. It keeps its read model and its offset in the
 * runner, and resumes at the next node whenever its stream breaks.
 *
 * <p>Two further members have no disk. They run accounts, too, and the four sharded instances of a
 * {@code JdbcProjection.exactlyOnce}, which writes to an H2 database in the runner. Each of these
 * members shares the network links of a node.
 *
 * <p>At the end, all nodes are killed and started again, each account recovers, and a query reads
 * all stored events. One member without a disk is paused during that restart, and then wakes up in
 * the old Pekko cluster.
 *
 * <p>The run checks these promises:
 *
 * <ul>
 *   <li><b>No event is lost or doubled.</b> Each answer has the number of the account's events and
 *       a hash of them. It must equal the last answer, continued by at most one of the open
 *       requests.
 *   <li><b>The projection neither repeats nor skips.</b> Offsets rise, and each event continues its
 *       account's hash. An event may be missing only if the account may have deleted it. In the
 *       end, the read model has each account's last answer.
 *   <li><b>The sharded projection handles each event once.</b> Its table has no event twice, and
 *       has every acknowledged event that cannot have been deleted. The member that was left behind
 *       stops.
 *   <li><b>The stored events are whole.</b> The last query is judged like the projection. An
 *       event's bytes follow from its random token, and are compared at each read.
 *   <li><b>No node runs out of memory.</b> No log has an {@code OutOfMemoryError}, and a node ends
 *       by itself only after Pekko has downed it.
 *   <li><b>The cluster recovers.</b> Within {@code --patience} after each fault, all nodes are
 *       ready and are members of the Pekko cluster.
 *   <li><b>Resources level off</b> in a long run, as {@link Levels} describes.
 * </ul>
 *
 * <p>Requests are sent at a fixed rate, and are not retried. One fault follows the other, each
 * after the cluster has recovered.
 *
 * <p>A request is <i>prompt</i> if it succeeds within a second. {@code promptPercent} in the last
 * line covers all requests. {@code promptPercentOutsideFailures} leaves out the time from a kill,
 * pause, cut, hanging disk or lost disk until the cluster has recovered, so it includes slow and
 * narrow links, the rolling restart and the split. {@code storedEvents} and {@code storedBytes}
 * count what the last query has read.
 *
 * <p>A new entity needs several round trips to recover and persist, so a slow link can make its
 * first request late.
 */
final class JournalChaos {

  /** These faults leave every leader working, so requests are expected to succeed during them. */
  private static final Set<Fault.Kind> WITHOUT_FAILURE =
      EnumSet.of(Fault.Kind.TERMINATE, Fault.Kind.RESHAPE, Fault.Kind.SLOW, Fault.Kind.NARROW);

  private final ChaosOptions options;
  private final ChaosCluster cluster;
  private final Path root;
  private final List<AccountClient> clients;
  private final Accounts accounts;
  private final Waiting waiting;
  private final Findings findings = new Findings();

  JournalChaos(ChaosOptions options, ChaosCluster cluster, Path root) {
    this.root = root;
    this.options = options;
    this.cluster = cluster;
    this.clients = cluster.places().stream().map(AccountClient::new).toList();
    this.accounts = new Accounts(options.size().entities());
    this.waiting = new Waiting(options.patienceSeconds());
  }

  Chaos.Result run() throws IOException, InterruptedException, Chaos.NotStarted {
    cluster.startAll();
    if (!waiting.until("all nodes to be ready", this::isWell)) {
      throw new Chaos.NotStarted();
    }
    Clock clock = new Clock(0);
    ReadModel projected = new ReadModel(accounts);
    ReadModel stored = new ReadModel(accounts);
    ExecutorService projection = Executors.newSingleThreadExecutor();
    try (Strikes strikes = new Strikes(cluster, options.seed(), clock)) {
      var faults = new SerialFaults(options, cluster, strikes, this::isWell, clock, findings);
      try (JournalLoad load = new JournalLoad(options, accounts, clients, faults::serves, clock);
          Levels levels = new Levels(options, cluster, root)) {
        load.start();
        levels.start();
        var unused = projection.submit(() -> follow(projected));
        List<Strike> struck = faults.strikeAll();
        levels.judge(findings);
        if (!load.stop(waiting)) {
          findings.doubt("a request of the load has not ended");
        } else if (findings.violations().isEmpty()) {
          readAfterARestart(load, projected, stored);
        }
        findings.violations("an account has lost or gained events", load.violations());
        findings.violations("the projection got a wrong event", projected.violations());
        findings.violations("the journal holds a wrong event", stored.violations());
        findings.violations("the sharded projection has repeated", cluster.database().doubled());
        judgeNodes(strikes);
        return verdict(load.timings(), struck, stored, levels);
      }
    } finally {
      projection.shutdownNow();
    }
  }

  private boolean isWell() {
    return isReadyWith(cluster.everyone().size());
  }

  private boolean isReadyWith(int members) {
    return cluster.allReady() && clients.stream().allMatch(each -> each.members() == members);
  }

  /** The projection resumes from its offset at the next node whenever its stream breaks. */
  private boolean follow(ReadModel model) throws InterruptedException {
    for (int turn = 0; ; turn++) {
      var unused = clients.get(turn % clients.size()).project("live", model);
      waiting.pass(200);
    }
  }

  private void readAfterARestart(JournalLoad load, ReadModel projected, ReadModel stored)
      throws IOException, InterruptedException {
    System.err.println("chaos: all nodes are killed and started again, and everything is read");
    awaitBookings();
    int left = cluster.database().hasRowsOf(cluster.disklessPlaces().get(0)) ? 0 : 1;
    ChaosNode survivor = cluster.diskless().get(left);
    restartAllBut(survivor);
    if (!waiting.until("all nodes to be ready", () -> isReadyWith(cluster.everyone().size() - 1))) {
      findings.violation("not all nodes are ready after a restart of all nodes");
    } else if (!load.readAll(waiting) || !load.appendToSome(waiting)) {
      findings.violation("an account does not recover after a restart of all nodes");
    } else if (!waiting.until("all events", () -> clients.get(0).project("current", stored))) {
      findings.violation("a query of all events does not come to its end");
    } else {
      var unused = waiting.until("the projection", () -> projected.offset() >= stored.offset());
      findings.violations("the journal lacks events", stored.differences());
      findings.violations("the projection lacks events", projected.differences());
      awaitBookings();
      awaitRefusal(survivor);
    }
  }

  /** The survivor stands still, so that the nodes are back before its resolver has decided. */
  private void restartAllBut(ChaosNode survivor) throws IOException, InterruptedException {
    List<ChaosNode> others = new ArrayList<>(cluster.everyone());
    others.remove(survivor);
    for (ChaosNode other : others) {
      other.kill();
    }
    waiting.pass(2_000); // The survivor finishes the transactions of the events that it has.
    survivor.pause();
    for (ChaosNode other : others) {
      other.mayRun();
    }
  }

  /** The survivor wakes up in the old Pekko cluster, and must not project the newest events. */
  private void awaitRefusal(ChaosNode survivor) throws IOException, InterruptedException {
    int known = NodeLogs.lines(survivor.process()).size();
    survivor.goOn();
    if (!waiting.until("the refusal of " + survivor, () -> hasStopped(survivor, known))) {
      findings.violation(survivor + " goes on in the old Pekko cluster");
    }
  }

  /** On a slow machine, the member's resolver may come first. */
  private static boolean hasStopped(ChaosNode member, int knownLines) {
    try {
      return NodeLogs.lines(member.process()).stream()
          .skip(knownLines)
          .anyMatch(
              line ->
                  line.contains("left this client behind") || line.contains("SBR took decision"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitBookings() throws InterruptedException {
    BookingsDatabase database = cluster.database();
    if (!waiting.until("the sharded projection", () -> database.incomplete(accounts).isEmpty())) {
      findings.violations("the sharded projection lacks events", database.incomplete(accounts));
    }
  }

  private void judgeNodes(Strikes strikes) throws IOException {
    findings.doubts(strikes.problems());
    findings.violations(
        "a node ended although Pekko had not downed it", strikes.endedUnexpectedly());
    NodeLogs.judgeUndamaged(cluster.everyone(), findings);
  }

  private Chaos.Result verdict(
      List<JournalLoad.Timing> timings, List<Strike> struck, ReadModel stored, Levels levels) {
    long events = IntStream.range(0, accounts.size()).mapToLong(this::events).sum();
    List<JournalLoad.Timing> outside =
        timings.stream().filter(timing -> !isInAFailure(timing, struck)).toList();
    long succeeded = timings.stream().filter(JournalLoad.Timing::succeeded).count();
    if (succeeded < timings.size() / 4) {
      findings.doubt("only " + succeeded + " of " + timings.size() + " requests succeeded");
    }
    if (stored.events() == events) {
      findings.doubt("no event was deleted");
    }
    for (Fault.Kind kind : options.faults()) {
      if (struck.stream().noneMatch(each -> each.fault().kind() == kind && each.effect().took())) {
        findings.doubt("no fault " + kind.name().toLowerCase(Locale.ROOT) + " took effect");
      }
    }
    ObjectNode line =
        JsonNodeFactory.instance
            .objectNode()
            .put("verdict", findings.verdict().name().toLowerCase(Locale.ROOT))
            .put("seed", options.seed())
            .put("seconds", options.seconds())
            .put("violations", findings.violations().size())
            .put("faults", struck.size())
            .put("requests", timings.size())
            .put("succeeded", succeeded)
            .put("promptPercent", promptPercent(timings))
            .put("requestsOutsideFailures", outside.size())
            .put("promptPercentOutsideFailures", promptPercent(outside))
            .put("entities", IntStream.range(0, accounts.size()).filter(i -> events(i) > 0).count())
            .put("events", events)
            .put("storedEvents", stored.events())
            .put("storedBytes", stored.bytes());
    levels.report(line);
    showPromptness(timings, struck);
    return Chaos.Result.of(findings, line);
  }

  private long events(int account) {
    return accounts.history(account).events();
  }

  private static boolean isInAFailure(JournalLoad.Timing timing, List<Strike> struck) {
    return struck.stream()
        .anyMatch(each -> !WITHOUT_FAILURE.contains(each.fault().kind()) && meets(timing, each));
  }

  private static boolean meets(JournalLoad.Timing timing, Strike strike) {
    return timing.ended() >= strike.began() && timing.began() <= strike.ended();
  }

  private static double promptPercent(List<JournalLoad.Timing> timings) {
    long prompt = timings.stream().filter(JournalLoad.Timing::isPrompt).count();
    return timings.isEmpty() ? 100 : Math.floor(prompt * 10_000.0 / timings.size()) / 100;
  }

  /** Shows for each fault, and for the calm after it, how many requests were prompt. */
  private static void showPromptness(List<JournalLoad.Timing> timings, List<Strike> struck) {
    for (int i = 0; i < struck.size(); i++) {
      Strike strike = struck.get(i);
      long next = i + 1 < struck.size() ? struck.get(i + 1).began() : Long.MAX_VALUE;
      System.err.printf(
          Locale.ROOT,
          "chaos: at %d s, %s: %.2f %% of the requests were prompt, and %.2f %% afterwards%n",
          TimeUnit.NANOSECONDS.toSeconds(strike.began()),
          strike.fault().text(),
          promptPercent(timings.stream().filter(each -> meets(each, strike)).toList()),
          promptPercent(
              timings.stream()
                  .filter(each -> each.began() > strike.ended() && each.ended() < next)
                  .toList()));
    }
  }
}
