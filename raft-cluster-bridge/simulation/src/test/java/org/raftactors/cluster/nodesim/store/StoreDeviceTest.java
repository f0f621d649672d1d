package org.raftactors.cluster.nodesim.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.cluster.nodesim.store.StoreUser.OK;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.internal.RocksDbWriteHints;

/** The faults that only the model has, and what judges see of them. */
class StoreDeviceTest {

  @TempDir Path directory;
  private final StoreUnderTest.Model model = new StoreUnderTest.Model();
  private final StoreDevice device = model.device;
  private final List<Long> durable = new CopyOnWriteArrayList<>();

  @BeforeEach
  void observe() {
    device.onDurable(batch -> durable.add(batch.number()));
  }

  /** Starts a further process, which also shows that the lock is free. */
  private void assertFound(String events, boolean mayLackItsEnd) {
    try (StoreUser next = model.user(directory)) {
      assertThat(next.open().mayLackItsEnd()).isEqualTo(mayLackItsEnd);
      assertThat(next.recover("a")).isEqualTo(events);
    }
  }

  private void cutDuringTheSecondWrite(LastBatch fate) {
    try (StoreUser user = model.user(directory)) {
      user.write("a", "w", 1, "x");
      assertThat(device.isWriteInFlight()).isFalse();
      device.hang();
      var unused = user.send("a", "w", 2, "y");
      await().atMost(LONG).until(device::isWriteInFlight);

      assertThat(device.powerCut(fate)).isEmpty();
      device.resume();
      assertThat(device.isWriteInFlight()).isFalse();
    }
  }

  @Test
  void powerCut_canKeepTheBatchInFlight() {
    cutDuringTheSecondWrite(LastBatch.WHOLE);

    assertFound("[1=x, 2=y] up to 2", false);
    assertThat(durable).containsExactly(1L, 2L);
  }

  @Test
  void powerCut_canDropTheBatchInFlight() {
    cutDuringTheSecondWrite(LastBatch.ABSENT);

    assertFound("[1=x] up to 1", false);
    assertThat(durable).containsExactly(1L);
  }

  @Test
  void powerCut_tearsOnlyTheBatchInFlight() {
    cutDuringTheSecondWrite(LastBatch.UNREADABLE);

    assertFound("[1=x] up to 1", true);
  }

  @Test
  void powerCut_canTearAnAcknowledgedBatch() {
    try (StoreUser user = model.user(directory)) {
      user.write("a", "w", 1, "x");
      assertThat(user.write("a", "w", 2, "y")).isEqualTo(OK);

      List<Batch> lost = device.powerCut(LastBatch.UNREADABLE);

      assertThat(lost).map(Batch::number).containsExactly(user.batch());
      assertThat(lost.get(0).contents().events("a")).hasSize(2);
      assertThat(model.stores.lastBatch(directory).orElseThrow().contents().events("a")).hasSize(1);
    }
    assertFound("[1=x] up to 1", true);
  }

  @Test
  void powerCut_sparesABatchThatTheMarkCovers() {
    try (StoreUser user = model.user(directory)) {
      user.write("a", "w", 1, StoreUser.hinted("vote", RocksDbWriteHints.MARKED));

      assertThat(device.powerCut(LastBatch.UNREADABLE)).isEmpty();
    }
    assertFound("[1=vote] up to 1", false);
  }

  @Test
  void brokenDisk_keepsTheStoreClosed_untilItIsRepaired() {
    try (StoreUser user = model.user(directory)) {
      RocksDbStore store = user.open();
      device.fail();

      assertThat(user.write("a", "w", 1, "x")).isEqualTo("WRITE_FAILED");
      await().atMost(LONG).until(() -> store.whyUnavailable().orElseThrow().reason() == Reason.IO);
      device.repair();

      await().atMost(LONG).until(() -> store.whyUnavailable().isEmpty());
      assertThat(user.write("b", "w", 1, "y")).isEqualTo(OK);
    }
  }

  @Test
  void tornFile_keepsItsPreviousValue() throws IOException {
    SlotFile file = new SlotFile(directory.resolve("value"), Integer.BYTES);
    file.write(ByteBuffer.allocate(Integer.BYTES).putInt(1));
    file.write(ByteBuffer.allocate(Integer.BYTES).putInt(2));
    file.close();
    assertThat(Objects.requireNonNull(file.read()).getInt()).isEqualTo(2);

    byte[] bytes = Files.readAllBytes(file.path());
    bytes[bytes.length - 1]++;
    Files.write(file.path(), bytes);

    assertThat(Objects.requireNonNull(file.read()).getInt()).isEqualTo(1);
  }
}
