package org.raftactors.cluster.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The objects of one cluster as of one listing, and their <i>chain</i>.
 *
 * <p>The chain is the whole segment with the highest stamp, together with its predecessors. Other
 * segments are ignored, so a deposed archiver and a repeated upload do no harm. If a predecessor is
 * lost, the chain has a break there, and goes on with the next whole segment before it.
 *
 * @param segments all of them, by ascending stamp
 * @param chain the oldest first
 */
record Listing(
    Archive archive, List<SegmentName> segments, Set<BaseName> bases, List<SegmentName> chain) {

  private record Link(long number, int id) {}

  /** Lists the store, which is slow for a large archive. */
  static Listing of(Archive archive) throws IOException {
    return of(archive, archive.store().list());
  }

  static Listing of(Archive archive, List<String> names) throws IOException {
    String prefix = archive.cluster() + ".";
    List<SegmentName> segments = new ArrayList<>();
    Set<BaseName> bases = new LinkedHashSet<>();
    for (String name : names) {
      if (name.startsWith(prefix)) {
        SegmentName.parse(name.substring(prefix.length())).ifPresent(segments::add);
        BaseName.parse(name.substring(prefix.length())).ifPresent(bases::add);
      }
    }
    segments.sort(Comparator.comparing(SegmentName::stamp).thenComparing(SegmentName::id));
    Map<Link, SegmentName> links = new HashMap<>();
    segments.forEach(each -> links.put(new Link(each.number(), each.id()), each));
    List<SegmentName> chain = new ArrayList<>();
    SegmentName wanted = null;
    for (int i = segments.size() - 1; i >= 0; i--) {
      SegmentName each = segments.get(i);
      if (wanted != null ? each.equals(wanted) : isWhole(archive, each)) {
        chain.add(each);
        wanted = links.get(new Link(each.number() - 1, each.previous()));
      }
    }
    Collections.reverse(chain);
    return new Listing(archive, segments, bases, chain);
  }

  private static boolean isWhole(Archive archive, SegmentName name) throws IOException {
    try {
      var unused = archive.segment(name);
      return true;
    } catch (DamagedObjectException e) {
      return false;
    }
  }

  /**
   * Tells whether the segment at a place of the chain follows the one before it without a break.
   */
  boolean isLinked(int place) {
    return place > 0 && place < chain.size() && chain.get(place).follows(chain.get(place - 1));
  }

  /** Returns the lowest number from which the chain leads to a place without a break. */
  long unbrokenFrom(int place) {
    int first = place;
    while (isLinked(first)) {
      first--;
    }
    return chain.get(first).number();
  }

  /** Returns the place of the last full segment at or before a place, or -1. */
  int fullBefore(int place) {
    int full = place;
    while (full >= 0 && !chain.get(full).isFull()) {
      full--;
    }
    return full;
  }

  /**
   * Reads the complete tables from a full segment on. It stops early at a break or at damage.
   *
   * @param last the place of the last table that is wanted
   * @return the last table that could be read
   */
  Optional<Table> tables(int full, int last, Consumer<Table> each) throws IOException {
    Table table = null;
    for (int i = full; i >= 0 && i <= last && (i == full || isLinked(i)); i++) {
      try {
        table = archive.table(chain.get(i)).after(table);
      } catch (DamagedObjectException e) {
        break;
      }
      each.accept(table);
    }
    return Optional.ofNullable(table);
  }

  /** Returns the complete table at a place, unless a segment that it needs is lost. */
  Optional<Table> tableAt(int place) throws IOException {
    return tables(fullBefore(place), place, any -> {})
        .filter(table -> table.name().equals(chain.get(place)));
  }

  /** Returns the newest table that can be completed. */
  Optional<Table> newestTable() throws IOException {
    Optional<Table> found = Optional.empty();
    for (int full = chain.size(); found.isEmpty() && full > 0; ) {
      full = fullBefore(full - 1);
      found = tables(full, chain.size() - 1, any -> {});
    }
    return found;
  }
}
