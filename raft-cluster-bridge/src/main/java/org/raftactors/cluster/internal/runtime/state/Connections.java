package org.raftactors.cluster.internal.runtime.state;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeId;
import org.raftactors.internal.network.clientlink.ClientLinks;

/**
 * Tells which nodes have a good connection to each other. A connection is <b>good</b> if hellos
 * arrive in both directions, and few of them are late or lost. Each node judges its own
 * connections, and lists the good connections in its hellos.
 *
 * <p>A connection is <b>poor</b> if 4 of its last 16 samples have lost a hello, or have taken more
 * than 500 ms for the round trip. It is good again after 6 good samples in a row. The cluster
 * treats a poor connection like a cut. A client sends its requests for such a node through a
 * <b>relay</b>, which is a node with good connections to both ends. A stopping node would lose the
 * requests that it carries when it ends, so it is a relay only if there is no other way.
 *
 * <p>A node is <b>cold</b> in its first 120 hello intervals if its replicas have not caught up, or
 * if its own timer has recently been late, as it is while a JVM loads and compiles its classes. It
 * is slow for reasons of its own then, so late hellos count at neither end.
 *
 * <p>This is advice for routing and placement, and decides about no quorum. Nothing is durable. The
 * node's actor writes, and any thread may ask the questions, whose answers change with each tick.
 */
public final class Connections {

  /**
   * The part of a hello that describes connections. Times are monotonic milliseconds.
   *
   * @param count the number of hellos that the sender has sent to this receiver
   * @param sentAt by the sender's clock
   * @param echo the {@code sentAt} of the receiver's last hello, plus the time since it arrived. It
   *     is empty if the sender does not hear the receiver
   * @param hearsWell true if the receiver's hellos arrive, and few of them are late or lost
   * @param connected the nodes to which the sender has a good connection
   * @param link empty if the sender takes no links for clients
   * @param cold true if the sender is cold.
   */
  public record Signal(
      long count,
      long sentAt,
      Optional<Long> echo,
      boolean hearsWell,
      List<String> connected,
      Optional<ClientLinks.Offer> link,
      boolean cold) {}

  /** A hello is late if its round trip takes longer. A write needs two such round trips. */
  private static final long LATE_MILLIS = Duration.ofMillis(500).toMillis();

  /** Hellos that arrive within this time are one sample, so that one pause counts only once. */
  private static final long SAMPLE_MILLIS = Duration.ofSeconds(1).toMillis();

  /** A connection is poor from so many bad samples among the last 16, until 6 in a row are good. */
  private static final int BAD_SAMPLES = 4;

  private static final int LAST_16 = 0xFFFF;
  private static final int LAST_6 = 0x3F;

  /** Hello intervals after which a trouble is lasting. Remoting may need 6 s to connect again. */
  private static final int LASTING = 14;

  /**
   * The most hello intervals for which a node is cold. A bad network may keep it from catching up.
   */
  private static final int COLD_FOR = 120;

  /** A round trip passes through about ten threads, so this delay of each makes a hello late. */
  private static final long LATE_TICK_MILLIS = LATE_MILLIS / 10;

  /** The hello intervals for which a late tick makes a young node cold. */
  private static final int COLD_AFTER_LATE_TICK = 10;

  private static final class Peer {
    long sent;
    boolean wasHeard;
    @Nullable Signal last;
    long heardAt;
    long sampledAt;
    boolean hasGap;

    /** Has a bit for each sample, which is set if the sample was bad. */
    int samples;

    boolean isPoor;
  }

  /**
   * The verdicts of one tick.
   *
   * @param lists the good connections of this node, and of each node that is heard and lists them
   * @param missed the running nodes to which this node has no good connection
   * @param deaf the nodes that have said that they do not hear this node
   * @param relays for a missed node, a node that has good connections to both ends
   */
  private record View(
      Map<String, List<String>> lists,
      List<String> missed,
      List<String> deaf,
      Map<String, String> relays) {}

  private final String self;
  private final Predicate<NodeId> isPresent;
  private final Predicate<NodeId> isStopping;
  private final Duration interval;
  private final LongSupplier nanos;
  private final Map<String, Peer> peers = new TreeMap<>();
  private volatile View view = new View(Map.of(), List.of(), List.of(), Map.of());
  private volatile int troubledFor;
  private volatile int outdoneFor;
  private long ticks;
  private long tickedAt;
  private long slowUntilTick;
  private boolean hasCaughtUp;

  Connections(
      NodeId self,
      Predicate<NodeId> isPresent,
      Predicate<NodeId> isStopping,
      Duration interval,
      LongSupplier nanos) {
    this.self = self.value();
    this.isPresent = isPresent;
    this.isStopping = isStopping;
    this.interval = interval;
    this.nanos = nanos;
  }

  /** Returns what the next hello to a node says. */
  public Signal signalFor(NodeId node, Optional<ClientLinks.Offer> link) {
    Peer peer = peers.computeIfAbsent(node.value(), any -> new Peer());
    long now = millis();
    boolean hears = peer.wasHeard && isPresent.test(node);
    Signal last = hears ? peer.last : null;
    return new Signal(
        ++peer.sent,
        now,
        last == null ? Optional.empty() : Optional.of(last.sentAt() + (now - peer.heardAt)),
        hears && !peer.isPoor,
        own(),
        hears ? link : Optional.empty(),
        isCold());
  }

  /** Tells whether this node is cold. Only the node's actor may ask. */
  public boolean isCold() {
    return ticks < COLD_FOR && (!hasCaughtUp || ticks < slowUntilTick);
  }

  /** The replicas of this node have caught up. */
  public void warmedUp() {
    hasCaughtUp = true;
  }

  /** Takes in a hello. */
  public void heard(NodeId node, Optional<Signal> signal) {
    Peer peer = peers.computeIfAbsent(node.value(), any -> new Peer());
    long now = millis();
    Signal before = peer.last;
    Signal latest = signal.filter(each -> each.connected() != null).orElse(null);
    peer.wasHeard = true;
    peer.last = latest;
    peer.heardAt = now;
    if (latest == null) {
      peer.isPoor = false;
      return;
    }
    peer.hasGap |= before != null && latest.count() > before.count() + 1;
    if (before == null || now - peer.sampledAt >= SAMPLE_MILLIS) {
      boolean isLate = now - latest.echo().orElse(now) > LATE_MILLIS;
      boolean isBad = peer.hasGap || (isLate && !isCold() && !latest.cold());
      peer.hasGap = false;
      peer.sampledAt = now;
      peer.samples = (peer.samples << 1 | (isBad ? 1 : 0)) & LAST_16;
      if (peer.isPoor && (peer.samples & LAST_6) == 0) {
        peer.samples = 0;
        peer.isPoor = false;
      }
      peer.isPoor |= Integer.bitCount(peer.samples) >= BAD_SAMPLES;
    }
  }

  /**
   * Ends a hello interval, and judges all connections anew.
   *
   * @param others the other nodes of the cluster
   * @return true if the good connections of this node have changed
   */
  public boolean tick(Collection<NodeId> others) {
    timeTick();
    Map<String, List<String>> lists = new TreeMap<>();
    List<String> good = new ArrayList<>();
    List<String> missed = new ArrayList<>();
    List<String> deaf = new ArrayList<>();
    for (NodeId node : others) {
      Peer peer = peers.get(node.value());
      if (peer != null && peer.wasHeard && isPresent.test(node)) {
        Signal last = peer.last;
        (!peer.isPoor && (last == null || last.hearsWell()) ? good : missed).add(node.value());
        if (last != null) {
          lists.put(node.value(), last.connected());
          if (last.echo().isEmpty()) {
            deaf.add(node.value());
          }
        }
      }
    }
    Map<String, String> relays = new TreeMap<>();
    for (NodeId node : others) {
      String name = node.value();
      if (!good.contains(name)) {
        boolean isCut = !missed.contains(name) || deaf.contains(name);
        good.stream()
            .filter(relay -> lists.getOrDefault(relay, List.of()).contains(name))
            .min(Comparator.comparing(this::stops))
            .filter(relay -> isCut || !stops(relay))
            .ifPresent(relay -> relays.put(name, relay));
        if (relays.containsKey(name) && !missed.contains(name)) {
          missed.add(name);
        }
      }
    }
    boolean isOutdone = lists.values().stream().anyMatch(list -> list.size() > good.size());
    troubledFor = missed.isEmpty() ? 0 : Math.min(LASTING, troubledFor + 1);
    outdoneFor = missed.isEmpty() || !isOutdone ? 0 : Math.min(LASTING, outdoneFor + 1);
    boolean hasChanged = !good.equals(own());
    lists.put(self, good);
    view = new View(lists, missed, deaf, relays);
    return hasChanged;
  }

  private void timeTick() {
    long now = millis();
    if (++ticks > 1 && now - tickedAt > interval.toMillis() + LATE_TICK_MILLIS) {
      slowUntilTick = ticks + COLD_AFTER_LATE_TICK;
    }
    tickedAt = now;
  }

  private boolean stops(String node) {
    return isStopping.test(new NodeId(node));
  }

  private long millis() {
    return Math.floorDiv(nanos.getAsLong(), 1_000_000);
  }

  /** Returns the nodes to which this node has a good connection. */
  public List<String> own() {
    return Objects.requireNonNullElse(view.lists().get(self), List.of());
  }

  /** Returns the good connections of each node whose connections are known. */
  public Map<String, List<String>> all() {
    return Collections.unmodifiableMap(view.lists());
  }

  /** Returns the number of a node's good connections, or -1 if it is not known. */
  public int count(NodeId node) {
    List<String> list = view.lists().get(node.value());
    return list == null ? -1 : list.size();
  }

  /** Tells whether nothing is known against the connection between two nodes. */
  public boolean areConnected(NodeId one, NodeId other) {
    Map<String, List<String>> lists = view.lists();
    return one.equals(other) || (mayList(lists, one, other) && mayList(lists, other, one));
  }

  /** Tells whether a node is among the good connections that another node is known to have. */
  boolean isListed(NodeId node, NodeId by) {
    return view.lists().getOrDefault(by.value(), List.of()).contains(node.value());
  }

  private static boolean mayList(Map<String, List<String>> lists, NodeId node, NodeId listed) {
    List<String> list = lists.get(node.value());
    return list == null || list.contains(listed.value());
  }

  /** Tells whether a node runs, but has no good connection to this node. Allocates nothing. */
  boolean isMissed(NodeId node) {
    return view.missed().contains(node.value());
  }

  /** Tells whether a node has said that it does not hear this node. */
  public boolean isDeaf(NodeId node) {
    return view.deaf().contains(node.value());
  }

  /** Returns the relay for each node that needs and has a relay, by the ids of the nodes. */
  Map<String, String> relays() {
    return view.relays();
  }

  /** Returns the running nodes without a good connection to this node, if such trouble lasts. */
  public List<String> lastingTroubles() {
    return troubledFor >= LASTING ? view.missed() : List.of();
  }

  /** Tells whether another node has had more good connections than this node for some time. */
  public boolean isOutdone() {
    return outdoneFor >= LASTING;
  }
}
