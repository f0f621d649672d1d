package org.raftactors.internal.support.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
  void unknownName_isRefused(String name, String message) {
    assertThatThrownBy(() -> SettingNames.check(with("raft-actors." + name + " = 3")))
        .hasMessageContainingAll(message, "Correct the name");
  }

  @Test
  void settingsOfAbsentModules_areAccepted() throws IOException {
    Config all = ConfigFactory.empty();
    for (String module :
        List.of(
            "",
            "admin",
            "persistence",
            "spring",
            "../raft-actors/state",
            "../raft-persistence-rocksdb")) {
      Path file = Path.of("../raft-cluster-bridge", module, "src/main/resources/reference.conf");
      all = all.withFallback(ConfigFactory.parseString(Files.readString(file)));
    }
    Config config =
        all.withOnlyPath("raft-actors").withFallback(ConfigFactory.defaultReference()).resolve();
    assertThat(SettingNames.check(config)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft-actor", "raftActors", "raft_actors", "raft.actors", "ratf-actors"})
  void misspelledPrefix_isRefused(String prefix) {
    assertThatThrownBy(() -> SettingNames.check(with(prefix + ".tails.memory = 1 MiB")))
        .hasMessageContainingAll(prefix + " is no setting", "begin with raft-actors");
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
        "raft-actors.snapshots.blocking-dispatcher { executor = my.Threads, lanes = 2 }",
        "my.raft-actors.tails.memory = 1 MiB, raft-actors = ${my.raft-actors}",
        "raft-actor.of-mine = 1, reactors.tails.a = 1, my.raft-actors.tails.a = 1"
      })
  void applicationSettings_areAccepted(String text) {
    assertThat(SettingNames.check(with(text))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pekko { raft-actors.tails.memory = 1 MiB }",
        "pekko.remote.artery { raft-actors { tails.memory = 1 MiB } }",
        "\"raft-actors.tails.memory\" = 1 MiB",
        "\"raft-actors.tails\" { memory = 1 MiB }"
      })
  void misplacedSetting_isRefused(String text) {
    assertThatThrownBy(() -> SettingNames.check(with(text)))
        .hasMessageContaining("does not set raft-actors.tails.memory");
  }

  @Test
  void settingInASectionOfTheApplication_isOnlyReported() {
    assertThat(SettingNames.check(with("second-node.raft-actors.tails.memory = 1 MiB")))
        .singleElement()
        .asString()
        .contains("does not set raft-actors.tails.memory");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "reports.directory = ${java.io.tmpdir}/reports",
        "user.dir = ${REPLACED_BY_A_SYSTEM_PROPERTY}",
        "raft-actors.mine.directory = ${java.io.tmpdir}/mine",
        "raft-actors.mine = ${raft-actors.tails} { a = 1 }, raft-actors.mine.a = 2"
      })
  void defaultsOfAnotherLibrary_areAccepted(String text, @TempDir Path directory)
      throws IOException {
    Files.writeString(directory.resolve("reference.conf"), text);
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    try (var loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, before)) {
      thread.setContextClassLoader(loader);
      assertThat(SettingNames.check(ConfigFactory.load())).isEmpty();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\r", "\n", "\r\n"})
  void lineEnds_areRefused_ifTheyHideSettings(String end, @TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("my node.conf");
    Files.writeString(file, "a = 1 # remark" + end + "  raft-actors.tails.memory = 1 MiB" + end);
    Config parsed = ConfigFactory.parseFile(file.toFile());

    for (Config own :
        List.of(parsed, ConfigFactory.parseMap(Map.of("config.file", file.toString())))) {
      if (parsed.hasPath("raft-actors")) {
        assertThat(SettingNames.check(ConfigFactory.load(own))).isEmpty();
      } else {
        assertThatThrownBy(() -> SettingNames.check(ConfigFactory.load(own)))
            .hasMessageStartingWith(file + " has lines that end in a bare carriage return");
      }
    }
  }
}
