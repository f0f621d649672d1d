package org.raftactors.testkit.internal.actors;

import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;
import org.raftactors.internal.actor.StorageStalled;
import org.raftactors.internal.support.monitoring.ApplicationFailures;

/** Tells the crashes of replicas that a fault explains from those that must be bugs. */
final class CrashCause {

  /** More than any chain of causes has, so that a cycle ends. */
  private static final int MAX_DEPTH = 20;

  /** Frames further down are Pekko and the loop of the simulation. */
  private static final int MAX_FRAMES = 20;

  private CrashCause() {}

  /**
   * Tells if a fault explains a crash.
   *
   * @param crash failure that ended a replica, null if it just stopped
   * @param stoodStill true if its process or its disk had stood still
   */
  static boolean isExplained(@Nullable Throwable crash, boolean stoodStill) {
    Throwable cause = crash;
    for (int depth = 0; cause != null && depth < MAX_DEPTH; depth++) {
      if (cause instanceof SimulatedDiskFailure) {
        return true;
      }
      if (cause instanceof StorageStalled) {
        return stoodStill;
      }
      cause = cause.getCause();
    }
    return false;
  }

  /** Tells if entries could not be read back. That may end a start, but no running replica. */
  static boolean isFailedReadBack(@Nullable Throwable crash) {
    return ApplicationFailures.find(crash, SimulatedReadJournal.ReadFailure.class) != null;
  }

  /** Tells if the storage of a state machine has failed. */
  static boolean isStorageFailure(@Nullable Throwable thrown) {
    return ApplicationFailures.find(thrown, StorageFailure.class) != null;
  }

  static String stackTrace(@Nullable Throwable crash) {
    if (crash == null) {
      return "it stopped by itself";
    }
    StringBuilder text = new StringBuilder();
    Throwable cause = crash;
    for (int depth = 0; cause != null && depth < MAX_DEPTH; depth++) {
      text.append(depth == 0 ? "" : "\nCaused by: ").append(cause);
      StackTraceElement[] frames = cause.getStackTrace();
      for (int i = 0; i < Math.min(frames.length, MAX_FRAMES); i++) {
        text.append("\n\tat ").append(frames[i]);
      }
      cause = cause.getCause();
    }
    return text.toString();
  }
}
