package org.raftactors.journal.internal.connection;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.MemberUp;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.RaftNode;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LastingProblems.Kind;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;
import org.raftactors.internal.support.pekko.OwnActors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds members of one Pekko cluster that have each begun a journal. That happens if a member lists
 * only itself as an initial node. Such nodes never talk to each other, so no node could refuse the
 * mistake.
 *
 * <p>The role of nodes proves nothing, since a member may be joining the journal. So each initial
 * node has an actor under a known name. A node that has begun its journal alone ends if it finds
 * that actor in an older member which is none of its nodes. It only reports any other stranger.
 */
final class SecondJournals {

  private static final Logger LOG = LoggerFactory.getLogger(SecondJournals.class);
  private static final String INITIAL_NODES = "raft-actors.node.initial-nodes";
  private static final String WATCHER = "raft-journal-members";
  private static final String ROLE = "raft-node";

  /** A node that joins is usually known after this time. */
  private static final Duration PAUSE = Duration.ofSeconds(5);

  private SecondJournals() {}

  /** Watches the members, if this node has begun its cluster alone. The node must have started. */
  static void watch(ActorSystem<?> system, RaftNode node) {
    Config config = system.settings().config();
    if (config.getBoolean("raft-actors.node.join")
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
            WATCHER,
            OwnActors.PROPS);
    if (config.getList(INITIAL_NODES).size() == 1) {
      cluster.subscriptions().tell(Subscribe.create(watcher, MemberUp.class));
    }
  }

  private static void check(
      ActorSystem<?> system, RaftNode node, Member member, List<ClusterNode> nodes) {
    if (isStranger(member, nodes)) {
      checkAgainLater(system, node, member);
      endIfItHasAJournal(system, node, member);
    }
  }

  private static void endIfItHasAJournal(ActorSystem<?> system, RaftNode node, Member member) {
    Member self = Cluster.get(system).selfMember();
    if (!member.isOlderThan(self)) {
      return;
    }
    var watcher = system.classicSystem().actorSelection(member.address() + "/system/" + WATCHER);
    var unused = watcher.resolveOne(PAUSE).thenRun(() -> end(system, node, member));
  }

  private static void end(ActorSystem<?> system, RaftNode node, Member older) {
    LOG.error(
        "This node stops, because it has begun a journal of its own, and the member {} has another"
            + " journal. Entities that move between them would recover as new. List all first nodes"
            + " in {} on each of them, or let this node join with an empty directory.",
        older.address(),
        INITIAL_NODES);
    var unused =
        system.settings().config().getBoolean("raft-actors.node.terminate-when-refused")
            ? CoordinatedShutdown.get(system)
                .runAll(CoordinatedShutdown.incompatibleConfigurationDetectedReason())
            : node.stop();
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
            endIfItHasAJournal(system, node, member);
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
            OwnActors.executor(system));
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
