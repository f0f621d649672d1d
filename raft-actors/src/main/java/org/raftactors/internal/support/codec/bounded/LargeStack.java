package org.raftactors.internal.support.codec.bounded;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.codec.CodecException;

/**
 * Runs recursive work on a value, so that its outcome depends neither on the caller's stack nor on
 * what the JVM has compiled so far. Work that overflows the caller's stack is repeated on a new
 * thread with a large stack, for which the caller waits. So the work must be free of effects.
 *
 * <p>Work on a value that is known to be deep begins on that thread, because a class whose
 * initialization is hit by an overflow stays unusable until the JVM ends.
 */
public enum LargeStack {

  /** For encoding and checking a value that may still be refused. */
  FOR_NEW_VALUES(8 << 20),

  /** For accepted values. It is larger, because code needs more stack until it is compiled. */
  FOR_STORED_VALUES(64 << 20);

  /** More than any chain of causes has, so that a cycle ends. */
  private static final int MOST_CAUSES = 20;

  private final long bytes;

  LargeStack(long bytes) {
    this.bytes = bytes;
  }

  /**
   * Returns the result of the work, or throws what it throws.
   *
   * @param isDeep true if the work is likely to overflow an ordinary stack
   * @throws CodecException if the work overflows the large stack, too
   */
  public <T extends @Nullable Object> T call(boolean isDeep, Supplier<T> work) {
    boolean hasLargeStack = Thread.currentThread() instanceof Worker<?>;
    if (hasLargeStack || !isDeep) {
      try {
        return work.get();
      } catch (Throwable e) {
        if (!isOverflow(e)) {
          throw e;
        } else if (hasLargeStack) {
          throw tooDeep(e);
        }
      }
    }
    return new Worker<>(bytes, () -> call(false, work)).await();
  }

  /** The same for work without a result. */
  public void run(boolean isDeep, Runnable work) {
    var unused =
        call(
            isDeep,
            () -> {
              work.run();
              return true;
            });
  }

  /** Jackson wraps an overflow in its own exceptions. */
  private static boolean isOverflow(Throwable thrown) {
    Throwable cause = thrown;
    for (int i = 0; cause != null && i < MOST_CAUSES; i++, cause = cause.getCause()) {
      if (cause instanceof StackOverflowError) {
        return true;
      }
    }
    return false;
  }

  /** Keeps the overflow only as a stack trace, so that no enclosing call repeats the work. */
  private static CodecException tooDeep(Throwable overflow) {
    CodecException refusal =
        new CodecException(
            "a value has caused a StackOverflowError even on a large stack: it has a cycle or is"
                + " nested too deeply, or its codec or one of its methods calls itself without"
                + " end");
    refusal.setStackTrace(overflow.getStackTrace());
    return refusal;
  }

  /** Its fields are read only after it has ended. */
  private static final class Worker<T extends @Nullable Object> extends Thread {
    private final Supplier<T> work;
    private final boolean isReplaying = Replaying.isUnderWay();
    private final boolean isRestoring = Replaying.isRestoring();
    private @Nullable T result;
    private @Nullable Throwable failure;

    Worker(long stackBytes, Supplier<T> work) {
      super(null, null, "raft-deep-value", stackBytes, /* inheritThreadLocals= */ false);
      setContextClassLoader(currentThread().getContextClassLoader());
      this.work = work;
      setDaemon(true);
    }

    @Override
    public void run() {
      if (isReplaying) {
        Replaying.begin(); // It ends with this thread.
      }
      if (isRestoring) {
        Replaying.beginRestoring();
      }
      try {
        result = work.get();
      } catch (Throwable e) {
        failure = e;
      }
    }

    /** Does not end at an interrupt, just as the work would not on the caller's own thread. */
    @SuppressWarnings("NullAway") // Without a failure, the result is that of the work.
    T await() {
      start();
      boolean interrupted = false;
      while (isAlive()) {
        try {
          join();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
      if (failure != null) {
        Worker.<RuntimeException>rethrow(failure);
      }
      return result;
    }

    @SuppressWarnings("unchecked") // Scala and Kotlin throw checked exceptions undeclared.
    private static <X extends Throwable> void rethrow(Throwable thrown) throws X {
      throw (X) thrown;
    }
  }
}
