package org.raftactors.cluster.simulation;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.Plan;

/**
 * One run of a cluster: writes, requests and faults, and then healing until all is at rest. Even
 * seeds dwell on splits and merges, odd ones on nodes that come and go. Each tenth has a
 * replication factor of 1. In another tenth, an operator first lets the wrong node leave.
 */
public final class Schedule {

  private static final long ROUND = 1_000;
  private static final int FAULTY_ROUNDS = 90;
  private static final int MOST_HEALING_ROUNDS = 300;

  /** Rounds for which the healed cluster has to stay as it should be. */
  private static final int QUIET_ROUNDS = 5;

  private final Timeline time;
  private final Cluster cluster;
  private final Operator operator;
  private final int snapshots;
  private final boolean reshaping;
  private final boolean mistaken;

  Schedule(long seed) {
    time = new Timeline(seed);
    reshaping = seed % 2 == 0;
    mistaken = seed % 10 == 5;
    cluster = new Cluster(time, reshaping, seed % 10 == 0);
    operator = new Operator(cluster);
    snapshots = time.oneOf(List.of(0, 2, 10));
  }

  /** Plays the schedule of a seed; returns the promise that it breaks, if any. */
  public static Optional<String> violation(long seed) {
    try {
      new Schedule(seed).play();
      return Optional.empty();
    } catch (AssertionError | RuntimeException e) {
      return Optional.of("seed " + seed + ": " + e);
    }
  }

  List<String> trace() {
    return time.trace();
  }

  void play() {
    Nemesis nemesis = new Nemesis(cluster);
    int faults = time.oneOf(reshaping ? List.of(2, 4, 10) : List.of(4, 10, 25));
    int requests = reshaping ? 10 : time.oneOf(List.of(10, 25, 60));
    Reshaper reshaper = new Reshaper(time, cluster.hasLoneVoters);
    int reshapes = reshaping ? 100 : time.oneOf(List.of(0, 40));
    if (mistaken && cluster.hosts().size() == 3) {
      letTheWrongNodeLeave();
    }
    for (int round = 0; round < FAULTY_ROUNDS; round++) {
      perhaps(faults, nemesis::strike);
      perhaps(requests, operator::act);
      perhaps(reshapes, reshaper::act);
      round(ROUND);
    }
    cluster.heal();
    converge();
  }

  /**
   * One of three nodes is lost, and another is forced to leave, often before the loss is noticed.
   * The partitions have two voters afterwards, so no more data is destroyed.
   */
  private void letTheWrongNodeLeave() {
    time.run(20 * ROUND);
    cluster.hasNoSpareVoter = true;
    time.oneOf(cluster.hosts()).retire("loses its disk");
    time.run(2 * ROUND + time.upTo(2 * ROUND));
    operator.forceToLeave(time.oneOf(cluster.hosts()).id());
    time.run(3 * ROUND);
  }

  private void perhaps(int chance, Consumer<NodeProcess> action) {
    if (time.percent(chance)) {
      Host host = time.oneOf(cluster.hosts());
      time.after(time.random.nextLong(ROUND), () -> host.process().ifPresent(action));
    }
  }

  /** Clients turn to every replica that thinks it leads, within the first milliseconds. */
  private void round(long within) {
    for (NodeProcess node : cluster.processes()) {
      for (Shell shell : node.replicas.all()) {
        if (shell.leads() && !shell.partition.equals(ClusterMap.SYSTEM)) {
          NodeProcess gateway = time.oneOf(cluster.processes());
          gateway.later(time.random.nextLong(within), () -> cluster.clients.send(gateway, shell));
        }
        if (time.percent(snapshots)) {
          node.later(time.random.nextLong(within), shell.snapshots::take);
        }
      }
    }
    time.run(ROUND);
  }

  private void converge() {
    long healedAt = time.now();
    int quiet = 0;
    for (int round = 0; quiet < QUIET_ROUNDS; round++) {
      operator.replaceLostNodes();
      round(1);
      List<String> missing = Convergence.missing(cluster, healedAt);
      List<Plan> open = cluster.checks.newest().plans();
      Promise.EVERY_PLAN_ENDS.check(open.isEmpty() || round < MOST_HEALING_ROUNDS, open::toString);
      Promise.CONVERGENCE.check(
          missing.isEmpty() || round < MOST_HEALING_ROUNDS, missing::toString);
      quiet = missing.isEmpty() ? quiet + 1 : 0;
    }
  }
}
