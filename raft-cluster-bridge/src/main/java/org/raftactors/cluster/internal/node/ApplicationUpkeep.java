package org.raftactors.cluster.internal.node;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.ApplicationCreation;
import org.raftactors.cluster.internal.map.system.ApplicationPart;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedApplication;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.state.Announcements;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the named applications that this node runs and the map lacks, and logs where the two
 * disagree. Part of the node's actor. Every node does this: each step follows from the present map
 * and names its version, so only one attempt takes effect, and any node can go on after a crash.
 */
final class ApplicationUpkeep {

  private static final Logger LOG = LoggerFactory.getLogger(ApplicationUpkeep.class);

  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** Intervals for which a disagreement lasts before it is logged: a start replays old maps. */
  private static final int LOG_AFTER = 10;

  private record Disagreement(String text, int intervals) {}

  private final NodeSetup setup;
  private final NodeState state;
  private final NodeId self;
  private final Announcements announcements;
  private final Map<String, Disagreement> disagreements = new HashMap<>();
  private CompletableFuture<?> creating = CompletableFuture.completedFuture(Done.getInstance());

  ApplicationUpkeep(NodeSetup setup) {
    this.setup = setup;
    this.state = setup.state();
    this.self = setup.settings().self();
    this.announcements = state.presence().announcements();
  }

  private Map<String, Integer> own() {
    return announcements.of(self).orElse(Map.of());
  }

  /** Takes the next step towards the creation of an application, if one can be taken. */
  void create() {
    if (creating.isDone() && state.map().isCurrent() && next(state.map()).isPresent()) {
      creating = setup.changes().change(this::next, PATIENCE).toCompletableFuture();
    }
  }

  private Optional<SystemCommand> next(ClusterMap map) {
    return own().keySet().stream()
        .filter(name -> !map.partitions().applications().containsKey(name))
        .map(name -> creation(map, name))
        .filter(creation -> creation.obstacle().isEmpty())
        .findFirst()
        .map(ApplicationCreation::command);
  }

  private ApplicationCreation creation(ClusterMap map, String name) {
    return new ApplicationCreation(
        map,
        state.presence().sight(setup.settings().repairAfter()),
        announcements::of,
        name,
        own().getOrDefault(name, 0));
  }

  /** An interval is over. */
  void tick() {
    create();
    ClusterMap map = state.map();
    Set<String> names = new TreeSet<>(own().keySet());
    names.addAll(map.partitions().applications().keySet());
    disagreements.keySet().retainAll(names);
    for (String name : names) {
      String text = disagreement(map, name);
      Disagreement last = disagreements.get(name);
      int intervals = last != null && last.text().equals(text) ? last.intervals() : 0;
      disagreements.put(name, new Disagreement(text, Math.min(intervals, LOG_AFTER) + 1));
      if (intervals == LOG_AFTER && !text.isEmpty()) {
        LOG.warn("node {}: the named application '{}' {}", self, name, text);
      }
    }
  }

  private String disagreement(ClusterMap map, String name) {
    MappedApplication mapped = map.partitions().applications().get(name);
    Integer count = own().get(name);
    if (!map.isCurrent()) {
      return "";
    } else if (mapped == null) {
      return creation(map, name)
          .obstacle()
          .map(obstacle -> "has not been created, because " + obstacle)
          .orElse("");
    } else if (!mapped.isWhole()) {
      return "lacks some of its partitions, and serves no requests";
    } else if (name.equals(ApplicationPart.VIEWS)) {
      return "";
    } else if (count == null) {
      return "exists in the cluster, but this node was started without it, and runs none of its"
          + " replicas";
    }
    return count == mapped.count()
        ? ""
        : "keeps its %d partitions, although this node was started with %d"
            .formatted(mapped.count(), count);
  }
}
