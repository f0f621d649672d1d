package org.raftactors.cluster;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.raftactors.PartitionId;

/**
 * Bounds the requests of {@link WebCallers} that are under way, so that each is answered soon. The
 * partitions that have requests share the places equally, so a partition without a leader does not
 * block the others. The reads and the writes of a partition have separate shares, so slow reads do
 * not block writes. Thread-safe. A turn may complete under the lock, so its dependents must be
 * short.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are equal only to themselves.
final class WebAdmission {

  /** The partitions share this many waiting requests, too. */
  static final int MOST_WAITING = 10_000;

  /** The reads or the writes of one partition. */
  record Traffic(PartitionId partition, boolean reads) {}

  private static final class Share {
    final Set<CompletableFuture<Boolean>> waiting = new LinkedHashSet<>();
    int taken;
  }

  private final Map<Traffic, Share> shares = new HashMap<>();
  private final int places;

  WebAdmission(int places) {
    this.places = places;
  }

  /**
   * Waits for a place, in the order of arrival. The result is true when the request has one, and
   * false if too many wait. Complete it with false to end the wait.
   */
  synchronized CompletableFuture<Boolean> enter(Traffic traffic) {
    Share share = shares.computeIfAbsent(traffic, any -> new Share());
    if (share.waiting.size() * shares.size() >= MOST_WAITING) {
      return CompletableFuture.completedFuture(false);
    }
    var turn = new CompletableFuture<Boolean>();
    share.waiting.add(turn);
    admit(share);
    if (!turn.isDone()) {
      var unused = turn.thenRun(() -> forget(share, turn));
    }
    return turn;
  }

  /** Returns the place of a request that has its outcome. */
  synchronized void leave(Traffic traffic) {
    Share share = shares.getOrDefault(traffic, new Share());
    share.taken--;
    admit(share);
    if (share.taken == 0) {
      shares.remove(traffic);
    }
  }

  private synchronized void forget(Share share, CompletableFuture<Boolean> turn) {
    share.waiting.remove(turn);
  }

  private void admit(Share share) {
    while (!share.waiting.isEmpty() && share.taken * shares.size() < places) {
      var turn = share.waiting.iterator().next();
      share.waiting.remove(turn);
      share.taken++;
      if (!turn.complete(true)) {
        share.taken--;
      }
    }
  }
}
