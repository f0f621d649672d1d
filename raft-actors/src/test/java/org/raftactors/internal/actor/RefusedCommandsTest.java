package org.raftactors.internal.actor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.actor.ExactlyOnceClient.HOUR;
import static org.raftactors.internal.actor.ExactlyOnceClient.body;
import static org.raftactors.internal.actor.ExactlyOnceClient.text;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.apply.RefusedEntries;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Plain;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.LaneId;
import org.raftactors.internal.core.once.NotOwned;
import org.raftactors.internal.core.once.Refusal;
import org.raftactors.internal.support.monitoring.WriteAlarms;
import org.raftactors.internal.support.util.KeySpace;

/** A state machine refuses commands for keys that its partition does not own. */
@Tag("long")
class RefusedCommandsTest {
  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final Id ID = new Id(1, 1);
  private static final NotOwned REASON = new NotOwned(1, new KeySpace(1).position("foreign"));

  private final KeyedLedger.Storage storage = new KeyedLedger.Storage();
  private TestPartition partition;
  private ExactlyOnceClient client;

  @BeforeEach
  void start(@TempDir Path directory) {
    partition =
        new TestPartition(
            kit, 1, ExactlyOnceClient.settings(directory, 1000), () -> new KeyedLedger(storage));
    client = new ExactlyOnceClient(kit, partition);
    partition.start(ONE);
    partition.commit("a");
  }

  @AfterEach
  void stop() {
    assertThat(partition.crashes()).isEmpty();
    partition.stopAll();
  }

  private void restart() {
    partition.stop(ONE);
    partition.start(ONE);
    partition.awaitLeader();
  }

  private void snapshot() {
    TestProbe<SnapshotResult> probe = kit.createTestProbe();
    partition.ref(ONE).tell(TakeSnapshot.upToDate(probe.ref()));
    probe.expectMessageClass(SnapshotResult.Taken.class, TestPartition.CEILING);
  }

  private void assertRefused(ExactlyOnceEntry entry) {
    assertThat(Refusal.of(client.send(entry))).as("%s", entry).isEqualTo(REASON);
  }

  private static void assertRejected(Object answer) {
    assertThat(answer)
        .isInstanceOfSatisfying(
            Rejection.class,
            rejection -> {
              assertThat(rejection.cause()).isEqualTo(RejectCause.KEY_NOT_OWNED);
              assertThat(rejection.retryCanHelp()).isFalse();
              assertThat(rejection.detail())
                  .contains(HexFormat.of().toHexDigits(REASON.position()), "partition 1")
                  .doesNotContain("foreign");
            });
  }

  private List<String> streamed() {
    return LogReadersTest.commandsAt(kit, partition, ONE);
  }

  @Test
  void plainCommandAndQuery_areRejectedAndReadersOfTheLogSkipTheCommand() {
    assertRejected(partition.proposed(ONE, "foreign"));
    assertRejected(partition.read(ONE, "foreign", ReadLevel.LINEARIZABLE));
    assertThat(partition.commit("b").result()).isEqualTo("2");
    assertThat(streamed()).containsExactly("a", "b");

    restart();

    partition.commit("c");
    assertThat(streamed()).containsExactly("a", "b", "c");
  }

  @Test
  void atomicBatch_hasNoEffect_ifOneCommandIsRefused() {
    Body batch =
        Body.listOf(
            Stream.of("x", "foreign", "y").map(text -> Command.of(text.getBytes(UTF_8))).toList());

    assertRefused(new Plain(5, batch));

    partition.commit("b");
    assertThat(storage.rows).containsExactly("a", "b");
    assertThat(streamed()).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void retry_getsTheSameRefusal_whenTheReplicaRestarts(boolean withSnapshot) {
    LaneId lane = client.open();
    client.send(new Prepare(5, ID, HOUR, HOUR, body("foreign")));
    List<ExactlyOnceEntry> requests =
        List.of(
            new Once(5, ID, 7, HOUR, body("foreign")),
            new Numbered(5, lane, 1, 0, 0, body("foreign")),
            new Decide(5, ID, true, Body.NONE));
    requests.forEach(this::assertRefused);
    assertThat(text(client.send(new Numbered(5, lane, 2, 1, 0, body("b"))))).isEqualTo("2");
    long refused = WriteAlarms.get(kit.system()).refusedEntries();
    requests.forEach(this::assertRefused);
    if (withSnapshot) {
      snapshot();
    }

    restart();

    requests.forEach(this::assertRefused);
    assertThat(WriteAlarms.get(kit.system()).refusedEntries())
        .as("the state machine is not asked again")
        .isEqualTo(refused);
    assertThat(streamed()).containsExactly("a", "b");
  }

  @Test
  void restart_restoresTheSnapshot_ifTheStoredDigestCannotListAllRefusals() {
    snapshot();
    for (int i = 0; i <= RefusedEntries.MAX_ENTRIES; i++) {
      assertRefused(new Once(5, new Id(1, i), 7, HOUR, body("foreign")));
    }
    assertThat(storage.digest.length).isLessThanOrEqualTo(1024);

    restart();

    assertRefused(new Once(5, new Id(1, 0), 7, HOUR, body("foreign")));
    assertThat(storage.restored).isTrue();
  }

  @Test
  void timer_isDroppedAndCounted() {
    WriteAlarms counters = WriteAlarms.get(kit.system());
    long before = counters.refusedEntries();

    client.send(new SetTimer(5, ID, ID, HOUR, 0, 0, body("foreign")));
    client.send(new SetTimer(5, new Id(2, 2), new Id(2, 2), HOUR, 0, 1, body("b")));

    client.awaitState(ONE, "a,b");
    assertThat(counters.refusedEntries()).isEqualTo(before + 1);
    assertThat(text(client.send(new ExactlyOnceEntry.CancelTimer(5, ID, new Id(3, 3), HOUR))))
        .isEqualTo("ABSENT");
  }
}
