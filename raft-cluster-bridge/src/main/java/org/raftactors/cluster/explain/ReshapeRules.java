package org.raftactors.cluster.explain;

import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.system.Plan;

/**
 * Finds out how far an open split, merge or removal is, and what it waits for.
 *
 * @param groups those of its partitions that were looked at
 */
record ReshapeRules(Survey survey, Plan plan, List<Group> groups, Group system, Findings findings) {

  void apply() {
    Optional<String> obstacle = obstacle();
    String text =
        "The cluster works on %s%s. %s%s"
            .formatted(
                plan.title(),
                plan.reason().isEmpty() ? "" : ": " + plan.reason(),
                phase(),
                obstacle
                    .or(() -> survey.placement().waitOf(plan.id()))
                    .map(cause -> ". It waits: " + cause)
                    .orElse(""));
    (obstacle.isPresent()
            ? findings.warning(Code.RESHAPE_WAITS, text)
            : findings.info(Code.RESHAPING, text))
        .in(groups.get(0).id())
        .cause(plan.id())
        .figure("plan", plan.id())
        .remedy(
            (obstacle.isPresent() ? "Remove that cause; then it goes on by itself." : "Wait.")
                + wayOut(obstacle.isPresent()));
  }

  private String wayOut(boolean isStuck) {
    if (plan.phase() == Plan.Phase.PLANNED) {
      return plan.kind() == Plan.Kind.REMOVAL
          ? " The partition is removed without its seal after raft-actors.reshaping.give-up-after."
          : " It is given up after raft-actors.reshaping.give-up-after.";
    } else if (!isStuck) {
      return "";
    } else if (obstacle().filter(text -> text.contains(PlacementFacts.READERS_LAG)).isPresent()) {
      return " The readers are streams or projections. After"
          + " raft-actors.reshaping.wait-for-readers, the log is deleted and they miss its"
          + " last commands. The wait ends earlier if a lost voter can be replaced.";
    }
    return " It does not end otherwise, and its partitions are not repaired meanwhile. "
        + PlacementRules.withoutMajority(groups.get(0));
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
  private Optional<String> obstacle() {
    if (system.leader().isEmpty()) {
      return Optional.of("the system partition, which directs it, has no leader");
    }
    return groups.stream()
        .filter(
            group ->
                plan.phase() != Plan.Phase.SWITCHED
                    && group.leader().isEmpty()
                    && !group.isDeferred())
        .map(group -> group.id() + " has no leader")
        .findFirst()
        .or(this::targetWithoutMajority)
        .or(system::lackOfRoom)
        .or(() -> groups.stream().flatMap(group -> group.lackOfRoom().stream()).findFirst())
        .or(
            () ->
                survey
                    .placement()
                    .waitOf(plan.id())
                    .filter(text -> text.startsWith(PlacementFacts.STALLED))
                    .map(text -> text.substring(PlacementFacts.STALLED.length())));
  }

  /** The last step needs a majority of the target's nodes. */
  private Optional<String> targetWithoutMajority() {
    return groups.stream()
        .filter(group -> plan.target().equals(Optional.of(group.id())))
        .filter(group -> !group.isMajority(member -> survey.answer(member.node()).runs()))
        .map(group -> "no majority of the nodes of " + group.id() + " runs")
        .findFirst();
  }
}
