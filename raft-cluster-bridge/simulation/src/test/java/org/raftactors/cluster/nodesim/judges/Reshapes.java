package org.raftactors.cluster.nodesim.judges;

import static org.raftactors.cluster.nodesim.judges.MapHistory.text;
import static org.raftactors.cluster.nodesim.judges.MapHistory.voters;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Genesis;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.write.Written;

/** The checks of ranges, splits and merges in one cluster. architecture.md explains the rules. */
record Reshapes(Site site, String cluster, MapHistory history) {

  void applied(@Nullable ClusterMap before, ClusterMap map) {
    checkTiles(map);
    if (before != null) {
      ranged(map).forEach(now -> ranged(before).forEach(old -> checkGenerations(old, now)));
      Stream.concat(map.plans().stream(), map.ended().stream())
          .filter(plan -> !before.plans().contains(plan) && !before.ended().contains(plan))
          .forEach(plan -> advanced(plan, map));
    }
  }

  private static List<MappedPartition> ranged(ClusterMap map) {
    return map.partitions().all().stream()
        .filter(each -> each.range().isPresent())
        .sorted(Comparator.comparing(each -> range(each).first(), Long::compareUnsigned))
        .toList();
  }

  private static PositionRange range(MappedPartition partition) {
    return partition.range().orElseThrow();
  }

  private void checkTiles(ClusterMap map) {
    List<PositionRange> ranges = ranged(map).stream().map(Reshapes::range).toList();
    for (int i = 0; i < ranges.size(); i++) {
      long next = ranges.get((i + 1) % ranges.size()).first();
      history.check(
          ranges.get(0).first() == 0 && ranges.get(i).last() + 1 == next,
          () -> "the ranges " + ranges + " do not hold each key once");
    }
  }

  /**
   * Requests name only a generation, so the generation of a key grows whenever its range changes.
   */
  private void checkGenerations(MappedPartition old, MappedPartition now) {
    if (!range(old).equals(range(now))
        && (range(old).contains(range(now).first()) || range(now).contains(range(old).first()))) {
      Configuration log = history.log(old.id()).last();
      long had = log != null && log.fence().sealed() ? log.fence().generation() : old.generation();
      history.check(
          now.generation() > had,
          () -> "keys pass from %s in generation %d to %s".formatted(old.id(), had, text(now)));
    }
  }

  private void advanced(Plan plan, ClusterMap map) {
    site.world().trace().remark("map " + map.version(), plan.title() + " is " + plan.phase());
    MappedPartition source = map.partition(plan.source());
    MappedPartition target = plan.target().map(map::partition).orElse(null);
    if (plan.kind() == Plan.Kind.SPLIT && plan.phase() == Plan.Phase.DROPPED) {
      history.check(
          !history.log(plan.source()).goesOnAfterSplit(plan.fencedGeneration()),
          () -> plan.title() + " is dropped, although the log of the parent has the split");
    } else if (plan.kind() == Plan.Kind.SPLIT && plan.phase() == Plan.Phase.DONE) {
      checkNotSaved(plan);
    } else if (plan.kind() == Plan.Kind.MERGE && plan.phase() == Plan.Phase.DECIDED) {
      history.check(
          voters(target).size() >= voters(source).size(),
          () -> text(source) + ", and is merged into fewer voters: " + text(target));
    } else if (plan.kind() == Plan.Kind.MERGE && plan.phase() == Plan.Phase.DONE) {
      checkSaved(plan);
    }
  }

  /** G1: until a split is closed, each replica of the parent must be able to seed the child. */
  private void checkNotSaved(Plan split) {
    AgreedLog log = history.log(split.source());
    for (Machine machine : log.machinesOf(log.last().members())) {
      history.check(
          savedGeneration(machine, split.source()) < split.fencedGeneration(),
          () -> machine + " took a snapshot of the parent while " + split.title() + " was open");
    }
  }

  /** The end of a merge deletes the source, so a majority must have saved the merged state. */
  private void checkSaved(Plan merge) {
    PartitionId survivor = merge.target().orElseThrow();
    AgreedLog log = history.log(survivor);
    List<ReplicaId> voters = log.last().voters();
    List<Machine> saved =
        log.machinesOf(voters).stream()
            .filter(each -> savedGeneration(each, survivor) >= merge.targetGeneration())
            .toList();
    history.check(
        2 * saved.size() > voters.size() || site.hasLostData(),
        () -> merge.title() + " is done, but only " + saved + " have saved the merged state");
  }

  /** G2 and G3: a child's replica waits for its parent, and is no voter without a state. */
  void begins(
      Machine machine, ClusterMap map, MappedPartition child, ReplicaId replica, Written first) {
    Genesis.Origin origin = child.genesis().origin().orElse(null);
    if (origin == null || !child.genesis().isFounder(replica)) {
      return;
    }
    history.check(
        first.base().position().index() > 0 || !first.base().configuration().isVoter(replica),
        () -> replica + " of " + child.id() + " has begun as a voter without a seed");
    MappedPartition parent = map.partition(origin.parent());
    // Only a parent that has passed the split by a snapshot gives its child no seed.
    history.check(
        first.base().position().index() > 0
            || parent == null
            || parent.replica(replica) == null
            || site.hasLostData()
            || savedGeneration(machine, parent.id()) >= origin.generation(),
        () -> replica + " of " + child.id() + " has not waited for the seed from its parent");
    // A parent may have applied a split that its failing disk has not stored.
    boolean stores = !site.anyHas(Mark.STALLED) && !site.anyHas(Mark.RAN_OUT_OF_SPACE);
    // A seed shows that the parent has applied the split, even if its own write is still in flight.
    boolean hasSeed = first.base().position().index() > 0;
    if (stores && !hasSeed && parent != null && parent.replica(replica) != null) {
      AgreedLog log = history.log(parent.id());
      history.check(
          !log.hasBegun(replica.value())
              || log.generationOf(replica.value()) >= origin.generation(),
          () -> replica + " of " + child.id() + " has begun before its parent has the split");
    }
  }

  void agreed(MappedPartition partition, AgreedLog.Entry entry) {
    if (entry.attachment() instanceof Attachment.Split split) {
      PositionRange whole = range(partition);
      history.check(
          split.kept().first() == whole.first()
              && split.kept().last() + 1 == split.moved().first()
              && split.moved().last() == whole.last(),
          () -> split + " does not divide the range " + whole + " of " + partition.id());
    }
  }

  /** Returns the highest generation among the snapshots of a partition on a machine, or else 0. */
  private long savedGeneration(Machine machine, PartitionId partition) {
    String directory =
        "%s/c-%s/%d".formatted(machine.room().snapshotDirectory(), cluster, partition.value());
    long generation = 0;
    for (String file : machine.disk().files(directory)) {
      // The verdict against an outvoted replica is an empty file with the same ending.
      if (file.endsWith(".snapshot") && !file.contains("-outvoted-")) {
        try {
          var bytes = new HeldLog.Bytes(ByteBuffer.wrap(machine.disk().read(file)));
          Configuration saved = ForeignSnapshot.open(file, bytes).header().base().configuration();
          generation = Math.max(generation, saved.fence().generation());
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
    return generation;
  }
}
