package org.raftactors.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.testkit.SimulationFailure;

/** Bugs in the state on disk, each of which the simulation of a {@code DiskMachine} must find. */
@Tag("long")
@ExtendWith(WithoutLog.class)
class PlantedStateBugsTest {

  static List<ClusterBug> bugs() {
    return List.of(
        bug(
            "record-in-a-batch-of-its-own",
            "rows/StoredState.java",
            "write.put(Layout.record(replica), next.encode());",
            "catalog.write(own -> own.put(Layout.record(replica), next.encode()));"),
        bug(
            "scan-misses-its-own-batch",
            "rows/KeyRows.java",
            "call.reader.cursor(",
            "call.access.catalog().database().cursor("),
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
            "holder.close();"));
  }

  private static ClusterBug bug(String name, String file, String original, String replacement) {
    return new ClusterBug(
        name, Promise.STATE_MACHINE_SAFETY, ClusterBug.STATE + file, original, replacement);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void plantedBug_isFound(ClusterBug bug, @TempDir Path directory)
      throws IOException, ReflectiveOperationException {
    try (URLClassLoader buggy = bug.plant(directory)) {
      Runnable search =
          (Runnable)
              buggy
                  .loadClass(StateOnDiskTest.Search.class.getName())
                  .getConstructor()
                  .newInstance();

      SimulationFailure failure = catchThrowableOfType(SimulationFailure.class, search::run);

      assertThat(failure).as("the failure that %s causes", bug).isNotNull();
    }
  }
}
