package org.raftactors.journal.internal.connection;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.raftactors.journal.internal.lease.LeaseTimes;

/**
 * Finds mistakes in the settings when the actor system starts, which would otherwise show only at
 * the first use of a feature. They cause warnings, because a process that never uses the feature
 * works.
 */
final class SettingMistakes {

  /** Every include file of the library switches this off. */
  private static final String COMPRESSION =
      "pekko.remote.artery.advanced.compression.actor-refs.max";

  private static final String LEASE_CLASS = ".lease-class";

  private final Config config;
  private final List<String> warnings = new ArrayList<>();

  private SettingMistakes(Config config) {
    this.config = config;
  }

  /** Gives a warning for each mistake. */
  static List<String> in(Config config) {
    SettingMistakes found = new SettingMistakes(config);
    found.checkInclude();
    found.checkModeOfNodes();
    found.check("Every query of the replicated journal", () -> QuerySettings.read(config));
    found.paths().filter(path -> path.endsWith(LEASE_CLASS)).forEach(found::checkLease);
    return found.warnings;
  }

  private Stream<String> paths() {
    return config.entrySet().stream().map(Map.Entry::getKey).sorted();
  }

  private void checkInclude() {
    boolean hasPlugin =
        Stream.of("journal", "state")
            .anyMatch(kind -> !config.getString("pekko.persistence." + kind + ".plugin").isEmpty());
    if (hasPlugin || List.of("off", "0").contains(config.getString(COMPRESSION))) {
      return;
    }
    String marker = "." + JournalSettings.PATH + ".start-with-actor-system";
    String remedy =
        paths()
            .filter(path -> path.endsWith(marker))
            .findFirst()
            .map(path -> path.substring(0, path.length() - marker.length()))
            .map(
                block ->
                    "The include stands inside the block " + block + ". Move it to the top level")
            .orElse(
                "Begin the configuration with include"
                    + " required(classpath(\"raft-persistence.conf\")), or with"
                    + " raft-persistence-client.conf in a client. If that line is there, check its"
                    + " spelling, that the file is loaded, and that its lines end in LF or CRLF");
    warnings.add(
        "pekko.persistence.journal.plugin is empty, because no include file of the replicated"
            + " journal has taken effect. "
            + remedy
            + ". This concerns only persistent actors of your own, because the replicas of a"
            + " group or node do not use that journal.");
  }

  private void checkModeOfNodes() {
    JournalSettings.mistakeOfClient(config)
        .ifPresent(text -> warnings.add("This process cannot use the replicated journal: " + text));
    String mode = JournalSettings.PATH + ".mode";
    if (is(mode, "alone") && is(mode + "-of-nodes", "beside")) {
      warnings.add(
          "%1$s-of-nodes = beside has no effect, because only a client reads it. If this process is a node of a new cluster in that mode, set %1$s = beside."
              .formatted(mode));
    }
  }

  /** An application may have copies of the lease's section with other times. */
  private void checkLease(String classPath) {
    if (is(classPath, "org.raftactors.journal.RaftLease")) {
      String path = classPath.substring(0, classPath.length() - LEASE_CLASS.length());
      Config lease =
          config.getConfig(path).withFallback(config.getConfig("pekko.coordination.lease"));
      check(
          "Every use of the lease " + path,
          () ->
              new LeaseTimes(
                  lease.getDuration("heartbeat-timeout"),
                  lease.getDuration("heartbeat-interval"),
                  lease.getDuration("lease-operation-timeout")));
    }
  }

  private boolean is(String path, String value) {
    return config.hasPath(path) && value.equals(config.getAnyRef(path));
  }

  private void check(String use, Supplier<?> reader) {
    try {
      var unused = reader.get();
    } catch (ConfigException | IllegalArgumentException e) {
      warnings.add(use + " will fail until this setting is corrected: " + e.getMessage());
    }
  }
}
