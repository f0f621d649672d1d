package org.raftactors;

import java.util.Objects;

/**
 * Refuses a command or a query that touches a key which its partition does not own. A state machine
 * throws it from {@link StateMachine#apply} or {@link StateMachine#query}. The replica goes on, and
 * the sender gets a rejection that tells it not to retry.
 *
 * <p>Before {@code apply} throws this exception, the state machine must undo all changes of the
 * command's <em>entry</em>. In an atomic batch, these include the changes of the earlier commands,
 * from the command whose {@link ApplyContext#placeInEntry()} is 0. The replica does not apply the
 * later commands of that entry, and drops the hashes that {@link ApplyContext#wrote} was given for
 * it. The entry stays in the log, and the batch ends as usual.
 *
 * <p>Every replica must refuse the same commands, also when it replays its log. So the decision may
 * depend only on the command, the state and {@link ApplyContext#owns}.
 *
 * <p>The message does not contain the key, because keys are the application's data. Rejections and
 * logs name the key by its position, see {@link KeySpace}.
 */
public final class KeyNotOwnedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** The key that was touched. */
  private final String key;

  /**
   * Creates the exception.
   *
   * @param key the key that was touched, as clients give it with their requests
   */
  public KeyNotOwnedException(String key) {
    super("a request may touch only the keys that its partition owns");
    this.key = Objects.requireNonNull(key, "key");
  }

  /** {@return the key that was touched} */
  public String key() {
    return key;
  }
}
