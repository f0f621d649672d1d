package org.raftactors.cluster.internal.runtime.post;

import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.StalledPair;

/**
 * A part of the stalled and held pairs. Obtained from {@link
 * org.raftactors.cluster.RaftCluster#pageOfStalledPairs}.
 *
 * @param pairs the stalled pairs of this page
 * @param held the {@linkplain org.raftactors.cluster.RaftCluster#holdPair held} pairs of this page
 * @param total the number of stalled and held pairs on all pages. Of the pairs that only an audit
 *     has found, it has about 10,000 at most, and the next audit follows their repair
 * @param next names the next page; empty on the last page
 */
public record StalledPairPage(
    List<StalledPair> pairs, List<StalledPair> held, long total, Optional<String> next) {

  /** The greatest limit of a page. */
  public static final int MAX_PAIRS = 10_000;
}
