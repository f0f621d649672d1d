package org.raftactors.examples.chaos;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Has one leader after the other hand over. Unlike a drain, that needs no change of the cluster's
 * map, of which there are only a few a second under full load. Thread-safe.
 */
final class Transfers {

  private static final int PAUSE_MILLIS = 4_000;

  private record Leader(ChaosNode node, int partition) {}

  private final ChaosCluster cluster;
  private final LeaderWatch watch;
  private final Calls calls;
  private final Waiting waiting;
  private final AtomicInteger done = new AtomicInteger();

  Transfers(ChaosCluster cluster, LeaderWatch watch, Calls calls, Waiting waiting) {
    this.cluster = cluster;
    this.watch = watch;
    this.calls = calls;
    this.waiting = waiting;
  }

  void run(Random random, BooleanSupplier isOver) throws InterruptedException {
    while (!isOver.getAsBoolean()) {
      List<Leader> leaders = new ArrayList<>();
      for (ChaosNode node : cluster.expected()) {
        LeaderWatch.Sight sight = watch.sights().get(node.toString());
        if (sight != null) {
          sight.led().forEach(partition -> leaders.add(new Leader(node, partition)));
        }
      }
      Collections.shuffle(leaders, random);
      if (!leaders.isEmpty() && handsOver(leaders.get(0))) {
        done.incrementAndGet();
      }
      waiting.pass(random.nextInt(PAUSE_MILLIS));
    }
  }

  private boolean handsOver(Leader leader) {
    return calls
        .once(leader.node(), "transfer", Calls.arguments().put("partition", leader.partition()))
        .path("result")
        .asBoolean();
  }

  /** Number of transfers that were reported as done. */
  int done() {
    return done.get();
  }
}
