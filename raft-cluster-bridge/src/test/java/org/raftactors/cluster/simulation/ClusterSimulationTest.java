package org.raftactors.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random schedules of a whole cluster. {@code -Dcluster.schedules=N} plays more, {@code
 * -Dcluster.seed=S} begins at another seed. One that fails leaves its trace in {@code target}.
 */
class ClusterSimulationTest {

  private static final long FIRST = Long.getLong("cluster.seed", 1);
  private static final int SCHEDULES = Integer.getInteger("cluster.schedules", 20);
  private static final int QUICK_SCHEDULES = 3;

  @Test
  @DisplayName("113: ranges tile the key space, and all other promises hold")
  @Tag("long")
  void cluster_keepsItsPromises_inRandomSchedules() throws IOException {
    assertThat(failuresOfTheFirst(SCHEDULES)).isEmpty();
  }

  @Test
  void cluster_keepsItsPromises_inTheFirstSchedules() throws IOException {
    assertThat(failuresOfTheFirst(QUICK_SCHEDULES)).isEmpty();
  }

  private static List<AssertionError> failuresOfTheFirst(int schedules) throws IOException {
    List<AssertionError> failures = new ArrayList<>();
    for (long seed = FIRST; seed < FIRST + schedules; seed++) {
      Schedule schedule = new Schedule(seed);
      try {
        schedule.play();
      } catch (AssertionError | RuntimeException e) {
        Path trace = Path.of("target", "cluster-seed-" + seed + ".txt");
        Files.writeString(trace, String.join("\n", schedule.trace()) + "\n" + e + "\n");
        failures.add(new AssertionError("seed " + seed + ", see " + trace, e));
      }
    }
    return failures;
  }

  @Test
  void schedule_isTheSame_forTheSameSeed() {
    assertThat(trace(1)).isEqualTo(trace(1)).isNotEqualTo(trace(2));
  }

  @Test
  void schedules_reachEveryKindOfEvent() {
    List<String> unseen =
        new ArrayList<>(
            List.of(
                "crashes",
                "pauses",
                "Cut",
                "loses its disk",
                "is damaged",
                "replaces",
                "has left",
                "is forced to leave",
                "installs a snapshot",
                "SPLIT is DONE",
                "SPLIT is DROPPED",
                "MERGE is DONE",
                "MERGE is DROPPED",
                "REMOVAL is DONE",
                "joins without a seed",
                "lacks a source",
                "p0 commits",
                "p1 commits"));
    for (long seed = 1; seed <= 200 && !unseen.isEmpty(); seed++) {
      unseen.removeIf(trace(seed)::contains);
    }
    assertThat(unseen).isEmpty();
  }

  private static String trace(long seed) {
    Schedule schedule = new Schedule(seed);
    schedule.play();
    return String.join("\n", schedule.trace());
  }
}
