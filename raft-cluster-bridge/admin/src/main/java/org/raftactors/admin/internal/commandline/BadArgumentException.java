package org.raftactors.admin.internal.commandline;

/** A command line that cannot be obeyed; the message names the argument, the value and the rule. */
public final class BadArgumentException extends IllegalArgumentException {

  /**
   * Makes the exception.
   *
   * @param message for the user
   */
  public BadArgumentException(String message) {
    super(message);
  }
}
