package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.released.LetterNode.PATIENTLY;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.Restore;
import org.raftactors.examples.recipes.Transfers;
import org.raftactors.examples.recipes.Transfers.Balance;

/** The sessions, request ids, tickets, timers and outbox of a release's heap state remain. */
@Tag("long")
class ReleasedHeapTest {

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void node_settlesThePaymentsOfARelease(String release) throws IOException {
    unpack(release);

    assertSettles(2, directory);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void newCluster_settlesThePaymentsInTheBackupOfARelease(String release) throws IOException {
    unpack(release);
    Files.move(directory.resolve("store"), directory.resolve("unused"));
    Restore.restore(directory.resolve("backup"), directory.resolve("store"));

    assertSettles(1, directory);
  }

  @Tag("release")
  @Tag("upgrades")
  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void node_settlesThePaymentsOfARelease_afterAKillDuringTheRaise(
      String release, @TempDir Path images) throws Exception {
    unpack(release);

    for (Path image :
        Raise.crashImages(directory, images, () -> new PaymentNode(directory, Raise.WATCHED))) {
      assertSettles(2, image);
    }
  }

  private static void assertSettles(int rounds, Path sample) throws IOException {
    try (PaymentNode started = new PaymentNode(sample, "")) {
      done(started.cluster().resume());
      HeapPayments payments = started.payments;
      long paid = payments.assertHoldsRounds(rounds);
      assertThat(payments.balance(HeapPayments.PAYER).inFlight()).isEqualTo(paid);

      Transfers.RELAY.run(started.node, "relay", Transfers.APPLICATION);

      PATIENTLY.until(() -> payments.balance(HeapPayments.PAYER).inFlight() == 0);
      assertThat(payments.balance(HeapPayments.PAYEE)).isEqualTo(new Balance(paid, 0));
      Raise.assertHappens(started);
    }
  }

  /** Writes the file of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded() throws IOException {
    PaymentNode.record(directory);
    Zip.pack(directory, file(System.getProperty("released.write")));
  }

  private void unpack(String release) throws IOException {
    Zip.unpack(Files.newInputStream(file(release)), directory);
  }

  private static Path file(String release) {
    return Released.file("payments-" + release + ".zip");
  }
}
