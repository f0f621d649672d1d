package org.raftactors.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.core.membership.Fence;
import org.raftactors.reshape.SplitHolds;

/**
 * Snapshots and seeds that one run of a replica writes, as the real {@link SplitHolds} allow. Each
 * takes its time, and a crash before that leaves nothing of it.
 */
final class OwnSnapshots {

  private final Shell shell;
  private final NodeProcess node;
  private final Journal journal;
  private final SplitHolds holds = new SplitHolds();
  private final List<PartitionId> children = new ArrayList<>();
  private Optional<Machine.Snapshot> newest = Optional.empty();
  private boolean taking;
  private long passed;

  OwnSnapshots(Shell shell, Journal journal) {
    this.shell = shell;
    this.node = shell.node;
    this.journal = journal;
  }

  Optional<Machine.Snapshot> newest() {
    return newest;
  }

  long generation() {
    return newest.map(each -> each.fence().generation()).orElse(0L);
  }

  /** The applied generation up to which all seeds are dealt with. */
  long passed() {
    return passed;
  }

  void split(PartitionId child, Machine.Snapshot seed) {
    holds.split(child);
    children.add(child);
    boolean isWanted =
        seed.base().configuration().members().contains(shell.id)
            && node.replicas.wantsSeed(child, shell.id);
    shell.later(
        isWanted ? node.cluster.fileDelay() : 0,
        () -> {
          if (isWanted && !isLost(seed)) {
            node.replicas.born(child, shell.id, seed);
          }
          holds.seeded(child);
          advance();
        });
  }

  /**
   * Loses a seed that cannot be made again, as storage of the application can. One always stays.
   */
  private boolean isLost(Machine.Snapshot seed) {
    return node.cluster.losesFiles && !seed.base().configuration().voters().get(0).equals(shell.id);
  }

  /** Follows the map and the applied fence. A snapshot is taken after each change of the fence. */
  void advance() {
    if (shell.partition.equals(ClusterMap.SYSTEM)) {
      return;
    }
    children.stream().filter(node.map()::isSettled).forEach(holds::settled);
    long applied = shell.machine.fence().generation();
    if (applied > passed && !holds.isSeeding()) {
      passed = applied;
      node.later(1, node.replicas::follow);
    }
    if (applied > Math.max(generation(), Fence.INITIAL.generation())) {
      take();
    }
  }

  void take() {
    if (!taking && holds.allowsSnapshot() && isNew(shell.appliedIndex())) {
      taking = true;
      Machine.Snapshot snapshot = shell.machine.snapshot();
      shell.later(
          node.cluster.fileDelay(),
          () -> {
            taking = false;
            if (isNew(snapshot.index())) {
              journal.snapshots.put(snapshot.index(), snapshot);
              saved(snapshot);
            }
            advance();
          });
    }
  }

  private boolean isNew(long index) {
    return index > newest.map(Machine.Snapshot::index).orElse(0L);
  }

  /** Notes a durable snapshot that the machine has reached. */
  void saved(Machine.Snapshot snapshot) {
    newest = Optional.of(snapshot);
    shell.compact(snapshot);
  }
}
