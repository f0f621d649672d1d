package org.raftactors.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.journal.testing.JournalNodes.PATIENCE;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;

/** Each fault of the nodes gives a clear error or none, and loses no acknowledged event. */
@Tag("release")
@Tag("nodes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FaultsTest {

  private static final String IMPATIENT = "raft-actors.persistence.replicated.deadline = 2s\n";

  private JournalNodes three;

  @BeforeAll
  void startNodes() {
    three = JournalNodes.alone(3, "");
  }

  @AfterAll
  void stopNodes() {
    three.close();
  }

  @Test
  void writers_noticeNeitherAFailoverNorASplit() {
    int leader = three.leaderOf("writer0");
    int other = leader % 3 + 1;
    CompletableFuture<Void> faultsAreOver = new CompletableFuture<>();
    List<Entity> entities = entities(three.system(other), "writer", 8);
    entities.forEach(entity -> await(entity.persist(0)));
    var written = entities.stream().map(entity -> writeUntil(faultsAreOver, entity, 1)).toList();

    three.kill(leader);
    await(new Entity(three.system(other), "writer0").state());
    three.start(leader);
    three.awaitReady();
    var partitions = three.node(other).cluster().partitions();
    Awaitility.await()
        .atMost(PATIENCE)
        .until(
            () -> {
              await(
                  partitions.split(three.partitionOf("writer0")).thenCompose(partitions::whenDone));
              return partitions.list().stream().filter(p -> p.range().isPresent()).count() > 2;
            });
    faultsAreOver.complete(null);

    for (int i = 0; i < written.size(); i++) {
      List<Integer> expected = IntStream.range(0, await(written.get(i))).boxed().toList();
      assertThat(Entity.recover(three.system(leader), "writer" + i)).isEqualTo(expected);
    }
  }

  @Test
  void write_failsClearly_whenTheMajorityIsLost() {
    entities(three.system(1), "cart", 100).stream()
        .map(entity -> entity.persist("kept"))
        .toList()
        .forEach(JournalNodes::await);
    Entity entity = recovered(three.client(IMPATIENT), "impatient");
    var partition = three.partitionOf("impatient");

    three.kill(2);
    three.kill(3);

    assertThatThrownBy(() -> await(entity.persist("unknown")))
        .hasCauseInstanceOf(JournalException.class)
        .hasMessageContainingAll(
            "could not write 'impatient' in partition " + partition, "most nodes run");
    // Each partition is listed once its own leader or follower has noticed the loss.
    awaitFinding(three.node(1), "no-majority", found -> found.partitions().contains(partition));

    // The entities ask for their permits before the replicas do, which start only with a majority.
    three.start(1);
    var recoveries = entities(three.system(1), "cart", 100).stream().map(Entity::state).toList();
    three.start(2);
    three.start(3);

    recoveries.forEach(recovery -> assertThat(await(recovery)).containsExactly("kept"));
    assertThat(Monitor.get(three.system(1)).journal().orElseThrow().failedRequests()).isZero();
    three.awaitReady();
    assertThat(Entity.recover(three.system(2), "impatient")).isIn(List.of(), List.of("unknown"));
  }

  @Test
  void write_failsClearly_onAFullDisk() {
    try (JournalNodes one = JournalNodes.alone(1, "")) {
      await(new Entity(one.system(1), "a").persist("kept"));
      long floor = Math.min(1L << 40, one.directory(1).toFile().getUsableSpace() / 2 * 3);
      one.start(1, IMPATIENT + "raft-actors.persistence.rocksdb.store.min-free-disk = " + floor);
      awaitFinding(one.node(1), "disk-full", found -> true);
      Entity entity = recovered(one.system(1), "a");

      assertThat(await(entity.state())).containsExactly("kept");
      assertThatThrownBy(() -> await(entity.persist("refused")))
          .hasCauseInstanceOf(JournalException.class)
          .hasMessageContainingAll("could not write 'a'", "disk is nearly full");

      one.start(1);
      assertThat(await(new Entity(one.system(1), "a").persist("next")))
          .containsExactly("kept", "next");
    }
  }

  @Test
  void node_refusesAnEmptyDisk_untilABackupIsRestored(@TempDir Path folder) throws IOException {
    try (JournalNodes one = JournalNodes.alone(1, "")) {
      await(new Entity(one.system(1), "a").persist("kept"));
      Path backup = folder.resolve("journal.backup");
      try (InputStream bytes = one.node(1).backup(PATIENCE)) {
        BackupFile.write(bytes, backup);
      }

      one.wipe(1);
      one.start(1);

      await(one.system(1).getWhenTerminated());
      assertThat(CoordinatedShutdown.get(one.system(1)).getShutdownReason().orElseThrow())
          .asString()
          .contains("raft-actors.node.bootstrap");

      one.wipe(1);
      Restore.restore(backup, one.directory(1));
      one.start(1, "raft-actors.node.bootstrap = on");
      assertThat(await(new Entity(one.system(1), "a").persist("next")))
          .containsExactly("kept", "next");
    }
  }

  private static List<Entity> entities(ActorSystem<?> system, String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> new Entity(system, prefix + i)).toList();
  }

  /** Persists one number after the other, and gives the first number that it has not written. */
  private static CompletionStage<Integer> writeUntil(
      CompletableFuture<Void> end, Entity entity, int number) {
    return end.isDone()
        ? CompletableFuture.completedStage(number)
        : entity.persist(number).thenComposeAsync(state -> writeUntil(end, entity, number + 1));
  }

  // With a short deadline, a recovery may fail on a busy machine.
  private static Entity recovered(ActorSystem<?> system, String id) {
    return Awaitility.await()
        .atMost(PATIENCE)
        .until(
            () -> new Entity(system, id),
            entity -> await(entity.state().handle((state, failure) -> failure == null)));
  }

  private static void awaitFinding(RaftNode node, String code, Predicate<Finding> wanted) {
    Awaitility.await("the finding " + code)
        .atMost(PATIENCE)
        .until(
            () -> await(node.cluster().explain()).findings(),
            all -> all.stream().anyMatch(each -> each.code().equals(code) && wanted.test(each)));
  }
}
