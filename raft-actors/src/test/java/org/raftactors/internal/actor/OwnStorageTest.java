package org.raftactors.internal.actor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.actor.ExactlyOnceClient.HOUR;
import static org.raftactors.internal.actor.ExactlyOnceClient.body;
import static org.raftactors.internal.actor.ExactlyOnceClient.text;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.RejectReason;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.StoredLedger.Database;
import org.raftactors.internal.commands.snapshot.ReadOnlySnapshots;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.Id;

/** A state machine with storage of its own: without its snapshots, and with atomic batches. */
@SuppressWarnings("NullAway.Init") // each test creates its partition
class OwnStorageTest {
  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final ReplicaId TWO = new ReplicaId(2);
  private static final ReplicaId THREE = new ReplicaId(3);
  private static final Once REQUEST = new Once(5, new Id(1, 1), 7, HOUR, body("a"));
  private static final Command PART = Command.of("b".getBytes(UTF_8));
  private static final Once BATCH =
      new Once(5, new Id(2, 2), 7, HOUR, Body.listOf(List.of(PART, PART)));

  @TempDir private Path directory;
  private volatile Database database = new Database();
  private TestPartition partition;
  private ExactlyOnceClient client;

  private void create(int replicas) {
    partition =
        new TestPartition(
            kit,
            replicas,
            ExactlyOnceClient.settings(directory, 1),
            () -> new StoredLedger(database));
    client = new ExactlyOnceClient(kit, partition);
    start(ONE);
  }

  private void start(ReplicaId id) {
    partition.start(id);
    TestPartition.await(() -> database.isInUse());
  }

  @AfterEach
  void stop() {
    partition.stopAll();
  }

  /** Compacts all that is in the log, by plain commands only. */
  private void compact(ReplicaId id) {
    long last = partition.describe(partition.awaitLeader()).lastIndex();
    var probe = kit.<SnapshotResult>createTestProbe();
    TestPartition.await(
        () -> {
          partition.ref(id).tell(TakeSnapshot.upToDate(probe.ref()));
          probe.receiveMessage(TestPartition.CEILING);
          partition.commit("plain");
          return partition.events(id).stream()
              .anyMatch(event -> event.base().position().index() >= last);
        });
  }

  /** Starts one replica alone, and tells whether it has a state. */
  private boolean startsWithoutSnapshots(ReplicaId id) throws IOException {
    partition.stopAll();
    ReadOnlySnapshots files = new ReadOnlySnapshots(directory, partition.spec(id));
    for (SnapshotInfo each : files.list().usable()) {
      Files.deleteIfExists(files.file(each.name()));
    }
    partition.start(id);
    partition.awaitState(id, PartitionStatus.State.RUNNING);
    return !partition.describe(id).detail().contains("its state is lost");
  }

  @Test
  void snapshots_areNeeded_onceAnExactlyOnceEntryIsCompacted() throws IOException {
    create(1);
    compact(ONE);
    assertThat(startsWithoutSnapshots(ONE)).isTrue();

    client.send(REQUEST);
    assertThat(startsWithoutSnapshots(ONE)).isTrue();
    assertThat(text(client.send(REQUEST))).isEqualTo("LOST");

    compact(ONE);
    assertThat(startsWithoutSnapshots(ONE)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void receivedSnapshot_isNeeded_ifItHasExactlyOnceState(boolean hosted) throws IOException {
    create(3);
    database = new Database();
    start(TWO);
    if (hosted) {
      client.send(REQUEST);
    }
    compact(ONE);
    compact(TWO);
    database = new Database();
    start(THREE);
    TestPartition.await(() -> partition.describe(THREE).appliedIndex() > 0);

    assertThat(startsWithoutSnapshots(THREE)).isEqualTo(!hosted);
  }

  @Test
  void batch_isRefused_untilTheStateMachineSaysThatItStoresEntriesWhole() {
    create(1);
    client.send(REQUEST);
    TestPartition.await(
        () -> {
          ProposalResult<byte[]> result = client.offer(BATCH.encode()).get(0);
          assertThat(result).isInstanceOf(ProposalResult.Rejected.class);
          return ((ProposalResult.Rejected<byte[]>) result).reason() == RejectReason.TOO_LARGE;
        });

    partition.stop(ONE);
    database.takesBatches = true;
    partition.start(ONE);

    client.send(BATCH);
    client.awaitState(ONE, "a,b,b");
  }
}
