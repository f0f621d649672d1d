package org.raftactors.testkit.internal.linearizability;

import org.jspecify.annotations.Nullable;

/** Answers of a store of registers. */
public sealed interface RegisterOutput {

  /** To a put: done. */
  record Written() implements RegisterOutput {}

  /**
   * To a get.
   *
   * @param value value that the register holds; null if it is absent
   */
  record Value(@Nullable String value) implements RegisterOutput {}

  /**
   * To a delete.
   *
   * @param existed true if the register was there
   */
  record Deleted(boolean existed) implements RegisterOutput {}

  /**
   * To a compare-and-swap.
   *
   * @param swapped true if it stored the update
   * @param actual value that the register held when that was decided; null if it was absent
   */
  record Compared(boolean swapped, @Nullable String actual) implements RegisterOutput {}
}
