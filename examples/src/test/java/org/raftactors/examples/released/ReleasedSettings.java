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

  private static List<String> describe(String... sections) {
    Config all = ConfigFactory.load().withoutPath("raft-actors.cbor-names");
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
