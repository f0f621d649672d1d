package org.raftactors.cluster.scenarios.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.fixtures.Await.done;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.fixtures.RealCluster;
import org.slf4j.LoggerFactory;

/** A node checks its settings before the first replica starts, and reports each problem once. */
class WrongLimitsTest {

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "raft-actors.tables, memory, 64",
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

  @Test
  void doubtfulSettings_areLoggedOnce() {
    Logger logger = (Logger) LoggerFactory.getLogger("org.raftactors");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      String settings =
          """
          raft-actors.tails.memry = 1 MiB
          raft-actors.starts.stuck-after = 90000
          raft-actors.persistence.rocksdb.store.close-timeout = 90000
          """;
      done(cluster.up("n1", settings).started());
    } finally {
      logger.detachAppender(log);
    }
    for (String key : List.of("tails.memry", "starts.stuck-after", "store.close-timeout")) {
      assertThat(log.list)
          .as(key)
          .filteredOn(line -> line.getFormattedMessage().contains(key))
          .hasSize(1);
    }
  }
}
