package org.raftactors.internal.commands.recording;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code apply} at a recording leader, which the replica's shell can abort from its own
 * thread. An aborted call is interrupted, and each of its further uses of the state throws. The
 * monitor confines the interrupt to the call, and no code of the application runs under it.
 */
public final class RunningCommand {

  /** Fails a command that has run for too long. Its stack trace shows where the command was. */
  public static final class CommandTimeoutException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private CommandTimeoutException(StackTraceElement[] place) {
      super("the command has run for too long (raft-actors.recording.command-timeout)");
      setStackTrace(place);
    }
  }

  /** A healthy disk answers sooner than this. */
  private static final long SLOW_READ_NANOS = 2_000_000;

  private static final long NOT_READING = Long.MAX_VALUE;

  /** Null if the command has no key that could be suspended. */
  public final @Nullable String key;

  public final Class<?> type;
  public final long grantedMillis;
  public final long beganAt;

  private final Thread thread = Thread.currentThread();
  private final LongSupplier nanos;
  private volatile boolean ended;
  private volatile @Nullable RuntimeException failure;
  private volatile @Nullable Suspension suspension;

  /** Quick commands are never looked at, so their reads need no clock. */
  private volatile boolean timesReads;

  private volatile long readingSince = NOT_READING;

  /** Begins a call on this thread. */
  public RunningCommand(
      @Nullable String key, Class<?> type, long grantedMillis, LongSupplier nanos) {
    this.key = key;
    this.type = type;
    this.grantedMillis = grantedMillis;
    this.nanos = nanos;
    this.beganAt = nanos.getAsLong();
  }

  /** Tells whether the calling thread is within this call. */
  public boolean isOnThisThread() {
    return !ended && thread.equals(Thread.currentThread());
  }

  public void throwIfAborted() {
    RuntimeException reason = failure;
    if (reason != null) {
      throw reason;
    }
  }

  public void readBegins() {
    throwIfAborted();
    readingSince = timesReads ? nanos.getAsLong() : beganAt;
  }

  public void readEnds() {
    readingSince = NOT_READING;
  }

  /** Tells whether the command waits for a slow disk at this moment. */
  public boolean waitsForDisk(long now) {
    timesReads = true;
    return readingSince <= now - SLOW_READ_NANOS;
  }

  public CommandTimeoutException timeout() {
    return new CommandTimeoutException(thread.getStackTrace());
  }

  /**
   * Makes the call fail, whatever the application does from now on.
   *
   * @param appended the suspension that the shell is about to append, or null
   * @return false if the call has ended, or was aborted before
   */
  public synchronized boolean abort(RuntimeException reason, @Nullable Suspension appended) {
    if (ended || failure != null) {
      return false;
    }
    suspension = appended;
    failure = reason;
    thread.interrupt();
    return true;
  }

  /** Ends the call on its own thread, and takes back an interrupt that it has not noticed. */
  public synchronized void end() {
    ended = true;
    if (failure != null) {
      var unused = Thread.interrupted();
    }
  }

  /** Returns null unless the call was aborted. */
  public @Nullable RuntimeException failure() {
    return failure;
  }

  public @Nullable Suspension suspension() {
    return suspension;
  }
}
