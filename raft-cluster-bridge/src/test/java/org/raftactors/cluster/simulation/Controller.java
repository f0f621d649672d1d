package org.raftactors.cluster.simulation;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.placement.Intent;
import org.raftactors.cluster.placement.MoveStep;
import org.raftactors.cluster.placement.Planner;
import org.raftactors.cluster.settings.MoveLimits;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.SystemCommand;
import org.raftactors.core.Role;

/**
 * The conversation of {@code MoveController}, around the real {@link Planner} and {@link MoveStep}.
 * It asks all replicas of a partition at once, so deposed leaders answer, too. Nothing tells it
 * that it was deposed itself: it goes on with the map that it confirmed last.
 */
final class Controller {

  private static final int MOST_COMMANDS = 8;
  private static final long PATIENCE = 5_000;
  private static final MoveLimits LIMITS = new MoveLimits(4, 2, 2);

  private final NodeProcess node;
  private final Cluster cluster;
  private final Planner.Sight sight;
  private ClusterMap confirmed;
  private long expected;

  Controller(NodeProcess node, Planner.Sight sight) {
    this.node = node;
    this.cluster = node.cluster;
    this.sight = sight;
    this.confirmed = cluster.initial;
  }

  void tick() {
    ClusterMap map = node.map();
    system()
        .filter(Shell::leads)
        .filter(leader -> !moving(map).isEmpty() || next(map).isPresent())
        .ifPresent(leader -> leader.confirm(map, () -> exposed(() -> confirmed(map))));
  }

  private Optional<SystemCommand> next(ClusterMap map) {
    return Planner.step(map, sight, LIMITS).map(Intent.Step::command);
  }

  /** Takes a step before which a fault does the most harm. */
  private void exposed(Runnable step) {
    cluster.perhapsInterrupt(node);
    node.run(step);
  }

  private Optional<Shell> system() {
    return node.replicas.of(ClusterMap.SYSTEM);
  }

  private static List<MappedPartition> moving(ClusterMap map) {
    return Maps.partitions(map).stream().filter(each -> each.move().isPresent()).toList();
  }

  private void confirmed(ClusterMap map) {
    confirmed = map;
    ClusterMap planned = map;
    for (int i = 0; i < MOST_COMMANDS; i++) {
      Optional<SystemCommand> next = next(planned);
      if (next.isEmpty()) {
        break;
      }
      system().ifPresent(own -> own.propose(next.get()));
      planned = Planner.after(planned, next.get());
    }
    expected = planned.version();
    for (MappedPartition partition : moving(map)) {
      partition.replicas().forEach(replica -> describe(partition.id(), replica));
    }
  }

  private void describe(PartitionId partition, MappedReplica replica) {
    Host there = cluster.host(replica.node());
    long deadline = cluster.time.now() + PATIENCE;
    node.tell(
        there,
        partition,
        replica.id(),
        shell -> {
          PartitionStatus status = shell.describe();
          cluster.network.send(
              there,
              node.host,
              asker -> {
                if (asker.equals(node)
                    && cluster.time.now() <= deadline
                    && status.role() == Role.LEADER) {
                  exposed(() -> described(there, status));
                }
              });
        });
  }

  private void described(Host leader, PartitionStatus status) {
    PartitionId id = status.partition();
    MappedPartition partition = confirmed.partition(id);
    if (partition == null || partition.move().isEmpty()) {
      return;
    }
    MoveStep step = MoveStep.next(confirmed, partition, status, sight);
    if (step instanceof MoveStep.Change change && partition.replica(status.replica()) != null) {
      Runnable rechecked =
          () -> {
            if (MoveStep.isStillOpen(node.map(), partition)) {
              node.tell(leader, id, status.replica(), shell -> shell.change(change));
            }
          };
      system().ifPresent(own -> own.read(() -> node.later(1, rechecked)));
    } else if (step instanceof MoveStep.Settle settle) {
      SystemCommand settled = settle.command(expected++, id);
      system().ifPresent(own -> own.propose(settled));
    }
  }
}
