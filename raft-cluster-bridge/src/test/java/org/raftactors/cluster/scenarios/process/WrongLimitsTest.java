package org.raftactors.cluster.scenarios.process;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.fixtures.RealCluster;

/** A node checks its settings before the first replica starts. */
class WrongLimitsTest {

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "raft-actors.tables, memory, 64 B",
    "raft-actors.kept-results, memory, 25%",
    "raft-actors.tails, memory, 25%",
    "raft-actors.heap, memory, 25%",
    "raft-actors.starts, max-concurrent, auto",
    "raft-actors.snapshots, send-bytes-per-second, 10 MB/s",
    "raft-actors.replication-link, timeout, 2 sec"
  })
  void start_failsNamingTheSetting(String section, String key, String value) {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      String setting = "%s.%s = \"%s\"".formatted(section, key, value);
      // Otherwise the actor system could end before the test cluster has made its client.
      String all = setting + "\nraft-actors.node.terminate-when-refused = off";
      assertThatThrownBy(() -> done(cluster.up("n1", all).started()))
          .hasCauseInstanceOf(NodeStartException.class)
          .hasMessageContainingAll(section, key);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "log-archiv.directory = /mnt, log-archiv is no setting",
    "starts.stuck-after = 90000, has no unit",
    "persistence.rocksdb.store.close-timeout = 90000, close-timeout = 90000 is not",
    "log-archive.directory = \"target/$STAGE/log\", was not expanded",
    "log-archive.keep = 14m, at least 1d",
    "log-archive.keep = 23h, at least 1d",
    "periodic-backups.every = 1m, at least an hour"
  })
  void slip_stopsTheStart(String line, String refusal) {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      String all = "raft-actors { " + line + ", node.terminate-when-refused = off }";
      assertThatThrownBy(() -> done(cluster.up("n1", all).started())).hasMessageContaining(refusal);
    }
  }
}
