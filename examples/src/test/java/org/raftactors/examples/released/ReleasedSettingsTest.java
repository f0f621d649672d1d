package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.examples.embedding.TicketOffice;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Configuration files that were written for the last release go on working, and mean the same. */
class ReleasedSettingsTest {

  @TempDir private Path directory = Path.of("");

  @Test
  void releasedKeys_areStillThere() throws Exception {
    assertThat(keys(ReleasedSettings.describe()))
        .as("settings of the last release; each removal needs a gain and an upgrade step")
        .containsAll(keys(released()));
  }

  @Test
  void processes_endWithTheReleasedExitCodes() throws Exception {
    assertThat(ReleasedSettings.describe())
        .containsAll(released().stream().filter(line -> line.contains("exit-")).toList());
  }

  @Test
  @Tag("long")
  void node_works_withEveryReleasedDefaultWrittenOut() throws Exception {
    int port = FreePorts.one();
    Config own =
        ConfigFactory.parseString(
            """
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
            raft-actors.node { node-id = "n1", initial-nodes = ["n1@127.0.0.1:%d"], partitions = 1 }
            raft-actors.node.client.deadline = 50s # a busy machine takes its time to elect a leader
            raft-actors.persistence.rocksdb.store.directory = "%s"
            """
                .formatted(port, port, directory));
    TicketOffice office =
        new TicketOffice(
            own.withFallback(ConfigFactory.parseString(String.join("\n", released())))
                .withFallback(ConfigFactory.load())
                .resolve());
    assertThat(office.take("meat").toCompletableFuture().get(60, TimeUnit.SECONDS))
        .isEqualTo("your number is 1");
    office.stop().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private static List<String> released() throws Exception {
    return Released.lines("settings-" + Released.LAST + ".conf");
  }

  private static List<String> keys(List<String> lines) {
    return lines.stream().map(line -> line.substring(0, line.indexOf(" = "))).toList();
  }
}
