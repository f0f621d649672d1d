package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;

/**
 * Translates the facts that nodes of 0.4.0 and earlier have only as text. {@link
 * org.raftactors.internal.support.monitoring.FailurePhrases} does the same for the status of a
 * replica.
 */
final class EarlierPhrases {

  private static final String STALLED = "it stands still: ";

  private EarlierPhrases() {}

  static String textOf(PlanWait wait) {
    return (wait.stalled() ? STALLED : "") + wait.text();
  }

  static PlanWait waitIn(String text, ClusterMap map) {
    boolean stalled = text.startsWith(STALLED);
    List<String> words = List.of(text.split("[ ,]+", -1));
    List<NodeId> named =
        map.nodes().stream()
            .map(MappedNode::id)
            .filter(node -> words.contains(node.value()))
            .toList();
    return new PlanWait(
        stalled ? text.substring(STALLED.length()) : text,
        stalled,
        text.contains(" have not reached its seal"),
        named,
        named.stream()
            .filter(node -> text.contains(" " + node + " is short of disk space"))
            .toList());
  }

  static boolean asksToJoin(NodeFacts.Ignored node) {
    return node.reason().startsWith("it asks to join, but ");
  }
}
