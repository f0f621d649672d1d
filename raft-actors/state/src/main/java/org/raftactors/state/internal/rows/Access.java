package org.raftactors.state.internal.rows;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;
import org.raftactors.internal.commands.recording.RunningCommand;

/**
 * One user's way to the database. It reports the first failure of the storage to the lease, and
 * remembers it. So the failure cannot become a result, even if the application catches it.
 */
final class Access implements AutoCloseable {

  private final Lease lease;
  private volatile @Nullable StorageFailure failure;
  private volatile boolean closed;

  /**
   * The last recorded command. Other threads may see an earlier one, which is not theirs either.
   */
  private @Nullable RunningCommand watched;

  Access(Lease lease) {
    this.lease = lease;
  }

  Catalog catalog() {
    return lease.catalog();
  }

  /** Runs a step that uses the database. The step must not call the application. */
  <T extends @Nullable Object> T get(Supplier<T> step) {
    check();
    RunningCommand command = running();
    if (command != null) {
      command.readBegins();
    }
    try {
      return step.get();
    } catch (StorageFailure e) {
      throw failed(e);
    } finally {
      if (command != null) {
        command.readEnds();
      }
    }
  }

  void watch(RunningCommand command) {
    watched = command;
  }

  /** Returns the recorded command that the calling thread is running, or null. */
  @Nullable RunningCommand running() {
    RunningCommand command = watched;
    return command != null && command.isOnThisThread() ? command : null;
  }

  /** Runs a step as {@link #get} does. */
  void run(Runnable step) {
    get(
        () -> {
          step.run();
          return step;
        });
  }

  /** Notes the failure of a step that could not run through {@link #get}. */
  StorageFailure failed(StorageFailure e) {
    if (failure == null) {
      failure = e;
      lease.failed(e);
    }
    return e;
  }

  /** Throws if the storage has failed, or if the database may be closed already. */
  void check() {
    StorageFailure earlier = failure != null ? failure : lease.revocation();
    if (earlier != null) {
      throw earlier;
    }
    if (closed) {
      throw new IllegalStateException("the state machine is closed");
    }
  }

  boolean isUsable() {
    return failure == null && !closed && lease.revocation() == null;
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      lease.close();
    }
  }
}
