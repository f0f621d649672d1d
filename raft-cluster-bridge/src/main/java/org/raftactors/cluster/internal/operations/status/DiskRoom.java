package org.raftactors.cluster.internal.operations.status;

import org.raftactors.cluster.internal.runtime.explain.NodeAnswer;
import org.raftactors.cluster.internal.runtime.explain.NodeFacts;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;

/** The room on the disk of a node, by what it allows the replicas there to do. */
enum DiskRoom {
  /** They can lead and follow. */
  ENOUGH,
  /** They store writes as followers, but take none as leaders, except in the system partition. */
  LOW,
  /** They store no writes. */
  NONE,
  /** The disk hangs, or fails for another reason than a lack of room. */
  UNUSABLE,
  /** The node has not answered in time. */
  UNTOLD;

  static DiskRoom of(NodeAnswer answer) {
    NodeAnswer.Kind kind = answer.kind();
    if (kind == NodeAnswer.Kind.BUSY
        || kind == NodeAnswer.Kind.SILENT
        || kind == NodeAnswer.Kind.ONLY_HEARD) {
      return UNTOLD;
    }
    return answer.facts().disk().map(DiskRoom::of).orElse(ENOUGH);
  }

  private static DiskRoom of(NodeFacts.Disk disk) {
    DiskVerdict verdict = disk.verdict();
    if (!verdict.stores()) {
      return verdict.isBroken() ? UNUSABLE : NONE;
    }
    return verdict.takesWrites() ? ENOUGH : LOW;
  }
}
