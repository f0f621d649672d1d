package org.raftactors.internal.support.pekko;

import java.util.Optional;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.persistence.typed.JournalPersistFailed;

/**
 * Recognizes the signal that a write has failed. Pekko 1.1 lacks that signal, and only logs the
 * cause before it stops the actor. The JVM looks for the signal's class only where the code uses
 * it, so no other code may name the class.
 */
public final class PersistFailures {

  private PersistFailures() {}

  /** Gives the cause, if the signal says that a write has failed. */
  public static Optional<Throwable> causeIn(Signal signal) {
    return signal.getClass().getName().endsWith(".JournalPersistFailed")
        ? Optional.of(((JournalPersistFailed) signal).failure())
        : Optional.empty();
  }
}
