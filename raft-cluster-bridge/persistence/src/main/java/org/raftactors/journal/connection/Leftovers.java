package org.raftactors.journal.connection;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds what an application has left with its old journal, where it now fails without a sign. */
final class Leftovers {

  private static final String DEFAULT = "pekko.persistence.journal.plugin";
  private static final String BINDINGS = "event-adapter-bindings";

  /** The ids that applications name in their code, as in {@code JdbcReadJournal.Identifier()}. */
  private static final List<Map.Entry<String, String>> IDS_IN_CODE =
      List.of(
          Map.entry("jdbc-read-journal", "query"),
          Map.entry("jdbc-durable-state-store", "state"),
          Map.entry("pekko.persistence.r2dbc.query", "query"),
          Map.entry("pekko.persistence.r2dbc.state", "state"),
          Map.entry("pekko.persistence.cassandra.query", "query"));

  private final Config config;
  private final List<String> warnings = new ArrayList<>();

  private Leftovers(Config config) {
    this.config = config;
  }

  /** Gives the warnings, if the default journal is replicated. */
  static List<String> in(Config config) {
    Leftovers found = new Leftovers(config);
    if (HarmfulSettings.isReplicated(config, DEFAULT)) {
      found.findAdapters("", config.root());
      IDS_IN_CODE.forEach(each -> found.checkId(each.getKey(), each.getValue()));
    }
    return found.warnings;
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
      warnings.add(
          "%s.%s binds %s, but the default journal does not. It stores such events without their adapters, and tags cannot be added later. Copy event-adapters and %s into the section %s."
              .formatted(path, BINDINGS, missing, BINDINGS, journal));
    }
  }

  private void checkId(String id, String plugin) {
    boolean isInUse = config.getString("pekko.persistence.state.plugin").equals(id);
    if (config.hasPath(id + ".class") && !HarmfulSettings.isOwn(config, id) && !isInUse) {
      warnings.add(
          "Queries and projections that name %1$s read the old database, and see nothing that is written to the replicated journal. Unless this process imports or exports, set %1$s = ${%2$s.%3$s}, or remove the old plugin's dependency."
              .formatted(id, JournalSettings.PATH, plugin));
    }
  }
}
