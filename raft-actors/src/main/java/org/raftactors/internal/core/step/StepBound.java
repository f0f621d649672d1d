package org.raftactors.internal.core.step;

import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A constant that bounds one step of longer work, such as the events of a page. A simulation has
 * little data, so it lowers these constants in order to reach the second step.
 *
 * <p>The lowered values apply to the whole JVM. All simulated replicas therefore agree on a bound
 * that decides how a command is applied. Nothing lowers a bound in production.
 *
 * @param name says what is bounded, and is unique
 * @param usual the value in production
 * @param least the lowest value with which the work still makes progress in good time
 */
public record StepBound(String name, int usual, int least) {

  private static volatile @Nullable ToIntFunction<StepBound> lowered;

  /** Returns the value that applies now. */
  public int get() {
    ToIntFunction<StepBound> values = lowered;
    return values == null ? usual : values.applyAsInt(this);
  }

  /**
   * Replaces the values of all bounds, or restores the usual values if the argument is null. The
   * function is called on any thread, and must give all simulated processes the same values.
   */
  public static void lowerAll(@Nullable ToIntFunction<StepBound> values) {
    lowered = values;
  }
}
