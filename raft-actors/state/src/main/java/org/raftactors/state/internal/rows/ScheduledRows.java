package org.raftactors.state.internal.rows;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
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
  private static final int STEPS_TO_A_KEY = 4;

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
    call.post.commands.withCommand(
        command, () -> body[0] = call.post.commands.encodeScheduled(call, key, command));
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

  /**
   * Implements {@link Post.Schedule#dueOf}. Keys that are due together are often neighbours, and a
   * new cursor costs as much as many steps, so one cursor serves as many keys as it can.
   */
  static Map<String, List<Post.Due>> dueOf(Call call, List<String> keys, long now) {
    Map<String, List<Post.Due>> due = new HashMap<>();
    NavigableMap<byte[], ScheduledRows> left = new TreeMap<>(Layout::compare);
    long highest = 0;
    for (String key : keys) {
      ScheduledRows rows = new ScheduledRows(call, key);
      byte[] start = rows.address(Section.SCHEDULED, new byte[0]);
      left.put(start, rows);
      long position = Layout.positionOf(start);
      highest = Long.compareUnsigned(position, highest) > 0 ? position : highest;
    }
    long room = 2L * Letter.MAX_WEIGHT;
    while (!left.isEmpty() && room > 0) {
      Extent extent = call.spaces.within(Layout.positionOf(left.firstKey()), highest).getFirst();
      try (Reader.Cursor rows =
          call.reader.cursor(left.firstKey(), Section.SCHEDULED.of(extent).end(), false)) {
        boolean hasRow = rows.next();
        do {
          Map.Entry<byte[], ScheduledRows> first = left.pollFirstEntry();
          byte[] end = Layout.afterKey(first.getKey());
          List<Post.Due> ofKey = new ArrayList<>(1);
          long weight = 0;
          while (hasRow && Layout.isBefore(rows.key(), end) && timeOf(rows.key()) <= now) {
            byte[] command = rows.value();
            weight += first.getValue().weightOf(command);
            if (weight > Letter.MAX_WEIGHT / keys.size() && !ofKey.isEmpty()) {
              break;
            }
            byte[] name = nameOf(rows.key());
            ofKey.add(new Post.Due(Text.decode(name, 0, name.length), command));
            room -= command.length;
            hasRow = rows.next();
          }
          due.put(first.getValue().key, ofKey);
          hasRow = hasRow && !left.isEmpty() && reaches(rows, left.firstKey());
        } while (hasRow && room > 0);
      }
    }
    return due;
  }

  /** Tells whether a few steps have brought a cursor to an address or beyond it. */
  private static boolean reaches(Reader.Cursor rows, byte[] address) {
    for (int steps = 0; Layout.isBefore(rows.key(), address); steps++) {
      if (steps == STEPS_TO_A_KEY || !rows.next()) {
        return false;
      }
    }
    return true;
  }

  private byte[] address(Section section, byte[] name) {
    long position = call.keySpace.position(key);
    long space = section.of(call.spaces.spaceOf(position));
    return Layout.join(Layout.prefix(space, position, Text.encode(key)), name);
  }
}
