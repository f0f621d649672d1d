package org.raftactors.internal.core.log;

import java.nio.ByteBuffer;
import org.raftactors.internal.core.invariant.InvariantViolation;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.ConfigurationFormat;

/**
 * An immutable entry of the replicated log (rule 2: nothing of it is ever rewritten).
 *
 * @param index 1-based position in the log
 * @param term the term of the leader that created it
 * @param timestampMillis the time of the log in milliseconds since 1970: what the wall clocks of a
 *     majority agreed on, never decreasing along the log
 * @param kind kind of entry
 * @param payload the encoded command or configuration, empty for a no-op
 */
public record LogEntry(
    long index, long term, long timestampMillis, EntryKind kind, Payload payload) {

  /** Bytes that an entry costs besides its payload, in memory budgets and on the wire. */
  public static final int OVERHEAD_BYTES = 32;

  /**
   * The size that budgets count.
   *
   * @return payload plus overhead in bytes
   */
  public int sizeBytes() {
    return payload.length() + OVERHEAD_BYTES;
  }

  /**
   * The configuration that an entry of that kind states.
   *
   * @return members that count from this entry on
   */
  public Configuration configuration() {
    try {
      return ConfigurationFormat.readEntry(
          ByteBuffer.wrap(payload.bytes(), payload.offset(), payload.length()));
    } catch (IllegalArgumentException e) {
      throw new InvariantViolation("entry " + position() + " cannot be read: " + e.getMessage());
    }
  }

  /** {@return position in the log} */
  public LogPosition position() {
    return new LogPosition(index, term);
  }
}
