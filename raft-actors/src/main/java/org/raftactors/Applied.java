package org.raftactors;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An applied command with its outcome, from {@link RaftStreams#withOutcomes} or {@code
 * RaftProjection.ofOutcomes}. Each method decodes its value when it is called, and throws what the
 * codec throws. So a reader of rows needs no new build for a new kind of command. Thread-safe.
 *
 * @param <C> commands
 * @param <R> results
 */
public interface Applied<C, R> {

  /**
   * Gives an id that no other applied command has, for use as an idempotency key. It is the same on
   * every replica, at every reading and in every later release, and says nothing about order.
   *
   * <p>The id names one application of a command. A command that is proposed twice without a
   * request id is applied twice, and has two ids. A restore or a recovery changes no id of a
   * command that it keeps. But if a lost command is applied again, because its caller retries or it
   * is sent or becomes due again, it gets a new id. <b>So use an id of your business for money</b>,
   * such as the customer and the month of an invoice. To charge or mail for each command, prefer
   * {@code Rows.call} to a projection, which stops at a command that keeps failing.
   *
   * <p>The id is computed from the command's place in the log and the time of its entry. So the id
   * of a lost command is used again only if a clock was set back, and an entry gets the position of
   * the lost entry in the very same millisecond.
   *
   * @return a UUID of 36 characters, which is no secret
   */
  String id();

  /**
   * Gives the position of the log entry, which <b>all commands of that entry share</b>. It is no
   * {@linkplain #id id} of this command, and a stream that resumes after it skips the entry's later
   * commands.
   *
   * @return the token of the {@link Committed} that has this command
   */
  Token token();

  /** {@return the value of {@link ApplyContext#timestamp()} for the command} */
  Instant timestamp();

  /** {@return the command} */
  C command();

  /** {@return the value of {@link ApplyContext#sender()} for the command} */
  Optional<String> sender();

  /**
   * Tells whether the log has the outcome. If it does not, {@link #result}, {@link #changes} and
   * {@link #sent} throw an {@link IllegalStateException}.
   *
   * @return true if the leader has recorded the command, as it does for a {@code DiskMachine}
   */
  boolean hasOutcome();

  /** {@return the result, or empty if it was null or the leader could not encode it} */
  Optional<R> result();

  /** {@return the command's writes and deletions of rows, in their order} */
  List<Change> changes();

  /** {@return the target's key and the command of each message that was sent, in their order} */
  List<Map.Entry<String, C>> sent();

  /** The write of a row, or the deletion of a row or a range. Deleted rows may not have existed. */
  interface Change {
    /** {@return the key that the row belongs to} */
    String key();

    /** {@return the name of the row, or the lowest name of the range, as a new array} */
    byte[] nameBytes();

    /** {@return the same name as a text} */
    String name();

    /**
     * Decodes the row's new value.
     *
     * @param codec the codec that the row was written with
     * @param <T> the type of the value
     * @return the value, or empty for a deletion
     */
    <T> Optional<T> value(Codec<T> codec);

    /** {@return true for the deletion of a range} */
    boolean isRange();

    /** {@return the lowest name after the range; empty for one row, or a range without an end} */
    Optional<byte[]> rangeEnd();
  }
}
