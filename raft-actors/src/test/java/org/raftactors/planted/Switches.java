package org.raftactors.planted;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Decides which of the planted bugs take effect in a run. A run <em>reaches</em> a bug when it asks
 * for the bug's switch. A run that does not reach a bug takes the same course with and without it.
 */
public final class Switches {

  /**
   * The result of a run.
   *
   * @param reached the bugs that the run reached, beginning with the bug that it reached last
   */
  public record Played<T>(T outcome, List<String> reached) {}

  private static final Set<String> REACHED = new LinkedHashSet<>();
  private static Set<String> on = Set.of();

  private Switches() {}

  /** The patched code calls this method wherever a patch says {@code BUG}. */
  public static synchronized boolean isOn(String bug) {
    REACHED.remove(bug);
    REACHED.add(bug);
    return on.contains(bug);
  }

  /** Tells whether the present run has reached a bug so far. */
  public static synchronized boolean hasReached(String bug) {
    return REACHED.contains(bug);
  }

  /** Performs a run with some bugs switched on. */
  public static <T> Played<T> with(Collection<String> bugs, Supplier<T> run) {
    var unused = change(Set.copyOf(bugs));
    T outcome = run.get();
    return new Played<>(outcome, change(Set.of()));
  }

  private static synchronized List<String> change(Set<String> next) {
    List<String> reached = new ArrayList<>(REACHED);
    Collections.reverse(reached);
    REACHED.clear();
    on = next;
    return reached;
  }
}
