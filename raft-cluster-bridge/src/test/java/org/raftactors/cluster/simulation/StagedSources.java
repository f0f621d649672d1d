package org.raftactors.cluster.simulation;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.hosting.HostingRules;
import org.raftactors.cluster.storage.StagedCopy;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.Plan;
import org.raftactors.cluster.system.SealedState;
import org.raftactors.core.membership.Fence;
import org.raftactors.reshape.MergeSource;

/**
 * Copies the sources of merges to a node and deletes the copies, as {@link HostingRules} decide.
 * Durable are the copies on its {@link Host}.
 */
final class StagedSources {

  private final NodeProcess node;
  private final Map<StagedCopy, Machine.Snapshot> files;
  private final Set<StagedCopy> writing = new HashSet<>();

  StagedSources(NodeProcess node) {
    this.node = node;
    this.files = node.host.staged;
  }

  void tick() {
    ClusterMap map = node.map();
    NodeId self = node.host.id();
    files.keySet().removeIf(copy -> !HostingRules.keeps(map, self, copy, savedGeneration(copy)));
    map.plans().stream()
        .filter(plan -> HostingRules.stages(map, self, plan))
        .forEach(plan -> fetch(map, plan));
  }

  private long savedGeneration(StagedCopy copy) {
    return node.replicas.of(copy.survivor()).map(each -> each.snapshots.generation()).orElse(0L);
  }

  private void fetch(ClusterMap map, Plan plan) {
    MergeSource source = new MergeSource(plan.source(), plan.fencedGeneration());
    StagedCopy copy =
        new StagedCopy(plan.id(), source, plan.target().orElseThrow(), plan.targetGeneration());
    if (files.containsKey(copy) || savedGeneration(copy) >= copy.absorbedIn()) {
      return;
    }
    MappedReplica lender = node.cluster.time.oneOf(Maps.partition(map, plan.source()).replicas());
    node.tell(
        node.cluster.host(lender.node()), plan.source(), lender.id(), shell -> lend(shell, copy));
  }

  private static Fence seal(StagedCopy copy) {
    return new Fence(copy.source().generation(), true);
  }

  private void lend(Shell lender, StagedCopy copy) {
    lender
        .snapshots
        .newest()
        .filter(snapshot -> snapshot.fence().equals(seal(copy)))
        .ifPresent(
            snapshot -> lender.node.tell(node.host, asker -> asker.staging.write(copy, snapshot)));
  }

  private void write(StagedCopy copy, Machine.Snapshot snapshot) {
    if (writing.add(copy)) {
      node.later(
          node.cluster.fileDelay(),
          () -> {
            writing.remove(copy);
            files.put(copy, snapshot);
            node.replicas.of(copy.survivor()).ifPresent(Shell::resume);
          });
    }
  }

  Optional<Machine.Snapshot> find(MergeSource source) {
    return files.entrySet().stream()
        .filter(file -> file.getKey().source().equals(source))
        .map(Map.Entry::getValue)
        .findAny();
  }

  Optional<SealedState> held(Plan plan) {
    return find(new MergeSource(plan.source(), plan.fencedGeneration()))
        .map(copy -> new SealedState(plan.id(), copy.timestamp()));
  }
}
