package org.raftactors.journal.internal.lease;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lease of a shard coordinator, which inherits the lease of singletons. A coordinator that is
 * told of a loss stops its member's shard region for good. So if a second coordinator could do no
 * harm, a lost lease is acquired again instead. Otherwise the loss is reported at once.
 * Thread-safe.
 */
public final class CoordinatorLease {

  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLease.class);
  private static final String SHARDING = "pekko.cluster.sharding.";
  private static final long RETRY_AFTER = Duration.ofSeconds(5).toNanos();

  private final LeaseHolder holder;
  private final LeasePort port;
  private final boolean outlastsALoss;
  private long releases;

  /** Takes the holder of the coordinator's lease, and the settings of the actor system. */
  public CoordinatorLease(LeaseHolder holder, LeasePort port, Config config) {
    this.holder = holder;
    this.port = port;
    Optional<String> remedy = missingProtection(config);
    this.outlastsALoss = remedy.isEmpty();
    remedy.ifPresent(
        text ->
            LOG.warn(
                "A shard coordinator has a lease. If it loses that lease, Pekko stops this member's"
                    + " shard region until the member is restarted. To avoid that, {}.",
                text));
  }

  /** Names the change of the settings after which two coordinators could do no harm. */
  private static Optional<String> missingProtection(Config config) {
    if (config.getString(SHARDING + "use-lease").isEmpty()) {
      return Optional.of("give the shards leases with " + SHARDING + "use-lease");
    } else if (!config.getString(SHARDING + "state-store-mode").equals("persistence")) {
      return Optional.empty();
    }
    String named = config.getString(SHARDING + "journal-plugin-id");
    String journal = named.isEmpty() ? config.getString("pekko.persistence.journal.plugin") : named;
    // Other journals may take the events of both coordinators.
    return journal.equals("raft-actors.persistence.replicated.journal")
        ? Optional.empty()
        : Optional.of("set " + SHARDING + "state-store-mode to ddata");
  }

  /** Acquires the lease, and acquires it again after each loss if that is safe. */
  public synchronized CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> onLoss) {
    long before = releases;
    return holder.acquire(outlastsALoss ? loss -> regain(before, onLoss) : onLoss);
  }

  /** Ends the attempts to get the lease back. Call this before the lease is released. */
  public synchronized void giveUp() {
    releases++;
  }

  private synchronized void regain(long before, Consumer<Optional<Throwable>> onLoss) {
    if (releases != before) {
      return;
    }
    var unused =
        acquire(onLoss)
            .whenComplete(
                (isGranted, failure) -> {
                  if (failure != null || !isGranted) {
                    port.schedule(RETRY_AFTER, () -> regain(before, onLoss));
                  }
                });
  }
}
