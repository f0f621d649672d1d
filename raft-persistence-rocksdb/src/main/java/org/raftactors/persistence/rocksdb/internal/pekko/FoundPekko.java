package org.raftactors.persistence.rocksdb.internal.pekko;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.Version;

/**
 * The Pekko that the application has, and the reasons why Raft Actors cannot run on it.
 *
 * <p>This class must link with every version and Scala build of Pekko, so it uses very little of
 * them. It asks the classes that are loaded instead of the names of jars, so it also works in a fat
 * or shaded jar, and ignores a second copy of a module that the class path hides. What it cannot
 * find out counts as supported.
 *
 * <p>The modules raft-actors and raft-persistence-rocksdb do not depend on each other, so each has
 * a copy of this file. A test keeps the copies equal.
 *
 * @param version Pekko's version, with any suffix
 * @param builds the version of Scala for which each module was built, by the module's name
 */
record FoundPekko(String version, Map<String, String> builds) {

  /** The lowest supported minor version of Pekko 1. */
  static final int LOWEST_MINOR = 1;

  /** A small class of each module that Raft Actors uses. All but Jackson's are case classes. */
  static final Map<String, String> SAMPLES =
      new TreeMap<>(
          Map.of(
              "pekko-actor", "org.apache.pekko.actor.Identify",
              "pekko-actor-typed", "org.apache.pekko.actor.typed.MessageAdaptionFailure",
              "pekko-cluster", "org.apache.pekko.cluster.routing.ClusterRouterPool",
              "pekko-cluster-typed", "org.apache.pekko.cluster.typed.Join",
              "pekko-persistence", "org.apache.pekko.persistence.AtomicWrite",
              "pekko-persistence-query", "org.apache.pekko.persistence.query.Sequence",
              "pekko-persistence-typed", "org.apache.pekko.persistence.typed.RecoveryFailed",
              "pekko-remote", "org.apache.pekko.remote.RemoteScope",
              "pekko-serialization-jackson",
                  "org.apache.pekko.serialization.jackson.JacksonMigration",
              "pekko-stream", "org.apache.pekko.stream.SourceShape"));

  private static final Pattern NUMBERS = Pattern.compile("([1-9]\\d{0,3})\\.(\\d{1,4})");

  /** The Pekko of this class's loader. */
  static final FoundPekko HERE = new FoundPekko(Version.current(), findBuilds());

  /** Tells whether this is Pekko 1 with a lower minor version. */
  boolean isBefore(int minor) {
    return number(1) == 1 && number(2) < minor;
  }

  /** Tells whether this is Pekko 1 with a higher minor version. */
  boolean isAfter(int minor) {
    return number(1) == 1 && number(2) > minor;
  }

  /** Gives 0 for a version without numbers, such as that of a build without Git's tags. */
  private int number(int position) {
    Matcher numbers = NUMBERS.matcher(version);
    return numbers.lookingAt() ? Integer.parseInt(numbers.group(position)) : 0;
  }

  /** Says that something needs another version of Pekko. */
  String unsupported(String what, int lowestMinor) {
    return "%s supports Pekko 1.%d or a later 1.x, but this application has Pekko %s."
        .formatted(what, lowestMinor, version);
  }

  /** Gives the reason why no part of Raft Actors can run, however little of Pekko it uses. */
  Optional<String> refusal() {
    if (number(1) > 1) {
      return Optional.of(unsupported("Raft Actors", LOWEST_MINOR));
    } else if (builds.containsValue("2.12")) {
      return Optional.of(
          "Raft Actors supports Pekko's builds for Scala 2.13 and 3, but this application has"
              + " Pekko %s for Scala 2.12.".formatted(version));
    } else if (builds.containsValue("2.13") && builds.containsValue("3")) {
      return Optional.of(
          ("Raft Actors supports Pekko's modules either all for Scala 2.13 or all for Scala 3"
                  + " (with the artifacts of Raft Actors whose names end in _3), but this"
                  + " application has them for Scala %s.")
              .formatted(grouped(builds)));
    }
    return Optional.empty();
  }

  /** Lists each value with the modules that have it. */
  static String grouped(Map<String, String> byModule) {
    Map<String, List<String>> modules = new TreeMap<>();
    new TreeMap<>(byModule)
        .forEach(
            (module, value) -> modules.computeIfAbsent(value, v -> new ArrayList<>()).add(module));
    return modules.entrySet().stream()
        .map(each -> each.getKey() + " (" + String.join(", ", each.getValue()) + ")")
        .collect(Collectors.joining(" and "));
  }

  private static Map<String, String> findBuilds() {
    Map<String, String> builds = new TreeMap<>();
    SAMPLES.forEach((module, sample) -> buildOf(sample).ifPresent(b -> builds.put(module, b)));
    return builds;
  }

  /** Reads the class's file, because a class of the wrong build may fail to load. */
  private static Optional<String> buildOf(String className) {
    String file = className.replace('.', '/') + ".class";
    try (InputStream in = FoundPekko.class.getClassLoader().getResourceAsStream(file)) {
      return in == null ? Optional.empty() : buildOf(in.readAllBytes());
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  /** Each compiler leaves an attribute, and only Scala 2.12 has a Serializable of its own. */
  static Optional<String> buildOf(byte[] classFile) {
    String text = new String(classFile, ISO_8859_1);
    if (text.contains("TASTY")) {
      return Optional.of("3");
    } else if (text.contains("scala/Serializable")) {
      return Optional.of("2.12");
    }
    return text.contains("ScalaSig") ? Optional.of("2.13") : Optional.empty();
  }
}
