package org.raftactors.examples.chaos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.raftactors.examples.process.NodeClient;
import org.raftactors.testkit.internal.linearizability.RegisterInput;

/**
 * Demands that the service is back within 10 s after a fault of all connections. Each node must
 * then answer a linearizable read of each partition that it could read before. A busy machine can
 * delay one trial, so a fault is a violation only if every trial is late, or if one is late by a
 * minute.
 */
final class Healing {

  private static final int WITHIN_SECONDS = 10;
  private static final int TRIALS = 3;
  private static final int RECOVERY_SECONDS = 60;
  private static final int RETRY_MILLIS = 500;

  /** TCP's next retransmission comes 24 s after the end of such a cut. */
  private static final int CUT_MILLIS = 27_000;

  /** No fault of a schedule has this number. */
  private static final int FAULT = -1;

  /** A read of one partition through one node. */
  record Use(String name, BooleanSupplier succeeds) {
    @Override
    public String toString() {
      return name;
    }
  }

  /** Lets time pass. */
  interface Pause {
    void pass(long millis) throws InterruptedException;
  }

  private final List<Link> links;
  private final Findings findings;
  private final LongSupplier nanos;
  private final Pause pause;
  private final Executor threads;
  private long slowestMillis;

  Healing(List<Link> links, Findings findings, LongSupplier nanos, Pause pause, Executor threads) {
    this.links = links;
    this.findings = findings;
    this.nanos = nanos;
    this.pause = pause;
    this.threads = threads;
  }

  /**
   * Judges real nodes.
   *
   * @param answers show a key of each partition
   * @return the longest time that the service took to return in the trials that passed
   */
  static long judge(ChaosCluster cluster, Waiting waiting, Findings findings, List<Placed> answers)
      throws InterruptedException {
    Map<Long, String> keys = new HashMap<>();
    answers.stream()
        .sorted(Comparator.comparingLong(Placed::ended))
        .forEach(each -> keys.put(each.place().partition(), each.input().key()));
    NodeClient http = new NodeClient();
    List<Use> uses = new ArrayList<>();
    for (ChaosNode node : cluster.expected()) {
      for (String key : keys.values()) {
        uses.add(new Use(key + " through " + node, () -> reads(http, node, key)));
      }
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      return new Healing(cluster.links(), findings, System::nanoTime, waiting::pass, threads)
          .judge(uses);
    } finally {
      threads.shutdown();
    }
  }

  private static boolean reads(NodeClient http, ChaosNode node, String key) {
    RegisterInput get = new RegisterInput.Get(key);
    return Requests.answer(get, Requests.send(http, node.process(), get)).output() != null;
  }

  /** Cuts all connections for a long time, and later lets a firewall forget them. */
  long judge(List<Use> all) throws InterruptedException {
    List<Use> uses = new ArrayList<>(all);
    uses.removeAll(late(uses, WITHIN_SECONDS));
    if (uses.isEmpty()) {
      findings.doubt("no read succeeded before the last faults of the network");
    } else if (isBackAfter("a cut of " + CUT_MILLIS / 1_000 + " s", Link.Mode.BLACK_HOLE, uses)) {
      var unused = isBackAfter("a firewall has forgotten all connections", Link.Mode.FORGET, uses);
    }
    return slowestMillis;
  }

  private boolean isBackAfter(String fault, Link.Mode mode, List<Use> uses)
      throws InterruptedException {
    List<Use> late = List.of();
    for (int trial = 0; trial < TRIALS; trial++) {
      System.err.println("chaos: the service must be back after " + fault);
      links.forEach(link -> link.impose(FAULT, mode, 0));
      pause.pass(mode == Link.Mode.BLACK_HOLE ? CUT_MILLIS : 0);
      links.forEach(link -> link.lift(FAULT));
      long repaired = nanos.getAsLong();
      late = late(uses, WITHIN_SECONDS);
      if (late.isEmpty()) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - repaired);
        slowestMillis = Math.max(slowestMillis, millis);
        return true;
      }
      // A trial that began amid the back-off of this one could end just before a retransmission.
      List<Use> lost = late(late, RECOVERY_SECONDS);
      if (!lost.isEmpty()) {
        findings.violation(
            "reads failed for %s s after %s: %s"
                .formatted(WITHIN_SECONDS + RECOVERY_SECONDS, fault, lost));
        return false;
      }
    }
    findings.violation(
        "in each of %s trials, reads failed for %s s after %s; in the last trial %s"
            .formatted(TRIALS, WITHIN_SECONDS, fault, late));
    return false;
  }

  /** Tries all uses at once, again and again, and returns those that do not succeed in time. */
  private List<Use> late(List<Use> uses, int seconds) throws InterruptedException {
    Set<Use> open = ConcurrentHashMap.newKeySet();
    open.addAll(uses);
    long end = nanos.getAsLong() + TimeUnit.SECONDS.toNanos(seconds);
    while (!open.isEmpty() && nanos.getAsLong() - end < 0) {
      for (Use use : open) {
        threads.execute(
            () -> open.removeIf(each -> each.equals(use) && use.succeeds().getAsBoolean()));
      }
      pause.pass(RETRY_MILLIS);
    }
    return List.copyOf(open);
  }
}
