package org.raftactors.cluster.internal.map.placement;

import java.util.List;
import org.raftactors.cluster.NodeId;

/**
 * The reason why an open move, split, merge or removal waits. Nodes send it to each other among
 * their facts, so a new component must be optional.
 *
 * @param text a clause for people; empty if the plan goes on
 * @param stalled true if a split, merge or removal is overdue, or a node refuses it
 * @param forReaders true if a merge or removal keeps a log for lagging readers
 * @param weak the nodes for which a move waits
 * @param shortOfRoom those of them that lack disk space
 */
public record PlanWait(
    String text, boolean stalled, boolean forReaders, List<NodeId> weak, List<NodeId> shortOfRoom) {

  public static final PlanWait NONE = of("");

  /** Makes a reason that has no remedy of its own. */
  public static PlanWait of(String text) {
    return forNodes(text, List.of(), List.of());
  }

  public static PlanWait forNodes(String text, List<NodeId> weak, List<NodeId> shortOfRoom) {
    return new PlanWait(text, false, false, weak, shortOfRoom);
  }
}
