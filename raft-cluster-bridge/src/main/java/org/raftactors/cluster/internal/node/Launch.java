package org.raftactors.cluster.internal.node;

import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.map.bootstrap.BootstrapOutput;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.RecoveredMap;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.runtime.hosting.Hosting;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/**
 * Start of this node's replicas, as part of the node's actor. Once the node belongs to its cluster,
 * the store is asked which journals are there, and the other nodes what they remember of it; then
 * the replicas run. Nothing of it is durable but what {@link RollbackGuard} notes.
 */
final class Launch {

  private final ThrottledLog repeated = new ThrottledLog(LoggerFactory.getLogger(Launch.class));
  private final NodeSetup setup;
  private final NodeSettings settings;
  private final RollbackGuard rollbackGuard;
  private final Hosting hosting;
  private BootstrapOutput.@Nullable Start wanted;
  private Set<StoredReplica> journals = Set.of();
  private boolean awaitsMap;

  Launch(NodeSetup setup, RollbackGuard rollbackGuard, Hosting hosting) {
    this.setup = setup;
    this.settings = setup.settings();
    this.rollbackGuard = rollbackGuard;
    this.hosting = hosting;
  }

  /** Tells whether the replicas are to start, and have not. */
  boolean isUnderWay() {
    return wanted != null;
  }

  /**
   * The node belongs to a cluster.
   *
   * @return the reason why it cannot start, empty if it can
   */
  Optional<String> prepare(BootstrapOutput.Start start) {
    wanted = start;
    awaitsMap = start.awaitsMap(settings.self().value());
    return isLost() ? Optional.empty() : look(start);
  }

  /** Others have said where the nodes of the cluster are. */
  Optional<String> goOn() {
    BootstrapOutput.Start start = wanted;
    return start == null ? Optional.empty() : look(start);
  }

  /** Tells whether a node that has joined does not know where the others are: it has to ask. */
  boolean isLost() {
    return wanted != null
        && !isInitial(wanted.record())
        && rollbackGuard.holdings().whereabouts().isEmpty();
  }

  /**
   * Tells whether the sender of a hello knows better where the nodes are, because this node was
   * down. The sender may have joined meanwhile, so that its hellos are not accepted yet.
   */
  boolean isBehind(NodeCommand.Hello hello, Optional<NodeRecord> cluster) {
    long known = rollbackGuard.holdings().whereabouts().map(Whereabouts::version).orElse(0L);
    return wanted != null
        && hello.version() == NodeCommand.VERSION
        && hello.to().equals(settings.self().value())
        && hello.greeting().record().equals(cluster)
        && hello.map().orElse(0L) > known;
  }

  private boolean isInitial(NodeRecord cluster) {
    return cluster.stores().containsKey(settings.self().value());
  }

  private Optional<String> look(BootstrapOutput.Start start) {
    NodeRecord cluster = start.record();
    ClusterMap initial;
    try {
      initial =
          ClusterMap.initial(cluster, settings.roster(), rollbackGuard.holdings().whereabouts());
    } catch (IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
    if (cluster.wasRecovered()) {
      initial = RecoveredMap.initial(initial, cluster, start.founders());
    }
    setup.addresses().belongsTo(cluster, settings.self());
    setup.addresses().openRelay(cluster, settings.self(), setup.state());
    setup.state().restoredAt(start.positions());
    if (cluster.wasRecovered() || !cluster.origin().isEmpty()) {
      setup.state().markUneven();
    } else if (setup.state().wasCreated()) {
      setup.state().founders().beganEmpty(settings.self().value(), settings.zone());
    }
    if (cluster.beganEven()) {
      setup.state().markEven();
    }
    setup.state().belongsTo(cluster.clusterId());
    cluster.recoveredFrom().ifPresent(setup.state()::supersedes);
    setup.state().follow(initial);
    MappedReplica first = initial.partitions().at(0).replicaOn(settings.self());
    if (isInitial(cluster) && first != null && !cluster.wasRecovered() && !awaitsMap) {
      rollbackGuard.holdings().founded(cluster.partitions(), first.id().value());
    }
    rollbackGuard.lookForJournals(cluster);
    return Optional.empty();
  }

  /** Asks the store again, which has not told. */
  void lookAgain() {
    if (wanted != null) {
      rollbackGuard.lookForJournals(wanted.record());
    }
  }

  /** The first look decides which replicas take part, before any of them starts. */
  void journalsSeen(NodeRecord cluster, NodeCommand.JournalsSeen seen) {
    rollbackGuard.journalsSeen(cluster, seen);
    journals = seen.found();
  }

  /** No replica starts before the store has told: it is asked again. */
  void journalsUnknown(NodeCommand.JournalsUnknown unknown) {
    repeated.warn(
        "the store of node {} in {} does not tell which replicas have a journal, and is asked"
            + " again{}: {}",
        settings.self(),
        setup.storePlace(),
        isUnderWay() ? " before they start" : "",
        unknown.failure());
    if (isUnderWay()) {
      rollbackGuard.repeat(new NodeCommand.LookAgain());
    }
  }

  /** Starts the replicas. Returns false if that is not wanted any more. */
  boolean begin() {
    BootstrapOutput.Start start = wanted;
    if (start == null) {
      return false;
    }
    wanted = null;
    if (awaitsMap) {
      hosting.awaitMap();
    }
    hosting.start(start.record(), start.positions(), journals);
    setup.restoration().remove();
    complete(start.record());
    return true;
  }

  /**
   * Tells that the node has started, if it has. An initial node knows where keys belong; one that
   * has joined must have the map for that, and so must one whose cluster began reshaped.
   */
  void complete(NodeRecord cluster) {
    if (hosting.isRunning()
        && ((isInitial(cluster) && !awaitsMap) || setup.state().map().version() > 0)) {
      setup.state().started().complete(cluster.clusterId());
    }
  }
}
