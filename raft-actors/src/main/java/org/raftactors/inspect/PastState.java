package org.raftactors.inspect;

import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.KeyRange;
import org.raftactors.StateMachine;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.monitoring.ApplicationFailures;

/**
 * The state of a partition as of an index. Answers queries, on one thread at a time, and takes no
 * commands.
 *
 * @param <Q> queries
 * @param <R> results
 */
public final class PastState<Q, R> implements Closeable {

  private final StateMachine<?, Q, R> machine;
  private final LogPosition position;
  private final Instant timestamp;
  private final boolean committed;
  private final Optional<KeyRange> range;
  private boolean closed;

  PastState(
      StateMachine<?, Q, R> machine,
      LogPosition position,
      Instant timestamp,
      boolean committed,
      Optional<KeyRange> range) {
    this.machine = machine;
    this.position = position;
    this.timestamp = timestamp;
    this.committed = committed;
    this.range = range;
  }

  /** {@return the last entry that it includes} */
  @InternalApi
  public LogPosition position() {
    return position;
  }

  /** {@return the time of the log at that entry; the epoch at index 0} */
  public Instant timestamp() {
    return timestamp;
  }

  /** {@return true if all entries in it are known to be committed} */
  public boolean isCommitted() {
    return committed;
  }

  /** {@return the keys that it holds; empty if no split or merge had changed them} */
  public Optional<KeyRange> range() {
    return range;
  }

  /**
   * Asks the state machine.
   *
   * @param query the query
   * @return its answer
   */
  public R query(Q query) {
    if (closed) {
      throw new IllegalStateException("the state as of " + position + " is closed");
    }
    return machine.query(query);
  }

  /** Closes the state machine, once. */
  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      try {
        machine.close();
      } catch (Throwable e) {
        ApplicationFailures.rethrowIfFatal(e);
        throw new IOException("the state machine cannot be closed: " + e, e);
      }
    }
  }
}
