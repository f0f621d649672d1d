package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.PartitionStatus;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.shared.Alarms;
import org.raftactors.internal.commands.apply.StoredDigest;

/** Real replicas whose state machine writes different rows for the same command. */
@Tag("long")
class DifferingWritesTest {
  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static final int COMPARE_EVERY = 8;

  /** The way in which a replica comes back. */
  enum Start {
    OWN_STORAGE,
    SNAPSHOT,
    STORAGE_THAT_WAS_JUST_RESTORED
  }

  private final Map<ReplicaId, KeyedLedger.Storage> storages = new ConcurrentHashMap<>();
  private TestPartition partition;

  @BeforeEach
  void start(@TempDir Path directory) {
    partition =
        new TestPartition(
            kit,
            3,
            id -> new KeyedLedger(storage(id)),
            ExactlyOnceClient.settings(directory, 1000)
                + "raft-actors.partition.compare-state-every = "
                + COMPARE_EVERY);
    partition.ids().forEach(partition::start);
    partition.commit("a");
  }

  @AfterEach
  void stop() {
    partition.stopAll();
  }

  private KeyedLedger.Storage storage(ReplicaId id) {
    return storages.computeIfAbsent(id, any -> new KeyedLedger.Storage());
  }

  private long commitUntilCompared() {
    long index = 0;
    for (int i = 0; i < COMPARE_EVERY; i++) {
      index = partition.commit("b").token().index();
    }
    return index;
  }

  private void assertStopsAtOddCommand(ReplicaId odd) {
    storage(odd).quirk = "!";
    partition.commit("odd");
    TestPartition.await(
        () -> {
          partition.proposed(partition.awaitLeader(), "b");
          return partition.describe(odd).state() == PartitionStatus.State.FAILED;
        });

    long index = storage(odd).firstOddIndex; // After an election, the command may be there twice.
    assertThat(partition.describe(odd).detail())
        .contains("other writes than most replicas", "first entry that differs is " + index + ".");
    commitUntilCompared();
    assertThat(partition.crashes()).as("the others go on").hasSize(1);
  }

  @Test
  void oddLeader_stopsAndNamesTheEntryAndItsFollowersGoOn() {
    assertStopsAtOddCommand(partition.awaitLeader());
  }

  @ParameterizedTest
  @EnumSource
  void restartedReplica_hasTheDigestsOfTheOthersAndIsStillCompared(Start start) {
    long alarms = Alarms.of(kit.system()).stateDifferences();
    ReplicaId leader = partition.awaitLeader();
    ReplicaId odd = partition.other(leader);
    partition.proposed(leader, "foreign");
    long last = commitUntilCompared();
    TestPartition.await(() -> storage(odd).index >= last);
    TestProbe<SnapshotResult> probe = kit.createTestProbe();
    partition.ref(odd).tell(TakeSnapshot.upToDate(probe.ref()));
    probe.expectMessageClass(SnapshotResult.Taken.class, TestPartition.CEILING);
    if (start == Start.OWN_STORAGE) {
      long later = partition.commit("c").token().index();
      TestPartition.await(() -> storage(odd).index >= later);
    }
    partition.stop(odd);
    if (start == Start.SNAPSHOT) {
      storages.remove(odd);
    } else if (start == Start.STORAGE_THAT_WAS_JUST_RESTORED) {
      storage(odd).digest = new byte[0];
    }
    partition.start(odd);

    long end = commitUntilCompared();
    TestPartition.await(
        () -> storage(odd).index >= end && storage(odd).index == storage(leader).index);
    StoredDigest own = StoredDigest.decode(storage(odd).digest);
    StoredDigest other = StoredDigest.decode(storage(leader).digest);
    assertThat(own.entries()).isPresent().isEqualTo(other.entries());
    assertThat(own.writes()).isEqualTo(other.writes());
    assertThat(Alarms.of(kit.system()).stateDifferences()).isEqualTo(alarms);
    assertStopsAtOddCommand(odd);
  }
}
