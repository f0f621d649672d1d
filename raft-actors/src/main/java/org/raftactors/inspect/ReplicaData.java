package org.raftactors.inspect;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.post.OfflinePost;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.commands.snapshot.Outvoted;
import org.raftactors.internal.commands.snapshot.ReadOnlySnapshots;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.internal.offline.inspect.Finding;
import org.raftactors.internal.offline.inspect.StoredJournal;
import org.raftactors.internal.offline.inspect.StoredLog;
import org.raftactors.internal.offline.inspect.UnreadableDataException;
import org.raftactors.internal.offline.replay.Replay;
import org.raftactors.internal.offline.replay.ReplayException;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.snapshot.SnapshotStore;

/**
 * The log and the snapshots of a replica that does not run. Only reads; blocks; is for one thread
 * at a time, as long as its store is open.
 */
public final class ReplicaData {

  private final ReplicaSpec spec;
  private final StoredLog log;
  private final ReadOnlySnapshots files;
  private final List<SnapshotInfo> snapshots;
  private final Supplier<Optional<KeyRange>> initialRange;
  private final Supplier<KeySpace> clusterSpace;

  private ReplicaData(
      ReplicaData other,
      Supplier<Optional<KeyRange>> initialRange,
      Supplier<KeySpace> clusterSpace) {
    this.clusterSpace = clusterSpace;
    this.spec = other.spec;
    this.log = other.log;
    this.files = other.files;
    this.snapshots = other.snapshots;
    this.initialRange = initialRange;
  }

  private ReplicaData(ReplicaSpec spec, StoredLog log, ReadOnlySnapshots files) throws IOException {
    this.initialRange = Optional::empty;
    this.clusterSpace = () -> new KeySpace(1);
    this.spec = spec;
    this.log = log;
    this.files = files;
    this.snapshots = files.list().usable();
  }

  /**
   * Reads the state of a replica's log, and lists its snapshots.
   *
   * @param spec names cluster, partition and replica; its members are taken from the log
   * @param journal its journal
   * @param snapshotDirectory the directory of the snapshots of all replicas
   * @return the replica, also if it is damaged
   * @throws IOException if files cannot be read for another reason than damage
   */
  @InternalApi
  public static ReplicaData read(ReplicaSpec spec, StoredJournal journal, Path snapshotDirectory)
      throws IOException {
    return new ReplicaData(
        spec,
        StoredLog.read(spec.partition(), journal),
        new ReadOnlySnapshots(snapshotDirectory, spec));
  }

  /**
   * Reads a replica that has a snapshot to begin with, and has never started. Internal.
   *
   * @param spec the replica
   * @param journal its empty journal
   * @param snapshotDirectory of all replicas
   * @return the replica; a damaged one if that snapshot is gone
   * @throws IOException if its snapshots cannot be listed
   */
  @InternalApi
  public static ReplicaData unstarted(
      ReplicaSpec spec, StoredJournal journal, Path snapshotDirectory) throws IOException {
    ReplicaData found = read(spec, journal, snapshotDirectory);
    return found.snapshots.isEmpty()
        ? found
        : new ReplicaData(
            spec,
            StoredLog.on(found.snapshots.get(0).header().base(), spec.partition(), journal),
            found.files);
  }

  /**
   * Names the keys that the partition was created with, so that {@link
   * org.raftactors.ApplyContext#owns} answers in {@link #asOf} as it did at the replica. The
   * replicas of a node's data know their keys already.
   *
   * @param range gives what {@link org.raftactors.internal.actor.lookup.ReplicaNode#initialRange}
   *     gave the replica; it is called only if the state machine asks for a key
   * @return the same data with that range
   */
  public ReplicaData withInitialRange(Supplier<Optional<KeyRange>> range) {
    return new ReplicaData(this, range, clusterSpace);
  }

  /**
   * Names the key space of a partition without an initial range, such as the child of a split, for
   * {@link ReplicaContext#keySpace()} in {@link #asOf}. The replicas of a node's data know it
   * already.
   *
   * @param space gives what {@link org.raftactors.internal.actor.lookup.ReplicaNode#keySpace} gave
   *     the replica; it is called only if the application asks for it
   * @return the same data with that key space
   */
  @InternalApi
  public ReplicaData withKeySpace(Supplier<KeySpace> space) {
    return new ReplicaData(this, initialRange, space);
  }

  KeySpace keySpace() {
    return initialRange().map(KeyRange::space).orElseGet(clusterSpace);
  }

  Optional<KeyRange> initialRange() {
    return initialRange.get();
  }

  /** {@return its partition} */
  public PartitionId partition() {
    return spec.partition();
  }

  /** {@return its id} */
  public ReplicaId id() {
    return spec.self();
  }

  /** {@return true if it has left its partition for good, and has no log any more} */
  public boolean isRemoved() {
    return log.hasEnded();
  }

  /** {@return damage that ended the reading of its journal; all figures are those before it} */
  @InternalApi
  public Optional<Finding> damage() {
    return log.damage();
  }

  /**
   * {@return the verdict in words, if a majority has found that its state differs}
   *
   * @throws IOException if its snapshots cannot be listed
   */
  @InternalApi
  public Optional<String> outvoted() throws IOException {
    return files.verdict().map(Outvoted::describe);
  }

  /** {@return its current term} */
  public long term() {
    return log.state().hardState().term();
  }

  /** {@return its vote in the current term} */
  public Optional<ReplicaId> votedFor() {
    return Optional.ofNullable(log.state().hardState().votedFor());
  }

  /** {@return the last configuration in its log, committed or not} */
  @InternalApi
  public Configuration members() {
    return log.state().configurations().latest();
  }

  /** {@return the last entry that a snapshot has replaced} */
  @InternalApi
  public LogPosition base() {
    return log.state().base().position();
  }

  /** {@return the end of its log} */
  @InternalApi
  public LogPosition last() {
    return log.state().last();
  }

  /**
   * Returns the highest index that this data proves to be committed. A commit is noted with the
   * next write or snapshot, so the last acknowledged entries usually lie beyond it.
   *
   * @return an index from the base to the end of the log
   */
  public long commitIndex() {
    return snapshots.stream()
        .filter(this::joinsLog)
        .mapToLong(each -> each.position().index())
        .reduce(log.state().commitHint(), Math::max);
  }

  /** {@return its snapshots, the newest first; only their beginnings and ends were checked} */
  @InternalApi
  public List<SnapshotInfo> snapshots() {
    return snapshots;
  }

  /**
   * Reads and checks all of a snapshot.
   *
   * @param snapshot one of {@link #snapshots}
   * @return true if it is undamaged
   * @throws IOException if its file cannot be read
   */
  @InternalApi
  public boolean isIntact(SnapshotInfo snapshot) throws IOException {
    return files.isIntact(snapshot);
  }

  /**
   * Reads the key range in a snapshot.
   *
   * @param snapshot an intact one
   * @return empty if no split or merge had changed it
   * @throws IOException if it cannot be read
   */
  @InternalApi
  public Optional<Span> range(SnapshotInfo snapshot) throws IOException {
    return files.range(snapshot);
  }

  /** {@return the lowest index whose state can be built; empty if no snapshot joins the log} */
  public OptionalLong earliestIndex() {
    return base().index() == 0
        ? OptionalLong.of(0)
        : snapshots.stream()
            .filter(this::joinsLog)
            .mapToLong(each -> each.position().index())
            .min();
  }

  /**
   * Reads entries in order, committed or not.
   *
   * @param from the first index, above the base
   * @param to the last index, at most the end of the log
   * @param visitor gets each entry
   * @throws IOException if the log does not hold the range, or at the first damaged entry
   */
  @InternalApi
  public void entries(long from, long to, Consumer<LogEntry> visitor) throws IOException {
    if (from <= base().index() || to > last().index()) {
      throw new UnreadableDataException(
          "partition %d has no entry %d here: its log begins after %d and ends at %d"
              .formatted(
                  partition().value(),
                  from <= base().index() ? from : to,
                  base().index(),
                  last().index()),
          null);
    }
    log.entries(from, to, visitor);
  }

  /**
   * Reads all entries and snapshots, and checks that they join up.
   *
   * @return the findings; empty if all is well
   * @throws IOException if files cannot be read for another reason than damage
   */
  @InternalApi
  public List<Finding> verify() throws IOException {
    return isRemoved() ? List.of() : new ReplicaCheck(this, files).run();
  }

  /**
   * Builds the state after a committed entry, from a snapshot and the log behind it.
   *
   * <p>A state machine with storage of its own must get an empty place for it from this factory,
   * never that of a node. One whose {@link StateMachine#durableIndex} is not 0 is refused before it
   * is given anything.
   *
   * <p>The state needs as much memory as the partition needs on a node. Each command gets the same
   * index, term, time and random numbers that it got on the replica. The possible indexes begin at
   * 0 as long as no entries have been deleted, and after that at the oldest snapshot that is kept.
   * Raise {@code snapshots-kept} to look further back, and note that each backup also takes a
   * snapshot. The indexes between a merge and the next snapshot cannot be read.
   *
   * @param index from {@link #earliestIndex} to {@link #commitIndex}
   * @param commands codec of the commands
   * @param factory asked for one state machine
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return the state, to be closed
   * @throws IOException naming the possible range, the damage, or the entry that cannot be applied
   */
  public <C, Q, R> PastState<Q, R> asOf(
      long index, Codec<C> commands, StateMachineFactory<C, Q, R> factory) throws IOException {
    if (index > commitIndex() && index <= last().index()) {
      throw impossible(index, "the entry is not known here to be committed");
    }
    return asOfUncommitted(index, commands, factory);
  }

  /**
   * Does the same as {@link #asOf} up to the end of the log. Another leader may have replaced
   * entries beyond {@link #commitIndex}: then the partition never had this state.
   *
   * @param index from {@link #earliestIndex} to the end of the log
   * @param commands codec of the commands
   * @param factory asked for one state machine
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return the state, to be closed
   * @throws IOException naming the possible range, the damage, or the entry that cannot be applied
   */
  public <C, Q, R> PastState<Q, R> asOfUncommitted(
      long index, Codec<C> commands, StateMachineFactory<C, Q, R> factory) throws IOException {
    if (damage().isPresent() && (index > last().index() || log.sequenceNumber() == 0)) {
      throw new UnreadableDataException(damage().get());
    }
    if (isRemoved() || index < base().index() || index > last().index()) {
      throw impossible(index, "the log does not reach there");
    }
    Optional<SnapshotInfo> start = startFor(index);
    OfflinePost context = new OfflinePost(spec, this::keySpace, commands);
    Replay<C, Q, R> replay = new Replay<>(context, this::initialRange, commands, null, factory);
    try {
      feed(replay, start.orElse(null), index);
      return new PastState<>(
          replay.finish(),
          replay.position(),
          replay.timestamp(),
          index <= commitIndex(),
          replay.range());
    } catch (ReplayException e) {
      try (replay) {
        throw new UnreadableDataException(String.valueOf(e.getMessage()), e.getCause());
      }
    } catch (Throwable e) {
      try (replay) {
        throw e;
      }
    }
  }

  private void feed(Replay<?, ?, ?> replay, @Nullable SnapshotInfo start, long index)
      throws IOException {
    if (start == null) {
      replay.begin(null, () -> false);
    } else {
      try (SnapshotStore.Content content = files.open(start)) {
        replay.begin(ForeignSnapshot.open(start.name(), content), () -> false);
      }
    }
    try {
      entries(
          replay.position().index() + 1,
          index,
          entry -> {
            try {
              replay.apply(entry);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Checks the snapshot first, so that no state machine is left with half of one. */
  private Optional<SnapshotInfo> startFor(long index) throws IOException {
    for (SnapshotInfo each : snapshots) {
      if (joinsLog(each) && each.position().index() <= index && files.isIntact(each)) {
        return Optional.of(each);
      }
    }
    if (base().index() > 0) {
      throw impossible(index, "there is no undamaged snapshot up to it in " + files.directory());
    }
    return Optional.empty();
  }

  private UnreadableDataException impossible(long index, String reason) throws IOException {
    OptionalLong earliest =
        new ReplicaData(spec, log, files)
            .earliestIndex(); // without snapshots that have proved damaged
    String range =
        earliest.isEmpty() || isRemoved()
            ? "No index is possible"
            : "Possible are %d to %d, and up to %d with uncommitted entries"
                .formatted(earliest.getAsLong(), commitIndex(), last().index());
    return new UnreadableDataException(
        "partition %d cannot be opened as of index %d: %s. %s"
            .formatted(partition().value(), index, reason, range),
        null);
  }

  boolean joinsLog(SnapshotInfo snapshot) {
    return log.state().terms().contains(snapshot.position());
  }

  /** {@return its log in the terms of the protocol core} */
  @InternalApi
  public StoredLog log() {
    return log;
  }
}
