package org.raftactors.internal.commands.snapshot;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The verdict that a majority has another state than this replica. It is stored among the replica's
 * snapshots, and is deleted with them when the replica has been replaced.
 *
 * <p>The name holds the whole verdict, such as {@code 9-outvoted-writes-41-42}, and the content is
 * empty. So a disk without room for a snapshot can still store the verdict. The name sorts after
 * all snapshots, so no release prunes it.
 *
 * <p>Recovery and inspection use only those snapshots of an outvoted replica that are from before
 * the difference.
 *
 * @param byWrites true if the same entries have caused other writes, false if the entries differ
 * @param equalAt the highest index at which the state is known to be right, or 0
 * @param differsAt the lowest index at which the state is known to be wrong
 */
public record Outvoted(boolean byWrites, long equalAt, long differsAt) {

  private static final Pattern NAME =
      Pattern.compile("9-outvoted-(writes|entries)-([0-9]{1,18})-([0-9]{1,18})");

  /** Finds the verdict among the names of a store. */
  static Optional<Outvoted> among(List<String> names) {
    return names.stream()
        .map(NAME::matcher)
        .filter(Matcher::matches)
        .findFirst()
        .map(
            name ->
                new Outvoted(
                    name.group(1).equals("writes"),
                    Long.parseLong(name.group(2)),
                    Long.parseLong(name.group(3))));
  }

  String name() {
    return "9-outvoted-" + (byWrites ? "writes-" : "entries-") + equalAt + "-" + differsAt;
  }

  /** {@return the verdict as a clause of a message} */
  public String describe() {
    return "a majority has outvoted the replica, whose state may be wrong from entry "
        + (equalAt + 1)
        + " on";
  }
}
