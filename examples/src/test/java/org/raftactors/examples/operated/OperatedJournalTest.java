package org.raftactors.examples.operated;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.operated.Systems.ask;
import static org.raftactors.examples.operated.Systems.await;
import static org.raftactors.fixtures.Await.done;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.operations.archive.Pointer;
import org.raftactors.examples.embedding.Counters;
import org.raftactors.internal.commands.backup.BackupArchive;
import org.raftactors.internal.commands.backup.BackupName;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.testkit.internal.ports.FreePorts;

/** A node and a client of the journal, through a recovery and a restore. */
@Tag("release")
@Tag("nodes")
class OperatedJournalTest {

  @TempDir private Path directory = Path.of("");
  private final Systems systems = new Systems();
  private final List<Integer> ports = FreePorts.find(3);
  private final int ofNode = ports.get(1);
  private final int ofClient = ports.get(2);

  @AfterEach
  void stop() {
    systems.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"alone", "beside"})
  void journal_isWatchedRecoveredAndRestored_bySettingsAndCommands(String mode) throws Exception {
    ActorSystem<Void> client = startClient(mode);
    assertThat(ask(ofClient, "GET /health/live")).startsWith("200");
    assertThat(ask(ofClient, "GET /health/ready")).startsWith("503").contains("no node");
    assertThat(ask(ofClient, "GET /raft/backup")).startsWith("404").contains("ask a node");

    ActorSystem<Void> node = startNode(mode, "first");
    awaitAnswer(ofClient, "GET /health/ready", "200");
    assertThat(add(node, "apple")).isEqualTo("apple");
    assertThat(add(client, "fig")).isEqualTo("apple fig");
    for (int port : List.of(ofNode, ofClient)) {
      assertThat(ask(port, "GET /metrics"))
          .containsPattern("raft_journal_events_written_total\\{node=\"(n1|127.0.0.1:\\d+)\"} 1");
    }
    assertThat(admin("status")).startsWith("n1 at ");
    Path backup = awaitBackupAfter(Instant.now());
    assertThat(add(node, "pear")).isEqualTo("apple fig pear");
    Systems.stop(node);

    Path settings = Files.writeString(directory.resolve("node.conf"), settings(mode, "first"));
    admin(
        "recover",
        "--data-dir",
        directory.resolve("first"),
        "--lost",
        "none",
        "--config",
        settings);
    node = startNode(mode, "first");
    assertThat(add(node, "plum")).isEqualTo("apple fig pear plum");
    awaitAnswer(ofClient, "GET /health/live", "503");
    Systems.stop(node);

    admin("restore", "--from", backup, "--data-dir", directory.resolve("second"));
    assertThat(add(startNode(mode, "second"), "lime")).isEqualTo("apple fig lime");
  }

  @Test
  void restorePoint_isStored_onDemandAndAtTheStop() throws Exception {
    Path archive = Files.createDirectories(directory.resolve("archive"));
    Files.createDirectories(directory.resolve("backups"));
    ActorSystem<Void> node =
        systems.start(
            settings("alone", "first")
                + "raft-actors.log-archive { directory = \"%s\", every = 5s }".formatted(archive));
    awaitAnswer(ofNode, "GET /health/ready", "200");
    String cluster = RaftNode.get(node).cluster().id().orElseThrow();

    assertThat(admin("log-archive", "point", "--new-bases")).contains("stored the restore point");
    assertThat(archive).isDirectoryContaining("glob:**.base.1.*");
    assertThat(admin("log-archive", "status", "--quick", "--from", archive, "--cluster", cluster))
        .contains("the newest restore point is");

    Instant before = Instant.now();
    assertThat(add(node, "apple")).isEqualTo("apple");
    done(CoordinatedShutdown.get(node).runAll(CoordinatedShutdown.unknownReason()));
    assertThat(Pointer.newestPoint(BackupStore.inDirectory(archive), cluster).orElseThrow())
        .isAfter(before);
  }

  private Path awaitBackupAfter(Instant time) {
    Path backups = directory.resolve("backups");
    List<BackupName> names =
        await()
            .until(
                () -> BackupArchive.list(BackupStore.inDirectory(backups)),
                found -> !found.isEmpty() && found.get(0).time().isAfter(time));
    return backups.resolve(names.get(0).toString());
  }

  private ActorSystem<Void> startNode(String mode, String folder) throws IOException {
    Files.createDirectories(directory.resolve("backups"));
    ActorSystem<Void> system = systems.start(settings(mode, folder));
    if (mode.equals("beside")) {
      var counters = RaftApplication.of(Counters.CODECS, partition -> new Counters());
      done(RaftNode.get(system).start(counters, List.of(RaftPersistence.application(system))));
    }
    awaitAnswer(ofNode, "GET /health/ready", "200");
    return system;
  }

  private String settings(String mode, String folder) {
    return """
    include required(classpath("raft-persistence.conf"))
    pekko.remote.artery.canonical.port = %1$d
    pekko.cluster.seed-nodes = ["pekko://operated@127.0.0.1:%1$d"]
    raft-actors {
      node { node-id = n1, initial-nodes = ["n1@127.0.0.1:%1$d"], bootstrap = on, partitions = 2 }
      persistence.replicated { mode = %2$s, partitions-beside = 2, deadline = 2m }
      persistence.rocksdb.store.directory = "%3$s/%4$s"
      admin.server.port = %5$d
      periodic-backups { directory = "%3$s/backups", every = 2s, keep = 1000 }
    }
    """
        .formatted(ports.get(0), mode, directory, folder, ofNode);
  }

  private ActorSystem<Void> startClient(String mode) {
    return systems.start(
        """
        include required(classpath("raft-persistence-client.conf"))
        pekko.actor.provider = remote
        raft-actors.remote.nodes = ["n1@127.0.0.1:%d"]
        raft-actors.persistence.replicated { mode-of-nodes = %s, deadline = 2m }
        raft-actors.admin.server.port = %d
        """
            .formatted(ports.get(0), mode, ofClient));
  }

  private static void awaitAnswer(int port, String request, String status) {
    await().untilAsserted(() -> assertThat(ask(port, request)).startsWith(status));
  }

  private String admin(Object... arguments) throws InterruptedException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream output = new PrintStream(bytes, true, UTF_8);
    int status =
        new AdminTool("raft-admin", "RAFT_NODES", "http://127.0.0.1:" + ofNode)
            .run(Stream.of(arguments).map(String::valueOf).toList(), output, output);
    assertThat(status).as(bytes.toString(UTF_8)).isZero();
    return bytes.toString(UTF_8);
  }

  private static String add(ActorSystem<Void> system, String item) {
    CompletableFuture<String> items = new CompletableFuture<>();
    ((ExtendedActorSystem) system.classicSystem())
        .systemActorOf(Props.create(Cart.class, () -> new Cart(item, items)), item);
    return done(items);
  }

  /** Recovers the cart, adds one item, and stops. */
  private static final class Cart extends AbstractPersistentActor {
    private final String item;
    private final CompletableFuture<String> answer;
    private final StringBuilder items = new StringBuilder();

    Cart(String item, CompletableFuture<String> answer) {
      this.item = item;
      this.answer = answer;
    }

    @Override
    public String persistenceId() {
      return "cart";
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(String.class, event -> items.append(event).append(' '))
          .match(RecoveryCompleted.class, done -> getSelf().tell(item, getSelf()))
          .build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().match(String.class, event -> persist(event, this::stored)).build();
    }

    private void stored(String event) {
      answer.complete(items + event);
      getContext().stop(getSelf());
    }
  }
}
