package org.raftactors.internal.core.once;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogEntry;

/**
 * The reason why an entry had no effect, in the form that the exactly-once state keeps for retries.
 * That is the outcome {@code ROLLED_BACK}, whose result holds the partition and the {@link #code}.
 */
public sealed interface Refusal permits NotOwned, Refusal.Failed {

  int BYTES = 2 * Long.BYTES;

  /** Returns the partition that has refused. */
  long partition();

  /** Returns the reason as it is stored and sent. Only {@link #decode} interprets it. */
  long code();

  /** A command has failed, and has used up its timer or its number in a session. */
  record Failed(long partition, FailureCause cause) implements Refusal {
    @Override
    public long code() {
      return cause.code;
    }
  }

  static Refusal decode(long partition, long code) {
    FailureCause cause = FailureCause.of(code);
    return cause == null ? new NotOwned(partition, code) : new Failed(partition, cause);
  }

  /** Returns the reason in the outcome of a refused entry, and null for any other outcome. */
  static @Nullable Refusal of(Outcome outcome) {
    byte[] bytes = outcome.result();
    if (bytes == null || outcome.kind() != Outcome.Kind.ROLLED_BACK) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return decode(in.getLong(), in.getLong());
  }

  /** Returns the outcome of the refused entry. */
  default Outcome at(LogEntry entry) {
    byte[] bytes = ByteBuffer.allocate(BYTES).putLong(partition()).putLong(code()).array();
    return new Outcome(Outcome.Kind.ROLLED_BACK, bytes, entry.index(), entry.term());
  }
}
