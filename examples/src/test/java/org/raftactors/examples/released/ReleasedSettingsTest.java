package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.examples.embedding.TicketOffice;
import org.raftactors.testkit.ports.FreePorts;

/** Configuration files that were written for a release go on working, and mean the same. */
class ReleasedSettingsTest {

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void releasedKeys_areStillThere(String release) throws Exception {
    assertThat(keys(ReleasedSettings.describe()))
        .as("a key with a better name keeps the released one as an alias")
        .containsAll(keys(upgraded(release)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void processes_endWithTheReleasedExitCodes(String release) throws Exception {
    assertThat(ReleasedSettings.describe())
        .containsAll(
            Released.lines(file(release)).stream().filter(line -> line.contains("exit-")).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  @Tag("long")
  void node_works_withEveryReleasedDefaultWrittenOut(String release) throws Exception {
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
            own.withFallback(ConfigFactory.parseString(String.join("\n", upgraded(release))))
                .withFallback(
                    ConfigFactory.parseString(Released.text("bindings-" + release + ".conf")))
                .withFallback(ConfigFactory.load())
                .resolve());
    assertThat(office.take("meat").toCompletableFuture().get(60, TimeUnit.SECONDS))
        .isEqualTo("your number is 1");
    office.stop().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  /** Takes the changelog's steps for the settings of a release. */
  private static List<String> upgraded(String release) throws Exception {
    return Released.lines(file(release)).stream()
        .filter(line -> !line.startsWith("raft-actors.determinism."))
        .filter(line -> !line.startsWith("raft-actors.codecs.changed-values"))
        .toList();
  }

  private static String file(String release) {
    return "settings-" + release + ".conf";
  }

  private static List<String> keys(List<String> lines) {
    return lines.stream().map(line -> line.substring(0, line.indexOf(" = "))).toList();
  }
}
