package org.raftactors.cluster.nodesim.planted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Storm;

/**
 * A deliberate bug in the code of a node. Bugs stand in text files, in the form of the core's
 * planted bugs:
 *
 * <pre>
 * == name-of-the-bug
 * breaks: a regular expression for the beginning of the violations that reveal the bug
 * with: a regular expression for a trait that a schedule needs, or else it is skipped
 * without: a regular expression for a trait that a schedule must not have
 * file: cluster/placement/MoveStep.java
 * -text that stands there exactly once
 * +what stands there instead, with the condition BUG
 * </pre>
 *
 * <p>A bug may have several edits, and any number of lines {@code with} and {@code without}. All
 * bugs are compiled in together, so an edit must change nothing while {@code BUG} is false. It
 * should evaluate {@code BUG} only where the value makes a difference, because the search plays a
 * schedule again for each bug that it has {@linkplain Switches reached}.
 */
public record NodeBug(
    String name, Pattern breaks, List<Pattern> with, List<Pattern> without, List<Edit> edits) {

  private static final Path FOLDER = Path.of("src", "test", "resources", "planted-bugs");

  /**
   * One change of one file.
   *
   * @param file the path below {@code org/raftactors}, in this module or in {@code raft-actors}
   */
  public record Edit(String file, String original, String replacement) {}

  /** Returns all bugs, in the order of their files' names. */
  public static List<NodeBug> all() throws IOException {
    List<NodeBug> bugs = new ArrayList<>();
    try (Stream<Path> files = Files.list(FOLDER)) {
      for (Path file : files.sorted().toList()) {
        Stream.of(Files.readString(file).split("(?m)^== ", -1))
            .skip(1)
            .forEach(text -> bugs.add(parse(text.lines().toList())));
      }
    }
    return bugs;
  }

  private static NodeBug parse(List<String> lines) {
    String name = lines.get(0);
    String condition = Switches.class.getName() + ".isOn(\"" + name + "\")";
    Pattern breaks = null;
    List<Pattern> with = new ArrayList<>();
    List<Pattern> without = new ArrayList<>();
    List<Edit> edits = new ArrayList<>();
    String file = "";
    for (int i = 1; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.startsWith("breaks: ")) {
        breaks = Pattern.compile(line.substring("breaks: ".length()), Pattern.DOTALL);
      } else if (line.startsWith("with: ")) {
        with.add(Pattern.compile(line.substring("with: ".length())));
      } else if (line.startsWith("without: ")) {
        without.add(Pattern.compile(line.substring("without: ".length())));
      } else if (line.startsWith("file: ")) {
        file = line.substring("file: ".length());
      } else if (line.startsWith("-")) {
        List<String> original = block(lines, i, "-");
        List<String> replacement = block(lines, i + original.size(), "+");
        i += original.size() + replacement.size() - 1;
        edits.add(
            new Edit(
                file,
                String.join("\n", original),
                String.join("\n", replacement).replaceAll("\\bBUG\\b", condition)));
      } else if (!line.isBlank() && !line.startsWith("#")) {
        throw new IllegalArgumentException(name + " has a line without a meaning: " + line);
      }
    }
    if (breaks == null || edits.stream().noneMatch(edit -> edit.replacement.contains(condition))) {
      throw new IllegalArgumentException(name + " needs a line 'breaks', and an edit with BUG");
    }
    return new NodeBug(name, breaks, with, without, edits);
  }

  private static List<String> block(List<String> lines, int first, String sign) {
    return lines.stream()
        .skip(first)
        .takeWhile(line -> line.startsWith(sign))
        .map(line -> line.substring(1))
        .toList();
  }

  /**
   * Tells whether a schedule is worth playing for this bug. The traits of a schedule are {@code 3
   * nodes} or the like, its settings as {@code NAME=VALUE}, and for each step {@code ACTION} and
   * {@code ACTION at TRIGGER}. A step adds {@code ACTION lasting} if it outlasts a calm, and {@code
   * ACTION at once} if it comes in the first second. Each storm adds a trait that lists its steps
   * in their order, such as {@code storm 0: MOVE at NONE; KILL at JOINT lasting;}. There, {@code
   * long} marks a step that lasts until the end of its storm.
   */
  public boolean fits(Schedule schedule) {
    Set<String> traits = new HashSet<>(Set.of(schedule.shape().nodes() + " nodes"));
    schedule.shape().settings().forEach((setting, value) -> traits.add(setting + "=" + value));
    Map<Integer, String> storms = new HashMap<>();
    for (Schedule.Step step :
        schedule.steps().stream().sorted(Comparator.comparing(Schedule.Step::at)).toList()) {
      String action = step.action().name();
      String aimed = Storm.counterOf(step.action(), step.trigger());
      traits.add(action);
      traits.add(aimed);
      if (step.rounds() > 0) {
        traits.add(action + " lasting");
      }
      if (step.round() == 0 && step.at().toSeconds() == 0) {
        traits.add(action + " at once");
      }
      String end = step.lasts().compareTo(Schedule.STORM) < 0 ? ";" : " long;";
      storms.merge(
          step.round(), " " + aimed + (step.rounds() > 0 ? " lasting;" : end), String::concat);
    }
    storms.forEach((round, steps) -> traits.add("storm " + round + ":" + steps));
    Predicate<Pattern> has = trait -> traits.stream().anyMatch(trait.asMatchPredicate());
    return with.stream().allMatch(has) && without.stream().noneMatch(has);
  }

  @Override
  public String toString() {
    return name;
  }
}
