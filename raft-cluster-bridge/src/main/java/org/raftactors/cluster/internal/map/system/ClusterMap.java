package org.raftactors.cluster.internal.map.system;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Nodes and partitions of the cluster as of one version, immutable. The system partition decides on
 * it. The initial map needs no decision: each initial node knows it from its own record, so that
 * partitions start without the system partition. Of two maps, the one with the higher version
 * counts.
 *
 * @param version number of changes since the initial map
 * @param initialPartitions number of partitions that the cluster was created with, for its {@link
 *     KeySpace}
 * @param level the newest durable formats that may be written
 * @param nodes by id, those that are gone among them
 * @param system the system partition, whose replicas move like those of all others
 * @param partitions all other partitions
 * @param lastPartition the highest partition id ever given, to the child of an open plan too
 * @param lastPlan the highest id ever given to a plan, 0 if none was
 * @param settings of the cluster, and data of the application, by key
 * @param history the plans that were closed last; empty before the first, as older releases need it
 */
public record ClusterMap(
    long version,
    int initialPartitions,
    int level,
    List<MappedNode> nodes,
    MappedPartition system,
    PartitionTable partitions,
    long lastPartition,
    long lastPlan,
    Map<String, String> settings,
    Optional<List<Plan>> history) {

  /** The setting that says how many voters a partition has unless it says otherwise. */
  public static final String REPLICATION_FACTOR = SettingRules.REPLICATION_FACTOR;

  /**
   * The setting whose value {@code off} stops moves for balance. It needs {@link
   * OldLevels#RESHAPING}.
   */
  public static final String BALANCE = SettingRules.BALANCE;

  /**
   * The setting that names partitions which an operator has placed. It needs {@link
   * OldLevels#RESHAPING}.
   */
  public static final String HELD = SettingRules.HELD;

  /** Beginning of the keys of all settings that are data of the application. */
  public static final String APPLICATION = SettingRules.APPLICATION;

  /** The setting with this beginning and the name of a kind pauses the calls of that kind. */
  public static final String PAUSED_CALLS = APPLICATION + "raft-actors.paused-calls.";

  /** The id of the system partition. */
  public static final PartitionId SYSTEM = new PartitionId(0);

  /** Number of closed plans that are kept, for those who wait for an outcome. */
  static final int KEPT_PLANS = 128;

  /** Copies and sorts nodes and settings. */
  public ClusterMap {
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    nodes = nodes.stream().sorted(Comparator.comparing(MappedNode::id)).toList();
    history = history.map(List::copyOf);
  }

  /**
   * The map that a cluster begins with.
   *
   * @param record that makes its initial nodes one cluster
   * @param addresses of these nodes
   */
  public static ClusterMap initial(NodeRecord record, Roster addresses) {
    return initial(record, addresses, Optional.empty());
  }

  /**
   * The same for a cluster whose nodes may have changed since.
   *
   * @param record that makes its initial nodes one cluster
   * @param addresses of nodes
   * @param known the newest known nodes: they tell addresses, too
   */
  public static ClusterMap initial(
      NodeRecord record, Roster addresses, Optional<Whereabouts> known) {
    List<MappedNode> nodes = new ArrayList<>();
    for (Map.Entry<String, String> store : record.stores().entrySet()) {
      NodeId id = new NodeId(store.getKey());
      RosterNode address =
          addresses
              .node(id)
              .or(() -> known.flatMap(whereabouts -> whereabouts.address(id)))
              .orElseThrow(
                  () ->
                      new IllegalArgumentException(
                          "raft-actors.node.initial-nodes = %s lacks node %s of cluster %s"
                              .formatted(addresses, id, record.clusterId())));
      nodes.add(MappedNode.initial(id, store.getValue(), address.host(), address.port()));
    }
    ClusterMap initial = InitialMap.of(record.partitions(), nodes);
    return known.map(initial::with).orElse(initial);
  }

  /**
   * Makes the map on which requests wait until the cluster is known.
   *
   * @param standIn holds the replicas if no node is configured, because routes need a replica
   */
  public static ClusterMap provisional(int partitions, Roster configured, NodeId standIn) {
    List<MappedNode> nodes =
        configured.nodes().stream()
            .map(it -> MappedNode.initial(it.id(), "", it.host(), it.port()))
            .toList();
    return InitialMap.of(
        partitions, nodes.isEmpty() ? List.of(MappedNode.initial(standIn, "", "", 0)) : nodes);
  }

  /** This map, but with level, nodes and system partition as of a later one, if that is one. */
  public ClusterMap with(Whereabouts known) {
    return known.version() <= version
        ? this
        : new ClusterMap(
            version,
            initialPartitions,
            Math.max(level, known.level()),
            known.nodes(),
            known.system(),
            partitions,
            lastPartition,
            lastPlan,
            settings,
            history);
  }

  /** The next version, with a node added or changed. */
  public ClusterMap with(MappedNode node) {
    Stream<MappedNode> others = nodes.stream().filter(each -> !each.id().equals(node.id()));
    List<MappedNode> all = Stream.concat(others, Stream.of(node)).toList();
    return next(level, all, system, partitions, lastPartition, lastPlan, settings);
  }

  /** The next version, with a node that was to leave and stays: nobody takes its place. */
  ClusterMap keeping(MappedNode node) {
    List<MappedNode> all = new ArrayList<>();
    for (MappedNode each : nodes) {
      boolean replaces = each.replaces().equals(Optional.of(node.id()));
      all.add(each.id().equals(node.id()) ? node : replaces ? each.besideOthers() : each);
    }
    return next(level, all, system, partitions, lastPartition, lastPlan, settings);
  }

  /** The next version, with a partition changed. */
  public ClusterMap with(MappedPartition changed, long plan) {
    boolean own = changed.id().equals(SYSTEM);
    return next(
        level,
        nodes,
        own ? changed : system,
        own ? partitions : partitions.with(changed),
        lastPartition,
        plan,
        settings);
  }

  /** The next version, with partitions whose ids follow the last one. */
  ClusterMap with(List<MappedPartition> created) {
    long last = lastPartition + created.size();
    return next(level, nodes, system, partitions.with(created), last, lastPlan, settings);
  }

  /** The next version, with a plan that is new or in a new phase, and the partitions as of then. */
  ClusterMap with(Plan plan, PartitionTable table) {
    Optional<List<Plan>> closed = history;
    if (plan.partitions().isEmpty()) {
      Stream<Plan> kept = ended().stream().skip(ended().size() < KEPT_PLANS ? 0 : 1);
      closed = Optional.of(Stream.concat(kept, Stream.of(plan)).toList());
    }
    return new ClusterMap(
        version + 1,
        initialPartitions,
        level,
        nodes,
        system,
        table.carrying(plan),
        Math.max(lastPartition, plan.target().map(PartitionId::value).orElse(0L)),
        Math.max(lastPlan, plan.id()),
        settings,
        closed);
  }

  /** The next version, with one partition less. */
  ClusterMap without(PartitionId removed) {
    PartitionTable rest = partitions.without(removed);
    return next(level, nodes, system, rest, lastPartition, lastPlan, settings);
  }

  /** The next version, without the partitions of a named application. */
  ClusterMap withoutApplication(String name) {
    PartitionTable rest =
        PartitionTable.of(
            partitions.all().stream()
                .filter(each -> !each.application().equals(Optional.of(name)))
                .toList());
    return next(level, nodes, system, rest, lastPartition, lastPlan, settings);
  }

  /** The next version, with another level. */
  public ClusterMap withLevel(int raised) {
    return next(raised, nodes, system, partitions, lastPartition, lastPlan, settings);
  }

  /** The next version, with a setting changed, or removed if its value is empty. */
  public ClusterMap withSetting(String key, String value) {
    Map<String, String> changed = new TreeMap<>(settings);
    if (value.isEmpty()) {
      changed.remove(key);
    } else {
      changed.put(key, value);
    }
    return next(level, nodes, system, partitions, lastPartition, lastPlan, changed);
  }

  private ClusterMap next(
      int newLevel,
      List<MappedNode> newNodes,
      MappedPartition newSystem,
      PartitionTable newPartitions,
      long newLastPartition,
      long newLastPlan,
      Map<String, String> newSettings) {
    return new ClusterMap(
        version + 1,
        initialPartitions,
        newLevel,
        newNodes,
        newSystem,
        newPartitions,
        newLastPartition,
        newLastPlan,
        newSettings,
        history);
  }

  /** The same map under another version. */
  public ClusterMap withVersion(long other) {
    return new ClusterMap(
        other,
        initialPartitions,
        level,
        nodes,
        system,
        partitions,
        lastPartition,
        lastPlan,
        settings,
        history);
  }

  /** Returns a partition, the system partition included; null if there is none of this id. */
  public @Nullable MappedPartition partition(PartitionId id) {
    return id.equals(SYSTEM) ? system : partitions.get(id);
  }

  /** Returns whether a partition is in no later map: it was removed, merged away or never made. */
  public boolean isGone(PartitionId id) {
    return partition(id) == null && isSettled(id);
  }

  /** Returns whether the split that makes a child is closed: its parent need not make it again. */
  public boolean isSettled(PartitionId child) {
    return child.value() <= lastPartition && !isBeingSplitOff(child);
  }

  private boolean isBeingSplitOff(PartitionId id) {
    return plans().stream()
        .anyMatch(plan -> plan.kind() == Plan.Kind.SPLIT && plan.target().equals(Optional.of(id)));
  }

  /** Returns the open splits, merges and removals, by id. */
  public List<Plan> plans() {
    return partitions.plans();
  }

  /** Returns an open split, merge or removal. */
  public Optional<Plan> plan(long id) {
    return plans().stream().filter(plan -> plan.id() == id).findFirst();
  }

  /** Returns the splits, merges and removals that were closed last, in that order. */
  public List<Plan> ended() {
    return history.orElse(List.of());
  }

  /** Returns whether replicas move to even out the nodes. Repairs do not depend on it. */
  public boolean isBalancing() {
    return !settings.containsKey(BALANCE);
  }

  /** Tells whether an operator has resumed the calls of the cluster with this id. */
  public boolean hasResumedCalls(String cluster) {
    return cluster.equals(settings.get(SettingRules.CALLS_RESUMED));
  }

  /** Returns the kinds of calls that an operator has paused. */
  public List<String> pausedCalls() {
    return settings.keySet().stream()
        .filter(key -> key.startsWith(PAUSED_CALLS))
        .map(key -> key.substring(PAUSED_CALLS.length()))
        .toList();
  }

  public boolean pausesCalls(String kind) {
    return settings.containsKey(PAUSED_CALLS + kind);
  }

  /** Returns the number of voters that a partition is to have unless it says otherwise. */
  public int replicationFactor() {
    return Integer.parseInt(settings.getOrDefault(SettingRules.REPLICATION_FACTOR, "1"));
  }

  /** Returns the number of voters that a partition is to have. */
  public int factorOf(MappedPartition partition) {
    return partition.factor() == 0 ? replicationFactor() : partition.factor();
  }

  /** Returns the node of a name, which may be any text; null if there never was one. */
  public @Nullable MappedNode named(String name) {
    return nodes.stream().filter(node -> node.id().value().equals(name)).findFirst().orElse(null);
  }

  /** Returns a node; null if it never belonged to the cluster. */
  public @Nullable MappedNode node(NodeId id) {
    int from = 0;
    int to = nodes.size() - 1;
    while (from <= to) {
      int middle = (from + to) >>> 1;
      int order = nodes.get(middle).id().compareTo(id);
      if (order == 0) {
        return nodes.get(middle);
      } else if (order < 0) {
        from = middle + 1;
      } else {
        to = middle - 1;
      }
    }
    return null;
  }

  /**
   * Tells whether the cluster has decided on this map, and has the level that replicas write. Until
   * then, only the raise of the level may change the map, because the rules refuse some commands at
   * a lower level.
   */
  @JsonIgnore
  public boolean isCurrent() {
    return version > 0 && level >= FormatLevel.BASE;
  }
}
