package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.nodesim.planted.NodeBug;
import org.raftactors.cluster.nodesim.planted.Patch;

/**
 * Random schedules of whole nodes find the bugs in {@code src/test/resources/planted-bugs}. Almost
 * any change of the code gives a seed another course, so no seeds are recorded. A build checks only
 * that the bugs still fit the sources, and the profile {@code planted-bugs} searches for them.
 */
class PlantedNodeBugsTest {

  private static Patch allBugs() throws IOException {
    return new Patch(NodeBug.all().stream().flatMap(bug -> bug.edits().stream()).toList());
  }

  @Test
  void everyBug_fitsTheSources() throws IOException {
    assertThat(NodeBug.all()).extracting(NodeBug::name).doesNotHaveDuplicates();
    assertThat(allBugs().files()).isNotEmpty();
  }

  @Test
  void manual_namesEachBugThatNoSearchHasFound() throws IOException {
    assertThat(Files.readString(Path.of("../src-docs/simulators.md")))
        .contains(NodeBug.all().stream().filter(NodeBug::isMissed).map(NodeBug::name).toList());
  }

  @Test
  @EnabledIfSystemProperty(named = "planted.all", matches = "true")
  void soughtBugs_areFoundByRandomSchedules(@TempDir Path directory) throws Exception {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader buggy = allBugs().plant(directory)) {
      Thread.currentThread().setContextClassLoader(buggy);
      Callable<?> search =
          (Callable<?>) buggy.loadClass(BugSearch.class.getName()).getConstructor().newInstance();

      assertThat(search.call()).as("the bugs that were not found").isEqualTo(List.of());
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }
}
