package org.raftactors.internal.support.pekko;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The Jackson that the application has. Only {@link Trial} needs Jackson in order to link.
 *
 * @param versions the version of each module that Raft Actors uses, or {@link #MISSING}
 */
record FoundJackson(Map<String, String> versions) {

  static final String MISSING = "none";

  private static final Map<String, String> VERSION_CLASSES =
      new TreeMap<>(
          Map.of(
              "jackson-core", "com.fasterxml.jackson.core.json.PackageVersion",
              "jackson-databind", "com.fasterxml.jackson.databind.cfg.PackageVersion",
              "jackson-dataformat-cbor", "com.fasterxml.jackson.dataformat.cbor.PackageVersion",
              "jackson-datatype-jdk8", "com.fasterxml.jackson.datatype.jdk8.PackageVersion",
              "jackson-datatype-jsr310", "com.fasterxml.jackson.datatype.jsr310.PackageVersion",
              "jackson-module-parameter-names",
                  "com.fasterxml.jackson.module.paramnames.PackageVersion"));

  /** The Jackson of this class's loader. */
  static final FoundJackson HERE = find();

  private static FoundJackson find() {
    Map<String, String> versions = new TreeMap<>();
    VERSION_CLASSES.forEach((module, type) -> versions.put(module, versionOf(type)));
    return new FoundJackson(versions);
  }

  private static String versionOf(String className) {
    try {
      Version version = (Version) Class.forName(className).getField("VERSION").get(null);
      return version.getMajorVersion()
          + "."
          + version.getMinorVersion()
          + "."
          + version.getPatchLevel();
    } catch (ReflectiveOperationException | LinkageError missing) {
      return MISSING;
    }
  }

  /** Tells whether all modules are there, in one minor version. */
  boolean isUniform() {
    return !versions.containsValue(MISSING) && minors().size() <= 1;
  }

  /**
   * Tells whether Jackson cannot work. Some mixes of versions do work, and a shaded jar may have
   * dropped the classes with the versions, so a trial decides in these cases.
   */
  boolean fails(int lowestMinor, BooleanSupplier trial) {
    if (isUniform()) {
      return minors().stream().anyMatch(minor -> minor < lowestMinor);
    }
    return minorOf(versions.getOrDefault("jackson-core", MISSING)).orElse(lowestMinor) < lowestMinor
        || !trial.getAsBoolean();
  }

  private List<Integer> minors() {
    return versions.values().stream().flatMap(each -> minorOf(each).stream()).distinct().toList();
  }

  private static Optional<Integer> minorOf(String version) {
    return version.startsWith("2.")
        ? Optional.of(Integer.parseInt(version.substring(2, version.lastIndexOf('.'))))
        : Optional.empty();
  }

  /** Names the supported and the found versions. */
  String unsupported(int lowestMinor, String pekko) {
    return ("With Pekko %s, Raft Actors supports Jackson 2.%d or a later 2.x with one minor version"
            + " for all modules, which jackson-bom ensures, but this application has Jackson %s.")
        .formatted(pekko, lowestMinor, FoundPekko.grouped(versions));
  }

  /** Tells whether the modules can write a value together, and read it back. */
  static boolean passesTrial() {
    try {
      return Trial.PASSES;
    } catch (LinkageError doesNotFit) {
      return false;
    }
  }

  private static final class Trial {
    static final boolean PASSES = run();

    record Sample(String text, Optional<Instant> time, List<Double> numbers) {}

    private static boolean run() {
      Sample sample = new Sample("text", Optional.of(Instant.EPOCH), List.of(0.5));
      ObjectMapper mapper =
          CBORMapper.builder()
              .addModules(new ParameterNamesModule(), new Jdk8Module(), new JavaTimeModule())
              .build();
      try {
        return sample.equals(mapper.readValue(mapper.writeValueAsBytes(sample), Sample.class));
      } catch (IOException e) {
        return false;
      }
    }
  }
}
