package org.raftactors.examples.chaos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.raftactors.examples.process.NodeClient;
import org.raftactors.testkit.linearizability.RegisterInput;

/**
 * Demands that the service is back within 10 s after a fault of all connections. Each node must
 * then answer a linearizable read of each partition that it could read before. A busy machine can
 * delay one trial, so only a fault after which every trial is late is a violation.
 */
final class Healing {

  private static final int WITHIN_SECONDS = 10;
  private static final int TRIALS = 3;
  private static final int RETRY_MILLIS = 500;

  /** TCP's next retransmission comes 24 s after the end of such a cut. */
  private static final int CUT_MILLIS = 27_000;

  /** No fault of a schedule has this number. */
  private static final int FAULT = -1;

  /** A read of one partition through one node. */
  record Use(ChaosNode node, String key) {
    @Override
    public String toString() {
      return key + " through " + node;
    }
  }

  private final ChaosCluster cluster;
  private final Waiting waiting;
  private final Findings findings;
  private long slowestMillis;

  Healing(ChaosCluster cluster, Waiting waiting, Findings findings) {
    this.cluster = cluster;
    this.waiting = waiting;
    this.findings = findings;
  }

  /**
   * Cuts all connections for a long time, and later lets a firewall forget them.
   *
   * @param answers show a key of each partition
   * @return the longest time that the service took to return in the trials that passed
   */
  long judge(List<Placed> answers) throws InterruptedException {
    Map<Long, String> keys = new HashMap<>();
    answers.stream()
        .sorted(Comparator.comparingLong(Placed::ended))
        .forEach(each -> keys.put(each.place().partition(), each.input().key()));
    List<Use> uses = new ArrayList<>();
    cluster.expected().forEach(node -> keys.values().forEach(key -> uses.add(new Use(node, key))));
    uses.removeAll(late(uses));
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
      cluster.links().forEach(link -> link.impose(FAULT, mode, 0));
      waiting.pass(mode == Link.Mode.BLACK_HOLE ? CUT_MILLIS : 0);
      cluster.links().forEach(link -> link.lift(FAULT));
      long repaired = System.nanoTime();
      late = late(uses);
      if (late.isEmpty()) {
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - repaired);
        slowestMillis = Math.max(slowestMillis, millis);
        return true;
      }
    }
    findings.violation(
        "in each of %s trials, reads failed for %s s after %s; in the last trial %s"
            .formatted(TRIALS, WITHIN_SECONDS, fault, late));
    return false;
  }

  /** Tries all uses at once, again and again, and returns those that do not succeed in time. */
  private List<Use> late(List<Use> uses) throws InterruptedException {
    NodeClient http = new NodeClient();
    Set<Use> open = ConcurrentHashMap.newKeySet();
    open.addAll(uses);
    Predicate<Use> succeeds =
        use -> {
          RegisterInput get = new RegisterInput.Get(use.key());
          return Requests.answer(get, Requests.send(http, use.node().process(), get)).output()
              != null;
        };
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(WITHIN_SECONDS);
      while (!open.isEmpty() && System.nanoTime() - end < 0) {
        open.forEach(
            use ->
                threads.execute(
                    () -> open.removeIf(each -> each.equals(use) && succeeds.test(use))));
        waiting.pass(RETRY_MILLIS);
      }
      return List.copyOf(open);
    } finally {
      threads.shutdown();
    }
  }
}
