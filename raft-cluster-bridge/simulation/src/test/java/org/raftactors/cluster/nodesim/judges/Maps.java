package org.raftactors.cluster.nodesim.judges;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.store.Batch;
import org.raftactors.cluster.nodesim.store.Change;
import org.raftactors.cluster.nodesim.store.Stored;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.write.Written;
import org.raftactors.internal.support.codec.StoredFormats;

/**
 * Judges each cluster map against the map before it and against the logs on the disks. A broken
 * rule of moves, splits or merges rarely harms a client in the same run, because that takes further
 * faults in a short window. This judge sees the broken rule itself.
 *
 * <p>This class passes the events to the {@link MapHistory} of their cluster. It adds no task and
 * draws no random number, so it does not change the course of a run.
 *
 * <p>The ranges must hold each key once, and the generation of a key must grow when its range
 * changes. A replica id is given only once, and a replica is deleted only after it has left the
 * map. A log changes its voters only as the open move wants. A move or plan may close only when a
 * majority of the disks has its result. The judge also checks the guards of a split, and that a
 * merge ends only after a majority has saved the merged state.
 */
public final class Maps {

  private static final Pattern REPLICA = Pattern.compile("([^|]+)\\|(\\d+)\\|(\\d+)");

  private final Site site;
  private final Changes changes;
  private final Map<String, MapHistory> clusters = new HashMap<>();
  private final Map<Machine, NodeProcess> followed = new HashMap<>();
  private final Map<Machine, NodeState> states = new HashMap<>();

  /** Watches the machines that are added to a site from now on. */
  public Maps(Site site) {
    this.site = site;
    this.changes = new Changes(site);
    site.onNewMachine(
        machine -> machine.device().onDurable(batch -> guarded(() -> durable(machine, batch))));
    site.addPart(Maps.class, this);
  }

  /** Waits for the operator's open calls, so that no later change is taken for their effect. */
  public void awaitAnswers() {
    changes.awaitAnswers();
  }

  /** The product would catch an exception of the judge, and go on. */
  private void guarded(Runnable check) {
    try {
      check.run();
    } catch (RuntimeException e) {
      var unused = site.world().unexpected(e);
    }
  }

  private MapHistory of(String cluster) {
    return clusters.computeIfAbsent(cluster, any -> new MapHistory(site, cluster));
  }

  private void durable(Machine machine, Batch batch) {
    NodeProcess process = machine.process();
    // Each process records its start in the store before any of its replicas runs.
    if (process != null && process.hasNode() && followed.put(machine, process) != process) {
      NodeState state = process.state();
      states.put(machine, state);
      state.listen(Runnable::run, (old, map) -> guarded(() -> applied(machine, state, old, map)));
    }
    for (Change change : batch.changes()) {
      Matcher id = REPLICA.matcher(change.persistenceId());
      if (id.matches() && change instanceof Change.Appended appended) {
        // The commands of a recovery write logs, too, while no node runs.
        boolean byNode =
            process != null
                && followed.get(machine) == process
                && states.get(machine).clusterId().equals(id.group(1));
        PartitionId partition = new PartitionId(Long.parseLong(id.group(2)));
        ReplicaId replica = new ReplicaId(Long.parseLong(id.group(3)));
        for (Stored stored : appended.events()) {
          if (stored.payload() != null) {
            Written event = StoredFormats.event(stored.payload().bytes());
            of(id.group(1)).written(machine, partition, replica, event, byNode);
          }
        }
      }
    }
  }

  private void applied(Machine machine, NodeState state, ClusterMap old, ClusterMap map) {
    if (map.version() > 0) {
      MapHistory history = of(state.clusterId());
      // After a start, a node mixes the old maps that it replays with the nodes that it knew last.
      if (state.newerWhereabouts().isEmpty()) {
        history.applied(map);
        changes.applied(state.clusterId(), map);
      }
      history.checkReplicasOf(machine, state, old);
    }
  }

  Optional<ClusterMap> firstWithJoined(String cluster, String node) {
    return of(cluster).firstWithJoined(new NodeId(node));
  }
}
