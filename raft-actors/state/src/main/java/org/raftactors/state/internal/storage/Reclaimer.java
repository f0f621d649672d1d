package org.raftactors.state.internal.storage;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.raftactors.StorageFailure;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives back the disk space of deleted ranges. A deletion only writes a marker, and RocksDB might
 * not compact the files under it for weeks. So this drops the files that lie within a range, which
 * needs no room, and compacts the files at its ends if enough of them is deleted.
 *
 * <p>When a replica leaves a node, the space of its rows begins to come back within seconds. The
 * space of small partitions comes back once they add up to a fifth of the database. If the node
 * stops or the database fails just after a replica has left, the next opening deletes the files
 * that hold only rows of that replica, and the rest waits for a compaction. So do the rows that
 * commands delete or overwrite.
 */
final class Reclaimer {

  /** A deleted range. Views with a lower number may still read it. */
  @SuppressWarnings("ArrayRecordComponent") // Requests are never compared.
  private record Request(long number, byte[] start, byte[] end) {}

  private static final Logger LOG = LoggerFactory.getLogger(Reclaimer.class);

  /** Further ranges are only counted, and their space comes back with a whole compaction. */
  private static final int MOST_REQUESTS = 10_000;

  /** A compaction rewrites at most this many bytes for each byte that it gives back. */
  private static final int MOST_REWRITTEN = 5;

  private final Opening opening;
  private final RocksDatabase database;

  // Guarded by this.
  private final Deque<Request> requests = new ArrayDeque<>();
  private final NavigableSet<Long> views = new TreeSet<>();
  private long lastNumber;

  /** The deleted bytes that lie among too many live rows to be worth a compaction of their own. */
  private long scattered;

  Reclaimer(Opening opening, RocksDatabase database) {
    this.opening = opening;
    this.database = database;
  }

  /** Holds back all later requests, since RocksDB drops files without regard to its snapshots. */
  synchronized long beginView() {
    views.add(++lastNumber);
    return lastNumber;
  }

  synchronized void endView(long number) {
    views.remove(number);
  }

  synchronized boolean hasViewBefore(long number) {
    return views.lower(number) != null;
  }

  synchronized void request(byte[] start, byte[] end) {
    if (requests.size() < MOST_REQUESTS) {
      requests.add(new Request(++lastNumber, start, end));
    } else {
      scattered += database.approximateBytes(start, end);
    }
  }

  synchronized void forget() {
    requests.clear();
  }

  private boolean isDue() {
    return !requests.isEmpty() && views.lower(requests.getFirst().number()) == null;
  }

  private synchronized List<Request> takeDue() {
    List<Request> due = new ArrayList<>();
    while (isDue()) {
      due.add(requests.removeFirst());
    }
    return due;
  }

  private synchronized void putBack(List<Request> due) {
    for (int i = due.size() - 1; i >= 0; i--) {
      requests.addFirst(due.get(i));
    }
  }

  private synchronized long scatter(long bytes) {
    scattered += bytes;
    return scattered;
  }

  /** Works off the requests that are due. One thread calls this at a time. */
  void run() {
    List<Request> due =
        takeDue().stream()
            .filter(each -> database.approximateBytes(each.start(), each.end()) > 0)
            .toList();
    if (due.isEmpty()) {
      return;
    }
    // After a crash, a record would otherwise name rows whose files are gone.
    try {
      database.flush();
    } catch (StorageFailure e) {
      putBack(due);
      throw e;
    }
    opening.run(
        "give back disk space",
        rocks -> {
          for (Request request : due) {
            dropFiles(rocks, request);
          }
          compact(rocks, due);
          // RocksDB would otherwise delete some obsolete files only after its next job.
          rocks.disableFileDeletions();
          rocks.enableFileDeletions();
        });
  }

  /**
   * Drops the files within a range. A dropped file may hold the marker that hides older rows in
   * another file, so the range is deleted again. Rows that a crash leaves are named by no record.
   */
  private void dropFiles(RocksDB rocks, Request range) throws RocksDBException {
    if (database.approximateBytes(range.start(), range.end()) < Room.STEP) {
      return;
    }
    rocks.deleteFilesInRanges(
        rocks.getDefaultColumnFamily(), List.of(range.start(), range.end()), false);
    try (Database.Batch batch = database.batch()) {
      batch.deleteRange(range.start(), range.end());
      batch.write();
    }
  }

  private void compact(RocksDB rocks, List<Request> ranges) throws RocksDBException {
    List<LiveFileMetaData> files = rocks.getLiveFilesMetaData();
    try (CompactRangeOptions options =
        new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setAllowWriteStall(true)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)) {
      for (Request range : ranges) {
        long deleted = database.approximateBytes(range.start(), range.end());
        if (deleted > 0 && deleted * MOST_REWRITTEN >= bytesOfFiles(files, range)) {
          rocks.compactRange(null, range.start(), range.end(), options);
          files = rocks.getLiveFilesMetaData();
        } else {
          scatter(deleted);
        }
      }
      long waiting = scatter(0);
      if (waiting > 0 && waiting * MOST_REWRITTEN >= database.diskBytes()) {
        rocks.compactRange(null, null, null, options);
        scatter(-waiting);
      }
    } catch (RocksDBException e) {
      if (RocksErrors.faultOf(e) == Fault.DAMAGED) {
        throw e;
      }
      // The disk has no room for a compaction, or the database is closing. No row is affected.
      LOG.debug("The space of deleted rows comes back with a later compaction", e);
    }
  }

  /** Gives the size of the files that have a part of a range. A compaction rewrites them whole. */
  private static long bytesOfFiles(List<LiveFileMetaData> files, Request range) {
    long bytes = 0;
    for (LiveFileMetaData file : files) {
      if (Arrays.compareUnsigned(file.largestKey(), range.start()) >= 0
          && Arrays.compareUnsigned(file.smallestKey(), range.end()) < 0) {
        bytes += file.size();
      }
    }
    return bytes;
  }
}
