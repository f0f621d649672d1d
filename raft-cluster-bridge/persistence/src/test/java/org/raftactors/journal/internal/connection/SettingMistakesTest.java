package org.raftactors.journal.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.support.settings.SettingNames;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;

/** The settings of the journal and the lease as people type them. */
class SettingMistakesTest {

  private static final String NODE = "include required(classpath(\"raft-persistence.conf\"))\n";
  private static final String JOURNAL = JournalSettings.PATH + ".";

  @ParameterizedTest
  @CsvSource({
    "~deadline = 3600, milliseconds",
    "~query.poll-interval = 5, milliseconds",
    "~partitions-beside = 4.5, whole number",
    "~query.refresh-interval = 1s, is no setting",
    "~journal.deadline = 2m, is no setting",
    "~snapshot.circuit-breaker.timeout = 2m, is no setting",
    "~state.recovery-timout = 2m, is no setting",
    "~dispatcher.troughput = 2, is no setting",
    "~query.buffer-size = 32 B, at least 1 MiB",
    "~mode-of-nodes = beside, only a client",
    "raft-actors.node.founding-delay = 6, milliseconds",
    "raft-actors.persistence.rocksdb.query.stor = a, is no setting"
  })
  void doubtfulLine_isNamedAtTheStart(String typed, String doubt) {
    String line = typed.replace("~", JOURNAL);

    assertThat(warnings(NODE + line))
        .singleElement()
        .asString()
        .contains(line.substring(0, line.indexOf(' ')), doubt);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "~journal { event-adapters.tag = a.Tagger, event-adapter-bindings { \"a.Event\" = tag } }",
        "~journal.replay-filter.window-size = 10",
        "~snapshot.snapshot-is-optional = on",
        "~dispatcher.thread-pool-executor.keep-alive-time = 5s",
        "jdbc-read-journal = ${~query}"
      })
  void settingsThatPekkoReads_getNoWarning(String typed) {
    assertThat(warnings(NODE + typed.replace("~", JOURNAL))).isEmpty();
  }

  @Test
  void wrongTimeOfACopiedLease_isNamedAtTheStart() {
    assertThat(warnings(NODE + "short = ${raft-actors.lease} { heartbeat-timeout = 60 }"))
        .singleElement()
        .asString()
        .contains("lease short", "heartbeat-timeout is 60ms");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "include \"raft-persistance\"", "# CR ends no comment\r" + NODE})
  void missingInclude_isNamed(String text) {
    assertThat(warnings(text)).singleElement().asString().contains("raft-persistence.conf");
  }

  @Test
  void includeInsideABlock_isNamed() {
    assertThat(warnings("pekko {\n" + NODE + "}"))
        .singleElement()
        .asString()
        .contains("inside the block pekko");
  }

  @Test
  void clientWithTheModeOfItsNodes_isSentToTheRightSetting() {
    Config config = load("include \"shop-client\"\n" + JOURNAL + "mode = alone");

    assertThatThrownBy(() -> JournalSettings.read(config))
        .hasMessageContainingAll("must be client", "mode-of-nodes = alone");
  }

  @Test
  void clientWithTheModeOfItsNodes_startsWithoutAJournal() {
    String text =
        "include \"shop-client\"\npekko.actor.provider = local\n" + JOURNAL + "mode = beside";
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "client", load(text));
    try {
      assertThat(warnings(text)).singleElement().asString().contains("mode-of-nodes = beside");
      assertThatThrownBy(() -> Entity.recover(system, "cart"))
          .hasMessageContaining("mode-of-nodes = beside");
    } finally {
      system.terminate();
      JournalNodes.await(system.getWhenTerminated());
    }
  }

  private static List<String> warnings(String text) {
    Config config = load(text);
    try {
      return Stream.concat(SettingNames.check(config).stream(), SettingMistakes.in(config).stream())
          .toList();
    } catch (IllegalArgumentException refusal) {
      return List.of(refusal.getMessage());
    }
  }

  private static Config load(String text) {
    return ConfigFactory.load(ConfigFactory.parseString(text));
  }
}
