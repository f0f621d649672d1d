package org.raftactors.cluster.internal.map.placement;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Intent.Obstacle;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.support.settings.AutoReshapeSettings;
import org.raftactors.internal.support.monitoring.StateSize;

/**
 * Decides on splits and merges by load and size, one at a time. It has no clock and no I/O, and
 * belongs to one actor. Its memory is a {@link LoadHistory}, whose loss only delays it.
 *
 * <p>A busy partition is split so that each part gets half of the load, and a large partition in
 * the middle of its range. A split by size goes by the snapshot or the rows, and not by the log. A
 * split that would not help is skipped, and reported as {@code hot-key}. That is the case if no
 * boundary gives each part a fifth of the requests, or if a large partition is more than ten times
 * as dense as each of its neighbours.
 *
 * <p>Nothing begins while any split, merge or removal is open, so one stuck plan holds up all
 * automatic changes. When the system partition gets a new leader, the times {@code sustain} and
 * {@code cool-down} start again.
 */
public final class ReshapeAdvisor {

  /**
   * Keys are hashed, so many keys fill all ranges alike. A range that is so much denser than its
   * neighbours owes its size to a few keys, and halving it again and again would not end that.
   */
  private static final int LUMPY = 10;

  private static final int MOST_WANTED = NodeReport.MOST_ASKED / 3;

  private final AutoReshapeSettings settings;
  private final LoadHistory history;

  /** Partitions whose sizes the splits that are due depend on. */
  private final Set<PartitionId> wanted = new TreeSet<>();

  /** Neighbours that this round looks at for a merge, in the order of their ranges. */
  private List<PartitionId> page = List.of();

  private long nextPage;
  private int rounds;

  /** An advisor that has seen nothing, at a time in monotonic nanoseconds. */
  public ReshapeAdvisor(AutoReshapeSettings settings, long now) {
    this.settings = settings;
    this.history = new LoadHistory(settings, now);
  }

  /** Begins a round: returns the partitions to ask the nodes for. All have their turn. */
  public List<PartitionId> toAsk(ClusterMap map) {
    List<PartitionId> inTurn = new ArrayList<>(wanted);
    Collections.rotate(inTurn, -MOST_WANTED * rounds++);
    List<PartitionId> first = inTurn.stream().limit(MOST_WANTED).toList();
    wanted.clear();
    page = new ArrayList<>();
    long position = nextPage;
    while (settings.merge() && first.size() + page.size() < NodeReport.MOST_ASKED) {
      MappedPartition partition = map.partitions().at(position);
      page.add(partition.id());
      nextPage = position; // pages overlap, so that each pair is on one
      position = range(partition).last() + 1;
      if (position == 0) {
        nextPage = 0;
        break;
      }
    }
    return Stream.concat(first.stream(), page.stream()).distinct().toList();
  }

  /**
   * Ends a round: returns all that is due, the busiest first. Only the first step is to be taken.
   */
  public List<Intent> advise(ClusterMap map, Reports reports, Planner.Sight sight, long now) {
    history.observe(map, reports, now);
    Round round = new Round(map, reports, sight);
    List<Intent> intents = new ArrayList<>();
    if (settings.split()) {
      reports.partitions().stream()
          .sorted(Comparator.comparingDouble(reports::requests).reversed())
          .flatMap(id -> round.keyed(id).stream())
          .forEach(
              partition -> {
                round.splitByLoad(partition).ifPresent(intents::add);
                round.splitBySize(partition).ifPresent(intents::add);
              });
    }
    for (int i = 1; i < page.size(); i++) {
      round.merge(page.get(i - 1), page.get(i)).ifPresent(intents::add);
    }
    return intents;
  }

  private static PositionRange range(MappedPartition partition) {
    return partition.range().orElseThrow();
  }

  private static String size(long bytes) {
    return bytes < 10 << 20 ? bytes + " bytes" : (bytes >> 20) + " MiB";
  }

  /** A split or merge that is due. */
  private record Due(List<MappedPartition> partitions, String wish, String reason) {
    static Due split(MappedPartition partition, String reason) {
      return new Due(List.of(partition), "is to be split", reason);
    }

    Intent waits(Obstacle obstacle, String cause) {
      return new Intent.Wait(partitions.get(0).id(), wish, reason, obstacle, cause);
    }
  }

  private final class Round {
    private final ClusterMap map;
    private final Reports reports;
    private final Planner.Sight sight;
    private final long ranges;

    Round(ClusterMap map, Reports reports, Planner.Sight sight) {
      this.map = map;
      this.reports = reports;
      this.sight = sight;
      this.ranges =
          map.partitions().all().stream().filter(each -> each.range().isPresent()).count();
    }

    Optional<MappedPartition> keyed(PartitionId id) {
      return Optional.ofNullable(map.partition(id))
          .filter(each -> each.range().isPresent() && each.plan().isEmpty());
    }

    Optional<Intent> splitByLoad(MappedPartition partition) {
      LoadHistory.Heat heat = history.heat(partition.id()).orElse(null);
      if (heat == null) {
        return Optional.empty();
      }
      wanted.add(partition.id());
      Due due =
          Due.split(
              partition,
              "it gets %d requests a second, and split-above-requests is %d"
                  .formatted(
                      Math.round(reports.requests(partition.id())), settings.splitRequests()));
      return Optional.of(
          heat.boundary()
              .map(boundary -> split(due, boundary))
              .orElseGet(() -> due.waits(Obstacle.HOT_KEY, heat.profile().hottest())));
    }

    Optional<Intent> splitBySize(MappedPartition partition) {
      Optional<Long> snapshot = reports.size(partition.id()).map(StateSize::snapshotBytes);
      // Snapshots become rare as a state grows, so rows on disk show the growth sooner.
      long stored = snapshot.isPresent() ? reports.storedBytes(partition.id()) : 0;
      long bytes = Math.max(snapshot.orElse(0L), stored);
      if (bytes <= settings.splitBytes()) {
        return Optional.empty();
      }
      Due due =
          Due.split(
              partition,
              "its %s has %s, and split-above-bytes is %s"
                  .formatted(
                      stored == bytes ? "state on disk" : "snapshot",
                      size(bytes),
                      size(settings.splitBytes())));
      PositionRange range = range(partition);
      double densest = 0;
      boolean known = true;
      // The key space wraps around here, so the only partition is its own neighbour.
      for (long beside : List.of(range.first() - 1, range.last() + 1)) {
        MappedPartition neighbour = map.partitions().at(beside);
        Optional<StateSize> size = reports.size(neighbour.id());
        known &= size.isPresent();
        long its = size.map(StateSize::totalBytes).orElse(0L);
        densest =
            Math.max(
                densest, density(Math.max(its, reports.storedBytes(neighbour.id())), neighbour));
        wanted.add(neighbour.id());
      }
      if (range.first() != range.last() && density(bytes, partition) <= LUMPY * densest) {
        return Optional.of(split(due, range.middle()));
      }
      return Optional.of(
          known
              ? due.waits(Obstacle.HOT_KEY, "a few keys make up most of it")
              : due.waits(Obstacle.TURN, "the sizes of its neighbours are not known yet"));
    }

    private static double density(long bytes, MappedPartition partition) {
      PositionRange range = range(partition);
      return bytes / (((range.last() - range.first()) >>> 1) + 0.5);
    }

    private Intent split(Due due, long boundary) {
      return ranges >= settings.maxPartitions()
          ? due.waits(Obstacle.MOST_PARTITIONS, "max-partitions is " + settings.maxPartitions())
          : begin(
              due,
              new SystemCommand.PlanSplit(
                  map.version(), due.partitions().get(0).id(), boundary, due.reason()));
    }

    /**
     * Partitions with other factors, or with learners, are as an operator wants them. While their
     * numbers of replicas differ, a merge could leave keys with fewer copies.
     */
    Optional<Intent> merge(PartitionId one, PartitionId other) {
      List<MappedPartition> both =
          Stream.of(one, other).flatMap(id -> keyed(id).stream()).filter(this::isSpare).toList();
      if (both.size() < 2
          || ranges <= settings.minPartitions().orElse(map.initialPartitions())
          || !range(both.get(0)).adjoins(range(both.get(1)))
          || map.factorOf(both.get(0)) != map.factorOf(both.get(1))
          || both.get(0).replicas().size() != both.get(1).replicas().size()) {
        return Optional.empty();
      }
      String reason =
          "both have stayed below %d requests a second, and hold %s together"
              .formatted(
                  settings.mergeRequests(),
                  size(both.stream().mapToLong(reports::mostBytes).sum()));
      return Optional.of(
          begin(
              new Due(both, "is to be merged with " + other, reason),
              new SystemCommand.PlanMerge(map.version(), one, other, reason)));
    }

    private boolean isSpare(MappedPartition partition) {
      return history.isQuiet(partition.id())
          && partition.replicas().stream().noneMatch(each -> each.role() == ReplicaRole.LEARNER)
          && reports
              .size(partition.id())
              .filter(size -> size.totalBytes() < settings.mergeBytes())
              .isPresent();
    }

    private Intent begin(Due due, SystemCommand command) {
      for (MappedPartition partition : due.partitions()) {
        Optional<Intent> wait = hindrance(due, partition);
        if (wait.isPresent()) {
          return wait.get();
        }
      }
      if (!map.plans().isEmpty()) {
        return due.waits(Obstacle.TURN, map.plans().get(0).title() + " is open");
      }
      return new Intent.Step(command, due.reason());
    }

    private Optional<Intent> hindrance(Due due, MappedPartition partition) {
      PartitionId id = partition.id();
      StateSize size = reports.size(id).orElse(null);
      List<NodeId> nodes = partition.replicas().stream().map(MappedReplica::node).toList();
      long bytes = due.partitions().stream().mapToLong(reports::mostBytes).sum();
      if (history.wasReshaped(id)) {
        return Optional.of(due.waits(Obstacle.TURN, "the cool-down of " + id + " has not ended"));
      } else if (partition.isBusy()) {
        return Optional.of(due.waits(Obstacle.TURN, "a replica of " + id + " moves"));
      } else if (size == null) {
        return Optional.of(due.waits(Obstacle.TURN, "no leader has reported the size of " + id));
      } else if (!size.divisible()) {
        return Optional.of(due.waits(Obstacle.INDIVISIBLE, "its state machine is not divisible"));
      }
      return sight
          .unsettled(id, nodes)
          .map(cause -> due.waits(Obstacle.UNSETTLED, cause))
          .or(
              () ->
                  nodes.stream()
                      .filter(node -> sight.room(node) <= bytes)
                      .findFirst()
                      .map(
                          node ->
                              due.waits(
                                  Obstacle.NO_ROOM,
                                  "the disk of " + node + " has no room for it")));
    }
  }
}
