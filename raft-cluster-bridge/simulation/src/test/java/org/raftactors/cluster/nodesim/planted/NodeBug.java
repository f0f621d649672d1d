package org.raftactors.cluster.nodesim.planted;

import java.util.List;
import java.util.regex.Pattern;
import org.raftactors.planted.Patch;
import org.raftactors.planted.PlantedBug;
import org.raftactors.planted.Switches;

/**
 * A {@link PlantedBug} of the suite {@code nodes}, whose fields steer the search:
 *
 * <pre>
 * breaks: a regular expression for the beginning of the violations that reveal the bug
 * with: a regular expression for one of the {@link Traits} that a schedule needs, or else it is skipped
 * without: a regular expression for a trait that a schedule must not have
 * storms: the number of storms after which a run that has not reached the bug is given up
 * missed: what searches have shown, if none has found the bug
 * </pre>
 *
 * <p>A bug may have any number of lines {@code with} and {@code without}. All bugs are compiled in
 * together, so an edit must change nothing while {@code BUG} is false. It should evaluate {@code
 * BUG} only where the value makes a difference, because the search plays a schedule again for each
 * bug that it has {@linkplain Switches reached}.
 */
public record NodeBug(
    String name,
    Pattern breaks,
    List<Pattern> with,
    List<Pattern> without,
    int storms,
    boolean isMissed) {

  private static final String SUITE = "nodes";

  /** Returns all bugs, in the order of their files' names. */
  public static List<NodeBug> all() {
    return PlantedBug.in(SUITE).stream().map(NodeBug::of).toList();
  }

  /** Returns the sources with all bugs in them. */
  public static Patch patch() {
    return new Patch(PlantedBug.in(SUITE));
  }

  private static NodeBug of(PlantedBug bug) {
    if (!bug.hasSwitch()) {
      throw new IllegalArgumentException(bug + " needs an edit with BUG");
    }
    return new NodeBug(
        bug.name(),
        Pattern.compile(bug.breaks(), Pattern.DOTALL),
        bug.values("with").stream().map(Pattern::compile).toList(),
        bug.values("without").stream().map(Pattern::compile).toList(),
        bug.values("storms").stream().mapToInt(Integer::parseInt).min().orElse(Integer.MAX_VALUE),
        !bug.values("missed").isEmpty());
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
