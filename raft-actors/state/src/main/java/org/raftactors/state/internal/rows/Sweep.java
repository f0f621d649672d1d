package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.Reader;

/**
 * Finds what a crash has left in the database. It reads the records, and looks only into the gaps
 * between their extents, so its time does not grow with the number of rows.
 */
final class Sweep {

  /** The replicas that have a readable record. */
  final List<String> replicas = new ArrayList<>();

  /** The addresses of the records that this release cannot read. */
  final List<byte[]> unreadable = new ArrayList<>();

  /** The extents with rows that no readable record names. */
  final List<Extent> orphans = new ArrayList<>();

  /** The replicas that have results, but no readable record. */
  final List<String> leftResults = new ArrayList<>();

  private final Database database;
  private long highestSpace;

  Sweep(Database database) {
    this.database = database;
    List<byte[]> gaps = new ArrayList<>();
    gaps.add(Layout.rowsStart());
    for (Extent named : readRecords()) {
      gaps.add(named.start());
      gaps.add(named.end());
      highestSpace = Math.max(highestSpace, Section.ROWS.of(named.space()));
    }
    gaps.add(Layout.rowsEnd());
    // The last opening may have deleted rows without giving back their space. The search does not
    // see these rows, and on a full disk no compaction removes them. The rows of an unreadable
    // record must stay whole until the deletion of that record is durable.
    if (unreadable.isEmpty()) {
      database.dropFiles(withoutEmptyRanges(gaps));
    }
    for (int i = 0; i < gaps.size(); i += 2) {
      search(gaps.get(i), gaps.get(i + 1));
    }
    searchResults();
  }

  /** Reads one result of each replica. */
  private void searchResults() {
    Set<String> recorded = new HashSet<>(replicas);
    byte[] from = Layout.resultsStart();
    while (true) {
      try (Reader.Cursor results = database.cursor(from, Layout.recordsStart(), false)) {
        if (!results.next()) {
          return;
        }
        String replica = Layout.replicaOfResult(results.key());
        if (!recorded.contains(replica)) {
          leftResults.add(replica);
        }
        from = Layout.afterResults(Layout.results(replica));
      }
    }
  }

  private static List<byte[]> withoutEmptyRanges(List<byte[]> bounds) {
    List<byte[]> kept = new ArrayList<>();
    for (int i = 0; i < bounds.size(); i += 2) {
      if (Layout.isBefore(bounds.get(i), bounds.get(i + 1))) {
        kept.addAll(bounds.subList(i, i + 2));
      }
    }
    return kept;
  }

  long highestSpace() {
    return highestSpace;
  }

  private List<Extent> readRecords() {
    List<Extent> named = new ArrayList<>();
    try (Reader.Cursor records =
        database.cursor(Layout.recordsStart(), Layout.rowsStart(), false)) {
      while (records.next()) {
        ReplicaRecord record = ReplicaRecord.decode(records.value());
        if (record == null) {
          unreadable.add(records.key());
        } else {
          replicas.add(Layout.replicaOf(records.key()));
          named.addAll(Section.ofAll(record.spaces().extents()));
        }
      }
    }
    named.sort(Comparator.comparing(Extent::start, Arrays::compareUnsigned));
    return named;
  }

  /** Notes one orphan for each space that has rows in a gap. */
  private void search(byte[] start, byte[] end) {
    byte[] from = start;
    while (Layout.isBefore(from, end)) {
      byte[] row;
      try (Reader.Cursor rows = database.cursor(from, end, false)) {
        if (!rows.next()) {
          return;
        }
        row = rows.key();
      }
      long space = Layout.spaceOf(row);
      long last = Layout.isBefore(end, Layout.end(space, -1)) ? Layout.positionOf(end) - 1 : -1;
      Extent orphan = new Extent(space, Layout.positionOf(row), last);
      orphans.add(orphan);
      highestSpace = Math.max(highestSpace, Section.ROWS.of(space));
      from = orphan.end();
    }
  }
}
