package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one cluster as of one listing. Only the tools hold all names like this.
 *
 * @param chain the segments of the {@link Chain}, the oldest first
 * @param skipped the segments that have turned out not to be whole so far, with the reasons
 * @param width the number of segments that are read at once
 */
record Listing(
    Archive archive,
    Set<BaseName> bases,
    List<SegmentName> chain,
    Map<SegmentName, String> skipped,
    int width) {

  /** Lists the store, which is slow for a large archive. */
  static Listing of(Archive archive) throws IOException {
    return of(archive, archive.store().list());
  }

  static Listing of(Archive archive, List<String> names) throws IOException {
    Inventory inventory = new Inventory(archive, Integer.MAX_VALUE).listedBy(names::forEach);
    Set<BaseName> bases = new LinkedHashSet<>();
    inventory.forEach(
        name -> {
          if (name instanceof BaseName base) {
            bases.add(base);
          }
        });
    Listing all = newest(inventory);
    return new Listing(archive, bases, all.chain, all.skipped, ReadAhead.widthForTools());
  }

  @Nullable SegmentName head() {
    return chain.isEmpty() ? null : chain.get(chain.size() - 1);
  }

  /** Lists no bases, and only as much of the chain's end as half of the inventory's limit. */
  static Listing newest(Inventory inventory) throws IOException {
    List<SegmentName> chain = new ArrayList<>();
    Chain walk = new Chain(inventory);
    for (var each = walk.next();
        each != null && chain.size() < inventory.limit / 2;
        each = walk.next()) {
      chain.add(each);
    }
    Collections.reverse(chain);
    return new Listing(inventory.archive, Set.of(), chain, walk.skipped, 1);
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
    var reads = new ReadAhead<>(chain.subList(Math.max(0, full), last + 1), width, archive::table);
    for (int i = full; i >= 0 && i <= last && (i == full || isLinked(i)); i++) {
      try {
        table = reads.next().after(table);
      } catch (DamagedObjectException e) {
        skipped.put(chain.get(i), String.valueOf(e.getMessage()));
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
