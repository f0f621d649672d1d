package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;

/**
 * Deletes what no restore point within {@code keep} needs. It goes only by the store, so any node
 * may do it at any time, and may stop halfway.
 *
 * <p>The <i>horizon</i> is the last full segment before the newest point that is older than {@code
 * keep}. In case a clock has leapt, it must also be followed by points that cover half of {@code
 * keep}. A point covers the time until the next point, but no more than five minutes, so a leap or
 * an outage counts for little.
 */
final class Pruning {

  private Pruning() {}

  /** Shows the names of the objects that may be deleted to a visitor. */
  static void forEachUnneeded(
      Inventory inventory, ArchiveSettings settings, long nowMillis, Inventory.Visitor visitor)
      throws IOException {
    Chain chain = new Chain(inventory);
    SegmentName first = newestOldPoint(chain, settings, nowMillis);
    while (first != null && !first.isFull()) {
      first = chain.next();
    }
    if (first == null) {
      return;
    }
    Table horizon;
    try {
      horizon = inventory.archive.table(first);
    } catch (DamagedObjectException e) {
      return; // The next full segment will be the horizon.
    }
    Stamp firstKept = chain.backTo(first, horizon.firstNeeded()).stamp();
    inventory.forEach(
        name -> {
          if ((name instanceof SegmentName segment && segment.stamp().isBefore(firstKept))
              || (name instanceof BaseName base && isReplaced(base, horizon))) {
            visitor.visit(name);
          }
        });
  }

  private static @Nullable SegmentName newestOldPoint(
      Chain chain, ArchiveSettings settings, long nowMillis) throws IOException {
    long keep = settings.keep().toMillis();
    long longest = Math.min(ArchiveWatch.BEHIND.toMillis(), keep / 10);
    long covered = 0;
    long next = Long.MIN_VALUE;
    for (SegmentName each = chain.next(); each != null; each = chain.next()) {
      if (each.isPoint()) {
        covered += next > each.millis() ? Math.min(longest, next - each.millis()) : 0;
        next = each.millis();
        if (covered >= keep / 2 && nowMillis - each.millis() > keep) {
          return each;
        }
      }
    }
    return null;
  }

  /** A partition without a line has ended, unless it was made after the horizon. */
  private static boolean isReplaced(BaseName base, Table horizon) {
    Line line = horizon.lines().get(base.partition());
    if (line == null) {
      return base.stamp().isBefore(horizon.name().stamp());
    }
    BaseName named = line.start().base();
    return named != null && base.stamp().isBefore(named.stamp());
  }
}
