package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReplicaSpec;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.Reader;

/**
 * What the replicas of a node share during one opening of the database: which replicas have
 * records, which spaces are free, and which rows are detached. Replicas are named by their
 * persistence ids. All methods are safe for many threads, and pass on the database's failures.
 */
public final class Catalog {

  private final Database database;
  private final LongSupplier nanoTime;
  private final AtomicLong nextSpace;
  private final EmptyRanges emptyRanges = new EmptyRanges();
  private final AbsentRows absentRows;

  /** Numbers the writes, so that a flush can be left out if an earlier flush included them. */
  private final AtomicLong writes = new AtomicLong();

  private final AtomicLong flushed = new AtomicLong();

  // The monitor of this catalog guards the other fields.
  private final RandomGenerator random;
  private final NavigableSet<String> recorded;
  private final Set<String> inUse = new HashSet<>();
  private final Map<UUID, Detached> detached = new LinkedHashMap<>();
  private boolean knowsCluster;

  private Catalog(Database database, LongSupplier nanoTime, RandomGenerator random, Sweep sweep) {
    this.database = database;
    this.absentRows = new AbsentRows(database);
    this.nanoTime = nanoTime;
    this.random = random;
    this.recorded = new TreeSet<>(sweep.replicas);
    // The random step passes over the spaces that earlier openings have used and deleted.
    this.nextSpace = new AtomicLong(sweep.highestSpace() + 1 + (random.nextLong() >>> 32));
  }

  /**
   * Reads the records, and deletes the rows that no record names. The records of another cluster
   * stay until {@link #keepOnly} or the first state machine tells the cluster's id.
   *
   * @param nanoTime a monotonic clock in nanoseconds
   * @param random must give other numbers on each node and at each opening
   */
  public static Catalog open(Database database, LongSupplier nanoTime, RandomGenerator random) {
    Sweep sweep = new Sweep(database);
    Catalog catalog = new Catalog(database, nanoTime, random, sweep);
    if (!sweep.unreadable.isEmpty() || !sweep.orphans.isEmpty() || !sweep.leftResults.isEmpty()) {
      catalog.write(
          write -> {
            sweep.unreadable.forEach(write::delete);
            write.drop(sweep.orphans);
            sweep.leftResults.forEach(write::deleteResults);
          });
    }
    return catalog;
  }

  /** Keeps the records of all cluster ids. Call it before the first state machine is made. */
  public synchronized void keepOtherClusters() {
    knowsCluster = true;
  }

  /** Deletes the records and rows of all other clusters. Only the first call has an effect. */
  public synchronized void keepOnly(String clusterId) {
    if (!knowsCluster) {
      delete(recorded.stream().filter(other -> !other.startsWith(clusterId + "|")).toList());
      knowsCluster = true;
    }
  }

  /**
   * Deletes the records and rows of ended replicas, which needs no factory of their application.
   */
  public synchronized void deleteEnded(Predicate<String> hasEnded) {
    delete(recorded.stream().filter(each -> !inUse.contains(each) && hasEnded.test(each)).toList());
  }

  /** Deletes the detached rows that no partition has taken over in time. Call it each minute. */
  public void tidy() {
    tidy(nanoTime.getAsLong());
  }

  /**
   * Deletes the detached rows at once, so a late child copies its seed instead.
   *
   * @return the owners of rows that no running state machine keeps up to date
   */
  public List<String> tidyForPurge() {
    tidy(nanoTime.getAsLong() + Detached.PATIENCE.toNanos());
    synchronized (this) {
      var ofSplits = detached.keySet().stream().map(seed -> "a split");
      return Stream.concat(recorded.stream().filter(each -> !inUse.contains(each)), ofSplits)
          .toList();
    }
  }

  private void tidy(long now) {
    List<Detached> overdue;
    synchronized (this) {
      overdue = detached.values().stream().filter(rows -> rows.isOverdue(now)).toList();
      overdue.forEach(rows -> detached.remove(rows.id));
    }
    overdue.forEach(rows -> drop(rows.spaces.extents()));
  }

  /**
   * Flushes the database if it was written to since the last flush. A flush that goes through this
   * method spares the snapshots their own flushes.
   */
  public void flush() {
    flush(lastWrite());
  }

  /** Flushes the database unless the write with this number is durable already. */
  void flush(long write) {
    if (flushed.get() < write) {
      long included = lastWrite();
      database.flush();
      flushed.accumulateAndGet(included, Math::max);
    }
  }

  Database database() {
    return database;
  }

  /** Reads the rows of a replica, on the thread that also writes them. */
  Reader reader() {
    return new SkippingReader(absentRows, emptyRanges);
  }

  long now() {
    return nanoTime.getAsLong();
  }

  /** Gives a space that has never had rows. */
  long newSpace() {
    return nextSpace.getAndIncrement();
  }

  long lastWrite() {
    return writes.get();
  }

  /** Makes changes visible all at once, and gives the number of that write. */
  long write(Consumer<Write> changes) {
    try (Write write = new Write(database, emptyRanges, absentRows)) {
      changes.accept(write);
      write.commit();
    }
    return writes.incrementAndGet();
  }

  /** Deletes rows that no record names. */
  void drop(List<Extent> extents) {
    if (!extents.isEmpty()) {
      write(write -> write.drop(extents));
    }
  }

  /**
   * Reserves a replica's record for one state machine, until {@link #release}.
   *
   * @return null if the replica has no record with positions of this key space
   */
  synchronized @Nullable ReplicaRecord claim(ReplicaSpec spec, int keySpace) {
    String replica = spec.persistenceId();
    requireUnused(replica);
    keepOnly(spec.clusterId());
    ReplicaRecord record = recorded.contains(replica) ? read(replica) : null;
    if (record != null && record.keySpace() != keySpace) {
      delete(List.of(replica));
      record = null;
    }
    inUse.add(replica);
    return record;
  }

  /** Notes that a replica has written its first record. */
  synchronized void recorded(String replica) {
    recorded.add(replica);
  }

  synchronized void release(String replica) {
    inUse.remove(replica);
  }

  /** Durably deletes the records and rows of a partition's replicas that have no state machine. */
  void discard(ReplicaSpec spec) {
    String partition = spec.clusterId() + "|" + spec.partition().value() + "|";
    List<String> ended;
    synchronized (this) {
      requireUnused(spec.persistenceId());
      ended = new ArrayList<>(recorded.subSet(partition, partition + Character.MAX_VALUE));
      ended.removeIf(inUse::contains);
      delete(ended);
    }
    if (!ended.isEmpty()) {
      flush();
    }
  }

  private void requireUnused(String replica) {
    if (inUse.contains(replica)) {
      throw new IllegalStateException(
          "the rows of replica " + replica + " are in use: close its state machine first");
    }
  }

  private void delete(List<String> replicas) {
    for (String replica : replicas) {
      ReplicaRecord record = read(replica);
      write(
          write -> {
            write.delete(Layout.record(replica));
            write.deleteResults(replica);
            write.drop(record == null ? List.of() : record.spaces().extents());
          });
      recorded.remove(replica);
    }
  }

  private @Nullable ReplicaRecord read(String replica) {
    byte[] bytes = database.get(Layout.record(replica));
    return bytes == null ? null : ReplicaRecord.decode(bytes);
  }

  synchronized UUID newSeedId() {
    return new UUID(random.nextLong(), random.nextLong());
  }

  /**
   * Offers rows to the child of a split. The parent's record must have been written without them.
   * Otherwise a crash could leave two records that name the same rows.
   */
  synchronized void offer(Detached rows) {
    detached.put(rows.id, rows);
  }

  /** Hands over the rows that a seed was written from, or gives null if they are not here. */
  synchronized @Nullable Spaces takeOver(UUID seed) {
    Detached rows = detached.remove(seed);
    return rows == null ? null : rows.spaces;
  }
}
