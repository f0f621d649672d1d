package org.raftactors.cluster.nodesim.planted;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Storm;

/**
 * Describes a drawn schedule in short texts, by which a search skips the seeds that cannot reach a
 * bug. These are the traits:
 *
 * <ul>
 *   <li>{@code 3 nodes} or the like, and each setting as {@code NAME=VALUE};
 *   <li>for each step {@code ACTION} and {@code ACTION at TRIGGER}, also {@code ACTION lasting} if
 *       it outlasts a calm, and {@code ACTION at once} if it comes in the first second;
 *   <li>for each storm its steps in their order, such as {@code storm 0: MOVE at NONE; KILL at
 *       JOINT lasting;}, where {@code long} marks a step that lasts until the end of the storm.
 * </ul>
 *
 * <p>A search looks at many thousands of schedules, so the texts are made only when needed.
 */
record Traits(Schedule schedule) {

  /** Tells whether a trait matches. A pattern for a storm must begin with the word "storm". */
  boolean has(Pattern trait) {
    Matcher matcher = trait.matcher("");
    List<String> candidates =
        trait.pattern().startsWith("storm ")
            ? IntStream.range(0, schedule.rounds()).mapToObj(this::storm).toList()
            : trait.pattern().endsWith(" nodes") && !trait.pattern().contains("|")
                ? List.of(nodes())
                : others();
    return candidates.stream().anyMatch(each -> matcher.reset(each).matches());
  }

  private String nodes() {
    return schedule.shape().nodes() + " nodes";
  }

  private List<String> others() {
    List<String> traits = new ArrayList<>(List.of(nodes()));
    schedule.shape().settings().forEach((setting, value) -> traits.add(setting + "=" + value));
    for (Step step : schedule.steps()) {
      String action = step.action().name();
      traits.add(action);
      traits.add(Storm.counterOf(step.action(), step.trigger()));
      if (step.rounds() > 0) {
        traits.add(action + " lasting");
      }
      if (step.round() == 0 && step.at().toSeconds() == 0) {
        traits.add(action + " at once");
      }
    }
    return traits;
  }

  private String storm(int round) {
    StringBuilder text = new StringBuilder("storm " + round + ":");
    schedule.steps().stream()
        .filter(step -> step.round() == round)
        .sorted(Comparator.comparing(Step::at))
        .forEach(
            step ->
                text.append(' ')
                    .append(Storm.counterOf(step.action(), step.trigger()))
                    .append(endOf(step)));
    return text.toString();
  }

  private static String endOf(Step step) {
    if (step.rounds() > 0) {
      return " lasting;";
    }
    return step.lasts().compareTo(Schedule.STORM) < 0 ? ";" : " long;";
  }
}
