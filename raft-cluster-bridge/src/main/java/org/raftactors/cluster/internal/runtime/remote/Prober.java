package org.raftactors.cluster.internal.runtime.remote;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.discovery.ContactPoints;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.runtime.remote.Contacts.Place;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.MapCourier;
import org.raftactors.cluster.internal.runtime.state.MapMessage;
import org.raftactors.cluster.internal.runtime.state.MapMessage.Introduction;
import org.raftactors.cluster.internal.runtime.state.MapTransfer;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.formation.NameWatch;
import org.raftactors.cluster.internal.support.formation.PekkoCluster;
import org.raftactors.cluster.internal.support.settings.HostCluster;
import org.raftactors.cluster.internal.support.settings.RemoteSettings;
import org.raftactors.internal.network.clientlink.ClientLinks;
import org.raftactors.internal.network.remoting.ConnectionWatch;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.KeyTraffic;
import org.raftactors.internal.support.monitoring.ProjectionDelays;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.internal.support.security.NodeTls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor of a client without a replica. It probes each node at an interval, which tells who
 * answers and who has a newer map, and then fetches that map. A node that begins to stop says so
 * unasked.
 *
 * <p>A replica that refuses a request because of a split or merge makes the actor probe at once.
 * The actor also reports a sample of the clients' keys, so that their requests count for automatic
 * splits and merges.
 */
final class Prober extends AbstractBehavior<Object> {

  /** Messages from this process. */
  enum Signal {
    /** Begins a round of probes. */
    ROUND,
    /** Asks for probes before the next round, because a newer map is awaited. */
    HURRY,
    /** Allows the next early probes. */
    RESTED,
    /** Says that a lookup of contact points has ended. */
    DISCOVERED,
    STOP
  }

  /** The receiver of what the actor finds out. Its methods must be quick. */
  interface Listener {
    void mapChanged();

    void wasRestored(String cluster);

    void replaced(String reason);
  }

  private static final Logger LOG = LoggerFactory.getLogger("org.raftactors.cluster.RaftRemote");
  private static final String NODE = "/system/" + Addresses.NODE;
  private static final String COURIER = NODE + "/" + MapCourier.NAME;

  private static final String LEFT_BEHIND =
      "the nodes have formed a new Pekko cluster, and have left this client behind in the old"
          + " Pekko cluster, where singletons, shards and projections would run a second time";

  private static final String SHUT_OUT =
      "Pekko's remoting has put a quarantine between this client and most nodes, as it does after"
          + " six hours of silence, and only a new process can reach them again";

  /** The least time between early probes. */
  private static final Duration REST = Duration.ofMillis(25);

  /** The most positions in a sample of the requests. */
  private static final int SAMPLE = 256;

  private final ThrottledLog log = new ThrottledLog(LOG);
  private final TimerScheduler<Object> timers;
  private final RemoteSettings settings;
  private final RemoteRoutes routes;
  private final Listener listener;
  private final ProcessEnvironment process;
  private final ActorRef<MapMessage> self;
  private final Contacts contacts;
  private final ContactPoints discovery;
  private final MapTransfer transfer;
  private final ClientLinks links;
  private final @Nullable SharedCluster shared;
  private boolean hurried;
  private boolean fetching;
  private long sampledAt;

  private Prober(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      RemoteSettings settings,
      RemoteRoutes routes,
      Listener listener) {
    super(context);
    this.timers = timers;
    this.settings = settings;
    this.routes = routes;
    this.listener = listener;
    this.process = ProcessEnvironment.of(context.getSystem());
    this.self = context.getSelf().narrow();
    this.contacts =
        new Contacts(settings.nodes().nodes(), settings.clusterId(), process.random().nextInt());
    this.discovery = new ContactPoints(context.getSystem(), process::nanoTime);
    this.transfer = new MapTransfer(self, 2);
    this.links = ClientLinks.get(context.getSystem());
    this.sampledAt = process.nanoTime();
    this.shared = NodeEnvironment.hasMembership(context.getSystem()) ? watchPekkoCluster() : null;
    context.spawn(NameWatch.create(routes::addresses), "names", OwnActors.CHILD);
    var events = context.getSystem().classicSystem().eventStream();
    events.subscribe(Adapter.toClassic(self), QuarantinedEvent.class);
    events.subscribe(Adapter.toClassic(self), ThisActorSystemQuarantinedEvent.class);
    timers.startTimerWithFixedDelay(Signal.ROUND, settings.probeInterval());
    context.getSelf().tell(Signal.ROUND);
  }

  private SharedCluster watchPekkoCluster() {
    var cluster = new PekkoCluster(NodeEnvironment.membership(getContext().getSystem()));
    var watch = new SharedCluster(cluster, settings.probeInterval());
    if (settings.usesJournal()) {
      routes.openOnlyIf(() -> watch.isConfirmed(process.nanoTime()));
    }
    return watch;
  }

  /** A failure must not restart the actor, which would forget its cluster. */
  static Behavior<Object> create(RemoteSettings settings, RemoteRoutes routes, Listener listener) {
    return Behaviors.supervise(
            Behaviors.withTimers(
                timers ->
                    Behaviors.<Object>setup(
                        context -> new Prober(context, timers, settings, routes, listener))))
        .onFailure(SupervisorStrategy.resume());
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Signal.STOP, Behaviors::stopped)
        .onMessage(Signal.class, signal -> handle(signal, this::onSignal))
        .onMessage(Introduction.class, heard -> handle(heard, this::onIntroduction))
        .onMessage(MapMessage.Part.class, part -> handle(part, this::onPart))
        .onMessage(ActorIdentity.class, identity -> handle(identity, this::onIdentity))
        .onMessage(
            QuarantinedEvent.class, event -> handle(event.uniqueAddress(), this::onQuarantine))
        .onMessage(
            ThisActorSystemQuarantinedEvent.class,
            event -> handle(event.remoteAddress(), this::onQuarantine))
        .build();
  }

  private <M> Behavior<Object> handle(M message, Consumer<M> handler) {
    handler.accept(message);
    return this;
  }

  private void onSignal(Signal signal) {
    switch (signal) {
      case ROUND -> nextRound();
      case DISCOVERED -> {
        var places = discovery.latest().stream().map(at -> new Place(at.host(), at.port()));
        contacts.discovered(places.toList()).forEach(this::probe);
      }
      case HURRY -> hurry();
      case RESTED -> {
        if (hurried) {
          hurry();
        }
      }
      default -> throw new IllegalStateException("a stop is handled before the other signals");
    }
  }

  private void nextRound() {
    contacts.replacement().ifPresent(listener::replaced);
    if (contacts.isShutOut(routes.map(), uid -> shared == null || !shared.hasDeparted(uid))) {
      listener.replaced(SHUT_OUT);
    }
    checkPekkoCluster();
    logProblems();
    reportLoad();
    reportProjections();
    fetching = transfer.tick(cluster(), version());
    for (Place place : contacts.nextRound(routes.map())) {
      if (contacts.isSilent(place)) {
        identify(place);
      }
      probe(place);
    }
    routes.follow(routes.map(), contacts);
    links.toNodes().tick(address -> !contacts.isSilent(placeOf(address)));
    if (contacts.answering().isEmpty()) {
      ActorRef<Object> prober = getContext().getSelf();
      discovery.refresh(() -> prober.tell(Signal.DISCOVERED));
    }
  }

  /** Only a client of the journal stops, because other clients may use no singleton or shard. */
  private void checkPekkoCluster() {
    if (shared == null || shared.isConfirmed(process.nanoTime())) {
      return;
    }
    boolean isLeftBehind =
        shared.isLeftBehind(contacts.ways(routes.map()).size(), process.nanoTime());
    if (isLeftBehind && settings.usesJournal()) {
      listener.replaced(LEFT_BEHIND);
    } else if (isLeftBehind) {
      log.warn("{}. Restart this process", LEFT_BEHIND);
    } else if (settings.usesJournal() && !contacts.answering().isEmpty()) {
      log.warn("requests of this client wait until a node is in its Pekko cluster again");
    }
  }

  private void hurry() {
    hurried = timers.isTimerActive(Signal.RESTED);
    if (!hurried) {
      timers.startSingleTimer(Signal.RESTED, REST);
      contacts.answering().forEach(this::probe);
    }
  }

  private void probe(Place place) {
    ActorRef<MapMessage> courier = routes.resolve(place, COURIER);
    ConnectionWatch.get(getContext().getSystem()).uses(courier);
    var offer = links.offerFor(courier.path().address());
    var link = offer.map(own -> new MapMessage.LinkOfClient(ownName(), own));
    courier.tell(new MapMessage.Request("", 0, 0, self, link));
  }

  private String ownName() {
    return NodeSecurity.get(getContext().getSystem()).tls().map(NodeTls::ownName).orElse("");
  }

  /**
   * Tells a node that ignores probes from an address where no node runs. It also makes remoting
   * connect again to an address whose last process was removed from the Pekko cluster.
   */
  private void identify(Place place) {
    getContext()
        .getSystem()
        .classicSystem()
        .actorSelection(routes.address(place) + NODE)
        .tell(new Identify(Addresses.NODE), Adapter.toClassic(self));
  }

  private void onIdentity(ActorIdentity identity) {
    identity.getActorRef().ifPresent(node -> contacts.identified(placeOf(node.path().address())));
  }

  private void onQuarantine(UniqueAddress other) {
    contacts.quarantined(placeOf(other.address()), other.uid());
  }

  private static Place placeOf(Address address) {
    return new Place(address.getHost().orElse(""), address.getPort().orElse(0));
  }

  private void onIntroduction(Introduction node) {
    Address address = node.courier().path().address();
    Place place = placeOf(address);
    var heard =
        new Contacts.Heard(
            new NodeId(node.node()),
            node.lineage(),
            node.detours(),
            node.applications(),
            node.unwell(),
            node.connected().orElse(List.of()),
            node.guesses().orElse(List.of()));
    if (!contacts.heard(place, heard)) {
      contacts.replacement().ifPresent(listener::replaced);
      return;
    }
    if (shared != null && shared.heard(node.node(), address, node.member(), process.nanoTime())) {
      HostCluster.warningsOfClient(getContext().getSystem().settings().config()).forEach(LOG::warn);
    }
    // A node sends this client no requests, so the troubles of its link can wait for a probe.
    links.toNodes().heard(ownName(), node.node(), address, node.link(), () -> {});
    routes.clusterIds = node.lineage();
    if (node.restored()) {
      listener.wasRestored(cluster());
    }
    routes.noteNamedTypes(node.namedTypes());
    routes.follow(routes.map(), contacts);
    if (node.maxEntryBytes() != settings.maxEntryBytes()) {
      log.warn(
          "raft-actors.partition.max-entry-bytes is {} in this client, but {} on node {}: it"
              + " should be the same, or requests may be rejected as too large",
          settings.maxEntryBytes(),
          node.maxEntryBytes(),
          node.node());
    }
    if (node.version() > version() && !fetching) {
      fetching = true;
      // Naming the version before the wanted version keeps the node from sending an old offer.
      node.courier().tell(new MapMessage.Request(cluster(), node.version() - 1, 0, self));
    }
  }

  private void onPart(MapMessage.Part part) {
    Optional<ClusterMap> whole = transfer.add(part, cluster(), version());
    fetching = transfer.isOpen();
    if (whole.isPresent() && whole.get().level() < FormatLevel.BASE) {
      // The client's requests have the formats of that level. A new cluster has it in a moment.
      if (whole.get().version() > 0) {
        log.warn(
            "this client waits until cluster {} has format level {}. If its nodes run an earlier"
                + " release, upgrade them to 0.8.0, and run `raft-admin raise-level 8`",
            cluster(),
            FormatLevel.BASE);
      }
    } else if (whole.isPresent() && whole.get().version() > version()) {
      if (!routes.isStarted()) {
        LOG.info("this client without a replica uses cluster {}", cluster());
      }
      routes.follow(whole.get(), contacts);
      listener.mapChanged();
    }
  }

  /** Automatic splits and merges count the requests where the clients make them. */
  private void reportLoad() {
    long now = process.nanoTime();
    KeyTraffic.Sample sample = KeyTraffic.get(getContext().getSystem()).endWindow(now);
    long requests = Math.round(sample.requestsPerSecond() * (now - sampledAt) / 1e9);
    sampledAt = now;
    List<Long> all = sample.positions();
    int count = Math.min(SAMPLE, all.size());
    if (count > 0) {
      List<Long> some =
          IntStream.range(0, count).mapToObj(i -> all.get(i * all.size() / count)).toList();
      tellOneNode(new MapMessage.Load(cluster(), requests, some, Optional.empty()));
    }
  }

  /** Lets the metrics and findings of the nodes cover the projections of this process. */
  private void reportProjections() {
    for (var report : ProjectionDelays.get(getContext().getSystem()).all()) {
      var message = new MapMessage.Load(cluster(), 0, List.of(), Optional.of(report));
      contacts.answering().forEach(at -> routes.<MapMessage>resolve(at, COURIER).tell(message));
    }
  }

  private void tellOneNode(MapMessage message) {
    List<Place> answering = contacts.answering();
    if (!answering.isEmpty()) {
      // Any one node may be cut off from the system partition, so the nodes take turns.
      Place place = answering.get(process.random().nextInt(answering.size()));
      routes.<MapMessage>resolve(place, COURIER).tell(message);
    }
  }

  private void logProblems() {
    List<String> problems = contacts.problems();
    if ((!problems.isEmpty() || discovery.isOn()) && contacts.isCutOff()) {
      log.about(List.of(problems, discovery.remark()))
          .warn(
              "this client without a replica cannot use any node: {}. It needs a running node at an"
                  + " address in raft-actors.remote.nodes or from discovery, spelled as in that"
                  + " node's pekko.remote.artery.canonical, with the actor system name '{}' and the"
                  + " same use of TLS. The node must be able to connect to this client at {}",
              (problems.isEmpty() ? "none has answered" : String.join("; ", problems))
                  + discovery.remark(),
              getContext().getSystem().name(),
              placeOf(getContext().getSystem().address()));
    } else {
      problems.forEach(
          problem -> log.about(problem).info("this client uses other nodes, because {}", problem));
    }
  }

  private String cluster() {
    return contacts.cluster();
  }

  private long version() {
    return routes.map().version();
  }
}
