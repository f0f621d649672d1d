package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.get;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Leadership;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftSession;
import org.raftactors.examples.NodeConfig;
import org.raftactors.testkit.internal.ports.FreePorts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The examples of the page about elastic partitions, on one node. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StockTest {

  private static final Logger log = LoggerFactory.getLogger(StockTest.class);
  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final PartitionId P1 = new PartitionId(1);

  private final Set<ClusterPartition> worked = ConcurrentHashMap.newKeySet();
  private volatile boolean factoryFails;
  private ActorSystem<Void> system;
  private RaftNode node;
  private RaftClient<Stock.Add, String, Long> client;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    int port = FreePorts.one();
    String host = "127.0.0.1";
    Config config =
        new NodeConfig("n1", host, port, host, List.of("n1@" + host + ":" + port), directory, 1)
            .load(Map.of());
    system = ActorSystem.create(Behaviors.empty(), "stock", config);
    node = RaftNode.get(system);

    RaftApplication<Stock.Add, String, Long> application =
        RaftApplication.of(
            Stock.CODECS,
            partition -> {
              if (factoryFails) {
                throw new IllegalStateException("no further machine");
              }
              return new Stock();
            });
    client = node.client(application);
    get(node.start(application));
    await().atMost(CEILING).until(() -> get(node.ready()));
  }

  @AfterAll
  void stop() throws Exception {
    system.terminate();
    get(system.getWhenTerminated());
  }

  @Test
  void stock_outlivesASplitAFailedMergeAndAMerge() throws Exception {
    List<String> articles = IntStream.range(0, 20).mapToObj(i -> "article-" + i).toList();
    node.leaders().run("look", this::noteRange);
    addOne(client, articles, 1);
    awaitWorkForEachRange();

    ClusterPartitions partitions = node.cluster().partitions();
    PartitionId hot = partitions.ownerOf("article-7").id();

    CompletionStage<PartitionChange> end =
        partitions
            .split(hot)
            .thenCompose(answer -> partitions.whenDone(answer, plan -> log.info("{}", plan)));

    assertThat(get(end)).isInstanceOf(PartitionChange.Done.class);
    PartitionId child = ((PartitionChange.Done) get(end)).partition();
    assertThat(articles.stream().map(node::partitionFor)).containsOnly(P1, child);
    addOne(client, articles, 2);
    awaitWorkForEachRange();

    factoryFails = true;
    PartitionChange failed = endOf(partitions.merge(P1, child));
    factoryFails = false;
    assertThat(failed).isInstanceOf(PartitionChange.GivenUp.class);
    addOne(client, articles, 3);

    assertThat(endOf(partitions.merge(child, P1))).isEqualTo(new PartitionChange.Done(P1));
    addOne(client, articles, 4);
    awaitWorkForEachRange();
  }

  @Test
  void namedPartition_beginsEmpty_afterItWasRemoved() throws Exception {
    ClusterPartitions partitions = node.cluster().partitions();
    for (int life = 0; life < 2; life++) {
      PartitionChange created = get(partitions.create("returns"));
      PartitionId id = partitions.named("returns").orElseThrow().id();
      assertThat(created).isEqualTo(new PartitionChange.Done(id));
      addOne(client.forPartition(id), List.of("article-1"), 1);
      assertThat(endOf(partitions.remove("returns"))).isEqualTo(created);
    }
  }

  private Behavior<Void> noteRange(Leadership leadership) {
    node.cluster().partitions().get(leadership.partition()).ifPresent(worked::add);
    return worked.size() > 1 ? Behaviors.stopped() : Behaviors.empty();
  }

  /** Actors that run, and those that are done, have to begin anew. */
  private void awaitWorkForEachRange() {
    for (ClusterPartition now : node.cluster().partitions().list()) {
      await()
          .atMost(CEILING)
          .until(
              () ->
                  worked.stream()
                      .anyMatch(
                          then ->
                              then.id().equals(now.id()) && then.generation() == now.generation()));
    }
  }

  private PartitionChange endOf(CompletionStage<PartitionChange> request) throws Exception {
    return get(node.cluster().partitions().whenDone(get(request)));
  }

  private static void addOne(
      RaftClient<Stock.Add, String, Long> client, List<String> articles, long sum)
      throws Exception {
    try (RaftSession<Stock.Add, Long> session = client.renewingSession()) {
      for (var added :
          articles.stream()
              .map(each -> session.propose(each, new Stock.Add(each, 1), CEILING))
              .toList()) {
        assertThat(get(added))
            .isInstanceOfSatisfying(
                ProposalResult.Committed.class, done -> assertThat(done.result()).isEqualTo(sum));
      }
    }
  }
}
