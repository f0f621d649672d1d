package org.raftactors.internal.actor.machine.applying;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codecs;
import org.raftactors.internal.support.monitoring.ApplicationFailures;

/**
 * Notices a state machine on disk that changes the key of a command, for example by a prefix. Such
 * a command succeeds whenever the changed key happens to be in the same partition, so the mistake
 * may first show after a split. Only the first commands after a start are watched, which keeps the
 * cost off all later commands. Belongs to the {@code StateMachineHost}.
 *
 * @param <C> commands
 */
public final class ChangedKeys<C> {

  private static final int WATCHED_COMMANDS = 100;

  private final Codecs<C, ?, ?> codecs;
  private int left;
  private @Nullable String expected;
  private boolean usedExpected;
  private boolean usedOther;

  public ChangedKeys(Codecs<C, ?, ?> codecs, boolean watches) {
    this.codecs = codecs;
    this.left = watches ? WATCHED_COMMANDS : 0;
  }

  /** Wraps the test of ownership, through which a state machine on disk passes each key. */
  public Predicate<String> watching(Predicate<String> owned) {
    if (left == 0) {
      return owned;
    }
    return key -> {
      usedExpected |= key.equals(expected);
      usedOther |= !key.equals(expected);
      return owned.test(key);
    };
  }

  void begin(C command) {
    expected = null;
    if (left > 0) {
      left--;
      usedExpected = false;
      usedOther = false;
      try {
        expected = codecs.keyOfCommand(command).orElse(null);
      } catch (Throwable e) {
        // A command that was sent with an explicit key need not suit the key function.
        ApplicationFailures.rethrowIfFatal(e);
      }
    }
  }

  /** Ends a command. Returns true for the first command that has used only other keys. */
  boolean end() {
    boolean changed = expected != null && usedOther && !usedExpected;
    if (changed) {
      left = 0;
    }
    return changed;
  }
}
