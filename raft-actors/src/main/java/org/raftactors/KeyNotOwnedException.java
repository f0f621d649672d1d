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
 * logs name the key by its position, as in a {@link KeyRange}.
 *
 * <p>For the same reason, a new version of a state machine must not refuse a command that the
 * running version applies. Let a new command select the check.
 *
 * <p>The rejection has the cause {@code key-not-owned}. Each replica logs a warning, and counts the
 * command in {@code raft_commands_refused_total}. The further outcome depends on how the command
 * came:
 *
 * <ul>
 *   <li>Among other commands that the client sent together, only this command is rejected.
 *   <li>In an atomic batch, the whole batch is rejected.
 *   <li>A session goes on with its next command.
 *   <li>With a request id, a retry gets the same rejection for as long as the id is kept.
 *   <li>With a ticket, each commit gets the rejection, and a rollback gets {@code RolledBack}.
 *   <li>A timer is dropped. Only the log, the metric and {@code explain} show it.
 * </ul>
 *
 * <p>Log streams and projections leave the refused entry out, and the inspection of a past state
 * refuses it again. Tools that list the raw log entries still show it.
 *
 * <p>With storage of its own, a state machine must keep the digest of {@link
 * StateMachine#endBatch(long, byte[])}, because the digest lists the 60 newest refused entries.
 * Without it, a restarted replica would count the refused commands after its newest snapshot as
 * applied. If more commands were refused since that snapshot, the replica restores the snapshot
 * when it starts. If there is no snapshot yet, a rebuildable state is discarded and built again,
 * while any other state counts the older refusals as applied.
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
    super("a request may touch only its own key, and only in the partition that owns it");
    this.key = Objects.requireNonNull(key, "key");
  }

  /** {@return the key that was touched} */
  public String key() {
    return key;
  }
}
