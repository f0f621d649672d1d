package org.raftactors.cluster.internal.node;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.JoinRefusal;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Reason;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.operations.backup.Restoration;
import org.raftactors.cluster.internal.runtime.state.IgnoredNodes;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.JoinAnswer;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.JoinRequest;
import org.raftactors.cluster.internal.support.settings.ClusterKind;
import org.raftactors.cluster.internal.support.settings.RosterNode;

/**
 * Answers nodes that want to join, on any node of the cluster: by the cluster's map, which each
 * request has changed as far as it is still needed. So a request may be lost, come twice or reach
 * several nodes, and admits the node at most once. A refusal is not recorded, so a delayed request
 * can admit a node that another node has refused before.
 */
final class Admissions {

  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final ActorContext<NodeCommand> context;
  private final NodeSetup setup;
  private final Set<String> underWay = new HashSet<>();

  Admissions(ActorContext<NodeCommand> context, NodeSetup setup) {
    this.context = context;
    this.setup = setup;
  }

  /** Tells whether a request can be answered: whatever comes must not harm this node. */
  static boolean isWellFormed(JoinRequest request) {
    try {
      NodeId node = new NodeId(request.node());
      NodeId replaced = request.replaces().isEmpty() ? null : new NodeId(request.replaces());
      return request.version() == NodeCommand.VERSION
          && !node.equals(replaced)
          && request.port() > 0
          && request.port() < 65_536
          && !request.host().isEmpty();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /**
   * A node asks to be taken in.
   *
   * @param cluster that this node belongs to
   * @param running false while the replicas of this node wait for their start. It then takes no
   *     node in, but tells members where the others are: its start may depend on their answers.
   *     That includes a member that has missed its admission, and so names no cluster
   */
  void asked(JoinRequest request, Optional<NodeRecord> cluster, boolean running) {
    if (cluster.isEmpty() || !running) {
      boolean mayTell =
          cluster.isPresent()
              && request.cluster().map(cluster.get().clusterId()::equals).orElse(true)
              && setup.state().newerWhereabouts().isPresent();
      if (!mayTell || !reply(request, cluster.orElseThrow())) {
        answer(request, null, null, "it has no cluster itself yet");
      }
    } else if (!request.cluster().map(cluster.get().clusterId()::equals).orElse(true)) {
      answer(request, null, null, "it belongs to another cluster, " + cluster.get().clusterId());
    } else if (!reply(request, cluster.get())) {
      admit(request, cluster.get());
    }
  }

  private void admit(JoinRequest request, NodeRecord cluster) {
    String present = isPresent(request);
    ClusterKind kind = ClusterKind.from(request.kind());
    if (!kind.accepts(cluster.clusterId())) {
      keepOut(request, JoinRefusal.OTHER, kind.refusal("it asks to join", cluster.clusterId()));
    } else if (request.expected().equals(Optional.of(JoinRequest.UNCHOSEN))) {
      answer(request, cluster, null, "it belongs to cluster " + cluster.clusterId());
    } else if (!request.expected().map(cluster.lineage()::contains).orElse(true)) {
      keepOut(
          request,
          JoinRefusal.OTHER,
          "raft-actors.node.cluster-id is %s, but the nodes in raft-actors.node.initial-nodes belong to cluster %s: correct the one that is wrong"
              .formatted(request.expected().orElseThrow(), cluster.clusterId()));
    } else if (!present.isEmpty()) {
      keepOut(request, null, present);
    } else if (underWay.add(request.node())) {
      context.pipeToSelf(
          setup.changes().change(map -> next(map, request), PATIENCE),
          (answer, failure) -> new NodeCommand.Decided(request, cluster, answer, failure));
    }
  }

  /** A node that is to be replaced must be silent: one that runs leaves by itself. */
  private String isPresent(JoinRequest request) {
    boolean present =
        !request.replaces().isEmpty()
            && setup.state().presence().isPresent(new NodeId(request.replaces()));
    return present
        ? "node %s, whose place node %s is to take, was heard a moment ago: stop it first, or let this node join without raft-actors.node.replaces and the other one leave"
            .formatted(request.replaces(), request.node())
        : "";
  }

  /** The cluster has decided, or nobody has answered. */
  void decided(NodeCommand.Decided decided) {
    JoinRequest request = decided.request();
    underWay.remove(request.node());
    if (decided.answer() instanceof SystemAnswer.Refused refused) {
      keepOut(request, refusal(refused.reason()), refused.text());
    } else if (!reply(request, decided.cluster())) {
      Throwable failure = decided.failure();
      if (failure == null) {
        ignored().accepted(request.node(), address(request));
        answer(request, null, null, "its system partition is taking the node in");
      } else {
        keepOut(request, null, String.valueOf(Restoration.reason(failure)));
      }
    }
  }

  /** Tells the node why it is not taken in, and notes the reason for explanations. */
  private void keepOut(JoinRequest request, @Nullable JoinRefusal refusal, String text) {
    ignored().addJoiner(request.node(), address(request), text);
    answer(request, null, refusal, text);
  }

  private IgnoredNodes ignored() {
    return setup.state().presence().ignored();
  }

  private static String address(JoinRequest request) {
    return request.host() + ":" + request.port();
  }

  /** The reason of a refusal for good; null for one that may pass by itself. */
  private static @Nullable JoinRefusal refusal(Reason reason) {
    return switch (reason) {
      case BUSY, NOT_FOUNDED -> null;
      case LEVEL_TOO_LOW -> JoinRefusal.OLDER_RELEASE;
      case NODE_ID_TAKEN -> JoinRefusal.NODE_ID_TAKEN;
      case STORE_KNOWN -> JoinRefusal.STORE_KNOWN;
      case UNKNOWN -> JoinRefusal.NO_SUCH_NODE;
      default -> JoinRefusal.OTHER;
    };
  }

  /** Answers if the map says all that there is to say. */
  private boolean reply(JoinRequest request, NodeRecord cluster) {
    ClusterMap map = setup.state().map();
    MappedNode known = map.node(new NodeId(request.node()));
    if (known == null || !known.store().equals(request.store())) {
      return false;
    } else if (known.standing() == NodeStanding.GONE) {
      setup.addresses().actor(sender(request)).tell(left(known, Optional.of(cluster)));
      return true;
    } else if (known.standing() == NodeStanding.JOINING
        && map.system().replicaOn(known.id()) == null) {
      return false;
    }
    ignored().accepted(request.node(), address(request));
    answer(request, cluster, null, "");
    return true;
  }

  /** The next command on the way of a node into the map; empty if it is there. */
  static Optional<SystemCommand> next(ClusterMap map, JoinRequest request) {
    NodeId id = new NodeId(request.node());
    MappedNode known = map.node(id);
    if (known != null && known.store().equals(request.store())) {
      return Optional.empty(); // the rest is done by the planner
    }
    MappedNode replaced =
        request.replaces().isEmpty() ? null : map.node(new NodeId(request.replaces()));
    if (replaced != null && replaced.standing() != NodeStanding.GONE && replaced.host().isEmpty()) {
      // It never runs again, so its missing address must not hold up its replacement.
      return Optional.of(new SystemCommand.PutNode(map.version(), replaced.withAnyAddress()));
    }
    MappedNode node =
        new MappedNode(
            id,
            request.store(),
            request.host(),
            request.port(),
            request.zone().orElse(""),
            request.level(),
            true,
            NodeStanding.JOINING,
            Optional.of(request.replaces()).filter(text -> !text.isEmpty()).map(NodeId::new));
    return Optional.of(new SystemCommand.PutNode(map.version(), node));
  }

  private void answer(
      JoinRequest request,
      @Nullable NodeRecord cluster,
      @Nullable JoinRefusal refusal,
      String text) {
    boolean isAdmitted = cluster != null && text.isEmpty();
    ActorRef<NodeCommand> asker = setup.addresses().actor(sender(request));
    setup.addresses().watchConnections(asker);
    asker.tell(
        new JoinAnswer(
            NodeCommand.VERSION,
            setup.settings().self().value(),
            request.node(),
            request.store(),
            Optional.ofNullable(cluster),
            isAdmitted ? Optional.of(whereaboutsFor(request)) : Optional.empty(),
            false,
            refusal != null,
            text,
            Optional.ofNullable(refusal).map(JoinRefusal::name)));
  }

  /**
   * A node that is being taken in only compares its settings with the address of the node that
   * answers. If this node has just moved, the map still has an address that another node may have
   * taken, so the joining node gets the present address.
   */
  private Whereabouts whereaboutsFor(JoinRequest request) {
    return request.cluster().isPresent()
        ? whereabouts()
        : whereabouts().with(setup.addresses().self(setup.settings().self()));
  }

  private Whereabouts whereabouts() {
    return setup.state().newerWhereabouts().orElseGet(() -> Whereabouts.of(setup.state().map()));
  }

  private static RosterNode sender(JoinRequest request) {
    return new RosterNode(new NodeId(request.node()), request.host(), request.port());
  }

  /**
   * Tells a node that the cluster has let it go, if it has: it was not there then, or has an older
   * copy of its disk.
   *
   * @param address that its hello came from
   * @param cluster that this node belongs to
   */
  boolean dismisses(NodeCommand.Hello hello, String address, Optional<NodeRecord> cluster) {
    MappedNode known = setup.state().map().named(hello.greeting().from());
    if (known == null
        || known.standing() != NodeStanding.GONE
        || !known.store().equals(hello.greeting().store())) {
      return false;
    }
    JoinAnswer farewell = left(known, cluster);
    setup.addresses().actorAt(address).ifPresent(actor -> actor.tell(farewell));
    return true;
  }

  private JoinAnswer left(MappedNode node, Optional<NodeRecord> cluster) {
    return new JoinAnswer(
        NodeCommand.VERSION,
        setup.settings().self().value(),
        node.id().value(),
        node.store(),
        cluster,
        Optional.empty(),
        true,
        false,
        "the node has left the cluster for good",
        Optional.empty());
  }
}
