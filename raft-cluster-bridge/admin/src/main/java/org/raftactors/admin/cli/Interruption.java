package org.raftactors.admin.cli;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.raftactors.internal.support.process.Threads;

/**
 * Turns Ctrl-C into a failure of the calling thread's command. The process ends only when the
 * command and its program have deleted their temporary files, as they do after any other failure.
 */
final class Interruption implements AutoCloseable {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Thread command = Thread.currentThread();
  private final Thread hook = Threads.daemon("raft-admin-interruption", this::interrupt);
  private volatile boolean hasCome;

  Interruption() {
    Runtime.getRuntime().addShutdownHook(hook);
  }

  boolean hasCome() {
    return hasCome;
  }

  /** Fails work that does not notice the interruption of its thread. */
  void check() {
    if (hasCome) {
      throw new CancellationException();
    }
  }

  private void interrupt() {
    hasCome = true;
    command.interrupt();
    long began = System.nanoTime();
    try {
      while (command.isAlive() && !isExiting() && System.nanoTime() - began < PATIENCE.toNanos()) {
        command.join(50);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A thread that calls {@link System#exit} while this hook runs never ends. */
  private boolean isExiting() {
    return Stream.of(command.getStackTrace())
        .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException endsAlready) {
      var unused = Thread.interrupted(); // The remaining cleanup must not fail.
    }
  }
}
