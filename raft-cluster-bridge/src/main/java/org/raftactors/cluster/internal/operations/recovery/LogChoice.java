package org.raftactors.cluster.internal.operations.recovery;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.RecoveredMap;
import org.raftactors.cluster.internal.operations.recovery.PlannedPartition.Loss;

/** Chooses the log that one partition goes on with, and says what may be lost. No I/O. */
final class LogChoice {

  /** A log, and the node that has it. */
  record Candidate(Survivor survivor, SurvivingLog log) {}

  private final long partition;
  private final List<String> lineage;
  private final List<Candidate> candidates;
  private final @Nullable Candidate best;

  /**
   * Chooses the most up-to-date log that has an entry.
   *
   * @param lineage of the newest cluster among the survivors
   */
  LogChoice(long partition, List<String> lineage, List<Candidate> candidates) {
    this.partition = partition;
    this.lineage = lineage;
    this.candidates = candidates;
    Optional<Candidate> replica = newest(false);
    this.best =
        newest(true)
            .filter(copy -> replica.isEmpty() || isAhead(copy.log(), replica.get().log()))
            .or(() -> replica)
            .orElse(null);
  }

  private Optional<Candidate> newest(boolean isCopy) {
    return candidates.stream()
        .filter(each -> each.log().isCopy() == isCopy && each.log().last().index() > 0)
        .sorted(Comparator.comparing(Candidate::log, SurvivingLog.order(lineage)).reversed())
        .reduce((chosen, older) -> outweighs(older, chosen.log()) ? older : chosen);
  }

  /**
   * Tells whether a log from before a recovery has all that a log of the recovered cluster has. The
   * recovered log begins as a copy with the same indexes and terms, so a replica that was still
   * receiving it may have less. The map is no copy: it begins anew.
   *
   * <p>The log of a node that the recovery left out can have any term. It counts only against a
   * replica that has not yet received its own admission, nor any entry of a later time.
   */
  private boolean outweighs(Candidate older, SurvivingLog newer) {
    SurvivingLog old = older.log();
    boolean mayBeUnfinished =
        !newer.isVoter()
            && newer.voters().equals(List.of(List.of(RecoveredMap.FOUNDER.value())))
            && newer.lastMillis() <= old.lastMillis();
    return partition != 0
        && !newer.isCopy()
        && !old.cluster().equals(newer.cluster())
        && old.last().isAtLeastAsUpToDateAs(newer.last())
        && (wasPlannedWith(older, newer) || mayBeUnfinished);
  }

  /** Tells whether the recovery that made a log's cluster chose a term above that of an old log. */
  private boolean wasPlannedWith(Candidate older, SurvivingLog newer) {
    return lineage.indexOf(older.log().cluster()) < lineage.indexOf(newer.cluster())
        && older.survivor().applied().contains(newer.cluster());
  }

  /**
   * Tells whether a log is known to end before the first entry that its recovered cluster wrote.
   */
  private boolean isUnfinished(SurvivingLog log) {
    return partition != 0
        && candidates.stream()
            .anyMatch(each -> wasPlannedWith(each, log) && log.last().term() <= each.log().term());
  }

  /**
   * Tells whether a log lacks the seal that a copy has. All of a copy is committed, so a later term
   * at the end of such a log proves nothing.
   */
  private boolean isAhead(SurvivingLog copy, SurvivingLog log) {
    if (!copy.cluster().equals(log.cluster())) {
      return lineage.indexOf(copy.cluster()) > lineage.indexOf(log.cluster());
    }
    return log.keys().generation() < copy.keys().generation()
        || log.last().term() < copy.last().term();
  }

  /** Returns the node with the best log; empty if none has an entry. */
  Optional<Survivor> holder() {
    return Optional.ofNullable(best).map(Candidate::survivor);
  }

  /** Returns the best log; empty if none has an entry. */
  Optional<SurvivingLog> log() {
    return Optional.ofNullable(best).map(Candidate::log);
  }

  /**
   * Returns the decision.
   *
   * @param fallback the node for a partition that begins empty
   * @param accepted true if the operator accepts a loss that is certain
   * @param change of its range in words, if any: another partition may have taken writes of its
   *     keys
   * @param lostChildren partitions that have gone on with some of its keys, and have left no log
   */
  PlannedPartition planned(
      String fallback, boolean accepted, String change, Set<PartitionId> lostChildren) {
    long term = 1 + candidates.stream().mapToLong(each -> each.log().term()).max().orElse(0);
    if (best == null) {
      String text =
          partition == 0
              ? "p0 (the map): no survivor has it. It begins with the known nodes and partitions,"
                  + " and default settings."
              : "p%d: ALL OF ITS DATA IS LOST, as no survivor has a log of it that can be used. It begins empty on %s. The audit of messages can miss the losses of keys that have ended."
                  .formatted(partition, fallback);
      return new PlannedPartition(
          partition, fallback, "", 0, 0, 0, term, Loss.TOTAL, accepted, text + change + damages());
    }
    SurvivingLog log = best.log();
    boolean isCut =
        !log.damage().isEmpty()
            || !isOfNewestCluster(log)
            || lacksCommits(log)
            || isUnfinished(log);
    Loss own =
        isCut ? Loss.PARTIAL : isComplete(log) && change.isEmpty() ? Loss.NONE : Loss.POSSIBLE;
    Loss loss = lostChildren.isEmpty() ? own : Loss.PARTIAL;
    return new PlannedPartition(
        partition,
        best.survivor().node(),
        log.cluster(),
        log.replica(),
        log.last().index(),
        Math.min(log.commitIndex(), log.last().index()),
        term,
        loss,
        accepted || loss != Loss.PARTIAL,
        kept(best) + lost(log, own) + change + takenBack(lostChildren) + damages());
  }

  private static String takenBack(Set<PartitionId> children) {
    return children.isEmpty()
        ? ""
        : " No survivor has a usable log of %s, whose keys it holds as they were before the split: ALL WRITES TO THESE KEYS SINCE THEN ARE LOST."
            .formatted(children.stream().map(String::valueOf).collect(Collectors.joining(", ")));
  }

  /** Tells whether a damaged replica proves that more was committed than a log holds. */
  private boolean lacksCommits(SurvivingLog log) {
    return committedIn(log.cluster()) > log.last().index();
  }

  private long committedIn(String cluster) {
    return candidates.stream()
        .map(Candidate::log)
        .filter(log -> log.cluster().equals(cluster))
        .mapToLong(SurvivingLog::commitIndex)
        .max()
        .orElse(0);
  }

  /** Tells whether no majority can have committed anything without a survivor. */
  private boolean isComplete(SurvivingLog log) {
    return log.voters().stream().allMatch(voters -> 2 * sound(log, voters) >= voters.size());
  }

  /** Tells whether the survivors could elect a leader without a recovery. */
  boolean hasMajority() {
    Candidate chosen = best;
    return chosen != null
        && isOfNewestCluster(chosen.log())
        && chosen.log().voters().stream()
            .allMatch(voters -> 2 * sound(chosen.log(), voters) > voters.size());
  }

  /** Counts the voters that have survived with all that they acknowledged. */
  private long sound(SurvivingLog chosen, List<Long> voters) {
    return candidates.stream()
        .filter(each -> each.survivor().doubts().isEmpty())
        .map(Candidate::log)
        .filter(
            log ->
                log.cluster().equals(chosen.cluster())
                    && log.damage().isEmpty()
                    && voters.contains(log.replica()))
        .count();
  }

  private boolean isOfNewestCluster(SurvivingLog log) {
    return log.cluster().equals(lineage.get(lineage.size() - 1));
  }

  private String kept(Candidate chosen) {
    SurvivingLog log = chosen.log();
    long open = log.last().index() - log.commitIndex();
    return "p%d%s: keeps the %s %s up to index %d, of %s%s. "
        .formatted(
            partition,
            partition == 0 ? " (the map)" : "",
            log.isCopy() ? "copy that was made for a merge on" : "log of",
            chosen.survivor().node(),
            log.last().index(),
            Instant.ofEpochMilli(log.lastMillis()),
            open <= 0 ? "" : " (the last " + open + " not known to be committed)");
  }

  private String lost(SurvivingLog log, Loss loss) {
    if (loss == Loss.NONE) {
      return "Nothing acknowledged is lost.";
    } else if (!isOfNewestCluster(log)) {
      return "That log is from before an earlier recovery: ALL WRITES SINCE THEN ARE LOST.";
    } else if (isUnfinished(log)) {
      return "That log is an unfinished copy from an earlier recovery: LATER WRITES ARE LOST.";
    } else if (lacksCommits(log)) {
      return "LATER WRITES ARE LOST: the partition had committed up to index "
          + committedIn(log.cluster())
          + ".";
    } else if (loss == Loss.PARTIAL) {
      return "LATER WRITES ARE LOST.";
    }
    return log.isVoter() || log.isCopy()
        ? "Later writes may be lost."
        : "Later writes may be lost, perhaps many: that replica was no voter.";
  }

  private String damages() {
    return candidates.stream()
        .filter(each -> !each.log().damage().isEmpty() && !each.log().isCopy())
        .map(
            each ->
                " The replica on " + each.survivor().node() + " is damaged: " + each.log().damage())
        .collect(Collectors.joining());
  }
}
