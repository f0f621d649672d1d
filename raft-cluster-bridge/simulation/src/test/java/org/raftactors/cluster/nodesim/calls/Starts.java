package org.raftactors.cluster.nodesim.calls;

import java.util.List;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.money.CallHistory;
import org.raftactors.cluster.nodesim.process.World;

/**
 * Judges the starts of one kind's attempts in all processes of one cluster. None comes between the
 * confirmation of a pause and the request to end it. In any t seconds, at most rate × (t + 0.1) + N
 * attempts start, for as long as their nodes know the same N nodes.
 */
public final class Starts {

  /** Counts the starts that only the rate's allowance for several nodes has permitted. */
  public static final String AT_THE_RATE = "calls: attempt at the limit of the rate";

  private static final double CREDIT_SECONDS = 0.1;

  /** Each node paces by its own clock, and no clock runs faster than this. */
  private static final double FASTEST_CLOCK = 1.04;

  private final World world;
  private final String kind;
  private boolean isPaused;
  private List<String> nodes = List.of();

  /** The most starts by which any time that ends with the last start exceeds rate × t. */
  private double excess;

  private long lastAt;

  public Starts(World world, String kind) {
    this.world = world;
    this.kind = kind;
  }

  /** Notes that a pause is confirmed, or that the operator is about to end it. */
  public void setPaused(boolean paused) {
    isPaused = paused;
  }

  /** Judges a start. The rate is in attempts a second, or 0 if the kind has none. */
  void judge(NodeProcess by, int rate) {
    if (isPaused) {
      fail(by.process() + " starts an attempt, although all nodes have confirmed the pause");
    } else if (rate > 0) {
      judgeRate(nodesKnownTo(by), rate);
    }
  }

  private void judgeRate(List<String> known, int rate) {
    double earned = (world.now() - lastAt) / 1e9 * rate * FASTEST_CLOCK;
    excess = (known.equals(nodes) ? Math.max(0, excess - earned) : 0) + 1;
    nodes = known;
    lastAt = world.now();
    if (excess > rate * CREDIT_SECONDS + nodes.size()) {
      fail(nodes + " exceed the rate of " + rate + " a second by " + excess + " attempts");
    } else if (excess > rate * CREDIT_SECONDS + 1) {
      world.count(AT_THE_RATE);
    }
  }

  private static List<String> nodesKnownTo(NodeProcess process) {
    return process.state().routingMap().nodes().stream()
        .filter(node -> node.standing() != NodeStanding.GONE)
        .map(node -> node.id().value())
        .toList();
  }

  private void fail(String problem) {
    world.fail(CallHistory.JUDGE, "kind " + kind + ": " + problem);
  }
}
