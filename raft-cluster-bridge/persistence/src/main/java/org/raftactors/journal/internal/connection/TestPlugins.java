package org.raftactors.journal.internal.connection;

import com.typesafe.config.Config;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Recognizes a test that loads application.conf and replaces only some plugins. Such a test must
 * neither open the directory nor reach the nodes of that file by accident, and a refused node would
 * end the JVM of the tests.
 */
final class TestPlugins {

  private static final String JOURNAL = "pekko.persistence.journal.plugin";
  private static final String STATE = "pekko.persistence.state.plugin";
  private static final List<Map.Entry<String, String>> REPLACEMENTS =
      List.of(
          Map.entry(JOURNAL, "pekko.persistence.journal.inmem"),
          Map.entry(
              "pekko.persistence.snapshot-store.plugin", "pekko.persistence.snapshot-store.local"),
          Map.entry(STATE, "pekko.persistence.testkit.state"));

  private TestPlugins() {}

  /** Names the plugin for tests and the plugins that are left to replace, if this is a test. */
  static Optional<String> advice(Config config) {
    List<String> lines =
        REPLACEMENTS.stream()
            .filter(each -> HarmfulSettings.isReplicated(config, each.getKey()))
            .map(each -> each.getKey() + " = " + each.getValue())
            .toList();
    String rest =
        lines.isEmpty()
            ? ""
            : " Other default plugins are still replicated, and need a node. If this is a test that uses them, also set %s. Every event-sourced actor uses the snapshot store."
                .formatted(String.join(" and ", lines));
    return Stream.of(JOURNAL, STATE)
        .filter(setting -> isForTests(config.getString(setting)))
        .findFirst()
        .map(setting -> consequence(config, setting) + rest);
  }

  // The line may be a leftover in production, so the advice for tests comes last.
  private static String consequence(Config config, String setting) {
    return "%s are not stored by the replicated journal, and are lost when this process ends. Unless this is a test, remove the line %s = %s (%s), which selects a plugin that keeps its data only in memory."
        .formatted(
            setting.equals(JOURNAL) ? "Events" : "Durable states",
            setting,
            config.getString(setting),
            config.getValue(setting).origin().description());
  }

  private static boolean isForTests(String plugin) {
    return plugin.equals("pekko.persistence.journal.inmem")
        || plugin.startsWith("pekko.persistence.testkit.");
  }

  /** Gives a journal that fails each call, if this is a test whose node would find no data. */
  static Optional<JournalCluster> insteadOfARefusedNode(Config config) {
    return advice(config)
        .filter(any -> lacksData(config))
        .map(text -> new NoNode("the replicated journal has no node in this process. " + text));
  }

  private static boolean lacksData(Config config) {
    String store = config.getString("raft-actors.node.journal.store");
    String[] files = new File(config.getString(store + ".directory")).list();
    return (files == null || files.length == 0)
        && !config.getString("raft-actors.node.bootstrap").equals("auto")
        && !config.getBoolean("raft-actors.node.bootstrap")
        && !config.getBoolean("raft-actors.node.join");
  }
}
