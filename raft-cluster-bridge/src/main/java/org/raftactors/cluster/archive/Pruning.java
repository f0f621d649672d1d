package org.raftactors.cluster.archive;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.raftactors.cluster.settings.ArchiveSettings;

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

  /** Returns the names of the objects that may be deleted. */
  static List<Object> unneeded(Listing listing, ArchiveSettings settings, long nowMillis)
      throws IOException {
    int place = listing.fullBefore(newestOldPoint(listing.chain(), settings, nowMillis));
    Table horizon = place < 0 ? null : listing.tableAt(place).orElse(null);
    if (horizon == null) {
      return List.of();
    }
    long needed =
        horizon.lines().values().stream()
            .mapToLong(line -> line.start().since())
            .filter(since -> since > 0)
            .min()
            .orElse(Long.MAX_VALUE);
    while (listing.isLinked(place) && listing.chain().get(place).number() > needed) {
      place--;
    }
    Stamp first = listing.chain().get(place).stamp();
    return Stream.<Object>concat(
            listing.segments().stream().filter(each -> each.stamp().isBefore(first)),
            listing.bases().stream().filter(each -> isReplaced(each, horizon)))
        .toList();
  }

  private static int newestOldPoint(
      List<SegmentName> chain, ArchiveSettings settings, long nowMillis) {
    long keep = settings.keep().toMillis();
    long longest = Math.min(ArchiveWatch.BEHIND.toMillis(), keep / 10);
    long covered = 0;
    long next = Long.MIN_VALUE;
    for (int place = chain.size() - 1; place >= 0; place--) {
      SegmentName each = chain.get(place);
      if (each.isPoint()) {
        covered += next > each.millis() ? Math.min(longest, next - each.millis()) : 0;
        next = each.millis();
        if (covered >= keep / 2 && nowMillis - each.millis() > keep) {
          return place;
        }
      }
    }
    return -1;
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
