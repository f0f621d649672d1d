package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.fixtures.Await.get;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.examples.NodeConfig;
import org.raftactors.testkit.internal.ports.FreePorts;

/** A state machine on the heap, which cannot be divided, on a node. */
class CountersTest {

  @TempDir private Path directory = Path.of("");

  @Test
  void node_countsAndReads() throws Exception {
    int port = FreePorts.one();
    String host = "127.0.0.1";
    Config config =
        new NodeConfig("n1", host, port, host, List.of("n1@" + host + ":" + port), directory, 1)
            .load(Map.of("raft-actors.node.client.deadline", "50s"));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "counters", config);
    // The key of a command or query selects its partition. Here it is the counter's name.
    RaftApplication<String, String, Long> application =
        RaftApplication.of(
            Counters.CODECS.withKeys(name -> name, name -> name), partition -> new Counters());
    RaftNode node = RaftNode.get(system);
    node.start(application);
    RaftClient<String, String, Long> client = node.client(application);

    // A write: Committed with the new count, Rejected (never applied), or Unknown.
    CompletionStage<ProposalResult<Long>> written = client.propose("visits");

    // A read that sees every write acknowledged before it.
    CompletionStage<ReadResult<Long>> read = client.read("visits", ReadLevel.LINEARIZABLE);
    assertThat(get(written))
        .isInstanceOfSatisfying(
            ProposalResult.Committed.class, done -> assertThat(done.result()).isEqualTo(1L));
    assertThat(get(read)).isInstanceOf(ReadResult.Answered.class);
    assertThat(get(client.read("visits", "visits", ReadLevel.LINEARIZABLE)))
        .isInstanceOfSatisfying(
            ReadResult.Answered.class, answer -> assertThat(answer.result()).isEqualTo(1L));
    Replies<ProposalResult<Long>> replies = new Replies<>(system, "replies");
    ActorRef<ProposalResult<Long>> replyTo = replies.ref;
    ActorRef<RaftRequest<String, String, Long>> counters = client.ref();
    counters.tell(RaftRequest.write("visits", replyTo)); // replyTo gets one ProposalResult<Long>
    assertThat(replies.next()).isInstanceOf(ProposalResult.Committed.class);
    assertThat(get(node.cluster().partitions().splitAt("visits")))
        .isInstanceOfSatisfying(
            PartitionChange.Refused.class,
            no -> assertThat(no.reason()).isEqualTo(PartitionChange.Reason.NOT_DIVISIBLE));
    system.terminate();
    get(system.getWhenTerminated());
  }
}
