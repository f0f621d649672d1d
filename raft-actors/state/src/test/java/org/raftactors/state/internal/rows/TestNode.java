package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.StorageFailure;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.post.OfflinePost;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.internal.storage.MemoryDisk;

/** The adapter on a simulated disk, with a state machine whose requests are functions. */
final class TestNode implements Leases {

  /** A command or a query. */
  interface Step extends Function<DiskState, Object> {}

  static final KeySpace KEYS = new KeySpace(1);

  final MemoryDisk disk = new MemoryDisk(1);
  final List<StorageFailure> failures = new ArrayList<>();
  final DiskMachineFactory<Step, Step, Object> factory =
      new DiskMachineFactory<>(this, new Steps());
  final DiskMachineFactory<Step, Step, Object> recording =
      new DiskMachineFactory<>(this, new Steps(), true);
  private final SplittableRandom random;
  CountedDatabase database;
  Catalog catalog;
  long nanos;
  int leases;

  TestNode() {
    this(1);
  }

  TestNode(long seed) {
    random = new SplittableRandom(seed);
    database = new CountedDatabase(disk.open());
    catalog =
        Catalog.open(CachedRows.of(database, HeapShare.of(64 << 10)), () -> nanos, random.split());
  }

  /** Keeps the given number of unflushed writes, and opens the database again. */
  void crash(int kept) {
    disk.crash(kept);
    leases = 0;
    database = new CountedDatabase(disk.open());
    catalog =
        Catalog.open(CachedRows.of(database, HeapShare.of(64 << 10)), () -> nanos, random.split());
  }

  static ReplicaContext context(String cluster, long partition, int replica, KeySpace keys) {
    ReplicaId self = new ReplicaId(replica);
    return ReplicaContext.of(
        new ReplicaSpec(cluster, new PartitionId(partition), self, List.of(self)), keys);
  }

  static ReplicaContext context(long partition) {
    return context("c", partition, 1, KEYS);
  }

  TestReplica start(long partition) {
    return start(context(partition));
  }

  TestReplica start(ReplicaContext context) {
    return new TestReplica(factory.create(context));
  }

  TestReplica startRecorder(ReplicaContext context) {
    return startRecorder(context, List.of());
  }

  TestReplica startRecorder(ReplicaContext context, List<CallKind> kinds) {
    return new TestReplica(
        new DiskMachineFactory<>(this, new Steps(), true, kinds).create(context));
  }

  /** Starts a replica that can send texts as messages. */
  TestReplica startSender(long partition) {
    return start(new OfflinePost(context(partition).spec(), () -> KEYS, PlainCodecs.TEXT));
  }

  TestReplica temporary() {
    return new TestReplica(factory.createTemporary(context(1), new PartitionId(9)).orElseThrow());
  }

  /** Counts the rows in the database, whoever they belong to. */
  int rows() {
    return disk.entries().tailMap(Layout.rowsStart()).size();
  }

  int records() {
    return disk.entries().headMap(Layout.rowsStart()).size();
  }

  @Override
  public Lease acquire(ReplicaContext replica) {
    Catalog opening = catalog;
    leases++;
    return new Lease() {
      @Override
      public Catalog catalog() {
        return opening;
      }

      @Override
      public void failed(StorageFailure failure) {
        failures.add(failure);
      }

      @Override
      public void close() {
        leases--;
      }
    };
  }

  private static final class Steps implements DiskMachine<Step, Step, Object> {
    @Override
    public Object apply(ApplyContext context, Step command, DiskState state) {
      return command.apply(state);
    }

    @Override
    public Object query(Step query, DiskState state) {
      return query.apply(state);
    }
  }
}
