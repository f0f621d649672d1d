package org.raftactors.journal.internal.reading;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.raftactors.Token;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.journal.internal.connection.JournalCluster.Owner;
import org.raftactors.journal.internal.connection.QuerySettings;
import org.raftactors.journal.internal.machine.Slices;

/**
 * The one poll of a process, and the queries that it serves. In each round it asks each partition
 * that a query reads for its clock and its changed slices. It also divides the buffer among the
 * queries. Only one thread at a time may call this object and its cursors.
 *
 * <p>A round sends each partition one poll and at most one write. If that write finds changes that
 * the poll has not seen, a second poll follows at once. So with 16 partitions and the default
 * interval, a process sends at most 640 polls and 320 writes a second on average.
 *
 * <p>A quarter of the buffer is for the batches that wait in the streams, and the rest is for
 * pages. Stalled consumers can fill that quarter, so a batch may always have 4 KiB and one further
 * change. A query may also hold one event that is larger than its share, or two such durable
 * states. A process has at most four reads of about 1 MiB in flight for each partition.
 *
 * <p>Projections read live queries. So those get no partitions while the cluster is held.
 */
public final class SharedPoll {

  private static final int LARGEST_SHARE = 1 << 20;
  private static final int SMALLEST_BATCH = 4 << 10;
  private static final StepBound BATCH_BYTES =
      new StepBound("bytes in a batch of a query", 64 << 10, 1);

  final boolean skipsDeleted;
  private final Port port;
  private final long roomForPages;
  private final Rounds rounds;
  private final Set<Cursor> cursors = new LinkedHashSet<>();
  private List<Owner> owners = List.of();
  private List<Watch> watches = List.of();
  private boolean isHeld;
  private int buffers;
  private long freeForBatches;
  private long moment;

  /** Makes a poll, which sends nothing while no cursor is open. */
  public SharedPoll(Port port, QuerySettings settings) {
    this.port = port;
    this.skipsDeleted = settings.skipsDeleted();
    this.freeForBatches = settings.bufferBytes() / 4;
    this.roomForPages = settings.bufferBytes() - freeForBatches;
    this.rounds = new Rounds(port, settings, this::round);
  }

  /** Tells the poll of a write that this process has made, so that queries see it at once. */
  public void wrote(Token token) {
    for (Watch watch : watches) {
      watch.wrote(token);
    }
  }

  /** Fails all open queries. */
  public void failAll(RuntimeException failure) {
    List.copyOf(cursors).forEach(cursor -> cursor.fail(failure));
  }

  /** Gives the size of the changes that the queries have read and not emitted. */
  public long bufferedBytes() {
    return cursors.stream().mapToLong(Cursor::bufferedBytes).sum();
  }

  Port port() {
    return port;
  }

  Rounds rounds() {
    return rounds;
  }

  /** Gives a number above all earlier ones, which tells what has happened first. */
  long nextMoment() {
    return ++moment;
  }

  void add(Cursor cursor) {
    followOwners();
    cursors.add(cursor);
    rounds.start();
    regroup(cursor);
  }

  private void regroup(Cursor cursor) {
    if (!isHeld || !cursor.isLive()) {
      cursor.regroup(watches);
    }
  }

  void remove(Cursor cursor) {
    cursors.remove(cursor);
    if (cursors.isEmpty()) {
      rounds.stop();
    }
  }

  /** Gives the bytes that one query may hold of one partition. They change in powers of two. */
  int share() {
    long parts = Long.highestOneBit(2L * Math.max(1, buffers) - 1);
    return (int) Math.min(LARGEST_SHARE, roomForPages / parts);
  }

  /** Gives the size at which the next batch takes no further change. */
  long batchBytes() {
    return Math.min(BATCH_BYTES.get(), Math.max(SMALLEST_BATCH, freeForBatches));
  }

  void addToBatches(long bytes) {
    freeForBatches -= bytes;
  }

  void addBuffers(int count) {
    int before = share();
    buffers += count;
    if (share() < before) {
      cursors.forEach(Cursor::trim);
    }
  }

  private void round() {
    followOwners();
    if (watches.isEmpty()) {
      port.waiting("this process does not know the journal's partitions yet");
    } else if (isHeld && cursors.stream().anyMatch(Cursor::isLive)) {
      port.waiting("the cluster comes from a restore or a recovery, and is held until `resume`");
    }
    watches.forEach(Watch::round);
  }

  private void followOwners() {
    List<Owner> listed = port.owners();
    boolean wasHeld = isHeld;
    isHeld = (wasHeld || owners.isEmpty()) && port.isHeld();
    if (!listed.equals(owners) && coversEachSliceOnce(listed)) {
      watch(listed);
    } else if (isHeld == wasHeld) {
      return;
    }
    List.copyOf(cursors).forEach(this::regroup);
  }

  private void watch(List<Owner> listed) {
    List<Watch> fresh = new ArrayList<>();
    for (Owner owner : listed) {
      int known = owners.indexOf(owner);
      fresh.add(known >= 0 ? watches.get(known) : new Watch(this, owner));
    }
    owners = listed;
    watches = fresh;
  }

  private static boolean coversEachSliceOnce(List<Owner> listed) {
    BitSet all = new BitSet();
    listed.forEach(owner -> all.or(owner.slices()));
    int count = listed.stream().mapToInt(owner -> owner.slices().cardinality()).sum();
    return count == Slices.COUNT && all.cardinality() == Slices.COUNT;
  }
}
