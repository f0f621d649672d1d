package org.raftactors.core.hosted;

import org.jspecify.annotations.Nullable;

/**
 * The results that a table holds, oldest first, within a budget of bytes. Beyond it the oldest are
 * lost. The budget is this node's setting, so no decision may depend on what is here.
 */
final class KeptResults {

  /** Memory that a result costs besides its bytes. */
  static final int OVERHEAD_BYTES = 112;

  /** A record whose result may be taken away. */
  abstract static class Holder {
    private Outcome outcome;
    private @Nullable Holder older;
    private @Nullable Holder newer;

    Holder(Outcome outcome) {
      this.outcome = outcome;
    }

    final Outcome outcome() {
      return outcome;
    }

    /** Called after the result was taken away. */
    void evicted() {}
  }

  private final long maxBytes;
  private long bytes;
  private long encodedBytes;
  private @Nullable Holder oldest;
  private @Nullable Holder newest;

  KeptResults(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  void add(Holder holder) {
    holder.older = newest;
    if (newest == null) {
      oldest = holder;
    } else {
      newest.newer = holder;
    }
    newest = holder;
    bytes += cost(holder);
    encodedBytes += holder.outcome.resultBytes();
    trim(Long.MAX_VALUE);
  }

  /** Loses the oldest results beyond a bound on their encoded size, and returns what is left. */
  long trim(long maxEncodedBytes) {
    while ((bytes > maxBytes || encodedBytes > maxEncodedBytes) && oldest != null) {
      Holder victim = oldest;
      remove(victim);
      victim.outcome = victim.outcome.withoutResult();
      victim.evicted();
    }
    return encodedBytes;
  }

  /** Frees the bytes of a record, unless it was evicted before. */
  @SuppressWarnings("ReferenceEquality") // nodes of a list
  void remove(Holder holder) {
    Holder older = holder.older;
    Holder newer = holder.newer;
    if (older != null) {
      older.newer = newer;
    } else if (oldest == holder) {
      oldest = newer;
    } else {
      return;
    }
    if (newer != null) {
      newer.older = older;
    } else {
      newest = older;
    }
    holder.older = null;
    holder.newer = null;
    bytes -= cost(holder);
    encodedBytes -= holder.outcome.resultBytes();
  }

  private static long cost(Holder holder) {
    return (long) OVERHEAD_BYTES + holder.outcome.resultBytes();
  }
}
