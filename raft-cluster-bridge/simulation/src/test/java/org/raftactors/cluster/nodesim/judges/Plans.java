package org.raftactors.cluster.nodesim.judges;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.judges.Consultation.Demand;
import org.raftactors.cluster.nodesim.judges.Consultation.Goal;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.losses.Losses;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Advice.Way;
import org.raftactors.cluster.nodesim.operator.Calls;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Judges that plans end in a calm. A plan whose partitions and system partition have a working
 * majority must end by itself, or after the operator has followed the advice of {@code explain}. A
 * named partition that has no majority must be removable.
 */
public final class Plans {

  private static final Set<String> CODES =
      Set.of("move-waits", "moving", "reshape-waits", "reshaping");

  /** The advice on a drain or a repair often starts a machine, so few calms follow it. */
  private static final int CALMS_FOR_ONE_ADVICE = 5;

  private final Site site;
  private final World world;
  private final Predicate<Way> preferred;
  private final boolean followsAllAdvice;

  public Plans(Site site) {
    this(
        site,
        any -> true,
        site.world().random("advice at " + site.world().now()).nextInt(CALMS_FOR_ONE_ADVICE) == 0
            && site.part(Losses.class).hasLostNothing());
  }

  /** Creates the judge for a directed scenario, whose operator prefers one alternative. */
  public Plans(Site site, String preferred) {
    this(site, way -> way.name().equals(preferred), true);
  }

  private Plans(Site site, Predicate<Way> preferred, boolean followsAllAdvice) {
    this.site = site;
    this.world = site.world();
    this.preferred = preferred;
    this.followsAllAdvice = followsAllAdvice;
  }

  /** Demands that each repair, drain, plan, join and leave ends, unless it lacks a majority. */
  public void demandTheirEnd() {
    Demand ofTheRest = followsAllAdvice ? Demand.TRUE_ADVICE : Demand.A_FINDING;
    new Replacements(site, preferred).demand(ofTheRest);
    new Drains(site, preferred).demand(ofTheRest);
    for (PartitionPlan plan : View.newest(site).map(View::plans).orElse(List.of())) {
      if (asked(plan).isPresent()) {
        demandTheEnd(plan);
      } else if (isOpen(plan)) {
        world.count("plan without a majority");
        follow(plan, Demand.TRUE_ADVICE, () -> witnessOfACut(plan));
        demandTheRemoval(plan);
      }
    }
    new Members(site, preferred).demandTheEndOfChanges();
  }

  private boolean isOpen(PartitionPlan plan) {
    return View.newest(site).stream()
        .flatMap(view -> view.plans().stream())
        .anyMatch(open -> open.id() == plan.id());
  }

  private void demandTheEnd(PartitionPlan plan) {
    if (comesTrue(() -> asked(plan).isEmpty())) {
      world.count("plan ended by itself");
      return;
    } else if (new Troubles(site).areAllWell() && !comesTrue(() -> asked(plan).isEmpty())) {
      Standstill.fail(site, "plans end", plan + " does not end, although all nodes are well");
    } else if (new Leaders(site).beyondACut(plan).isEmpty()) {
      asked(plan).ifPresent(still -> Newcomers.demandThatNoneIsDown(site, still, plan));
    }
    follow(plan, Demand.AN_END_WITHOUT_REPAIRS, () -> asked(plan));
  }

  private void follow(PartitionPlan plan, Demand demand, Supplier<Optional<Machine>> asked) {
    Predicate<Finding> concerns =
        finding ->
            CODES.contains(finding.code()) && finding.partitions().contains(plan.partition());
    String name = "plan " + plan.id() + " (" + plan.text() + ")";
    new Consultation(site, new Goal(name, demand, asked, concerns), preferred).follow();
  }

  /**
   * Returns a node that reaches all nodes, while a cut lies between the leaders of an open plan.
   */
  private Optional<Machine> witnessOfACut(PartitionPlan plan) {
    if (!isOpen(plan) || new Leaders(site).beyondACut(plan).isEmpty()) {
      return Optional.empty();
    }
    return site.serving().stream().filter(new Troubles(site)::isWell).findFirst();
  }

  /** A named partition can be removed even if it has no leader, or its plan stands still. */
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
      String name = nameOf(at, plan).orElseThrow();
      var unused = Calls.send(at, "remove " + name, cluster -> cluster.partitions().remove(name));
      comesTrue(() -> listing.get().isEmpty());
    }
  }

  private boolean comesTrue(BooleanSupplier condition) {
    return Convergence.comesTrue(world, condition, Progress.PATIENCE);
  }

  /** The partitions of a named application can be removed only together, so they have no name. */
  private static Optional<String> nameOf(Machine at, PartitionPlan plan) {
    return View.of(at)
        .partition(plan.partition())
        .flatMap(ClusterPartition::name)
        .filter(name -> !name.startsWith("raft-actors.app/"));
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

  /** A node whose map lags refuses changes. */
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
