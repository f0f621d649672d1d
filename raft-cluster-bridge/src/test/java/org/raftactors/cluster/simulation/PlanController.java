package org.raftactors.cluster.simulation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.reshape.PlanParts;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.Plan;
import org.raftactors.cluster.system.PlanStep;
import org.raftactors.cluster.system.SealedState;
import org.raftactors.core.reshape.FenceChange;

/**
 * The conversation of {@code ReshapeController}, around the real {@link PlanStep}. It forgets no
 * answer, acts on late ones after it was deposed, and sends each step whatever the map says by
 * then.
 */
final class PlanController {

  private final NodeProcess node;
  private final Cluster cluster;
  private final Map<Long, PlanParts> attempts = new HashMap<>();

  /** Steps that were taken since the last tick. */
  private final Set<PlanStep> taken = new HashSet<>();

  PlanController(NodeProcess node) {
    this.node = node;
    this.cluster = node.cluster;
  }

  void tick() {
    taken.clear();
    if (node.replicas.of(ClusterMap.SYSTEM).filter(Shell::leads).isEmpty()) {
      return;
    }
    ClusterMap map = node.map();
    for (Plan plan : map.plans()) {
      PlanParts attempt =
          attempts.computeIfAbsent(plan.id(), id -> new PlanParts(cluster.time.nanos()));
      plan.partitions().stream()
          .flatMap(id -> Maps.partition(map, id).replicas().stream())
          .map(MappedReplica::node)
          .distinct()
          .forEach(id -> node.tell(cluster.host(id), asked -> answer(asked, map, plan, attempt)));
    }
  }

  private void answer(NodeProcess asked, ClusterMap map, Plan plan, PlanParts attempt) {
    List<PartitionStatus> statuses =
        plan.partitions().stream()
            .flatMap(id -> asked.replicas.of(id).stream())
            .map(Shell::describe)
            .toList();
    Optional<SealedState> held = asked.staging.held(plan);
    asked.tell(
        node.host,
        asker -> {
          if (asker.equals(node)) {
            attempt.heard(asked.host.id(), statuses, held);
            PlanStep step = attempt.next(map, plan, cluster.giveUpAfter, cluster.time.nanos());
            if (!(step instanceof PlanStep.Wait) && taken.add(step)) {
              cluster.perhapsInterrupt(node);
              node.run(() -> take(map, step));
            }
          }
        });
  }

  private void take(ClusterMap map, PlanStep step) {
    if (step instanceof PlanStep.Tell tell) {
      node.propose(tell.command(node.map().version()));
    } else if (step instanceof PlanStep.Append append) {
      MappedReplica leader = Maps.partition(map, append.partition()).replica(append.leader());
      if (leader != null) {
        node.tell(
            cluster.host(leader.node()),
            append.partition(),
            leader.id(),
            shell -> append(shell, append.change()));
      }
    }
  }

  /** Surrounds the entry with writes, of which the first is still gathering. */
  private void append(Shell leader, FenceChange change) {
    cluster.clients.write(leader);
    leader.reshape(change);
    cluster.clients.write(leader);
  }
}
