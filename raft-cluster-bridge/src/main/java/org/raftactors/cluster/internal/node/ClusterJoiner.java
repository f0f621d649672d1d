package org.raftactors.cluster.internal.node;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.NodeStatus;
import org.raftactors.cluster.internal.client.StatusQuestion;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.formation.ClusterView;
import org.raftactors.cluster.internal.support.formation.FormationPolicy;
import org.raftactors.cluster.internal.support.formation.Incarnations;
import org.raftactors.cluster.internal.support.formation.LongPause;
import org.raftactors.cluster.internal.support.formation.Membership;
import org.raftactors.cluster.internal.support.formation.PekkoCluster;
import org.raftactors.cluster.internal.support.pekko.QuickFailureDetector;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LastingProblems.Kind;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;
import org.raftactors.internal.support.monitoring.Monitor;
import org.slf4j.event.Level;

/** Lets the policy see, and does what it decides. Part of the node's actor. */
final class ClusterJoiner {

  /** As long as Pekko itself takes until it tries again to join. */
  private static final long JOIN_PATIENCE = 10_000_000_000L;

  private static final int PROBES_IN_A_GRACE = 5;

  private final ActorContext<NodeCommand> context;
  private final NodeSettings settings;
  private final Addresses addresses;
  private final NodeState state;
  private final PekkoCluster cluster;
  private final FormationPolicy policy;
  private final Membership membership;
  private final Incarnations incarnations;
  private final LongPause pause;
  private final Map<NodeId, CompletableFuture<Boolean>> probes = new HashMap<>();
  private final Consumer<String> restart;
  private long leads;
  private long probedAt;
  private boolean isFirstSilent;
  private boolean isNeededApart;
  private boolean ending;
  private @Nullable UniqueAddress unremovable;

  ClusterJoiner(ActorContext<NodeCommand> context, NodeSetup setup, long presence, long now) {
    this.context = context;
    this.settings = setup.settings();
    this.addresses = setup.addresses();
    this.state = setup.state();
    this.restart = setup.quarantined();
    this.membership = NodeEnvironment.membership(context.getSystem());
    this.incarnations = new Incarnations(settings.splitGrace().toNanos());
    this.pause = new LongPause(context.getSystem().settings().config(), now);
    this.cluster = new PekkoCluster(membership);
    this.policy =
        new FormationPolicy(
            () -> state.holders().size() / 2 + 1,
            presence,
            JOIN_PATIENCE,
            settings.splitGrace().toNanos());
    if (QuickFailureDetector.isWanted(context.getSystem().settings().config())) {
      membership.detectQuickly();
    }
    membership.subscribe(
        context.messageAdapter(
            ClusterEvent.ClusterDomainEvent.class, NodeCommand.MemberChanged::new));
    subscribe(ThisActorSystemQuarantinedEvent.class, NodeCommand.Quarantined::new);
    subscribe(QuarantinedEvent.class, NodeCommand.OtherQuarantined::new);
  }

  private <E> void subscribe(Class<E> type, Function<E, NodeCommand> message) {
    context
        .getSystem()
        .classicSystem()
        .eventStream()
        .subscribe(Adapter.toClassic(context.messageAdapter(type, message)), type);
  }

  private List<RosterNode> nodes() {
    return addresses.nodes(state.map());
  }

  ClusterView view() {
    return cluster.view(leads);
  }

  /** Tells whether this node sees members at the addresses of all, and reaches them. */
  boolean isComplete() {
    return cluster.nodes(nodes(), addresses::of).stream().allMatch(NodeStatus::reachable);
  }

  void heard(String from, ClusterView view, long now) {
    policy.heard(new NodeId(from), view, now);
    incarnations.heard(new NodeId(from), view.incarnation(), now);
  }

  void askFirstPartition(ActorRef<RaftPartition.Command> first) {
    context.pipeToSelf(
        StatusQuestion.ask(first, settings.describeTimeout(), context.getSystem()),
        (status, failure) ->
            status != null
                ? new NodeCommand.FirstPartition(status)
                : new NodeCommand.FirstPartitionSilent(String.valueOf(failure)));
  }

  void firstPartition(PartitionStatus status) {
    if (isFirstSilent) {
      context.getLog().info("the replica of p1 on node {} answers again", settings.self());
    }
    isFirstSilent = false;
    leads = status.role() == Role.LEADER && status.leaderPublished() ? status.term() : 0;
  }

  /** Told at each interval, and logged once: a state machine may hang for days. */
  void firstPartitionIsSilent(String failure) {
    if (!isFirstSilent) {
      context.getLog().warn("the replica of p1 on node {} is silent: {}", settings.self(), failure);
    }
    isFirstSilent = true;
    leads = 0;
  }

  /** Notes a hello interval, also while the replicas have not started. */
  void runs(long now) {
    pause.runs(now);
  }

  /** Passes Pekko's verdicts on as advice, and ends a process that has shut out the majority. */
  void tick(long now) {
    ClusterView view = view();
    incarnations.see(view.members(), cluster.reachable());
    show(view, policy.apart(view, now));
    state.presence().suspect(incarnations.suspected());
    probeDownedNodes(now);
    List<NodeId> shutOut = incarnations.quarantinedMajority(state.holders(), now);
    if (!shutOut.isEmpty()) {
      end(
          "nodes %s were downed here, and the rest is no majority: only a new process can be with them again"
              .formatted(shutOut));
    }
  }

  /** Remoting drops all messages of a downed process, so only its port shows that it runs on. */
  private void probeDownedNodes(long now) {
    if (now - probedAt < settings.splitGrace().toNanos() / PROBES_IN_A_GRACE
        || !probes.values().stream().allMatch(CompletableFuture::isDone)) {
      return;
    }
    probedAt = now;
    probes.forEach((node, listens) -> incarnations.probed(node, listens.join(), now));
    probes.clear();
    List<NodeId> downed = incarnations.expectedToEnd(state.holders());
    nodes().stream()
        .filter(node -> downed.contains(node.id()))
        .forEach(node -> probes.put(node.id(), membership.isListening(addresses.of(node))));
  }

  /** Nodes that form their Pekko cluster repair a division themselves, and log that instead. */
  private void show(ClusterView view, List<NodeId> apart) {
    if (!settings.formCluster() && !state.apart().containsAll(apart)) {
      context
          .getLog()
          .warn(
              "Node {} is in another Pekko cluster than {}, so singletons and shards may run twice."
                  + " Partitions serve as usual. Check the seed nodes or the discovery, and restart"
                  + " the members of the smaller Pekko cluster",
              settings.self(),
              apart);
    }
    state.showApart(apart, policy.isOutnumbered(view, apart, nodes().size()));
    Monitor.get(context.getSystem()).showNodesApart(apart.size());
  }

  /** Does what is to be done; returns the node to give way to, if that is it. */
  Optional<NodeId> act(long now) {
    if (!settings.formCluster() || ending) {
      return Optional.empty();
    }
    cluster.unreachable().stream()
        .filter(
            member ->
                isGone(member.address()) || incarnations.isSuperseded(PekkoCluster.text(member)))
        .forEach(this::remove);
    FormationPolicy.Decision decision = policy.decide(view(), now);
    if (decision instanceof FormationPolicy.Decision.Form) {
      context
          .getLog()
          .info(
              "node {} forms the Pekko cluster. Pekko ignores a later join by the application,"
                  + " which needs raft-guest.conf",
              settings.self());
      cluster.join(cluster.self());
    } else if (decision instanceof FormationPolicy.Decision.Join join) {
      context.getLog().info("node {} joins the Pekko cluster of {}", settings.self(), join.via());
      nodes().stream()
          .filter(node -> node.id().equals(join.via()))
          .forEach(node -> cluster.join(addresses.of(node)));
    } else if (decision instanceof FormationPolicy.Decision.Restart restart) {
      ending = mayGiveWay(restart.leader());
      return Optional.of(restart.leader()).filter(node -> ending);
    }
    return Optional.empty();
  }

  private void remove(UniqueAddress member) {
    if (!cluster.remove(member) && !member.equals(unremovable)) {
      unremovable = member;
      LastingProblems.get(context.getSystem()).watch(this, () -> stuck(member));
      context
          .getLog()
          .warn(
              "The ended process {} stays in the Pekko cluster, because Pekko would down the"
                  + " running process at that address instead. Partitions serve as usual, but Pekko"
                  + " cannot change its membership until all nodes have been stopped at the same"
                  + " time",
              PekkoCluster.text(member));
    }
  }

  /** For any thread. */
  private List<Problem> stuck(UniqueAddress member) {
    return cluster.isShielded(member)
        ? List.of(
            Problem.of(
                Kind.PEKKO_MEMBER_STUCK,
                "cannot remove the ended process %s from the Pekko cluster, because Pekko would down the running process at that address instead"
                    .formatted(PekkoCluster.text(member)),
                "Partitions serve as usual, but Pekko cannot change its membership. If your"
                    + " application needs that, stop all nodes at the same time, and start them"
                    + " again."))
        : List.of();
  }

  /**
   * Partitions do not need the Pekko cluster, so its repair leaves most nodes with voters running.
   */
  private boolean mayGiveWay(NodeId other) {
    boolean spared =
        policy.hearsMajorityOf(notStopping(state.holders()))
            && !isNeededWhileLeaving()
            && !isNeededForTheMap();
    if (!spared && !isNeededApart) {
      context
          .getLog()
          .warn(
              "Node {} is in another Pekko cluster than {}, but keeps running, because the other"
                  + " nodes that it hears are no majority. Partitions serve as usual. It restarts"
                  + " once enough nodes are back. If only one or two nodes hold voters of your"
                  + " partitions, restart it yourself; its partitions pause meanwhile",
              settings.self(),
              other);
    }
    isNeededApart = !spared;
    return spared;
  }

  /** A node without voters of other partitions may still be a voter of the system partition. */
  private boolean isNeededForTheMap() {
    return isNeededBy(state.map().system(), replica -> replica.role() == ReplicaRole.VOTER);
  }

  /** A leaving node is not among the holders, but its replicas vote until they have moved. */
  private boolean isNeededWhileLeaving() {
    return !state.holders().contains(settings.self())
        && state.map().partitions().all().stream().anyMatch(this::isNeededBeforeItsMove);
  }

  private boolean isNeededBeforeItsMove(MappedPartition partition) {
    return isNeededBy(
        partition,
        replica ->
            replica.role() != ReplicaRole.LEARNER && !Whereabouts.mayBeNew(partition, replica));
  }

  private boolean isNeededBy(MappedPartition partition, Predicate<MappedReplica> votes) {
    List<NodeId> voters =
        partition.replicas().stream().filter(votes).map(MappedReplica::node).toList();
    return voters.contains(settings.self())
        && 2 * policy.countStaying(notStopping(voters)) <= voters.size();
  }

  /** A node announces its stop before it leaves its Pekko cluster, and may say nothing later. */
  private List<NodeId> notStopping(List<NodeId> nodes) {
    return nodes.stream().filter(node -> !state.presence().conditions().isStopping(node)).toList();
  }

  /** Tells whether nobody is at an address but a node that has left for good. */
  private boolean isGone(Address address) {
    return nodeAt(address).isEmpty()
        && state.map().nodes().stream()
            .filter(node -> node.standing() == NodeStanding.GONE)
            .anyMatch(node -> addresses.of(addresses.locate(node)).equals(address));
  }

  /** Passes an event of Pekko on at once, since the next hello interval may be far away. */
  void memberChanged(ClusterEvent.ClusterDomainEvent event) {
    if (event instanceof ClusterEvent.ReachabilityEvent change) {
      log(change);
    }
    if (event instanceof ClusterEvent.UnreachableMember unreachable) {
      nodeOf(unreachable.member()).ifPresent(state.presence()::reportedGone);
    } else if (event instanceof ClusterEvent.ReachableMember reachable) {
      nodeOf(reachable.member()).ifPresent(state.presence()::reportedBack);
    } else if (event instanceof ClusterEvent.MemberDowned
        || event instanceof ClusterEvent.MemberRemoved) {
      nodeOf(((ClusterEvent.MemberEvent) event).member()).ifPresent(state.presence()::reportedGone);
    } else if (event instanceof ClusterEvent.MemberLeft left
        && left.member().uniqueAddress().longUid() == cluster.uid()) {
      state.leaving().complete(Done.getInstance());
    }
  }

  private Optional<NodeId> nodeOf(Member member) {
    // A process that leaves the cluster sees all members as removed.
    return incarnations
        .nodeOf(PekkoCluster.text(member.uniqueAddress()))
        .filter(node -> cluster.isActive());
  }

  /** Members that are no nodes are left to Pekko's own log. */
  private void log(ClusterEvent.ReachabilityEvent event) {
    Member member = event.member();
    NodeId node = nodeAt(member.address()).orElse(null);
    if (node == null) {
      return;
    }
    Monitor monitor = Monitor.get(context.getSystem());
    if (event instanceof ClusterEvent.UnreachableMember) {
      monitor.report(Level.WARN, "node " + node + " at " + member.address() + " is unreachable");
    } else {
      monitor.report(
          Level.INFO, "node " + node + " at " + member.address() + " is reachable again");
    }
  }

  /**
   * Another process takes nothing more from this one, for ever: it has removed it from the Pekko
   * cluster, for instance because an operator downed it while it was cut off. Not even of that does
   * this one learn by gossip. A split brain resolver would see to it, but there need not be one.
   *
   * <p>A process that resumes after six hours quarantines all others, and then ends itself. So this
   * one waits while it has a majority without the other, which repeats its notice at each hello.
   */
  void quarantined(NodeCommand.Quarantined message, long now) {
    nodeAt(message.event().remoteAddress().address())
        .filter(by -> incarnations.staysShutOutBy(by, now) || !hasMajorityWithout(by))
        .ifPresent(
            by ->
                end(
                    "node %s has quarantined this process: only a new one can be with it again"
                        .formatted(by)));
  }

  private boolean hasMajorityWithout(NodeId other) {
    List<NodeId> all = state.holders();
    return all.stream().filter(it -> !it.equals(other) && state.presence().isPresent(it)).count()
        > all.size() / 2;
  }

  /** This process takes nothing more from another one. */
  void otherQuarantined(NodeCommand.OtherQuarantined message, long now) {
    var other = message.event().uniqueAddress();
    incarnations.quarantined(
        PekkoCluster.text(new UniqueAddress(other.address(), other.uid())), now);
    nodeAt(other.address())
        .filter(node -> pause.hasJustEnded(now))
        .ifPresent(
            node ->
                end(
                    "this process was paused for so long that its remoting has quarantined node %s: only a new process can be with it again"
                        .formatted(node)));
  }

  private void end(String reason) {
    if (!ending) {
      ending = true;
      restart.accept(reason);
    }
  }

  private Optional<NodeId> nodeAt(Address address) {
    return nodes().stream()
        .filter(each -> addresses.of(each).equals(address))
        .map(RosterNode::id)
        .findFirst();
  }
}
