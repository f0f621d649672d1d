package org.raftactors.state.internal.rows;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.ReplicaContext;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.StorageFailure;
import org.raftactors.internal.actor.machine.FinalResults;
import org.raftactors.internal.actor.machine.Timeless;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.internal.actor.machine.applying.WriteBehind;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.internal.storage.Reader;

/**
 * Runs a {@link DiskMachine} for one replica. Between batches it holds no object of the database.
 *
 * <p>While the replica is busy, the changes of ended batches wait on the heap for as long as the
 * replica's {@link WriteBehind} allows. Commands and queries read through them. They are written
 * with their record before a snapshot, a split, a merge and the closing. A crash loses them
 * together with their index, as it loses the batches that the database has not flushed.
 */
final class RowsMachine<C, Q, R> implements StateMachine<C, Q, R>, FinalResults, Timeless {

  private final DiskMachine<C, Q, R> machine;
  private final Leases leases;
  private final ReplicaContext replica;
  private final KeySpace keySpace;
  private final Access access;
  private final StoredState stored;
  private final RowsPost post;
  private final RowsRecorder<C> recorder;
  private @Nullable OpenBatch batch;

  /** Null while a batch is open, since that batch has taken the waiting rows over. */
  private @Nullable WaitingRows waiting;

  private @Nullable WriteBehind behind;

  /** Gets the position of each row that a command writes. Null unless a client watches a key. */
  private @Nullable LongConsumer watcher;

  /** The keys that queries may read. It is null until the replica has told them. */
  private @Nullable KeyRange owned;

  RowsMachine(
      DiskMachine<C, Q, R> machine,
      Leases leases,
      ReplicaContext replica,
      Access access,
      StoredState stored,
      boolean records,
      List<CallKind> kinds) {
    this.machine = machine;
    this.leases = leases;
    this.replica = replica;
    this.keySpace = replica.keySpace();
    this.access = access;
    this.stored = stored;
    this.recorder = new RowsRecorder<>(this, machine, records);
    this.post =
        new RowsPost(
            replica,
            this::read,
            this::write,
            records,
            new Forgetting(this::floor, next -> openBatch().floor = next),
            new LeaderReads(stored, this::unwritten),
            new RowsCalls(
                kinds, this::read, this::mayHaveCalls, () -> openBatch().mayHaveCalls = true));
  }

  RowsPost post() {
    return post;
  }

  Recorder recorder() {
    return recorder;
  }

  void reportChanges(@Nullable LongConsumer keys) {
    watcher = keys == null ? null : at -> keys.accept(keySpace.translate(at, Recorder.HASHES));
  }

  @Override
  public R apply(ApplyContext context, C command) {
    return write(context, call -> machine.apply(context, command, call));
  }

  <T> T write(ApplyContext context, Function<Call, T> command) {
    if (behind == null && context instanceof BatchContext host) {
      behind = host.writeBehind();
    }
    OpenBatch open = openBatch();
    open.rows.reportTo(watcher);
    open.beginCommand(context.placeInEntry() == 0);
    if (context.placeInEntry() == 0) {
      post.endEntry();
    }
    Call call = call(context::owns, open.rows);
    call.sendBy((from, to, message) -> post.send(call, context, from, to, message));
    if (context instanceof BatchContext host) {
      call.scheduleFrom(host::earliestSchedule);
    }
    T result;
    try {
      result = call.run(state -> command.apply(call));
    } catch (Throwable e) {
      post.undoEntry();
      open.undoEntry(access);
      throw e;
    }
    context.wrote(open.endCommand(call.finalClock()));
    if (!mayHold(context, open.bytes())) {
      access.run(() -> open.spill(access.catalog().database(), stored));
      mayHold(context, 0);
    }
    return result;
  }

  /**
   * Reports the size of the open batch, and tells whether it may stay on the heap. The replica can
   * end the batch only between entries, and only if no wrapper has replaced its context.
   */
  private static boolean mayHold(ApplyContext context, long bytes) {
    return context instanceof BatchContext host
        ? host.holds(bytes) || context.placeInEntry() == context.commandsInEntry() - 1
        : bytes <= BatchContext.BYTES_WITHOUT_NODE;
  }

  @Override
  public R query(Q query) {
    return read(
        call -> withOneKey(call, host -> host.keyOfQuery(query), one -> machine.query(query, one)));
  }

  /** Runs a request that no other replica runs. With recording, it gets only its own key. */
  <T> T withOneKey(
      Call call, Function<Post.Context, Optional<String>> key, Function<DiskState, T> request) {
    return recorder.records()
        ? new OneKey(call, namedKey(key), false).run(request)
        : request.apply(call);
  }

  private Optional<String> namedKey(Function<Post.Context, Optional<String>> key) {
    try {
      return replica instanceof Post.Context host ? key.apply(host) : Optional.empty();
    } catch (RuntimeException e) {
      return Optional.empty(); // A request that no client has routed need not suit the function.
    }
  }

  /** It excludes {@link #writeWaiting}, whose timer bypasses any lock of a wrapper. */
  private synchronized <T extends @Nullable Object> T read(Function<Call, T> query) {
    KeyRange range = owned;
    Call call = call(key -> range == null || range.contains(key), null);
    return call.run(state -> query.apply(call));
  }

  private Call call(Predicate<String> owns, @Nullable Overlay writes) {
    Reader reader = new OverlayReader(access.catalog().reader(), unwritten());
    return new Call(post, access, reader, keySpace, spaces(), clock(), owns, writes);
  }

  /** Returns a view of the applied rows with a draft's changes on top. */
  Call draft(Overlay changes) {
    Reader reader = new OverlayReader(call(key -> true, null).reader, changes);
    return new Call(post, access, reader, keySpace, spaces(), clock(), key -> true, changes);
  }

  private OpenBatch openBatch() {
    if (batch == null) {
      batch = new OpenBatch(lastEnded(), unwritten());
      waiting = null;
    }
    return batch;
  }

  private Overlay unwritten() {
    return batch != null ? batch.rows : waiting != null ? waiting.rows() : new Overlay();
  }

  private ReplicaRecord lastEnded() {
    return waiting == null ? stored.record() : waiting.record();
  }

  private Spaces spaces() {
    return batch == null ? stored.record().spaces() : batch.spaces;
  }

  private long clock() {
    return batch == null ? lastEnded().clock() : batch.clock;
  }

  private Floor floor() {
    return batch == null ? lastEnded().floor() : batch.floor;
  }

  private boolean mayHaveCalls() {
    return batch == null ? lastEnded().mayHaveCalls() : batch.mayHaveCalls;
  }

  @Override
  public void onKeyRange(KeyRange range) {
    owned = range;
    post.timetable().cover(range);
  }

  @Override
  public void endBatch(long index) {
    endBatch(index, ReplicaRecord.NO_DIGEST);
  }

  @Override
  public void endBatch(long index, byte[] digest) {
    OpenBatch ended = openBatch();
    ended.endEntry();
    ReplicaRecord next =
        new ReplicaRecord(
            keySpace.partitions(),
            index,
            ended.clock,
            ended.floor,
            ended.mayHaveCalls,
            digest,
            ended.spaces);
    access.check();
    if (mayWait(next, ended.rows)) {
      ended.rows.settle();
      waiting = new WaitingRows(ended.rows, next);
    } else {
      store(next, ended.rows, ended.dropped);
    }
    batch = null;
    ended.detached.forEach(access.catalog()::offer);
  }

  private boolean mayWait(ReplicaRecord next, Overlay rows) {
    long bytes = rows.bytes() + stored.bytesOfResults();
    return behind != null
        && bytes > 0
        && stored.couldWait(next)
        && behind.mayWait(WaitingRows.OVERHEAD + bytes, this::writeWaiting);
  }

  private synchronized void writeWaiting() {
    if (waiting != null) {
      store(waiting.record(), waiting.rows(), List.of());
      waiting = null;
    }
  }

  private void store(ReplicaRecord next, Overlay rows, List<Extent> dropped) {
    access.run(() -> stored.advance(next, rows, dropped));
    if (behind != null) {
      behind.written();
    }
  }

  /**
   * The view flushes the replica's rows before it writes them. The snapshot lets the log be cut, so
   * a crash that lost these rows would cost a whole restore.
   */
  @Override
  public SnapshotView snapshot() {
    writeWaiting();
    access.run(stored::catchUp);
    long lastWrite = stored.isTemporary() ? 0 : stored.lastWrite();
    FrozenRows rows = freeze(access, spaces());
    return new SnapshotView() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        access.run(() -> access.catalog().flush(lastWrite));
        rows.writeTo(out, null);
      }

      @Override
      public void close() {
        rows.close();
      }
    };
  }

  private FrozenRows freeze(Access user, Spaces spaces) {
    return new FrozenRows(
        user,
        batch == null ? null : batch.rows,
        keySpace.partitions(),
        clock(),
        floor(),
        spaces,
        mayHaveCalls());
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    access.check();
    if (batch != null) {
      throw new IllegalStateException("a state machine cannot restore a snapshot within a batch");
    }
    writeWaiting();
    post.rowsReplaced();
    Restore rows = Restore.read(access, keySpace, in.state());
    try {
      stored.replace(
          new ReplicaRecord(
              keySpace.partitions(),
              in.index(),
              rows.clock(),
              rows.floor(),
              Section.CALLS.hasRows(access.catalog().reader(), rows.spaces())
                  || (rows.mayHaveTraces()
                      && LetterRows.hasTraces(access.catalog().reader(), rows.spaces())),
              ReplicaRecord.NO_DIGEST,
              rows.spaces()));
      // The child of a split does not wait for a flush: after a crash it restores its seed again.
      if (rows.isWorthAFlush() && !stored.isTemporary()) {
        access.catalog().flush(stored.lastWrite());
      }
    } catch (StorageFailure e) {
      throw access.failed(e);
    }
  }

  @Override
  public StateMachine<C, Q, R> split(KeyRange moving) {
    checkReshape(moving);
    writeWaiting();
    post.rowsReplaced();
    Catalog catalog = access.catalog();
    OpenBatch open = openBatch();
    Spaces moved = Spaces.of(catalog.newSpace()).with(moving.first(), moving.last(), open.spaces);
    Access part = new Access(leases.acquire(replica));
    FrozenRows rows;
    try {
      access.check(); // after a revocation, the new lease is of another opening
      rows = freeze(part, moved);
    } catch (Throwable e) {
      part.close();
      throw e;
    }
    Detached detached = new Detached(catalog.newSeedId(), moved);
    open.detached.add(detached);
    open.spaces = open.spaces.with(moving.first(), moving.last(), Spaces.of(catalog.newSpace()));
    stored.gain(open.spaces);
    return new SplitPart<>(part, rows, detached);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // one opening of one database
  public void merge(StateMachine<C, Q, R> other, KeyRange range) {
    checkReshape(range);
    if (!(other instanceof RowsMachine<C, Q, R> source)
        || !source.stored.isTemporary()
        || source.batch != null
        || source.access.catalog() != access.catalog()
        || !source.keySpace.equals(keySpace)) {
      throw new IllegalArgumentException(
          "a DiskMachine merges only with an instance that createTemporary has made for the same"
              + " replica, and whose last batch has ended. A wrapper must unwrap that instance");
    }
    source.access.check();
    writeWaiting();
    post.rowsReplaced();
    OpenBatch open = openBatch();
    Spaces theirs = source.spaces();
    // Neither side has rows in the extents that it gives up, unless a snapshot held foreign keys.
    open.dropped.addAll(open.spaces.within(range.first(), range.last()));
    open.dropped.addAll(theirs.outside(range.first(), range.last()));
    stored.gain(theirs);
    open.adopted.addAll(theirs.extents());
    open.spaces = open.spaces.with(range.first(), range.last(), theirs);
    open.clock = Math.max(open.clock, source.clock());
    open.floor = open.floor.mergedWith(source.floor());
    open.mayHaveCalls |= source.mayHaveCalls();
    source.stored.surrender();
  }

  private void checkReshape(KeyRange range) {
    access.check();
    if (!range.space().equals(keySpace)) {
      throw new IllegalArgumentException(
          "the key range %s belongs to a key space of %d partitions, but the rows to one of %d"
              .formatted(range, range.space().partitions(), keySpace.partitions()));
    }
  }

  @Override
  public long durableIndex() {
    return stored.record().index();
  }

  @Override
  public byte[] durableDigest() {
    return stored.record().digest().clone();
  }

  @Override
  public long storedBytes() {
    return access.get(
        () -> {
          long bytes = 0;
          for (Extent extent : Section.ofAll(spaces().extents())) {
            bytes += access.catalog().database().approximateBytes(extent.start(), extent.end());
          }
          return bytes;
        });
  }

  @Override
  public boolean hasOwnStorage() {
    return true;
  }

  @Override
  public boolean isRebuildable() {
    return true;
  }

  @Override
  public boolean isTimeless() {
    return Timeless.is(machine);
  }

  @Override
  public boolean supportsAtomicBatches() {
    return true;
  }

  @Override
  public boolean isDivisible() {
    return true;
  }

  /**
   * Forgets an open batch, and with it the waiting rows that the batch has taken over. After a
   * failure it writes nothing, and the next opening cleans up.
   */
  @Override
  public void close() {
    if (access.isClosed()) {
      return;
    }
    List<Extent> adopted = batch == null ? List.of() : batch.adopted;
    if (batch != null) {
      batch.endEntry();
    }
    batch = null;
    behind = null; // This may be another thread than the replica's.
    try (access) {
      try {
        if (access.isUsable() && writesWaitingAtTheEnd()) {
          access.run(() -> stored.end(adopted));
        }
      } finally {
        stored.release();
      }
    }
  }

  /** Many replicas close because the database has failed, and each would report that again. */
  private boolean writesWaitingAtTheEnd() {
    try {
      writeWaiting();
      return true;
    } catch (StorageFailure e) {
      return false; // The lease has been told, and the next start applies these batches again.
    }
  }
}
