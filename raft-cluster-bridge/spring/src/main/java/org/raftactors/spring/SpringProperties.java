package org.raftactors.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Turns Spring's properties into HOCON. Spring's binder would drop a name that it does not know,
 * but here such a name stays, so that the library reports it.
 */
final class SpringProperties {

  private static final Pattern PART = Pattern.compile("(?<=\\[)[^\\]]+|[^.\\[\\]]+");
  private static final Pattern INDEX = Pattern.compile("\\d+");

  /** Spring reads a file of properties as ISO-8859-1, in which that mark has three characters. */
  private static final Pattern BYTE_ORDER_MARK = Pattern.compile("^(\uFEFF|\u00EF\u00BB\u00BF)");

  /** The sections whose keys are names of classes. */
  private static final Pattern OF_CLASSES =
      Pattern.compile(".*-bindings|serialization-identifiers|migrations|requirements|cbor-names");

  /** The names that Kubernetes derives from that of each service. */
  private static final Pattern SERVICE_LINK =
      Pattern.compile("(.*)_(SERVICE_(HOST|PORT(_.*)?)|PORT_\\d+_(TCP|UDP|SCTP)(_.*)?)");

  private SpringProperties() {}

  /** Reads all sources. As in Spring, the first source that has a list gives all its elements. */
  static Config read(ConfigurableEnvironment spring, Config known) {
    Config all = ConfigFactory.empty();
    for (var each : spring.getPropertySources()) {
      if (each instanceof EnumerablePropertySource<?> source) {
        Config found = ConfigFactory.empty();
        for (String name : source.getPropertyNames()) {
          boolean isVariable = source instanceof SystemEnvironmentPropertySource;
          String typed = BYTE_ORDER_MARK.matcher(name).replaceFirst("");
          List<String> keys = keys(isVariable ? ofVariable(name) : typed, known.root());
          if (!keys.isEmpty() && !all.hasPath(setting(keys))) {
            String path = ConfigUtil.joinPath(keys);
            ConfigValue usual = known.hasPath(path) ? known.getValue(path) : null;
            boolean isLink = isVariable && isServiceLink(source, name, usual);
            ConfigValue value = isLink ? null : value(spring, source, name, path, usual);
            found = value == null ? found : found.withValue(path, value);
          }
        }
        all = all.withFallback(withLists("", found.root(), known.root()));
      }
    }
    return all;
  }

  /**
   * A service may be named like a section, so the value decides if the name is a setting's. Each
   * service has a variable that ends with _PORT, and without it the name is a misspelled setting.
   */
  private static boolean isServiceLink(
      EnumerablePropertySource<?> variables, String name, @Nullable ConfigValue known) {
    String value = String.valueOf(variables.getProperty(name));
    var link = SERVICE_LINK.matcher(name);
    return (name.endsWith("_PORT") && value.matches("(tcp|udp|sctp)://.*"))
        || (known == null && link.matches() && variables.containsProperty(link.group(1) + "_PORT"));
  }

  /** Build scripts often set PEKKO_VERSION, with which Pekko would refuse to start. */
  private static String ofVariable(String name) {
    return name.equals("PEKKO_VERSION") ? "" : name.toLowerCase(Locale.ROOT).replace('_', '.');
  }

  /**
   * Spells the known parts of a name as the library does, and returns nothing for a foreign name. A
   * name that only resembles ours stays, because the library refuses a misspelled first part.
   */
  private static List<String> keys(String name, ConfigObject root) {
    if (!plain(name).startsWith("raft") && !plain(name).startsWith("pekko.")) {
      return List.of();
    }
    List<String> parts = PART.matcher(name).results().map(part -> part.group()).toList();
    List<String> keys = new ArrayList<>();
    ConfigValue level = root;
    for (int from = 0; from < parts.size(); ) {
      String key = parts.get(from);
      int next = from + 1;
      if (from > 0 && OF_CLASSES.matcher(keys.get(keys.size() - 1)).matches()) {
        next = Math.max(next, parts.size() - (name.matches(".*\\[\\d+]") ? 1 : 0));
        key = String.join(".", parts.subList(from, next)).replace("\"", "");
      }
      // In RAFT_ACTORS_NODE_NODE_ID, several parts make one key. The longest key counts.
      for (int to = next; to <= parts.size() && level instanceof ConfigObject section; to++) {
        String typed = plain(String.join("", parts.subList(from, to)));
        for (String candidate : section.keySet()) {
          if (plain(candidate).equals(typed)) {
            key = candidate;
            next = to;
          }
        }
      }
      keys.add(key);
      level = level instanceof ConfigObject section ? section.get(key) : null;
      from = next;
    }
    return keys;
  }

  private static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
  }

  /** Returns the path of the setting, which for an element is that of its list. */
  private static String setting(List<String> keys) {
    return ConfigUtil.joinPath(keys.stream().takeWhile(INDEX.asMatchPredicate().negate()).toList());
  }

  private static @Nullable ConfigValue value(
      ConfigurableEnvironment spring,
      EnumerablePropertySource<?> source,
      String name,
      String path,
      @Nullable ConfigValue known) {
    Object raw = Objects.requireNonNullElse(source.getProperty(name), "");
    Object place = OriginLookup.getOrigin(source, name);
    String origin = place != null ? place.toString() : name + " in " + source.getName();
    // YAML reads on and off as booleans, but some settings take "off" in place of a number.
    String text = raw instanceof Boolean flag ? (flag ? "on" : "off") : raw.toString();
    boolean isOurs = plain(path).matches("raft\\.?actors.*|pekko.*");
    try {
      if (isOurs) {
        text = SpringValues.inHocon(path, spring.resolveRequiredPlaceholders(text), known);
      }
    } catch (IllegalArgumentException | ArithmeticException e) {
      // For a placeholder, Spring's message ends with the value, or a secret in it.
      String problem = String.valueOf(e.getMessage()).replaceFirst("(?s) in value .*", "");
      throw new IllegalArgumentException("%s (%s): %s".formatted(name, origin, problem));
    }
    if (known instanceof ConfigList) {
      var elements = Stream.of(text.split(",")).map(String::strip).filter(one -> !one.isEmpty());
      return ConfigValueFactory.fromIterable(elements.toList(), origin);
    }
    boolean isEmptySection = known instanceof ConfigObject && text.isEmpty();
    return isEmptySection ? null : ConfigValueFactory.fromAnyRef(text, origin);
  }

  private static ConfigValue withLists(
      String path, ConfigValue value, @Nullable ConfigValue known) {
    if (!(value instanceof ConfigObject section)) {
      return value;
    }
    ConfigObject result = section;
    for (var entry : section.entrySet()) {
      String key = entry.getKey();
      ConfigValue inner = known instanceof ConfigObject same ? same.get(key) : null;
      result = result.withValue(key, withLists(path + "." + key, entry.getValue(), inner));
    }
    if (section.isEmpty() || !section.keySet().stream().allMatch(INDEX.asMatchPredicate())) {
      return result;
    }
    List<String> indexes = IntStream.range(0, section.size()).mapToObj(Integer::toString).toList();
    if (section.keySet().containsAll(indexes)) {
      var elements = indexes.stream().map(result::get).toList();
      return ConfigValueFactory.fromIterable(elements, section.origin().description());
    } else if (known instanceof ConfigList) {
      throw new IllegalArgumentException(
          "%s has the elements %s, but one source must give all elements of a list, from 0 on"
              .formatted(path.substring(1), section.keySet()));
    }
    return result;
  }
}
