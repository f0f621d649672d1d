package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the restore points for which the store has all objects. A listing of two weeks has 120,000
 * segments, so most of their tables are not read.
 *
 * <p>A <i>stretch</i> is a full segment with the segments up to the next full one. If the store has
 * all that the full tables at both ends need, and no base has come and gone between them, it has
 * all that the tables between them need. If it lacks something at both ends, as it does before the
 * horizon of pruning, the stretch is left out. Only the other stretches, and the last one, are read
 * table by table.
 */
final class Restorable {

  private final Listing listing;
  private final List<SegmentName> points = new ArrayList<>();
  private long unbrokenFrom;

  private Restorable(Listing listing) {
    this.listing = listing;
  }

  /** Returns the points in the order of the chain. */
  static List<SegmentName> points(Listing listing, Progress progress) throws IOException {
    Restorable search = new Restorable(listing);
    List<SegmentName> chain = listing.chain();
    Table first = null;
    for (int place = 0, end; place < chain.size(); place = end) {
      int done = place;
      progress.tell(
          () -> "reading the table of segment %d of %d".formatted(done + 1, chain.size()));
      end = place + 1;
      while (listing.isLinked(end) && !chain.get(end).isFull()) {
        end++;
      }
      if (!listing.isLinked(place)) {
        search.unbrokenFrom = chain.get(place).number();
        first = chain.get(place).isFull() ? listing.tableAt(place).orElse(null) : null;
      }
      Table next = listing.isLinked(end) ? listing.tableAt(end).orElse(null) : null;
      if (first != null) {
        search.stretch(place, end, first, next);
      }
      first = next;
    }
    return search.points;
  }

  private void stretch(int from, int to, Table first, @Nullable Table next) throws IOException {
    if (next != null && isStored(first) && isStored(next) && showsAllNewBases(first, next)) {
      listing.chain().subList(from, to).stream().filter(SegmentName::isPoint).forEach(points::add);
    } else if (next == null || isStored(first) || isStored(next)) {
      var unused =
          listing.tables(
              from,
              to - 1,
              table -> {
                if (table.name().isPoint() && isStored(table)) {
                  points.add(table.name());
                }
              });
    }
  }

  private boolean isStored(Table table) {
    return table.lines().values().stream()
        .allMatch(line -> line.start().isStored(listing.bases()::contains, unbrokenFrom));
  }

  private static boolean showsAllNewBases(Table first, Table next) {
    Set<BaseName> added = next.bases().keySet();
    added.removeAll(first.bases().keySet());
    return added.size() == next.namedBases() - first.namedBases();
  }
}
