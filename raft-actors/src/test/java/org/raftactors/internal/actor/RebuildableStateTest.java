package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.actor.ReshapingCluster.CHILD;
import static org.raftactors.internal.actor.ReshapingCluster.KEPT;
import static org.raftactors.internal.actor.ReshapingCluster.MOVED;
import static org.raftactors.internal.actor.ReshapingCluster.SECOND;
import static org.raftactors.internal.actor.ReshapingCluster.eventually;
import static org.raftactors.internal.actor.TestPartition.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotResult;
import org.raftactors.SnapshotView;
import org.raftactors.fixtures.InMemorySnapshots;
import org.raftactors.internal.actor.machine.StartLimiter;
import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.StateSize;

/** Real replicas with a state whose storage is only a cache, and may fail. */
@Tag("long")
class RebuildableStateTest {

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static final PartitionId FIRST = new PartitionId(1);
  private static final String STAYS = ReshapingCluster.keyIn(KEPT);
  private static final String MOVES = ReshapingCluster.keyIn(MOVED);
  private static final String TAKEN = ReshapingCluster.keyIn(SECOND);

  private static ReshapingCluster started(int size) {
    ReshapingCluster cluster = new ReshapingCluster(kit, size, true);
    cluster.nodes.forEach(node -> node.machines.rebuildable = true);
    cluster.start(1);
    return cluster;
  }

  private static ReshapingCluster filled(int size) {
    ReshapingCluster cluster = started(size);
    cluster.count(1, 1, STAYS, 1);
    cluster.count(1, 1, MOVES, 1);
    return cluster;
  }

  private static String once(String... keys) {
    Map<String, Integer> counts = new TreeMap<>();
    List.of(keys).forEach(key -> counts.put(key, 1));
    return counts.toString();
  }

  private static void split(ReshapingCluster cluster) {
    cluster.reshape(1, 1, 2, new Attachment.Split(1, CHILD, KEPT, MOVED, cluster.ids, List.of()));
  }

  /** Counts a key without a request id. */
  private static void propose(ReshapingCluster cluster, long generation, String key) {
    cluster.node(1).state(1, generation);
    Object result =
        cluster.ask(
            cluster.node(1).replica(1).orElseThrow(),
            replyTo ->
                Propose.of(PlainCodecs.TEXT, key, replyTo.<ProposalResult<String>>narrow())
                    .fenced(generation, replyTo));
    assertThat(result).isInstanceOf(ProposalResult.Committed.class);
  }

  private static void absorbSecond(ReshapingCluster cluster) throws IOException {
    ReshapingNode node = cluster.node(1);
    cluster.start(2);
    cluster.count(2, 1, TAKEN, 1);
    cluster.reshape(2, 1, 2, new Attachment.Seal(1, 1));
    assertThat(node.stage(new MergeSource(new PartitionId(2), 2), node.snapshot(2)))
        .isEqualTo("p1 ready");
    cluster.reshape(1, 1, 3, new Attachment.Absorb(1, 2, 2, SECOND, 0));
  }

  private static void assertRestartsOnce(ReshapingNode node, String call, Runnable cause) {
    ReplicaContext before = node.machines.context(1);
    node.machines.failsOnce.add(call);
    cause.run();
    await(() -> !node.machines.context(1).equals(before));
    assertThat(node.machines.failsOnce).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"apply", "endBatch"})
  void storageFailure_restartsTheReplica_whenThrownInCommand(String call) {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);

      assertRestartsOnce(node, call, () -> cluster.count(1, 1, TAKEN, 1));

      assertThat(node.state(1, 1)).isEqualTo(once(STAYS, MOVES, TAKEN));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot", "writeTo", "storedBytes"})
  void storageFailure_restartsTheReplica_whenThrownInSnapshot(String call) {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);
      node.state(1, 1);

      assertRestartsOnce(node, call, () -> node.takeSnapshot(1));

      assertThat(node.state(1, 1)).isEqualTo(once(STAYS, MOVES));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"split", "onKeyRange of p1", "snapshot of a seed", "writeTo of a seed"})
  void storageFailure_restartsTheReplica_whenThrownInSplit(String call) {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);

      assertRestartsOnce(node, call, () -> split(cluster));

      assertThat(node.state(1, 2)).isEqualTo(once(STAYS));
      assertThat(node.state(CHILD, 2)).isEqualTo(once(MOVES));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"createTemporary", "restore", "merge"})
  void storageFailure_refusesNoMerge(String call) throws IOException {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);
      node.machines.failsOnce.add(call);

      absorbSecond(cluster);

      assertThat(node.state(1, 3)).isEqualTo(once(STAYS, MOVES, TAKEN));
      assertThat(node.machines.failsOnce).isEmpty();
      assertThat(node.machines.merged).containsOnly(KeyRange.of(SECOND));
      assertThat(node.machines.ranges).containsEntry(1L, KeyRange.of(new Span(2, 0, -1)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "restore"})
  void storageFailure_isRetriedWithoutRestart_whenStarting(String call) throws IOException {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);
      node.snapshot(1).close();
      ReplicaContext former = node.machines.context(1);
      node.crash();
      node.machines.discard(former);
      node.machines.contexts.clear();
      node.machines.failsOnce.add(call);

      node.start(1);

      assertThat(node.state(1, 1)).isEqualTo(once(STAYS, MOVES));
      assertThat(node.machines.failsOnce).isEmpty();
      assertThat(node.machines.contexts.stream().distinct()).hasSize(1);
      assertThat(node.machines.open).hasValue(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"onKeyRange", "storedBytes"})
  void storageFailure_closesTheStateMachine_whenThrownInItsFirstCalls(String call) {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);
      node.crash();
      node.machines.failsOnce.add(call);

      node.start(1);

      assertThat(node.state(1, 1)).isEqualTo(once(STAYS, MOVES));
      assertThat(node.machines.failsOnce).isEmpty();
      assertThat(node.machines.open).hasValue(1);
    }
  }

  @Test
  void storageFailure_sendsTheReaderOnAtOnce() {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);

      assertRestartsOnce(
          node,
          "query",
          () ->
              assertThat(node.read(1, 1, ReadLevel.LINEARIZABLE))
                  .isEqualTo(
                      ReadResult.Rejected.of(RejectCause.REPLICA_RESTARTING, Duration.ZERO)));

      assertThat(node.state(1, 1)).isEqualTo(once(STAYS, MOVES));
    }
  }

  @Test
  void replica_votesAndAcknowledges_whileItsStorageCannotBeOpened() {
    try (ReshapingCluster cluster = filled(3)) {
      ReshapingNode broken = cluster.node(3);
      broken.state(1, 1);
      broken.machines.opens = false;
      broken.machines.context(1).restart(new IOException("a damaged file"));
      await(() -> broken.status(1).detail().contains("StorageFailure: the storage is closed"));
      ReplicaContext waiting = broken.machines.context(1);
      cluster.node(2).crash();
      cluster.node(1).restart();

      cluster.count(1, 1, TAKEN, 1);

      assertThat(broken.status(1).state()).isEqualTo(PartitionStatus.State.RESTORING);
      assertThat(broken.machines.open).hasValue(0);
      broken.machines.opens = true;
      assertThat(broken.state(1, 1)).isEqualTo(once(STAYS, MOVES, TAKEN));
      assertThat(broken.machines.context(1)).isEqualTo(waiting);
    }
  }

  @Test
  void replica_pausesOnlyItsStateMachine_whileEveryWriteOfItsStorageFails() {
    try (ReshapingCluster cluster = filled(3)) {
      ReshapingNode broken = cluster.node(3);
      broken.state(1, 1);
      broken.machines.writes = false;
      cluster.count(1, 1, TAKEN, 1);

      await(() -> broken.status(1).detail().contains("StorageFailure: the storage is read-only"));

      cluster.node(2).crash();
      cluster.count(1, 1, TAKEN, 2);
      broken.machines.writes = true;
      assertThat(broken.state(1, 1).toString()).contains(TAKEN + "=2");
    }
  }

  @Test
  void context_restartsOnlyItsOwnStart() {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);
      ReplicaContext first = node.machines.context(1);
      assertThat(first.spec()).isEqualTo(node.spec(1));
      assertThat(first.keySpace()).isEqualTo(ReshapingCluster.SPACE);

      first.restart(
          new StateMachineFailure(
              FailureCode.MACHINE_FAILED, "a cause that would stop the replica"));
      await(() -> !node.machines.context(1).equals(first));
      node.state(1, 1);
      ReplicaContext second = node.machines.context(1);
      first.restart(new IOException("late"));

      assertThat(node.state(1, 1)).isEqualTo(once(STAYS, MOVES));
      assertThat(node.machines.context(1)).isEqualTo(second);
    }
  }

  @Test
  void state_isDiscarded_whenAheadOfTheLog() {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);
      TestStore log = TestStore.of(node.spec(1).persistenceId());
      int events = log.events().size();
      cluster.count(1, 1, TAKEN, 1);
      node.crash();
      while (log.events().size() > events) {
        log.loseLastEvent();
      }
      node.machines.failsOnce.add("discard");

      node.start(1);

      await(() -> node.status(1).state() != PartitionStatus.State.RESTORING);
      assertThat(node.status(1).state()).isEqualTo(PartitionStatus.State.RUNNING);
      assertThat(node.state(1, 1)).isEqualTo(once(STAYS, MOVES));
      assertThat(node.machines.failsOnce).isEmpty();
    }
  }

  /**
   * Leaves a crashed node whose state has counted {@code TAKEN}, while its log has entries of an
   * earlier term at those indexes, which count {@code MOVES} twice more.
   *
   * @return the position of the state
   */
  private static LogPosition loseReplacementOfTail(ReshapingCluster cluster) {
    ReshapingNode node = cluster.node(1);
    TestStore log = TestStore.of(node.spec(1).persistenceId());
    int common = log.events().size();
    node.machines.unflushed.add(1L);
    propose(cluster, 1, MOVES);
    propose(cluster, 1, MOVES);
    node.crash();
    var replaced = log.events().subList(common, log.events().size());
    replaced.forEach(event -> log.loseLastEvent());
    node.start(1);
    propose(cluster, 1, TAKEN); // the new leader's first entry precedes it
    node.state(1, 1);
    PartitionStatus status = node.status(1);
    node.crash();
    while (log.events().size() > common) {
      log.loseLastEvent();
    }
    replaced.forEach(log::forge);
    return new LogPosition(status.commitIndex(), status.term());
  }

  /** Stores a snapshot as a leader has sent it, without the write that puts the log on it. */
  private static void receive(ReshapingCluster cluster, LogPosition position) throws IOException {
    ReplicaSpec spec = cluster.node(1).spec(1);
    SnapshotBase base = new SnapshotBase(position, Configuration.ofVoters(cluster.ids));
    try (Snapshots snapshots = Snapshots.open(kit.system(), cluster.settings, spec)) {
      snapshots.write(
          new SnapshotHeader(spec.clusterId(), FIRST, base, 0, OptionalLong.empty()),
          SnapshotView.of(new byte[0]),
          () -> false);
    }
  }

  /** A state has no digest after a restore, so only the snapshot tells its term. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void state_isDiscarded_whenTheLogHasAnotherTermAtItsIndex(boolean hasDigest) throws IOException {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);
      LogPosition applied = loseReplacementOfTail(cluster);
      if (hasDigest) {
        node.machines.readDigest = stored -> stored;
      } else {
        receive(cluster, applied);
      }

      node.start(1);

      assertThat(node.state(1, 1)).isEqualTo(new TreeMap<>(Map.of(STAYS, 1, MOVES, 3)).toString());
    }
  }

  @Test
  void stateThatIsNoCache_stopsTheReplica_whenTheLogHasAnotherTermAtItsIndex() {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);
      node.machines.readDigest = stored -> stored;
      loseReplacementOfTail(cluster);
      node.machines.rebuildable = false;

      node.start(1);

      await(() -> node.status(1).state() != PartitionStatus.State.RESTORING);
      assertThat(node.status(1).state()).isEqualTo(PartitionStatus.State.FAILED);
      assertThat(node.status(1).detail())
          .contains("claims to have applied index", "but the log has term");
    }
  }

  @Test
  void stateThatIsNoCache_stopsTheReplica_whenTheLogHasAnotherEntryOfTheSameTerm() {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);
      node.machines.rebuildable = false;
      node.machines.readDigest =
          stored -> {
            byte[] other = stored.clone();
            other[other.length - 1]++; // the hash of the last entry
            return other;
          };

      node.restart();

      await(() -> node.status(1).state() != PartitionStatus.State.RESTORING);
      assertThat(node.status(1).state()).isEqualTo(PartitionStatus.State.FAILED);
      assertThat(node.status(1).detail()).contains("but the log has another entry there");
    }
  }

  @Test
  void state_isKeptOnlyIfThisReleaseReadsItsDigest() {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);
      node.machines.failsOnce.add("discard");
      node.machines.readDigest = stored -> stored;
      node.restart();
      assertThat(node.state(1, 1)).isEqualTo(once(STAYS, MOVES));
      assertThat(node.machines.failsOnce).containsOnly("discard");

      node.machines.readDigest = stored -> new byte[] {2};
      node.restart();

      await(() -> node.status(1).state() != PartitionStatus.State.RESTORING);
      assertThat(node.machines.failsOnce).isEmpty();
      assertThat(node.state(1, 1)).isEqualTo(once(STAYS, MOVES));
    }
  }

  @Test
  void parent_servesWithoutSeedAndSplitsAgainAfterCrash() {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);
      node.decidesOnSeeds = false;
      split(cluster);
      assertThat(node.state(1, 2)).isEqualTo(once(STAYS));
      assertThat(node.machines.ranges).containsEntry(1L, KeyRange.of(KEPT));

      node.restart();

      node.awaitHeard("p1 passed 2");
      assertThat(node.heard).contains("p1 born");
      assertThat(node.state(CHILD, 2)).isEqualTo(once(MOVES));
      assertThat(node.machines.ranges).containsEntry(CHILD, KeyRange.of(MOVED));
    }
  }

  /** The damage lies after the exactly-once state, so only reading the whole snapshot finds it. */
  @Test
  void parent_keepsItsStateAfterSplit_whenItsSnapshotIsDamaged() throws IOException {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);
      for (int i = 0; i < 8; i++) {
        propose(cluster, 1, i + "k".repeat(20_000));
      }
      node.snapshot(1).close();
      split(cluster);
      node.awaitHeard("p1 born");
      Object before = node.state(1, 2);
      node.crash();
      InMemorySnapshots.damage(kit.system(), node.spec(1).persistenceId());

      node.start(1);

      await(() -> node.status(1).state() == PartitionStatus.State.RUNNING);
      assertThat(node.status(1).detail()).doesNotContain("its state is lost");
      assertThat(node.state(1, 2)).isEqualTo(before);
    }
  }

  @ParameterizedTest
  @EnumSource
  void split_losesNothing_afterCrash(ReplicaSplitTest.Step step) throws IOException {
    ReplicaSplitTest.crashAfter(step, filled(1));
  }

  @ParameterizedTest
  @EnumSource
  void merge_losesNothing_afterCrash(ReplicaMergeTest.Step step) throws IOException {
    ReshapingCluster cluster = started(1);
    cluster.start(2);
    cluster.count(1, 1, STAYS, 1);
    cluster.count(2, 1, TAKEN, 1);
    ReplicaMergeTest.crashAfter(step, cluster);
  }

  @Test
  void start_knowsItsSizeAndRange_withoutRestoringOrReadingTheLog() {
    try (ReshapingCluster cluster = started(1)) {
      ReshapingNode node = cluster.node(1);
      node.startsChildren = false;
      cluster.settled.complete(Done.done());
      propose(cluster, 1, STAYS);
      split(cluster);
      node.awaitHeard("p1 saved 2");
      propose(cluster, 2, "k".repeat(5_000));
      Monitor monitor = Monitor.get(kit.system());
      StateSize before = eventually(() -> monitor.size(FIRST));
      node.crash();
      node.machines.ranges.clear();
      StartLimiter starts = StartLimiter.get(kit.system());
      long read = starts.progress().restoredBytes();
      long readOfLog = starts.progress().readBytes();

      node.start(1);
      node.state(1, 2);

      assertThat(starts.progress().restoredBytes()).isIn(0L, read); // a new round begins with 0
      long total = starts.progress().readBytes();
      assertThat(List.of(total, total - readOfLog))
          .as("only the log's own recovery reads the long command")
          .anyMatch(bytes -> bytes >= 0 && bytes < 2 * 5_000);
      assertThat(node.machines.restores).hasValue(0);
      assertThat(node.machines.ranges).containsEntry(1L, KeyRange.of(KEPT));
      StateSize after = monitor.size(FIRST).orElseThrow();
      assertThat(after.snapshotBytes()).isPositive().isEqualTo(before.snapshotBytes());
      assertThat(after.appliedBytes()).isBetween(5_000L, 6_000L);
      assertThat(monitor.storedBytes(FIRST)).isEqualTo(2 * CounterMachines.BYTES_PER_KEY);
    }
  }

  @Test
  void requestedSnapshot_isTaken_howeverLittleWasApplied() throws IOException {
    try (ReshapingCluster cluster = filled(1)) {
      ReshapingNode node = cluster.node(1);
      propose(cluster, 1, "k".repeat(5_000));
      node.snapshot(1).close();
      propose(cluster, 1, STAYS);

      assertThat(node.takeSnapshot(1)).isInstanceOf(SnapshotResult.Taken.class);
    }
  }
}
