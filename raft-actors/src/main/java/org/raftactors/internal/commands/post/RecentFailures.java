package org.raftactors.internal.commands.post;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Guesses which stalled pairs still fail. Pairs that fail for one cause usually share their target,
 * their sender or the class of their command. So this class counts the failed retries with each of
 * these <i>traits</i> since the last success with it. A wrong guess only delays a retry. Belongs to
 * the {@link Retries}; nothing is durable.
 */
final class RecentFailures {

  private static final int MOST_TRAITS = 256;

  /** After so many failures in a row, the other pairs with a trait are expected to fail, too. */
  private static final int CONVINCING = 32;

  /** By the hash of the trait, and in the order of the last use. */
  private final Map<Integer, Integer> counts = new LinkedHashMap<>(0, 0.75f, true);

  /** Returns the traits of the target, the sender and the class, in this order. */
  private static List<Integer> traitsOf(Post.Stall stall) {
    String from = stall.letter().from();
    String to = stall.letter().to();
    return List.of(
        Objects.hash(to, 0),
        Objects.hash(from, 1),
        Objects.hash(stall.commandClass(), from.equals(to) ? 2 : 3));
  }

  void failed(Post.Stall stall) {
    List<Integer> traits = traitsOf(stall);
    traits.forEach(trait -> counts.merge(trait, 1, Integer::sum));
    if (isConvincing(traits.get(0)) || isConvincing(traits.get(1))) {
      counts.remove(traits.get(2)); // One key explains the failures, so its class is not to blame.
    }
    while (counts.size() > MOST_TRAITS) {
      counts.remove(counts.keySet().iterator().next());
    }
  }

  void succeeded(Post.Stall stall) {
    traitsOf(stall).forEach(counts::remove);
  }

  /** Returns the failures of all traits of a pair together. */
  int sumOf(Post.Stall stall) {
    return traitsOf(stall).stream().mapToInt(trait -> counts.getOrDefault(trait, 0)).sum();
  }

  boolean isExpectedToFail(Post.Stall stall) {
    return traitsOf(stall).stream().anyMatch(this::isConvincing);
  }

  private boolean isConvincing(int trait) {
    return counts.getOrDefault(trait, 0) >= CONVINCING;
  }

  void clear() {
    counts.clear();
  }
}
