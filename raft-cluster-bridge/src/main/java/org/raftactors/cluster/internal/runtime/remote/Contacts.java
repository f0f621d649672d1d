package org.raftactors.cluster.internal.runtime.remote;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.MapMessage.Detour;
import org.raftactors.cluster.internal.support.settings.RosterNode;

/**
 * What a client has heard from the nodes, and what follows from that: which cluster it uses, where
 * each node is, and whom it asks first. Time is counted in rounds of probes, so a pause of the
 * process makes no node look silent. It belongs to one actor.
 */
final class Contacts {

  /** Rounds without an answer after which a node is silent. The present round counts. */
  private static final int SILENT = 2;

  /** Rounds after which a silence is lasting, and after which a node's word has expired. */
  static final int PATIENCE = 5;

  /** The address of a node's remoting. */
  record Place(String host, int port) {
    static Place of(RosterNode node) {
      return new Place(node.host(), node.port());
    }

    @Override
    public String toString() {
      return host + ":" + port;
    }
  }

  /**
   * The way to a node.
   *
   * @param rank of two nodes, the node with the lower rank is asked first
   * @param session changes when the node is heard again after a silence
   * @param applications the named applications that the node is known to run
   */
  record Way(Place place, int rank, long session, List<String> applications) {
    boolean isWell() {
      return rank < 1 << 16;
    }
  }

  /** A node's introduction, without what only the actor needs. */
  record Heard(
      NodeId node,
      List<String> lineage,
      List<Detour> detours,
      List<String> applications,
      boolean unwell,
      List<String> connected,
      List<Detour> guesses) {
    String cluster() {
      return lineage.isEmpty() ? "" : lineage.get(lineage.size() - 1);
    }
  }

  /** The evidence about one address, with the rounds in which it came. */
  private static final class Contact {
    private final long since;
    private @Nullable Heard heard;
    private long heardIn = Integer.MIN_VALUE;
    private long session;
    private long identifiedIn = Integer.MIN_VALUE;
    private int ignoredProbes;
    private OptionalLong quarantined = OptionalLong.empty();

    Contact(long since) {
      this.since = since;
    }
  }

  private final List<RosterNode> configured;
  private final int salt;
  private final boolean hasConfiguredId;
  private final Map<Place, Contact> contacts = new LinkedHashMap<>();

  /** The last known address of each node that has none in the map, as just after a restore. */
  private final Map<NodeId, Place> unmapped = new TreeMap<>();

  private List<Place> discovered = List.of();
  private String cluster;
  private boolean recovered;
  private long round;
  private long ownHeardIn;

  /**
   * Begins without any answer.
   *
   * @param cluster the configured id; empty to use the first cluster that answers
   * @param salt makes different clients prefer different nodes
   */
  Contacts(List<RosterNode> configured, String cluster, int salt) {
    this.configured = configured.stream().flatMap(RosterNode::spellings).toList();
    this.cluster = cluster;
    this.salt = salt;
    this.hasConfiguredId = !cluster.isEmpty();
  }

  /** Returns the id of the client's cluster, which is empty until a node has named it. */
  String cluster() {
    return cluster;
  }

  /** Tells whether a recovery has made the client's cluster. */
  boolean wasRecovered() {
    return recovered;
  }

  /**
   * Begins a round, and returns the addresses to probe. A silent node is also looked for at its
   * configured address and where the other nodes look for it, since the map may be old. The other
   * configured addresses are left out while any node answers, since the settings may be old.
   */
  List<Place> nextRound(ClusterMap map) {
    round++;
    List<Place> places = new ArrayList<>();
    ways(map).values().forEach(way -> places.add(way.place()));
    Set<NodeId> silent = new HashSet<>();
    for (MappedNode node : members(map).filter(each -> own(each.id()) == null).toList()) {
      silent.add(node.id());
      places.add(mapped(node));
    }
    words()
        .flatMap(heard -> heard.guesses().stream())
        .filter(guess -> silent.contains(new NodeId(guess.node())))
        .forEach(guess -> places.add(new Place(guess.host(), guess.port())));
    rememberUnmapped(map);
    places.addAll(unmapped.values());
    List<Place> answering = answering();
    boolean noneAnswers = answering.isEmpty();
    discovered.stream().filter(at -> noneAnswers || answering.contains(at)).forEach(places::add);
    configured.stream()
        .filter(node -> noneAnswers || silent.contains(node.id()))
        .forEach(node -> places.add(Place.of(node)));
    if (noneAnswers) { // The nodes may have moved since the map and the settings were written.
      contacts.entrySet().stream()
          .filter(each -> isOwn(each.getValue()))
          .forEach(each -> places.add(each.getKey()));
    }
    places.removeIf(place -> place.host().isEmpty());
    contacts.keySet().retainAll(places);
    places.forEach(place -> contacts.computeIfAbsent(place, any -> new Contact(round)));
    return List.copyOf(contacts.keySet());
  }

  private void rememberUnmapped(ClusterMap map) {
    words()
        .flatMap(heard -> Stream.concat(heard.guesses().stream(), heard.detours().stream()))
        .forEach(at -> unmapped.put(new NodeId(at.node()), new Place(at.host(), at.port())));
    unmapped
        .keySet()
        .retainAll(members(map).filter(node -> !node.hasAddress()).map(MappedNode::id).toList());
  }

  /** Notes the addresses from discovery, and returns those that are not probed yet. */
  List<Place> discovered(List<Place> places) {
    discovered = places;
    List<Place> added = places.stream().filter(place -> !contacts.containsKey(place)).toList();
    added.forEach(place -> contacts.put(place, new Contact(round)));
    return added;
  }

  /** Notes an introduction, and tells whether it came from a node of the client's cluster. */
  boolean heard(Place place, Heard heard) {
    Contact contact = contacts.get(place);
    if (contact == null) {
      return false;
    }
    if (cluster.isEmpty()) {
      cluster = heard.cluster();
    }
    contact.session = isOwn(contact) && !isSilent(contact) ? contact.session : round;
    contact.heard = heard;
    contact.heardIn = round;
    contact.ignoredProbes = 0;
    contact.quarantined = OptionalLong.empty();
    if (isOwn(contact)) {
      recovered = heard.lineage().size() > 1;
      ownHeardIn = round;
    }
    return isOwn(contact);
  }

  /** Notes that a node's actor exists at an address, whether or not it answers probes. */
  void identified(Place place) {
    Contact contact = contacts.get(place);
    if (contact != null && contact.identifiedIn < round) {
      contact.identifiedIn = round;
      contact.ignoredProbes += isSilent(contact) ? 1 : 0;
    }
  }

  /** Notes that remoting drops all messages between this process and the one at an address. */
  void quarantined(Place place, long uid) {
    Contact contact = contacts.get(place);
    if (contact != null) {
      contact.quarantined = OptionalLong.of(uid);
    }
  }

  /**
   * Tells whether most nodes will not answer this process until they restart.
   *
   * @param runsOn tells by its uid whether a quarantined process is expected to keep running
   */
  boolean isShutOut(ClusterMap map, LongPredicate runsOn) {
    var all = ways(map).values().stream().map(way -> contacts.get(way.place())).toList();
    return all.stream()
            .filter(it -> it != null && isSilent(it))
            .filter(it -> it.quarantined.stream().anyMatch(runsOn))
            .count()
        > all.size() / 2;
  }

  /** Tells whether an address has not answered the last probes. */
  boolean isSilent(Place place) {
    Contact contact = contacts.get(place);
    return contact == null || isSilent(contact);
  }

  private boolean isSilent(Contact contact) {
    return round - contact.heardIn >= SILENT;
  }

  private boolean isOwn(Contact contact) {
    return contact.heard != null && !cluster.isEmpty() && contact.heard.cluster().equals(cluster);
  }

  /** Returns the addresses at which nodes of the client's cluster answer, the preferred first. */
  List<Place> answering() {
    return contacts.entrySet().stream()
        .filter(each -> isOwn(each.getValue()) && !isSilent(each.getValue()))
        .map(Map.Entry::getKey)
        .sorted(Comparator.comparingInt(this::preference))
        .toList();
  }

  /** Returns the last introductions of the nodes of the client's cluster that answer. */
  private Stream<Heard> words() {
    return contacts.values().stream()
        .filter(contact -> isOwn(contact) && !isSilent(contact))
        .map(contact -> Objects.requireNonNull(contact.heard));
  }

  /** Returns a number from 0 to 2^16 - 1. */
  private int preference(Place place) {
    return ((place.toString().hashCode() ^ salt) * 0x9E3779B9) >>> 16;
  }

  /** Returns the way to each node of a map. What a node says itself counts most. */
  Map<NodeId, Way> ways(ClusterMap map) {
    Map<String, Detour> detours = new HashMap<>();
    words().flatMap(heard -> heard.detours().stream()).forEach(it -> detours.put(it.node(), it));
    Map<NodeId, Way> ways = new TreeMap<>();
    members(map).forEach(node -> ways.put(node.id(), way(node, detours.get(node.id().value()))));
    return ways;
  }

  /** Returns, for each silent node, a node that answers and has a good connection to that node. */
  Map<NodeId, NodeId> relays(ClusterMap map) {
    Map<NodeId, NodeId> relays = new TreeMap<>();
    for (MappedNode silent : members(map).filter(node -> own(node.id()) == null).toList()) {
      answering().stream()
          .map(place -> Objects.requireNonNull(Objects.requireNonNull(contacts.get(place)).heard))
          .filter(heard -> heard.connected().contains(silent.id().value()))
          .min(Comparator.comparing(Heard::unwell))
          .ifPresent(heard -> relays.put(silent.id(), heard.node()));
    }
    return relays;
  }

  private Way way(MappedNode node, @Nullable Detour detour) {
    Map.Entry<Place, Contact> own = own(node.id());
    if (own != null) {
      Contact contact = own.getValue();
      Heard heard = Objects.requireNonNull(contact.heard);
      int rank = (heard.unwell() ? 1 << 16 : 0) + preference(own.getKey());
      return new Way(own.getKey(), rank, contact.session, heard.applications());
    } else if (detour != null) {
      Place place = new Place(detour.host(), detour.port());
      return new Way(place, (2 << 16) + preference(place), -1, List.of());
    }
    return new Way(mapped(node), (3 << 16) + preference(mapped(node)), -1, List.of());
  }

  private Map.@Nullable Entry<Place, Contact> own(NodeId node) {
    for (Map.Entry<Place, Contact> each : contacts.entrySet()) {
      Contact contact = each.getValue();
      Heard heard = contact.heard;
      if (heard != null && heard.node().equals(node) && isOwn(contact) && !isSilent(contact)) {
        return each;
      }
    }
    return null;
  }

  private static Place mapped(MappedNode node) {
    return Place.of(Addresses.mapped(node));
  }

  private static Stream<MappedNode> members(ClusterMap map) {
    return map.nodes().stream().filter(node -> node.standing() != NodeStanding.GONE);
  }

  /**
   * Tells why the client must stop: a recovery has replaced its cluster, or only another cluster
   * answers at its configured or discovered addresses. One stranger is not enough while the
   * client's own cluster answers, since the address of a former node may have been given away. A
   * client with a configured id expects discovery to name other clusters, and waits for its own.
   */
  Optional<String> replacement() {
    Set<Place> named = configured.stream().map(Place::of).collect(Collectors.toSet());
    for (Map.Entry<Place, Contact> each : contacts.entrySet()) {
      Heard heard = each.getValue().heard;
      if (heard == null || heard.lineage().isEmpty() || isOwn(each.getValue())) {
        continue;
      }
      String found =
          "this client uses cluster %s, but node %s at %s belongs to cluster %s"
              .formatted(cluster, heard.node(), each.getKey(), heard.cluster());
      if (heard.lineage().contains(cluster)) {
        return Optional.of(found + ", which has replaced it in a recovery");
      } else if ((named.contains(each.getKey())
              || (!hasConfiguredId && discovered.contains(each.getKey())))
          && !isSilent(each.getValue())
          && round - ownHeardIn > PATIENCE) {
        return Optional.of(found + ", and no node of the client's cluster answers");
      }
    }
    return Optional.empty();
  }

  /** Tells whether no node of the client's cluster has answered for several rounds. */
  boolean isCutOff() {
    return round - ownHeardIn >= PATIENCE;
  }

  /** Returns a sentence for each address that has been of no use for several rounds. */
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    contacts.forEach(
        (place, contact) -> {
          if (round - contact.since >= PATIENCE) {
            problem(contact).ifPresent(problem -> problems.add(place + " " + problem));
          }
        });
    return problems;
  }

  private Optional<String> problem(Contact contact) {
    Heard heard = contact.heard;
    if (heard != null && round - contact.heardIn < PATIENCE) {
      return isOwn(contact)
          ? Optional.empty()
          : Optional.of(
              heard.lineage().isEmpty()
                  ? "is node %s, which has not started yet".formatted(heard.node())
                  : "is node %s of another cluster, %s".formatted(heard.node(), heard.cluster()));
    }
    boolean ignores = round - contact.identifiedIn < SILENT && contact.ignoredProbes >= SILENT;
    return Optional.of(
        ignores
            ? "is a node that ignores clients without a replica, because it is still starting"
            : "does not answer");
  }
}
