package org.raftactors.cluster.internal.map.bootstrap;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.support.settings.ClusterIdSetting;
import org.raftactors.cluster.internal.support.settings.NodeSettings;

/**
 * Entry of a node into a cluster that exists: a state machine without I/O, clock or threads.
 *
 * <ul>
 *   <li><b>seeking</b>: its store holds no record. It asks nodes of the cluster to be taken in,
 *       again and again: the cluster knows it by id and store from the first time on.
 *   <li><b>member</b>: the record is durable, and no other will ever be. The node's replicas may
 *       run.
 *   <li><b>left</b>: the cluster has let it go. That is durable, too: the store is never used
 *       again.
 * </ul>
 *
 * <p>A crash leaves one of these states. A node that was taken in and has not written that down
 * asks again, and gets the same answer.
 *
 * <p>A survivor of a recovery is a member by its plan. It writes down its first start before any
 * replica runs: until then, a new plan may go by the old logs.
 */
public final class JoinProtocol implements ClusterEntry {

  private final NodeIdentity own;
  private @Nullable NodeRecord record;
  private @Nullable RecordEvent writing;
  private List<String> founders = List.of();
  private boolean refused;

  /** For one run of a node. */
  public JoinProtocol(NodeIdentity own) {
    this.own = own;
  }

  @Override
  public List<BootstrapOutput> start(List<RecordEvent> durable) {
    if (durable.isEmpty() && !(own.origin().isEmpty() && own.originProblem().isEmpty())) {
      return refuse(BootstrapErrors.backupOfJoining(own));
    } else if (durable.isEmpty() && !own.expected().mayJoin()) {
      return refuse(ClusterIdSetting.refusal(NodeSettings.PATH));
    }
    boolean isFirstStart = false;
    for (RecordEvent event : durable) {
      // A survivor's first start follows its recovery, whether or not that names founders.
      boolean isActivation = isFirstStart && event instanceof RecordEvent.Activated;
      String problem = problem(event, isActivation);
      if (!problem.isEmpty()) {
        return refuse(problem);
      }
      if (event instanceof RecordEvent.Recovered recovered) {
        founders = recovered.founders();
      }
      isFirstStart = event instanceof RecordEvent.Recovered;
    }
    record = RecordEvent.latestRecord(durable).orElse(null);
    return isFirstStart && record != null
        ? persist(new RecordEvent.Activated(RecordEvent.WITH_RECOVERY, record.clusterId()))
        : begin();
  }

  private String problem(RecordEvent event, boolean isActivation) {
    if (event.version() > RecordEvent.NEWEST) {
      return BootstrapErrors.version(own, event);
    } else if (event instanceof RecordEvent.Joined joined) {
      return BootstrapErrors.joinedProblem(own, joined);
    } else if (event instanceof RecordEvent.Recovered recovered) {
      return BootstrapErrors.recordProblem(own, recovered.node(), recovered.record());
    } else if (event instanceof RecordEvent.Left left) {
      return BootstrapErrors.left(own, left.clusterId());
    }
    return isActivation ? "" : BootstrapErrors.version(own, event);
  }

  private List<BootstrapOutput> begin() {
    NodeRecord mine = record;
    return mine == null
        ? List.of()
        : List.of(
            new BootstrapOutput.Start(mine, Map.of(), founders), new BootstrapOutput.Announce());
  }

  @Override
  public List<BootstrapOutput> admitted(NodeRecord cluster) {
    if (!isSeeking() || writing != null) {
      return List.of();
    } else if (!own.expected().kind().accepts(cluster.clusterId())) {
      return refuse(BootstrapErrors.joinsOtherKind(own, cluster));
    }
    String expected = own.expected().id();
    return expected.isEmpty() || cluster.lineage().contains(expected)
        ? persist(
            new RecordEvent.Joined(
                RecordEvent.versionFor(
                    cluster,
                    cluster.wasRecovered() ? RecordEvent.WITH_RECOVERY : RecordEvent.WITH_JOINED),
                own.node(),
                own.store(),
                cluster))
        : refuse(BootstrapErrors.joinsOther(own, cluster));
  }

  @Override
  public List<BootstrapOutput> left() {
    NodeRecord mine = record;
    return mine == null || writing != null || refused
        ? List.of()
        : persist(new RecordEvent.Left(RecordEvent.WITH_JOINED, mine.clusterId()));
  }

  private List<BootstrapOutput> persist(RecordEvent event) {
    writing = event;
    return List.of(new BootstrapOutput.Persist(event));
  }

  @Override
  public List<BootstrapOutput> persisted(long now) {
    RecordEvent event = writing;
    writing = null;
    if (event instanceof RecordEvent.Left left) {
      return refuse(BootstrapErrors.left(own, left.clusterId()));
    } else if (event instanceof RecordEvent.Joined joined) {
      record = joined.record();
    }
    return begin();
  }

  @Override
  public List<BootstrapOutput> heard(Greeting greeting, long now) {
    NodeRecord mine = record;
    String from = greeting.from();
    if (mine == null || from.equals(own.node())) {
      return List.of();
    } else if (Strangers.isOfOtherCluster(greeting(), greeting)) {
      return List.of(new BootstrapOutput.Warn(from, Strangers.meeting(greeting(), greeting)));
    }
    return greeting.record().isEmpty() && !mine.stores().containsKey(from)
        ? List.of(new BootstrapOutput.Warn(from, BootstrapErrors.stranger(own, greeting)))
        : List.of();
  }

  private List<BootstrapOutput> refuse(String reason) {
    refused = true;
    List<BootstrapOutput> outputs = new ArrayList<>();
    outputs.add(new BootstrapOutput.Refuse(reason));
    return outputs;
  }

  @Override
  public Greeting greeting() {
    NodeRecord mine = record;
    return new Greeting(
        own.node(),
        own.store(),
        mine == null ? own.nodes() : List.copyOf(mine.stores().keySet()),
        mine == null ? own.partitions() : mine.partitions(),
        Optional.ofNullable(mine),
        mine != null,
        mine != null && mine.wasRecovered(), // a release without the fence gives way to that
        "");
  }

  @Override
  public boolean isActive() {
    return record != null && !refused;
  }

  @Override
  public boolean isSeeking() {
    return record == null && !refused;
  }

  @Override
  public boolean isOwnStoreOf(Greeting greeting) {
    NodeRecord mine = record;
    return mine != null && greeting.store().equals(mine.stores().get(greeting.from()));
  }

  /** News of the initial nodes of the cluster is treated as that of all others. */
  @Override
  public boolean isInitial(String node) {
    return false;
  }

  @Override
  public String waitsFor(long now) {
    return isSeeking() && writing == null ? "a node of the cluster must take this one in" : "";
  }
}
