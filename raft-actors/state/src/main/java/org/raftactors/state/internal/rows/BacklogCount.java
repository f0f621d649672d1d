package org.raftactors.state.internal.rows;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Sums up the waiting letters of a partition. The weights follow from the rows alone, so they are
 * the same on every replica, and can be counted again at any time.
 */
final class BacklogCount {

  // Replicas must decide alike, so no release can change the bounds or the number of shares.
  private static final long HEAVIEST_SHARE = 1 << 20;
  private static final int SLICE_BITS = 10;
  private static final int SLICES_PER_SHARE = 16;

  // Only a recording leader applies these bounds, so a release may change them.
  private static final long HEAVIEST_STALLED_TARGET = 32 << 20;
  private static final long HEAVIEST_FOR_STALLED_PAIR = 64 << 10;

  /** Beyond this many different seconds, a letter counts towards an earlier second. */
  private static final int MOST_SECONDS = 256;

  /** Due commands wait at this weight. The rest of a share is for those under way, and callers. */
  private static final long CROWDED_SHARE = HEAVIEST_SHARE / 4;

  /** Due commands do not wait for a slice in which no letter was settled for this long. */
  private static final long STANDSTILL_MILLIS = 10_000;

  private static final long TARGET_BITS = 2047;
  private static final long JUST_NOW = Long.MAX_VALUE;

  /** What a letter adds to the sums. A slice is a 1,024th of the targets, and a share a 64th. */
  record Item(
      long slice, long target, long weight, long second, boolean ofStalledPair, boolean toItself) {
    static Item of(Letter letter, KeySpace keys, boolean ofStalledPair) {
      long position = keys.position(letter.to());
      return new Item(
          position >>> (Long.SIZE - SLICE_BITS),
          31 * position + letter.to().hashCode(),
          letter.weight(),
          Math.floorDiv(letter.sentAt(), 1000),
          ofStalledPair,
          letter.from().equals(letter.to()));
    }
  }

  /**
   * A slice to which a scheduled command has sent a letter.
   *
   * @param weightAhead what is left of the weight that waited then, including that letter
   * @param settledAt when the slice has last settled a letter
   */
  private record Fed(long weightAhead, long settledAt) {
    /** Returns null once only later letters are left, which callers have sent. */
    @Nullable Fed afterSettling(long weight) {
      return weightAhead > weight ? new Fed(weightAhead - weight, JUST_NOW) : null;
    }
  }

  private final Map<Long, Long> weights = new HashMap<>(0);

  /** The numbers of letters, by a few bits of their target's hash. */
  private final Map<Long, Long> byTarget = new HashMap<>(0);

  /**
   * The part of the weights that belongs to stalled pairs. Only leaders' decisions depend on it.
   */
  private final Map<Long, Long> stalledWeights = new HashMap<>(0);

  /** Null while no letter is stalled. */
  private @Nullable HeavyTargets stalledTargets;

  private final TreeMap<Long, Long> bySecond = new TreeMap<>();

  /** The slices in which letters of scheduled commands are likely to wait. */
  private final Map<Long, Fed> fedSlices = new HashMap<>(0);

  private final OwnLetters own = new OwnLetters();
  private long letters;
  long stalledPairs;

  /** False as long as the state has no marks. */
  boolean used;

  void add(Item item) {
    Long earlier = bySecond.size() < MOST_SECONDS ? null : bySecond.floorKey(item.second());
    change(item, Objects.requireNonNullElse(earlier, item.second()), 1);
  }

  void remove(Item item) {
    if (item.toItself()) {
      own.settled(item.weight());
    }
    fedSlices.computeIfPresent(item.slice(), (slice, fed) -> fed.afterSettling(item.weight()));
    change(
        item,
        Objects.requireNonNullElse(bySecond.floorKey(item.second()), bySecond.firstKey()),
        -1);
  }

  private void change(Item item, long second, long sign) {
    used = true;
    letters += sign;
    addTo(weights, item.slice(), sign * item.weight());
    addTo(byTarget, item.target() & TARGET_BITS, sign);
    addTo(bySecond, second, sign);
    if (item.ofStalledPair()) {
      addStalled(item, sign * item.weight());
    } else if (item.toItself()) {
      own.addMoving(sign * item.weight());
    }
  }

  /** Is false only if no counted letter has the target of an item. */
  boolean mayHaveTargetOf(Item item) {
    return byTarget.containsKey(item.target() & TARGET_BITS);
  }

  /** Notes that the pair of an item has stalled or goes on, with the weight of its letters. */
  void stallChanged(Item item, long counted) {
    long weight = item.ofStalledPair() ? counted : -counted;
    addStalled(item, weight);
    if (item.toItself()) {
      own.addStalled(weight);
    }
  }

  private void addStalled(Item item, long weight) {
    addTo(stalledWeights, item.slice(), weight);
    HeavyTargets targets = stalledTargets == null ? new HeavyTargets() : stalledTargets;
    targets.add(item.target(), weight);
    stalledTargets = stalledWeights.isEmpty() ? null : targets;
  }

  private static void addTo(Map<Long, Long> sums, long key, long amount) {
    sums.merge(key, amount, (a, b) -> a + b == 0 ? null : a + b);
  }

  /**
   * Decides at a recording leader whether a caller may send a letter. Stalled letters count only
   * against their own target.
   *
   * @param heldBack the number of earlier letters of the pair that its stall holds back
   */
  boolean admitsCaller(Item item, long heldBack) {
    long ofTarget = stalledTargets == null ? 0 : stalledTargets.weightOf(item.target());
    if (!item.ofStalledPair()) {
      return ofTarget < HEAVIEST_STALLED_TARGET && hasRoomFor(item, false, true, 1);
    }
    // The pair's own letters bound it even if the target is one among very many.
    return Math.max(ofTarget, heldBack * item.weight()) < HEAVIEST_FOR_STALLED_PAIR;
  }

  /**
   * Each slice has room of its own, so a target that is down leaves room for its neighbours. Beyond
   * that, a pair that is not stalled may use what is left of its share.
   *
   * @param leaderDecides true if no other replica repeats this decision. The letters of stalled
   *     pairs then take no room from other pairs
   * @param divisor of the bounds, by which scheduled commands leave room for callers
   */
  boolean hasRoomFor(Item item, boolean stalled, boolean leaderDecides, int divisor) {
    Map<Long, Long> leftOut = leaderDecides ? stalledWeights : Map.of();
    LongUnaryOperator weight =
        slice -> weights.getOrDefault(slice, 0L) - leftOut.getOrDefault(slice, 0L);
    long most = HEAVIEST_SHARE / divisor;
    if (weight.applyAsLong(item.slice()) < most / SLICES_PER_SHARE) {
      return true;
    }
    return !stalled && shareOf(item.slice()).map(weight).sum() < most;
  }

  /** Notes that a key has sent this letter while it applied a command from itself. */
  void sentByScheduled(Item item) {
    if (item.ofStalledPair()) {
      return;
    }
    Fed earlier = fedSlices.getOrDefault(item.slice(), new Fed(0, JUST_NOW));
    // The sums lack the earlier letters of the open entry.
    long ahead = Math.max(earlier.weightAhead, movingWeightOf(item.slice()));
    fedSlices.put(item.slice(), new Fed(ahead + item.weight(), earlier.settledAt));
  }

  /**
   * Tells whether due commands must wait, because their letters would take the room of callers.
   * Nobody knows a command's targets before it runs, so all wait. A target that is down therefore
   * holds them back only for a short time. They also wait while many of them fail. Only the leader
   * decides this.
   */
  boolean holdsBackDue(long now) {
    fedSlices.keySet().removeIf(slice -> !isCrowded(slice));
    fedSlices.replaceAll((slice, fed) -> new Fed(fed.weightAhead, Math.min(fed.settledAt, now)));
    return own.delayOthers()
        || fedSlices.values().stream().anyMatch(fed -> now - fed.settledAt < STANDSTILL_MILLIS);
  }

  private boolean isCrowded(long slice) {
    return movingWeightOf(slice) >= CROWDED_SHARE / SLICES_PER_SHARE
        && shareOf(slice).map(this::movingWeightOf).sum() >= CROWDED_SHARE;
  }

  private long movingWeightOf(long slice) {
    return weights.getOrDefault(slice, 0L) - stalledWeights.getOrDefault(slice, 0L);
  }

  private static LongStream shareOf(long slice) {
    long first = slice - slice % SLICES_PER_SHARE;
    return LongStream.range(first, first + SLICES_PER_SHARE);
  }

  Post.Backlog backlog() {
    long oldest = bySecond.isEmpty() ? Long.MAX_VALUE : 1000 * bySecond.firstKey();
    return new Post.Backlog(letters, stalledPairs, oldest);
  }
}
