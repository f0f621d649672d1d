package org.raftactors.cluster.nodesim;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.raftactors.cluster.nodesim.schedule.Schedule;

/** Drops the steps of a failing schedule that the failure does not need. */
public final class Shrinker {

  private Shrinker() {}

  /** Tries to drop ever smaller groups of steps, and keeps each schedule that still fails. */
  public static Schedule shrink(Schedule failing, Predicate<Schedule> stillFails) {
    Schedule smallest = failing;
    for (int group = Integer.highestOneBit(failing.steps().size()); group > 0; group /= 2) {
      List<Integer> numbers = numbers(smallest);
      for (int end = numbers.size(); end > 0; end -= group) {
        Set<Integer> kept = new TreeSet<>(numbers(smallest));
        numbers.subList(Math.max(0, end - group), end).forEach(kept::remove);
        if (stillFails.test(smallest.keeping(kept))) {
          smallest = smallest.keeping(kept);
        }
      }
    }
    return smallest;
  }

  public static List<Integer> numbers(Schedule schedule) {
    return schedule.steps().stream().map(Schedule.Step::number).toList();
  }
}
