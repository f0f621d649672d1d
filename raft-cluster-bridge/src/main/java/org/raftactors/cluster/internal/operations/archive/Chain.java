package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Walks along the <i>chain</i> of an archive, from its newest segment to its oldest.
 *
 * <p>The chain is the whole segment with the highest stamp, together with its predecessors. Other
 * segments are ignored, so a deposed archiver and a repeated upload do no harm. If a predecessor is
 * lost, the chain has a break there, and goes on with the next whole segment before it.
 *
 * <p>It holds a <i>window</i> of the next names, within the limit of its inventory, and passes over
 * the inventory again for each further window. Belongs to one thread.
 */
final class Chain {

  private static final Comparator<SegmentName> ORDER =
      Comparator.comparing(SegmentName::stamp).thenComparing(SegmentName::id);

  private record Link(long number, int id) {}

  /** The segments that it has passed over because they are not whole, with the reasons. */
  final Map<SegmentName, String> skipped = new LinkedHashMap<>();

  private final Inventory inventory;
  private final NavigableSet<SegmentName> window = new TreeSet<>(ORDER);
  private final Map<Link, SegmentName> links = new HashMap<>();

  /** The highest number of the segments before the window, or -1 if there are none. */
  private long highestBeyond = Long.MAX_VALUE;

  private @Nullable SegmentName passed;
  private @Nullable SegmentName last;
  private @Nullable SegmentName predecessor;

  Chain(Inventory inventory) {
    this.inventory = inventory;
  }

  /** Returns the next older segment of the chain, or null at its end. */
  @Nullable SegmentName next() throws IOException {
    predecessor = last == null ? null : links.get(new Link(last.number() - 1, last.previous()));
    if (last != null && predecessor == null && last.number() - 1 <= highestBeyond) {
      fill();
    }
    while (true) {
      if (window.isEmpty() && highestBeyond >= 0) {
        fill();
      }
      SegmentName each = window.pollLast();
      if (each == null) {
        return null;
      }
      passed = each;
      links.remove(new Link(each.number(), each.id()));
      if (predecessor != null ? each.equals(predecessor) : isWhole(each)) {
        last = each;
        return each;
      }
    }
  }

  /** Reads the next window, and looks for the predecessor among all older segments. */
  private void fill() throws IOException {
    window.clear();
    links.clear();
    highestBeyond = -1;
    predecessor = null;
    inventory.forEach(
        name -> {
          if (name instanceof SegmentName each
              && (passed == null || ORDER.compare(each, passed) < 0)) {
            predecessor = last != null && last.follows(each) ? each : predecessor;
            window.add(each);
            if (window.size() > inventory.limit) {
              highestBeyond = Math.max(highestBeyond, window.first().number());
              window.pollFirst();
            }
          }
        });
    window.forEach(each -> links.put(new Link(each.number(), each.id()), each));
  }

  private boolean isWhole(SegmentName name) throws IOException {
    try {
      var unused = inventory.archive.segment(name);
      return true;
    } catch (DamagedObjectException e) {
      if (skipped.size() < inventory.limit / 2) {
        skipped.put(name, String.valueOf(e.getMessage()));
      }
      return false;
    }
  }

  /** Goes on to the segment before one that it has just returned, unless there is a break. */
  @Nullable SegmentName before(SegmentName present) throws IOException {
    SegmentName older = next();
    return older != null && present.follows(older) ? older : null;
  }

  /** Goes on in the same way down to a number, and returns the last segment before any break. */
  SegmentName backTo(SegmentName present, long number) throws IOException {
    SegmentName reached = present;
    while (reached.number() > number) {
      SegmentName older = before(reached);
      if (older == null) {
        break;
      }
      reached = older;
    }
    return reached;
  }
}
