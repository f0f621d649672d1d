package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Calls;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/**
 * Judges that plans end in a calm. A plan whose partitions and system partition have a working
 * majority must end by itself, or after one of the ways out that an operator has.
 */
public final class Plans {

  private final Site site;
  private final World world;

  public Plans(Site site) {
    this.site = site;
    this.world = site.world();
  }

  /** Demands that each open plan ends, unless it lacks a majority that it needs. */
  public void demandTheirEnd() {
    for (PartitionPlan plan : View.newest(site).map(View::plans).orElse(List.of())) {
      if (asked(plan).isEmpty()) {
        world.count("plan without a majority");
      } else if (ends(plan)) {
        world.count("plan ended by itself");
      } else if (endsWhenCancelled(plan)) {
        world.count("plan ended by cancel");
      } else if (endsWithNewNodes(plan)) {
        world.count("plan ended by new nodes");
      } else {
        world.fail("plans end", asked(plan) + " still knows " + plan + " after all ways out");
        world.runFor(Duration.ZERO);
      }
    }
    for (Machine machine : List.copyOf(site.machines())) {
      if (site.marks(machine).contains(Mark.DISMISSED)) {
        demandTheEndOfLeaving(new NodeId(machine.nodeId()));
      }
    }
  }

  /** A node that cannot leave, for want of other nodes or of majorities, must be able to stay. */
  private void demandTheEndOfLeaving(NodeId node) {
    if (!isLeaving(node)) {
      return;
    }
    if (Convergence.comesTrue(world, () -> !isLeaving(node), Progress.PATIENCE)) {
      world.count("leaving ended by itself");
      return;
    }
    withSystemMajority()
        .ifPresent(
            at -> {
              var unused = Calls.send(at, "stay " + node, cluster -> cluster.stay(node));
            });
    if (Convergence.comesTrue(world, () -> !isLeaving(node), Progress.PATIENCE)) {
      world.count("leaving ended by stay");
    } else {
      world.fail("plans end", node + " can neither leave nor stay");
      world.runFor(Duration.ZERO);
    }
  }

  private boolean isLeaving(NodeId node) {
    Machine at = withSystemMajority().orElse(null);
    if (at == null) {
      return false;
    }
    RaftCluster cluster = at.process().node().cluster();
    var nodes =
        CompletableFuture.supplyAsync(cluster::nodes, at.process().process())
            .thenCompose(stage -> stage);
    return world.runUntil(nodes::isDone, Duration.ofSeconds(10))
        && nodes.join().stream()
            .anyMatch(
                each -> each.node().equals(node) && each.state() == ClusterNode.State.LEAVING);
  }

  private Optional<Machine> withSystemMajority() {
    return View.newest(site).stream()
        .flatMap(view -> new Majorities(site, view).groupFor(List.of(Majorities.SYSTEM)).stream())
        .filter(site.serving()::contains)
        .findFirst();
  }

  private boolean endsWhenCancelled(PartitionPlan plan) {
    var unused =
        Calls.send(
            asked(plan).orElseThrow(),
            "cancel " + plan.id(),
            cluster -> cluster.partitions().cancel(plan.id()));
    return ends(plan);
  }

  /** Replaces the nodes of the plan's partitions that are down. */
  private boolean endsWithNewNodes(PartitionPlan plan) {
    View view = View.of(asked(plan).orElseThrow());
    for (Machine machine : List.copyOf(site.machines())) {
      boolean takesPart =
          view.partitions().stream()
              .filter(each -> each.plan().filter(open -> open.id() == plan.id()).isPresent())
              .flatMap(each -> each.replicas().stream())
              .anyMatch(replica -> replica.node().value().equals(machine.nodeId()));
      if (takesPart && !machine.isUp()) {
        NodeCall.join(site, machine);
      }
    }
    return ends(plan);
  }

  private boolean ends(PartitionPlan plan) {
    return Convergence.comesTrue(world, () -> asked(plan).isEmpty(), Progress.PATIENCE);
  }

  /** Returns a node that has the majorities for a plan, and for which the plan is still open. */
  private Optional<Machine> asked(PartitionPlan plan) {
    return View.newest(site)
        .flatMap(
            view -> {
              Majorities majorities = new Majorities(site, view);
              return view.plans().stream()
                  .filter(open -> open.id() == plan.id())
                  .flatMap(open -> majorities.groupFor(majorities.neededBy(open)).stream())
                  .filter(site.serving()::contains)
                  .findFirst();
            });
  }
}
