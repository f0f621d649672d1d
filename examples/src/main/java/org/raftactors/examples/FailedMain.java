package org.raftactors.examples;

/** Ends a program whose main method has thrown, which its actor systems would keep alive. */
public final class FailedMain {

  private FailedMain() {}

  /** Lets an uncaught exception of the calling thread end the process with the exit code 1. */
  public static void endsProcess() {
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, failure) -> {
              thread.getThreadGroup().uncaughtException(thread, failure);
              System.exit(1);
            });
  }
}
