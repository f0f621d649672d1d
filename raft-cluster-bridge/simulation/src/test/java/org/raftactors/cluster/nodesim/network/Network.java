package org.raftactors.cluster.nodesim.network;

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
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.UniqueAddress;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.testkit.actors.Randoms;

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
    return endpoint;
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
      if (fault.bytesPerSecond > 0 && fault.hits(from, to, port)) {
        nanos = Math.max(nanos, bytes * 1_000_000_000L / fault.bytesPerSecond);
      }
    }
    return nanos;
  }

  /** Returns the endpoints of all living processes, in the order of their names. */
  public List<Endpoint> endpoints() {
    return listening.values().stream()
        .sorted(Comparator.comparing(each -> each.process().name()))
        .toList();
  }

  /** Makes all messages of remoting to a machine share one line. */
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
    lastRepair = world.now();
  }

  /** Removes all faults. */
  public void heal() {
    faults.clear();
    lastRepair = world.now();
  }

  /** Tells whether no fault touches the traffic between two machines, in either direction. */
  public boolean isSound(String one, String other) {
    return faults.stream()
        .noneMatch(
            fault ->
                (fault.from.contains(one) && fault.to.contains(other))
                    || (fault.from.contains(other) && fault.to.contains(one)));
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
        .filter(
            fault ->
                fault.loss < 1
                    && (fault.loss > 0
                        || fault.delayNanos > HARMLESS_DELAY
                        || fault.bytesPerSecond > 0))
        .anyMatch(fault -> fault.from.contains(from) && fault.to.contains(to));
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
