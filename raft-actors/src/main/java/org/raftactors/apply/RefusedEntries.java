package org.raftactors.apply;

import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The newest entries that a state machine has refused. Storage of its own keeps them with its
 * digest. After a restart, the hosted state is made again from the log without the state machine,
 * and would otherwise count these entries as applied. Belongs to the thread that applies.
 *
 * <p>An entry that was declined for the sake of messages between keys is listed with its negated
 * index. If it belongs to a timer or a session, it must leave a trace. It is then listed as a
 * refusal whose position stands for its cause; see {@code Declined}.
 */
@InternalApi
public final class RefusedEntries {

  /** Keeps the stored digest within 1 KiB. */
  public static final int MAX_ENTRIES = 60;

  /** The position of the refused key by the entry's index. Null while there is none. */
  private @Nullable NavigableMap<Long, OptionalLong> positions;

  private long completeAfter;

  RefusedEntries(long completeAfter) {
    this.completeAfter = completeAfter;
  }

  /** Returns the index above which all refused entries are listed. */
  public long completeAfter() {
    return completeAfter;
  }

  /** Returns the position of the key for which an entry was refused, if the entry is listed. */
  public OptionalLong positionAt(long index) {
    OptionalLong none = OptionalLong.empty();
    return positions == null ? none : positions.getOrDefault(index, none);
  }

  /** Tells whether an entry was declined, which names no key. It is stored as its negated index. */
  boolean isDeclined(long index) {
    return positions != null && OptionalLong.empty().equals(positions.get(index));
  }

  void addDeclined(long index) {
    add(-index, 0);
  }

  void add(long index, long position) {
    if (positions == null) {
      positions = new TreeMap<>();
    }
    positions.put(Math.abs(index), index < 0 ? OptionalLong.empty() : OptionalLong.of(position));
    if (positions.size() > MAX_ENTRIES) {
      forgetThrough(positions.firstKey());
    }
  }

  /** Drops the entries up to an index, such as those that have left the log. */
  void forgetThrough(long index) {
    while (positions != null && positions.firstKey() <= index) {
      completeAfter = Objects.requireNonNull(positions.pollFirstEntry()).getKey();
      positions = positions.isEmpty() ? null : positions;
    }
  }

  int bytes() {
    return positions == null ? 0 : 2 * Long.BYTES * positions.size();
  }

  void writeTo(ByteBuffer out) {
    if (positions != null) {
      positions.forEach(
          (index, position) ->
              out.putLong(position.isPresent() ? index : -index).putLong(position.orElse(0)));
    }
  }

  /** Reads up to the end of the buffer. */
  static RefusedEntries read(long completeAfter, ByteBuffer in) {
    RefusedEntries read = new RefusedEntries(completeAfter);
    while (in.hasRemaining()) {
      read.add(in.getLong(), in.getLong());
    }
    return read;
  }
}
