package org.raftactors.cluster.internal.operations.recovery;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.operations.inspect.NodeFiles;
import org.raftactors.cluster.internal.support.storage.StagedCopy;
import org.raftactors.cluster.internal.support.storage.StagedFiles;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.UnusableSnapshotException;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.offline.recovery.NewRange;
import org.raftactors.internal.offline.recovery.ReplicaWriter;
import org.raftactors.snapshot.SnapshotStore;

/**
 * A stopped node's copies of the sources of merges. Each holds all that its partition had committed
 * up to a seal, and counts as a log of it that ends there. Changes nothing.
 *
 * <p>A copy is verified completely before it is used, and the plan warns of a damaged copy. If its
 * merge was given up, the copy lacks all writes since then. The recovered cluster deletes these
 * copies, so a second recovery cannot use them.
 */
final class SourceCopies {

  private final StagedFiles files;
  private final Map<SurvivingLog, StagedCopy> found = new LinkedHashMap<>();

  /** Reads and checks each copy. Those of a cluster that the node has not run in are left out. */
  SourceCopies(NodeFiles node, NodeHistory history) throws IOException {
    files = StagedFiles.below(node.snapshotDirectory(), node.store().storeId().toString());
    for (StagedCopy copy : files.copies()) {
      SurvivingLog log;
      try {
        log = read(copy);
      } catch (UnusableSnapshotException e) {
        log = damaged(history.cluster().clusterId(), copy, String.valueOf(e.getMessage()));
      }
      if (history.ranIn().stream().map(NodeRecord::clusterId).anyMatch(log.cluster()::equals)) {
        found.put(log, copy);
      }
    }
  }

  private SurvivingLog read(StagedCopy copy) throws IOException {
    try (SnapshotStore.Content content = files.openCopy(copy)) {
      ForeignSnapshot snapshot = open(copy, content);
      SnapshotHeader header = snapshot.header();
      HeldKeys keys =
          HeldKeys.sealed(copy.source().generation(), snapshot.exactlyOnceState(0).range());
      snapshot.verify();
      LogPosition last = header.base().position();
      return new SurvivingLog(
          header.clusterId(),
          header.partition().value(),
          SurvivingLog.COPY,
          last.term(),
          last,
          header.timestampMillis(),
          last.index(),
          List.of(header.base().configuration().voters().stream().map(ReplicaId::value).toList()),
          "",
          keys);
    }
  }

  private static ForeignSnapshot open(StagedCopy copy, SnapshotStore.Content content)
      throws IOException {
    String name = "of plan " + copy.plan();
    ForeignSnapshot snapshot = ForeignSnapshot.open(name, content);
    if (!copy.source().isIn(snapshot.header())) {
      throw new UnusableSnapshotException(name, "it is not of " + copy.source());
    }
    return snapshot;
  }

  private static SurvivingLog damaged(String cluster, StagedCopy copy, String damage) {
    return new SurvivingLog(
        cluster,
        copy.source().partition().value(),
        SurvivingLog.COPY,
        0,
        LogPosition.ZERO,
        0,
        0,
        List.of(),
        damage,
        HeldKeys.INITIAL);
  }

  /** Describes the copies. A damaged one has no entry. */
  List<SurvivingLog> logs() {
    return List.copyOf(found.keySet());
  }

  /** Writes a replica from the copy that a plan has chosen, with the range that its keys get. */
  void write(PlannedPartition chosen, ReplicaWriter writer, Function<HeldKeys, NewRange> range)
      throws IOException {
    Map.Entry<SurvivingLog, StagedCopy> copy =
        found.entrySet().stream()
            .filter(
                each ->
                    each.getKey().partition() == chosen.partition()
                        && each.getKey().cluster().equals(chosen.cluster())
                        && each.getKey().last().index() == chosen.lastIndex())
            .findFirst()
            .orElseThrow();
    try (SnapshotStore.Content content = files.openCopy(copy.getValue())) {
      writer.copy(open(copy.getValue(), content), range.apply(copy.getKey().keys()));
    }
  }
}
