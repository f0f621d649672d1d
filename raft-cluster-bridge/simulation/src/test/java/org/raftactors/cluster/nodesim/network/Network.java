package org.raftactors.cluster.nodesim.network;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.UniqueAddress;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.testkit.internal.actors.Randoms;

/** The network between the simulated machines: who listens at which address, and the faults. */
public final class Network {

  /** The two kinds of connections between nodes, which use different ports. */
  public enum Port {
    REMOTING,
    LINKS
  }

  /**
   * A fault of the traffic from some machines to other machines, in that direction only.
   *
   * @param loss the share of messages that are lost, where 1 is a cut
   * @param delayNanos the longest time that is added to the way of a message
   * @param bytesPerSecond the bandwidth that each connection has left, or 0 for the usual bandwidth
   */
  public record Fault(
      Set<String> from,
      Set<String> to,
      Set<Port> ports,
      double loss,
      long delayNanos,
      long bytesPerSecond) {

    /** Creates a fault that leaves the bandwidth as it is. */
    public Fault(Set<String> from, Set<String> to, Set<Port> ports, double loss, long delayNanos) {
      this(from, to, ports, loss, delayNanos, 0);
    }

    /** Returns a cut of both ports in one direction. */
    public static Fault cut(Set<String> from, Set<String> to) {
      return new Fault(from, to, Set.of(Port.values()), 1, 0);
    }

    private boolean isBetween(String one, String other) {
      return (from.contains(one) && to.contains(other))
          || (from.contains(other) && to.contains(one));
    }

    private boolean isSlow() {
      return loss < 1 && (loss > 0 || delayNanos > HARMLESS_DELAY || bytesPerSecond > 0);
    }

    private boolean hits(String sender, String receiver, Port port) {
      return from.contains(sender) && to.contains(receiver) && ports.contains(port);
    }
  }

  /** A line of limited bandwidth, whose queue has no bound. */
  public static final class Line {
    private final long bytesPerSecond;
    private long busyUntil;
    private long carried;

    private Line(long bytesPerSecond) {
      this.bytesPerSecond = bytesPerSecond;
    }

    /** Returns the bytes that have entered the line. */
    public long carried() {
      return carried;
    }
  }

  /** The end of a fault. A firewall that forgets its connections is a fault that ends at once. */
  private record Repair(long at, Fault fault) {}

  /** A site {@linkplain #useTcp uses TCP} if the settings of its shape have this path. */
  public static final String TCP = "simulation.tcp";

  /** The time after the end of a fault in which the product must have replaced its connections. */
  public static final Duration HEALS_WITHIN = Duration.ofSeconds(10);

  /** The same for guests and clients, which share their connections with the application. */
  public static final Duration SHARED_HEALS_WITHIN = Duration.ofSeconds(30);

  /** The bandwidth of the narrowest link that the product must cope with, which is 1 Mbit/s. */
  public static final int NARROW_BYTES_PER_SECOND = 125_000;

  private static final long LEAST_DELAY = 50_000;

  /** A write with this delay on each of its four ways still takes only two seconds. */
  private static final long HARMLESS_DELAY = 500_000_000;

  private final World world;
  private final RandomGenerator random;
  private final long usualDelay;
  private final Map<Address, Endpoint> listening = new HashMap<>();
  private final List<Fault> faults = new ArrayList<>();
  private final Set<UniqueAddress> downedByResolvers = new HashSet<>();
  private final Set<UniqueAddress> downedByJoins = new HashSet<>();
  private final Map<String, Line> lines = new HashMap<>();
  private final List<Cable> cables = new ArrayList<>();
  private final List<Repair> repairs = new ArrayList<>();
  private final List<Repair> forgotten = new ArrayList<>();
  private final Set<Address> vanished = new HashSet<>();
  private boolean usesTcp;
  private Duration healsWithin = HEALS_WITHIN;
  private long bytesPerSecond;
  private long socketBytes = 4 << 20;
  private long lastRepair;
  private BiFunction<Object, Consumer<Endpoint>, Consumer<Endpoint>> watcher =
      (message, delivery) -> delivery;

  /** Creates a network without faults, in which a message takes at most the given time. */
  public Network(World world, long usualDelayNanos) {
    this.world = world;
    this.random = world.random("network");
    this.usualDelay = Math.max(LEAST_DELAY, usualDelayNanos);
  }

  /** Lets a process listen at an address until the process ends. */
  public Endpoint listen(SimulatedProcess process, String machine, Address address) {
    Endpoint endpoint = new Endpoint(this, process, machine, address);
    if (listening.putIfAbsent(address, endpoint) != null) {
      throw new IllegalStateException("two processes listen at " + address);
    }
    process.onEnd(() -> listening.remove(address));
    if (vanished.remove(address)) {
      Set<String> all = endpoints().stream().map(Endpoint::machine).collect(Collectors.toSet());
      repaired(Fault.cut(Set.of(machine), all));
    }
    return endpoint;
  }

  /**
   * Gives each connection a {@link Socket}. Without that, a connection resumes within 200 ms after
   * any fault. Call it before the first process starts.
   */
  public void useTcp() {
    usesTcp = true;
  }

  /** Notes that the nodes are guests. */
  public void shareConnections() {
    healsWithin = SHARED_HEALS_WITHIN;
  }

  /** Returns the time in which the connections between nodes must work again after a fault. */
  public Duration healsWithin() {
    return healsWithin;
  }

  public boolean usesTcp() {
    return usesTcp;
  }

  /** Makes the present connections between two groups of machines silent in both directions. */
  public void forget(Set<String> some, Set<String> others) {
    if (!usesTcp) {
      throw new IllegalStateException("only a network that uses TCP has connections to forget");
    }
    Fault fault = Fault.cut(some, others);
    forgotten.add(new Repair(world.now(), fault));
    repaired(fault);
  }

  boolean hasForgotten(String one, String other, long establishedAt) {
    for (Repair each : forgotten) {
      if (each.at >= establishedAt && each.fault.isBetween(one, other)) {
        return true;
      }
    }
    return false;
  }

  /** Notes that the next process at an address ends a fault of the network. */
  void vanished(Address address) {
    vanished.add(address);
  }

  /** Limits the bandwidth of each connection, which is otherwise infinite. */
  public void setBandwidth(long usualBytesPerSecond) {
    bytesPerSecond = usualBytesPerSecond;
  }

  /** Sets the bytes that the sockets of a port take while their process does not read them. */
  public void setSocketBytes(long bytes) {
    socketBytes = bytes;
  }

  long socketBytes() {
    return socketBytes;
  }

  /** Returns the time in which a connection sends some bytes. */
  long timeToSend(String from, String to, Port port, int bytes) {
    long nanos = bytesPerSecond == 0 ? 0 : bytes * 1_000_000_000L / bytesPerSecond;
    for (Fault fault : faults) {
      if (fault.bytesPerSecond > 0
          && fault.hits(from, to, port)
          && cables.stream().noneMatch(cable -> cable.fault().equals(fault))) {
        nanos = Math.max(nanos, bytes * 1_000_000_000L / fault.bytesPerSecond);
      }
    }
    return nanos;
  }

  /** Adds the fault that all connections from some machines to others share one narrow link. */
  public Cable narrow(Set<String> from, Set<String> to) {
    Cable cable =
        new Cable(new Fault(from, to, Set.of(Port.values()), 0, 0, NARROW_BYTES_PER_SECOND));
    cables.add(cable);
    add(cable.fault());
    return cable;
  }

  /** Returns the narrow link that a connection crosses, if there is one. */
  @Nullable Cable cable(String from, String to, Port port) {
    for (Cable cable : cables) {
      if (cable.fault().hits(from, to, port)) {
        return cable;
      }
    }
    return null;
  }

  /** Returns the endpoints of all living processes, in the order of their names. */
  public List<Endpoint> endpoints() {
    return listening.values().stream()
        .sorted(Comparator.comparing(each -> each.process().name()))
        .toList();
  }

  /** Makes all messages to a machine share one line. */
  public Line limit(String machine, long bytesPerSecond) {
    Line line = new Line(bytesPerSecond);
    lines.put(machine, line);
    return line;
  }

  /** Puts a message on the line to a machine, and returns the time that it needs there. */
  long transmit(String to, int bytes) {
    Line line = lines.get(to);
    if (line == null) {
      return 0;
    }
    line.carried += bytes;
    line.busyUntil =
        Math.max(line.busyUntil, world.now()) + bytes * 1_000_000_000L / line.bytesPerSecond;
    return line.busyUntil - world.now();
  }

  /** Shows each message to a judge when it is sent. The judge may add a step to its delivery. */
  public void watch(BiFunction<Object, Consumer<Endpoint>, Consumer<Endpoint>> judge) {
    var earlier = watcher;
    watcher = (message, delivery) -> judge.apply(message, earlier.apply(message, delivery));
  }

  Consumer<Endpoint> watched(Object message, Consumer<Endpoint> delivery) {
    return watcher.apply(message, delivery);
  }

  public void add(Fault fault) {
    faults.add(fault);
  }

  public void remove(Fault fault) {
    faults.remove(fault);
    cables.removeIf(cable -> cable.fault().equals(fault));
    repaired(fault);
  }

  private void repaired(Fault fault) {
    repairs.add(new Repair(world.now(), fault));
    lastRepair = world.now();
  }

  public boolean isFaultless() {
    return faults.isEmpty();
  }

  /** Tells whether any fault lasts, or has ended since some time. */
  public boolean hadAFaultSince(long time) {
    return !faults.isEmpty() || repairs.stream().anyMatch(each -> each.at >= time);
  }

  /** Removes all faults. */
  public void heal() {
    List.copyOf(faults).forEach(this::remove);
    lastRepair = world.now();
  }

  /** Tells whether no fault touches the traffic between two machines, in either direction. */
  public boolean isSound(String one, String other) {
    return faults.stream().noneMatch(fault -> fault.isBetween(one, other));
  }

  /** Tells whether two machines have a sound network, and their connections must work again. */
  public boolean hasHealed(String one, String other) {
    long since = world.now() - healsWithin.toNanos();
    return isSound(one, other)
        && !(usesTcp
            && repairs.stream()
                .anyMatch(each -> each.at > since && each.fault.isBetween(one, other)));
  }

  /** Tells whether the traffic between two machines is sound, and no fault has ended since then. */
  public boolean wasSoundSince(long time, String one, String other) {
    return lastRepair <= time && isSound(one, other);
  }

  /** Tells whether some messages arrive in both directions and at both ports. */
  public boolean isUncut(String one, String other) {
    return Stream.of(Port.values())
        .noneMatch(port -> isCut(one, other, port) || isCut(other, one, port));
  }

  /** Tells whether traffic from one machine to another is partly lost, delayed or throttled. */
  public boolean isSlow(String from, String to) {
    return faults.stream()
        .filter(Fault::isSlow)
        .anyMatch(fault -> fault.from.contains(from) && fault.to.contains(to));
  }

  public boolean isSlowAnywhere() {
    return faults.stream().anyMatch(Fault::isSlow);
  }

  /** Tells whether all traffic from one machine to a port of another machine is lost. */
  public boolean isCut(String from, String to, Port port) {
    for (Fault fault : faults) {
      if (fault.loss >= 1 && fault.hits(from, to, port)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the process at an address, or null if no process listens there. */
  public @Nullable Endpoint at(Address address) {
    return listening.get(address);
  }

  /** Tells whether a request from one process to another process would get an answer now. */
  public boolean answers(Endpoint from, Endpoint to, Port port) {
    if (usesTcp && port == Port.REMOTING && !(from.transmitsTo(to) && to.transmitsTo(from))) {
      return false;
    }
    return accepts(from, to, port);
  }

  /** Tells whether a new connection would be accepted now, whatever has become of the old ones. */
  boolean accepts(Endpoint from, Endpoint to, Port port) {
    return to.process().isRunning()
        && !isCut(from.machine(), to.machine(), port)
        && !isCut(to.machine(), from.machine(), port);
  }

  /** Draws the time that a message takes, or returns -1 if the message is lost. */
  long delay(String from, String to, Port port) {
    long delay = Randoms.skewed(random, LEAST_DELAY, usualDelay);
    for (Fault fault : faults) {
      if (fault.loss < 1 && fault.hits(from, to, port)) {
        if (Randoms.chance(random, fault.loss)) {
          return -1;
        }
        delay += Randoms.skewed(random, 0, fault.delayNanos);
      }
    }
    return delay;
  }

  public World world() {
    return world;
  }

  RandomGenerator random() {
    return random;
  }

  /** Returns the processes that any resolver has downed, which the caller may change. */
  Set<UniqueAddress> downedByResolvers() {
    return downedByResolvers;
  }

  /** Returns the processes that were downed because another asked to join from their address. */
  Set<UniqueAddress> downedByJoins() {
    return downedByJoins;
  }
}
