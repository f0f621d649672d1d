package org.raftactors.settings;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingNamesTest {

  private static Config with(String text) {
    return ConfigFactory.load(ConfigFactory.parseString(text));
  }

  @ParameterizedTest
  @CsvSource({
    "nodes.partitions, raft-actors.nodes is no setting",
    "snapshot.max-concurrent-writes, raft-actors.snapshot is no setting",
    "snapshots.max-concurent-writes, raft-actors.snapshots.max-concurent-writes is no setting",
    "starts.max-concurent, the settings of raft-actors.starts are max-concurrent",
    "log-archiv.directory, raft-actors.log-archiv is no setting",
    "backups.directory, raft-actors.backups is no setting",
    "tails.memry, raft-actors.tails.memry",
    "replication-link.prt, raft-actors.replication-link.prt"
  })
  void unknownName_isReported(String name, String message) {
    assertThat(SettingNames.warnings(with("raft-actors." + name + " = 3")))
        .singleElement()
        .asString()
        .contains(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft-actor", "raftActors", "raft_actors", "raft.actors", "ratf-actors"})
  void misspelledPrefix_isReported(String prefix) {
    assertThat(SettingNames.warnings(with(prefix + ".tails.memory = 1 MiB")))
        .singleElement()
        .asString()
        .contains(prefix + " is no setting", "begin with raft-actors");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "raft-actors.tails.memory = 1 MiB",
        "raft-actors.mine { type = Dispatcher, executor = fork-join-executor }",
        "raft-actors.journal-of-mine { class = some.Journal, anything = 1 }",
        "raft-actors.second-store { directory = /data }, my.store = raft-actors.second-store",
        "raft-actors { mine.blocking.throughput = 1 }, my.dispatcher = raft-actors.mine.blocking",
        "raft-actors.old = null",
        "raft-actor.of-mine = 1, reactors.tails.a = 1, my.raft-actors.tails.a = 1"
      })
  void applicationSettings_areAccepted(String text) {
    assertThat(SettingNames.warnings(with(text))).isEmpty();
  }
}
