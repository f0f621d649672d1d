package org.raftactors.cluster.explain;

import java.util.Comparator;
import java.util.List;

/** Reports the alarms of the log archive. An alarm about the whole archive is reported once. */
record ArchiveRules(Findings findings) {

  void apply(List<NodeFacts> nodes) {
    List<NodeFacts.Archive> views =
        nodes.stream().flatMap(node -> node.archive().stream()).toList();
    views.stream()
        .filter(view -> !view.behind().isEmpty())
        .min(Comparator.comparingLong(NodeFacts.Archive::ageMillis))
        .ifPresent(
            view ->
                findings
                    .warning(Code.LOG_ARCHIVE_BEHIND, "The log archive is behind: " + view.behind())
                    .figure("ageMillis", view.ageMillis())
                    .remedy(
                        "Remove that cause, and see to the other findings. The archive then goes on"
                            + " by itself."));
    views.stream()
        .filter(view -> !view.gap().isEmpty())
        .findFirst()
        .ifPresent(
            view ->
                findings
                    .warning(Code.LOG_ARCHIVE_GAP, "The log archive has a gap: " + view.gap())
                    .remedy(
                        "Run `log-archive status` to see which periods can be restored. The archive"
                            + " takes new bases by itself. Find out why the store was away, or who"
                            + " deletes its objects."));
    for (NodeFacts node : nodes) {
      node.archive()
          .filter(view -> !view.unreadable().isEmpty())
          .ifPresent(
              view ->
                  findings
                      .warning(
                          Code.LOG_ARCHIVE_UNREADABLE,
                          node.node() + " cannot read the log archive: " + view.unreadable())
                      .at(node.node())
                      .remedy(
                          "Give all nodes the same raft-actors.log-archive, and access to the same"
                              + " store. Otherwise the archive stops when this node leads p0."));
    }
  }
}
