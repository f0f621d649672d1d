package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Describes what a restore leaves out.
 *
 * @param pointer was read before the listing, or is not ahead of it
 */
record Omissions(Listing listing, Optional<Pointer> pointer) {

  /** Reads the pointer, and lists again if the cluster may have stored a segment meanwhile. */
  static Omissions of(Listing listing, Progress progress) throws IOException {
    Optional<Pointer> pointer = Optional.empty();
    try {
      pointer = Pointer.read(listing.archive());
    } catch (IOException | RuntimeException e) {
      progress.warn("the name of the newest segment cannot be read: " + Problems.describe(e));
    }
    boolean isBehind = pointer.isPresent() && pointer.get().isAfter(listing.head());
    return new Omissions(isBehind ? Listing.of(listing.archive()) : listing, pointer);
  }

  /**
   * Describes the segments that were whole once, and are not now.
   *
   * @param needsEnd true to fail if the listing has ended too early
   */
  Set<String> damage(boolean needsEnd) throws IOException {
    Set<String> damage = new LinkedHashSet<>();
    if (needsEnd && pointer.isPresent() && pointer.get().isAfter(listing.head())) {
      damage.add(pointer.get().loss(listing.archive()));
    }
    // An archiver continues only a segment that it has read back.
    Set<Integer> continued = new HashSet<>();
    listing.chain().forEach(each -> continued.add(each.previous()));
    listing.skipped().keySet().forEach(each -> continued.add(each.previous()));
    listing.skipped().entrySet().stream()
        .filter(each -> continued.contains(each.getKey().id()))
        .forEach(each -> damage.add(each.getValue()));
    return damage;
  }

  /** Names the skipped segments and the breaks of the chain. */
  void tell(boolean needsEnd, Progress progress) throws IOException {
    Set<String> damage = damage(needsEnd);
    damage.forEach(each -> progress.warn(each + ". It is damaged or lost, and is skipped"));
    listing.skipped().values().stream()
        .filter(each -> !damage.contains(each))
        .forEach(each -> progress.warn(each + ". It may be an unfinished upload, and is skipped"));
    List<SegmentName> chain = listing.chain();
    for (int i = 1; i < chain.size(); i++) {
      if (!listing.isLinked(i)) {
        progress.warn(
            "the store lacks the segments between %s and %s"
                .formatted(chain.get(i - 1), chain.get(i)));
      }
    }
    if (needsEnd && pointer.isEmpty()) {
      progress.warn(
          "the archive does not name its newest segment, so only the listing shows its end");
    }
  }

  /** Names an unusual distance between a point and the time that was asked for, or the present. */
  void tellDistance(SegmentName point, Optional<Instant> at, boolean uneven, Progress progress) {
    List<SegmentName> chain = listing.chain();
    long[] times =
        chain.stream().filter(SegmentName::isPoint).mapToLong(SegmentName::millis).toArray();
    long[] steps =
        IntStream.range(1, times.length).mapToLong(i -> times[i] - times[i - 1]).sorted().toArray();
    long usual = steps.length == 0 ? 0 : steps[(steps.length - 1) / 2];
    Duration distance =
        Duration.between(point.time(), at.orElseGet(ProcessEnvironment.ofCaller()::now));
    if (distance.toMillis() > (at.isPresent() ? 2 * usual : LogArchive.REACH.toMillis())) {
      progress.warn(
          "the restore point %s is %d s before %s, and lacks any newer writes"
              .formatted(
                  point.time(), distance.toSeconds(), at.map(Instant::toString).orElse("now")));
    }
    List<SegmentName> later = chain.subList(chain.indexOf(point) + 1, chain.size());
    if (at.isEmpty() && !uneven && !later.isEmpty()) {
      progress.warn(
          "the newer segments from %s to %s have no restore point, and are skipped. See restore --uneven"
              .formatted(later.get(0), listing.head()));
    }
  }
}
