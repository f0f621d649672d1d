package org.raftactors.cluster.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.cluster.rows.ForgettingRun.Mode;
import org.raftactors.planted.Patch;
import org.raftactors.planted.PlantedBug;
import org.raftactors.planted.Switches;
import org.slf4j.LoggerFactory;

/** Plays {@link ForgettingRun}s. The property {@code forgetting.seeds} asks for more of them. */
class ForgettingPairsTest {

  private static final int SEEDS = Integer.getInteger("forgetting.seeds", 30);
  private static final String BUGS = "forgetting.txt";

  @ParameterizedTest
  @EnumSource(Mode.class)
  @Tag("long")
  void letters_arriveOnceAndLeaveNoMarks(Mode mode) {
    int forgotten = 0;
    int reopened = 0;
    int reopenedTogether = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      ForgettingRun run = new ForgettingRun(seed, mode);
      assertThatCode(run::play).as("seed %d", seed).doesNotThrowAnyException();
      forgotten += run.forgotten;
      reopened += run.reopened;
      reopenedTogether += run.reopenedTogether;
    }
    assertThat(forgotten).isGreaterThan(SEEDS);
    assertThat(reopened).isGreaterThanOrEqualTo(mode == Mode.WILD ? SEEDS / 5 : 0);
    assertThat(reopenedTogether).isGreaterThanOrEqualTo(mode == Mode.CROWD ? SEEDS / 5 : 0);
  }

  @Test
  @Tag("long")
  void plantedBugs_areFound() throws Exception {
    assertThat(new Patch(PlantedBug.in(BUGS)).search(Search.class))
        .as("the bugs that were not found")
        .isEqualTo(List.of());
  }

  /** Runs in the copy of the code that has the bugs. */
  public static final class Search implements Callable<List<String>> {
    @Override
    public List<String> call() {
      return PlantedBug.in(BUGS).stream()
          .filter(bug -> !isFound(bug))
          .map(PlantedBug::name)
          .toList();
    }

    private static boolean isFound(PlantedBug bug) {
      String[] start = bug.values("with").get(0).split(" ", 2);
      Mode mode = Mode.valueOf(start[0]);
      for (int seed = Integer.parseInt(start[1]); seed < 3_000; seed++) {
        ForgettingRun run = new ForgettingRun(seed, mode);
        String failure =
            Switches.with(List.of(bug.name()), () -> String.valueOf(catchThrowable(run::play)))
                .outcome();
        if (failure.contains(bug.breaks())) {
          LoggerFactory.getLogger(Search.class).warn("{} is found by seed {}", bug, seed);
          return true;
        }
      }
      return false;
    }
  }
}
