package org.raftactors.journal.lease;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The lease of a shard coordinator, which inherits the lease of singletons. A coordinator that is
 * told of a loss stops its member's shard region for good. So a lost lease is acquired again, while
 * the shards' own leases keep the entities from running twice. If the shards have no leases, the
 * loss is reported once another coordinator has the lease. Thread-safe.
 */
public final class CoordinatorLease {

  private static final long RETRY_AFTER = Duration.ofSeconds(5).toNanos();

  private final LeaseHolder holder;
  private final LeasePort port;
  private final boolean shardsHaveLeases;
  private long releases;

  /** Takes the holder of the coordinator's lease. */
  public CoordinatorLease(LeaseHolder holder, LeasePort port, boolean shardsHaveLeases) {
    this.shardsHaveLeases = shardsHaveLeases;
    this.holder = holder;
    this.port = port;
  }

  /** Acquires the lease, and acquires it again after each loss. */
  public synchronized CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> onLoss) {
    long before = releases;
    return holder.acquire(loss -> regain(before, loss, onLoss));
  }

  /** Ends the attempts to get the lease back. Call this before the lease is released. */
  public synchronized void giveUp() {
    releases++;
  }

  private synchronized void regain(
      long before, Optional<Throwable> loss, Consumer<Optional<Throwable>> onLoss) {
    if (releases != before) {
      return;
    }
    var unused =
        acquire(onLoss)
            .whenComplete(
                (isGranted, failure) -> {
                  if (failure != null || (!isGranted && shardsHaveLeases)) {
                    port.schedule(RETRY_AFTER, () -> regain(before, loss, onLoss));
                  } else if (!isGranted) {
                    onLoss.accept(loss);
                  }
                });
  }
}
