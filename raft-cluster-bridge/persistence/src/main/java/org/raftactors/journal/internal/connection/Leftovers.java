package org.raftactors.journal.internal.connection;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds what an application has left with its old journal, where it would fail without a sign. */
final class Leftovers {

  private static final String DEFAULT = "pekko.persistence.journal.plugin";
  private static final String STORE = "pekko.persistence.snapshot-store.plugin";
  private static final String BINDINGS = "event-adapter-bindings";

  /** The ids that applications name in their code, as in {@code JdbcReadJournal.Identifier()}. */
  private static final List<Map.Entry<String, String>> IDS_IN_CODE =
      List.of(
          Map.entry("jdbc-read-journal", "query"),
          Map.entry("jdbc-durable-state-store", "state"),
          Map.entry("pekko.persistence.r2dbc.query", "query"),
          Map.entry("pekko.persistence.r2dbc.state", "state"),
          Map.entry("pekko.persistence.cassandra.query", "query"));

  /** The old plugins by their ids, and the sections in which an application configures them. */
  private static final Map<String, String> OLD_PLUGINS =
      Map.of(
          "jdbc-journal", "jdbc-journal",
          "jdbc-durable-state-store", "jdbc-durable-state-store",
          "pekko.persistence.r2dbc.journal", "pekko.persistence.r2dbc",
          "pekko.persistence.cassandra.journal", "pekko.persistence.cassandra");

  private final Config config;
  private final List<String> warnings = new ArrayList<>();

  private Leftovers(Config config) {
    this.config = config;
  }

  /** Gives the warnings, if the default journal is replicated. */
  static List<String> in(Config config) {
    Leftovers found = new Leftovers(config);
    if (HarmfulSettings.isReplicated(config, DEFAULT)) {
      IDS_IN_CODE.forEach(each -> found.checkId(each.getKey(), each.getValue()));
    }
    return found.warnings;
  }

  /** Refuses the leftovers that lose data. A line after the include overrides the include. */
  static void refuse(Config config) {
    if (TestPlugins.advice(config).isPresent()) {
      return;
    }
    boolean isReplicated = HarmfulSettings.isReplicated(config, DEFAULT);
    boolean hasStore =
        !List.of("", "pekko.persistence.no-snapshot-store").contains(config.getString(STORE));
    if (hasStore && isReplicated != HarmfulSettings.isReplicated(config, STORE)) {
      String other = isReplicated ? STORE : DEFAULT;
      String text =
          "is %s, but %s is replicated, so an entity can miss its snapshot or keep it after a"
              + " restore, and recover a wrong state. Remove the setting, or set both settings to"
              + " the old plugins. An entity that needs data of the old plugin can name that plugin"
              + " in its code until the data is imported";
      throw new ConfigException.BadValue(
          config.getValue(other).origin(),
          other,
          text.formatted(config.getString(other), isReplicated ? DEFAULT : STORE));
    } else if (isReplicated) {
      new Leftovers(config).findAdapters("", config.root());
    }
  }

  /**
   * Refuses to begin an empty journal as the default of an application that has configured another
   * plugin. The nodes for an import begin the journal without that plugin.
   */
  static void refuseNewJournal(Config config) {
    String store = config.getString("raft-actors.node.journal.store");
    String[] files =
        new File(config.getString(store + ".directory"))
            .list((folder, name) -> name.matches("CURRENT|IDENTITY|restored"));
    if ((files != null && files.length > 0)
        || config.getBoolean("raft-actors.node.join")
        || !HarmfulSettings.isReplicated(config, DEFAULT)) {
      return;
    }
    for (String id : new TreeSet<>(OLD_PLUGINS.keySet())) {
      if (isOfOtherPlugin(config, id)
          && config.getConfig(OLD_PLUGINS.getOrDefault(id, id)).entrySet().stream()
              .anyMatch(each -> !"reference.conf".equals(each.getValue().origin().resource()))) {
        String text =
            "is configured, but this node would begin an empty journal, so every entity of that"
                + " plugin would recover as new. Copy the data with JournalImport first. For the"
                + " nodes of that import, or if there is nothing to copy, set %s.class = null";
        throw new ConfigException.BadValue(id, text.formatted(id));
      }
    }
  }

  private static boolean isOfOtherPlugin(Config config, String id) {
    return config.hasPath(id + ".class") && !HarmfulSettings.isOwn(config, id);
  }

  private void findAdapters(String prefix, ConfigObject section) {
    for (Map.Entry<String, ConfigValue> entry : new TreeMap<>(section).entrySet()) {
      if (entry.getValue() instanceof ConfigObject inner) {
        String path = prefix + ConfigUtil.joinPath(entry.getKey());
        if (inner.get(BINDINGS) instanceof ConfigObject bindings
            && !HarmfulSettings.isOwn(config, path)) {
          checkBindings(path, bindings);
        }
        findAdapters(path + ".", inner);
      }
    }
  }

  private void checkBindings(String path, ConfigObject bindings) {
    String journal = config.getString(DEFAULT);
    Set<String> missing = new TreeSet<>(bindings.keySet());
    if (config.getObject(journal).get(BINDINGS) instanceof ConfigObject own) {
      missing.removeAll(own.keySet());
    }
    if (!missing.isEmpty()) {
      throw new ConfigException.BadValue(
          bindings.origin(),
          path + "." + BINDINGS,
          "binds %s, but the default journal does not. It would store such events without their adapters, and tags cannot be added later. Copy event-adapters and %s into the section %s"
              .formatted(missing, BINDINGS, journal));
    }
  }

  private void checkId(String id, String plugin) {
    boolean isInUse = config.getString("pekko.persistence.state.plugin").equals(id);
    if (isOfOtherPlugin(config, id) && !isInUse) {
      warnings.add(
          "Queries and projections that name %1$s read the old database, and see nothing that is written to the replicated journal. Unless this process imports or exports, set %1$s = ${%2$s.%3$s}, or remove the old plugin's dependency."
              .formatted(id, JournalSettings.PATH, plugin));
    }
  }
}
