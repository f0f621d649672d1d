package org.raftactors.journal.internal.moving;

/** An id has two histories, so that another run would not help. An operator must choose. */
final class Conflict extends RuntimeException {

  private static final long serialVersionUID = 1L;

  Conflict(String message) {
    super(message, null, false, false);
  }
}
