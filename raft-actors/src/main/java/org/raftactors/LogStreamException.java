package org.raftactors;

/** Failure of a stream of {@link RaftStreams}. All elements before it have been emitted. */
public abstract class LogStreamException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  LogStreamException(String message) {
    super(message);
  }
}
