package org.raftactors.cluster.scenarios.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Committed;
import org.raftactors.Leadership;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;

/** Streams, waits for a leader and a leader's work, between nodes. */
@Tag("release")
@Tag("nodes")
class StreamsAndLeadersTest {
  @TempDir private Path directory = Path.of("");

  private final Set<Leadership> working = ConcurrentHashMap.newKeySet();

  private Behavior<Void> work(Leadership leadership) {
    working.add(leadership);
    return Behaviors.receive(Void.class)
        .onSignal(
            PostStop.class,
            signal -> {
              working.remove(leadership);
              return Behaviors.same();
            })
        .build();
  }

  private void awaitWorkAtTheLeadersOnly(RaftNode node) {
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(working)
                    .containsExactlyInAnyOrderElementsOf(
                        node.partitionIds().stream()
                            .map(id -> done(node.leaders().whenLed(id, LONG)))
                            .toList()));
  }

  @Test
  void streamAndWork_goOn_whileNodesStop() {
    try (RealCluster cluster = new RealCluster(directory, "a", "b", "c", "d")) {
      List<String> founders = List.of("a", "b", "c");
      RaftNode first = cluster.founder("a", founders).node();
      PartitionId partition = first.partitionFor("k");
      var early = first.leaders().whenLed(partition, LONG.multipliedBy(2));
      assertThatThrownBy(() -> done(first.leaders().whenLed(partition, Duration.ofMillis(30))))
          .hasRootCauseMessage(partition + " had no leader within PT0.03S");
      cluster.founder("b", founders);
      cluster.founder("c", founders);
      assertThat(done(early).partition()).isEqualTo(partition);
      cluster.awaitReady();
      RealCluster.Running outsider = cluster.join("d", "", "a", "b", "c");
      RaftNode node = outsider.node();
      cluster.all().forEach(each -> each.node().leaders().run("work", this::work));
      assertThatThrownBy(() -> node.leaders().run("work", this::work))
          .hasMessageContaining("already runs");
      List<Committed<String>> seen = new CopyOnWriteArrayList<>();
      var remote =
          node.streams(Register.APPLICATION)
              .fromStart(partition)
              .runForeach(seen::add, outsider.system());
      done(outsider.started());
      assertThat(node.partition(partition)).isEmpty();
      awaitWorkAtTheLeadersOnly(node);

      writeAndAwait(cluster, seen, "large".repeat(200_000));
      done(first.stop());
      writeAndAwait(cluster, seen, "later");
      done(node.leaders().whenStablyLed(partition, Duration.ofMillis(100), LONG));
      awaitWorkAtTheLeadersOnly(node);

      List<Committed<String>> all = List.copyOf(seen);
      RealCluster.Running other = cluster.get("c");
      var local = other.node().streams(Register.APPLICATION).fromStart(partition).take(all.size());
      assertThat(done(local.runWith(Sink.<Committed<String>>seq(), other.system()))).isEqualTo(all);
      assertThat(remote).isNotDone();
      assertThatThrownBy(() -> done(node.leaders().whenLed(new PartitionId(9), LONG)))
          .hasRootCauseMessage("partition p9 is none of [p1, p2]");
      assertThatThrownBy(
              () ->
                  done(first.streams(Register.APPLICATION).fromNow(partition).run(other.system())))
          .hasRootCauseMessage("node a has stopped");
    }
  }

  @Test
  void readers_getOnlyWhatHadAnEffect_afterARestartFromASnapshot() {
    try (RealCluster cluster = new RealCluster(directory, "a")) {
      RealCluster.Running first = cluster.up("a");
      PartitionId partition = first.node().partitionFor("k");
      var live = untilTheTimer(first, partition);
      cluster.awaitReady();
      writeAllKinds(first.client());
      List<Committed<String>> entries = done(live);
      assertThat(entries)
          .extracting(Committed::commands)
          .containsExactly(
              List.of("k=1", "k=2"), List.of("k=session"), List.of("k=ticket"), List.of("k=timer"));
      assertThat(entries.get(0).typeNames()).containsExactly(Optional.of("1"), Optional.of("2"));
      assertThat(entries.get(1).typeNames()).containsExactly(Optional.empty());

      assertThat(done(first.node().takeSnapshot(partition, LONG)))
          .isInstanceOf(SnapshotResult.Taken.class);
      cluster.down("a");
      RealCluster.Running again = cluster.up("a");
      assertThat(done(untilTheTimer(again, partition))).isEqualTo(entries);
    }
  }

  private static void writeAllKinds(RaftClient<String, String, String> client) {
    Duration hour = Duration.ofHours(1);
    Ticket kept = result(client.prepare("k", "k=ticket", hour));
    Ticket dropped = result(client.prepare("k", "k=rolled back", hour));
    var typed = client.typed(command -> command.substring(2));
    result(typed.proposeAll("k", List.of("k=1", "k=2"), RequestId.of("twice", "")));
    result(typed.proposeAll("k", List.of("k=1", "k=2"), RequestId.of("twice", "")));
    try (RaftSession<String, String> session = client.renewingSession()) {
      result(client.setTimer("k", "t", Instant.now().plus(hour), "k=replaced"));
      result(session.propose("k", "k=session"));
      result(client.rollBack(dropped));
      result(client.commit(dropped));
      result(client.commit(kept));
      result(client.commit(kept));
      result(client.setTimer("k", "t", Instant.now(), "k=timer"));
    }
  }

  private static <T> T result(CompletionStage<ProposalResult<T>> stage) {
    return ((ProposalResult.Committed<T>) done(stage)).result();
  }

  private static CompletionStage<List<Committed<String>>> untilTheTimer(
      RealCluster.Running at, PartitionId partition) {
    return at.node()
        .streams(Register.APPLICATION)
        .fromStart(partition)
        .takeWhile(entry -> !entry.commands().contains("k=timer"), true)
        .runWith(Sink.seq(), at.system());
  }

  private static void writeAndAwait(
      RealCluster cluster, List<Committed<String>> seen, String text) {
    cluster.put("b", "k", text);
    await()
        .atMost(LONG)
        .until(() -> seen.stream().anyMatch(each -> each.commands().contains("k=" + text)));
  }
}
