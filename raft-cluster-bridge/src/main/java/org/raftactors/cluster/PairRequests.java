package org.raftactors.cluster;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.operations.status.ClusterReports;
import org.raftactors.cluster.internal.runtime.post.NodePost;

/**
 * Finds, holds and resumes pairs of keys for a {@link RaftCluster}, whose methods give the
 * contracts. Thread-safe.
 */
final class PairRequests {

  private final NodePost post;
  private final ClusterReports reports;

  PairRequests(NodePost post, ClusterReports reports) {
    this.post = post;
    this.reports = reports;
  }

  CompletionStage<Done> resume(StalledPair pair, long confirmed) {
    return post.redeliver(pair, confirmed)
        .thenApply(
            stalled -> {
              if (!stalled) {
                throw new IllegalArgumentException(
                    "the pair of these keys is not stalled. Either it has gone on already, or the"
                        + " partition or a key is not as the list of stalled pairs shows it");
              }
              return Done.getInstance();
            });
  }

  CompletionStage<Done> hold(StalledPair pair) {
    return post.hold(pair)
        .thenApply(
            held -> {
              if (!held) {
                throw new IllegalArgumentException(
                    "the first key has never sent the second key a message with Rows.send, or a key"
                        + " has ended and the pair has no marks");
              }
              return Done.getInstance();
            });
  }

  CompletionStage<List<StalledPair>> cycling() {
    return reports
        .survey(Optional.of(ClusterMap.SYSTEM))
        .thenCompose(survey -> post.audit().describe(survey.cyclingPairs()));
  }

  CompletionStage<List<StalledPair>> late() {
    return reports
        .survey(Optional.of(ClusterMap.SYSTEM))
        .thenCompose(survey -> post.audit().describe(survey.latePairs()));
  }
}
