package org.raftactors.state.internal.rows;

import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.PlainCodecs;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.codec.bounded.ValueTooLargeException;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.internal.storage.Reader;

/** The rows of one key during one call. */
final class KeyRows implements Rows {

  private final Call call;
  private final String key;
  private final byte[] prefix;

  KeyRows(Call call, String key, byte[] prefix) {
    this.key = key;
    this.call = call;
    this.prefix = prefix;
  }

  @Override
  public <T> Optional<T> get(byte[] name, Codec<T> codec) {
    call.checkOpen();
    byte[] address = Layout.join(prefix, name);
    byte[] value = call.access.<byte @Nullable []>get(() -> call.reader.get(address));
    return value == null
        ? Optional.empty()
        : Optional.ofNullable(CodecCalls.decode(codec, unshared(codec, value)));
  }

  @Override
  public <T> void put(byte[] name, Codec<T> codec, T value) {
    Overlay writes = call.writes();
    checkSize("key of a row", prefix.length - Layout.KEY, MAX_KEY_BYTES);
    checkSize("name of a row", name.length, MAX_NAME_BYTES);
    call.checkOwnKey(key);
    byte[] plain = unshared(codec, encode(codec, value));
    call.verify(check -> check.verify(codec, value, plain));
    byte[] encoded = call.mayWriteNewestFormats() ? CodecCalls.markedRow(codec, plain) : plain;
    call.note(Changes.Kind.PUT, key, name, encoded);
    writes.put(Layout.join(prefix, name), encoded);
  }

  private <T> byte[] encode(Codec<T> codec, T value) {
    try {
      return call.encode(codec, value, call.isOnDraft() ? Changes.MAX_BYTES : MAX_VALUE_BYTES);
    } catch (ValueTooLargeException e) {
      throw call.isOnDraft()
          ? call.fail(new Changes.OutcomeTooLargeException(e))
          : tooLarge("value of a row", e.size(), MAX_VALUE_BYTES);
    }
  }

  /** An application's codec may wrap its array in a mutable value, such as a ByteBuffer. */
  private static byte[] unshared(Codec<?> codec, byte[] bytes) {
    boolean copiesItself =
        codec instanceof CborCodec
            || codec.equals(PlainCodecs.BYTES)
            || codec.equals(PlainCodecs.TEXT);
    return copiesItself ? bytes : bytes.clone();
  }

  static void checkSize(String part, long bytes, int most) {
    if (bytes > most) {
      throw tooLarge(part, bytes + " bytes", most);
    }
  }

  private static IllegalArgumentException tooLarge(String part, String size, int most) {
    return new IllegalArgumentException(
        "the " + part + " has " + size + ": it must have at most " + most);
  }

  @Override
  public void delete(byte[] name) {
    Overlay writes = call.writes();
    call.note(Changes.Kind.DELETE, key, name);
    writes.delete(Layout.join(prefix, name));
  }

  @Override
  public void deleteRange(RowRange range) {
    Overlay writes = call.writes();
    byte[] start = startOf(range);
    byte[] end = endOf(range);
    if (Layout.isBefore(start, end)) {
      call.note(Changes.Kind.DELETE_RANGE, key, range.start(), range.end().orElse(new byte[0]));
      writes.deleteRange(start, end);
    }
  }

  @Override
  public void send(String to, Object command) {
    Objects.requireNonNull(to, "to");
    Objects.requireNonNull(command, "command");
    call.post.commands.withCommand(command, () -> call.send(key, to, command));
  }

  @Override
  public void send(Object command) {
    Objects.requireNonNull(command, "command");
    call.post.commands.withCommand(
        command, () -> call.send(key, call.post.commands.targetOf(command), command));
  }

  @Override
  public void schedule(String name, Instant time, Object command) {
    Objects.requireNonNull(command, "command");
    call.earliestSchedule();
    call.checkOwnKey(key);
    byte[] named = Text.encode(Objects.requireNonNull(name, "name"));
    byte[] timed =
        new ScheduledRows(call, key).encode(Objects.requireNonNull(time, "time"), command);
    checkSize("name of a scheduled command", named.length, 1024);
    NewCalls made = call.newCallsIfAllowed();
    if (made != null) {
      made.checkScheduled(key, name);
    }
    call.post.schedule(call, key, named, timed);
  }

  @Override
  public String call(Object request) {
    return call.newCalls().make(key, Objects.requireNonNull(request, "request"), null);
  }

  @Override
  public String call(Object request, Instant deadline, Object atDeadline) {
    Objects.requireNonNull(request, "request");
    Objects.requireNonNull(deadline, "deadline");
    Objects.requireNonNull(atDeadline, "atDeadline");
    return call.newCalls().make(key, request, new NewCalls.Deadline(deadline, atDeadline));
  }

  @Override
  public void cancel(String name) {
    call.earliestSchedule();
    call.post.schedule(call, key, Text.encode(Objects.requireNonNull(name, "name")), new byte[0]);
    NewCalls made = call.newCallsIfAllowed();
    if (made != null) {
      made.cancelled(key, name);
    }
  }

  @Override
  public void scan(RowRange range, Predicate<Row> visitor) {
    call.checkOpen();
    Access access = call.access;
    try (Reader.Cursor rows =
        access.get(() -> call.reader.cursor(startOf(range), endOf(range), range.isDescending()))) {
      Row row;
      do {
        row =
            access.<@Nullable Row>get(
                () -> rows.next() ? new Found(rows.key(), prefix.length, rows.value()) : null);
      } while (row != null && visitor.test(row));
    }
  }

  private byte[] startOf(RowRange range) {
    return Layout.join(prefix, range.start());
  }

  private byte[] endOf(RowRange range) {
    return range
        .end()
        .map(end -> Layout.join(prefix, end))
        .orElseGet(() -> Layout.afterKey(prefix));
  }

  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  private record Found(byte[] address, int nameOffset, byte[] encoded) implements Row {

    @Override
    public byte[] nameBytes() {
      return Arrays.copyOfRange(address, nameOffset, address.length);
    }

    @Override
    public <T> T value(Codec<T> codec) {
      return CodecCalls.decode(codec, unshared(codec, encoded));
    }

    @Override
    public int valueSize() {
      return encoded.length;
    }

    /** Leaves out the address, which differs between replicas. */
    @Override
    public String toString() {
      return "Row[" + name() + ", " + encoded.length + " bytes]";
    }
  }
}
