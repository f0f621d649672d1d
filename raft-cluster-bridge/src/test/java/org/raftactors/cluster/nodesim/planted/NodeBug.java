package org.raftactors.cluster.nodesim.planted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A deliberate bug in the code of a node. Bugs stand in text files, in the form of the core's
 * planted bugs:
 *
 * <pre>
 * == name-of-the-bug
 * breaks: a regular expression for the beginning of the violations that reveal the bug
 * with: a regular expression for one of the {@link Traits} that a schedule needs, or else it is skipped
 * without: a regular expression for a trait that a schedule must not have
 * storms: the number of storms after which a run that has not reached the bug is given up
 * missed: what searches have shown, if none has found the bug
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
    String name,
    Pattern breaks,
    List<Pattern> with,
    List<Pattern> without,
    int storms,
    boolean isMissed,
    List<Edit> edits) {

  private static final Path FOLDER = Path.of("src", "test", "resources", "planted-bugs");

  /**
   * One change of one file.
   *
   * @param file the path below {@code org/raftactors}, in this module, the state module or {@code
   *     raft-actors}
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
    int storms = Integer.MAX_VALUE;
    boolean isMissed = false;
    String file = "";
    for (int i = 1; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.startsWith("breaks: ")) {
        breaks = Pattern.compile(line.substring("breaks: ".length()), Pattern.DOTALL);
      } else if (line.startsWith("with: ")) {
        with.add(Pattern.compile(line.substring("with: ".length())));
      } else if (line.startsWith("without: ")) {
        without.add(Pattern.compile(line.substring("without: ".length())));
      } else if (line.startsWith("storms: ")) {
        storms = Integer.parseInt(line.substring("storms: ".length()));
      } else if (line.startsWith("missed: ")) {
        isMissed = true;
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
    return new NodeBug(name, breaks, with, without, storms, isMissed, edits);
  }

  private static List<String> block(List<String> lines, int first, String sign) {
    return lines.stream()
        .skip(first)
        .takeWhile(line -> line.startsWith(sign))
        .map(line -> line.substring(1))
        .toList();
  }

  /** Tells whether the bug was planted without knowledge of the judges. */
  public boolean isBlind() {
    return name.startsWith("gross-") || name.startsWith("subtle-");
  }

  /** Tells whether a schedule is worth playing for this bug. */
  public boolean fits(Traits traits) {
    for (Pattern wanted : with) {
      if (!traits.has(wanted)) {
        return false;
      }
    }
    return without.stream().noneMatch(traits::has);
  }

  @Override
  public String toString() {
    return name;
  }
}
