package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.actor.ReshapingCluster.SECOND;
import static org.raftactors.internal.actor.TestPartition.await;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.fixtures.InMemorySnapshots;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.reshape.SourceStaged;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.snapshot.SnapshotStore;

/** A merge at real replicas, with a crash behind each step. */
@Tag("long")
class ReplicaMergeTest {

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static final String OWN = ReshapingCluster.keyIn(ReshapingCluster.KEPT);
  private static final String TAKEN = ReshapingCluster.keyIn(SECOND);
  private static final MergeSource SOURCE = new MergeSource(new PartitionId(2), 2);

  /** The last thing that happens before the crash. */
  enum Step {
    SEALED,
    STAGED,
    ABSORBED,
    ABSORBED_AND_FILE_LOST,
    SAVED,
    SAVED_AHEAD_OF_STORAGE
  }

  static Stream<Arguments> crashes() {
    return Stream.of(Step.values())
        .flatMap(step -> Stream.of(Arguments.of(step, false), Arguments.of(step, true)));
  }

  private static ReshapingCluster filled(int size, boolean ownStorage) {
    ReshapingCluster cluster = new ReshapingCluster(kit, size, ownStorage);
    cluster.start(1);
    cluster.start(2);
    cluster.count(1, 1, OWN, 1);
    cluster.count(2, 1, TAKEN, 1);
    return cluster;
  }

  private static void seal(ReshapingCluster cluster) {
    cluster.reshape(2, 1, 2, new Attachment.Seal(1, 1));
  }

  private static void absorb(ReshapingCluster cluster) {
    cluster.reshape(1, 1, 3, new Attachment.Absorb(1, 2, 2, SECOND, 0));
  }

  private static void assertMerged(ReshapingCluster cluster, ReshapingNode node) {
    assertThat(cluster.count(1, 3, TAKEN, 1)).isIn("1 in generation 1", "LOST");
    assertThat(cluster.count(1, 3, TAKEN, 2)).isIn("2 in generation 3", "LOST");
    assertThat(node.state(1, 3)).isEqualTo(new TreeMap<>(Map.of(OWN, 1, TAKEN, 2)).toString());
  }

  @ParameterizedTest
  @MethodSource("crashes")
  void merge_losesNoKeyAndNoRequestId_afterCrash(Step step, boolean ownStorage) throws IOException {
    crashAfter(step, filled(1, ownStorage));
  }

  static void crashAfter(Step step, ReshapingCluster cluster) throws IOException {
    try (cluster) {
      ReshapingNode node = cluster.node(1);
      node.machines.inView = step == Step.SEALED ? new Gate() : null;
      seal(cluster);
      if (step == Step.SEALED) {
        node.awaitHeard("p2 passed 2");
        node.restart();
      }
      node.awaitHeard("p2 saved 2");
      SnapshotStore.Content sealed = node.snapshot(2);
      assertThat(node.stage(SOURCE, sealed)).isEqualTo("p1 ready");
      switch (step) {
        case STAGED -> node.restart();
        case ABSORBED, ABSORBED_AND_FILE_LOST -> node.machines.inView = new Gate();
        case SAVED_AHEAD_OF_STORAGE -> node.machines.unflushed.add(1L);
        default -> {}
      }
      absorb(cluster);
      assertMerged(cluster, node);
      if (step == Step.ABSORBED_AND_FILE_LOST) {
        node.staged.clear();
        node.restart();
        await(() -> node.status(1).detail().contains("needs the state of p2"));
        node.stage(SOURCE, sealed);
      } else if (step == Step.ABSORBED) {
        node.restart();
      } else {
        node.awaitHeard("p1 saved 3");
        node.staged.clear();
        node.restart();
      }

      assertMerged(cluster, node);
      await(() -> node.status(1).snapshotGeneration() == 3);
      assertThat(ForeignSnapshot.open("newest", node.snapshot(1)).exactlyOnceState(0).range())
          .contains(new Span(2, 0, -1));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicasWithoutTheFile_getTheState_fromTheOneThatHasIt(boolean ownStorage)
      throws IOException {
    try (ReshapingCluster cluster = filled(3, ownStorage)) {
      seal(cluster);
      cluster.node(3).stage(SOURCE, cluster.node(2).snapshot(2));
      absorb(cluster);

      cluster.nodes.forEach(node -> assertMerged(cluster, node));
    }
  }

  @Test
  void survivor_refusesTheStateOfAnEarlierSeal() throws IOException {
    try (ReshapingCluster cluster = filled(1, false)) {
      ReshapingNode node = cluster.node(1);
      seal(cluster);
      SnapshotStore.Content first = node.snapshot(2);
      node.stage(SOURCE, first);
      node.replica(1).orElseThrow().tell(new SourceStaged(SOURCE, false));
      await(() -> node.machines.open.get() == 2);
      cluster.reshape(2, 2, 3, null);

      assertThat(cluster.count(2, 3, TAKEN, 2)).isEqualTo("2 in generation 3");
      assertThat(node.stage(new MergeSource(SOURCE.partition(), 4), first))
          .contains("lacks", "another one");
    }
  }

  @Test
  void survivor_asksForAnotherCopy_ifTheStagedOneIsDamaged() throws IOException {
    try (ReshapingCluster cluster = filled(1, false)) {
      ReshapingNode node = cluster.node(1);
      seal(cluster);
      SnapshotStore.Content sealed = node.snapshot(2);
      InMemorySnapshots.damage(kit.system(), node.spec(2).persistenceId());

      assertThat(node.stage(SOURCE, sealed)).startsWith("p1 lacks");
    }
  }

  @Test
  void survivorWithOwnStorage_refuses_withoutTemporaryMachine() throws IOException {
    try (ReshapingCluster cluster = filled(1, true)) {
      ReshapingNode node = cluster.node(1);
      node.machines.makesTemporary = false;
      seal(cluster);

      assertThat(node.stage(SOURCE, node.snapshot(2)))
          .contains("refuses", "StateMachineFactory.createTemporary");
    }
  }

  @Test
  void timer_firesAtTheSurvivor_ifItBecameDueBehindTheSeal() throws IOException {
    try (ReshapingCluster cluster = filled(1, false)) {
      ReshapingNode node = cluster.node(1);
      long due = System.currentTimeMillis() + ExactlyOnceClient.HOUR;
      Id id = new Id(7, 7);
      cluster.send(
          2,
          1,
          new ExactlyOnceEntry.SetTimer(
              ReshapingCluster.SPACE.position(TAKEN),
              id,
              id,
              ExactlyOnceClient.HOUR,
              due,
              0,
              ExactlyOnceClient.body(TAKEN)));
      seal(cluster);
      node.stage(SOURCE, node.snapshot(2));
      cluster.reshape(1, 1, 3, new Attachment.Absorb(1, 2, 2, SECOND, due));

      await(() -> node.state(1, 3).toString().contains(TAKEN + "=2"));
      assertThat(node.machines.restores).hasValue(1);
    }
  }
}
