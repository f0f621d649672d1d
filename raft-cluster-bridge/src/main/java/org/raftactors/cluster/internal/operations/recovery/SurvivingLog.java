package org.raftactors.cluster.internal.operations.recovery;

import java.util.Comparator;
import java.util.List;
import org.raftactors.internal.core.log.LogPosition;

/**
 * The part of a replica that can be read: its newest good snapshot, and the entries behind it.
 *
 * @param cluster the node's cluster, or one from before a recovery
 * @param partition id of the partition
 * @param replica id of the replica, or {@link #COPY}
 * @param term the highest term that it has seen
 * @param last position of the last entry that can be used; zero if none can
 * @param lastMillis time of that entry
 * @param commitIndex the highest index that it knows to be committed; after damage it may lie
 *     beyond the last entry
 * @param voters each set of voters that may have counted since that index
 * @param damage reason why the replica had more than that; empty if it had not
 * @param keys that it holds
 */
record SurvivingLog(
    String cluster,
    long partition,
    long replica,
    long term,
    LogPosition last,
    long lastMillis,
    long commitIndex,
    List<List<Long>> voters,
    String damage,
    HeldKeys keys) {

  /** Stands for the replica of one of the {@link SourceCopies}. */
  static final long COPY = -1;

  boolean isCopy() {
    return replica == COPY;
  }

  boolean isVoter() {
    return voters.stream().anyMatch(set -> set.contains(replica));
  }

  /**
   * Orders logs as an election does, by the term of the last entry and then by its index. Logs from
   * before an earlier recovery count least: their terms say nothing about later ones, unless these
   * are unfinished copies of them ({@link LogChoice}).
   */
  static Comparator<SurvivingLog> order(List<String> lineage) {
    return Comparator.comparingInt((SurvivingLog log) -> lineage.indexOf(log.cluster()))
        .thenComparingLong(log -> log.last().term())
        .thenComparingLong(log -> log.last().index())
        .thenComparing(log -> log.damage().isEmpty())
        .thenComparingLong(SurvivingLog::commitIndex);
  }
}
