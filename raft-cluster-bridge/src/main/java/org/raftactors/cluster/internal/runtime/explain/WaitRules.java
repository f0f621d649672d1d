package org.raftactors.cluster.internal.runtime.explain;

import java.util.Arrays;
import org.raftactors.cluster.internal.map.placement.Intent.Obstacle;
import org.raftactors.cluster.internal.runtime.explain.Finding.Severity;

/** Gives each change that cannot begin a severity and a remedy. */
final class WaitRules {

  private record Advice(Severity severity, Code code, String remedy) {}

  private WaitRules() {}

  static void add(PlacementFacts.Unbegun wait, Group group, Findings findings) {
    Advice advice =
        Arrays.stream(Obstacle.values())
            .filter(each -> each.name().equals(wait.obstacle()))
            .findFirst()
            .map(obstacle -> advice(obstacle, group))
            .orElse(info("Remove that cause."));
    findings
        .of(advice.severity(), advice.code(), wait.text())
        .in(wait.partition())
        .cause(wait.cause())
        .report(advice.remedy());
  }

  private static Advice advice(Obstacle obstacle, Group group) {
    return switch (obstacle) {
      case TURN ->
          info(
              "It begins by itself when the changes before it have ended. If those cannot go on,"
                  + " another finding tells why.");
      case UNSETTLED -> info("It begins once that node is well, or its replica was replaced.");
      case OPERATOR -> info("The command `balance` lets balancing go on.");
      case FEW_VOTERS -> info("Raise its replication factor to 3, or use the command `move`.");
      case NO_NODE -> new Advice(Severity.WARNING, Code.TOO_FEW_NODES, "Start or add a node.");
      case NO_ROOM -> warning("Free disk space there, or add a node.");
      case NO_MAJORITY ->
          warning(
              "Bring its other voters back, or repair their disks."
                  + (canChangeItsMembers(group) ? " You can also add a node." : ""));
      case HOT_KEY ->
          new Advice(
              Severity.INFO,
              Code.HOT_KEY,
              "No split would help. Spread that data over several keys in the application.");
      case INDIVISIBLE ->
          warning(
              "Implement isDivisible, split and merge in the state machine, or switch"
                  + " raft-actors.reshaping.automatic off.");
      case MOST_PARTITIONS -> warning("Raise raft-actors.reshaping.automatic.max-partitions.");
    };
  }

  /** Without a majority, no new node can take the place of a voter. */
  private static boolean canChangeItsMembers(Group group) {
    return group.leader().isPresent() && group.isMajority(each -> group.blockage(each).isEmpty());
  }

  private static Advice info(String remedy) {
    return new Advice(Severity.INFO, Code.PLACEMENT_WAITS, remedy);
  }

  private static Advice warning(String remedy) {
    return new Advice(Severity.WARNING, Code.PLACEMENT_WAITS, remedy);
  }
}
