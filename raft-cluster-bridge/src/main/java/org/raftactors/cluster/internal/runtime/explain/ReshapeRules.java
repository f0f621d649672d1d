package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.system.Plan;

/**
 * Finds out how far an open split, merge or removal is, and what it waits for.
 *
 * @param groups those of its partitions that were looked at
 */
record ReshapeRules(Survey survey, Plan plan, List<Group> groups, Group system, Findings findings) {

  void apply() {
    Optional<Hindrance> obstacle =
        obstacle().or(() -> stall().map(wait -> new Hindrance(wait.text(), "")));
    String text =
        "The cluster works on %s%s. %s%s"
            .formatted(
                plan.title(),
                plan.reason().isEmpty() ? "" : ": " + plan.reason(),
                phase(),
                obstacle
                    .map(Hindrance::cause)
                    .or(() -> survey.waitOf(plan.id()).map(PlanWait::text))
                    .map(cause -> ". It waits: " + cause)
                    .orElse(""));
    (obstacle.isPresent()
            ? findings.warning(Code.RESHAPE_WAITS, text)
            : findings.info(Code.RESHAPING, text))
        .in(groups.get(0).id())
        .cause(plan.id())
        .figure("plan", plan.id())
        .report(
            (obstacle.isPresent() ? "Remove that cause; then it goes on by itself." : "Wait.")
                + wayOut(obstacle));
  }

  private String wayOut(Optional<Hindrance> obstacle) {
    // The system partition records that a plan is given up.
    boolean isDirected = system.leader().isPresent() && system.lackOfRoom().isEmpty();
    if (plan.phase() == Plan.Phase.PLANNED && isDirected && !awaitsReaders()) {
      return plan.kind() == Plan.Kind.REMOVAL
          ? " The partition is removed without its seal after raft-actors.reshaping.give-up-after."
          : " It is given up after raft-actors.reshaping.give-up-after.";
    } else if (obstacle.isEmpty()) {
      return "";
    } else if (awaitsReaders()) {
      return " The readers are streams or projections. After"
          + " raft-actors.reshaping.wait-for-readers, the log is deleted and they miss its"
          + " last commands. The wait ends earlier if a lost voter can be replaced.";
    }
    return " Until then it does not end by itself, and its partitions are not repaired."
        + obstacle.get().waysOut();
  }

  private Optional<PlanWait> stall() {
    return survey.waitOf(plan.id()).filter(PlanWait::stalled);
  }

  private boolean awaitsReaders() {
    return obstacle().isEmpty() && stall().filter(PlanWait::forReaders).isPresent();
  }

  private String phase() {
    return switch (plan.phase()) {
      case PLANNED ->
          plan.kind() == Plan.Kind.MERGE
              ? "Requests for %s wait while it is sealed and copied".formatted(plan.source())
              : "The log of %s is to record it".formatted(plan.source());
      case DECIDED -> "Requests for %s wait until its state is taken over".formatted(plan.source());
      case SWITCHED ->
          "%s owns the keys, and is making them durable".formatted(plan.target().orElseThrow());
      case ABANDONED -> "It is being given up" + plan.failure().map(why -> ": " + why).orElse("");
      case DONE, DROPPED -> "It has ended";
    };
  }

  /** A child is without a leader at first, and a source that was absorbed needs none. */
  private Optional<Hindrance> obstacle() {
    return Hindrance.withoutLeader(system, "the system partition, which directs it, has no leader")
        .or(
            () ->
                groups.stream()
                    .filter(group -> plan.phase() != Plan.Phase.SWITCHED && needsALeader(group))
                    .filter(group -> !group.isDeferred())
                    .flatMap(
                        group ->
                            Hindrance.withoutLeader(group, group.id() + " has no leader").stream())
                    .findFirst())
        .or(this::targetWithoutMajority)
        .or(() -> lackOfRoom().map(cause -> new Hindrance(cause, "")))
        .or(
            () ->
                groups.stream()
                    .filter(this::needsALeader)
                    .flatMap(group -> Hindrance.beyondACut(survey, group, system).stream())
                    .findFirst());
  }

  private boolean needsALeader(Group group) {
    return switch (plan.phase()) {
      case DECIDED -> isTheTarget(group);
      case SWITCHED -> isTheTarget(group) && plan.kind() == Plan.Kind.SPLIT;
      case PLANNED, ABANDONED, DONE, DROPPED -> true;
    };
  }

  private boolean isTheTarget(Group group) {
    return plan.target().equals(Optional.of(group.id()));
  }

  private Optional<String> lackOfRoom() {
    return system
        .lackOfRoom()
        .or(() -> groups.stream().flatMap(group -> group.lackOfRoom().stream()).findFirst());
  }

  /** The last step needs a majority of the target's nodes. */
  private Optional<Hindrance> targetWithoutMajority() {
    return groups.stream()
        .filter(this::isTheTarget)
        .filter(group -> !group.isMajority(member -> survey.answer(member.node()).mayRun()))
        .map(
            group ->
                new Hindrance(
                    "no majority of the nodes of " + group.id() + " runs",
                    Hindrance.afterALoss(group)))
        .findFirst();
  }
}
