package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;

/**
 * Reports the alarms of the log archive and of periodic backups. An alarm about the whole log
 * archive is reported once.
 */
record ArchiveRules(Findings findings) {

  private static final String CATCH_UP =
      "Remove that cause, and see to the other findings. The archive then goes on by itself.";
  private static final String SEE_PERIODS =
      "Run `log-archive status` to see which periods can be restored. The archive takes new bases"
          + " by itself. Find out why the store was away, or who deletes its objects.";
  private static final String GIVE_ACCESS =
      "Give all nodes the same raft-actors.log-archive, and access to the same store. Otherwise the"
          + " archive stops when this node leads p0.";

  private static final String LET_BACK_UP =
      "Remove that cause. The node needs access to raft-actors.periodic-backups.directory, and room"
          + " for a backup in work-directory. It retries by itself, at least once in each"
          + " interval.";

  void apply(List<NodeFacts> nodes) {
    String behind = "";
    String gap = "";
    for (NodeFacts node : nodes) {
      NodeFacts.Archive view = node.archive().orElse(new NodeFacts.Archive(0, "", "", ""));
      behind = behind.isEmpty() ? view.behind() : behind;
      gap = gap.isEmpty() ? view.gap() : gap;
      if (!view.unreadable().isEmpty()) {
        String text = node.node() + " cannot read the log archive: " + view.unreadable();
        findings.warning(Code.LOG_ARCHIVE_UNREADABLE, text).at(node.node()).report(GIVE_ACCESS);
      }
      if (node.backupFailure().isPresent()) {
        String text =
            "The periodic backups of %s keep failing: %s"
                .formatted(node.node(), node.backupFailure().get());
        findings.warning(Code.BACKUPS_FAIL, text).at(node.node()).report(LET_BACK_UP);
      }
    }
    if (!behind.isEmpty()) {
      findings
          .warning(Code.LOG_ARCHIVE_BEHIND, "The log archive is behind: " + behind)
          .report(CATCH_UP);
    }
    if (!gap.isEmpty()) {
      findings
          .warning(Code.LOG_ARCHIVE_GAP, "The log archive has a gap: " + gap)
          .report(SEE_PERIODS);
    }
  }
}
