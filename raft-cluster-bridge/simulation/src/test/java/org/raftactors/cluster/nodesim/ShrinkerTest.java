package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;

/** Shrinks drawn schedules against made-up failures, so that no node has to run. */
class ShrinkerTest {

  private static final Schedule SCHEDULE =
      LongStream.range(1, 100)
          .mapToObj(Run::draw)
          .filter(each -> each.steps().size() >= 30)
          .findFirst()
          .orElseThrow();

  private static List<Integer> shrink(Predicate<List<Integer>> fails) {
    return Shrinker.numbers(Shrinker.shrink(SCHEDULE, each -> fails.test(Shrinker.numbers(each))));
  }

  @Test
  void shrinker_keepsExactlyTheStepsThatTheFailureNeeds() {
    for (int first = 0; first < 29; first++) {
      for (int second = first + 1; second < 30; second++) {
        List<Integer> needed = List.of(first, second);

        assertThat(shrink(kept -> kept.containsAll(needed))).isEqualTo(needed);
      }
    }
  }

  @Test
  void shrinker_dropsAllSteps_ifTheFailureNeedsNone() {
    assertThat(shrink(kept -> true)).isEmpty();
  }

  @Test
  void shrinker_keepsAllSteps_ifEachShorterSchedulePasses() {
    assertThat(Shrinker.shrink(SCHEDULE, SCHEDULE::equals)).isEqualTo(SCHEDULE);
  }

  @Test
  void shrinker_keepsOneStep_ifAnyOfSeveralStepsCausesTheFailure() {
    assertThat(shrink(kept -> kept.contains(3) || kept.contains(20)))
        .hasSize(1)
        .containsAnyOf(3, 20);
  }

  @Test
  void shrinker_leavesTheSeedTheShapeAndTheKeptStepAsTheyWere() {
    Step needed = SCHEDULE.steps().get(17);

    Schedule shrunk = Shrinker.shrink(SCHEDULE, each -> each.steps().contains(needed));

    assertThat(shrunk)
        .isEqualTo(
            new Schedule(SCHEDULE.seed(), SCHEDULE.shape(), SCHEDULE.rounds(), List.of(needed)));
  }

  @Test
  void shrinker_needsFewerRunsThanThereAreSteps_ifOneStepCausesTheFailure() {
    List<List<Integer>> tried = new ArrayList<>();

    shrink(kept -> tried.add(kept) && kept.contains(11));

    assertThat(tried).hasSizeLessThan(SCHEDULE.steps().size() / 2);
  }
}
