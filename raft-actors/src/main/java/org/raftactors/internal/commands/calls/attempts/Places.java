package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.calls.attempts.Favourites.Sign;

/**
 * The places of one kind of call on a node. Retries leave a quarter to the first attempts of
 * healthy keys. A key gets a place only while it holds fewer than are free for its attempt.
 *
 * <p>A failed attempt keeps its place for another second, which bounds the attempts that a dead
 * provider gets. Each success frees one such place early, so that occasional failures do not slow a
 * provider that works. Belongs to a {@link CallSchedule}.
 *
 * <p>A node cannot tell which calls will fail before their keys have failed. Five keys that begin
 * to hang together can therefore fill all of 16 places for one timeout, and for another minute if
 * their handler ignores it. In return for that bound, one busy key gets only half of the places.
 *
 * <p>A retry is <i>quick</i> if its key's last attempt has failed quickly. While one waits, all
 * other attempts leave it a place, unless there are fewer than four. So keys that hang do not delay
 * it, however many they are. The {@link Favourites} of each sign get an eighth of the places, out
 * of those for retries.
 */
final class Places {

  private static final long REST_NANOS = Duration.ofSeconds(1).toNanos();

  /** The requests of a kind's running attempts take one of so many parts of the heap. */
  private static final int PARTS_OF_HEAP = 32;

  private static final int LEAST_WITH_RESERVE = 4;
  private static final int PLACES_FOR_A_FAVOURITE = 8;

  /** The places of one attempt. A large request takes several. */
  private record Share(
      String key, int places, boolean isRetry, boolean isQuick, @Nullable Sign sign) {}

  private record Rest(Share share, long until) {}

  private final int size;
  private final long bytesOfPlace;
  private final Map<Job, Share> running = new LinkedHashMap<>();
  private final Map<String, Integer> byKey = new HashMap<>();
  private final ArrayDeque<Rest> restsOfFirsts = new ArrayDeque<>(0);
  private final ArrayDeque<Rest> restsOfRetries = new ArrayDeque<>(0);
  private final Map<Sign, Integer> bySign = new EnumMap<>(Sign.class);
  private int taken;
  private int takenByRetries;
  private int takenByQuick;

  Places(int size, long heapBytes) {
    this.size = size;
    this.bytesOfPlace = Math.max(1, heapBytes / PARTS_OF_HEAP / Math.max(1, size));
  }

  Set<Job> running() {
    return running.keySet();
  }

  int heldBy(String key) {
    return byKey.getOrDefault(key, 0);
  }

  int freeForFirsts() {
    return size - taken;
  }

  int freeForRetries() {
    return Math.min(size - taken, Math.max(1, 3 * size / 4) - takenByRetries);
  }

  /** Returns the places that other attempts must leave free while a quick retry waits. */
  int reserve() {
    return size >= LEAST_WITH_RESERVE && takenByQuick == 0 ? 1 : 0;
  }

  int freeForQuick() {
    return Math.max(freeForRetries(), Math.min(reserve(), freeForFirsts()));
  }

  boolean haveFavourites() {
    return size >= PLACES_FOR_A_FAVOURITE;
  }

  boolean hasFreeFor(Sign sign) {
    return bySign.getOrDefault(sign, 0) < size / PLACES_FOR_A_FAVOURITE;
  }

  boolean runsSlowAttempt(long now) {
    return !running.isEmpty() && running.keySet().iterator().next().isSlow(now);
  }

  /** A large request may take more places than are free, so that small ones cannot pass it. */
  void take(Job job, boolean isRetry, boolean isQuick, @Nullable Sign sign) {
    int places = 1 + (int) (job.bytes() / bytesOfPlace);
    Share share = new Share(job.call.key(), places, isRetry, isQuick, sign);
    running.put(job, share);
    job.queue.running++;
    add(share, share.places());
  }

  private void add(Share share, int places) {
    taken += places;
    takenByRetries += share.isRetry() ? places : 0;
    takenByQuick += share.isQuick() ? places : 0;
    if (share.sign() != null) {
      bySign.merge(share.sign(), places, Integer::sum);
    }
    byKey.merge(share.key(), places, (held, more) -> held + more == 0 ? null : held + more);
  }

  private void free(Share share) {
    add(share, -share.places());
  }

  /** Returns false if the job has left its place before. */
  boolean leave(Job job, boolean hasFailed, long now) {
    Share share = running.remove(job);
    if (share == null) {
      return false;
    }
    job.queue.running--;
    ArrayDeque<Rest> rests = share.isRetry() ? restsOfRetries : restsOfFirsts;
    if (hasFailed) {
      // The place of a quick failure is the one that its retry gets.
      Share resting =
          new Share(share.key(), share.places(), share.isRetry(), !job.isSlow(now), share.sign());
      free(share);
      add(resting, resting.places());
      rests.add(new Rest(resting, now + REST_NANOS));
    } else {
      free(share);
      if (!rests.isEmpty()) {
        free(rests.remove().share());
      }
    }
    return true;
  }

  /** Ends the rests that are over, and returns the time at which the next one ends. */
  long endRests(long now) {
    return Math.min(endRests(restsOfFirsts, now), endRests(restsOfRetries, now));
  }

  private long endRests(ArrayDeque<Rest> rests, long now) {
    while (!rests.isEmpty() && rests.element().until() <= now) {
      free(rests.remove().share());
    }
    return rests.isEmpty() ? Long.MAX_VALUE : rests.element().until();
  }
}
