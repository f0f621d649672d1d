package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The full load. Each node runs a flood: closed loops of writes in its session, over keys of its
 * own. A thread for each node keeps that going, and collects its reports. After a failed write or a
 * missing report, a flood with new keys follows. Thread-safe.
 *
 * <p>Each write must be applied once and in order, and must be answered within two minutes after
 * the load. Only a full disk or a fault of its own node may make it fail. After a kill, the flood's
 * keys must hold every write that the node had reported.
 */
final class Floods {

  /** Beginning of the keys that streams leave out. Each flood has one other key. */
  static final String UNSTREAMED = "flood-";

  private static final int KEYS = 128;
  private static final int POLL_MILLIS = 250;
  private static final int LEASE_MILLIS = 5_000;

  private final ChaosCluster cluster;
  private final Calls calls;
  private final Clock clock;
  private final Waiting waiting;
  private final Pauses pauses;
  private final Findings findings;

  /** Time of the run by which all writes must be answered. */
  private final long lastMillis;

  private final AtomicInteger numbers = new AtomicInteger();
  private final AtomicLong slowestMillis = new AtomicLong();
  private final Queue<FloodedKey> done = new ConcurrentLinkedQueue<>();
  private final Queue<SessionFailure> failures = new ConcurrentLinkedQueue<>();

  Floods(ChaosOptions options, ChaosCluster cluster, Calls calls, Clock clock, Findings findings) {
    this.findings = findings;
    this.lastMillis = (options.seconds() + options.patienceSeconds()) * 1_000L;
    this.cluster = cluster;
    this.calls = calls;
    this.clock = clock;
    this.waiting = new Waiting(options.patienceSeconds());
    this.pauses = new Pauses(options, clock);
  }

  /** Runs one flood after the other at a node that is ready, until the load is over. */
  void run(ChaosNode node, BooleanSupplier isOver) throws InterruptedException {
    while (!isOver.getAsBoolean()) {
      if (cluster.isReady(node)) {
        flood(node, numbers.incrementAndGet(), isOver);
      }
      waiting.pass(POLL_MILLIS);
    }
  }

  private void flood(ChaosNode node, int number, BooleanSupplier isOver)
      throws InterruptedException {
    String name = UNSTREAMED + number;
    List<String> keys =
        IntStream.range(0, KEYS)
            .mapToObj(i -> i == 0 ? "streamed-" + name : name + "-" + i)
            .toList();
    ObjectNode first = poll(name, true).putPOJO("keys", keys);
    first.putPOJO("by", IntStream.range(0, FloodedKey.STEPS).mapToObj(Trial::amount).toList());
    JsonNode report = calls.once(node, "flood", first);
    if (report.has("rejected")) {
      return; // nobody listened
    }
    Priority.lower(report.path("pid").asLong());
    JsonNode answer = report;
    boolean goesOn = true;
    while (answer.has("rounds") && (goesOn || !answer.get("idle").asBoolean())) {
      if (clock.nowMillis() > lastMillis) {
        findings.violation("long after the last fault, writes of " + node + " have no answer");
        break;
      }
      waiting.pass(POLL_MILLIS);
      goesOn = report.get("failures").isEmpty() && !isOver.getAsBoolean();
      answer = calls.once(node, "flood", poll(name, goesOn));
      report = answer.has("rounds") ? answer : report;
    }
    note(node, keys, report, goesOn || !answer.path("idle").asBoolean());
  }

  private ObjectNode poll(String name, boolean goesOn) {
    return Calls.arguments()
        .put("key", name)
        .put("millis", goesOn && pauses.left() == 0 ? LEASE_MILLIS : 0);
  }

  private void note(ChaosNode node, List<String> keys, JsonNode report, boolean isLost) {
    slowestMillis.accumulateAndGet(report.path("slowestMs").asLong(), Math::max);
    for (int i = 0; i < keys.size(); i++) {
      JsonNode failure = report.path("failures").path(keys.get(i));
      List<Trial.Step> last = new ArrayList<>();
      for (JsonNode outcome : failure.path("outcomes")) {
        last.add(new Trial.Step(Trial.Promise.of(outcome), outcome.path("result").asLong(), 0));
      }
      long rounds = report.path("rounds").path(i).asLong();
      done.add(new FloodedKey(keys.get(i), rounds, last, isLost && last.isEmpty()));
      if (Calls.hasFailure(failure)) {
        // No fault outlasts the deadline of these writes, so their duration excuses nothing.
        long ended = inRun(failure.get("ended"));
        failures.add(
            new SessionFailure(
                cluster.nodes().indexOf(node), ended, ended, failure.get("outcomes").toString()));
      }
    }
  }

  /** Converts a time of day, which all processes of the machine share. */
  private long inRun(JsonNode millis) {
    return clock.now()
        - TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis() - millis.asLong());
  }

  /** Keys of the floods that are over. */
  List<FloodedKey> done() {
    return List.copyOf(done);
  }

  /** Rounds with a write that was rejected, or whose outcome is unknown. */
  List<SessionFailure> failures() {
    return List.copyOf(failures);
  }

  /** Adds the figures of the floods to the last line. */
  void count(ObjectNode figures) {
    figures
        .put("floodWrites", done.stream().mapToLong(FloodedKey::acknowledged).sum())
        .put("floodSlowestMs", slowestMillis.get())
        .put("floodsLost", done.stream().filter(key -> key.isOpen() && isStreamed(key)).count());
  }

  static boolean isStreamed(FloodedKey key) {
    return !key.key().startsWith(UNSTREAMED);
  }

  /** Returns the number of commands that were applied to some keys. */
  static long commands(List<FloodedKey> keys, Map<String, Long> values) {
    return keys.stream()
        .mapToLong(key -> FloodedKey.commands(values.getOrDefault(key.key(), 0L)))
        .sum();
  }
}
