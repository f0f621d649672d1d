package org.raftactors.state.rows;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.raftactors.KeySpace;
import org.raftactors.core.post.Letter;
import org.raftactors.post.Post;

/**
 * Sums up the waiting letters of a partition. The weights follow from the rows alone, so they are
 * the same on every replica, and can be counted again at any time.
 */
final class BacklogCount {

  // Replicas must decide alike, so no release can change the bound or the number of shares.
  private static final long HEAVIEST_SHARE = 1 << 20;
  private static final int SHARE_BITS = 6;

  /** Beyond this many different seconds, a letter counts towards an earlier second. */
  private static final int MOST_SECONDS = 256;

  /** What a letter adds to the sums. Each 64th of the targets is a share with its own bound. */
  record Item(long share, long weight, long second) {
    static Item of(Letter letter, KeySpace keys) {
      long share = keys.position(letter.to()) >>> (Long.SIZE - SHARE_BITS);
      return new Item(share, letter.weight(), Math.floorDiv(letter.sentAt(), 1000));
    }
  }

  private final Map<Long, Long> weights = new HashMap<>(0);
  private final TreeMap<Long, Long> bySecond = new TreeMap<>();
  private long letters;
  long stalledPairs;

  /** False as long as the state has no marks. */
  boolean used;

  void add(Item item) {
    Long earlier = bySecond.size() < MOST_SECONDS ? null : bySecond.floorKey(item.second());
    change(item, Objects.requireNonNullElse(earlier, item.second()), 1);
  }

  void remove(Item item) {
    change(
        item,
        Objects.requireNonNullElse(bySecond.floorKey(item.second()), bySecond.firstKey()),
        -1);
  }

  private void change(Item item, long second, long sign) {
    used = true;
    letters += sign;
    weights.merge(item.share(), sign * item.weight(), (a, b) -> a + b == 0 ? null : a + b);
    bySecond.merge(second, sign, (a, b) -> a + b == 0 ? null : a + b);
  }

  boolean hasRoomFor(Item item) {
    return weights.getOrDefault(item.share(), 0L) < HEAVIEST_SHARE;
  }

  Post.Backlog backlog() {
    long oldest = bySecond.isEmpty() ? Long.MAX_VALUE : 1000 * bySecond.firstKey();
    return new Post.Backlog(letters, stalledPairs, oldest);
  }
}
