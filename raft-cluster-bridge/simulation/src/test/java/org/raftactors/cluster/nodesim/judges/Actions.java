package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.operator.Advice;
import org.raftactors.cluster.nodesim.operator.Advice.Kind;
import org.raftactors.cluster.nodesim.operator.Advice.Way;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.operator.Remedies;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.OpenFaults;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Carries out the alternatives of a remedy, for one {@link Consultation}. */
final class Actions {

  /** The judges look at each subset of the machines, so further machines cost much. */
  private static final int MANY_MACHINES = 8;

  private static final int MOST_MACHINES = 11;
  private static final int ATTEMPTS = 4;
  private static final Duration ANSWER = Duration.ofSeconds(35);

  /** The time in which a store opens again, and a node starts. */
  private static final Duration RECOVERY = Duration.ofSeconds(15);

  private final Site site;
  private final World world;
  private final Consultation.Goal goal;
  private final Predicate<Way> preferred;
  private final List<Machine> stopped = new ArrayList<>();

  Actions(Site site, Consultation.Goal goal, Predicate<Way> preferred) {
    this.site = site;
    this.world = site.world();
    this.goal = goal;
    this.preferred = preferred;
  }

  boolean isPossible(Way way) {
    List<Machine> named = named(way);
    return switch (way.kind()) {
      case WAIT -> false;
      case OUTWAIT -> true;
      case REPAIR ->
          named.stream().noneMatch(Actions::isLost)
              && named.stream().anyMatch(OpenFaults.of(site)::concern);
      case ADD_A_NODE, REPLACE -> site.machines().size() < MOST_MACHINES;
      case COMMAND ->
          Remedies.isSafe(site, way)
              && !(way.name().equals("stay")
                  && named.stream().anyMatch(each -> isGivenUp(site, each)));
    };
  }

  private static boolean isLost(Machine machine) {
    return machine.isRetired() || machine.hasLostItsDisk();
  }

  /** Tells whether a machine is lost and has a successor, so that nobody wants it to stay. */
  static boolean isGivenUp(Site site, Machine machine) {
    return isLost(machine) && Members.hasASuccessor(site, machine);
  }

  boolean isCheap(Way way) {
    return switch (way.kind()) {
      case OUTWAIT -> timeOf(way).compareTo(Progress.PATIENCE) <= 0;
      case ADD_A_NODE, REPLACE -> site.machines().size() < MANY_MACHINES;
      case WAIT, REPAIR, COMMAND -> true;
    };
  }

  /** A move that has failed before waits for at most as long as all earlier attempts together. */
  Duration patienceAfter(Way way) {
    return way.kind() == Kind.OUTWAIT
        ? Progress.PATIENCE.plus(timeOf(way)).plusNanos(world.now())
        : Progress.PATIENCE;
  }

  private Duration timeOf(Way way) {
    return NodeConfiguration.with(site.shape().settings()).getDuration(way.arguments().get(0));
  }

  /** Returns what came of it, or nothing if the operator could not do all that was asked. */
  Optional<String> carryOut(Way way, Advice advice) {
    return switch (way.kind()) {
      case WAIT, OUTWAIT -> Optional.of("the time is over");
      case REPAIR -> repair(named(way));
      case ADD_A_NODE -> join(null);
      case REPLACE -> join(named(way).get(0));
      case COMMAND -> send(way, advice);
    };
  }

  private List<Machine> named(Way way) {
    return site.machines().stream()
        .filter(each -> way.arguments().contains(each.nodeId()))
        .toList();
  }

  private Optional<String> repair(List<Machine> machines) {
    machines.forEach(OpenFaults.of(site)::repair);
    world.runFor(RECOVERY);
    return Optional.of(machines + " are well")
        .filter(any -> machines.stream().allMatch(new Troubles(site)::isWell));
  }

  private Optional<String> join(@Nullable Machine replaced) {
    if (replaced != null) {
      replaced.hold();
      stopped.add(replaced);
    }
    Machine joiner = NodeCall.join(site, replaced);
    world.runUntil(() -> joiner.isUp() && joiner.process().hasNode(), RECOVERY);
    new Members(site, preferred).demandTheJoin(joiner);
    return Optional.of(joiner + " has joined").filter(any -> site.serving().contains(joiner));
  }

  /** A node that refuses may be cut off, so the operator tries other nodes, too. */
  private Optional<String> send(Way command, Advice advice) {
    Object answer = null;
    for (int attempt = 0; attempt < ATTEMPTS && !isGranted(answer); attempt++) {
      List<Machine> serving = site.serving();
      Machine asked = goal.asked().get().orElse(null);
      if (asked == null || !serving.contains(asked)) {
        return Optional.empty();
      }
      Machine at = serving.get((serving.indexOf(asked) + attempt) % serving.size());
      if (site.serving().contains(at)) {
        CompletableFuture<?> call = Remedies.send(site, at, command, advice);
        answer = world.runUntil(call::isDone, ANSWER) ? call.join() : null;
        world.runFor(Duration.ofSeconds(1));
      }
    }
    return Optional.of("the last answer was " + answer);
  }

  private static boolean isGranted(@Nullable Object answer) {
    return answer != null && !answer.getClass().getSimpleName().matches("Refused|Unknown");
  }

  /** Starts the replaced nodes again, because other partitions may need their data. */
  void finish() {
    stopped.forEach(Machine::release);
    stopped.clear();
  }
}
