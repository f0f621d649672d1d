package org.raftactors.cluster.work;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The relay of one leader. A sweep visits all pages of the outbox, so that pairs which are stalled
 * or whose target is down cannot starve the later pairs. Pages are handled one at a time.
 */
final class Sweeps {
  private static final Logger LOG = LoggerFactory.getLogger(OutboxRelay.class);

  /** A rival relay can make a delivery late once, but then the next scan does not return it. */
  private static final int STALLED_AFTER = 2;

  /** Each retry of a stalled delivery costs a log entry, so most sweeps skip it. */
  private static final int RETRY_STALLED_EVERY = 40;

  private final Function<OutboxPacket, CompletionStage<OutboxPacket>> read;
  private final Function<OutboxPacket, CompletionStage<OutboxPacket>> propose;

  private volatile Optional<OutboxPacket> nextScan = Optional.empty();
  private volatile boolean advanced;

  /** For each delivery that was out of turn, the number of consecutive sweeps that have met it. */
  private volatile Map<OutboxPacket, Long> ignoredBefore = Map.of();

  private volatile Map<OutboxPacket, Long> ignored = new ConcurrentHashMap<>();

  Sweeps(
      Function<OutboxPacket, CompletionStage<OutboxPacket>> read,
      Function<OutboxPacket, CompletionStage<OutboxPacket>> propose) {
    this.read = read;
    this.propose = propose;
  }

  /** Gives true if the sweep has more pages, or has settled a message. */
  CompletionStage<Boolean> nextPage() {
    if (nextScan.isEmpty()) {
      advanced = false;
      ignoredBefore = ignored;
      ignored = new ConcurrentHashMap<>();
    }
    return read.apply(nextScan.orElseGet(OutboxPacket::scan))
        .thenCompose(
            page -> {
              nextScan = page.nextScan();
              return Rounds.handleAll(page.deliveries(), this::finish);
            })
        .thenApply(
            settled -> {
              advanced = advanced || settled;
              return advanced || nextScan.isPresent();
            });
  }

  private CompletionStage<Boolean> finish(OutboxPacket delivery) {
    long sweeps = ignoredBefore.getOrDefault(delivery, 0L) + 1;
    if (sweeps > STALLED_AFTER && sweeps % RETRY_STALLED_EVERY != 0) {
      ignored.put(delivery, sweeps);
      return completedStage(false);
    }
    return propose
        .apply(delivery)
        .thenCompose(
            reply ->
                delivery
                    .settlement(reply)
                    .map(settlement -> propose.apply(settlement).thenApply(Sweeps::isApplied))
                    .orElseGet(() -> outOfTurn(delivery, sweeps)));
  }

  private static boolean isApplied(OutboxPacket reply) {
    return reply.step() instanceof OutboxFormat.Applied;
  }

  private CompletionStage<Boolean> outOfTurn(OutboxPacket delivery, long sweeps) {
    ignored.put(delivery, sweeps);
    if (sweeps == STALLED_AFTER) {
      LOG.warn(
          "a pair of an outbox has stalled, because the target expects another number than {}. One"
              + " side has lost commands, as after a restore. List such pairs with"
              + " RaftCluster.auditPairs or the command 'stalled-pairs --audit', and repair them",
          delivery);
    }
    return completedStage(false);
  }
}
