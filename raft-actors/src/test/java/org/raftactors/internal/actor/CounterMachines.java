package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.StorageFailure;

/**
 * Makes the {@link Counters} of one node, in memory or with storage of their own, and watches them.
 */
final class CounterMachines implements StateMachineFactory<String, String, String> {

  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  private record Stored(long index, byte[] digest, Map<String, Long> counts) {}

  private static final byte[] NO_DIGEST = new byte[0];

  /** Stands for the partition of an instance that has no storage. */
  private static final long TEMPORARY = -1;

  static final long BYTES_PER_KEY = 100;

  private final boolean ownStorage;
  private final Map<Long, Stored> disk = new ConcurrentHashMap<>();

  final AtomicInteger open = new AtomicInteger();
  final AtomicInteger restores = new AtomicInteger();
  final AtomicInteger failedViews = new AtomicInteger();

  /** Partitions whose storage stays as it is. */
  final Set<Long> unflushed = ConcurrentHashMap.newKeySet();

  /** Names of the methods whose next call throws a failure of storage. */
  final Set<String> failsOnce = ConcurrentHashMap.newKeySet();

  final List<ReplicaContext> contexts = new CopyOnWriteArrayList<>();
  final List<KeyRange> merged = new CopyOnWriteArrayList<>();

  /** The last range that each partition was told. */
  final Map<Long, KeyRange> ranges = new ConcurrentHashMap<>();

  /** Gives what a state machine returns of its stored digest. By default it keeps none. */
  volatile UnaryOperator<byte[]> readDigest = stored -> NO_DIGEST;

  volatile boolean rebuildable;
  volatile boolean opens = true;
  volatile boolean writes = true;
  volatile boolean divisible = true;
  volatile boolean makesTemporary = true;
  volatile boolean viewsFail;
  volatile @Nullable Gate inView;

  CounterMachines(boolean ownStorage) {
    this.ownStorage = ownStorage;
  }

  /** Wraps the failure, as an application may do. */
  private void mayFail(String call) {
    if (failsOnce.remove(call)) {
      throw new IllegalStateException(new StorageFailure(call + " fails, says the test"));
    }
  }

  /** The context of the last instance that was asked for. */
  ReplicaContext context(long partition) {
    return contexts.stream()
        .filter(each -> each.spec().partition().value() == partition)
        .reduce((earlier, later) -> later)
        .orElseThrow();
  }

  @Override
  public void discard(ReplicaContext replica) {
    mayFail("discard");
    disk.remove(replica.spec().partition().value());
  }

  @Override
  public StateMachine<String, String, String> create(ReplicaContext replica) {
    contexts.add(replica);
    mayFail("create");
    if (!opens) {
      throw new StorageFailure("the storage is closed");
    }
    return create(replica.spec().partition());
  }

  @Override
  public StateMachine<String, String, String> create(PartitionId partition) {
    Machine machine = new Machine(partition.value(), new Counters());
    machine.state.counts.putAll(machine.stored().counts());
    return machine;
  }

  @Override
  public Optional<StateMachine<String, String, String>> createTemporary(PartitionId source) {
    mayFail("createTemporary");
    return ownStorage && makesTemporary
        ? Optional.of(new Machine(TEMPORARY, new Counters()))
        : Optional.empty();
  }

  private final class Machine implements StateMachine<String, String, String> {
    private final long partition;
    private final Counters state;
    private volatile boolean viewed;
    private volatile boolean closed;

    Machine(long partition, Counters state) {
      this.partition = partition;
      this.state = state;
      open.incrementAndGet();
    }

    Stored stored() {
      return disk.getOrDefault(partition, new Stored(0, NO_DIGEST, Map.of()));
    }

    @Override
    public String apply(ApplyContext context, String key) {
      assertThat(closed || (ownStorage && partition == TEMPORARY)).isFalse();
      mayFail("apply");
      return state.apply(context, key);
    }

    @Override
    public String query(String all) {
      mayFail("query");
      return state.query(all);
    }

    @Override
    public void endBatch(long index, byte[] digest) {
      mayFail("endBatch");
      if (!writes) {
        throw new StorageFailure("the storage is read-only");
      }
      if (ownStorage && partition != TEMPORARY && !unflushed.contains(partition)) {
        disk.put(partition, new Stored(index, digest, Map.copyOf(state.counts)));
      }
    }

    @Override
    public long durableIndex() {
      return stored().index();
    }

    @Override
    public byte[] durableDigest() {
      return readDigest.apply(stored().digest());
    }

    @Override
    public boolean hasOwnStorage() {
      return ownStorage;
    }

    @Override
    public boolean isDivisible() {
      return divisible;
    }

    @Override
    public Machine split(KeyRange moving) {
      assertThat(viewed).isFalse();
      mayFail("split");
      return new Machine(TEMPORARY, state.split(moving));
    }

    @Override
    public boolean isRebuildable() {
      return rebuildable;
    }

    @Override
    public long storedBytes() {
      mayFail("storedBytes");
      return stored().counts().size() * BYTES_PER_KEY;
    }

    @Override
    public void onKeyRange(KeyRange range) {
      mayFail("onKeyRange");
      mayFail("onKeyRange of p" + partition);
      ranges.put(partition, range);
    }

    @Override
    public void merge(StateMachine<String, String, String> other, KeyRange range) {
      mayFail("merge");
      merged.add(range);
      merge(other);
    }

    @Override
    public void merge(StateMachine<String, String, String> other) {
      Machine source = (Machine) other;
      assertThat(viewed || source.closed).isFalse();
      assertThat(state.counts.keySet()).noneMatch(source.state.counts::containsKey);
      state.merge(source.state);
    }

    @Override
    public SnapshotView snapshot() {
      String ofWhat = partition == TEMPORARY ? " of a seed" : "";
      mayFail("snapshot" + ofWhat);
      SnapshotView view = state.snapshot();
      viewed = true;
      return new SnapshotView() {
        @Override
        public void writeTo(OutputStream out) throws IOException {
          Gate.pass(inView);
          if (viewsFail) {
            failedViews.incrementAndGet();
            throw new IOException("the disk is full, says the test");
          }
          mayFail("writeTo" + ofWhat);
          view.writeTo(out);
        }

        @Override
        public void close() {
          viewed = false;
        }
      };
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
      mayFail("restore");
      restores.incrementAndGet();
      state.restore(in);
      endBatch(in.index(), NO_DIGEST);
    }

    @Override
    public void close() {
      closed = true;
      open.decrementAndGet();
    }
  }
}
