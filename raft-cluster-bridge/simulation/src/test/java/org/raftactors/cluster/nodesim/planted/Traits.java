package org.raftactors.cluster.nodesim.planted;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
 *   <li>the numbers of nodes and of different actions, such as {@code 3 nodes, 5 kinds}, or {@code
 *       3 starting nodes, 5 kinds} if the first storm hits the founding;
 *   <li>each setting as {@code NAME=VALUE};
 *   <li>for each step {@code ACTION} and {@code ACTION at TRIGGER}, also {@code ACTION lasting} if
 *       it outlasts a calm, and {@code ACTION at once} if it comes in the first second;
 *   <li>for each storm its steps in their order, such as {@code storm 0: MOVE at NONE; KILL at
 *       JOINT lasting;}, where {@code long} marks a step that lasts until the end of the storm.
 *       Each {@code wait;} stands for three seconds without a step.
 * </ul>
 *
 * <p>A search looks at many thousands of schedules, so the texts are made only when needed.
 */
public final class Traits {

  private final Schedule schedule;
  private final Map<String, List<String>> made = new HashMap<>();

  public Traits(Schedule schedule) {
    this.schedule = schedule;
  }

  /**
   * Tells whether a trait matches. A pattern must name the word "storm" or "nodes" to see those.
   */
  boolean has(Pattern trait) {
    Matcher matcher = trait.matcher("");
    String text = trait.pattern();
    String group = text.contains("storm") ? "storm" : text.contains("nodes") ? "nodes" : "";
    for (String each : made.computeIfAbsent(group, this::make)) {
      if (matcher.reset(each).matches()) {
        return true;
      }
    }
    return false;
  }

  private List<String> make(String group) {
    if (group.equals("storm")) {
      return IntStream.range(0, schedule.rounds()).mapToObj(this::storm).toList();
    } else if (group.equals("nodes")) {
      long kinds = schedule.steps().stream().map(Step::action).distinct().count();
      String cluster = schedule.hitsTheFounding() ? " starting nodes, " : " nodes, ";
      return List.of(schedule.shape().nodes() + cluster + kinds + " kinds");
    }
    List<String> traits = new ArrayList<>();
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
    Duration before = Duration.ZERO;
    for (Step step :
        schedule.steps().stream()
            .filter(step -> step.round() == round)
            .sorted(Comparator.comparing(Step::at))
            .toList()) {
      text.append(waits(step.at().minus(before))).append(' ');
      text.append(Storm.counterOf(step.action(), step.trigger())).append(endOf(step));
      before = step.at();
    }
    return text.append(waits(Schedule.STORM.minus(before))).toString();
  }

  private static String waits(Duration gap) {
    return " wait;".repeat((int) gap.toSeconds() / 3);
  }

  private static String endOf(Step step) {
    if (step.rounds() > 0) {
      return " lasting;";
    }
    return step.lasts().compareTo(Schedule.STORM) < 0 ? ";" : " long;";
  }
}
