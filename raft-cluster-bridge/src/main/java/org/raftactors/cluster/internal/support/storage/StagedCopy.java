package org.raftactors.cluster.internal.support.storage;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.PartitionId;
import org.raftactors.internal.commands.reshape.MergeSource;

/**
 * Identity of a node's copy of the source of a merge. All of it stands in the name of the file, so
 * the copy is found and judged without its plan.
 *
 * @param plan id of the merge
 * @param source the state in the copy
 * @param survivor the partition that absorbs it
 * @param absorbedIn generation of the survivor from then on
 */
public record StagedCopy(long plan, MergeSource source, PartitionId survivor, long absorbedIn) {

  private static final Pattern NAME =
      Pattern.compile("#-p#-g#-into-p#-g#(?:\\..+)?".replace("#", "(\\d{1,18})"));

  String name() {
    return String.format(
        Locale.ROOT,
        "%d-p%d-g%d-into-p%d-g%d",
        plan,
        source.partition().value(),
        source.generation(),
        survivor.value(),
        absorbedIn);
  }

  /** Reads the name of a copy or of its draft; empty if it is neither. */
  static Optional<StagedCopy> named(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new StagedCopy(
            number(parts, 1),
            new MergeSource(new PartitionId(number(parts, 2)), number(parts, 3)),
            new PartitionId(number(parts, 4)),
            number(parts, 5)));
  }

  private static long number(Matcher parts, int group) {
    return Long.parseLong(parts.group(group));
  }
}
