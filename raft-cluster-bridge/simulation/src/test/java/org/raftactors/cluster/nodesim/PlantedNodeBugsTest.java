package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.raftactors.cluster.nodesim.archive.WithArchive;
import org.raftactors.cluster.nodesim.planted.BlindSearch;
import org.raftactors.cluster.nodesim.planted.NodeBug;
import org.raftactors.cluster.nodesim.resources.Scarcity;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.state.OnDisk;

/**
 * Random schedules of whole nodes find the bugs in {@code src/test/resources/planted-bugs}. Almost
 * any change of the code gives a seed another course, so no seeds are recorded. A build checks only
 * that the bugs still compile, and the profile {@code planted-bugs} searches for them.
 */
class PlantedNodeBugsTest {

  @Test
  @Tag("release")
  @Tag("planted")
  void allBugs_compileTogether() {
    assertThatNoException().isThrownBy(() -> NodeBug.patch().load(name -> true).close());
  }

  @Test
  @EnabledIfSystemProperty(named = "planted.all", matches = "true")
  void soughtBugs_areFoundByRandomSchedules() throws Exception {
    assertThat(NodeBug.patch().search(BugSearch.class))
        .as("the bugs that were not found")
        .isEqualTo(List.of());
  }

  @Test
  @EnabledIfSystemProperty(named = "planted.blind", matches = "true")
  void blindBugs_areFoundByConsecutiveSeeds() throws Exception {
    assertThat(NodeBug.patch().search(Blind.class))
        .as("the bugs that were not found")
        .isEqualTo(List.of());
  }

  /** Runs in the copy of the code that has the bugs. */
  public static final class Blind implements Callable<List<String>> {

    public Blind() {}

    @Override
    public List<String> call() throws IOException {
      return new BlindSearch(seed -> Optional.ofNullable(Run.withWholeApi(draw(seed)).violation()))
          .run();
    }

    private static Schedule draw(long seed) {
      return Scarcity.addTo(WithArchive.addTo(OnDisk.addTo(Run.draw(seed))));
    }
  }
}
