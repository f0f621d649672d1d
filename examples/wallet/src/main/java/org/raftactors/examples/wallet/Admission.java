package org.raftactors.examples.wallet;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the requests that are under way, so that each is answered soon. The partitions that have
 * requests share the places equally, so a partition without a leader does not block the others.
 * Only the server's thread may use it.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are equal only to themselves.
final class Admission {

  private static final class Share {
    final Set<CompletableFuture<Boolean>> waiting = new LinkedHashSet<>();
    int taken;
  }

  private final Map<Object, Share> shares = new HashMap<>();
  private final int places;
  private final ScheduledExecutorService thread;

  Admission(int places, ScheduledExecutorService thread) {
    this.places = places;
    this.thread = thread;
  }

  /**
   * Waits for a place, in the order of arrival. The result is true when the request has one, and
   * false after the longest wait. Complete it with false to end the wait.
   */
  CompletableFuture<Boolean> enter(Object partition, Duration longestWait) {
    Share share = shares.computeIfAbsent(partition, any -> new Share());
    var turn = new CompletableFuture<Boolean>();
    share.waiting.add(turn);
    admit(share);
    if (!turn.isDone()) {
      var timer =
          thread.schedule(() -> turn.complete(false), longestWait.toNanos(), TimeUnit.NANOSECONDS);
      var unused =
          turn.thenRun(() -> share.waiting.remove(turn)).thenRun(() -> timer.cancel(false));
    }
    return turn;
  }

  /** Returns the place of a request that has its outcome. */
  void leave(Object partition) {
    Share share = shares.getOrDefault(partition, new Share());
    share.taken--;
    admit(share);
    if (share.taken == 0) {
      shares.remove(partition);
    }
  }

  private void admit(Share share) {
    while (!share.waiting.isEmpty() && share.taken * shares.size() < places) {
      var turn = share.waiting.iterator().next();
      share.waiting.remove(turn);
      share.taken += turn.complete(true) ? 1 : 0;
    }
  }
}
