package org.raftactors;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A point in a partition's history: what happened up to and including this log position.
 *
 * @param partition the partition
 * @param generation of the partition's key range; 1 for one that never changed
 * @param term the term of the entry at the index
 * @param index the log index
 */
public record Token(PartitionId partition, long generation, long term, long index) {

  private static final Pattern TEXT = Pattern.compile("(\\d+)\\.(\\d+)\\.(\\d+)\\.(\\d+)");

  /**
   * The text form, for headers and logs.
   *
   * @return four numbers joined by dots: partition, generation, term, index
   */
  public String asText() {
    return partition.value() + "." + generation + "." + term + "." + index;
  }

  /**
   * Reads the text form.
   *
   * @param text as {@link #asText()} writes it, perhaps with white space around it
   * @return the token
   * @throws IllegalArgumentException naming the text, if it is not of that form
   */
  public static Token parse(String text) {
    Matcher parts = TEXT.matcher(text.strip());
    if (parts.matches()) {
      try {
        return new Token(
            new PartitionId(Long.parseLong(parts.group(1))),
            Long.parseLong(parts.group(2)),
            Long.parseLong(parts.group(3)),
            Long.parseLong(parts.group(4)));
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException("not a token: '" + text + "'", e);
      }
    }
    throw new IllegalArgumentException(
        "not a token: '"
            + text
            + "' (expected partition.generation.term.index, as asText() gives it)");
  }
}
