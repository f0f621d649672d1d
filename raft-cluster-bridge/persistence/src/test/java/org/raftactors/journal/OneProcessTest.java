package org.raftactors.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.journal.testing.JournalNodes.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.Certificates;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.JournalMachine;
import org.raftactors.journal.testing.Entity;
import org.raftactors.state.internal.store.UnrecordedRows;
import org.raftactors.testkit.internal.ports.FreePorts;

/** An application on one process, as a developer or a test runs it. */
@Tag("release")
@Tag("nodes")
class OneProcessTest {

  private static final String DEVELOPMENT = include("shop-development.conf");
  private static final String OF_THE_TEST =
      """
      pekko.cluster.seed-nodes = []
      """;

  @TempDir Path directory;
  private final int port = FreePorts.one();
  private final Deque<ActorSystem<Void>> systems = new ArrayDeque<>();

  @AfterEach
  void stop() {
    while (!systems.isEmpty()) {
      ActorSystem<Void> system = systems.pop();
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().copy().orTimeout(2, TimeUnit.MINUTES).join();
    }
  }

  @Test
  void settingsForDevelopment_keepTheEventsAcrossARestart() {
    await(new Entity(startNode(DEVELOPMENT), "a").persist("1", "2"));
    stop();

    assertThat(Entity.recover(startNode(DEVELOPMENT), "a")).containsExactly("1", "2");
  }

  @Test
  void client_writesToTheNode_withTls() {
    Certificates ca = new Certificates(directory.resolve("tls"));
    String ofNode = include("raft-persistence-tls.conf") + ca.issue("n1");
    ActorSystem<Void> server = startNode(ofNode + "\nraft-actors.node.bootstrap = on");
    ActorSystem<Void> client =
        start(
            include("raft-guest-tls.conf")
                + include("raft-persistence-client-tls.conf")
                + ca.issue("web"),
            Map.of(
                "pekko.remote.artery.canonical.port",
                0,
                "raft-actors.remote.nodes",
                List.of("n1@127.0.0.1:" + port)));
    await(new Entity(server, "a").persist("1"));

    assertThat(await(new Entity(client, "a").persist("2"))).containsExactly("1", "2");
    assertThat(client.settings().config().getString("pekko.remote.artery.transport"))
        .isEqualTo("tls-tcp");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "journal.plugin = pekko.persistence.journal.inmem",
        "journal.plugin = pekko.persistence.testkit.journal",
        "state.plugin = pekko.persistence.testkit.state"
      })
  void node_doesNotStart_withAPluginForTests(String plugin) {
    ActorSystem<Void> system = startNode(include("shop-node.conf") + "pekko.persistence." + plugin);

    assertThat(system.hasExtension(Connection.id())).isFalse();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void testThatReplacesOnlyTheJournal_isToldOfTheSnapshotStore() {
    String inMemory = "pekko.persistence.journal.plugin = pekko.persistence.journal.inmem";
    ActorSystem<Void> system = startNode(include("shop-node.conf") + inMemory);

    assertThatThrownBy(() -> Entity.recover(system, "a"))
        .hasMessageContaining("set pekko.persistence.snapshot-store.plugin = ");
    assertThat(CoordinatedShutdown.get(system).getShutdownReason()).isEmpty();
  }

  @Test
  void singleNode_keepsItsEvents_onAnyFreePort() {
    Map<String, Object> own =
        Map.of(
            "pekko.remote.artery.canonical.port",
            0,
            "raft-actors.persistence.rocksdb.store.directory",
            directory.resolve("n1").toString());
    await(new Entity(start(DEVELOPMENT, own), "a").persist("1"));
    stop();

    assertThat(Entity.recover(start(DEVELOPMENT, own), "a")).containsExactly("1");
  }

  @Test
  void ownApplication_isToldOfTheModeBeside() {
    ActorSystem<Void> system = startNode(DEVELOPMENT);
    var machines = UnrecordedRows.factory(system, new JournalMachine());

    assertThatThrownBy(
            () ->
                await(
                    RaftNode.get(system)
                        .start(RaftApplication.of(JournalMachine.CODECS, machines))))
        .hasMessageContainingAll("set that mode to beside", "new cluster");
  }

  @Test
  void leaseThatNoNodeServes_namesTheRemedy() {
    ActorSystem<Void> system =
        startNode(
            DEVELOPMENT
                + """
                raft-actors.persistence.replicated.mode = beside
                raft-actors.lease.lease-operation-timeout = 1s
                """);
    var lease = LeaseProvider.get(system).getLease("printer", "raft-actors.lease", "me");
    assertThatThrownBy(() -> await(lease.acquire()))
        .hasMessageContainingAll("node has not started", "raft-persistence.conf");

    var machines = UnrecordedRows.factory(system, new JournalMachine());
    await(RaftNode.get(system).start(RaftApplication.of(JournalMachine.CODECS, machines)));

    assertThatThrownBy(() -> await(lease.acquire()))
        .hasMessageContaining("RaftLease.application()");
  }

  @Test
  void newJournal_isRefused_whileTheOldPluginIsConfigured() throws IOException {
    Path data = Files.createDirectory(directory.resolve("journal"));
    Files.writeString(data.resolve("service.log"), "a file of the operator");
    String old = DEVELOPMENT + "jdbc-journal.slick.db.url = \"jdbc:postgresql:shop\"\n";

    assertThatThrownBy(() -> startNode(old))
        .hasStackTraceContaining("recover as new")
        .hasStackTraceContaining("jdbc-journal.class = null");
    assertThat(data.toFile().list()).containsExactly("service.log");

    await(new Entity(startNode(old + "jdbc-journal.class = null"), "a").persist("1"));
    stop();
    assertThat(Entity.recover(startNode(old), "a")).containsExactly("1");
  }

  @Test
  void memberThatBringsASecondJournal_isShutDown() {
    ActorSystem<Void> first = startNode(DEVELOPMENT);
    ActorSystem<Void> second = startNode(DEVELOPMENT, FreePorts.one(), "second");
    await(new Entity(first, "a").persist("1"));

    Cluster.get(first).manager().tell(Join.create(first.address()));
    Cluster.get(second).manager().tell(Join.create(first.address()));

    await(second.getWhenTerminated());
    assertThat(CoordinatedShutdown.get(second).getShutdownReason())
        .contains(CoordinatedShutdown.incompatibleConfigurationDetectedReason());
    assertThat(Entity.recover(first, "a")).containsExactly("1");
  }

  @Test
  void strangerWithTheRoleOfNodes_isReported() {
    ActorSystem<Void> stranger =
        start(
            include("raft-guest.conf") + "pekko.cluster.roles = [raft-node]",
            Map.of("pekko.remote.artery.canonical.port", 0));
    ActorSystem<Void> node = startNode(DEVELOPMENT);
    await(new Entity(node, "a").persist("1"));
    Cluster.get(stranger).manager().tell(Join.create(stranger.address()));
    Cluster.get(node).manager().tell(Join.create(stranger.address()));

    Supplier<List<Finding>> findings =
        () -> await(RaftNode.get(node).cluster().explain()).findings();
    Predicate<Finding> isSecond = each -> each.code().equals("second-journal");
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> findings.get().stream().anyMatch(isSecond));
    Cluster.get(node).manager().tell(new Down(stranger.address()));
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> findings.get().stream().noneMatch(isSecond));
  }

  private ActorSystem<Void> startNode(String settings) {
    return startNode(settings, port, "journal");
  }

  private ActorSystem<Void> startNode(String settings, int at, String folder) {
    return start(
        settings,
        Map.of(
            "pekko.remote.artery.canonical.port",
            at,
            "raft-actors.node.node-id",
            "n1",
            "raft-actors.node.initial-nodes",
            List.of("n1@127.0.0.1:" + at),
            "raft-actors.persistence.rocksdb.store.directory",
            directory.resolve(folder).toString()));
  }

  private ActorSystem<Void> start(String settings, Map<String, Object> fixed) {
    Config config =
        ConfigFactory.parseMap(fixed)
            .withFallback(ConfigFactory.parseString(OF_THE_TEST))
            .withFallback(ConfigFactory.parseResources("one-jvm.conf"))
            .withFallback(ConfigFactory.parseString(settings));
    systems.push(ActorSystem.create(Behaviors.empty(), "shop", ConfigFactory.load(config)));
    return systems.getFirst();
  }

  private static String include(String file) {
    return "include required(classpath(\"%s\"))%n".formatted(file);
  }
}
