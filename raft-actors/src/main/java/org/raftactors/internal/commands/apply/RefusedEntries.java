package org.raftactors.internal.commands.apply;

import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The newest entries that a state machine has refused. Storage of its own keeps them with its
 * digest. After a restart, the exactly-once state is made again from the log without the state
 * machine, and would otherwise count these entries as applied. Belongs to the thread that applies.
 *
 * <p>An entry that was declined for the sake of messages between keys is listed with its negated
 * index. If it belongs to a timer or a session, it must leave a trace. It is then listed as a
 * refusal with the code of its cause.
 */
@InternalApi
public final class RefusedEntries {

  /** Keeps the stored digest within 1 KiB. */
  public static final int MAX_ENTRIES = 60;

  /** The code of the refusal by the entry's index. Null while there is none. */
  private @Nullable NavigableMap<Long, OptionalLong> codes;

  private long completeAfter;

  RefusedEntries(long completeAfter) {
    this.completeAfter = completeAfter;
  }

  /** Returns the index above which all refused entries are listed. */
  public long completeAfter() {
    return completeAfter;
  }

  /** Returns the code of an entry's {@code Refusal}, if the entry is listed. */
  public OptionalLong codeAt(long index) {
    OptionalLong none = OptionalLong.empty();
    return codes == null ? none : codes.getOrDefault(index, none);
  }

  /** Tells whether an entry was declined, which names no key. It is stored as its negated index. */
  boolean isDeclined(long index) {
    return codes != null && OptionalLong.empty().equals(codes.get(index));
  }

  void addDeclined(long index) {
    add(-index, 0);
  }

  void add(long index, long code) {
    if (codes == null) {
      codes = new TreeMap<>();
    }
    codes.put(Math.abs(index), index < 0 ? OptionalLong.empty() : OptionalLong.of(code));
    if (codes.size() > MAX_ENTRIES) {
      forgetThrough(codes.firstKey());
    }
  }

  /** Drops the entries up to an index, such as those that have left the log. */
  void forgetThrough(long index) {
    while (codes != null && codes.firstKey() <= index) {
      completeAfter = Objects.requireNonNull(codes.pollFirstEntry()).getKey();
      codes = codes.isEmpty() ? null : codes;
    }
  }

  int bytes() {
    return codes == null ? 0 : 2 * Long.BYTES * codes.size();
  }

  void writeTo(ByteBuffer out) {
    if (codes != null) {
      codes.forEach(
          (index, code) -> out.putLong(code.isPresent() ? index : -index).putLong(code.orElse(0)));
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
