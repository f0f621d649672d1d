package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.cluster.internal.support.disk.NodeCondition;
import org.raftactors.internal.commands.post.Forwarding;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.ProjectionDelays;
import org.raftactors.internal.support.monitoring.WriteAlarms;

/**
 * Facts that a node tells about itself. They travel between releases as CBOR, so these records grow
 * by primitives and {@code Optional} only.
 *
 * @param node the node that tells them
 * @param life progress of its start
 * @param peers its view of the other nodes
 * @param disk empty before it has tried to open its store
 * @param tls state of its certificates and connections
 * @param replicas those that said how they are
 * @param events the last ones, the oldest first
 * @param tables empty if its release does not tell
 * @param placement empty unless it leads the system partition
 * @param belonging empty from release 0.2.0
 * @param formation empty from release 0.2.0
 * @param steering empty from release 0.2.0, and if the node does not balance leaders
 * @param stateStore empty unless the node has a state store that is in trouble
 * @param settings empty from releases before 0.4.0
 * @param messages empty from releases before 0.4.0
 * @param archive empty if the node neither has a log archive nor hears of one
 * @param backupFailure empty unless its periodic backups keep failing; release 0.3.0 leaves it out
 * @param service empty from releases before 0.5.0, and in a look at the system partition alone
 * @param projections those of the node and of its clients; empty from releases before 0.6.0
 * @param lasting empty from release 0.6.0 and earlier
 * @param calls empty from release 0.6.0 and earlier
 */
public record NodeFacts(
    NodeId node,
    Life life,
    List<Peer> peers,
    Optional<Disk> disk,
    Tls tls,
    List<ReplicaFacts> replicas,
    List<Event> events,
    Optional<Tables> tables,
    Optional<PlacementFacts> placement,
    Optional<Belonging> belonging,
    Optional<Formation> formation,
    Optional<SteeringFacts> steering,
    Optional<StateStore> stateStore,
    Optional<SettingFacts> settings,
    Optional<Messages> messages,
    Optional<Archive> archive,
    Optional<String> backupFailure,
    Optional<ServiceFacts> service,
    Optional<List<ProjectionDelays.Report>> projections,
    Optional<List<LastingProblems.Problem>> lasting,
    Optional<CallFacts> calls) {

  /**
   * The log archive as the node sees it. Each text is the reason for an alarm, or is empty.
   *
   * @param ageMillis the age of the newest restore point, or else the time since the node's start
   */
  public record Archive(long ageMillis, String behind, String gap, String unreadable) {}

  /**
   * The messages between keys in the partitions that the node leads.
   *
   * @param oldestMillis the time for which the oldest message has waited
   * @param misfitPairs pairs of any partition whose numbers do not fit, by the node's audit
   * @param unaudited true until the node has audited all pairs after a restore or a recovery
   * @param outboxFields always empty, but release 0.8.0 demands it
   * @param forwarding has keys, which no finding may show; release 0.4.0 leaves it out
   * @param scheduledDelayMillis the time for which the oldest due command has waited to be sent
   * @param late some pairs whose messages or scheduled commands are late; empty before 0.6.0
   * @param suspended some suspended keys; empty before 0.6.0
   */
  public record Messages(
      long waiting,
      long oldestMillis,
      long stalledPairs,
      long misfitPairs,
      boolean unaudited,
      List<String> outboxFields,
      Optional<List<Forwarding.Pair>> forwarding,
      long scheduledDelayMillis,
      Optional<List<Forwarding.Pair>> late,
      Optional<List<SuspendedKey>> suspended) {}

  /**
   * A key whose commands are rejected.
   *
   * @param command the class of the command that has run for too long
   * @param remainingMillis empty if only an operator resumes the key
   * @param keys the number of suspended keys in the partition
   */
  public record SuspendedKey(
      PartitionId partition,
      String key,
      String command,
      Optional<Long> remainingMillis,
      long keys) {}

  /**
   * The trouble of the database that holds the rows of the node's state machines.
   *
   * @param condition the name of a {@code StateStoreSample.Condition}, perhaps of a later release
   * @param problem the latest failure
   */
  public record StateStore(String directory, String condition, String problem) {}

  /**
   * The node's place in its Pekko cluster.
   *
   * @param signs always empty, but release 0.8.0 demands it
   * @param apart the nodes that are in another Pekko cluster than this node
   * @param clientWithNodeRole the address of one such member; empty from releases before 0.6.0
   */
  public record Formation(
      List<String> signs, List<NodeId> apart, Optional<String> clientWithNodeRole) {}

  /**
   * The cluster of the node, and the nodes that it does not listen to.
   *
   * @param cluster the id of its cluster; empty until it knows its cluster
   */
  public record Belonging(String cluster, List<Ignored> ignored) {}

  /**
   * A node that was heard recently, and is not listened to.
   *
   * @param node the id that it gives itself
   * @param address its host and port
   * @param cluster the id of its cluster, if that is another cluster
   * @param reason the problem in words
   * @param joiner true if the node has asked to join; empty from 0.4.0 and earlier
   */
  public record Ignored(
      String node,
      String address,
      Optional<String> cluster,
      String reason,
      Optional<Boolean> joiner) {}

  /** The troubles of recording. */
  public record Recording(List<WriteAlarms.Failures> failures, long voidEntries) {}

  /**
   * The node as a whole.
   *
   * @param started true once its replicas were started
   * @param stopped true if it has stopped, or was refused
   * @param reason cause of its waiting or refusal; may be empty
   * @param stoodStill true while its replicas take no part, since the process was suspended
   * @param mapVersion of the map that it goes by
   * @param overloaded requests that it has rejected as overloaded in the last half minute
   * @param stateDifferences as in {@link org.raftactors.internal.actor.shared.Alarms}
   * @param writesDiffer the last alarm about different writes, which names replica and entry
   * @param refusedEntries entries that its replicas have refused for a key of another partition
   * @param stopping true once its stop has begun
   */
  public record Life(
      boolean started,
      boolean stopped,
      String reason,
      boolean stoodStill,
      long mapVersion,
      long overloaded,
      long stateDifferences,
      Optional<String> writesDiffer,
      long refusedEntries,
      boolean stopping,
      Optional<Recording> recording) {

    /** The life of a node whose state machines have given no cause for a finding. */
    public static Life of(
        boolean started,
        boolean stopped,
        String reason,
        boolean stoodStill,
        long mapVersion,
        long overloaded,
        long stateDifferences) {
      return new Life(
          started,
          stopped,
          reason,
          stoodStill,
          mapVersion,
          overloaded,
          stateDifferences,
          Optional.empty(),
          0,
          false,
          Optional.empty());
    }
  }

  /**
   * Another node, as this one hears it.
   *
   * @param heard true if a hello of it has come since this one started
   * @param absent true if several hellos in a row have not come
   * @param silenceMillis time since the last one, or since the start
   * @param objection a recent reason not to listen to it; may be empty
   */
  public record Peer(
      NodeId node, boolean heard, boolean absent, long silenceMillis, String objection) {}

  /**
   * The store and its disk. A text is empty if there is no such trouble.
   *
   * @param low true if leaders there take no writes for lack of room
   * @param full true if followers take none either
   * @param meanSyncMicros of the recent writes, 0 if there were none
   * @param maxSyncMicros of the same
   * @param currentSyncMicros age of the write under way
   * @param failure reason why the store is not open
   * @param damage the first known damage
   * @param doubtfulEnd the unreadable end of its log, with the file that keeps it
   * @param condition the node's own verdict; releases up to 0.3.0 leave it out
   */
  public record Disk(
      String directory,
      Optional<Long> freeBytes,
      boolean low,
      boolean full,
      long meanSyncMicros,
      long maxSyncMicros,
      long currentSyncMicros,
      String failure,
      String damage,
      String doubtfulEnd,
      Optional<NodeCondition> condition) {

    /** Returns the node's verdict on its disk, or else the verdict that its figures suggest. */
    public DiskVerdict verdict() {
      if (condition.isPresent()) {
        return condition.get().verdict();
      } else if (currentSyncMicros >= DiskVerdict.HANGING_WRITE.toNanos() / 1_000) {
        return DiskVerdict.HANGING;
      } else if (full) {
        return DiskVerdict.FULL;
      } else if (!failure.isEmpty()) {
        return DiskVerdict.FAILED;
      } else if (low) {
        return DiskVerdict.LOW;
      }
      return hasSluggishSyncs() ? DiskVerdict.SLUGGISH : DiskVerdict.GOOD;
    }

    private boolean hasSluggishSyncs() {
      return meanSyncMicros >= DiskVerdict.SLUGGISH_SYNC.toNanos() / 1_000;
    }

    boolean slow() {
      return hasSluggishSyncs() || verdict().isSlow() || stuck();
    }

    boolean awaitsLongSync() {
      return stuck() || currentSyncMicros >= DiskVerdict.HANGING_WRITE.toNanos() / 1_000;
    }

    boolean stuck() {
      return verdict() == DiskVerdict.HANGING;
    }
  }

  /**
   * Security of the node's connections.
   *
   * @param validMillis time until its certificate expires, negative afterwards; empty without TLS
   * @param problems of its own certificate and files
   * @param plainText is sent empty, because release 0.8.0 cannot read these facts without it
   * @param refusals recent ones between it and other nodes, the newest first
   */
  public record Tls(
      Optional<Long> validMillis,
      List<String> problems,
      List<String> plainText,
      List<String> refusals) {

    /** Without TLS and without trouble. */
    public static final Tls NONE = new Tls(Optional.empty(), List.of(), List.of(), List.of());
  }

  /**
   * The request ids, tickets, timers and sessions of all replicas of the node.
   *
   * @param full true if the budget has no room for some of the replicas
   * @param fullestPartition the highest ratio of a table to a limit of its partition
   */
  public record Tables(
      long ids,
      long tickets,
      long timers,
      long sessions,
      long usedBytes,
      long budgetBytes,
      boolean full,
      double fullestPartition) {}

  /** A change on the node. */
  public record Event(long timeMillis, Optional<PartitionId> partition, String kind, String text) {}

  /** Stands for a node that has told nothing itself. */
  public static NodeFacts untold(NodeId node) {
    return bare(node, Optional.empty());
  }

  /** Returns all that a node tells another cluster: who it is. */
  public static NodeFacts ofStranger(NodeId node, String cluster) {
    return bare(node, Optional.of(new Belonging(cluster, List.of())));
  }

  private static NodeFacts bare(NodeId node, Optional<Belonging> belonging) {
    Life life = Life.of(false, false, "", false, -1, 0, 0);
    return new NodeFacts(
        node,
        life,
        List.of(),
        Optional.empty(),
        Tls.NONE,
        List.of(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        belonging,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns the id of the node's cluster; empty if it has none yet, or does not tell. */
  public String cluster() {
    return belonging.map(Belonging::cluster).orElse("");
  }

  Optional<Peer> peer(NodeId other) {
    return peers.stream().filter(peer -> peer.node().equals(other)).findFirst();
  }
}
