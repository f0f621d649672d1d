package org.raftactors.cluster.internal.operations.archive;

import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.PartitionId;

/**
 * The name of a base, without the cluster's id before it.
 *
 * <p>The name is {@code base.PARTITION.TERM.NUMBER.INDEX.ID}, where the term and the number are
 * those of the stamp. The object is an unchanged snapshot file.
 *
 * @param stamp that of the first segment after the base was asked for
 * @param index of the last entry that the snapshot includes
 * @param id random, so that no name is written twice
 */
record BaseName(PartitionId partition, Stamp stamp, long index, int id) {

  private static final Pattern FORM =
      Pattern.compile(
          "base\\.(\\d{1,18})\\.(\\d{1,18})\\.(\\d{1,18})\\.(\\d{1,18})\\.([0-9a-f]{8})");

  static Optional<BaseName> parse(String text) {
    Matcher parts = FORM.matcher(text);
    return parts.matches()
        ? Optional.of(
            new BaseName(
                new PartitionId(Long.parseLong(parts.group(1))),
                new Stamp(Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))),
                Long.parseLong(parts.group(4)),
                HexFormat.fromHexDigits(parts.group(5))))
        : Optional.empty();
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "base.%d.%d.%d.%d.%08x",
        partition.value(),
        stamp.term(),
        stamp.number(),
        index,
        id);
  }
}
