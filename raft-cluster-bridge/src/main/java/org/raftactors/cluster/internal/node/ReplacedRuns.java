package org.raftactors.cluster.internal.node;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.raftactors.cluster.internal.map.rollback.StoreNews;
import org.raftactors.cluster.internal.map.rollback.StoreStart;

/**
 * Tells the runs of a node that a newer one has replaced: the newer one starts with the same store
 * at the same address and knows them as earlier starts. What they have said may come late, over
 * another connection, and is not how the store is now.
 */
final class ReplacedRuns {

  private record Earlier(String address, Set<Long> runs) {}

  private final Map<String, Earlier> earlier = new HashMap<>();

  boolean isReplaced(String node, long run, String address) {
    Earlier known = earlier.get(node);
    return known != null && known.address().equals(address) && known.runs().contains(run);
  }

  /** Takes in what the present run of a node says of its store. */
  void heard(String node, long run, StoreNews news) {
    if (!news.starts().isEmpty()) {
      Set<Long> before =
          news.starts().stream()
              .map(StoreStart::run)
              .filter(each -> each != run)
              .collect(Collectors.toSet());
      earlier.put(node, new Earlier(news.address(), before));
    }
  }
}
