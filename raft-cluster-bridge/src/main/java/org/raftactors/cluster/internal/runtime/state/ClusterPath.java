package org.raftactors.cluster.internal.runtime.state;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.support.pekko.SystemAlias;
import org.raftactors.internal.network.remoting.RequestRelay;

/**
 * A second path to the actors of a node, which names the cluster and the node: {@code
 * /temp/raft-CLUSTER.NODE} stands for {@code /system}. Every message that is sent to this path
 * therefore names its cluster and its receiver, whatever its type and format.
 *
 * <p>Remoting delivers to the actor directly, so no other actor forwards anything. In any other
 * process, including one of an earlier release, the path leads to no actor. The message becomes a
 * dead letter there, and a request to a replica is rejected as not carried out.
 *
 * <p>{@code /temp} is the only place where Pekko lets a library register a name for an existing
 * reference. The name lasts as long as the actor system. {@code OtherClusterTest} fails if a
 * version of Pekko resolves it differently.
 */
public final class ClusterPath {

  private ClusterPath() {}

  /** Makes the path lead to the actors of this process, unless it does already. */
  static void open(ActorSystem<?> system, String cluster, NodeId self) {
    SystemAlias.register(system, name(cluster, self), Addresses::isReplicaName);
  }

  /** Returns the path that stands for {@code /system} on one node of one cluster. */
  public static String of(String cluster, NodeId node) {
    return "/temp/" + name(cluster, node);
  }

  /** Returns the name of a node's {@link RequestRelay} below {@code /temp}. */
  static String relayName(String cluster, NodeId node) {
    return "relay-" + name(cluster, node);
  }

  /** Returns the path by which a node relays requests to a replica of this name on another node. */
  public static String through(String cluster, NodeId relay, NodeId target, String replica) {
    return "/temp/" + relayName(cluster, relay) + "/" + target + "/" + replica;
  }

  /** A node id contains no dot, so different pairs have different names. */
  private static String name(String cluster, NodeId node) {
    return "raft-" + URLEncoder.encode(cluster, StandardCharsets.UTF_8) + "." + node;
  }
}
