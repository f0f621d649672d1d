package org.raftactors.cluster.internal.client.once;

import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeySpace;
import org.raftactors.core.hosted.HostedEntry;

/** A hosted request that has not ended yet. Guarded by the lock of its {@link HostedSender}. */
public final class HostedCall {
  final HostedScope scope;

  /** Makes the entry. A node that joins learns the key space only after it has started. */
  final Function<KeySpace, HostedEntry> entry;

  /** Monotonic nanoseconds. Each suspension of the machine brings it forward. */
  long deadline;

  /** The time at which half of the time from its arrival to its deadline has passed. */
  long halfTime;

  final Consumer<HostedEnd> receiver;

  /** The reason why it was withdrawn; null unless it was. */
  HostedEnd.@Nullable Apart apart;

  public HostedCall(
      HostedScope scope,
      Function<KeySpace, HostedEntry> entry,
      long deadline,
      Consumer<HostedEnd> receiver) {
    this.scope = scope;
    this.entry = entry;
    this.deadline = deadline;
    this.receiver = receiver;
  }
}
