package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ReadResult;
import org.raftactors.TooManyReadersException;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.wallet.Wallet;
import org.raftactors.examples.wallet.Wallet.Command;
import org.raftactors.examples.wallet.Wallet.Deposit;
import org.raftactors.examples.wallet.Wallet.Result;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;

/** Waiting reads on real nodes and in a group. The node simulation counts their reads exactly. */
@Tag("release")
@Tag("nodes")
class ReadWhenTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration LONG = Duration.ofHours(1);
  private static final NodeId N1 = new NodeId("n1");

  private static RaftClient<Command, String, Result> clientOn(TestCluster cluster, NodeId node) {
    return cluster.client(node, Wallet.application(cluster.system(node)));
  }

  private static CompletionStage<?> deposit(
      RaftClient<Command, String, Result> to, String account) {
    return to.proposeOnce(new Deposit(account, 100), RequestId.of(account, "100"), PATIENCE)
        .thenApply(outcome -> outcome.resultOrThrow());
  }

  private static long bytesOfWaits(ActorSystem<?> system) {
    return MemoryPlan.share(system, HeapUse.WAITS).used();
  }

  /** One wait takes less than this, so a replica watches its key, and the client does not poll. */
  private static void awaitAWatch(ActorSystem<?> system) {
    await().atMost(PATIENCE).until(() -> bytesOfWaits(system) > 2_048);
  }

  @Test
  void twentyThousandWaiters_areAnswered_afterAFailoverAndASplit() {
    int many = 20_000;
    try (TestCluster cluster =
        TestCluster.builderPerSystem(Wallet::application)
            .settings("raft-actors.node.partitions = 1")
            .timeout(PATIENCE)
            .start()) {
      PekkoMembers.awaitAll(cluster);
      PartitionId partition = new PartitionId(1);
      NodeId leader = cluster.leaderOf(partition);
      NodeId other = cluster.otherThan(leader);
      var client = cluster.remote().mainClient(Wallet.CODECS);
      done(deposit(client, "the client learns the leader"));
      AtomicInteger reads = new AtomicInteger();
      var waits =
          IntStream.range(0, many)
              .mapToObj(
                  i ->
                      client.readWhen(
                          "a" + i, it -> reads.incrementAndGet() > 0 && it.balance() > 0, LONG))
              .toList();
      await().atMost(PATIENCE).until(() -> reads.get() >= many);

      cluster.kill(leader);
      cluster.start(leader);
      var partitions = cluster.node(other).cluster().partitions();
      cluster.await(partitions.split(partition).thenCompose(partitions::whenDone));
      assertThat(partitions.list()).hasSize(2);
      var writer = clientOn(cluster, other);
      done(
          Source.range(0, many - 1)
              .mapAsyncUnordered(500, i -> deposit(writer, "a" + i))
              .runWith(Sink.ignore(), cluster.system(other)));

      assertThat(waits).allMatch(it -> done(it).resultOrThrow().balance() == 100);
      System.out.println(many + " waiters have caused " + reads + " reads");
      await().atMost(PATIENCE).until(() -> bytesOfWaits(cluster.remoteSystem()) == 0);
      for (NodeId node : cluster.nodes()) {
        await().atMost(PATIENCE).until(() -> bytesOfWaits(cluster.system(node)) == 0);
      }
    }
  }

  @Test
  void group_reportsAChange_forAWaitByMessage(@TempDir Path data) {
    var store = Map.of("raft-actors.persistence.rocksdb.store.directory", data.toString());
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "group", ConfigFactory.parseMap(store));
    try {
      var group = RaftGroup.of(system, "wallet", 3, Wallet.application(system));
      for (int number = 1; number <= 3; number++) {
        system.systemActorOf(group.replica(number), "replica-" + number, Props.empty());
      }
      CompletionStage<ReadResult<Result>> answer =
          AskPattern.ask(
              group.ref(),
              replyTo -> RaftRequest.readWhen("ann", it -> it.balance() > 0, LONG, replyTo),
              LONG,
              system.scheduler());
      awaitAWatch(system);

      done(deposit(group.client(), "ann"));

      assertThat(done(answer).resultOrThrow().balance()).isEqualTo(100);
    } finally {
      system.terminate();
      done(system.getWhenTerminated());
    }
  }

  @Test
  void namedApplicationsAndPartitions_reportChanges() {
    try (TestCluster cluster =
        TestCluster.builderPerSystem(Wallet::application)
            .namedPerSystem(system -> List.of(savings(system)))
            .settings("raft-actors.node.partitions = 3")
            .nodes(1)
            .timeout(PATIENCE)
            .start()) {
      ActorSystem<?> system = cluster.system(N1);
      var partitions = cluster.node(N1).cluster().partitions();
      cluster.await(partitions.create("vault").thenCompose(partitions::whenDone));
      PartitionId vault = partitions.named("vault").orElseThrow().id();

      for (var client :
          List.of(cluster.client(N1, savings(system)), clientOn(cluster, N1).forPartition(vault))) {
        var wait = client.readWhen("ann", it -> it.balance() > 0, LONG);
        awaitAWatch(system);
        done(deposit(client, "ann"));
        assertThat(done(wait).resultOrThrow().balance()).isEqualTo(100);
        await().atMost(PATIENCE).until(() -> bytesOfWaits(system) == 0);
      }
    }
  }

  private static NamedApplication<Command, String, Result> savings(ActorSystem<?> system) {
    return NamedApplication.of("savings", 2, Wallet.application(system));
  }

  @Test
  void projection_runs_whileStreamsHaveAllTheirPlaces() {
    try (TestCluster cluster =
        TestCluster.builderPerSystem(Wallet::application)
            .settings("raft-actors.node.partitions = 1, raft-actors.partition.log-readers = 2")
            .nodes(1)
            .timeout(PATIENCE)
            .start()) {
      ActorSystem<?> system = cluster.system(N1);
      var log = cluster.node(N1).streams(Wallet.application(system)).fromStart(new PartitionId(1));
      CompletableFuture<Throwable> refusal = new CompletableFuture<>();
      for (int i = 0; i < 3; i++) {
        var unused = log.run(system).whenComplete((end, failure) -> refusal.complete(failure));
      }
      assertThat(done(refusal)).isInstanceOf(TooManyReadersException.class);

      CompletableFuture<Command> projected = new CompletableFuture<>();
      RaftProjection.of(
              "report",
              clientOn(cluster, N1),
              new Offsets(),
              (none, entries) -> projected.complete(entries.get(0).commands().get(0)))
          .runOn(cluster.node(N1));
      done(deposit(clientOn(cluster, N1), "ann"));

      assertThat(done(projected)).isEqualTo(new Deposit("ann", 100));
    }
  }

  private static final class Offsets implements OffsetStore<String> {
    private String offset = "";

    @Override
    public synchronized String load(String projection) {
      return offset;
    }

    @Override
    public synchronized boolean commit(
        String projection, String expected, String next, Work<String> work) throws Exception {
      if (!offset.equals(expected)) {
        return false;
      }
      work.run("no transaction");
      offset = next;
      return true;
    }
  }
}
