package org.raftactors.state.internal.rows;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.state.internal.storage.Reader;

/**
 * The scheduled commands of one key during one call. Each has two rows. In {@link
 * Section#SCHEDULED}, its time (8 bytes) and name lead to the command. In {@link Section#TIMES},
 * its name leads to the time.
 */
record ScheduledRows(Call call, String key) {

  private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59Z");

  /** Rounds up, so that no command is early. */
  static long millisOf(Instant time) {
    if (time.isAfter(LATEST)) {
      throw new IllegalArgumentException("time = " + time + ": must not be after " + LATEST);
    }
    return time.isBefore(Instant.EPOCH) ? 0 : time.plusNanos(999_999).toEpochMilli();
  }

  static long timeOf(byte[] address) {
    return ByteBuffer.wrap(address).getLong(Layout.nameOffset(address));
  }

  static byte[] nameOf(byte[] address) {
    return Arrays.copyOfRange(address, Layout.nameOffset(address) + Long.BYTES, address.length);
  }

  long weightOf(byte[] command) {
    return Letter.none(key, key).weight() + command.length;
  }

  /** Checks a new command, and returns its time (8 bytes) and its bytes. */
  byte[] encode(Instant time, Object command) {
    long millis = Math.max(millisOf(time), call.earliestSchedule());
    byte[][] body = new byte[1][];
    call.post.commands.withCommand(command, () -> body[0] = call.post.commands.encodeScheduled(call, key, command));
    KeyRows.checkSize("message of a scheduled command", weightOf(body[0]), Letter.MAX_WEIGHT);
    return ByteBuffer.allocate(Long.BYTES + body[0].length).putLong(millis).put(body[0]).array();
  }

  OptionalLong timeOfName(byte[] name) {
    byte[] ofName = address(Section.TIMES, name);
    byte[] time = call.access.<byte @Nullable []>get(() -> call.reader.get(ofName));
    return time == null ? OptionalLong.empty() : OptionalLong.of(ByteBuffer.wrap(time).getLong());
  }

  byte @Nullable [] commandAt(long millis, byte[] name) {
    byte[] time = ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
    byte[] address = address(Section.SCHEDULED, Layout.join(time, name));
    return call.access.<byte @Nullable []>get(() -> call.reader.get(address));
  }

  /** Replaces the command of a name by a time (8 bytes) and a command, or by nothing. */
  void set(byte[] name, byte[] timed) {
    byte[] ofName = address(Section.TIMES, name);
    byte[] old = call.access.<byte @Nullable []>get(() -> call.reader.get(ofName));
    if (old != null) {
      call.writes().delete(ofName);
      call.writes().delete(address(Section.SCHEDULED, Layout.join(old, name)));
    }
    if (timed.length > 0) {
      byte[] time = Arrays.copyOf(timed, Long.BYTES);
      byte[] command = Arrays.copyOfRange(timed, Long.BYTES, timed.length);
      call.writes().insert(ofName, time);
      call.writes().insert(address(Section.SCHEDULED, Layout.join(time, name)), command);
    }
  }

  /**
   * Offers the due commands in their order until one is refused, and deletes the others. A command
   * that is the deadline of a call ends that call.
   */
  void takeDue(long now, Predicate<byte[]> taker) {
    byte[] start = address(Section.SCHEDULED, new byte[0]);
    try (Reader.Cursor rows = call.reader.cursor(start, Layout.afterKey(start), false)) {
      while (rows.next() && timeOf(rows.key()) <= now && taker.test(rows.value())) {
        byte[] name = nameOf(rows.key());
        call.post.calls().end(call, key, name);
        call.writes().delete(address(Section.TIMES, name));
        call.writes().delete(rows.key());
      }
    }
  }

  /** Reads the first due command, and those after it that fit into a weight with it. */
  List<Post.Due> due(long now, long weight) {
    List<Post.Due> due = new ArrayList<>(1);
    byte[] start = address(Section.SCHEDULED, new byte[0]);
    long room = weight;
    try (Reader.Cursor rows = call.reader.cursor(start, Layout.afterKey(start), false)) {
      while (rows.next() && timeOf(rows.key()) <= now) {
        byte[] command = rows.value();
        room -= weightOf(command);
        if (room < 0 && !due.isEmpty()) {
          break;
        }
        byte[] name = nameOf(rows.key());
        due.add(new Post.Due(Text.decode(name, 0, name.length), command));
      }
    }
    return due;
  }

  private byte[] address(Section section, byte[] name) {
    long position = call.keySpace.position(key);
    long space = section.of(call.spaces.spaceOf(position));
    return Layout.join(Layout.prefix(space, position, Text.encode(key)), name);
  }
}
