package org.raftactors.examples.embedding;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;

/** The example of src-docs/applications.md: two state machines on one node. */
final class ShopWithCounters {

  private ShopWithCounters() {}

  static CompletionStage<ProposalResult<Long>> startAndCountAVisit(RaftNode node) {
    // #named
    var shop = RaftApplication.of(Stock.CODECS, partition -> new Stock());
    var counters =
        NamedApplication.of(
            "counters", 4, RaftApplication.of(Counters.CODECS, partition -> new Counters()));

    var started = node.start(shop, List.of(counters));
    var client = node.client(counters);
    return started.thenCompose(done -> client.propose("visits", "visits"));
    // #named
  }
}
