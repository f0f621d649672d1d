package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.fixtures.FileTrees;

/**
 * Nodes join and leave a cluster under load, as an operator has them do it. {@code
 * WritesDuringMemberChangesTest} bounds the pauses of the writes and the silence of running nodes,
 * in virtual time.
 */
@Tag("release")
@Tag("processes")
class MembersIT {

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  private static boolean holdsAll(JsonNode node) {
    return node.path("state").asText().equals("up")
        && node.path("replicas").asInt() == ProcessCluster.PARTITIONS
        && node.path("caughtUp").asInt() >= ProcessCluster.PARTITIONS;
  }

  private static boolean isGone(JsonNode node) {
    return node.path("state").asText().equals("gone");
  }

  /** Nothing that happens here is an error that an operator should look at. */
  private void assertNoAlarm() throws IOException {
    for (NodeProcess node : cluster.nodes()) {
      assertThat(node.output().lines().filter(line -> line.contains(" ERROR "))).isEmpty();
    }
  }

  @Test
  void newNode_replacesOneWithoutItsDisk_whileOthersWrite() throws Exception {
    cluster.startAll();
    NodeProcess lost = cluster.node(2);
    NodeProcess next = cluster.node(1);
    NodeProcess stays = cluster.node(3);
    List<Attempt> attempts;
    try (Workload load = new Workload(cluster.nodes());
        NodesWatch watch = new NodesWatch(cluster, stays)) {
      load.awaitProgress(cluster.nodes(), 50);
      cluster.forget(lost);
      lost.kill();
      FileTrees.deleteIfExists(cluster.dataDir(2));
      watch.await(lost, "silent", node -> node.has("unreachableSince"));

      NodeProcess successor = cluster.join(4, "--replaces", lost.id());
      successor.start();
      cluster.awaitReady(successor);
      watch.await(successor, "complete", MembersIT::holdsAll);
      watch.await(lost, "gone", MembersIT::isGone);
      load.writeThrough(successor, 1);
      load.awaitProgress(cluster.nodes(), 50);

      cluster.forget(next);
      next.kill();
      load.awaitProgress(cluster.nodes(), 50);
      watch.await(next, "silent", node -> node.has("unreachableSince"));
      assertThat(watch.lies()).isEmpty();

      attempts = load.stop();
    }
    next.start();
    cluster.awaitReady(next);
    cluster.remember(next);
    System.err.println("MembersIT: " + Verdict.check(cluster, attempts));
    assertNoAlarm();
  }

  @Test
  void leavingNode_givesAwayItsReplicas_whileOthersWrite() throws Exception {
    cluster.startAll();
    NodeProcess fourth = cluster.join(4);
    fourth.start();
    cluster.awaitReady(fourth);
    NodeProcess leaves = cluster.node(1);
    NodeProcess stays = cluster.node(3);
    List<Attempt> attempts;
    try (Workload load = new Workload(cluster.nodes());
        NodesWatch watch = new NodesWatch(cluster, stays)) {
      load.awaitProgress(cluster.nodes(), 50);
      Reply reply =
          ProcessCluster.awaiting("an answer to the request to leave")
              .until(
                  () -> cluster.client.post(stays, "/cluster/leave?node=" + leaves.id()),
                  answer -> answer.status() != 503 && answer.status() != 504);
      assertThat(reply.status()).as(reply.body()).isEqualTo(200);
      cluster.forget(leaves);
      assertThat(leaves.awaitExit()).as("exit status of %s", leaves).isEqualTo(78);
      assertThat(leaves.output().lines().filter(line -> line.startsWith("kv-node: ")))
          .as("what it says on stderr")
          .singleElement()
          .asString()
          .contains("has left cluster");
      watch.await(leaves, "gone", MembersIT::isGone);
      watch.await(fourth, "complete", MembersIT::holdsAll);
      load.awaitProgress(cluster.nodes(), 50);
      assertThat(watch.lies()).isEmpty();
      attempts = load.stop();
    }
    System.err.println("MembersIT: " + Verdict.check(cluster, attempts));
    assertNoAlarm();
  }
}
