package org.raftactors.testkit.internal.actors;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.post.OfflinePost;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Recorder;

/**
 * A {@link SimulatedStorage} without faults, for the instances that checks drive instead of a
 * replica. Each of its instances belongs to another partition.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class OfflineStorage<C, Q, R> {

  private static final byte[] NO_DIGEST = new byte[0];

  private final SimulatedStorage<C, Q, R> storage;
  private final Codecs<C, Q, R> codecs;
  private StateMachineFactory<C, Q, R> factory;
  private long partitions;

  /**
   * Starts a process over empty storage.
   *
   * @param storage that nothing else uses
   * @param codecs encode the messages that the instances send
   */
  public OfflineStorage(SimulatedStorage<C, Q, R> storage, Codecs<C, Q, R> codecs) {
    this.codecs = codecs;
    this.storage = storage;
    this.factory = storage.start(() -> 0);
  }

  /**
   * Makes the state machine of a new partition.
   *
   * @return an empty instance
   */
  public StateMachine<C, Q, R> create() {
    ReplicaId self = new ReplicaId(1);
    var spec = new ReplicaSpec("simulation", new PartitionId(++partitions), self, List.of(self));
    return open(new OfflinePost(spec, States.ALL_KEYS::space, codecs.command()));
  }

  private StateMachine<C, Q, R> open(OfflinePost context) {
    var withKeys = new ObservedContext(context, codecs, () -> {}, post -> {}, recorder -> recorder);
    return new Instance(factory.create(withKeys), context);
  }

  /** Returns the post of an instance that {@link #create} has made of a state machine on disk. */
  static Post postOf(StateMachine<?, ?, ?> machine) {
    return Objects.requireNonNull(((OfflineStorage<?, ?, ?>.Instance) machine).post);
  }

  /** Returns the recorder of such an instance. */
  static Recorder recorderOf(StateMachine<?, ?, ?> machine) {
    return Objects.requireNonNull(((OfflineStorage<?, ?, ?>.Instance) machine).recorder);
  }

  /** Makes the instance that restores the source of a merge. */
  StateMachine<C, Q, R> createTemporary(
      StateMachine<C, Q, R> survivor, StateMachine<C, Q, R> source) {
    return new Instance(
        factory
            .createTemporary(contextOf(survivor), contextOf(source).spec().partition())
            .orElseThrow(() -> new IllegalStateException("createTemporary makes no instance")),
        null);
  }

  /** Deletes the storage of a closed instance, whose partition has been merged into another. */
  void discard(StateMachine<C, Q, R> ended) {
    factory.discard(contextOf(ended));
  }

  /** Stops the process, whose instances are closed, and starts the next. */
  void restart() {
    storage.stop();
    factory = storage.start(() -> 0);
  }

  /** Makes the successor of a closed instance, over what that instance has stored. */
  StateMachine<C, Q, R> reopen(StateMachine<C, Q, R> closed) {
    return open(contextOf(closed));
  }

  private static OfflinePost contextOf(StateMachine<?, ?, ?> machine) {
    return Objects.requireNonNull(((OfflineStorage<?, ?, ?>.Instance) machine).context);
  }

  /** Ends the open batch before a query or a snapshot, as a replica does. */
  private final class Instance implements StateMachine<C, Q, R> {
    private final StateMachine<C, Q, R> machine;
    private final @Nullable OfflinePost context;
    private final @Nullable Post post;
    private final @Nullable Recorder recorder;
    private long openBatchUpTo;

    Instance(StateMachine<C, Q, R> machine, @Nullable OfflinePost context) {
      this.machine = machine;
      this.context = context;
      this.post = context == null ? null : context.post(); // A merge later attaches another.
      this.recorder = context == null ? null : context.recorder();
    }

    @Override
    public R apply(ApplyContext entry, C command) {
      openBatchUpTo = entry.index();
      return machine.apply(entry, command);
    }

    @Override
    public void endBatch(long index) {
      openBatchUpTo = 0;
      machine.endBatch(index, NO_DIGEST);
    }

    private StateMachine<C, Q, R> betweenBatches() {
      if (openBatchUpTo > 0) {
        endBatch(openBatchUpTo);
      }
      return machine;
    }

    @Override
    public R query(Q query) {
      return betweenBatches().query(query);
    }

    @Override
    public SnapshotView snapshot() {
      return betweenBatches().snapshot();
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
      machine.restore(in);
    }

    @Override
    public void onKeyRange(KeyRange range) {
      machine.onKeyRange(range);
    }

    @Override
    public boolean hasOwnStorage() {
      return machine.hasOwnStorage();
    }

    @Override
    public boolean isRebuildable() {
      return machine.isRebuildable();
    }

    @Override
    public boolean isDivisible() {
      return machine.isDivisible();
    }

    @Override
    public StateMachine<C, Q, R> split(KeyRange moving) {
      return new Instance(machine.split(moving), null);
    }

    @Override
    public void merge(StateMachine<C, Q, R> other, KeyRange range) {
      machine.merge(((Instance) other).machine, range);
    }

    @Override
    public void close() throws Exception {
      machine.close();
    }
  }
}
