package org.raftactors.internal.support.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds names in the section {@code raft-actors} that nothing reads: typing errors with
 * consequences. Known are the names in the {@code reference.conf} of every module that is there. It
 * also finds misspellings of {@code raft-actors} itself.
 *
 * <p>An application may have sections of its own there for what Pekko or a store reads: plugins,
 * dispatchers, stores, and whatever another setting names by its path. Their content is not looked
 * at. The plugins and dispatchers of the modules may also have the settings that Pekko reads there.
 *
 * <p>One file often serves processes with different modules, so the settings of a module that is
 * not on the class path are not looked at either.
 */
public final class SettingNames {

  private static final Logger LOG = LoggerFactory.getLogger(SettingNames.class);

  private static final String ROOT = "raft-actors";

  /**
   * The defaults that this library's class loader sees, which the thread's loader may not see. They
   * are read once, because the configuration library caches its files for only one loader.
   */
  private static final Config OWN_DEFAULTS =
      oursIn(ConfigFactory.defaultReferenceUnresolved(SettingNames.class.getClassLoader()));

  /**
   * Any section of a plugin or a dispatcher has one of these. A store is known by the setting that
   * names it, and not by its {@code directory}, which a misspelled {@code log-archive} has, too.
   */
  private static final Set<String> MARKS = Set.of("class", "executor");

  private static final List<String> OF_DISPATCHERS =
      List.of("pekko.actor.default-dispatcher", "pekko.actor.default-mailbox");

  private static final Map<String, List<String>> OF_PLUGINS =
      Map.of(
          "journal",
          List.of("pekko.persistence.journal-plugin-fallback"),
          "snapshot",
          List.of("pekko.persistence.snapshot-store-plugin-fallback"),
          "state",
          List.of("pekko.persistence.state-plugin-fallback"));

  /** Pekko reads these in the section of a journal, but has no defaults for them. */
  private static final List<String> ADAPTERS =
      List.of(".journal.event-adapters", ".journal.event-adapter-bindings");

  /** The settings that other modules add. Their own defaults say what is valid below these. */
  private static final Pattern OF_OTHER_MODULES =
      Pattern.compile(
          "raft-actors\\.(admin(\\.(server|host-names))?|cbor-names\\..*|discovery|leader-balancing|lease|log-archive|node|periodic-backups|persistence(\\.(replicated|rocksdb))?|placement|remote|reshaping|security\\.tokens|sleep|spring|state)");

  private final Config config;
  private final List<String> problems = new ArrayList<>();

  private SettingNames(Config config) {
    this.config = config;
  }

  /**
   * Refuses unknown names and values that are probably mistyped, since the default would otherwise
   * stay in force unnoticed.
   *
   * @return warnings about settings in other sections, which the application may read itself
   * @throws IllegalArgumentException naming each such setting, its place and the remedy
   */
  public static List<String> check(Config config) {
    if (!config.isResolved()) {
      return List.of();
    }
    Config reference = reference();
    List<String> mistakes = new ArrayList<>(SettingValues.mistakes(config, reference));
    for (String problem : problems(config, reference)) {
      mistakes.add(
          problem
              + ". Correct the name, or delete the setting if the changelog has removed it. Keep"
              + " the application's own settings in a section with another name");
    }
    if (!mistakes.isEmpty()) {
      throw new IllegalArgumentException(String.join(". ", mistakes));
    }
    return List.copyOf(LostSettings.in(config));
  }

  /** Does the same, and logs the warnings. Call it once for each start. */
  public static void checkAndWarn(Config config) {
    check(config).forEach(LOG::warn);
  }

  /** Names what is no setting, and the settings of that section. */
  private static List<String> problems(Config config, Config reference) {
    if (!config.hasPath(ROOT) || !reference.hasPath(ROOT)) {
      return List.of();
    }
    SettingNames names = new SettingNames(config);
    names.compare(ROOT, config.getObject(ROOT), reference.getObject(ROOT));
    names.findMisspelledRoots(reference.getObject(ROOT).keySet());
    return List.copyOf(names.problems);
  }

  /** Finds sections that have nearly the name of ours, and contain one of our sections. */
  private void findMisspelledRoots(Set<String> sections) {
    for (String name : new TreeSet<>(config.root().keySet())) {
      if (!name.equals(ROOT) && config.root().get(name) instanceof ConfigObject top) {
        checkRoot(name, top, sections);
        for (String below : new TreeSet<>(top.keySet())) {
          if (top.get(below) instanceof ConfigObject second) { // as in raft.actors
            checkRoot(name + "." + below, second, sections);
          }
        }
      }
    }
  }

  private void checkRoot(String path, ConfigObject found, Set<String> sections) {
    if (isNear(path.toLowerCase(Locale.ROOT), ROOT, 2)
        && found.keySet().stream().anyMatch(sections::contains)) {
      problems.add(
          "%s is no setting; the settings of Raft Actors begin with %s%s"
              .formatted(path, ROOT, SettingValues.placeOf(found)));
    }
  }

  /** Tells whether so many inserted, deleted or replaced characters can make two texts equal. */
  private static boolean isNear(String one, String other, int edits) {
    if (one.isEmpty() || other.isEmpty()) {
      return one.length() + other.length() <= edits;
    } else if (one.charAt(0) == other.charAt(0)) {
      return isNear(one.substring(1), other.substring(1), edits);
    }
    return edits > 0
        && (isNear(one.substring(1), other, edits - 1)
            || isNear(one, other.substring(1), edits - 1)
            || isNear(one.substring(1), other.substring(1), edits - 1));
  }

  /** The defaults of every module that is there. */
  static Config reference() {
    return OWN_DEFAULTS.withFallback(oursIn(ConfigFactory.defaultReferenceUnresolved()));
  }

  /** System properties complete or replace the defaults of other libraries, but never ours. */
  private static Config oursIn(Config defaults) {
    Config properties = ConfigFactory.systemProperties().withoutPath(ROOT);
    return properties.withFallback(defaults).resolve().withOnlyPath(ROOT);
  }

  private void compare(String path, ConfigObject found, ConfigObject known) {
    for (String name : new TreeSet<>(found.keySet())) {
      ConfigValue value = Objects.requireNonNull(found.get(name));
      ConfigValue documented = known.get(name);
      if (documented == null) {
        if (!isAllowed(path + "." + name, value)) {
          problems.add(
              SettingsReader.noSetting(path, Set.of(name), known.keySet())
                  + SettingValues.placeOf(value));
        }
      } else if (value instanceof ConfigObject section
          && documented instanceof ConfigObject same
          && !hasOwnExecutor(section, same)) {
        compare(path + "." + name, section, withSettingsOfPekko(name, same));
      }
    }
  }

  /** An executor that the application has written reads settings of its own. */
  private static boolean hasOwnExecutor(ConfigObject section, ConfigObject known) {
    ConfigValue executor = section.get("executor");
    return executor != null
        && !executor.equals(known.get("executor"))
        && executor.unwrapped().toString().contains(".");
  }

  /** Adds the settings that Pekko reads in the section of a plugin or a dispatcher. */
  private ConfigObject withSettingsOfPekko(String name, ConfigObject known) {
    List<String> fallbacks = List.of();
    if (known.containsKey("executor")) {
      fallbacks = OF_DISPATCHERS;
    } else if (known.containsKey("lease-class")) {
      fallbacks = List.of("pekko.coordination.lease");
    } else if (known.containsKey("class")) {
      fallbacks = OF_PLUGINS.getOrDefault(name, List.of());
    }
    return fallbacks.stream()
        .filter(config::hasPath)
        .map(config::getObject)
        .reduce(known, ConfigObject::withFallback);
  }

  private boolean isAllowed(String path, ConfigValue value) {
    return value.valueType() == ConfigValueType.NULL
        || OF_OTHER_MODULES.matcher(path).matches()
        || ADAPTERS.stream().anyMatch(path::endsWith)
        || (value instanceof ConfigObject section && (isMarked(section) || isNamed(path)));
  }

  private static boolean isMarked(ConfigObject section) {
    return section.keySet().stream().anyMatch(MARKS::contains);
  }

  /** Tells whether the value of any setting is the path of this section, or of one in it. */
  private boolean isNamed(String path) {
    Set<String> texts = new HashSet<>();
    collect(config.root().unwrapped(), texts);
    return texts.stream().anyMatch(text -> text.equals(path) || text.startsWith(path + "."));
  }

  private static void collect(Object value, Set<String> texts) {
    if (value instanceof String text) {
      texts.add(text);
    } else if (value instanceof Map<?, ?> section) {
      section.values().forEach(each -> collect(each, texts));
    } else if (value instanceof List<?> list) {
      list.forEach(each -> collect(each, texts));
    }
  }
}
