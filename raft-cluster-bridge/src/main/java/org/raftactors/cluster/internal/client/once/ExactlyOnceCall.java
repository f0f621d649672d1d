package org.raftactors.cluster.internal.client.once;

import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.support.util.KeySpace;

/**
 * An exactly-once request that has not ended yet. Guarded by the lock of its {@link
 * ExactlyOnceSender}.
 */
public final class ExactlyOnceCall {
  final ExactlyOnceScope scope;

  /** Makes the entry. A node that joins learns the key space only after it has started. */
  final Function<KeySpace, ExactlyOnceEntry> entry;

  /** Monotonic nanoseconds. */
  final long deadline;

  final Until until;

  /** The time at which half of the time from its arrival to its deadline has passed. */
  long halfTime;

  final Consumer<ExactlyOnceEnd> receiver;

  /** The reason why it was withdrawn; null unless it was. */
  ExactlyOnceEnd.@Nullable Apart apart;

  public ExactlyOnceCall(
      ExactlyOnceScope scope,
      Function<KeySpace, ExactlyOnceEntry> entry,
      long deadline,
      Until until,
      Consumer<ExactlyOnceEnd> receiver) {
    this.scope = scope;
    this.entry = entry;
    this.deadline = deadline;
    this.until = until;
    this.receiver = receiver;
  }
}
