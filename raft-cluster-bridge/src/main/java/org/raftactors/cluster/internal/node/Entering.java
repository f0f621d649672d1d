package org.raftactors.cluster.internal.node;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.raftactors.cluster.internal.map.bootstrap.BootstrapOutput;
import org.raftactors.cluster.internal.map.bootstrap.BootstrapProtocol;
import org.raftactors.cluster.internal.map.bootstrap.ClusterEntry;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.bootstrap.JoinProtocol;
import org.raftactors.cluster.internal.map.bootstrap.NodeIdentity;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RecordActor;
import org.raftactors.cluster.internal.map.bootstrap.RecordEvent;
import org.raftactors.cluster.internal.map.bootstrap.RecoveryFence;
import org.raftactors.cluster.internal.map.bootstrap.Strangers;
import org.raftactors.cluster.internal.map.discovery.ContactPoints;
import org.raftactors.cluster.internal.map.rollback.KnownMark;
import org.raftactors.cluster.internal.map.rollback.StoreNews;
import org.raftactors.cluster.internal.map.system.JoinRefusal;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.RestoreHold;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.operations.backup.Restoration;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeRefusal;
import org.raftactors.cluster.internal.support.settings.ClusterKind;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.cluster.internal.support.storage.PassingFailure;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.LoggerFactory;

/**
 * Entry of this node into its cluster, as part of the node's actor: keeps the record, takes over a
 * backup, and asks the nodes of a cluster that exists to be taken in. What is durable when, the
 * {@link ClusterEntry} decides.
 */
final class Entering {

  private static final String IF_NOT_NEW =
      " If there should be data already, stop all nodes now: a path was changed, volumes are not"
          + " mounted, or a restore was left out or has failed.";

  /** Requests to join after which each further request also has remoting connect anew. */
  private static final int RECONNECT_AFTER = 8;

  /** Only the text of a refusal shows that its sender is not in the expected cluster. */
  private static final String OF_ANOTHER_CLUSTER = " belong to cluster ";

  private final ActorContext<NodeCommand> context;
  private final ThrottledLog repeated = new ThrottledLog(LoggerFactory.getLogger(Entering.class));
  private final NodeSetup setup;
  private final NodeSettings settings;
  private final NodeIdentity identity;
  private final ActorRef<RecordActor.Save> record;
  private final RecoveryFence fence;
  private final ContactPoints discovery;
  private ClusterEntry entry;
  private final Duration foundingDelay;
  private final long presence;

  /** True while a node that is to found a cluster alone listens for an existing one. */
  private boolean listening;

  /** The reason why this node must not begin an empty cluster, or an empty text. */
  private CompletableFuture<String> objection = CompletableFuture.completedFuture("");

  /** The time at which another cluster first looked for one of its nodes at this address. */
  private OptionalLong claimedSince = OptionalLong.empty();

  /** The id of the cluster that has answered first. */
  private Optional<String> chosen = Optional.empty();

  private int unwritten;
  private int asked;
  private String lastAnswer = "";

  /** Set by the record's actor, before it stops. */
  private volatile boolean recordIsWrong;

  /** Begins to read the record: the node's actor gets it. */
  Entering(ActorContext<NodeCommand> context, NodeSetup setup, long presence) {
    this.context = context;
    this.setup = setup;
    this.settings = setup.settings();
    this.identity =
        new NodeIdentity(
            settings.self().value(),
            settings.roster().ids(),
            setup.restoration().partitions().orElse(settings.partitions()),
            setup.store().storeId().toString(),
            setup.storePlace(),
            setup.restoration().origin(),
            setup.restoration().problem(),
            settings.expected());
    this.foundingDelay = NodeSettings.foundingDelay(context.getSystem().settings().config());
    this.presence = presence;
    this.discovery =
        new ContactPoints(
            context.getSystem(), ProcessEnvironment.of(context.getSystem())::nanoTime);
    this.fence = new RecoveryFence(identity);
    ClusterKind kind = setup.restoration().kind().orElse(settings.clusterKind().ofNewCluster());
    this.entry =
        new BootstrapProtocol(
            identity,
            presence,
            () -> kind.endOf(randomId(context.getSystem(), setup.restoration())),
            () -> objection.isDone() ? Optional.of(objection.join()) : Optional.empty());
    ActorRef<NodeCommand> self = context.getSelf();
    this.record =
        context.spawn(
            RecordActor.create(
                setup.journal(),
                setup.snapshots(),
                events -> self.tell(new NodeCommand.RecordLoaded(events)),
                () -> self.tell(new NodeCommand.RecordWritten()),
                failure -> recordIsWrong = !PassingFailure.isIn(failure)),
            "record",
            OwnActors.CHILD);
    context.watch(record);
  }

  private static String randomId(ActorSystem<?> system, Restoration backup) {
    String id = ProcessEnvironment.of(system).randomUuid().toString();
    id = id.substring(0, id.length() - backup.family().length()) + backup.family();
    return backup.origin().isEmpty()
        ? id
        : RestoreHold.idOfRestored(NodeRecord.idOfRestored(id, backup.isEven()));
  }

  NodeIdentity identity() {
    return identity;
  }

  /** Tells whether the record could be read, or may be at another start. */
  boolean mayPass() {
    return !recordIsWrong;
  }

  ClusterEntry entry() {
    return entry;
  }

  /** The record was read: it says which way the node takes, and the settings if there is none. */
  List<BootstrapOutput> start(List<RecordEvent> all) {
    List<RecordEvent> events = RecordEvent.sinceRecovery(all);
    events.forEach(this::noteRemoval);
    List<BootstrapOutput> refusal = fence.start(events);
    if (!refusal.isEmpty()) {
      return refusal;
    }
    boolean joins =
        events.isEmpty()
            ? settings.join().wanted()
            : events.get(0) instanceof RecordEvent.Joined
                || events.get(0) instanceof RecordEvent.Recovered;
    if (events.isEmpty()
        && !joins
        && identity.origin().isEmpty()
        && identity.expected().allowsEmpty()) {
      objection = FoundingCheck.begin(context.getSystem(), identity);
    }
    if (joins) {
      entry = new JoinProtocol(identity);
    } else if (events.isEmpty() && Strangers.foundsAlone(identity) && !foundingDelay.isZero()) {
      listening = true;
      context.getLog().info("node {}: {}", settings.self(), waitsFor(0));
      context.scheduleOnce(foundingDelay, context.getSelf(), new NodeCommand.FoundingDue());
      return List.of();
    }
    return startEntry(events);
  }

  private List<BootstrapOutput> startEntry(List<RecordEvent> events) {
    if (!objection.isDone()) {
      context.pipeToSelf(objection, (reason, failure) -> new NodeCommand.FoundingDue());
    }
    return entry.start(events);
  }

  /**
   * No cluster has claimed this node during the founding delay, or the founding check has ended.
   */
  List<BootstrapOutput> found(boolean stopping, long now) {
    boolean hasListened = listening;
    listening = false;
    if (stopping) {
      return List.of();
    }
    return hasListened ? startEntry(List.of()) : entry.objectionKnown(now);
  }

  /** Takes in the greeting of a hello, which may come from another cluster. */
  List<BootstrapOutput> heard(NodeCommand.Hello hello, long now) {
    Greeting own = entry.greeting();
    Greeting other = hello.greeting();
    if (hello.version() != NodeCommand.VERSION
        || !hello.to().equals(identity.node())
        || RecoveryFence.isOutsider(own, other)) {
      return List.of();
    }
    boolean isFounder = entry.isInitial(identity.node()) && !entry.isInitial(other.from());
    if (isFounder && (own.record().isEmpty() || setup.state().map().nodes().size() == 1)) {
      Optional<String> store = hello.stores().flatMap(StoreNews::known).map(KnownMark::store);
      Optional<String> claim = Strangers.claim(identity, own, other, store);
      if (claim.isPresent()) {
        return List.of(new BootstrapOutput.Refuse(claim.get()));
      }
    }
    boolean isByChance = Strangers.isOfOtherCluster(own, other) && !isClaimed(hello, now);
    return entry.heard(isByChance ? other.unconfirmed() : other, now);
  }

  /**
   * Tells whether a hello of another cluster suggests that this node has the wrong data directory.
   * An answer does not: it shows only that the sender has the address of another node. The node's
   * own cluster is given time to be heard, and has been heard if the replicas have started.
   */
  private boolean isClaimed(NodeCommand.Hello hello, long now) {
    if (hello.answer() || setup.state().started().isDone()) {
      return false;
    } else if (claimedSince.isEmpty()) {
      claimedSince = OptionalLong.of(now);
    }
    return now - claimedSince.getAsLong() >= presence;
  }

  /** Tells whether a greeting comes with the store that the cluster knows its sender by. */
  boolean isOwnStoreOf(Greeting greeting) {
    MappedNode known = setup.state().map().named(greeting.from());
    return entry.isOwnStoreOf(greeting)
        || (known != null && known.store().equals(greeting.store()));
  }

  private void noteRemoval(RecordEvent event) {
    if (event instanceof RecordEvent.Left || event instanceof RecordEvent.Fenced) {
      setup.state().markRemoved();
    }
  }

  RecoveryFence fence() {
    return fence;
  }

  /** An event of the record is durable. That of the fence may have had to wait for another one. */
  List<BootstrapOutput> persisted(long now) {
    unwritten--;
    if (fence.isOpen()) {
      return entry.persisted(now);
    }
    return unwritten == 0 ? fence.refusal() : List.of();
  }

  /** Carries out what concerns record and backup. */
  void carryOut(BootstrapOutput output) {
    if (output instanceof BootstrapOutput.Persist persist) {
      unwritten++;
      noteRemoval(persist.event());
      record.tell(new RecordActor.Save(persist.event()));
    } else if (output instanceof BootstrapOutput.TakeOver takeOver) {
      takeOver(takeOver.record());
    } else if (output instanceof BootstrapOutput.Created created) {
      setup.state().markCreated();
      context.getLog().warn("{}", created(created.record()));
    }
  }

  private String created(NodeRecord cluster) {
    return "a new cluster was created: %s, of nodes %s, with %d partitions that begin %s. Node %s keeps its data in %s.%s From now on set raft-actors.node.bootstrap = off: then a node without its data refuses to start, and no new cluster begins unasked"
        .formatted(
            cluster.clusterId(),
            cluster.stores().keySet(),
            cluster.partitions(),
            cluster.origin().isEmpty() ? "empty" : "with backup " + cluster.origin(),
            settings.self(),
            setup.storePlace(),
            cluster.origin().isEmpty() ? IF_NOT_NEW : "");
  }

  private void takeOver(NodeRecord cluster) {
    context
        .getLog()
        .info(
            "node {} of cluster {} takes over backup {}",
            settings.self(),
            cluster.clusterId(),
            cluster.origin());
    context.pipeToSelf(
        setup.restoration().takeOver(cluster),
        (positions, failure) ->
            positions != null
                ? new NodeCommand.TookOver(positions, "")
                : new NodeCommand.TookOver(Map.of(), Restoration.reason(failure)));
  }

  /**
   * Tells whether an answer is for this node and its store. A survivor has both from the cluster
   * before the recovery, which must not dismiss it.
   */
  boolean isMeant(NodeCommand.JoinAnswer answer) {
    Optional<NodeRecord> recovered = entry.greeting().record().filter(NodeRecord::wasRecovered);
    boolean isForeign =
        answer.left() && recovered.isPresent() && !recovered.equals(answer.cluster());
    return !isForeign
        && answer.version() == NodeCommand.VERSION
        && answer.to().equals(identity.node())
        && answer.store().equals(identity.store());
  }

  /**
   * Asks the next configured or discovered node to take this one in, as long as that is needed. To
   * be called at each interval.
   *
   * @param lost true if the node was taken in, and does not know where the others are
   * @return the reason to give up, if it takes too long
   */
  Optional<NodeRefusal> ask(boolean lost) {
    if (!entry.isSeeking() && !lost) {
      return Optional.empty();
    }
    Duration waited = settings.helloInterval().multipliedBy(asked);
    if (waited.compareTo(settings.join().timeout()) > 0) {
      String text =
          "no cluster has taken it in within raft-actors.node.join-timeout = %s; %s%s"
              .formatted(
                  settings.join().timeout(),
                  lastAnswer.isEmpty()
                      ? silence("none of the nodes " + settings.roster() + " has answered")
                      : lastAnswer,
                  discovery.remark());
      return Optional.of(new NodeRefusal(text, true));
    }
    discovery.refresh(() -> {});
    List<ActorRef<NodeCommand>> contacts =
        Stream.concat(
                settings.roster().othersThan(settings.self()).stream()
                    .flatMap(RosterNode::spellings)
                    .map(setup.addresses()::actor),
                discovery.latest().stream()
                    .map(at -> setup.addresses().actor(at.host(), at.port())))
            .toList();
    if (contacts.isEmpty() && discovery.isOn()) {
      asked++;
      return Optional.empty();
    } else if (contacts.isEmpty()) {
      return Optional.of(
          new NodeRefusal(
              "raft-actors.node.initial-nodes names no other node of its cluster to ask", true));
    }
    ActorRef<NodeCommand> contact = contacts.get(asked % contacts.size());
    if (asked++ >= RECONNECT_AFTER) {
      setup.addresses().reconnect(contact); // the contact never speaks first to a stranger
    }
    setup.addresses().watchConnections(contact);
    ask(contact);
    return Optional.empty();
  }

  private String silence(String ofListedNodes) {
    return settings.roster().nodes().isEmpty() ? "no node has answered" : ofListedNodes;
  }

  /** Asks a node to take this one in; or, if that was done, where the nodes of the cluster are. */
  void ask(ActorRef<NodeCommand> node) {
    RosterNode own = setup.addresses().self(settings.self());
    node.tell(
        new NodeCommand.JoinRequest(
            NodeCommand.VERSION,
            settings.self().value(),
            identity.store(),
            own.host(),
            own.port(),
            FormatLevel.NEWEST,
            entry.isSeeking() ? settings.join().replaces() : "",
            entry.greeting().record().map(NodeRecord::clusterId),
            Optional.of(settings.zone()).filter(zone -> !zone.isEmpty()),
            settings.clusterKind().toSend(),
            expectedCluster()));
  }

  /**
   * The contacts may be in several clusters. Each would admit a node that had not chosen one first.
   */
  private Optional<String> expectedCluster() {
    String configured = settings.expected().id();
    return mustChoose() && entry.isSeeking()
        ? Optional.of(chosen.orElse(NodeCommand.JoinRequest.UNCHOSEN))
        : Optional.of(configured).filter(id -> !id.isEmpty());
  }

  private boolean mustChoose() {
    return settings.expected().id().isEmpty()
        && (discovery.isOn() || settings.roster().othersThan(settings.self()).size() > 1);
  }

  /** The cluster has taken the node in. */
  List<BootstrapOutput> admitted(NodeCommand.JoinAnswer answer) {
    int level = answer.whereabouts().map(Whereabouts::level).orElse(0);
    if (level < FormatLevel.BASE) {
      return List.of(
          new BootstrapOutput.Refuse(
              "the cluster of node %s has format level %s, and this release runs only at level %s. The cluster already lists this node as a member. Upgrade all nodes to 0.8.0, run `raft-admin raise-level 8`, and start this node again. Or remove it with `raft-admin leave`"
                  .formatted(answer.from(), level, FormatLevel.BASE)));
    }
    Optional<RosterNode> wrong =
        settings.roster().nodes().stream().filter(each -> isElsewhere(each, answer)).findFirst();
    return wrong.isEmpty()
        ? answer.cluster().map(entry::admitted).orElse(List.of())
        : List.of(
            new BootstrapOutput.Refuse(
                "raft-actors.node.initial-nodes names %s, but node %s is there: correct the id or the address"
                    .formatted(wrong.get(), answer.from())));
  }

  /**
   * Tells whether the node that answers is at the configured address of another one. This node
   * would go on to look for that one there, since what is configured counts.
   */
  private static boolean isElsewhere(RosterNode contact, NodeCommand.JoinAnswer answer) {
    boolean isMember = false;
    boolean isTaken = false;
    for (MappedNode node : answer.whereabouts().map(Whereabouts::nodes).orElse(List.of())) {
      isMember |= node.id().equals(contact.id()) && node.standing() != NodeStanding.GONE;
      isTaken |=
          node.id().value().equals(answer.from())
              && !node.id().equals(contact.id())
              && contact.isAt(node.host(), node.port());
    }
    return isMember && isTaken;
  }

  /** A contact may be a node of another cluster, whose refusal must not end the search. */
  boolean isFinalRefusal(NodeCommand.JoinAnswer answer) {
    boolean mayBeForeign = answer.reason().equals(Optional.of(JoinRefusal.OTHER.name()));
    boolean isNotChosen = mustChoose() && answer.text().contains(OF_ANOTHER_CLUSTER);
    return answer.refused() && !(mayBeForeign && (discovery.isOn() || isNotChosen));
  }

  /** Returns the reason why the node will never be taken in. */
  NodeRefusal refused(NodeCommand.JoinAnswer answer) {
    return NodeRefusal.lasting("node " + answer.from() + " does not let it join: " + answer.text());
  }

  /** Notes why the node was not taken in yet. */
  void waitFor(NodeCommand.JoinAnswer answer) {
    boolean hadChosen = chosen.isPresent();
    chosen = chosen.or(() -> answer.cluster().map(NodeRecord::clusterId));
    if (!hadChosen && chosen.isPresent() && entry.isSeeking()) {
      // The choice must not delay the join by an interval.
      settings.roster().nodes().stream()
          .filter(node -> node.id().value().equals(answer.from()))
          .forEach(node -> ask(setup.addresses().actor(node)));
    }
    String said = "node " + answer.from() + " says: " + answer.text();
    repeated
        .about(said)
        .info("node {} is to join a cluster; {}", settings.self(), LogText.escape(said));
    lastAnswer = said;
  }

  /** The reason why the replicas have not started, empty if it is just a matter of time. */
  String waitsFor(long now) {
    if (listening) {
      return "it has no data, and listens for raft-actors.node.founding-delay = %d ms before it creates a cluster, in case an existing cluster knows this node"
          .formatted(foundingDelay.toMillis());
    }
    String takeOver = setup.restoration().waitsFor();
    String reason = takeOver.isEmpty() ? entry.waitsFor(now) : takeOver;
    if (reason.isEmpty() || !entry.isSeeking()) {
      return reason;
    }
    return reason
        + "; "
        + (lastAnswer.isEmpty()
            ? silence(
                "none of these has answered yet: " + settings.roster().othersThan(settings.self()))
            : lastAnswer)
        + discovery.remark();
  }
}
