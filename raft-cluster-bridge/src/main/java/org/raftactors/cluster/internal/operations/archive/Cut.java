package org.raftactors.cluster.internal.operations.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.raftactors.PartitionId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.archive.LogEnd;
import org.raftactors.internal.commands.archive.WriteGate;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Quorum;

/**
 * The log ends of one round, and the four rules that make them a restore point. No I/O, and no
 * clock.
 *
 * <ol>
 *   <li><b>One instant.</b> A replica <i>counts</i> if its node's pause began before the instant
 *       and lasted beyond it, and its log end is sure. The <i>target</i> of a partition is the
 *       highest log end of the replicas that count.
 *   <li><b>Same entry.</b> The committed entry at each target's index has the target's term.
 *   <li><b>Majority.</b> The replicas that count are a majority of the voters at that index.
 *   <li><b>Same layout.</b> The layouts before and after the instant are equal, and the fence at
 *       each target admits the partition's generation.
 * </ol>
 *
 * <p>A write that anybody saw before the instant had passed the gates of a majority. One of these
 * replicas counts, so the target includes the write. A target was in a log before the instant, and
 * by rule 2 so was every entry before it. So no included write began later. Rule 4 gives each key
 * one owner.
 */
final class Cut {

  /** The more up-to-date log comes last. */
  private static final Comparator<LogPosition> ORDER =
      Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index);

  private final Map<PartitionId, List<LogEnd>> reported = new HashMap<>();
  private final Map<PartitionId, List<LogEnd>> counting = new HashMap<>();
  private final Map<PartitionId, List<LogEnd>> countingOrLate = new HashMap<>();

  Cut(List<WriteGate.Opened> answers) {
    for (WriteGate.Opened node : answers) {
      for (LogEnd end : node.ends()) {
        reported.computeIfAbsent(end.partition(), any -> new ArrayList<>()).add(end);
        if (!node.unbroken() || end.isSure()) {
          countingOrLate.computeIfAbsent(end.partition(), any -> new ArrayList<>()).add(end);
        }
        if (node.unbroken() && end.isSure()) {
          counting.computeIfAbsent(end.partition(), any -> new ArrayList<>()).add(end);
        }
      }
    }
  }

  /** Returns the replicas that have reported a log end, whether they count or not. */
  List<ReplicaId> replicas(PartitionId partition) {
    return reported.getOrDefault(partition, List.of()).stream().map(LogEnd::replica).toList();
  }

  /** Returns the position to copy up to. If no replica counts, any log end serves for that. */
  LogPosition target(PartitionId partition) {
    return counting.getOrDefault(partition, reported.getOrDefault(partition, List.of())).stream()
        .map(LogEnd::position)
        .max(ORDER)
        .orElse(LogPosition.ZERO);
  }

  /**
   * Tells whether a majority lacks an entry that was archived before the pause. Every majority has
   * all committed entries, so that entry belongs to another history. Empty logs prove nothing,
   * because the replicas of a split's child get their first state at different times.
   */
  boolean disowns(Line line) {
    List<LogEnd> counted = counting.getOrDefault(line.id(), List.of());
    return endsBefore(line)
        && target(line.id()).index() > 0
        && Quorum.reached(
            line.end().configuration(),
            voter -> counted.stream().anyMatch(end -> end.replica().equals(voter)));
  }

  /** Tells whether a majority could have counted, if more nodes had paused in time. */
  boolean cameTooLate(Line line) {
    return hasMajority(countingOrLate, line) && !hasMajority(counting, line);
  }

  private static boolean hasMajority(Map<PartitionId, List<LogEnd>> ends, Line line) {
    List<LogEnd> found = ends.getOrDefault(line.id(), List.of());
    return Quorum.reached(
        line.end().configuration(),
        voter -> found.stream().anyMatch(end -> end.replica().equals(voter)));
  }

  boolean endsBefore(Line line) {
    return target(line.id()).index() < line.lastIndex();
  }

  /**
   * Returns the reason why this cut is no restore point, if there is one.
   *
   * @param before the layout in any map from before the pause
   * @param after the layout in a map that was read linearizably after the pause
   * @param archived gives the last committed entry that was copied, with its configuration
   */
  Optional<String> objection(
      Layout before, Layout after, Function<PartitionId, SnapshotBase> archived) {
    if (!before.equals(after)) {
      return Optional.of("the partitions have changed during the round");
    }
    return after.places().stream()
        .flatMap(
            place ->
                objection(place, archived.apply(place.id())).map(why -> place.id() + why).stream())
        .findFirst();
  }

  private Optional<String> objection(Layout.Place place, SnapshotBase archived) {
    LogPosition target = target(place.id());
    List<ReplicaId> counted =
        counting.getOrDefault(place.id(), List.of()).stream().map(LogEnd::replica).toList();
    if (target.index() == 0) {
      return Optional.of(" has no running replica with a log");
    } else if (!archived.position().equals(target)) {
      return Optional.of(" ends at %s, but no replica has applied that entry".formatted(target));
    } else if (!Quorum.reached(archived.configuration(), counted::contains)) {
      return Optional.of(
          " has the voters %s, and only %s have paused in time with a sure log"
              .formatted(archived.configuration().allVoters(), counted));
    } else if (!archived.configuration().fence().admits(place.member().generation())) {
      return Optional.of(" is being split, merged or removed");
    }
    return Optional.empty();
  }
}
