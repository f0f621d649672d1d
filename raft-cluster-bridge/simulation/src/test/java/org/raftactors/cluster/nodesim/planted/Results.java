package org.raftactors.cluster.nodesim.planted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The state of a search in a file, with one line for each bug. A later search continues from the
 * file. The search for a bug begins anew if its line is deleted.
 */
public final class Results {

  private static final String HEAD = "bug\tlast seed\tschedules\treached\tviolation";

  /**
   * The state of the search for one bug.
   *
   * @param lastSeed the seed that has found the bug, or else the last seed that was chosen for it
   * @param schedules the number of seeds that were played
   * @param reached the number of these seeds that reached the bug
   * @param violation empty until the bug is found
   */
  public record Result(long lastSeed, int schedules, int reached, String violation) {

    public boolean isFound() {
      return !violation.isEmpty();
    }

    /** Returns this state with another last seed. */
    public Result at(long seed) {
      return new Result(seed, schedules, reached, violation);
    }

    /** Returns the state after one more schedule, which may have been chosen for another bug. */
    public Result after(long seed, boolean wasReached, String found) {
      return new Result(
          found.isEmpty() ? lastSeed : seed, schedules + 1, reached + (wasReached ? 1 : 0), found);
    }
  }

  private final Path file;
  private final Map<String, Result> results = new LinkedHashMap<>();

  /** Reads the file if it exists. */
  public Results(Path file) throws IOException {
    this.file = file;
    for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
      String[] cells = line.split("\t", -1);
      if (!line.equals(HEAD)) {
        results.put(
            cells[0],
            new Result(
                Long.parseLong(cells[1]),
                Integer.parseInt(cells[2]),
                Integer.parseInt(cells[3]),
                cells[4]));
      }
    }
  }

  public Result of(NodeBug bug) {
    return results.getOrDefault(bug.name(), new Result(0, 0, 0, ""));
  }

  /** Changes the state of a bug. The file is replaced in one step, so a search may be killed. */
  public void put(NodeBug bug, Result result) throws IOException {
    results.put(bug.name(), result);
    List<String> lines = new ArrayList<>(List.of(HEAD));
    results.forEach(
        (name, each) ->
            lines.add(
                "%s\t%d\t%d\t%d\t%s"
                    .formatted(name, each.lastSeed, each.schedules, each.reached, each.violation)));
    Path next = Files.write(file.resolveSibling(file.getFileName() + ".next"), lines);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
