package org.raftactors.state.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.StorageFailure;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.monitoring.StateStoreSample.Condition;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.Echo;
import org.raftactors.state.internal.rows.DiskMachineFactory;
import org.raftactors.state.internal.rows.Lease;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.Fault;
import org.raftactors.state.internal.storage.MemoryDisk;
import org.raftactors.state.internal.storage.Storage;

class SharedDatabaseTest {

  private final StorageFailure full = Fault.FULL.failure("no room", null);
  private final StorageFailure damaged = Fault.DAMAGED.failure("bad checksum", null);
  private final StorageFailure other = new StorageFailure("hiccup");

  private final Disk disk = new Disk();
  private final Replica first = new Replica(1);
  private final Replica sleeping = new Replica(2);
  private long now;
  private Rebuilding rebuilding = Rebuilding.UNDER_WAY;
  private final SharedDatabase shared =
      new SharedDatabase(
          disk, HeapShare.of(1 << 20), () -> now, new SplittableRandom(1), () -> rebuilding);

  @Test
  void database_isNotOpened_beforeAReplicaNeedsIt() {
    shared.belongTo("cluster");
    pass(100);
    shared.reclaim();

    assertThat(shared.stop()).isCompleted();
    assertThat(disk.calls).containsExactly("close");
  }

  @Test
  void startedNodeWithoutReplicas_deletesOnlyTheRowsOfOtherClusters() throws Exception {
    write();
    assertThat(shared.stop()).isCompleted();

    assertThat(entriesAfterARunIn("cluster")).isEqualTo(1);
    assertThat(entriesAfterARunIn("recovered")).isZero();
  }

  private int entriesAfterARunIn(String cluster) {
    var next =
        new SharedDatabase(
            disk, HeapShare.of(1 << 20), () -> now, new SplittableRandom(2), () -> rebuilding);
    disk.calls.clear();
    next.maintain();
    assertThat(disk.calls).as("the calls before the node has started").isEmpty();
    next.belongTo(cluster);
    next.maintain();
    assertThat(next.stop()).isCompleted();
    return disk.rows.entries().size();
  }

  @Test
  void failure_restartsAllReplicasAndTheOpeningWaitsForTheLast() {
    Lease failing = shared.acquire(first);
    Lease asleep = shared.acquire(sleeping);
    failing.failed(other);
    failing.failed(other);
    failing.close();
    pass(9);

    assertThat(first.restarts).containsExactly(other);
    assertThat(sleeping.restarts).containsExactly(other);
    assertThatThrownBy(() -> shared.acquire(first))
        .isInstanceOf(StorageFailure.class)
        .hasMessage("hiccup. It is opened again when 1 state machines have closed");
    assertThat(disk.calls).containsExactly("open");
    assertThat(shared.sample().condition()).isEqualTo(Condition.FAILING);

    asleep.close();
    assertThat(shared.acquire(first).catalog()).isNotSameAs(asleep.catalog());
    asleep.failed(damaged);
    pass(6);
    assertThat(first.restarts).hasSize(1);
    assertThat(shared.sample().condition()).isEqualTo(Condition.HEALTHY);
    assertThat(shared.sample().failures()).isEqualTo(1);
  }

  @Test
  void leaseOfAHungCall_isRevokedAndCannotTouchTheNextOpening() throws Exception {
    var hung = new DiskMachineFactory<>(shared, new Echo()).create(sleeping);
    SnapshotView view = hung.snapshot();
    failWith(other);
    pass(10);

    Lease next = shared.acquire(first);
    assertThatThrownBy(() -> hung.endBatch(1)).isSameAs(other);
    assertThat(disk.rows.entries()).isEmpty();

    CompletableFuture<Void> closed = shared.stop();
    view.close();
    hung.close();
    assertThat(closed).isNotDone();
    next.close();
    assertThat(closed).isCompleted();
  }

  @Test
  void pause_doublesUpToItsBound() {
    disk.openingFails = full;
    for (long pause = Health.FIRST_PAUSE, i = 0; i < 12; i++) {
      disk.calls.clear();
      assertThatThrownBy(() -> shared.acquire(first)).isSameAs(full);
      now += pause - 1;
      assertThatThrownBy(() -> shared.acquire(first)).hasMessageEndingWith("again shortly");
      assertThat(disk.calls).containsExactly("open");
      now++;
      pause = Math.min(2 * pause, Health.LONGEST_PAUSE);
    }
  }

  @Test
  void fullStore_isReportedUntilThereIsRoom() {
    disk.lacksRoom = true;
    failWith(full);
    pass(100);
    assertThat(disk.calls).containsExactly("open", "open");
    assertThat(shared.sample().condition()).isEqualTo(Condition.FULL);
    assertThat(shared.sample().problem()).isEqualTo("no room");

    disk.lacksRoom = false;
    pass(1);
    assertThat(shared.sample().condition()).isEqualTo(Condition.HEALTHY);
  }

  @Test
  void damagedDatabase_isKept_untilAllReplicasHaveDurableRows() throws Exception {
    failWith(damaged);
    pass(100);
    assertThat(disk.calls).containsExactly("open", "setAside", "open");
    assertThat(shared.sample().condition()).isEqualTo(Condition.DAMAGED);

    rebuilding = Rebuilding.DEFERRED;
    pass(10);
    assertThat(shared.sample().condition()).isEqualTo(Condition.HEALTHY);
    assertThat(disk.keepsDamaged).isTrue();

    write();
    rebuilding = Rebuilding.DONE;
    pass(1);
    assertThat(disk.calls).endsWith("deleteDamaged with 0 unflushed");
  }

  @Test
  void damagedDatabase_isNotDeletedAtOnce_afterANewStart() {
    disk.keepsDamaged = true;
    rebuilding = Rebuilding.DONE;
    shared.acquire(first);
    pass(4);
    assertThat(shared.sample().condition()).isEqualTo(Condition.DAMAGED);
    assertThat(disk.keepsDamaged).isTrue();

    pass(1);
    assertThat(disk.keepsDamaged).isFalse();
  }

  @Test
  void damage_countsAlsoAfterAnotherFailure() {
    try (Lease lease = shared.acquire(first)) {
      lease.failed(other);
      lease.failed(damaged);
    }
    pass(1);

    assertThat(disk.calls).containsExactly("open", "setAside", "open");
  }

  @Test
  void database_isReplacedAtOnce_whenItCannotBeOpened() {
    disk.openingFails = damaged;
    shared.acquire(first);

    assertThat(disk.calls).containsExactly("open", "setAside", "open");
    assertThat(shared.sample().problem()).isEqualTo("bad checksum");
  }

  @Test
  void rows_areFlushedEachMinuteAndAFailedFlushRestartsTheReplicas() throws Exception {
    shared.acquire(sleeping);
    write();
    pass(59);
    assertThat(disk.rows.unflushed()).isPositive();
    pass(1);
    assertThat(disk.rows.unflushed()).isZero();

    write();
    disk.rows.failWriteAfter(0);
    pass(60);
    assertThat(sleeping.restarts).hasSize(1);
  }

  @Test
  void stop_flushesAtOnceAndClosesWithTheLastLease() throws Exception {
    Lease hanging = shared.acquire(sleeping);
    write();
    CompletableFuture<Void> closed = shared.stop();

    assertThat(disk.rows.unflushed()).isZero();
    assertThat(closed).isNotDone();
    assertThatThrownBy(() -> shared.acquire(first)).hasMessageEndingWith("is closed");
    hanging.close();
    assertThat(closed).isCompleted();
    assertThat(disk.calls).containsExactly("open", "close");
  }

  private void failWith(StorageFailure failure) {
    try (Lease lease = shared.acquire(first)) {
      lease.failed(failure);
    }
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      now += Duration.ofSeconds(1).toNanos();
      shared.maintain();
    }
  }

  /** Ends an empty batch, which writes the record of a replica. */
  private void write() throws Exception {
    StateMachine<String, String, String> machine =
        new DiskMachineFactory<>(shared, new Echo()).create(first);
    machine.endBatch(machine.durableIndex() + 1);
    machine.close();
    assertThat(disk.rows.unflushed()).isPositive();
  }

  private static final class Replica implements ReplicaContext {
    private final List<Throwable> restarts = new ArrayList<>();
    private final int partition;

    Replica(int partition) {
      this.partition = partition;
    }

    @Override
    public ReplicaSpec spec() {
      ReplicaId self = new ReplicaId(1);
      return new ReplicaSpec("cluster", new PartitionId(partition), self, List.of(self));
    }

    @Override
    public KeySpace keySpace() {
      return new KeySpace(1);
    }

    @Override
    public void restart(Throwable cause) {
      restarts.add(cause);
    }
  }

  private static final class Disk implements Storage {
    private final MemoryDisk rows = new MemoryDisk(1);
    private final List<String> calls = new ArrayList<>();
    private @Nullable StorageFailure openingFails;
    private boolean keepsDamaged;
    private boolean lacksRoom;

    @Override
    public String location() {
      return "memory";
    }

    @Override
    public boolean exists() {
      return !rows.entries().isEmpty();
    }

    @Override
    public Database open() {
      calls.add("open");
      if (openingFails != null) {
        throw openingFails;
      }
      return rows.open();
    }

    @Override
    public void setAside() {
      calls.add("setAside");
      rows.wipe();
      openingFails = null;
      keepsDamaged = true;
    }

    @Override
    public boolean keepsDamaged() {
      return keepsDamaged;
    }

    @Override
    public void deleteDamaged() {
      calls.add("deleteDamaged with " + rows.unflushed() + " unflushed");
      keepsDamaged = false;
    }

    @Override
    public boolean lacksRoom() {
      return lacksRoom;
    }

    @Override
    public void close() {
      calls.add("close");
    }
  }
}
