package org.raftactors.cluster.nodesim.judges;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Calls;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/**
 * Judges that plans end in a calm. A plan whose partitions and system partition have a working
 * majority must end by itself, or after one of the ways out that an operator has. A named partition
 * that has no majority must be removable.
 */
public final class Plans {

  /** Something that an operator can try. The attempt is false if it does not apply to the plan. */
  private record WayOut(String name, BiPredicate<Machine, PartitionPlan> attempt) {}

  private final Site site;
  private final World world;
  private final Leaders leaders;
  private final List<Machine> stopped = new ArrayList<>();
  private final List<WayOut> waysOut =
      List.of(
          new WayOut("itself", (at, plan) -> true),
          new WayOut("cancel", Plans::cancel),
          new WayOut("stay", (at, plan) -> keepLeavingNodes(at)),
          new WayOut("remove", Plans::remove),
          new WayOut("leaveAnyway", this::dismissADeadNode),
          new WayOut("a new node", this::addNodes));

  public Plans(Site site) {
    this.site = site;
    this.world = site.world();
    this.leaders = new Leaders(site);
  }

  /** Demands that each open plan, join and leave ends, unless it lacks a majority that it needs. */
  public void demandTheirEnd() {
    new Replacements(site).demand();
    for (PartitionPlan plan : View.newest(site).map(View::plans).orElse(List.of())) {
      if (asked(plan).isPresent()) {
        demandTheEnd(plan);
        stopped.forEach(Machine::release);
        stopped.clear();
      } else if (isOpen(plan)) {
        world.count("plan without a majority");
        demandTheRemoval(plan);
      }
    }
    new Members(site).demandTheEndOfChanges();
  }

  private boolean isOpen(PartitionPlan plan) {
    return View.newest(site).stream()
        .flatMap(view -> view.plans().stream())
        .anyMatch(open -> open.id() == plan.id());
  }

  private void demandTheEnd(PartitionPlan plan) {
    for (WayOut way : waysOut) {
      Optional<Machine> at = asked(plan);
      if (at.isEmpty()
          || (way.attempt.test(at.get(), plan) && comesTrue(() -> asked(plan).isEmpty()))) {
        world.count("plan ended by " + way.name);
        return;
      }
      if (leaders.transferAcrossCuts(plan) && comesTrue(() -> asked(plan).isEmpty())) {
        world.count("plan ended by a transfer");
        return;
      }
      if (leaders.beyondACut(plan).isEmpty()) {
        asked(plan).ifPresent(still -> Newcomers.demandThatNoneIsDown(site, still, plan));
      }
    }
    Standstill.fail(
        site, "plans end", asked(plan) + " still knows " + plan + " after all ways out");
  }

  /**
   * elastic.md: a named partition can be removed even if it has no leader, or its plan stands
   * still.
   */
  private void demandTheRemoval(PartitionPlan plan) {
    Supplier<Optional<Machine>> listing =
        () ->
            ableToAnswer(site, groupFor(site, List.of(Majorities.SYSTEM)))
                .filter(at -> nameOf(at, plan).isPresent())
                .findFirst();
    for (int attempts = 0; listing.get().isPresent(); attempts++) {
      if (attempts == 2) {
        Standstill.fail(site, "plans end", "the partition of " + plan + " cannot be removed");
      }
      world.count("removal without a majority");
      Machine at = listing.get().orElseThrow();
      var unused = remove(at, nameOf(at, plan).orElseThrow());
      comesTrue(() -> listing.get().isEmpty());
    }
  }

  private boolean comesTrue(BooleanSupplier condition) {
    return Convergence.comesTrue(world, condition, Progress.PATIENCE);
  }

  private static boolean cancel(Machine at, PartitionPlan plan) {
    var unused =
        Calls.send(at, "cancel " + plan.id(), cluster -> cluster.partitions().cancel(plan.id()));
    return true;
  }

  private boolean keepLeavingNodes(Machine at) {
    List<Machine> leaving =
        List.copyOf(site.machines()).stream().filter(new Members(site)::isLeaving).toList();
    for (Machine machine : at.isUp() ? leaving : List.<Machine>of()) {
      NodeId node = new NodeId(machine.nodeId());
      var unused = Calls.send(at, "stay " + node, cluster -> cluster.stay(node));
    }
    return !leaving.isEmpty();
  }

  private static boolean remove(Machine at, PartitionPlan plan) {
    Optional<String> name = nameOf(at, plan);
    if (name.isPresent()) {
      var unused = remove(at, name.get());
    }
    return name.isPresent();
  }

  private static CompletableFuture<PartitionChange> remove(Machine at, String name) {
    return Calls.send(at, "remove " + name, cluster -> cluster.partitions().remove(name));
  }

  /** The partitions of a named application can be removed only together, so they have no name. */
  private static Optional<String> nameOf(Machine at, PartitionPlan plan) {
    return View.of(at)
        .partition(plan.partition())
        .flatMap(ClusterPartition::name)
        .filter(name -> !name.startsWith("raft-actors.app/"));
  }

  private boolean dismissADeadNode(Machine at, PartitionPlan plan) {
    List<Machine> dead = deadNodesOf(at, plan);
    return !dead.isEmpty() && at.isUp() && NodeCall.leaveAnyway(site, at, dead.get(0));
  }

  /**
   * Replaces the dead nodes of the plan's partitions, or else adds a spare node. nodes.md,
   * "Replacing a node": a node that is still heard must be stopped first.
   */
  private boolean addNodes(Machine at, PartitionPlan plan) {
    List<Machine> dead = deadNodesOf(at, plan);
    for (Machine machine : dead) {
      machine.hold();
      stopped.add(machine);
      NodeCall.join(site, machine);
    }
    if (dead.isEmpty()) {
      NodeCall.join(site, null);
    }
    return true;
  }

  /**
   * placement.md, "Nodes with bad disks": a move can wait for a node that is heard but does not
   * work.
   */
  private List<Machine> deadNodesOf(Machine at, PartitionPlan plan) {
    List<String> nodes =
        View.of(at).partitions().stream()
            .filter(each -> each.plan().filter(open -> open.id() == plan.id()).isPresent())
            .flatMap(each -> each.replicas().stream())
            .map(replica -> replica.node().value())
            .toList();
    List<Machine> unreached = leaders.beyondACut(plan);
    return site.machines().stream()
        .filter(each -> nodes.contains(each.nodeId()))
        .filter(
            each ->
                !site.serving().contains(each)
                    || unreached.contains(each)
                    || (plan.kind() == PartitionPlan.Kind.MOVE && isHindered(each, plan)))
        .toList();
  }

  private boolean isHindered(Machine machine, PartitionPlan plan) {
    View view = View.newest(site).orElseThrow();
    return site.marks(machine).contains(Mark.BAD_DISK)
        || new Majorities(site, view)
            .groupFor(plan).stream()
                .anyMatch(other -> !site.network().isSound(other.name(), machine.name()))
        || (lacksRoom(machine) && onlyEmptiesADismissedNode(view, plan));
  }

  private static boolean lacksRoom(Machine machine) {
    return machine.room().isBelowTheReserve() || !machine.room().isEnoughForSnapshots();
  }

  /** Every other move must end by itself if a voter has no room. */
  private boolean onlyEmptiesADismissedNode(View view, PartitionPlan plan) {
    ClusterPartition partition = view.partition(plan.partition()).orElse(null);
    return partition != null
        && Newcomers.of(site, site.serving().get(0), partition).isEmpty()
        && new Majorities(site, view)
            .voters(plan.partition()).stream()
                .anyMatch(each -> site.marks(each).contains(Mark.DISMISSED));
  }

  /** Returns a node that has the majorities for a plan, and for which the plan is still open. */
  private Optional<Machine> asked(PartitionPlan plan) {
    return View.newest(site)
        .flatMap(
            view ->
                view.plans().stream()
                    .filter(open -> open.id() == plan.id())
                    .flatMap(open -> ableToAnswer(site, new Majorities(site, view).groupFor(open)))
                    .findFirst());
  }

  /** nodes.md, "If the cluster refuses a change": a node whose map lags refuses changes. */
  static Stream<Machine> ableToAnswer(Site site, List<Machine> group) {
    List<Machine> serving = group.stream().filter(site.serving()::contains).toList();
    ToLongFunction<Machine> version = each -> each.process().state().map().version();
    long newest = serving.stream().mapToLong(version).max().orElse(0);
    return serving.stream()
        .filter(each -> each.room().isEnoughForSnapshots() || version.applyAsLong(each) == newest);
  }

  /** Returns machines that can change these partitions together, or no machines. */
  static List<Machine> groupFor(Site site, List<PartitionId> partitions) {
    return View.newest(site)
        .map(view -> new Majorities(site, view).groupToChange(partitions, any -> true))
        .orElse(List.of());
  }
}
