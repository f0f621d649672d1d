package org.raftactors.cluster.recovery;

import java.util.Comparator;
import java.util.List;
import org.raftactors.core.log.LogPosition;

/**
 * The part of a replica that can be read: its newest good snapshot, and the entries behind it.
 *
 * @param cluster the node's cluster, or one from before a recovery
 * @param partition id of the partition
 * @param replica id of the replica
 * @param term the highest term that it has seen
 * @param last position of the last entry that can be used; zero if none can
 * @param lastMillis time of that entry
 * @param commitIndex the highest index that it knows to be committed; after damage it may lie
 *     beyond the last entry
 * @param voters each set of voters that may have counted since that index
 * @param damage reason why the replica had more than that; empty if it had not
 * @param stages its fences in order, that of its snapshot first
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
    List<Stage> stages) {

  /**
   * A generation of the partition.
   *
   * @param generation its number
   * @param sealed true if the partition takes no requests in it
   * @param child the partition that the entry which began it splits off; 0 if there is no such
   *     entry
   * @param boundary the first position of that child
   */
  record Stage(long generation, boolean sealed, long child, long boundary) {}

  /** The log of a partition whose range has never changed. */
  SurvivingLog(
      String cluster,
      long partition,
      long replica,
      long term,
      LogPosition last,
      long lastMillis,
      long commitIndex,
      List<List<Long>> voters,
      String damage) {
    this(
        cluster,
        partition,
        replica,
        term,
        last,
        lastMillis,
        commitIndex,
        voters,
        damage,
        List.of(new Stage(1, false, 0, 0)));
  }

  Stage lastStage() {
    return stages.get(stages.size() - 1);
  }

  boolean isVoter() {
    return voters.stream().anyMatch(set -> set.contains(replica));
  }

  /**
   * Orders logs as an election does, by the term of the last entry and then by its index. Logs from
   * before an earlier recovery count least: their terms say nothing about later ones.
   */
  static Comparator<SurvivingLog> order(List<String> lineage) {
    return Comparator.comparingInt((SurvivingLog log) -> lineage.indexOf(log.cluster()))
        .thenComparingLong(log -> log.last().term())
        .thenComparingLong(log -> log.last().index())
        .thenComparing(log -> log.damage().isEmpty())
        .thenComparingLong(SurvivingLog::commitIndex);
  }
}
