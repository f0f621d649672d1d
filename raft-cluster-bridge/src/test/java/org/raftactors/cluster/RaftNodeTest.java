package org.raftactors.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.fixtures.Await;
import org.raftactors.internal.core.log.Payload;

/** Whole nodes over real remoting and real stores. */
class RaftNodeTest {

  private static final PartitionId FIRST = new PartitionId(1);

  @TempDir Path directory;

  private RealCluster cluster;

  @BeforeEach
  void create() {
    cluster = new RealCluster(directory, "n1", "n2", "n3");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void start() {
    List.of("n1", "n2", "n3").forEach(cluster::up);
    cluster.awaitReady();
  }

  @Test
  void threeNodes_serveEveryKey() {
    start();
    Started started = done(cluster.get("n2").started());
    assertThat(started.node()).isEqualTo(new NodeId("n2"));
    assertThat(started.partitions()).containsExactly(FIRST, new PartitionId(2));
    for (int i = 0; i < 20; i++) {
      String key = "key" + i;
      cluster.put("n" + (1 + i % 3), key, "text" + i);
      assertThat(cluster.read("n" + (1 + (i + 1) % 3), key, ReadLevel.LINEARIZABLE))
          .isEqualTo("text" + i);
    }
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(cluster.read("n3", "key0", ReadLevel.stale(Duration.ofSeconds(60))))
                    .isEqualTo("text0"));
    await()
        .atMost(LONG)
        .until(() -> cluster.get("n1").node().nodes().stream().allMatch(NodeStatus::reachable));
  }

  @Test
  @Tag("long")
  void request_isRefusedAtOnce_forAStoppedReplica() {
    start();
    String seed = cluster.roster.get(0); // n1@host:port
    String path = "pekko://node-test" + seed.substring(seed.indexOf('@')) + "/system/raft-node/p-1";
    ActorSystem<Void> other = cluster.get("n2").system();
    ActorRef<RaftPartition.Command> replica = ActorRefResolver.get(other).resolveActorRef(path);
    done(cluster.get("n1").node().stop());
    CompletionStage<ProposalResult<byte[]>> proposed =
        AskPattern.ask(
            replica,
            (ActorRef<ProposalResult<byte[]>> replyTo) ->
                new Propose(Payload.of(new byte[] {1}), true, replyTo),
            LONG,
            other.scheduler());
    assertThat(done(proposed))
        .isInstanceOfSatisfying(
            ProposalResult.Rejected.class,
            it -> assertThat(it.reason()).isEqualTo(RejectReason.UNAVAILABLE));
  }

  @Test
  @Tag("long")
  void pipelinedProposals_areAppliedInOrder() {
    start();
    // A change of leader under load would be no fault: then another round has to show it.
    await().atMost(LONG).until(this::fiveHundredAreCommittedInOrder);
    assertThat(cluster.read("n2", "key", ReadLevel.LINEARIZABLE)).isEqualTo("499");
  }

  private boolean fiveHundredAreCommittedInOrder() {
    long term = cluster.put("n1", "key", "before").token().term();
    RaftClient<String, String, String> client = cluster.get("n1").client();
    List<CompletionStage<ProposalResult<String>>> all = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      all.add(client.propose("key", "key=" + i));
    }
    all.forEach(Await::done);
    long last = 0;
    for (CompletionStage<ProposalResult<String>> each : all) {
      // What a former leader has rejected is sent again, and may have been overtaken by then.
      if (!(done(each) instanceof ProposalResult.Committed<String> committed)
          || committed.token().term() != term) {
        return false;
      }
      assertThat(committed.token().index()).isGreaterThan(last);
      last = committed.token().index();
    }
    return true;
  }

  @Test
  @Tag("long")
  void otherNodes_serve_whileTheLeaderIsGone() {
    start();
    cluster.put("n1", "a", "1");
    String leader = cluster.awaitLeader(cluster.get("n1").node().partitionFor("a"));
    cluster.down(leader);
    String other = leader.equals("n1") ? "n2" : "n1";
    cluster.put(other, "a", "2");
    assertThat(cluster.read(other, "a", ReadLevel.LINEARIZABLE)).isEqualTo("2");
    cluster.up(leader);
    cluster.awaitReady();
    assertThat(cluster.read(leader, "a", ReadLevel.LINEARIZABLE)).isEqualTo("2");
    cluster.put(leader, "a", "3");
    assertThat(cluster.read(other, "a", ReadLevel.LINEARIZABLE)).isEqualTo("3");
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void twoNodes_serve_afterARestartWithoutTheThird() {
    start();
    cluster.put("n1", "a", "1");
    cluster.down("n3");
    cluster.down("n2");
    cluster.up("n2");
    cluster.awaitReady();
    cluster.put("n2", "a", "2");
    assertThat(cluster.read("n1", "a", ReadLevel.LINEARIZABLE)).isEqualTo("2");
  }

  @Test
  @DisplayName("117: everything is there after all nodes were stopped")
  @Tag("long")
  void data_isThere_afterAllNodesStopped() {
    start();
    for (int i = 0; i < 10; i++) {
      cluster.put("n1", "key" + i, "text" + i);
    }
    String id = done(cluster.get("n1").started()).clusterId();
    List.of("n1", "n2", "n3").forEach(cluster::down);
    start();
    assertThat(done(cluster.get("n3").started()).clusterId()).isEqualTo(id);
    for (int i = 0; i < 10; i++) {
      assertThat(cluster.read("n3", "key" + i, ReadLevel.LINEARIZABLE)).isEqualTo("text" + i);
    }
  }

  @Test
  @Tag("long")
  void stoppedLeader_rejectsRequests_whileTheOthersServe() {
    start();
    cluster.put("n1", "a", "1");
    String leader = cluster.awaitLeader(FIRST);
    RealCluster.Running old = cluster.get(leader);
    done(old.node().stop());
    assertThat(done(old.node().live())).isFalse();
    assertThat(old.node().partition(FIRST)).isEmpty();
    cluster.put(leader.equals("n1") ? "n2" : "n1", "a", "2");
    assertThat(done(old.client().propose("a", "a=3"))).isInstanceOf(ProposalResult.Rejected.class);
    assertThat(done(old.client().read("a", "a", ReadLevel.LINEARIZABLE)))
        .isInstanceOf(ReadResult.Rejected.class);
    done(old.node().stop());
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void node_refusesWrites_inAMinority() {
    start();
    cluster.put("n1", "a", "1");
    cluster.down("n2");
    cluster.down("n3");
    ProposalResult<String> result =
        done(cluster.get("n1").client().propose("a", "a=2", Duration.ofSeconds(5)));
    assertThat(result).isNotInstanceOf(ProposalResult.Committed.class);
    await().atMost(LONG).until(() -> !done(cluster.get("n1").node().ready()));
    cluster.assertRejectsWrites("n1", "a");
    assertThat(done(cluster.get("n1").node().live())).isTrue();
  }

  @Test
  @Tag("long")
  void start_failsWithTheReason_whenTheDiskWasWiped() throws IOException {
    start();
    cluster.awaitIntroduced(); // Only then can a request id raise the level without n3.
    cluster.down("n3");
    cluster.wipe("n3");
    RealCluster.Running wiped = cluster.up("n3");
    assertThatThrownBy(() -> done(wiped.started()))
        .hasCauseInstanceOf(NodeStartException.class)
        .hasMessageContaining("Its data was lost, or the directory is not the right one")
        .hasMessageContaining(directory.resolve("n3").toString());
    assertThat(done(wiped.node().health()).live()).isFalse();
    cluster.put("n1", "a", "1");
  }

  @Test
  @Tag("long")
  void start_fails_withTheDataOfAnotherNode() throws IOException {
    start();
    List.of("n1", "n2", "n3").forEach(cluster::down);
    Files.move(directory.resolve("n1"), directory.resolve("was-n1"));
    Files.move(directory.resolve("n2"), directory.resolve("n1"));
    assertThatThrownBy(() -> done(cluster.up("n1").started()))
        .hasMessageContaining("raft-actors.node.node-id is n1")
        .hasMessageContaining("that of node n2");
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void nodeOfAnotherCluster_shutsDownForTheMajority() {
    start();
    List.of("n1", "n2", "n3").forEach(cluster::down);
    RealCluster other = new RealCluster(directory.resolve("other"), cluster.roster);
    List.of("n1", "n2", "n3").forEach(other::up);
    other.awaitReady();
    other.awaitIntroduced();
    List.of("n1", "n2", "n3").forEach(other::down);
    RealCluster.Running alone = cluster.up("n1");
    try (other) {
      other.up("n2");
      other.up("n3");
      other.awaitReady();
      assertThatThrownBy(() -> done(alone.started())).hasMessageContaining("belongs to cluster");
      done(alone.system().getWhenTerminated());
      assertThat(CoordinatedShutdown.get(alone.system()).getShutdownReason())
          .hasValueSatisfying(reason -> assertThat(reason).isInstanceOf(RaftNode.NotStarted.class));
      other.put("n2", "a", "1");
    }
  }

  @Test
  @Tag("long")
  void firstNode_waitsForTheOthers_whenItStartsAlone() {
    RealCluster.Running first = cluster.up("n1");
    ProposalResult<String> early = done(first.client().propose("a", "a=1", Duration.ofSeconds(1)));
    assertThat(early).isInstanceOf(ProposalResult.Rejected.class);
    assertThat(((ProposalResult.Rejected<String>) early).reason())
        .isEqualTo(RejectReason.UNAVAILABLE);
    NodeHealth health = done(first.node().health());
    assertThat(health.live()).isTrue();
    assertThat(health.ready()).isFalse();
    assertThat(first.node().nodes()).noneMatch(NodeStatus::member);
    cluster.up("n2");
    cluster.up("n3");
    cluster.awaitReady();
    cluster.put("n1", "a", "1");
    await()
        .atMost(LONG)
        .until(
            () ->
                cluster.all().stream()
                    .allMatch(each -> each.node().nodes().stream().allMatch(NodeStatus::member)));
  }

  @Test
  void start_failsNamingTheStore_whenItCannotBeOpened() throws IOException {
    Files.writeString(directory.resolve("n1"), "a file where a directory should be");
    assertThatThrownBy(() -> done(cluster.up("n1").started()))
        .hasCauseInstanceOf(NodeStartException.class)
        .hasMessageContaining(directory.resolve("n1").toString());
  }

  /** The phases that stop a node in order may have passed already. */
  @Test
  @Tag("long")
  void start_fails_whileTheActorSystemShutsDown() {
    ActorSystem<Void> system = cluster.system("n1");
    RaftNode.get(system);
    CompletableFuture<Done> reached = new CompletableFuture<>();
    CompletableFuture<Done> goOn = new CompletableFuture<>();
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
        "hold",
        () -> {
          reached.complete(Done.getInstance());
          return goOn;
        });
    var unused = shutdown.runAll(CoordinatedShutdown.unknownReason());
    done(reached);

    assertThatThrownBy(() -> done(cluster.start("n1", system).started()))
        .hasCauseInstanceOf(NodeStartException.class)
        .hasMessageContaining("node n1 cannot start, because its actor system is shutting down");
    assertThat(directory.resolve("n1")).doesNotExist();
    goOn.complete(Done.getInstance());
  }

  @Test
  void secondStart_fails() {
    RealCluster.Running first = cluster.up("n1");
    assertThatThrownBy(() -> done(first.node().start(Register.APPLICATION)))
        .hasMessageContaining("has been started before");
    done(first.node().stop());
    assertThatThrownBy(() -> done(first.started())).hasCauseInstanceOf(NodeStartException.class);
  }
}
