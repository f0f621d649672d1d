package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.rollback.NodeNotes;
import org.raftactors.cluster.internal.map.rollback.NotesActor;
import org.raftactors.cluster.internal.support.settings.NodePlugins;
import org.raftactors.persistence.rocksdb.RocksDbStores;

/** The starts in which a node cannot read its store before it opens it. */
@Tag("long")
class UpgradeWaitTest {

  @TempDir Path directory;
  private RealCluster cluster;

  @BeforeEach
  void plan() {
    cluster = new RealCluster(directory, "n1", "n2");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private Path mark(String node) {
    return directory.resolve(node).resolve("LEVEL-8");
  }

  /** Leaves n1 with notes that know no level, in an actor system that still has its store. */
  private ActorSystem<Void> holdingOldData() throws IOException {
    cluster.up("n1");
    cluster.up("n2");
    cluster.awaitReady();
    cluster.down("n2");
    cluster.down("n1");
    Files.delete(mark("n1"));
    String place = "raft-actors.persistence.rocksdb.store.directory = \"%s\"";
    ActorSystem<Void> holder = cluster.system("n2", place.formatted(directory.resolve("n1")));
    var loaded = new CompletableFuture<NodeNotes>();
    var saved = new CompletableFuture<Long>();
    var notes =
        NotesActor.create(
            NodePlugins.JOURNAL, NodePlugins.SNAPSHOT, loaded::complete, saved::complete);
    holder
        .systemActorOf(notes, "notes", Props.empty())
        .tell(new NotesActor.Save(withoutLevel(done(loaded))));
    done(saved);
    return holder;
  }

  private static NodeNotes withoutLevel(NodeNotes notes) {
    return new NodeNotes(
        notes.version(),
        notes.starts(),
        notes.known(),
        notes.journalsSeen(),
        notes.notBegun(),
        notes.forgotten(),
        notes.laterBegun(),
        Optional.empty());
  }

  @Test
  void node_waitsForAllNodes_afterThePreviousProcessHasClosedTheStore() throws IOException {
    ActorSystem<Void> previous = holdingOldData();
    ActorSystem<Void> system = cluster.system("n1", "pekko.actor.testkit.typed.filter-leeway = 3m");
    RealCluster.Running n1 =
        LoggingTestKit.warn("for the process before it to close the store")
            .expect(system, () -> cluster.start("n1", system));
    ActorTestKit.shutdown(previous, LONG);

    await()
        .atMost(LONG)
        .until(() -> done(n1.node().health()).toString().contains("It waits for [n2]"));
    assertThat(mark("n1")).doesNotExist();

    cluster.up("n2");
    done(n1.started());
    assertThat(mark("n1")).exists();
  }

  @Test
  void node_refuses_ifTheApplicationHasOpenedUncheckedData() throws IOException {
    ActorTestKit.shutdown(holdingOldData(), LONG);
    ActorSystem<Void> system = cluster.system("n1");
    RocksDbStores.get(system).open();

    assertThatThrownBy(() -> done(cluster.start("n1", system).started()))
        .hasMessageContaining("Start the node before such actors");
    assertThat(mark("n1")).doesNotExist();
  }

  @Test
  void nodeThatNoClusterHasAdmitted_leavesNoMark() {
    String join = "raft-actors.node { join = on, join-timeout = 1s }";
    assertThatThrownBy(() -> done(cluster.up("n2", join, cluster.nodes(List.of("n1"))).started()))
        .hasMessageContaining("join-timeout");
    assertThat(directory.resolve("n2").resolve("CURRENT")).exists();
    assertThat(mark("n2")).doesNotExist();
  }
}
