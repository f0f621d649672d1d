package org.raftactors.internal.support.monitoring;

import org.jspecify.annotations.Nullable;

/**
 * A method of the application has returned null where the library needs a value. The library writes
 * the message, which quotes no payload, so {@link LogText#redact} keeps it.
 */
public final class ReturnedNull extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * Names the mistake.
   *
   * @param method the method of the application
   * @param remedy what the method must do instead, without any data of the application
   */
  public ReturnedNull(String method, String remedy) {
    super(method + " returned null. " + remedy);
  }

  /**
   * Checks what {@code StateMachine.snapshot()} has returned.
   *
   * @return the view, if it is not null
   */
  public static <V> V checkView(@Nullable V view) {
    if (view == null) {
      throw new ReturnedNull(
          "StateMachine.snapshot()", "It must return a view, such as SnapshotView.of(bytes).");
    }
    return view;
  }
}
