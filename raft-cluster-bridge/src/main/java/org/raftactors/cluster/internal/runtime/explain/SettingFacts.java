package org.raftactors.cluster.internal.runtime.explain;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.raftactors.internal.commands.post.IdLifetime;

/**
 * The settings of a node that should be the same on all nodes.
 *
 * @param helloMillis the node's hello interval, which is the precision of the silences that it
 *     reports
 * @param values by the path of the setting, in a form that does not depend on the spelling
 * @param doubts the warnings about any of its settings; empty from releases before 0.5.0
 * @param shortIds describes a recent caller whose ids expire earlier than this node promises
 */
public record SettingFacts(
    long helloMillis,
    Map<String, String> values,
    Optional<List<String>> doubts,
    Optional<String> shortIds) {

  private static final String ROOT = "raft-actors.";

  private static final List<String> TIMES =
      List.of(
          "node.hello-interval",
          "node.repair-after",
          "node.split-grace",
          "partition.election-timeout-min",
          "partition.election-timeout-max",
          "partition.heartbeat-interval",
          "leader-balancing.stability",
          "leader-balancing.cool-down",
          "placement.report-interval",
          "placement.manual-move-hold",
          "reshaping.give-up-after",
          "reshaping.wait-for-readers",
          "reshaping.automatic.sustain",
          "reshaping.automatic.cool-down");

  /** Reads the settings of a node, which has checked them already. */
  public static SettingFacts of(Config config, List<String> doubts, Optional<String> shortIds) {
    Map<String, String> values = new TreeMap<>();
    TIMES.forEach(key -> values.put(ROOT + key, config.getDuration(ROOT + key).toMillis() + " ms"));
    values.put(IdLifetime.SETTING, IdLifetime.inRows(config).toMillis() + " ms");
    String entry = ROOT + "partition.max-entry-bytes";
    values.put(entry, config.getBytes(entry) + " bytes");
    String comparison = ROOT + "partition.compare-state-every";
    values.put(comparison, String.valueOf(config.getLong(comparison)));
    return new SettingFacts(
        config.getDuration(ROOT + "node.hello-interval").toMillis(),
        values,
        Optional.of(doubts),
        shortIds);
  }
}
