package org.raftactors.cluster.client;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.raftactors.KeySpace;
import org.raftactors.ProposalResult;
import org.raftactors.RejectReason;
import org.raftactors.core.hosted.HostedEntry;

/** A hosted request that has not ended yet. Guarded by the lock of its {@link HostedSender}. */
final class HostedCall {
  static final ProposalResult.Rejected<byte[]> UNAVAILABLE =
      new ProposalResult.Rejected<>(RejectReason.UNAVAILABLE, Optional.empty(), Duration.ZERO);

  /** Makes the entry. A node that joins learns the key space only after it has started. */
  final Function<KeySpace, HostedEntry> entry;

  /** Monotonic nanoseconds. */
  final long deadline;

  final Consumer<HostedEnd> receiver;

  HostedCall(Function<KeySpace, HostedEntry> entry, long deadline, Consumer<HostedEnd> receiver) {
    this.entry = entry;
    this.deadline = deadline;
    this.receiver = receiver;
  }
}
