package org.raftactors.journal.connection;

import com.typesafe.config.Config;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.MemberUp;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.RaftNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if members of one Pekko cluster may each have begun a journal of their own. That happens if
 * each member lists only itself as an initial node. Such nodes never talk to each other, so no node
 * could refuse the mistake.
 */
final class SecondJournals {

  private static final Logger LOG = LoggerFactory.getLogger(SecondJournals.class);
  private static final String INITIAL_NODES = "raft-actors.node.initial-nodes";
  private static final String ROLE = "raft-node";

  private SecondJournals() {}

  /** Watches the members, if this node has begun its cluster alone. The node must have started. */
  static void watch(ActorSystem<?> system, RaftNode node) {
    Config config = system.settings().config();
    if (config.getList(INITIAL_NODES).size() != 1
        || config.getBoolean("raft-actors.node.join")
        || !config.getString("pekko.actor.provider").equals("cluster")) {
      return;
    }
    Cluster cluster = Cluster.get(system);
    ActorRef<MemberUp> watcher =
        system.systemActorOf(
            Behaviors.receiveMessage(
                up -> {
                  if (up.member().hasRole(ROLE)) {
                    var unused = node.cluster().nodes().thenAccept(all -> check(up.member(), all));
                  }
                  return Behaviors.same();
                }),
            "raft-journal-members",
            Props.empty());
    cluster.subscriptions().tell(Subscribe.create(watcher, MemberUp.class));
  }

  private static void check(Member member, List<ClusterNode> nodes) {
    String host = member.address().getHost().orElse("");
    int port = member.address().getPort().orElse(0);
    if (nodes.stream().noneMatch(node -> node.host().equals(host) && node.port() == port)) {
      LOG.warn(
          "The member {} has the role {}, but is not a node of this process's journal. Unless it is"
              + " just joining or has a new address, it keeps a second journal, and entities that"
              + " move between the members recover as new. In that case, stop that member now. {}"
              + " must list all first nodes on each of them, and not only the node itself.",
          member.address(),
          ROLE,
          INITIAL_NODES);
    }
  }
}
