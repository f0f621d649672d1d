package org.raftactors.journal;

import org.jspecify.annotations.Nullable;

/**
 * A call of the replicated journal has failed. The message names the entity, the cause and the
 * remedy. A failed write may still be stored later, unless the message says that it was not stored.
 */
public class JournalException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * Makes the exception.
   *
   * @param message what has failed, and why
   * @param cause what was thrown, or null
   */
  public JournalException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
