package org.raftactors.state;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.raftactors.Codec;

/**
 * The rows of one key. A row is a value with a name. Rows are ordered by the unsigned bytes of
 * their names, and a name that is given as text stands for its bytes in UTF-8. All rows of a key
 * stay in one partition. Different texts are different keys and names, even if they contain half of
 * a surrogate pair.
 *
 * <p>This object is valid as long as the {@link DiskState} that it came from. In a query, the
 * methods that write throw an {@link IllegalStateException}.
 *
 * <p>The methods {@code put}, {@code send} and {@code schedule} read back what a {@link
 * org.raftactors.CborCodec} has written. If the value is unreadable or changed, they throw an
 * {@link IllegalArgumentException}, and the command fails even if it catches that. The same happens
 * if the codecs name another key for a message than its target.
 */
public interface Rows {

  /** The greatest size of a key that has rows: 2 MiB in UTF-8. Keep keys short for speed. */
  int MAX_KEY_BYTES = 2 << 20;

  /** The greatest size of a row's name: 2 MiB. Keep names short for speed. */
  int MAX_NAME_BYTES = 2 << 20;

  /** The greatest size of a row's encoded value: 64 MiB. */
  int MAX_VALUE_BYTES = 64 << 20;

  /**
   * Reads a row.
   *
   * @param name the row's name
   * @param codec decodes the value
   * @param <T> the type of the value
   * @return the value, or empty if there is no such row
   */
  <T> Optional<T> get(byte[] name, Codec<T> codec);

  /**
   * Reads a row whose name is a text.
   *
   * @param name the row's name
   * @param codec decodes the value
   * @param <T> the type of the value
   * @return the value, or empty if there is no such row
   */
  default <T> Optional<T> get(String name, Codec<T> codec) {
    return get(RowRange.bytesOf(name), codec);
  }

  /**
   * Reads a row with the {@linkplain Codec#of default codec} of a class.
   *
   * @param name the row's name
   * @param type the class that the row was written with
   * @param <T> the type of the value
   * @return the value, or empty if there is no such row
   */
  default <T> Optional<T> get(String name, Class<T> type) {
    return get(name, Codec.of(type));
  }

  /**
   * Reads a row whose name is binary with the {@linkplain Codec#of default codec} of a class.
   *
   * @param name the row's name
   * @param type the class that the row was written with
   * @param <T> the type of the value
   * @return the value, or empty if there is no such row
   */
  default <T> Optional<T> get(byte[] name, Class<T> type) {
    return get(name, Codec.of(type));
  }

  /**
   * Writes a row, and replaces an earlier value.
   *
   * @param name the row's name
   * @param codec encodes the value
   * @param value the value
   * @param <T> the type of the value
   * @throws IllegalArgumentException if the key, the name or the value is too large. Nothing is
   *     written then, so the command may catch this exception and answer with a refusal
   */
  <T> void put(byte[] name, Codec<T> codec, T value);

  /**
   * Writes a row whose name is a text, and replaces an earlier value.
   *
   * @param name the row's name
   * @param codec encodes the value
   * @param value the value
   * @param <T> the type of the value
   * @throws IllegalArgumentException if the key, the name or the value is too large. Nothing is
   *     written then, so the command may catch this exception and answer with a refusal
   */
  default <T> void put(String name, Codec<T> codec, T value) {
    put(RowRange.bytesOf(name), codec, value);
  }

  /**
   * Writes a row with the {@linkplain Codec#of default codec} of a class, as {@link #put(byte[],
   * Codec, Object)} describes.
   *
   * @param name the row's name
   * @param type the class or sealed type that the row will be read with
   * @param value the value
   * @param <T> the type of the value
   */
  default <T> void put(String name, Class<T> type, T value) {
    put(RowRange.bytesOf(name), type, value);
  }

  /**
   * Writes a row whose name is binary with the {@linkplain Codec#of default codec} of a class, as
   * {@link #put(byte[], Codec, Object)} describes.
   *
   * @param name the row's name
   * @param type the class or sealed type that the row will be read with
   * @param value the value
   * @param <T> the type of the value
   */
  default <T> void put(byte[] name, Class<T> type, T value) {
    if (value == null) {
      throw new IllegalArgumentException(
          "a row of " + type.getName() + " cannot be null: delete the row instead");
    }
    put(name, Codec.of(type), value);
  }

  /**
   * Deletes a row, if it exists.
   *
   * @param name the row's name
   */
  void delete(byte[] name);

  /**
   * Deletes a row whose name is a text, if it exists.
   *
   * @param name the row's name
   */
  default void delete(String name) {
    delete(RowRange.bytesOf(name));
  }

  /**
   * Deletes all rows of a range. The time of the call does not grow with their number.
   *
   * <p>Deleted rows slow down the scans that pass over them, until the database has compacted its
   * files. So begin the scan of a queue at its head, and not at its first name.
   *
   * <p>A running node remembers some thousand ranges of deleted rows, and later scans skip them.
   * With more queues than that, keep the first name of each queue in a row.
   *
   * @param range the names of the rows
   */
  void deleteRange(RowRange range);

  /**
   * Sends a command to another key of the same application. The message is stored in the same
   * atomic step as the rows that this command writes. The target later gets it in a call of {@link
   * DiskMachine#apply}, exactly once, and after all earlier messages from this key to that target.
   * {@link org.raftactors.ApplyContext#sender()} names this key there. The result of that call is
   * dropped, so the target answers or refunds by sending a command back.
   *
   * <p>Within a partition, the message often arrives in the log entry of this command. Do not rely
   * on that, because it can always arrive later.
   *
   * <p>At two bounds this throws, and the command then has no effect even if it catches the
   * exception. Its caller gets a rejection, and may retry with the same request id.
   *
   * <ul>
   *   <li>{@code message-too-large}: the message weighs more than 64 KiB. Its weight is the size of
   *       the encoded command, two bytes for each character of both keys, and 128 bytes more.
   *   <li>{@code message-backlog-full}: the messages that wait in this partition for the target's
   *       1,024th of all keys weigh 64 KiB, and those for its 64th weigh 1 MiB. The messages of
   *       stalled pairs count only for their own target, where the bound is about 32 MiB, or 64 KiB
   *       if this pair is stalled. A command that a key or a timer has sent may always send.
   * </ul>
   *
   * <p>If the target refuses the command, for example because it touches a key of another
   * partition, the message and all later messages to that target wait. The message is retried
   * automatically. In a partition that was created by name, a group or a plain actor, all keys are
   * in that partition.
   *
   * <p>The delivery holds across restarts, changes of the leader, splits, merges and moves. An
   * exception from the target's {@code apply} is a refusal.
   *
   * <p>Each pair of keys whose message has had to wait keeps a small row at both keys, which
   * contains the other key. If either key has no rows of its own, the cluster deletes them as
   * {@code raft-actors.background-work.forget-pairs-after} says. A stream of the target's partition
   * has each delivered command once, but not its keys, so put the keys that a reader needs into the
   * command.
   *
   * <p>A message's log time is never earlier than that of its sending command, as long as the
   * nodes' clocks differ by less than two seconds. A target that fails does not fail its sender,
   * but a slow target in the same partition delays the sender's answer.
   *
   * @param to the target's key, which need not have rows, and may be this key
   * @param command a command of this state machine. The application's codec for commands encodes it
   *     at once
   * @throws IllegalStateException in a query
   */
  default void send(String to, Object command) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement send");
  }

  /**
   * Sends a command to the key that {@code Codecs.withKeys} names for it, as {@link #send(String,
   * Object)} describes.
   *
   * @param command a command of this state machine
   * @throws IllegalStateException in a query, or if the codecs do not name the keys of commands
   */
  default void send(Object command) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement send");
  }

  /**
   * Schedules a command for this key, in the same atomic step as the rows that this command writes.
   * Once the log time has reached the given time, the key {@linkplain #send sends} the command to
   * itself. So it arrives exactly once, never early, and possibly late. The due commands of a key
   * are sent in the order of their times, and then of their names.
   *
   * <p>Pending commands are on disk, so the heap does not limit their number. An idle partition
   * sleeps until the next is due.
   *
   * @param name replaces this key's scheduled command of that name; at most 1,024 bytes in UTF-8,
   *     and not the id of a call to which this command has given a deadline
   * @param time may be in the past, but not after the year 9999
   * @param command a command for this key, which weighs at most 64 KiB as a message
   * @throws IllegalArgumentException if an argument breaks its rule. Nothing is changed then
   * @throws IllegalStateException in a query
   */
  default void schedule(String name, Instant time, Object command) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement schedule");
  }

  /**
   * Calls another system, such as a payment provider or a mail server. The request is stored in the
   * same atomic step as the rows that this command writes, and nothing is called unless that step
   * is committed. The leader then runs the {@linkplain Calls handler} for the request's class until
   * it returns, so <b>the handler can run more than once</b>. The command that it returns arrives
   * exactly once, as a {@linkplain #send(String, Object) message} from this key to itself.
   *
   * <p>Calls have no order, not even those of one key. For a sequence, make the next call when the
   * outcome arrives. A call outlives restarts, changes of the leader, splits, merges and the
   * deletion of the key's rows. Only its outcome or {@link #cancel} ends it.
   *
   * <p>In three cases this throws, and the command then has no effect even if it catches the
   * exception. Its caller gets a rejection, and may retry with the same request id. In a session,
   * the cause is always {@code command-failed}.
   *
   * <ul>
   *   <li>{@code command-failed}: the request's class has no handler, or its codec cannot read the
   *       request back.
   *   <li>{@code call-backlog-full}: a million calls of this kind wait in this partition. A command
   *       that a key or a timer has sent may always call.
   * </ul>
   *
   * @param request all that the handler needs, in at most 64 KiB
   * @return the call's id, a random UUID, which {@link #cancel} takes and the handler gets
   * @throws IllegalArgumentException if the request is too large, or this key has more than 4,096
   *     characters. Nothing is changed then
   * @throws IllegalStateException in a query
   * @see StateStore#recording(DiskMachine, Calls)
   */
  default String call(Object request) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement call");
  }

  /**
   * Calls another system as {@link #call(Object)} does, and gives up at a deadline. This key gets
   * either the handler's outcome or the deadline's command, and never both. It gets neither if the
   * handler returns null in time, or if the call is cancelled.
   *
   * <p><b>The deadline's command means "unknown", and not "failed".</b> An attempt may have had its
   * effect, or may still have it, although none starts after the deadline, by log time or by the
   * leader's own clock. So choose a deadline within the time for which the other system remembers
   * idempotency keys, which is often a day. For money, count it from a due date, because a restore
   * can let this command run again later. Give each further try a planned date of its own.
   *
   * <p>The deadline is a {@linkplain #schedule scheduled command} whose name is the call's id. So
   * {@code schedule} refuses that name in this command. Do not use it in a later one either. Its
   * command would replace the deadline and end the call, or arrive beside an outcome that is
   * already on its way.
   *
   * @param request all that the handler needs, in at most 64 KiB
   * @param deadline not after the year 9999. If {@link org.raftactors.ApplyContext#timestamp()} has
   *     reached it already, no attempt is made, and the deadline's command is due at once
   * @param atDeadline a command for this key, which weighs at most 64 KiB as a message
   * @return the call's id
   * @throws IllegalArgumentException if an argument breaks its rule. Nothing is changed then
   * @throws IllegalStateException in a query
   */
  default String call(Object request, Instant deadline, Object atDeadline) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement call");
  }

  /**
   * Cancels a scheduled command of this key, or a call and its deadline, if it exists. A command
   * that is due, or the outcome of the call, may have been sent already, and then still arrives. So
   * it must check in the rows whether it is still wanted. A cancelled call may still have its
   * effect on the other system.
   *
   * @param name the name that was given to {@link #schedule}, or the id that {@link #call(Object)}
   *     has returned
   * @throws IllegalStateException where {@link #schedule} throws it
   */
  default void cancel(String name) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement cancel");
  }

  /**
   * Visits the rows of a range in its direction, until the visitor returns false. The visitor may
   * write rows. The scan then continues after the visited row, and sees those writes.
   *
   * <p>A visitor that keeps adding rows further on in the range therefore never ends.
   *
   * @param range the names of the rows, and the direction
   * @param visitor gets each row, and returns true to get the next row
   */
  void scan(RowRange range, Predicate<Row> visitor);

  /**
   * Lists the first rows of a range in its direction.
   *
   * @param range the names of the rows, and the direction
   * @param limit the greatest number of rows, at least 1
   * @return the rows; fewer than the limit only if the range has no more
   */
  default List<Row> scan(RowRange range, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit = " + limit + ": must be at least 1");
    }
    List<Row> rows = new ArrayList<>();
    scan(
        range,
        row -> {
          rows.add(row);
          return rows.size() < limit;
        });
    return rows;
  }
}
