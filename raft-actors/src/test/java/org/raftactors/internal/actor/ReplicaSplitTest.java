package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.actor.ReshapingCluster.CHILD;
import static org.raftactors.internal.actor.ReshapingCluster.KEPT;
import static org.raftactors.internal.actor.ReshapingCluster.MOVED;
import static org.raftactors.internal.actor.TestPartition.await;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.ReadLevel;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.WrongGeneration;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.Span;

/** A split at real replicas, with a crash behind each step. */
class ReplicaSplitTest {

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static final String STAYS = ReshapingCluster.keyIn(KEPT);
  private static final String MOVES = ReshapingCluster.keyIn(MOVED);

  /** The last thing that happens before the crash. */
  enum Step {
    APPLIED,
    SEED_BEGUN,
    SEED_DURABLE,
    CHILD_COMMITTED,
    CHILD_AHEAD_OF_PARENTS_STORAGE,
    PARENT_SAVED
  }

  static Stream<Arguments> crashes() {
    return Stream.of(Step.values())
        .flatMap(step -> Stream.of(Arguments.of(step, false), Arguments.of(step, true)));
  }

  private static ReshapingCluster filled(int size, boolean ownStorage) {
    ReshapingCluster cluster = new ReshapingCluster(kit, size, ownStorage);
    cluster.start(1);
    cluster.count(1, 1, STAYS, 1);
    cluster.count(1, 1, MOVES, 1);
    return cluster;
  }

  private static void split(ReshapingCluster cluster) {
    cluster.reshape(1, 1, 2, new Attachment.Split(1, CHILD, KEPT, MOVED, cluster.ids, List.of()));
  }

  private static void assertParted(ReshapingNode node, int movedCount) {
    assertThat(node.state(1, 2)).isEqualTo(Map.of(STAYS, 1).toString());
    assertThat(node.state(CHILD, 2)).isEqualTo(Map.of(MOVES, movedCount).toString());
  }

  private static void assertHeld(ReshapingNode node) {
    await(
        () -> {
          SnapshotResult result = node.takeSnapshot(1);
          assertThat(result).isInstanceOf(SnapshotResult.NotTaken.class);
          return result.toString().contains("not settled");
        });
  }

  private static Optional<Span> rangeOf(ReshapingNode node, long partition) throws IOException {
    return ForeignSnapshot.open("newest", node.snapshot(partition)).exactlyOnceState(0).range();
  }

  @ParameterizedTest
  @MethodSource("crashes")
  @Tag("long")
  void split_losesNoKeyAndNoRequestId_afterCrash(Step step, boolean ownStorage) throws IOException {
    crashAfter(step, filled(1, ownStorage));
  }

  static void crashAfter(Step step, ReshapingCluster cluster) throws IOException {
    try (cluster) {
      ReshapingNode node = cluster.node(1);
      Gate seed = new Gate();
      node.decidesOnSeeds = step != Step.APPLIED;
      node.machines.inView = step == Step.SEED_BEGUN ? seed : null;
      node.startsChildren = step != Step.SEED_DURABLE;
      if (step == Step.CHILD_AHEAD_OF_PARENTS_STORAGE) {
        node.machines.unflushed.add(1L);
      }
      split(cluster);
      switch (step) {
        case APPLIED -> node.awaitHeard("p1 asks");
        case SEED_BEGUN -> seed.awaitEntered();
        case SEED_DURABLE -> node.awaitHeard("p1 passed 2");
        default -> cluster.count(CHILD, 2, MOVES, 2);
      }
      if (step == Step.PARENT_SAVED) {
        cluster.settled.complete(Done.done());
        node.awaitHeard("p1 saved 2");
      }

      node.restart();

      node.awaitHeard("p1 passed 2");
      assertThat(node.replica(CHILD)).isPresent();
      assertThat(cluster.count(CHILD, 2, MOVES, 1)).isIn("1 in generation 1", "LOST");
      assertThat(cluster.count(CHILD, 2, MOVES, 2)).isIn("2 in generation 2", "LOST");
      assertParted(node, 2);
      if (!cluster.settled.isDone()) {
        assertHeld(node);
      }
      cluster.settled.complete(Done.done());
      node.awaitHeard("p1 saved 2");
      assertThat(rangeOf(node, 1)).contains(KEPT);
      assertThat(rangeOf(node, CHILD)).contains(MOVED);
    }
  }

  @Test
  void child_serves_withoutRestoringOrElectionTimeout() {
    try (ReshapingCluster cluster = filled(1, false)) {
      cluster.childrenAreLate = true;
      split(cluster);

      assertThat(cluster.count(CHILD, 2, MOVES, 1)).isEqualTo("1 in generation 1");
      assertParted(cluster.node(1), 1);
      assertThat(cluster.node(1).machines.restores).hasValue(0);
      assertThat(cluster.node(1).read(1, 1, ReadLevel.LINEARIZABLE))
          .isInstanceOf(WrongGeneration.class);
    }
  }

  @Test
  void split_waits_whileViewIsOpen() {
    try (ReshapingCluster cluster = filled(1, false)) {
      ReshapingNode node = cluster.node(1);
      Gate view = new Gate();
      node.machines.inView = view;
      node.replica(1).orElseThrow().tell(TakeSnapshot.asItIs(kit.system().ignoreRef()));
      view.awaitEntered();
      split(cluster);

      assertThat(node.heard).doesNotContain("p1 asks");
      view.open();
      assertParted(node, 1);
    }
  }

  @Test
  @DisplayName("L-11: a seed that cannot be written is tried again")
  void parent_servesAndKeepsItsLog_whileSeedCannotBeWritten() {
    try (ReshapingCluster cluster = filled(1, false)) {
      ReshapingNode node = cluster.node(1);
      node.machines.viewsFail = true;
      cluster.settled.complete(Done.done());
      split(cluster);
      await(() -> node.machines.failedViews.get() > 1);

      assertThat(node.state(1, 2)).isEqualTo(Map.of(STAYS, 1).toString());
      assertHeld(node);
      assertThat(node.heard).doesNotContain("p1 passed 2");
      node.machines.viewsFail = false;
      assertParted(node, 1);
    }
  }

  @Test
  void replica_isBlockedAtSplit_untilItsMachineIsDivisible() {
    try (ReshapingCluster cluster = filled(1, false)) {
      ReshapingNode node = cluster.node(1);
      node.machines.divisible = false;
      node.restart();
      split(cluster);

      await(() -> node.status(1).detail().contains("isDivisible() is false"));
      node.machines.divisible = true;
      node.restart();
      assertParted(node, 1);
    }
  }

  /** G1: only the first node has the child's state when it is lost. */
  @Test
  void laggingFollower_splitsByItself_whileChildIsNotSettled() {
    try (ReshapingCluster cluster = filled(3, false)) {
      cluster.node(3).crash();
      cluster.node(2).decidesOnSeeds = false;
      split(cluster);
      cluster.node(1).awaitHeard("p1 passed 2");
      tryToCompact(cluster, cluster.nodes.subList(0, 2));

      cluster.node(3).start(1);
      cluster.node(3).awaitHeard("p1 passed 2");

      assertThat(cluster.node(3).heard).contains("p1 born");
      cluster.node(1).crash();
      cluster.node(2).restart();
      assertParted(cluster.node(3), 1);
    }
  }

  /** G2: a majority of the child is without its state, while the only founder is down. */
  @Test
  void childrenWithoutSeed_electNobody_untilFounderReturns() {
    try (ReshapingCluster cluster = filled(3, false)) {
      List<ReshapingNode> seedless = cluster.nodes.subList(0, 2);
      seedless.forEach(node -> node.decidesOnSeeds = false);
      split(cluster);
      cluster.node(3).awaitHeard("p1 born");
      cluster.node(3).crash();
      cluster.node(2).start(CHILD);
      cluster.node(1).start(CHILD);
      cluster.node(2).start(2); // its election shows that the child has had time for one
      cluster.node(3).start(2);
      cluster.node(2).state(2, 1);

      assertThat(seedless).allSatisfy(node -> assertThat(node.status(CHILD).term()).isZero());
      cluster.node(3).start(1);
      seedless.forEach(node -> assertParted(node, 1));
    }
  }

  @Test
  @DisplayName("L-11: a replica without a seed gets the state from its leader")
  void child_getsItsLeadersState_whenParentPassesSplitBySnapshot() {
    try (ReshapingCluster cluster = filled(3, true)) {
      ReshapingNode late = cluster.node(3);
      late.crash();
      split(cluster);
      cluster.count(CHILD, 2, MOVES, 2);
      cluster.settled.complete(Done.done());
      List<ReshapingNode> others = cluster.nodes.subList(0, 2);
      long behindSplit =
          others.stream().mapToLong(node -> node.status(1).commitIndex()).max().orElseThrow();
      await(
          () -> {
            tryToCompact(cluster, others);
            return others.stream()
                .allMatch(node -> node.status(1).snapshots().baseIndex() >= behindSplit);
          });

      late.start(1);
      late.awaitHeard("p1 passed 2");
      late.start(CHILD);

      assertThat(late.heard).doesNotContain("p1 born");
      assertParted(late, 2);
    }
  }

  /** Adds entries without effect, and asks for snapshots. */
  private static void tryToCompact(ReshapingCluster cluster, List<ReshapingNode> nodes) {
    for (int i = 0; i < 3; i++) {
      cluster.count(1, 2, STAYS, 1);
      nodes.forEach(node -> node.takeSnapshot(1));
    }
  }
}
