package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftFlow;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.WaitingCluster.Caller;

/** A flow renews its ids when it ends, and those renewals share the room of its client. */
@Tag("long")
class EndedFlowsTest {

  private static final Map<String, Object> SETTINGS =
      Map.of(
          "raft-actors.node.client.exactly-once.id-time-to-live",
          "1d",
          "raft-actors.node.client.max-in-flight",
          100);

  @Test
  void renewals_doNotFillTheClient_whileAStreamIsRestartedInAnOutage() {
    try (var cluster = new WaitingCluster(SETTINGS)) {
      Caller caller = cluster.on(1);
      cluster.propose(caller, "a set none");
      cluster.on(2).process().pause();
      cluster.on(3).process().pause();
      var system = cluster.nodes.node(1).process().system();

      for (int restart = 0; restart < 5; restart++) {
        var failure = caller.call(it -> run(it, system)).handle((done, thrown) -> "" + thrown);
        cluster.nodes.pass(32);

        assertThat(failure.getNow("")).contains("has stopped").doesNotContain("backlog", "full");
      }
    }
  }

  private static CompletionStage<Done> run(
      RaftClient<String, String, String> client, ActorSystem<?> system) {
    return Source.range(1, 50)
        .map(number -> "a set " + number)
        .asSourceWithContext(command -> command)
        .via(RaftFlow.of(client).<String>commandsWithIds((command, id) -> RequestId.forCommand(id)))
        .asSource()
        .run(system);
  }
}
