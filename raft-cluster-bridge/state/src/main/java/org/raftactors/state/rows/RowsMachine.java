package org.raftactors.state.rows;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.KeySpace;
import org.raftactors.ReplicaContext;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.StorageFailure;
import org.raftactors.actor.machine.BatchContext;
import org.raftactors.actor.machine.FinalResults;
import org.raftactors.post.Post;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.storage.Reader;

/**
 * Runs a {@link DiskMachine} for one replica. Between batches it holds only its record on the heap,
 * and no object of the database.
 */
final class RowsMachine<C, Q, R> implements StateMachine<C, Q, R>, FinalResults {

  private final DiskMachine<C, Q, R> machine;
  private final Leases leases;
  private final ReplicaContext replica;
  private final KeySpace keySpace;
  private final Access access;
  private final StoredState stored;
  private final RowsPost post;
  private @Nullable OpenBatch batch;

  /** The keys that queries may read. It is null until the replica has told them. */
  private @Nullable KeyRange owned;

  RowsMachine(
      DiskMachine<C, Q, R> machine,
      Leases leases,
      ReplicaContext replica,
      Access access,
      StoredState stored) {
    this.machine = machine;
    this.leases = leases;
    this.replica = replica;
    this.keySpace = replica.keySpace();
    this.access = access;
    this.stored = stored;
    this.post = new RowsPost(replica, this::read, this::write);
  }

  Post post() {
    return post;
  }

  @Override
  public R apply(ApplyContext context, C command) {
    return write(context, call -> machine.apply(context, command, call));
  }

  private <T> T write(ApplyContext context, Function<Call, T> command) {
    OpenBatch open = openBatch();
    open.beginCommand(context.placeInEntry() == 0);
    if (context.placeInEntry() == 0) {
      post.endEntry();
    }
    Call call = call(context::owns, open.rows);
    call.sendBy((from, to, message) -> post.send(call, context, from, to, message));
    T result;
    try {
      result = call.run(state -> command.apply(call));
    } catch (Throwable e) {
      post.undoEntry();
      open.undoEntry(access);
      throw e;
    }
    context.wrote(open.endCommand(call.finalClock()));
    if (!mayHold(context, open.rows.bytes())) {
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
    return read(call -> machine.query(query, call));
  }

  private <T> T read(Function<Call, T> query) {
    KeyRange range = owned;
    Call call = call(key -> range == null || range.contains(key), null);
    return call.run(state -> query.apply(call));
  }

  private Call call(Predicate<String> owns, @Nullable Overlay writes) {
    Reader reader =
        new OverlayReader(access.catalog().reader(), batch == null ? new Overlay() : batch.rows);
    return new Call(access, reader, keySpace, spaces(), clock(), owns, writes);
  }

  private OpenBatch openBatch() {
    if (batch == null) {
      batch = new OpenBatch(stored.record());
    }
    return batch;
  }

  private Spaces spaces() {
    return batch == null ? stored.record().spaces() : batch.spaces;
  }

  private long clock() {
    return batch == null ? stored.record().clock() : batch.clock;
  }

  @Override
  public void onKeyRange(KeyRange range) {
    owned = range;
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
        new ReplicaRecord(keySpace.partitions(), index, ended.clock, digest, ended.spaces);
    access.run(() -> stored.advance(next, ended.rows, ended.dropped));
    batch = null;
    ended.detached.forEach(access.catalog()::offer);
  }

  /**
   * The view flushes the replica's rows before it writes them. The snapshot lets the log be cut, so
   * a crash that lost these rows would cost a whole restore.
   */
  @Override
  public SnapshotView snapshot() {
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
        user, batch == null ? null : batch.rows, keySpace.partitions(), clock(), spaces);
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    access.check();
    if (batch != null) {
      throw new IllegalStateException("a state machine cannot restore a snapshot within a batch");
    }
    post.rowsReplaced();
    Restore rows = Restore.read(access, keySpace, in.state());
    try {
      stored.advance(
          new ReplicaRecord(
              keySpace.partitions(),
              in.index(),
              rows.clock(),
              ReplicaRecord.NO_DIGEST,
              rows.spaces()),
          null,
          stored.record().spaces().extents());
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
    post.rowsReplaced();
    OpenBatch open = openBatch();
    Spaces theirs = source.spaces();
    // Neither side has rows in the extents that it gives up, unless a snapshot held foreign keys.
    open.dropped.addAll(open.spaces.within(range.first(), range.last()));
    open.dropped.addAll(theirs.outside(range.first(), range.last()));
    open.adopted.addAll(theirs.extents());
    open.spaces = open.spaces.with(range.first(), range.last(), theirs);
    open.clock = Math.max(open.clock, source.clock());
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
  public boolean supportsAtomicBatches() {
    return true;
  }

  @Override
  public boolean isDivisible() {
    return true;
  }

  /** Forgets an open batch. After a failure it writes nothing, and the next opening cleans up. */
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
    try (access) {
      try {
        if (access.isUsable()) {
          access.run(
              () -> {
                access.catalog().drop(adopted);
                stored.end();
              });
        }
      } finally {
        stored.release();
      }
    }
  }
}
