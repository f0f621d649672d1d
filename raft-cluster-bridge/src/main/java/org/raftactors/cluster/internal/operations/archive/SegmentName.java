package org.raftactors.cluster.internal.operations.archive;

import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a segment, without the cluster's id before it. It tells enough that a listing shows
 * the chain and all restore points.
 *
 * <p>The name is {@code segment.TERM.NUMBER.MILLIS.ID.PREVIOUS.MARKS}. The term is the archiver's
 * term in the system partition, and the number counts the segments. The first mark is "f" for a
 * full table, or "c" for a table with only the changed lines. The second mark is "p" for a restore
 * point, or else "n".
 *
 * @param millis the archiver's wall clock at the instant of the round
 * @param id random, so that no name is written twice
 * @param previous the id of the predecessor, which has the previous number
 * @param isFull true if its table has all lines
 */
record SegmentName(
    Stamp stamp, long millis, int id, int previous, boolean isFull, boolean isPoint) {

  private static final Pattern FORM =
      Pattern.compile(
          "segment\\.(\\d{1,18})\\.(\\d{1,18})\\.(-?\\d{1,18})\\.([0-9a-f]{8})\\.([0-9a-f]{8})\\.([fc])([pn])");

  static Optional<SegmentName> parse(String text) {
    Matcher parts = FORM.matcher(text);
    return parts.matches()
        ? Optional.of(
            new SegmentName(
                new Stamp(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))),
                Long.parseLong(parts.group(3)),
                HexFormat.fromHexDigits(parts.group(4)),
                HexFormat.fromHexDigits(parts.group(5)),
                parts.group(6).equals("f"),
                parts.group(7).equals("p")))
        : Optional.empty();
  }

  long number() {
    return stamp.number();
  }

  Instant time() {
    return Instant.ofEpochMilli(millis);
  }

  boolean follows(SegmentName other) {
    return previous == other.id && number() == other.number() + 1;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "segment.%06d.%010d.%d.%08x.%08x.%s%s",
        stamp.term(),
        number(),
        millis,
        id,
        previous,
        isFull ? "f" : "c",
        isPoint ? "p" : "n");
  }
}
