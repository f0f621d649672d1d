package org.raftactors.cluster.internal.map.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemCommand;

/**
 * Partitions that balancing leaves alone for a while, since an operator has moved them. They are a
 * setting of the map, so they outlast the node that plans: "3:1767225600" for each, with the end in
 * seconds since 1970. A wrong clock only shortens or lengthens a hold.
 */
public final class Holds {

  /** As many as fit into a setting. Beyond, the oldest hold ends early. */
  static final int MOST = 200;

  private static final Pattern HOLD = Pattern.compile("([0-9]{1,18}):([0-9]{1,18})");

  private Holds() {}

  /** The partitions that are held at a time. */
  public static Set<PartitionId> of(ClusterMap map, Instant now) {
    return ends(map, now).keySet();
  }

  /** The command that holds a partition; empty if it is held long enough. */
  public static Optional<SystemCommand> add(
      ClusterMap map, PartitionId partition, Instant now, Duration time) {
    Map<PartitionId, Long> ends = ends(map, now);
    long end = now.plus(time).getEpochSecond();
    if (ends.getOrDefault(partition, now.getEpochSecond()) >= end) {
      return Optional.empty();
    }
    ends.remove(partition);
    ends.put(partition, end);
    String value =
        ends.entrySet().stream()
            .skip(Math.max(0, ends.size() - MOST))
            .map(each -> each.getKey().value() + ":" + each.getValue())
            .collect(Collectors.joining(" "));
    return Optional.of(new SystemCommand.PutSetting(map.version(), ClusterMap.HELD, value));
  }

  /** The command that ends all holds; empty if there are none. */
  public static Optional<SystemCommand> end(ClusterMap map) {
    return map.settings().containsKey(ClusterMap.HELD)
        ? Optional.of(new SystemCommand.PutSetting(map.version(), ClusterMap.HELD, ""))
        : Optional.empty();
  }

  private static Map<PartitionId, Long> ends(ClusterMap map, Instant now) {
    Map<PartitionId, Long> ends = new LinkedHashMap<>();
    HOLD.matcher(map.settings().getOrDefault(ClusterMap.HELD, ""))
        .results()
        .forEach(
            hold ->
                ends.put(
                    new PartitionId(Long.parseLong(hold.group(1))), Long.valueOf(hold.group(2))));
    ends.values().removeIf(end -> end <= now.getEpochSecond());
    return ends;
  }
}
