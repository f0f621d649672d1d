package org.raftactors.cluster.internal.runtime.state;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.internal.network.clientlink.ClientLinks;
import org.raftactors.internal.support.monitoring.ProjectionDelays;

/**
 * Messages by which a node, or a client without a replica, fetches the cluster's map from a node, a
 * part at a time.
 */
public sealed interface MapMessage extends MapCourier.Command, DeadLetterSuppression {

  /**
   * Asks for a part. A node without such a map stays silent.
   *
   * @param cluster id of the sender's cluster; empty to ask for an {@link Introduction} instead
   * @param version for the first part, the one that the sender goes by; later, that of the first
   *     part
   * @param offset bytes that the sender has
   * @param link with which a client asks for an {@link Introduction}, unless it runs release 0.8.0
   */
  record Request(
      String cluster,
      long version,
      int offset,
      ActorRef<MapMessage> replyTo,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<LinkOfClient> link)
      implements MapMessage {

    public Request(String cluster, long version, int offset, ActorRef<MapMessage> replyTo) {
      this(cluster, version, offset, replyTo, Optional.empty());
    }
  }

  /**
   * The end of a link at a client without a replica.
   *
   * @param name with TLS, an id in the client's certificate. Several clients may share it
   */
  record LinkOfClient(String name, ClientLinks.Offer offer) {}

  /**
   * Bytes of a map, in the format of the system partition's snapshots.
   *
   * @param size bytes of the whole map
   * @param lender has the other parts
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared or changed
  record Part(long version, int offset, int size, byte[] bytes, ActorRef<MapMessage> lender)
      implements MapMessage {}

  /**
   * What a node tells a client about itself and its cluster.
   *
   * @param lineage the ids of the clusters that recoveries have replaced, and last the id of the
   *     node's cluster; empty while the node has not started
   * @param version the version of the map that the node can send
   * @param detours the nodes that cannot be reached by the map alone
   * @param applications the named applications that the node runs
   * @param namedTypes named applications by the class names of their commands, for the classes that
   *     the main application is known not to use, and by {@link NodeApplications#formatOf}, which
   *     releases up to 0.8.0 neither send nor look up
   * @param maxEntryBytes the largest command that the node accepts
   * @param courier the sender
   * @param unwell true if clients should prefer other nodes, because this node stops or has a bad
   *     disk
   * @param connected the nodes to which this node relays requests
   * @param guesses where this node looks for the nodes that it does not hear, if its map has other
   *     addresses; a client only probes there
   * @param restored true if a restore or a recovery has made the cluster
   * @param member the node in its Pekko cluster
   * @param link for a client that has offered a link, if the node has room for it. Release 0.8.0
   *     leaves it out
   */
  record Introduction(
      String node,
      List<String> lineage,
      long version,
      List<Detour> detours,
      List<String> applications,
      Map<String, String> namedTypes,
      long maxEntryBytes,
      ActorRef<MapMessage> courier,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean unwell,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> connected,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<Detour>> guesses,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean restored,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<PekkoMember> member,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ClientLinks.Offer> link)
      implements MapMessage {}

  /**
   * A node's process as a member of a Pekko cluster.
   *
   * @param uid tells the process from others at its address
   * @param active true if it has joined a Pekko cluster, and has not begun to leave
   * @param listsClient true if that cluster has a member at the client's address
   */
  record PekkoMember(long uid, boolean active, boolean listsClient) {}

  /** A node that was heard just now at another address than the map has. */
  record Detour(String node, String host, int port) {}

  /** A client of release 0.8.0 sends this until it has a map. It needs no answer. */
  record Raise(String cluster) implements MapMessage {}

  /**
   * A sample of a client's requests, which counts for automatic splits and merges.
   *
   * @param requests the number of requests since the last sample
   * @param positions the positions of the keys of some of them
   * @param projection the report of one of the client's projections, which comes without a sample
   */
  record Load(
      String cluster,
      long requests,
      List<Long> positions,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ProjectionDelays.Report> projection)
      implements MapMessage {}
}
