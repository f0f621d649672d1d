package org.raftactors.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.journal.query.javadsl.RaftReadJournal;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;

/** A client outlives the nodes of its real Pekko cluster. The node simulation has more cases. */
@Tag("release")
@Tag("nodes")
class LeftBehindTest {

  private static final String FROM_THE_IMAGE_OF_A_NODE =
      """
      pekko.actor.provider = cluster
      pekko.cluster.roles = [raft-node]
      raft-actors.remote.shut-down-at-other-cluster = off
      """;

  @Test
  void clientWithTheRoleOfANode_getsAFindingAndIsRefused_afterTheNodeHasCrashed() {
    try (JournalNodes nodes = JournalNodes.alone(1, "raft-actors.node.form-cluster = on")) {
      var client = nodes.client(FROM_THE_IMAGE_OF_A_NODE);
      Cluster.get(client).joinSeedNodes(List.of(nodes.system(1).address()));
      until(() -> Cluster.get(client).state().members().size() == 2 && hasFinding(nodes));
      List<Object> seen = new CopyOnWriteArrayList<>();
      var query =
          PersistenceQuery.get(client)
              .getReadJournalFor(RaftReadJournal.class, RaftPersistence.READ_JOURNAL)
              .eventsBySlices("T", 0, 1023, Offset.noOffset())
              .runForeach(envelope -> seen.add(envelope.event()), client);
      await(new Entity(client, "T|a").persist("before"));
      until(() -> !seen.isEmpty());

      nodes.start(1);
      nodes.awaitReady();
      until(() -> Cluster.get(nodes.system(1)).state().members().size() == 1);
      await(new Entity(nodes.system(1), "T|a").persist("after"));

      assertThat(await(RaftRemote.get(client).whenReplaced())).contains("new Pekko cluster");
      assertThatThrownBy(() -> await(query)).hasCauseInstanceOf(JournalException.class);
      assertThatThrownBy(() -> Entity.recover(client, "T|a"))
          .hasMessageContaining("Another cluster");
      assertThat(seen).containsExactly("before");
      assertThat(client.getWhenTerminated().toCompletableFuture()).isNotDone();
      assertThat(hasFinding(nodes)).isFalse();
    }
  }

  private static boolean hasFinding(JournalNodes nodes) {
    return await(nodes.node(1).cluster().explain()).findings().stream()
        .anyMatch(finding -> finding.code().equals("client-has-node-role"));
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().atMost(JournalNodes.PATIENCE).pollInSameThread().until(condition);
  }
}
