package org.raftactors.testkit.internal.actors;

import org.jspecify.annotations.Nullable;

/** A state machine has broken a rule. Unlike an exception of its own, this fails a simulation. */
public final class Mistake extends AssertionError {

  private static final long serialVersionUID = 1L;

  public Mistake(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Leaves out the name of this class, which means nothing to a user. */
  @Override
  @SuppressWarnings("OverrideThrowableToString")
  public String toString() {
    return String.valueOf(getMessage());
  }
}
