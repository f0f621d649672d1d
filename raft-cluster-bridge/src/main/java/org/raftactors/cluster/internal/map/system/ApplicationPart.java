package org.raftactors.cluster.internal.map.system;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.PartitionId;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Marks a partition as one of a named application. The name of a partition is no such mark, because
 * release 0.2.0 let the main application create partitions with any name.
 *
 * @param application the name of the application
 * @param index of this partition, from 1 to the count
 * @param count number of partitions of the application
 */
public record ApplicationPart(String application, int index, int count) {

  /** The beginning of the names of all partitions of named applications. */
  public static final String PREFIX = "raft-actors.app/";

  /**
   * The library's own application, which stores the views. It exists only from format level 9 on,
   * where every node runs it. A node announces it only if it has a view, and so wants it created.
   */
  public static final String VIEWS = "raft-views";

  private static final String NAME = "[A-Za-z0-9._-]{1,64}";
  private static final Pattern APPLICATION = Pattern.compile(NAME);
  private static final Pattern PARTITION =
      Pattern.compile(Pattern.quote(PREFIX) + "(" + NAME + ")/([1-9]\\d{0,2})/([1-9]\\d{0,2})");

  /** Returns the rule that the name or the size of an application breaks, if there is one. */
  public static Optional<String> problem(String application, int count) {
    if (!APPLICATION.matcher(application).matches()) {
      return Optional.of(
          "name = \"%s\": must be 1 to 64 letters, digits, dots, dashes and underscores"
              .formatted(SettingRules.shortened(application)));
    }
    return count >= 1 && count <= PartitionRules.MOST_AT_ONCE
        ? Optional.empty()
        : Optional.of(
            "partitions = %s: application '%s' must have 1 to %s"
                .formatted(count, application, PartitionRules.MOST_AT_ONCE));
  }

  /** Reverses {@link #partitionName}. Returns nothing for a name of any other form. */
  public static Optional<ApplicationPart> parse(String partitionName) {
    Matcher parts = PARTITION.matcher(partitionName);
    if (!parts.matches()) {
      return Optional.empty();
    }
    int index = Integer.parseInt(parts.group(2));
    int count = Integer.parseInt(parts.group(3));
    return index <= count && problem(parts.group(1), count).isEmpty()
        ? Optional.of(new ApplicationPart(parts.group(1), index, count))
        : Optional.empty();
  }

  /** Returns the name of the partition. */
  public String partitionName() {
    return PREFIX + application + "/" + index + "/" + count;
  }

  /** Returns the key space of the application. */
  public KeySpace keys() {
    return new KeySpace(count);
  }

  /** Returns the positions that the partition holds in the key space of the application. */
  public PositionRange range() {
    return InitialMap.range(keys(), new PartitionId(index));
  }
}
