package org.raftactors.cluster.scenarios.losses;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.operations.recovery.ClusterRecovery;

/** An operator recovers as root, and the node then starts as the user of its service. */
@EnabledIfSystemProperty(named = "user.name", matches = "root")
@Tag("release")
@Tag("nodes")
class RecoveryAsRootTest {

  private static final int SERVICE = 65534;

  @TempDir Path directory;

  private static List<Path> filesOfRoot(Path node) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(node)) {
      for (Path each : files.toList()) {
        if (Files.getAttribute(each, "unix:uid").equals(0)) {
          found.add(each);
        }
      }
    }
    return found;
  }

  @Test
  void recovery_givesOnlyItsOwnFilesToTheUserOfTheNode() throws Exception {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      cluster.up("n1", "raft-actors.node.partitions = 1");
      cluster.awaitReady();
      cluster.put("n1", "key", "value");
    }
    Path node = directory.resolve("n1");
    for (Path each : filesOfRoot(node)) {
      Files.setAttribute(each, "unix:uid", SERVICE);
    }
    Path foreign = Files.createDirectory(node.resolve("lost+found"));
    ClusterRecovery recovery = ClusterRecovery.of(node);

    recovery.apply(ClusterRecovery.plan(List.of(recovery.collect()), Set.of()));

    assertThat(filesOfRoot(node)).containsExactly(foreign);
  }
}
