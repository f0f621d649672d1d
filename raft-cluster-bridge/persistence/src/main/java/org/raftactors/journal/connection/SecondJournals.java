package org.raftactors.journal.connection;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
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
import org.raftactors.monitoring.LastingProblems;
import org.raftactors.monitoring.LastingProblems.Kind;
import org.raftactors.monitoring.LastingProblems.Problem;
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

  /** A node that joins is usually known after this time. */
  private static final Duration PAUSE = Duration.ofSeconds(5);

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
                    var unused =
                        node.cluster()
                            .nodes()
                            .thenAccept(all -> check(system, node, up.member(), all));
                  }
                  return Behaviors.same();
                }),
            "raft-journal-members",
            Props.empty());
    cluster.subscriptions().tell(Subscribe.create(watcher, MemberUp.class));
  }

  private static void check(
      ActorSystem<?> system, RaftNode node, Member member, List<ClusterNode> nodes) {
    if (isStranger(member, nodes)) {
      checkAgainLater(system, node, member);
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

  private static boolean isStranger(Member member, List<ClusterNode> nodes) {
    String host = member.address().getHost().orElse("");
    int port = member.address().getPort().orElse(0);
    return nodes.stream().noneMatch(node -> node.host().equals(host) && node.port() == port);
  }

  /** Reports the member until it has become a node, or has left the Pekko cluster. */
  private static void checkAgainLater(ActorSystem<?> system, RaftNode node, Member member) {
    LastingProblems problems = LastingProblems.get(system);
    BiConsumer<List<ClusterNode>, Throwable> judge =
        (nodes, failure) -> {
          boolean stays = Cluster.get(system).state().members().contains(member);
          if (!stays || (failure == null && !isStranger(member, nodes))) {
            problems.end(member.uniqueAddress());
            return;
          } else if (failure == null) {
            problems.show(member.uniqueAddress(), problemOf(member));
          }
          checkAgainLater(system, node, member);
        };
    system
        .scheduler()
        .scheduleOnce(
            PAUSE,
            () -> {
              var unused = node.cluster().nodes().whenComplete(judge);
            },
            system.executionContext());
  }

  private static Problem problemOf(Member member) {
    return Problem.of(
        Kind.SECOND_JOURNAL,
        "sees the member %s with the role %s, which is not a node of its journal"
            .formatted(member.address(), ROLE),
        "Unless that member is just joining or has a new address, stop it now. It keeps a second"
            + " journal, and entities that move between the members recover as new. "
            + INITIAL_NODES
            + " must list all first nodes on each of them.");
  }
}
