package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.commands.post.CheckpointStore;
import org.raftactors.internal.commands.recording.ResultStore;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.MemoryDisk;
import org.raftactors.state.internal.storage.RocksSettings;
import org.raftactors.state.internal.storage.RocksStorage;
import org.raftactors.state.internal.storage.SimulatedRoom;

class ResultRowsTest {

  private record Context(ReplicaSpec spec, KeySpace keySpace, List<ResultStore> stores)
      implements ReplicaContext {
    @Override
    public void restart(Throwable cause) {
      throw new AssertionError(cause);
    }

    @Override
    public void keepResultsIn(ResultStore results) {
      stores.add(0, results);
    }
  }

  private final TestNode node = new TestNode();
  private final List<ResultStore> stores = new ArrayList<>();

  private TestReplica start(long partition) {
    return node.start(new Context(TestNode.context(partition).spec(), TestNode.KEYS, stores));
  }

  /** Ends a batch whose command has a result, but writes no row. */
  private TestReplica answer(TestReplica replica) {
    replica.apply(state -> {});
    stores.get(0).put(replica.index, new byte[] {(byte) replica.index});
    return replica.end();
  }

  @Test
  void results_areAsFarAsTheIndex_afterACrash() {
    TestReplica replica = answer(answer(start(1)));
    node.catalog.flush();
    stores.get(0).delete(1);
    answer(answer(replica));

    node.crash(1);

    assertThat(start(1).index).isEqualTo(3);
    assertThat(stores.get(0).indexes()).containsExactly(2, 3);
    assertThat(stores.get(0).get(3)).containsExactly(3);
  }

  @Test
  void waitingResults_areFoundAndAreWrittenWithTheirIndex() {
    TestReplica replica = answer(start(1));
    replica.roomToWait = Long.MAX_VALUE;
    stores.get(0).delete(1);
    answer(answer(replica));

    assertThat(addresses()).hasSize(1);
    assertThat(stores.get(0).indexes()).containsExactly(2, 3);
    assertThat(stores.get(0).get(3)).containsExactly(3);

    replica.timeOut();
    node.crash(Integer.MAX_VALUE);
    assertThat(start(1).index).isEqualTo(3);
    assertThat(stores.get(0).indexes()).containsExactly(2, 3);
  }

  @Test
  void results_areDeleted_withTheirRecordOrAtTheNextOpening() {
    for (long partition = 1; partition <= 3; partition++) {
      answer(start(partition)).close();
    }

    node.factory.discard(TestNode.context(3));
    assertThat(addresses()).hasSize(2);
    node.catalog.write(write -> write.delete(Layout.record("c|2|1"))); // as release 0.3.0 does
    node.crash(1);

    assertThat(addresses()).containsExactly("00" + "637c317c31" + "ff" + "0000000000000001");
  }

  @ParameterizedTest
  @ValueSource(ints = {50, 30_000})
  void expiryOnAFullDisk_waitsForRoom(int expiringPerBatch, @TempDir Path folder)
      throws IOException {
    Files.createFile(folder.resolve("IDENTITY"));
    AtomicLong free = new AtomicLong(1L << 40);
    var settings = new RocksSettings(folder.resolve("state"), 32 << 20, 1 << 20, 64 << 20, 0);
    try (RocksStorage storage = SimulatedRoom.storage(settings, free::get);
        Database database = storage.open()) {
      node.catalog = Catalog.open(database, () -> 0, new SplittableRandom(1));
      TestReplica replica = start(1);
      ResultStore results = stores.get(0);
      for (int index = 1; index <= 30_001; index++) {
        results.put(index, new byte[] {1});
      }
      replica.apply(state -> {}).end();
      database.flush();

      free.set(63 << 20);
      for (int index = 1; index <= 30_000; index++) {
        results.delete(index);
        if (index % expiringPerBatch == 0) {
          replica.apply(state -> {}).end();
        }
      }
      assertThat(results.indexes()).containsExactly(30_001);
      assertThat(results.get(20_000)).isNull();
      results.put(20_000, new byte[] {2});
      replica.apply(state -> {}).end();

      free.set(1L << 40);
      replica.apply(state -> {}).end().close();
      start(1);
      assertThat(stores.get(0).indexes()).containsExactly(20_000, 30_001);
      assertThat(stores.get(0).get(20_000)).containsExactly(2);
    }
  }

  private CheckpointStore checkpoints() {
    return (CheckpointStore) stores.get(0);
  }

  private TestReplica checkpoint(TestReplica replica) {
    replica.apply(state -> {});
    checkpoints().replaceCheckpoint(new byte[] {(byte) replica.index});
    return replica.end();
  }

  @Test
  void checkpoint_isAsFarAsTheIndex_afterACrash() {
    TestReplica replica = checkpoint(start(1));
    node.catalog.flush();
    checkpoint(checkpoint(replica));

    node.crash(1);

    assertThat(start(1).index).isEqualTo(2);
    assertThat(checkpoints().checkpoint()).containsExactly(2);
    assertThat(checkpoints().indexes()).isEmpty();
    assertThat(addresses())
        .as("a result, which release 0.5.0 deletes")
        .containsExactly("00" + "637c317c31" + "ff" + "0000000000000000");
  }

  @Test
  void resultsAndCheckpoint_areDeletedByARestore_withoutAnotherBatch() throws IOException {
    TestReplica replica = checkpoint(answer(start(1)));

    replica.restore(9, replica.snapshot());

    assertThat(addresses()).isEmpty();
  }

  @Test
  void checkpoint_isDeleted_whenTheRowsBeginAnew() {
    checkpoint(start(1)).close();
    node.catalog.write(write -> write.delete(Layout.record("c|1|1"))); // as a spilled batch does

    start(1).apply(state -> {}).end();

    assertThat(addresses()).isEmpty();
  }

  @Test
  void checkpoint_isOnlyDeleted_whileRoomIsShort() {
    TestReplica replica = checkpoint(start(1));
    node.disk.follow(() -> MemoryDisk.Space.SHORT);

    checkpoint(replica);

    assertThat(addresses()).isEmpty();
  }

  private List<String> addresses() {
    return node.disk.entries().headMap(Layout.recordsStart()).keySet().stream()
        .map(HexFormat.of()::formatHex)
        .toList();
  }
}
