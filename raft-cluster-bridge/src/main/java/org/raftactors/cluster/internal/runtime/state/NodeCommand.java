package org.raftactors.cluster.internal.runtime.state;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.bootstrap.NodeMessage;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RecordEvent;
import org.raftactors.cluster.internal.map.bootstrap.RestoredAt;
import org.raftactors.cluster.internal.map.rollback.NodeNotes;
import org.raftactors.cluster.internal.map.rollback.StoreNews;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.support.disk.NodeCondition;
import org.raftactors.cluster.internal.support.formation.ClusterView;

/** Messages that the actor of a node understands. */
public sealed interface NodeCommand {

  /** The version of hellos that this program speaks, and the only one that it understands. */
  int VERSION = 1;

  /**
   * News that nodes tell each other, again and again: who they are, and what they see. Lost ones do
   * no harm.
   *
   * @param version of this message
   * @param to the node that is meant to be at the address
   * @param run a random number of this run of the sender
   * @param number counts the hellos of a run
   * @param answer true if it answers another hello, and wants no answer
   * @param greeting identity of the sender
   * @param sight its view of the Pekko cluster; the name is on the wire
   * @param stores knowledge of the sender about the stores at both ends; release 0.1.0 leaves it
   *     out
   * @param damaged partitions whose replicas at the sender are damaged, if there are any
   * @param map version of the map that the sender goes by, if the cluster has decided on it
   * @param level the newest durable formats that the sender reads
   * @param sleep fingerprint of the partitions that sleep at both ends; empty if none ever sleeps
   *     at the sender
   * @param moved the addresses, by node id, at which the sender hears nodes that its map has
   *     elsewhere
   * @param applications the named applications that the sender runs, if there are any, with the
   *     number of partitions that each asks for
   * @param condition of the sender
   * @param intervalMillis the sender's {@code hello-interval}
   * @param signal about the sender's connections
   * @param foundingZone the sender's zone, until its cluster has a map
   * @param raisesLevel true if the sender raises a lower level by itself. Release 0.8.0 does not,
   *     and leaves this out
   */
  record Hello(
      int version,
      String to,
      long run,
      long number,
      boolean answer,
      Greeting greeting,
      ClusterView sight,
      Optional<StoreNews> stores,
      Optional<List<Long>> damaged,
      Optional<Long> map,
      int level,
      Optional<Long> sleep,
      Optional<Map<String, String>> moved,
      Optional<Map<String, Integer>> applications,
      Optional<NodeCondition> condition,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long intervalMillis,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Connections.Signal> signal,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> foundingZone,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean raisesLevel)
      implements NodeCommand, NodeMessage {

    /** Makes a hello with only the fields that every release sends. */
    public Hello(
        int version,
        String to,
        long run,
        long number,
        boolean answer,
        Greeting greeting,
        ClusterView sight,
        Optional<StoreNews> stores) {
      this(
          version,
          to,
          run,
          number,
          answer,
          greeting,
          sight,
          stores,
          Optional.empty(),
          Optional.empty(),
          0,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          0,
          Optional.empty(),
          Optional.empty(),
          false);
    }
  }

  /**
   * Says that the sender runs this release. A node sends it while it waits for the other nodes
   * before it opens data of a lower format level, and gets it as an answer.
   *
   * @param cluster the id of the sender's cluster
   * @param from the sender
   * @param address that of the sender's actor system
   * @param map the version of the map in the sender's notes, while it waits
   * @param passed true if the sender knows that all nodes read the level of this release
   */
  record Upgrading(String cluster, String from, String address, long map, boolean passed)
      implements NodeCommand, NodeMessage {}

  /** Ends the wait for the other nodes, and gives the actor its next behavior. */
  record Become(Behavior<NodeCommand> behavior) implements NodeCommand {}

  /**
   * Request of a node that wants to join the cluster of the receiver, until it gets an answer.
   *
   * @param version of this message
   * @param node that asks
   * @param store the id of its store
   * @param host host name or address of its remoting
   * @param port the port of its remoting
   * @param level the newest durable formats that it knows
   * @param replaces the node whose place it is to take, empty if none
   * @param cluster id of the cluster that it belongs to already, if it only asks where the others
   *     are
   * @param zone of the node, if it has one
   * @param kind the node's setting for the kind of its cluster, if that is not empty
   * @param expected the id of the only cluster that may admit it, or {@link #UNCHOSEN}
   */
  record JoinRequest(
      int version,
      String node,
      String store,
      String host,
      int port,
      int level,
      String replaces,
      Optional<String> cluster,
      Optional<String> zone,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> kind,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> expected)
      implements NodeCommand, NodeMessage {

    /** No cluster has this id. A node that expects it only asks for the receiver's cluster. */
    public static final String UNCHOSEN = "(not chosen yet)";

    /** Makes the request of a node that expects any cluster without a kind. */
    public JoinRequest(
        int version,
        String node,
        String store,
        String host,
        int port,
        int level,
        String replaces,
        Optional<String> cluster,
        Optional<String> zone) {
      this(
          version,
          node,
          store,
          host,
          port,
          level,
          replaces,
          cluster,
          zone,
          Optional.empty(),
          Optional.empty());
    }
  }

  /**
   * The cluster has decided about a node that wants to join, or nobody has answered.
   *
   * @param request of that node
   * @param cluster that it is to join
   * @param answer null after a failure
   * @param failure null if there is an answer
   */
  record Decided(
      JoinRequest request,
      NodeRecord cluster,
      @Nullable SystemAnswer answer,
      @Nullable Throwable failure)
      implements NodeCommand {}

  /**
   * The answer to {@link JoinRequest}; also told to a node that has left and does not know it.
   *
   * @param version of this message
   * @param from the node that answers
   * @param to the node that is meant
   * @param store the id of its store
   * @param cluster the cluster, if it has taken the node in or let it go, or the node has yet to
   *     choose
   * @param whereabouts places of its nodes, if it has taken the node in
   * @param left true if the node has left the cluster for good
   * @param refused true if it will never be taken in as it is
   * @param text reason why it is not taken in, and what to do; empty if it is
   * @param reason name of a {@link org.raftactors.cluster.internal.map.system.JoinRefusal}, if it
   *     is refused
   */
  record JoinAnswer(
      int version,
      String from,
      String to,
      String store,
      Optional<NodeRecord> cluster,
      Optional<Whereabouts> whereabouts,
      boolean left,
      boolean refused,
      String text,
      Optional<String> reason)
      implements NodeCommand, NodeMessage {}

  /**
   * The record of this node was read.
   *
   * @param events in order
   */
  record RecordLoaded(List<RecordEvent> events) implements NodeCommand {}

  /**
   * The notes of this node were read.
   *
   * @param notes the stored notes
   */
  record NotesLoaded(NodeNotes notes) implements NodeCommand {}

  /**
   * The journals of this node's replicas were looked for.
   *
   * @param found replicas that have one, also such as have left
   * @param forgotten replicas that had one, before somebody had the store forget it
   */
  record JournalsSeen(Set<StoredReplica> found, Set<StoredReplica> forgotten)
      implements NodeCommand {}

  /**
   * The data of a replica that has left was to be deleted.
   *
   * @param replica which
   * @param failure reason why it could not be; null if it was
   */
  record ReplicaEnded(StoredReplica replica, @Nullable Throwable failure) implements NodeCommand {}

  /**
   * Question to a node, how the replicas of a node are.
   *
   * @param version of this message
   * @param replyTo gets the answer
   */
  record ReportRequest(int version, ActorRef<Report> replyTo) implements NodeCommand, NodeMessage {}

  /**
   * The answer to {@link ReportRequest}.
   *
   * @param version of this message
   * @param replicas number of replicas on the node
   * @param leaders number of those that lead
   * @param caughtUp number of those that have caught up
   * @param entriesBehind entries that are known to be committed, and not applied
   * @param missing committed entries of the partitions led here that each other node lacks
   */
  record Report(
      int version,
      int replicas,
      int leaders,
      int caughtUp,
      long entriesBehind,
      Optional<Map<String, Long>> missing)
      implements NodeMessage {}

  /** A replica on this node did not say how it is. */
  record Silent() implements NodeCommand {}

  /** A replica on this node said how it is. */
  record Described(PartitionStatus status) implements NodeCommand {}

  /**
   * The store did not say which journals it has.
   *
   * @param failure the failure in words
   */
  record JournalsUnknown(String failure) implements NodeCommand {}

  /** Ask the store again which journals it has. */
  record LookAgain() implements NodeCommand {}

  /** Read the notes again, after they could not be written. */
  record ReadNotesAgain() implements NodeCommand {}

  /** The last notes are durable. */
  record NotesWritten() implements NodeCommand {}

  /** The last notes take too long: stop without them. */
  record StopNow() implements NodeCommand {}

  /** A founder has listened long enough for an existing cluster, or has checked the log archive. */
  record FoundingDue() implements NodeCommand {}

  /** An event of the record is durable. */
  record RecordWritten() implements NodeCommand {}

  /**
   * The backup was taken over, or not.
   *
   * @param positions start position of each partition, by partition id
   * @param problem reason why it was not, empty if it was
   */
  record TookOver(Map<Long, RestoredAt> positions, String problem) implements NodeCommand {}

  /**
   * The parts of a sleep number, after that has differed in several hellos.
   *
   * @param version of this message
   * @param from the node that sends it
   * @param parts fingerprints, each of some of the partitions
   */
  record SleepCheck(int version, String from, List<Long> parts)
      implements NodeCommand, NodeMessage {}

  /** Time to wake the next of the replicas that wait for it. */
  record WakeMore() implements NodeCommand {}

  /** Time for hellos. */
  record Tick() implements NodeCommand {}

  /** A member of the Pekko cluster has changed its status or its reachability. */
  record MemberChanged(ClusterEvent.ClusterDomainEvent event) implements NodeCommand {}

  /** Somebody takes nothing more from this process. */
  record Quarantined(ThisActorSystemQuarantinedEvent event) implements NodeCommand {}

  /** This process takes nothing more from another one. */
  record OtherQuarantined(QuarantinedEvent event) implements NodeCommand {}

  /** Status of this node's replica of partition 1. */
  record FirstPartition(PartitionStatus status) implements NodeCommand {}

  /** It did not say. */
  record FirstPartitionSilent(String failure) implements NodeCommand {}

  /** The actor of a replica has stopped. */
  record PartitionGone(PartitionId partition) implements NodeCommand {}

  /** A replica has made a seed, or applied another generation: a child may be able to start. */
  record ParentAdvanced() implements NodeCommand {}

  /** The node goes by another map of the cluster. */
  record MapChanged() implements NodeCommand {}

  /** The node begins to hand over its leaderships, and will then stop. */
  record StopBegun() implements NodeCommand {}

  /** Stop the partitions, then this actor. */
  record Stop() implements NodeCommand {}
}
