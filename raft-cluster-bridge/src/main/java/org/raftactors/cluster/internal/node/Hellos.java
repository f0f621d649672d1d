package org.raftactors.cluster.internal.node;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.ClusterEntry;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RecoveryFence;
import org.raftactors.cluster.internal.map.bootstrap.Strangers;
import org.raftactors.cluster.internal.map.rollback.StoreNews;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.runtime.hosting.Sleepers;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.Connections;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.Hello;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.cluster.internal.support.formation.ClusterView;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.network.clientlink.ClientLinks;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.LogText;
import org.slf4j.Logger;

/**
 * Sends hellos, and lets in those that are meant for this node and newer than the last one. The
 * other nodes are those of the cluster's map and those that are configured. Whether an initial node
 * comes with its own store is for the bootstrap to say; the others are checked against the map.
 */
final class Hellos {

  /** Most damaged replicas that a hello names: the others follow when these are replaced. */
  private static final StepBound MOST = new StepBound("damaged replicas in a hello", 100, 2);

  /** Rounds of hellos between two attempts to connect to a silent node anew. */
  private static final int RECONNECT_EVERY = 4;

  /**
   * No reference is kept: remoting drops all that is sent by one whose node was stopped for an
   * hour.
   */
  private record Other(String place, RosterNode node) {}

  private record Last(long run, long number) {}

  /** The hello that is being handled, which any objection is about, and this node's greeting. */
  private record Latest(Hello hello, Greeting own) {}

  private final Logger log;
  private final String self;
  private final String replaces;
  private final boolean joins;
  private final long intervalMillis;
  private final Optional<String> foundingZone;
  private final Addresses addresses;
  private final Supplier<ClusterMap> map;
  private final LongSupplier newestVersion;
  private final Presence presence;
  private final Sleepers sleepers;
  private final ClientLinks links;
  private final StoreTeller stores;
  private final Map<String, Other> others = new TreeMap<>();
  private @Nullable ClusterMap othersOf;
  private long othersAsOf;
  private final Following following;
  private final Map<String, Last> heard = new HashMap<>();
  private final ReplacedRuns replaced = new ReplacedRuns();
  private final Map<String, String> warned = new HashMap<>();
  private final long run;
  private long number;
  private long rounds;
  private @Nullable Latest latest;

  /** Says what to tell a node, at an address, of stores, and which question that answers, or 0. */
  @FunctionalInterface
  interface StoreTeller {
    StoreNews news(String to, String address, long answered);
  }

  Hellos(
      Logger log,
      NodeSettings settings,
      Addresses addresses,
      NodeState state,
      Sleepers sleepers,
      ClientLinks links,
      long run,
      StoreTeller stores) {
    this.log = log;
    this.addresses = addresses;
    this.run = run;
    this.stores = stores;
    this.self = settings.self().value();
    this.replaces = settings.join().replaces();
    this.joins = settings.join().wanted();
    this.intervalMillis = settings.helloInterval().toMillis();
    this.foundingZone = Optional.of(settings.zone());
    this.map = state::map;
    this.newestVersion = state::newestVersion;
    this.presence = state.presence();
    this.sleepers = sleepers;
    this.links = links;
    this.following = new Following(log, addresses, state);
  }

  /** The other nodes by id, as of the present map. */
  @SuppressWarnings("ReferenceEquality") // each change makes a new one, perhaps of the same version
  private Map<String, Other> others() {
    ClusterMap present = map.get();
    long changes = addresses.sightings().changes();
    if (present != othersOf || changes != othersAsOf) {
      othersOf = present;
      othersAsOf = changes;
      others.clear();
      for (RosterNode node : addresses.nodes(present)) {
        if (!node.id().value().equals(self)) {
          String place = addresses.of(node).toString();
          others.put(node.id().value(), new Other(place, node));
        }
      }
    }
    return others;
  }

  void sendAll(Greeting greeting, ClusterView view) {
    if (map.get().version() < 0 && greeting.record().filter(NodeRecord::wasRecovered).isPresent()) {
      return; // the settings still name the lost nodes, which only get answers
    }
    if (++rounds % RECONNECT_EVERY == 0) {
      others()
          .forEach(
              (to, other) -> {
                if (!presence.isPresent(new NodeId(to))) {
                  addresses.reconnect(addresses.actor(other.node()));
                }
              });
    }
    others()
        .forEach(
            (to, other) ->
                send(to, other.place(), addresses.actor(other.node()), greeting, view, null));
    for (RosterNode guess : following.guesses()) {
      String place = addresses.of(guess).toString();
      send(guess.id().value(), place, addresses.actor(guess), greeting, view, null);
    }
  }

  /** Answers where the hello came from, which need not be where the node should be. */
  void answer(Hello hello, Greeting greeting, ClusterView view) {
    String to = hello.greeting().from();
    Other other = others().get(to);
    if (other == null) {
      return;
    }
    if (isElsewhere(hello)) {
      String place = addressOf(hello);
      addresses.actorAt(place).ifPresent(actor -> send(to, place, actor, greeting, view, hello));
    } else {
      send(to, other.place(), addresses.actor(other.node()), greeting, view, hello);
    }
  }

  /**
   * Takes the first look at a hello. A node of this cluster is followed to its address, even if it
   * has mistaken this node for another. A node of another cluster is reported and told so.
   *
   * @return false if the hello comes from outside, so that nothing else in it may be used
   */
  boolean screen(Hello hello, Greeting own) {
    Greeting other = hello.greeting();
    latest = new Latest(hello, own);
    if (RecoveryFence.isOutsider(own, other)) {
      warn(other.from(), RecoveryFence.objection(own, other));
      turnAway(hello, own);
    } else if (Strangers.isOfOtherCluster(own, other)) {
      warn(other.from(), Strangers.meeting(own, other));
      // An answer is no reason for the other node to give way.
      turnAway(hello, own.unconfirmed());
    } else {
      if (own.record().isPresent() && own.record().equals(other.record())) {
        following.heard(hello);
      }
      return true;
    }
    return false;
  }

  /**
   * Shows the record of this cluster to a node outside of it. Both sides then know of the meeting,
   * and a node of the cluster before a recovery stops. Tells nothing else: neither a Pekko cluster
   * to join, nor anything that lets its replicas start.
   */
  private void turnAway(Hello hello, Greeting greeting) {
    String to = hello.greeting().from();
    if (hello.answer()) {
      return;
    }
    MappedNode known = map.get().named(to);
    String lastKnown = known == null ? place(to) : addresses.of(addresses.locate(known)).toString();
    String place = hello.stores().map(StoreNews::address).orElse(lastKnown);
    ClusterView none = new ClusterView(ClusterView.Standing.LEFT, "", List.of(), 0);
    addresses
        .actorAt(place)
        .ifPresent(
            actor ->
                actor.tell(
                    new Hello(
                        NodeCommand.VERSION,
                        to,
                        run,
                        ++number,
                        true,
                        greeting,
                        none,
                        Optional.of(stores.news(to, place, 0)),
                        Optional.empty(),
                        Optional.empty(),
                        FormatLevel.NEWEST,
                        Optional.empty(),
                        Optional.of(Map.of()),
                        Optional.empty(),
                        Optional.empty(),
                        intervalMillis,
                        Optional.empty(),
                        foundingZone,
                        true)));
  }

  /**
   * Tells whether a hello shows that its sender lacks news, or is to be told that it is wrong. Each
   * node measures silence in its own intervals. So a sender whose interval is shorter, or unknown,
   * gets an answer to every hello, and hears this node as often as it expects.
   */
  boolean needsAnswer(Hello hello, ClusterEntry entry, ClusterView view) {
    boolean differs =
        hello.greeting().activated() != entry.isActive()
            || !hello.greeting().record().equals(entry.greeting().record());
    boolean seeks =
        hello.sight().standing() == ClusterView.Standing.NONE
            && view.standing() == ClusterView.Standing.MEMBER;
    return differs
        || seeks
        || hello.intervalMillis() < intervalMillis
        || hello.stores().map(StoreNews::asks).orElse(false)
        || isElsewhere(hello);
  }

  /** Tells whether the sender is not where this node looks for it. */
  boolean isElsewhere(Hello hello) {
    return !addressOf(hello).equals(place(hello.greeting().from()));
  }

  /** Address that a hello came from, as it says. */
  String addressOf(Hello hello) {
    return hello.stores().map(StoreNews::address).orElse(place(hello.greeting().from()));
  }

  private String hostAndPort(Hello hello) {
    String address = addressOf(hello);
    return address.isEmpty() ? "an unknown address" : address.substring(address.indexOf('@') + 1);
  }

  private String place(String node) {
    Other other = others().get(node);
    return other == null ? "" : other.place();
  }

  private void send(
      String to,
      String place,
      ActorRef<NodeCommand> actor,
      Greeting greeting,
      ClusterView view,
      @Nullable Hello answered) {
    boolean answer = answered != null;
    long question = answered == null ? 0 : answered.stores().map(StoreNews::question).orElse(0L);
    StoreNews news = stores.news(to, place, question);
    addresses.watchConnections(actor);
    actor.tell(
        new Hello(
            NodeCommand.VERSION,
            to,
            run,
            ++number,
            answer,
            greeting,
            view,
            Optional.of(news),
            damaged(),
            Optional.of(newestVersion.getAsLong()).filter(version -> version > 0),
            FormatLevel.NEWEST,
            sleepers.numberFor(new NodeId(to)),
            Optional.of(following.moved()),
            presence.announcements().of(new NodeId(self)).filter(own -> !own.isEmpty()),
            presence.conditions().of(presence.self()),
            intervalMillis,
            Optional.of(
                presence
                    .connections()
                    .signalFor(new NodeId(to), links.offerFor(actor.path().address()))),
            foundingZone.filter(any -> map.get().version() <= 0),
            true));
  }

  /** The partitions whose replicas here are damaged, as this node has found last. */
  private Optional<List<Long>> damaged() {
    List<Long> found =
        presence.damaged(new NodeId(self)).stream()
            .map(PartitionId::value)
            .limit(MOST.get())
            .toList();
    return found.isEmpty() ? Optional.empty() : Optional.of(found);
  }

  private void warnOfOldRelease(String node, int level) {
    warn(
        node,
        "node %s runs %s, which cannot read what its cluster writes: it is not listened to until it is started with the release of the other nodes"
            .formatted(
                node, level < FormatLevel.BASE ? "a release before 0.8.0" : "release 0.8.0"));
  }

  /**
   * Tells whether to listen to a hello.
   *
   * @param initial true if the bootstrap knows the sender, and checks its store
   */
  boolean accepts(Hello hello, boolean initial) {
    String from = hello.greeting().from();
    if (hello.version() != NodeCommand.VERSION) {
      warn(
          from,
          "node %s speaks version %d of the node protocol, node %s only %d: it is not listened to"
              .formatted(from, hello.version(), self, NodeCommand.VERSION));
      return false;
    } else if (hello.level() < Math.max(FormatLevel.BASE, map.get().level())) {
      warnOfOldRelease(from, hello.level());
      return false;
    }
    if (!hello.to().equals(self)) {
      // This node may have the address of the node that it replaces, or of another that it greets.
      if (!hello.to().equals(replaces) && !from.equals(self)) {
        misaddressed(hello);
      }
      return false;
    }
    boolean undecided = map.get().version() < 0; // no store is known yet
    boolean hasItsStore = undecided || isStoreOf(from, hello.greeting().store());
    if (knows(from) && !initial && !hasItsStore) {
      if (map.get().named(from) != null) { // else only the settings name it, and the map lags
        warn(
            from,
            "node %s came with store %s, which is not the one that its cluster knows it by: it is not listened to until it comes with its own data"
                .formatted(from, hello.greeting().store()));
      }
      return false;
    }
    Last last = heard.get(from);
    if (last != null && last.run() == hello.run() && last.number() >= hello.number()) {
      return false;
    }
    if (replaced.isReplaced(from, hello.run(), addressOf(hello))) {
      return false;
    }
    if (knows(from)) {
      hello.stores().ifPresent(news -> replaced.heard(from, hello.run(), news));
      if (isNewRun(hello)) {
        presence.newRun();
      }
      heard.put(from, new Last(hello.run(), hello.number()));
      if (hasItsStore) { // one that has lost its data is as good as silent
        presence.heard(new NodeId(from), hello.damaged().orElse(List.of()));
        presence.conditions().heard(new NodeId(from), hello.condition());
        presence.connections().heard(new NodeId(from), hello.signal());
        Other other = others().get(from);
        if (other != null && !isElsewhere(hello)) {
          Optional<ClientLinks.Offer> offer = hello.signal().flatMap(Connections.Signal::link);
          links.heard(self, from, addresses.of(other.node()), offer);
          presence.linked(new NodeId(from), links.lossOfLink(offer));
        }
        presence.ignored().accepted(from, hostAndPort(hello));
      }
    }
    return true;
  }

  /** A running cluster greets each of its nodes where it was last, even if another is there now. */
  private void misaddressed(Hello hello) {
    String from = hello.greeting().from();
    Latest now = latest;
    if (hello.greeting().activated() && now != null && (joins || now.own().activated())) {
      String text = Strangers.addressTaken(self, from, hello.to());
      if (isNews(from + ">" + hello.to(), text)) {
        log.warn("{}", LogText.escape(text));
      }
    } else {
      warn(from, Strangers.wrongAddress(self, from, hello.to()));
    }
  }

  /**
   * Tells whether the sender's run has not been heard before. To be asked before {@link #accepts}.
   */
  boolean isNewRun(Hello hello) {
    Last last = heard.get(hello.greeting().from());
    return last == null || last.run() != hello.run();
  }

  boolean knows(String node) {
    return others().containsKey(node);
  }

  private boolean isStoreOf(String node, String store) {
    return map.get().nodes().stream()
        .anyMatch(each -> each.id().value().equals(node) && each.store().equals(store));
  }

  /** Says what is wrong with another node: in the log once, and to whoever asks for facts. */
  void warn(String node, String text) {
    Latest now = latest;
    String address = "";
    if (now != null && now.hello().greeting().from().equals(node)) {
      Greeting other = now.hello().greeting();
      address = hostAndPort(now.hello());
      presence
          .ignored()
          .add(
              node,
              address,
              other
                  .record()
                  .filter(any -> Strangers.isOfOtherCluster(now.own(), other))
                  .map(NodeRecord::clusterId),
              text);
    }
    presence.objected(node, text);
    if (isNews(node + "@" + address, text)) {
      log.error(
          "{}", LogText.escape(address.isEmpty() ? text : text + " (heard from " + address + ")"));
    }
  }

  private boolean isNews(String subject, String text) {
    if (warned.size() > 100) {
      warned.clear(); // strangers with ever new names must not fill the memory
    }
    return !text.equals(warned.put(subject, text));
  }

  /** Ends a hello interval. Returns true if the other nodes should get a hello at once. */
  boolean tick() {
    presence.tick();
    addresses.sightings().tick();
    Connections connections = presence.connections();
    boolean hasChanged =
        connections.tick(others().values().stream().map(other -> other.node().id()).toList());
    return links.tick(others().keySet(), connections.own()) || hasChanged;
  }
}
