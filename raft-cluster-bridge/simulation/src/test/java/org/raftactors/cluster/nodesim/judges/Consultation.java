package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.Move;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Advice;
import org.raftactors.cluster.nodesim.operator.Advice.Kind;
import org.raftactors.cluster.nodesim.operator.Advice.Way;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Lets the operator do what {@code explain} advises about a change that has not ended, and nothing
 * else. The operator draws one of the alternatives in the remedy. If the same finding is still
 * there afterwards, the advice was wrong. If another finding has taken its place, the operator goes
 * on.
 *
 * <p>A consultation begins after 60 s of a calm. The run fails if the same finding is still there
 * 60 s later, if the advice to wait stays the same for 60 s, or if no finding concerns the change.
 * A plan that has its majorities must have a way out that needs no repair. A repair without a spare
 * node and a drain without another leader must have a finding, which the operator follows in a
 * fifth of the calms.
 *
 * <p>A single piece of advice may fail while a network loses or delays messages, or a disk lags or
 * is at the edge of its reserve. The operator then tries the other alternatives. The advice to add
 * a node may also come twice, if the first new node has replaced a voter that is down or has a bad
 * disk, while the leaving voter works or only lacks room. {@code OperatorScenariosTest} follows the
 * alternatives one by one.
 */
final class Consultation {

  /**
   * A change that the operator wants to see ended.
   *
   * @param asked gives a node with the majorities for the change, as long as the change is open
   * @param concerns selects the findings about the change
   */
  record Goal(
      String name, Demand demand, Supplier<Optional<Machine>> asked, Predicate<Finding> concerns) {}

  /** The promise for a change, beyond the promise that each advice works. */
  enum Demand {
    /** A finding must tell why the change waits, but the operator does nothing. */
    A_FINDING,
    /** The operator may lack the means to follow the advice. */
    TRUE_ADVICE,
    /** The advice must end the change. */
    AN_END,
    /** The advice must end the change even if no machine can be repaired. */
    AN_END_WITHOUT_REPAIRS;

    boolean needsAnEnd() {
      return this == AN_END || this == AN_END_WITHOUT_REPAIRS;
    }
  }

  /** A finding as a node gave it, with that node's map. */
  private record Heard(Machine at, Advice advice, ClusterMap map) {

    /** A move that is given up and begins again has the same finding. */
    private List<Move> moves() {
      return advice.partitions().stream()
          .flatMap(id -> Stream.ofNullable(map.partition(id)))
          .flatMap(partition -> partition.move().stream())
          .toList();
    }

    private List<NodeId> voters(PartitionId id) {
      return Stream.ofNullable(map.partition(id))
          .flatMap(partition -> partition.replicas().stream())
          .filter(replica -> replica.role() == ReplicaRole.VOTER)
          .map(MappedReplica::node)
          .toList();
    }

    boolean isLike(Heard other) {
      return advice.finding().text().equals(other.advice.finding().text())
          && advice.finding().remedy().equals(other.advice.finding().remedy())
          && moves().equals(other.moves());
    }

    boolean saysWait() {
      return advice.ways().stream().anyMatch(way -> way.kind() == Kind.WAIT);
    }

    @Override
    public String toString() {
      Finding finding = advice.finding();
      return "%s explains %s: %s %s"
          .formatted(at, finding.code(), finding.text(), finding.remedy());
    }
  }

  private static final String JUDGE = "advice";
  private static final int MOST_STEPS = 5;
  private static final Duration ASK_EVERY = Duration.ofSeconds(5);

  private final Site site;
  private final World world;
  private final Goal goal;
  private final RandomGenerator random;
  private final Actions actions;
  private final Predicate<Way> preferred;
  private final List<Way> taken = new ArrayList<>();

  /** The operator takes a preferred alternative if the remedy has any. */
  Consultation(Site site, Goal goal, Predicate<Way> preferred) {
    this.site = site;
    this.world = site.world();
    this.goal = goal;
    this.preferred = preferred;
    this.random = world.random("advice on " + goal.name() + " at " + world.now());
    this.actions = new Actions(site, goal, preferred);
  }

  /** Follows the advice until the change has ended, or the operator can do no more. */
  void follow() {
    boolean goesOn = true;
    for (int left = MOST_STEPS; left > 0 && goesOn && isOpen(); left--) {
      goesOn = step(left == 1);
    }
    if (goal.demand().needsAnEnd() && isOpen()) {
      fail("has not ended after the advice " + taken + ", and " + ask());
    }
    actions.finish();
  }

  private boolean isOpen() {
    return goal.asked().get().isPresent();
  }

  /** Asks until a finding gives something to do, and returns false if there is no hope for that. */
  private boolean step(boolean isLast) {
    List<Heard> all = new ArrayList<>();
    for (long end = world.now() + Progress.PATIENCE.toNanos(); world.now() < end; ) {
      for (Heard heard : ask()) {
        all.add(heard);
        if (!heard.saysWait() && !ways(heard).isEmpty()) {
          take(heard, isLast);
          return true;
        } else if (!heard.saysWait() && !goal.demand().needsAnEnd()) {
          world.count("advice that is not followed");
          return false;
        }
      }
      if (Convergence.comesTrue(world, () -> !isOpen(), ASK_EVERY)) {
        return true;
      }
    }
    if (all.isEmpty()) {
      fail("does not end, and explain has no finding about it");
      return false;
    }
    Heard last = all.get(all.size() - 1);
    if (all.stream().allMatch(last::isLike)
        && last.saysWait()
        && !new Troubles(site).areErratic()) {
      fail("has not advanced for " + Progress.PATIENCE + ", but " + last);
    } else if (isLast && !ways(last).isEmpty()) {
      take(last, true);
    }
    return true;
  }

  private List<Heard> ask() {
    Machine at = goal.asked().get().orElse(null);
    List<Heard> heard = new ArrayList<>();
    if (at != null) {
      for (Finding finding :
          Explanations.ask(at, RaftCluster::explain).map(Explanation::findings).orElse(List.of())) {
        if (goal.concerns().test(finding) && site.serving().contains(at)) {
          heard.add(new Heard(at, new Advice(finding), Troubles.mapOf(at)));
        }
      }
    }
    return heard;
  }

  /** Returns the alternatives that the operator can carry out. */
  private List<Way> ways(Heard heard) {
    List<Way> ways = heard.advice().ways().stream().filter(actions::isPossible).toList();
    boolean needsARepair = ways.stream().allMatch(way -> way.kind() == Kind.REPAIR);
    return goal.demand() == Demand.A_FINDING
            || (needsARepair && goal.demand() == Demand.AN_END_WITHOUT_REPAIRS)
        ? List.of()
        : ways;
  }

  private void take(Heard heard, boolean isLast) {
    List<Way> ways = ways(heard);
    ways = narrow(ways, way -> isLast && way.name().equals("stay"));
    ways = narrow(ways, preferred);
    ways = narrow(ways, way -> taken.stream().noneMatch(old -> old.name().equals(way.name())));
    ways = narrow(ways, actions::isCheap);
    Way way = ways.get(random.nextInt(ways.size()));
    taken.add(way);
    world.trace().add("operator", "follows the advice '" + way + "' for " + goal.name());
    world.trace().remark("operator", heard.toString());
    world.count("advice " + way.name());
    boolean wasFair = isFair(heard, way);
    Optional<String> outcome = actions.carryOut(way, heard.advice());
    if (!Convergence.comesTrue(world, () -> !isOpen(), actions.patienceAfter(way))
        && outcome.isPresent()
        && ask().stream().anyMatch(now -> heard.isLike(now) && !hasHelped(way, heard, now))) {
      if (wasFair && isFair(heard, way)) {
        fail("has not ended after '%s' (%s), and still %s".formatted(way, outcome.get(), heard));
      }
      world.count("excused: advice beside a further fault");
    }
  }

  /**
   * A new node rightly takes the place of a lost voter before it relieves a leaving voter that
   * works, or only lacks room. The leave then needs a further node.
   */
  private boolean hasHelped(Way way, Heard before, Heard now) {
    Predicate<NodeId> works =
        node ->
            site.serving().stream()
                .filter(each -> Majorities.hasWorkingDisk(site, each))
                .anyMatch(each -> each.nodeId().equals(node.value()));
    Predicate<NodeId> isNotLost =
        node ->
            site.serving().stream()
                .filter(each -> !site.marks(each).contains(Site.Mark.BAD_DISK))
                .filter(each -> !site.marks(each).contains(Site.Mark.LOST_DISK))
                .anyMatch(each -> each.nodeId().equals(node.value()));
    return hasReplaced(way, before, now, works) || hasReplaced(way, before, now, isNotLost);
  }

  /**
   * Tells whether a new node has replaced a voter that does not work, while the leaving voters
   * work.
   */
  private static boolean hasReplaced(Way way, Heard before, Heard now, Predicate<NodeId> works) {
    Predicate<NodeId> leaves =
        node ->
            Stream.ofNullable(before.map().node(node))
                .anyMatch(each -> each.standing() == NodeStanding.LEAVING);
    return way.kind() == Kind.ADD_A_NODE
        && before.advice().partitions().stream()
            .anyMatch(
                id ->
                    now.voters(id).stream().anyMatch(node -> before.map().node(node) == null)
                        && now.voters(id).stream().filter(leaves).allMatch(works)
                        && before.voters(id).stream()
                            .anyMatch(node -> !works.test(node) && !now.voters(id).contains(node)));
  }

  private static List<Way> narrow(List<Way> ways, Predicate<Way> wanted) {
    return ways.stream().anyMatch(wanted) ? ways.stream().filter(wanted).toList() : ways;
  }

  /** Only a repair can work without majorities, and no remedy knows of an erratic fault. */
  private boolean isFair(Heard heard, Way way) {
    List<PartitionId> needed =
        Stream.concat(Stream.of(Majorities.SYSTEM), heard.advice().partitions().stream())
            .filter(id -> heard.map().partition(id) != null)
            .toList();
    List<Machine> group =
        way.name().equals("transfer")
            ? new Majorities(site, View.newest(site).orElse(View.NONE)).groupFor(needed)
            : Plans.groupFor(site, needed);
    return !new Troubles(site).areErratic()
        && (way.kind() == Kind.REPAIR || !group.isEmpty())
        // A node tells nobody but the planner that it has no room for snapshots.
        && site.serving().stream()
            .filter(each -> way.name().equals("move") && way.arguments().contains(each.nodeId()))
            .allMatch(each -> each.room().isEnoughForSnapshots());
  }

  private void fail(String what) {
    if (isOpen()) {
      Standstill.fail(site, JUDGE, goal.name() + " " + what);
    }
  }
}
