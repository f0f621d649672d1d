package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.WaitingCluster.Caller;
import org.raftactors.cluster.nodesim.network.Endpoint;

/** Remoting keeps its queue during a cut, and that cut may outlast the request ids. */
@Tag("long")
class QueuedWritesTest {

  @Test
  void writeThatHasEnded_isNotAppliedAgain_whenRemotingSendsItsQueue() {
    String life = "raft-actors.node.client.exactly-once.id-time-to-live";
    try (var cluster = new WaitingCluster(Map.of(life, "1m"))) {
      Caller caller = cluster.remote();
      Caller other = cluster.on(1);
      cluster.propose(caller, "a set none");
      Endpoint endpoint =
          cluster.nodes.site.network().endpoints().stream()
              .filter(each -> each.process().equals(caller.process()))
              .findFirst()
              .orElseThrow();
      Runnable endOfTheCut = endpoint.queueMessages();
      RequestId id = RequestId.forCommand("old");
      var write = caller.call(it -> it.proposeOnce("a", "a set old", id));
      cluster.nodes.pass(31);
      assertThat(write.getNow(null)).isInstanceOf(ProposalResult.Unknown.class);
      cluster.nodes.answer(other.call(it -> it.proposeOnce("a set old", id))).resultOrThrow();
      cluster.propose(other, "a set new");
      cluster.nodes.pass(900);

      endOfTheCut.run();
      cluster.nodes.pass(10);

      var read = caller.call(it -> it.read("a", "a", ReadLevel.LINEARIZABLE));
      assertThat(cluster.nodes.answer(read).resultOrThrow()).isEqualTo("new");
    }
  }
}
