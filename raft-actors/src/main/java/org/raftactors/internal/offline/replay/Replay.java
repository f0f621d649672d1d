package org.raftactors.internal.offline.replay;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.internal.actor.machine.MachineTraits;
import org.raftactors.internal.actor.machine.applying.BatchBudget;
import org.raftactors.internal.actor.machine.applying.EntryApplier;
import org.raftactors.internal.actor.machine.applying.EntryContext;
import org.raftactors.internal.commands.apply.AppliedDigest;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.post.OfflinePost;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.commands.snapshot.RestoreFailedException;
import org.raftactors.internal.commands.snapshot.ScratchSnapshot;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.codec.bounded.PayloadLimit;
import org.raftactors.internal.support.codec.bounded.Replaying;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Feeds one state machine with a snapshot and entries, outside a replica but by a replica's rules.
 * Commands get the time and the random numbers of their entry, and none is ever skipped. Belongs to
 * one thread. Each failure is a {@link ReplayException}, after which it can only be closed.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class Replay<C, Q, R> implements Closeable {

  /** The most bytes of entries in a batch. A batch that produces much ends earlier. */
  private static final StepBound BATCH_BYTES =
      new StepBound("bytes in a batch of a replay of the log", 1 << 20, 1);

  private final ReplicaSpec spec;
  private final OfflinePost context;
  private final Supplier<Optional<KeyRange>> initialRange;
  private final Codec<C> commands;
  private final @Nullable Codec<R> results;
  private final StateMachine<C, Q, R> machine;
  private final Applier applier;
  private final BatchBudget.Share batch = BatchBudget.withoutNode();
  private final long keptResultsBytes = ProcessEnvironment.ofCaller().maxHeapBytes() / 4;
  private ExactlyOnceState hosted;
  private AppliedDigest digest = AppliedDigest.empty();
  private LogPosition position = LogPosition.ZERO;
  private long timestampMillis;
  private long batchBytes;
  private boolean hasApplied;
  private boolean hasReported;
  private boolean hasRecords;

  /** The last entry of the batch that is open. */
  private @Nullable LogEntry open;

  /**
   * Makes the state machine.
   *
   * @param initialRange gives the range that the partition was created with, if it has one
   * @param results null if the results for retries are not needed
   */
  public Replay(
      OfflinePost context,
      Supplier<Optional<KeyRange>> initialRange,
      Codec<C> commands,
      @Nullable Codec<R> results,
      StateMachineFactory<C, Q, R> factory) {
    this.spec = context.spec();
    this.context = context;
    this.initialRange = initialRange;
    this.commands = commands;
    this.results = results;
    this.applier = new Applier(spec.partition());
    this.hosted = ExactlyOnceState.empty(spec.partition(), keptResultsBytes, 0);
    this.machine = factory.create(context);
  }

  /**
   * Begins with a snapshot, or with an empty state.
   *
   * @param snapshot of which only the header was read
   * @param abandoned is asked for each part of the snapshot
   */
  public void begin(@Nullable ForeignSnapshot snapshot, BooleanSupplier abandoned)
      throws IOException {
    long own = machine.durableIndex();
    if (own != 0) {
      throw failure(
          "the state machine has storage of its own at index "
              + own
              + ", which would be written over: give it an empty place",
          null);
    }
    try {
      if (snapshot != null) {
        hosted = snapshot.exactlyOnceState(results == null ? 0 : keptResultsBytes);
        snapshot.restore(machine, abandoned);
        position = snapshot.header().base().position();
        timestampMillis = snapshot.header().timestampMillis();
        digest = AppliedDigest.of(snapshot.header().digest());
      }
      tellRange();
    } catch (RestoreFailedException e) {
      throw failure(String.valueOf(e.getMessage()), e);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Returns the last entry that is applied. */
  public LogPosition position() {
    return position;
  }

  /** Tells whether an entry splits, merges, seals or reopens the partition. */
  public boolean changesFence(LogEntry entry) {
    return entry.kind() == EntryKind.CONFIGURATION
        && !entry.configuration().fence().equals(hosted.fence());
  }

  /** Applies the next entry. An entry that changes the fence is a batch of its own. */
  public void apply(LogEntry entry) throws IOException {
    boolean changesFence = changesFence(entry);
    if (changesFence) {
      endBatch();
    }
    if (!digest.add(entry)) {
      throw failure("the bytes of entry " + entry.position() + " are damaged", null);
    } else if (entry.kind() == EntryKind.HOSTED && ExactlyOnceEntry.isNewer(entry.payload())) {
      throw failure("a later release wrote the entry at index " + entry.index(), null);
    }
    Replaying.begin();
    try {
      applier.apply(entry);
      if (changesFence) {
        reshape(entry);
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } finally {
      Replaying.end();
    }
    position = entry.position();
    timestampMillis = Math.max(timestampMillis, entry.timestampMillis());
    batchBytes += entry.sizeBytes();
    open = entry;
    if (changesFence || batchBytes >= BATCH_BYTES.get() || batch.isFull()) {
      endBatch();
    }
  }

  private void endBatch() throws IOException {
    LogEntry last = open;
    if (last == null) {
      return;
    }
    open = null;
    batchBytes = 0;
    batch.end();
    try {
      byte[] stored =
          machine.hasOwnStorage() ? hosted.toStore(last, digest.value()).encode() : new byte[0];
      machine.endBatch(last.index(), stored);
    } catch (Throwable e) {
      throw failure("the state machine cannot end the batch with", last, e);
    }
    hosted.compactedTo(last.index()); // No stream will ask which entries had an effect.
  }

  /** The initial range may be unreadable, which must not hinder a state machine without it. */
  private void tellRange() {
    if (MachineTraits.takesKeyRange(machine)) {
      machine.onKeyRange(
          hosted
              .range()
              .map(KeyRange::of)
              .or(initialRange)
              .orElseGet(() -> new KeyRange(context.keySpace(), 0, -1)));
    }
  }

  private void reshape(LogEntry entry) throws IOException {
    Attachment attachment = Attachment.of(entry);
    if (attachment instanceof Attachment.Absorb absorb) {
      throw failure(
          ("partition %d was merged into it at index %d, and that state is not in the log: name"
                  + " an earlier index, or one from the next snapshot on")
              .formatted(absorb.source(), entry.index()),
          null);
    }
    try {
      if (attachment instanceof Attachment.Split split) {
        machine.split(KeyRange.of(split.moved())).close();
        hosted.split(split, Birth.SEED.index());
      }
      tellRange();
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw failure(
          "the state machine cannot split at index %d (%s)".formatted(entry.index(), e), e);
    }
  }

  /** Ends the last batch, and returns the state machine for queries. */
  public StateMachine<C, Q, R> finish() throws IOException {
    endBatch();
    return machine;
  }

  /** Returns the time of the log at the last entry. */
  public Instant timestamp() {
    return Instant.ofEpochMilli(timestampMillis);
  }

  /** Returns the keys that the partition holds; empty if no split or merge has changed them. */
  public Optional<KeyRange> range() {
    return hosted.range().map(KeyRange::of);
  }

  /** Returns the digest of the entries, which is empty if the snapshot had none. */
  public OptionalLong entryDigest() {
    return digest.value();
  }

  /** Tells whether commands have taken effect, and none of them has reported its writes. */
  public boolean hidesWrites() {
    return hasApplied && !hasReported;
  }

  public boolean hasRecords() {
    return hasRecords;
  }

  public WriteDigest writeDigest() {
    return hosted.writes();
  }

  /**
   * Writes the snapshot that a replica would take now below a directory. Its closing deletes it.
   *
   * @param abandoned is asked for each part of the snapshot
   */
  public SnapshotStore.Content snapshot(
      Configuration configuration, Path directory, BooleanSupplier abandoned) throws IOException {
    endBatch();
    SnapshotBase base = new SnapshotBase(position, configuration);
    return ScratchSnapshot.write(
        directory,
        spec,
        new SnapshotHeader(
            spec.clusterId(), spec.partition(), base, timestampMillis, digest.value()),
        hosted.addTo(machine.snapshot()),
        abandoned);
  }

  @Override
  public void close() throws IOException {
    try {
      machine.close();
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw new IOException("the state machine cannot be closed: " + e, e);
    }
  }

  private ReplayException failure(String problem, LogEntry entry, Throwable cause) {
    ApplicationFailures.rethrowIfFatal(cause);
    return failure(
        "%s the command at index %d (%s). A replica stops there, too; index %d can be opened"
            .formatted(problem, entry.index(), cause, entry.index() - 1),
        cause);
  }

  private ReplayException failure(String problem, @Nullable Throwable cause) {
    return new ReplayException("partition " + spec.partition().value() + ": " + problem, cause);
  }

  private final class Applier extends EntryApplier<C, R, IOException> {

    Applier(PartitionId partition) {
      super(partition, context::post, context::recorder, initialRange);
    }

    void apply(LogEntry entry) throws IOException {
      EntryContext at =
          new EntryContext(
              spec.partition(),
              hosted.fence().generation(),
              hosted.ownedKeys(initialRange),
              entry,
              batch);
      if (entry.kind() == EntryKind.HOSTED) {
        hasRecords |= Recorded.isIn(entry.payload());
        applyExactlyOnceEntry(machine, at, entry, null);
      } else {
        hosted.pass(entry);
      }
      if (entry.kind() == EntryKind.COMMAND) {
        Payload bytes = entry.payload();
        Command command = new Command("", bytes.bytes(), bytes.offset(), bytes.length());
        applyPlain(machine, at, entry, decode(entry, command));
      }
      hasReported |= at.hasReported();
    }

    @Override
    protected ExactlyOnceState state() {
      return hosted;
    }

    @Override
    protected RuntimeException cannotRedo(String problem) {
      return new UncheckedIOException(failure(problem, null));
    }

    @Override
    protected C decode(LogEntry entry, Command command) throws IOException {
      try {
        return CodecCalls.decode(commands, command.bytes(), command.offset(), command.length());
      } catch (Throwable e) {
        throw failure("the codec cannot read", entry, e);
      }
    }

    @Override
    protected R call(StateMachine<C, ?, R> target, ApplyContext at, LogEntry entry, C command) {
      try {
        R result = target.apply(at, command);
        hasApplied = true;
        return result;
      } catch (KeyNotOwnedException | Declined e) {
        throw e;
      } catch (Throwable e) {
        throw new UncheckedIOException(failure("the state machine cannot apply", entry, e));
      }
    }

    /** A replica also loses a result that cannot be encoded, or could reach no other node. */
    @Override
    protected byte @Nullable [] encode(R result, long bytesBefore, LogEntry entry) {
      try {
        byte[] bytes =
            results == null ? null : CodecCalls.encode(results, result, PayloadLimit.MAX_BYTES);
        return bytes == null || bytesBefore + bytes.length > PayloadLimit.MAX_BYTES ? null : bytes;
      } catch (Throwable e) {
        ApplicationFailures.rethrowIfFatal(e);
        return null;
      }
    }
  }
}
