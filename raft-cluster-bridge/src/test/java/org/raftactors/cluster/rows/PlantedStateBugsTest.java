package org.raftactors.cluster.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.cluster.nodesim.planted.BlindSearch;
import org.raftactors.cluster.nodesim.planted.NodeBug;
import org.raftactors.cluster.nodesim.planted.Patch;
import org.raftactors.testkit.SimulationFailure;
import org.slf4j.LoggerFactory;

/** Bugs in the state on disk, each of which the simulation of a {@code DiskMachine} must find. */
@Tag("long")
class PlantedStateBugsTest {

  static List<Named<NodeBug.Edit>> bugs() {
    return List.of(
        bug(
            "record-in-a-batch-of-its-own",
            "rows/StoredState.java",
            "write.put(Layout.record(replica), next.encode());",
            "catalog.write(own -> own.put(Layout.record(replica), next.encode()));"),
        bug("cache-misses-a-deletion", "storage/CachedDatabase.java", "note(key, null);", ""),
        bug(
            "cache-keeps-a-value-of-the-same-length",
            "storage/RowCache.java",
            "System.arraycopy(value, 0, row.value, 0, value.length);",
            ""),
        bug(
            "scan-misses-its-own-batch",
            "rows/KeyRows.java",
            "call.reader.cursor(",
            "call.access.catalog().database().cursor("),
        bug(
            "snapshot-misses-the-waiting-rows",
            "rows/RowsMachine.java",
            "writeWaiting();\n    access.run(stored::catchUp);",
            "access.run(stored::catchUp);"),
        bug(
            "record-does-not-wait-for-its-rows",
            "rows/RowsMachine.java",
            "ended.rows.settle();",
            "access.run(() -> stored.advance(next, null, List.of()));"),
        bug(
            "parent-deletes-the-rows-of-its-child",
            "rows/RowsMachine.java",
            "open.detached.add(detached);",
            "open.detached.add(detached); open.dropped.addAll(moved.extents());"),
        bug(
            "storage-failure-is-swallowed",
            "rows/Access.java",
            "if (earlier != null) {",
            "if (earlier != null && closed) {"),
        bug(
            "database-reopens-under-a-sleeping-replica",
            "store/SharedDatabase.java",
            "holder.replica.restart(failure);",
            "holder.close();"),
        bug(
            "snapshot-forgets-the-clock",
            "rows/FrozenRows.java",
            "writer.header(keySpace, clock, seed, version);",
            "writer.header(keySpace, seed == null ? 0 : clock, seed, version);"),
        bug(
            "split-forgets-the-clock",
            "rows/FrozenRows.java",
            "writer.header(keySpace, clock, seed, version);",
            "writer.header(keySpace, seed == null ? clock : 0, seed, version);"),
        bug(
            "merge-keeps-the-clock-of-the-survivor",
            "rows/RowsMachine.java",
            "open.clock = Math.max(open.clock, source.clock());",
            ""));
  }

  private static Named<NodeBug.Edit> bug(
      String name, String file, String original, String replacement) {
    return Named.of(name, new NodeBug.Edit("state/" + file, original, replacement));
  }

  /**
   * Runs in the class loader of a bug, which has a log and a {@link SimulationFailure} of its own.
   */
  public static final class QuietSearch implements Runnable {
    @Override
    public void run() {
      ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.OFF);
      new StateOnDiskTest.Search().run();
    }
  }

  /** Runs in the copy of the code that has the blindly planted bugs. */
  public static final class Blind implements Callable<List<String>> {
    @Override
    public List<String> call() throws IOException {
      ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.OFF);
      return new BlindSearch(StateOnDiskTest::failureOf).run();
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "planted.blind", matches = "true")
  void blindBugs_areFoundByConsecutiveSeeds(@TempDir Path directory) throws Exception {
    Patch patch = new Patch(NodeBug.all().stream().flatMap(bug -> bug.edits().stream()).toList());

    assertThat(patch.search(Blind.class, directory))
        .as("the bugs that were not found")
        .isEqualTo(List.of());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void plantedBug_isFound(NodeBug.Edit bug, @TempDir Path directory)
      throws IOException, ReflectiveOperationException {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader buggy = new Patch(List.of(bug)).plant(directory)) {
      Thread.currentThread().setContextClassLoader(buggy);
      Runnable search =
          (Runnable) buggy.loadClass(QuietSearch.class.getName()).getConstructor().newInstance();

      var failure = assertThatThrownBy(search::run);
      if (bug.file().contains("Cache")) {
        failure.hasStackTraceContaining("The cache has a stale row");
      } else {
        failure.isInstanceOf(buggy.loadClass(SimulationFailure.class.getName()));
      }
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }
}
