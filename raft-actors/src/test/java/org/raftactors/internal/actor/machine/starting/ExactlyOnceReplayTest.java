package org.raftactors.internal.actor.machine.starting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.actor.ExactlyOnceClient.HOUR;
import static org.raftactors.internal.actor.ExactlyOnceClient.body;
import static org.raftactors.internal.actor.ExactlyOnceClient.text;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionStatus;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.ExactlyOnceClient;
import org.raftactors.internal.actor.StoredLedger;
import org.raftactors.internal.actor.StoredLedger.Database;
import org.raftactors.internal.actor.TestPartition;
import org.raftactors.internal.actor.TestSystem;
import org.raftactors.internal.commands.snapshot.ReadOnlySnapshots;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.LaneId;

/** The table of a state machine with storage of its own, after a restart. */
@Tag("long")
class ExactlyOnceReplayTest {
  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final Id ID = new Id(1, 1);
  private static final int KEPT_ENTRIES = 8;
  private static final Once EARLY = new Once(5, ID, 7, HOUR, body("a"));

  private volatile Database database = new Database();
  private TestPartition partition;
  private ExactlyOnceClient client;
  private ReadOnlySnapshots files;

  @BeforeEach
  void start(@TempDir Path directory) {
    partition =
        new TestPartition(
            kit,
            1,
            ExactlyOnceClient.settings(directory, KEPT_ENTRIES),
            () -> new StoredLedger(database));
    client = new ExactlyOnceClient(kit, partition);
    files = new ReadOnlySnapshots(directory, partition.spec(ONE));
    partition.start(ONE);
    client.send(EARLY);
    for (int i = 0; i < KEPT_ENTRIES; i++) {
      client.idle();
    }
  }

  @AfterEach
  void stop() {
    partition.stopAll();
  }

  private void restartWith(Database next) {
    partition.stop(ONE);
    database = next;
    partition.start(ONE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void table_isTheOneBeforeButForResultsBehindTheSnapshot(boolean withSnapshot) {
    LaneId lane = client.open();
    if (withSnapshot) {
      client.compact(ONE);
    }
    Numbered second = new Numbered(5, lane, 2, 0, 0, body("b"));
    client.send(second);
    for (int i = 0; i < 6; i++) { // more than one page
      client.send(new Prepare(i, new Id(2, 2), HOUR, HOUR, body("x".repeat(900_000))));
    }
    client.send(new Prepare(5, ID, HOUR, HOUR, body("c")));

    restartWith(database);

    assertThat(text(client.send(EARLY))).isEqualTo(withSnapshot ? "1" : "LOST");
    assertThat(text(client.send(second))).isEqualTo("LOST");
    assertThat(text(client.send(new Numbered(5, lane, 1, 0, 0, body("x"))))).isEqualTo("NEVER");
    assertThat(text(client.send(new Decide(5, ID, true, Body.NONE)))).isEqualTo("3");
    client.awaitState(ONE, "a,b,c");
  }

  @Test
  void storageBehindAllSnapshots_isRestored_whileTheLogReachesIt() {
    Database behind = database;
    restartWith(new Database());
    Once late = new Once(6, ID, 7, HOUR, body("b"));
    client.send(late);
    client.send(EARLY);
    client.compact(ONE);

    restartWith(behind);

    assertThat(text(client.send(late))).isEqualTo("2");
    client.awaitState(ONE, "a,b");
  }

  /** With an empty table it would apply copies again, and the other replicas would not. */
  @Test
  void replica_hasNoState_whenTheTableInItsSnapshotIsDamaged() throws IOException {
    client.compact(ONE);
    partition.stop(ONE);
    Path file = files.file(files.list().usable().get(0).name());
    byte[] raw = Files.readAllBytes(file);
    raw[raw.length - 100] ^= 1;
    Files.write(file, raw);

    partition.start(ONE);

    partition.awaitState(ONE, PartitionStatus.State.RUNNING);
    assertThat(partition.describe(ONE).detail()).contains("its state is lost");
  }
}
