package org.raftactors.journal.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.journal.RaftPersistence;

class SettingsTest {

  private static final String NODE = "raft-persistence.conf";

  @ParameterizedTest
  @ValueSource(strings = {"", "-tls", "-client", "-client-tls"})
  void includedFile_selectsThePlugins_withoutHarm(String variant) {
    Config config = load("raft-persistence" + variant + ".conf", "");

    assertThat(List.of("journal", "snapshot-store", "state"))
        .map(kind -> config.getString("pekko.persistence." + kind + ".plugin"))
        .containsExactly(
            RaftPersistence.JOURNAL, RaftPersistence.SNAPSHOT_STORE, RaftPersistence.STATE_STORE);
    assertThat(JournalSettings.read(config).isClient()).isEqualTo(variant.contains("client"));
    assertThat(config.getString("pekko.remote.artery.transport").equals("tls-tcp"))
        .isEqualTo(variant.contains("tls"));
    assertThat(warnings(config)).isEmpty();
  }

  @Test
  void node_keepsItsOwnPluginsAndCreatesNoCluster() {
    Config config = ConfigFactory.load("shop-node");

    var partitions = StorageSettings.partitionSettings(config);

    assertThat(partitions.journalPluginId()).isEqualTo("raft-actors.node.journal");
    assertThat(partitions.snapshotPluginId()).isEqualTo("raft-actors.node.snapshot");
    assertThat(config.getBoolean("raft-actors.node.bootstrap")).isFalse();
  }

  @Test
  void client_isAMemberWithoutTheRoleOfNodes() {
    Config config = ConfigFactory.load("shop-client");

    assertThat(JournalSettings.read(config).isClient()).isTrue();
    assertThat(config.getString("pekko.actor.provider")).isEqualTo("cluster");
    assertThat(config.getStringList("pekko.cluster.roles")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "pekko.persistence.max-concurrent-recoveries, 1000000",
    "~.journal.recovery-event-timeout, 30s",
    "~.state.recovery-timeout, 30s",
    "~.journal.circuit-breaker.call-timeout, 10s",
    "~.snapshot.circuit-breaker.call-timeout, 20s",
    "~.journal.circuit-breaker.max-failures, 10",
    "~.snapshot.circuit-breaker.max-failures, 5",
    "~.journal.write-response-global-order, on"
  })
  void defaultOfPekko_getsAWarning(String setting, String value) {
    String path = setting.replace("~", JournalSettings.PATH);

    assertThat(warnings(load(NODE, path + " = " + value)))
        .first()
        .asString()
        .startsWith(path + " = " + value + " does harm");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "journal.plugin = jdbc-journal, snapshot-store.plugin = jdbc-snapshot-store",
        "snapshot-store.plugin = \"\"",
        "snapshot-store.plugin = pekko.persistence.no-snapshot-store",
        "journal.plugin = pekko.persistence.copy, copy = ${" + RaftPersistence.JOURNAL + "}"
      })
  void defaultPluginsThatFitTogether_getNoWarning(String plugins) {
    assertThat(warnings(load(NODE, "pekko.persistence { " + plugins + " }"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "mode, embedded, 'one of alone, beside, client'",
    "mode-of-nodes, client, 'one of alone, beside'",
    "partitions-beside, 101, from 1 to 100",
    "deadline, 10ms, from 1s to 10m"
  })
  void wrongValue_isRefused(String name, String value, String rule) {
    String path = JournalSettings.PATH + "." + name;

    assertThatThrownBy(() -> JournalSettings.read(load(NODE, path + " = " + value)))
        .isInstanceOf(ConfigException.BadValue.class)
        .hasMessageContainingAll(path, "is " + value + ", but must be " + rule);
  }

  @ParameterizedTest
  @CsvSource({
    "raft-persistence.conf, snapshot-store.plugin, pekko.persistence.snapshot-store.local",
    "raft-persistence-client.conf, snapshot-store.plugin, jdbc-snapshot-store",
    "raft-persistence.conf, journal.plugin, jdbc-journal"
  })
  void leftoverDefaultPlugin_isRefused(String file, String setting, String plugin) {
    String path = "pekko.persistence." + setting;

    assertThatThrownBy(() -> JournalSettings.read(load(file, path + " = " + plugin)))
        .isInstanceOf(ConfigException.BadValue.class)
        .hasMessageContainingAll(path, plugin, "wrong state", "Remove");
  }

  @Test
  void adaptersOfTheOldJournal_areRefused_untilTheyAreCopied() {
    String old = "jdbc-journal.event-adapter-bindings { \"shop.Event\" = tagging }\n";
    String copied = old.replace("jdbc-journal", RaftPersistence.JOURNAL);

    assertThatThrownBy(() -> JournalSettings.read(load(NODE, old)))
        .hasMessageContainingAll("jdbc-journal.event-adapter-bindings", "shop.Event", "Copy");
    assertThat(warnings(load(NODE, old + copied))).isEmpty();
  }

  @Test
  void idsOfTheOldJournal_getWarnings_untilTheyAreRedirected() {
    String readJournal = "jdbc-read-journal = ${raft-actors.persistence.replicated.query}";
    String store = "jdbc-durable-state-store = ${raft-actors.persistence.replicated.state}";
    Config config = load(NODE, "");

    assertThat(HarmfulSettings.of(config))
        .satisfiesExactly(
            text -> assertThat(text).contains(readJournal),
            text -> assertThat(text).contains(store));
    assertThat(Leftovers.in(load(NODE, readJournal + "\n" + store))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "pekko.persistence.journal.plugin = pekko.persistence.journal.inmem, Events",
    "pekko.persistence.state.plugin = pekko.persistence.testkit.state, Durable states"
  })
  void leftoverPluginForTests_isNamedWithItsLine(String line, String lost) {
    assertThat(TestPlugins.advice(load(NODE, line)).orElseThrow())
        .startsWith(lost + " are not stored by the replicated journal")
        .contains("remove the line " + line + " (String: 2)");
  }

  private static List<String> warnings(Config config) {
    // The tests have the JDBC plugin on their class path.
    Config withoutJdbc =
        config.withoutPath("jdbc-read-journal").withoutPath("jdbc-durable-state-store");
    return HarmfulSettings.of(withoutJdbc);
  }

  private static Config load(String file, String own) {
    String text = "include required(classpath(\"%s\"))%n%s".formatted(file, own);
    return ConfigFactory.load(ConfigFactory.parseString(text));
  }
}
