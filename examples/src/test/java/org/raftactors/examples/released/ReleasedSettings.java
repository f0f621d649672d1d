package org.raftactors.examples.released;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.util.List;
import java.util.stream.Stream;

/** The settings of this project, each as a line {@code key = default}. */
final class ReleasedSettings {

  private ReleasedSettings() {}

  static List<String> describe() {
    return describe("raft-actors", "kv", "pekko.coordinated-shutdown.reason-overrides");
  }

  /** The serialization bindings, which applications may have copied. */
  static List<String> bindings() {
    return describe("pekko.actor.serialization-bindings").stream()
        .filter(line -> line.contains("org.raftactors"))
        .toList();
  }

  private static List<String> describe(String... sections) {
    Config all = ConfigFactory.load();
    return Stream.of(sections)
        .flatMap(
            section ->
                all.getConfig(section).atPath(section).entrySet().stream()
                    .map(
                        each ->
                            each.getKey()
                                + " = "
                                + each.getValue().render(ConfigRenderOptions.concise()))
                    .sorted())
        .toList();
  }
}
