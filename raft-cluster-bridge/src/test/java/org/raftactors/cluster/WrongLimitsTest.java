package org.raftactors.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.cluster.TestCluster.done;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings that all replicas of a node share are checked before the first replica starts. */
class WrongLimitsTest {

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "raft-actors.tables, memory, 64",
    "raft-actors.kept-results, memory, 25%",
    "raft-actors.tails, memory, 25%",
    "raft-actors.starts, max-concurrent, auto",
    "raft-actors.snapshots, send-bytes-per-second, 10 MB/s",
    "raft-actors.replication-link, timeout, 2 sec"
  })
  void start_failsNamingTheSetting(String section, String key, String value) {
    try (TestCluster cluster = new TestCluster(directory, "n1")) {
      String setting = "%s.%s = \"%s\"".formatted(section, key, value);
      assertThatThrownBy(() -> done(cluster.up("n1", setting).started()))
          .hasCauseInstanceOf(NodeStartException.class)
          .hasMessageContainingAll(section, key);
    }
  }
}
