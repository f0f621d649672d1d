package org.raftactors.internal.core.log;

/** The meaning of a log entry. The code is part of the format on disk and on the wire. */
public enum EntryKind {
  /** The first entry of a term: commits what came before it and never reaches the state machine. */
  NO_OP(0),
  /** A command of the application. */
  COMMAND(1),
  /**
   * The members from this entry on. It counts when appended, and never reaches the state machine.
   */
  CONFIGURATION(2),
  /** An operation on sessions, request ids, tickets or timers, which may carry commands. */
  HOSTED(3);

  private final byte code;

  EntryKind(int code) {
    this.code = (byte) code;
  }

  /** {@return code of the kind on disk and on the wire} */
  public byte code() {
    return code;
  }
}
