package org.raftactors.cluster.rows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.internal.actor.machine.applying.WriteBehind;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.internal.simulation.SimulatedStore;

/**
 * Calls the adapter of a {@code DiskMachine} as a replica does. It draws whether the changes of a
 * batch must leave the heap early, and whether they may stay there after the batch.
 */
final class DrivenReplica implements Post.Context {

  static final KeySpace KEYS = new KeySpace(1);
  static final KeyRange ALL = new KeyRange(KEYS, 0, -1);

  private static final ReplicaId SELF = new ReplicaId(1);
  private static final ReplicaSpec SPEC =
      new ReplicaSpec("simulation", new PartitionId(1), SELF, List.of(SELF));

  /** A command or a query. */
  interface Request extends Function<DiskState, Object> {}

  private record Runner() implements DiskMachine<Request, Request, Object> {
    @Override
    public Object apply(ApplyContext context, Request command, DiskState state) {
      return command.apply(state);
    }

    @Override
    public Object query(Request query, DiskState state) {
      return query.apply(state);
    }
  }

  private record Snapshot(long index, long term, InputStream state) implements SnapshotReader {}

  private final RandomGenerator random;
  private final SimulatedStore<Request, Request, Object> store;
  private StateMachineFactory<Request, Request, Object> factory;
  private StateMachine<Request, Request, Object> machine;
  private @Nullable Post post;
  private Runnable writeWaiting = () -> {};
  private KeyRange range = ALL;
  private long index;
  private long nanos;
  private boolean hasSpilled;
  private LongSupplier millis = () -> index;

  DrivenReplica(RandomGenerator random) {
    this(random, new SimulatedStore<>(new Runner(), random.nextLong()));
  }

  /**
   * Makes a replica of {@code StateStore.recording}, whose entries get their times from a clock.
   */
  DrivenReplica(RandomGenerator random, LongSupplier millis) {
    this(random, new SimulatedStore.Recording<>(new Runner()).apply(random.nextLong()));
    this.millis = millis;
  }

  private DrivenReplica(RandomGenerator random, SimulatedStore<Request, Request, Object> store) {
    this.random = random;
    this.store = store;
    this.factory = store.start(() -> nanos);
    this.machine = factory.create(this);
  }

  StateMachine<Request, Request, Object> machine() {
    return machine;
  }

  Post post() {
    return Objects.requireNonNull(post);
  }

  long index() {
    return index;
  }

  /** Tells whether rows were told to leave the heap early since the last call. */
  boolean takeSpill() {
    boolean spilled = hasSpilled;
    hasSpilled = false;
    return spilled;
  }

  void own(KeyRange keys) {
    range = keys;
    machine.onKeyRange(keys);
  }

  /** Applies the commands as one entry, and leaves the batch open. */
  List<Object> apply(List<Request> commands) {
    index++;
    List<Object> results = new ArrayList<>();
    for (Request command : commands) {
      store.mend(); // It wakes the store's other replica, which then writes within this entry.
      store.tick();
      results.add(machine.apply(new Context(results.size(), commands.size()), command));
    }
    return results;
  }

  /** Returns the context of an entry with a packet. */
  ApplyContext nextEntry() {
    index++;
    return new Context(0, 1);
  }

  static byte[] digestOf(long index) {
    return PlainCodecs.TEXT.encode("digest " + index);
  }

  void endBatch() {
    machine.endBatch(index, digestOf(index));
  }

  /** Lets the timers of the replica and of the store do their work, between two batches. */
  void idle() {
    writeWaiting.run();
    nanos += random.nextLong(20_000_000_000L);
    store.tick();
  }

  /** Starts a new process, which continues from the index of the stored rows. */
  void restart(boolean crashes) throws Exception {
    if (crashes) {
      store.crash();
    } else {
      machine.close();
      store.stop();
    }
    writeWaiting = () -> {};
    factory = store.start(() -> nanos);
    machine = factory.create(this);
    index = machine.durableIndex();
  }

  static byte[] bytesOf(SnapshotView view) throws IOException {
    try (view) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      view.writeTo(bytes);
      return bytes.toByteArray();
    }
  }

  void restore(byte[] snapshot) throws IOException {
    machine.restore(new Snapshot(++index, 1, new ByteArrayInputStream(snapshot)));
  }

  /** Ends the batch with a split, and returns the child's first snapshot. */
  byte[] split(KeyRange kept, KeyRange moving) throws Exception {
    index++;
    StateMachine<Request, Request, Object> child = machine.split(moving);
    own(kept);
    endBatch();
    byte[] seed = bytesOf(child.snapshot());
    child.close();
    return seed;
  }

  /** Ends the batch with a merge that gives the replica all keys. */
  void merge(byte[] snapshot, KeyRange keys) throws Exception {
    ReplicaContext survivor = ReplicaContext.of(SPEC, KEYS);
    var source = factory.createTemporary(survivor, new PartitionId(2)).orElseThrow();
    source.restore(new Snapshot(++index, 1, new ByteArrayInputStream(snapshot)));
    machine.merge(source, keys);
    source.close();
    own(ALL);
    endBatch();
  }

  @Override
  public ReplicaSpec spec() {
    return SPEC;
  }

  @Override
  public KeySpace keySpace() {
    return KEYS;
  }

  @Override
  public void restart(Throwable cause) {
    throw new AssertionError("the replica is restarted without a fault", cause);
  }

  @Override
  public Codec<?> commands() {
    return PlainCodecs.TEXT;
  }

  @Override
  public void attach(Post made, Recorder recorder) {
    post = made;
  }

  private final class Context implements BatchContext, WriteBehind {
    private final int place;
    private final int commands;

    Context(int place, int commands) {
      this.place = place;
      this.commands = commands;
    }

    @Override
    public long index() {
      return index;
    }

    @Override
    public long term() {
      return 1;
    }

    @Override
    public boolean owns(String key) {
      return range.contains(key);
    }

    @Override
    public Instant timestamp() {
      return Instant.ofEpochMilli(millis.getAsLong());
    }

    @Override
    public RandomGenerator random() {
      return new SplittableRandom(index);
    }

    @Override
    public int placeInEntry() {
      return place;
    }

    @Override
    public int commandsInEntry() {
      return commands;
    }

    @Override
    public boolean holds(long bytes) {
      boolean holds = random.nextInt(6) > 0;
      hasSpilled |= !holds;
      return holds;
    }

    @Override
    public WriteBehind writeBehind() {
      return this;
    }

    @Override
    public boolean mayWait(long bytes, Runnable write) {
      writeWaiting = write;
      return random.nextInt(4) > 0;
    }

    @Override
    public void written() {
      writeWaiting = () -> {};
    }
  }
}
