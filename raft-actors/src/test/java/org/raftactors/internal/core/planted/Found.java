package org.raftactors.internal.core.planted;

import java.lang.reflect.InvocationTargetException;
import java.util.List;
import org.raftactors.internal.core.script.SafetyNet;
import org.raftactors.planted.BuggyCode;

/**
 * Findings of each net in one core.
 *
 * @param scripts the scripts that print something else
 * @param rules the test classes with a failing test
 * @param schedule the number of the first failing random schedule and what it violates, or nothing
 */
record Found(List<String> scripts, List<String> rules, List<String> schedule) {

  /** Plays everything against a core. */
  static Found in(BuggyCode core, int schedules) {
    return new Found(
        net(core, "redScripts", Integer.MAX_VALUE),
        net(core, "redRules", Integer.MAX_VALUE),
        net(core, "redSchedule", schedules));
  }

  /** Plays random schedules only: the simulator has to find the bug by itself. */
  static List<String> bySchedules(BuggyCode core, int schedules) {
    return net(core, "redSchedule", schedules);
  }

  /** Plays until something is found. */
  static Found firstIn(BuggyCode core, int schedules) {
    List<String> scripts = net(core, "redScripts", 1);
    List<String> rules = scripts.isEmpty() ? net(core, "redRules", 1) : List.of();
    boolean nothingYet = scripts.isEmpty() && rules.isEmpty();
    return new Found(scripts, rules, nothingYet ? net(core, "redSchedule", schedules) : List.of());
  }

  boolean isNothing() {
    return scripts.isEmpty() && rules.isEmpty() && schedule.isEmpty();
  }

  @SuppressWarnings("unchecked")
  private static List<String> net(BuggyCode core, String name, int bound) {
    try {
      Class<?> net = Class.forName(SafetyNet.class.getName(), true, core);
      return (List<String>) net.getMethod(name, int.class).invoke(null, bound);
    } catch (ClassNotFoundException | NoSuchMethodException | IllegalAccessException e) {
      throw new IllegalStateException("no net is called " + name, e);
    } catch (InvocationTargetException e) {
      throw new IllegalStateException(name + " does not work", e);
    }
  }
}
