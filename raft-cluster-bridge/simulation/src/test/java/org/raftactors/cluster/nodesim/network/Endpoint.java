package org.raftactors.cluster.nodesim.network;

import com.typesafe.config.Config;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelectionMessage;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.EmptyLocalActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.process.Remoting;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.internal.commands.stream.FollowLog;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.process.RemotingSockets;

/**
 * The model of Artery in one process. It sends the bytes that the real serializers produce, and has
 * Artery's limits on the size of a message and on the length of a queue, and its rules for
 * quarantined processes.
 */
public final class Endpoint implements Remoting {

  /** Artery keeps messages until its handshake times out. */
  private static final long HANDSHAKE_TIMEOUT = 20_000_000_000L;

  @SuppressWarnings("ArrayRecordComponent") // Envelopes are never compared.
  private record Envelope(
      Endpoint from,
      String recipient,
      @Nullable String sender,
      int serializer,
      String manifest,
      byte[] bytes) {}

  /** The virtual time of a quarantine, and the nanoseconds without a message before it. */
  public record Quarantine(long at, long silence) {}

  private final Network network;
  private final World world;
  private final SimulatedProcess process;
  private final String machine;
  private final UniqueAddress self;
  private final SimulatedLinks links;
  private final long begunAt;
  private final Map<Address, Connection> connections = new HashMap<>();
  private final Map<String, ActorRef> recipients = new HashMap<>();
  private final Map<Port, Queue<Consumer<Endpoint>>> inboxes = new EnumMap<>(Port.class);

  private final Map<Port, Long> unreadBytes = new EnumMap<>(Port.class);

  /** The process that was last heard at each address. */
  private final Map<Address, UniqueAddress> known = new HashMap<>();

  /** The processes with which Pekko Cluster has exchanged messages, which its model omits. */
  private final Set<UniqueAddress> met = new HashSet<>();

  /** The quarantined processes, and whether each process is told of its quarantine. */
  private final Map<UniqueAddress, Boolean> quarantined = new HashMap<>();

  private final Map<UniqueAddress, Long> heardAt = new HashMap<>();
  private final Map<UniqueAddress, Quarantine> quarantines = new HashMap<>();

  /** The machines on which a process has quarantined this one, other than for an orderly leave. */
  private final Set<String> shutOutBy = new HashSet<>();

  private @Nullable ExtendedActorSystem system;
  private @Nullable Serialization serialization;
  private final List<Runnable> queued = new ArrayList<>();
  private Predicate<Object> isQueued = message -> false;
  private long endedAt = Long.MAX_VALUE;
  private long frameBytes;
  private int longestQueue;
  private long connectionTimeout;
  private long restartPause;
  private boolean hasVanished;
  private boolean ignoresOldConnections;

  Endpoint(Network network, SimulatedProcess process, String machine, Address address) {
    this.network = network;
    this.world = network.world();
    this.process = process;
    this.machine = machine;
    this.self = new UniqueAddress(address, process.random().nextLong());
    this.links = new SimulatedLinks(this);
    this.begunAt = world.now();
    process.onEnd(() -> endedAt = world.now());
    if (network.usesTcp()) {
      process.shared(RemotingSockets.class, () -> new SimulatedSockets(this));
    }
  }

  /** Names the actor system that has been started with this endpoint. */
  public void serve(ActorSystem<?> started) {
    system = (ExtendedActorSystem) started.classicSystem();
    serialization = SerializationExtension.get(system);
    Config artery = system.settings().config().getConfig("pekko.remote.artery.advanced");
    frameBytes = artery.getBytes("maximum-frame-size");
    longestQueue = artery.getInt("outbound-message-queue-size");
    connectionTimeout = artery.getDuration("tcp.connection-timeout").toNanos();
    restartPause = artery.getDuration("outbound-restart-backoff").toNanos();
  }

  List<RemotingSockets.Socket> socketsTo(Address address) {
    Connection connection = connections.get(address);
    return connection == null ? List.of() : connection.socket().find();
  }

  /** Lets this process end without closing its sockets, as it does in a power cut. */
  public void vanish() {
    hasVanished |= process.isAlive();
    if (process.isAlive() && network.usesTcp()) {
      ignoresOldConnections = network.random().nextBoolean();
      network.vanished(address());
    }
  }

  boolean hasVanished() {
    return hasVanished;
  }

  /** Tells whether the machine, once it is back, drops the packets for this process silently. */
  boolean ignoresOldConnections() {
    return ignoresOldConnections;
  }

  long connectionTimeout() {
    return connectionTimeout;
  }

  /** Returns the time between the end of a connection and the next attempt to connect. */
  long restartPause() {
    return restartPause;
  }

  /** Sends a heartbeat of Pekko Cluster, and tells whether TCP lets it pass now. */
  boolean transmitsTo(Endpoint other) {
    return other == this || connection(other.address()).transmits();
  }

  @Override
  public Address address() {
    return self.address();
  }

  /** Returns the number that tells this process from other processes at the same address. */
  public long uid() {
    return self.uid();
  }

  public SimulatedProcess process() {
    return process;
  }

  public String machine() {
    return machine;
  }

  public SimulatedLinks links() {
    return links;
  }

  public Network network() {
    return network;
  }

  /** Tells whether the actor system has started. */
  public boolean isServed() {
    return system != null;
  }

  /** Returns the size of the messages that wait in the queues of remoting, by their kinds. */
  public Map<String, Long> waitingBytes() {
    Map<String, Long> sums = new TreeMap<>();
    connections.values().forEach(connection -> connection.addWaiting(sums));
    return sums;
  }

  public ExtendedActorSystem system() {
    return Objects.requireNonNull(system);
  }

  /**
   * Takes no more messages from a process, and sends none to its address until another process
   * speaks from there.
   *
   * @param harmless true if the process has left in order, and need not be told
   */
  public void quarantine(Address address, long uid, boolean harmless) {
    UniqueAddress other = new UniqueAddress(address, uid);
    boolean isCurrent = known.getOrDefault(address, other).equals(other);
    if (isCurrent && quarantined.putIfAbsent(other, !harmless) == null) {
      known.put(address, other);
      long now = world.now();
      quarantines.put(other, new Quarantine(now, now - heardAt.getOrDefault(other, begunAt)));
      if (!harmless) {
        system().eventStream().publish(new QuarantinedEvent(other));
        Endpoint target = network.at(address);
        if (target != null && target.self.equals(other)) {
          target.shutOutBy.add(machine);
        }
      }
    }
  }

  /** Notes that Pekko Cluster has had an answer from another process. */
  void meet(Endpoint other) {
    met.add(other.self);
    other.met.add(self);
  }

  /** Artery ignores the quarantine of a process with which it has never completed a handshake. */
  void quarantineIfMet(Address address, long uid, boolean harmless) {
    UniqueAddress other = new UniqueAddress(address, uid);
    if (met.contains(other) || heardAt.containsKey(other)) {
      quarantine(address, uid, harmless);
    }
  }

  public Optional<Quarantine> quarantineOf(Endpoint other) {
    return Optional.ofNullable(quarantines.get(other.self));
  }

  /** Tells whether a process of a machine has quarantined this one. It may have ended since. */
  public boolean wasShutOutBy(String otherMachine) {
    return shutOutBy.contains(otherMachine);
  }

  public boolean hasQuarantined(Endpoint other) {
    return quarantined.containsKey(other.self);
  }

  /**
   * Keeps some further messages of remoting, and returns the code that sends them. Artery does so
   * while it cannot connect, and serializes a message only when that leaves its queue.
   */
  public Runnable queueMessages(Predicate<Object> which) {
    isQueued = which;
    return () -> {
      isQueued = message -> false;
      queued.forEach(process::execute);
      queued.clear();
    };
  }

  @Override
  public void send(ActorPath recipient, Object message, @Nullable ActorRef sender) {
    if (isQueued.test(message)) {
      queued.add(() -> send(recipient, message, sender));
      return;
    }
    Address address = recipient.address();
    if (message instanceof ActorSelectionMessage) {
      // Artery connects for a selection even if it has quarantined the last process there.
      connection(address).send(to -> to.connection(address()).send(me -> me.hear(to)));
    } else if (!quarantined.isEmpty() && quarantined.containsKey(known.get(address))) {
      return;
    }
    Envelope envelope = serialize(recipient, message, sender);
    if (envelope == null) {
      return;
    }
    // A stream names its stage actor, whose uid Pekko draws without asking the provider.
    world.trace().mix(message instanceof FollowLog ? 0 : hashInAnyOrder(envelope.bytes));
    if (world.trace().isDetailed()) {
      world.trace().remark(process.name(), "-> " + recipient + " " + message);
    }
    Connection connection = connection(address);
    if (connection.waitingMessages() < longestQueue) {
      connection.send(
          kindOf(message),
          envelope.bytes.length - unrepeatableBytesIn(message),
          network.watched(message, to -> to.deliver(envelope)));
    } else {
      world.count("message dropped by a full queue of remoting");
    }
  }

  /**
   * Returns the length of a stage actor's path, which must not delay its message. That path has a
   * random uid, and a number that counts all materializers of the JVM.
   */
  private static int unrepeatableBytesIn(Object message) {
    return message instanceof FollowLog follow
        ? follow.replyTo().path().toSerializationFormat().length()
        : 0;
  }

  /**
   * Jackson writes derived properties, such as those of {@code MappedPartition}, in the order of
   * reflection, which depends on what else the JVM has loaded. No receiver reads them.
   */
  private static long hashInAnyOrder(byte[] bytes) {
    long hash = bytes.length;
    for (byte each : bytes) {
      long spread = (each + 257) * 0x9e3779b97f4a7c15L;
      hash += spread ^ (spread >>> 29);
    }
    return hash;
  }

  private static String kindOf(Object message) {
    return (message instanceof PeerMessage peer ? peer.message() : message)
        .getClass()
        .getSimpleName();
  }

  private Connection connection(Address address) {
    return connections.computeIfAbsent(
        address,
        to -> new Connection(this, Port.REMOTING, HANDSHAKE_TIMEOUT, () -> network.at(to)));
  }

  private @Nullable Envelope serialize(ActorPath to, Object message, @Nullable ActorRef sender) {
    try {
      Serializer serializer = serialization.findSerializerFor(message);
      byte[] bytes = serialization.serialize(message).get();
      if (bytes.length > frameBytes) {
        throw new IllegalArgumentException(bytes.length + " bytes do not fit into a frame");
      }
      return new Envelope(
          this,
          to.toSerializationFormat(),
          sender == null ? null : sender.path().toSerializationFormatWithAddress(address()),
          serializer.identifier(),
          Serializers.manifestFor(serializer, message),
          bytes);
    } catch (Exception e) { // Scala throws checked exceptions without declaring them.
      world.fail("messages", process + " cannot send " + message.getClass() + ": " + e);
      return null;
    }
  }

  private void hear(Endpoint from) {
    known.put(from.address(), from.self);
    heardAt.put(from.self, world.now());
  }

  private void deliver(Envelope envelope) {
    Endpoint from = envelope.from;
    Boolean isTold = quarantined.isEmpty() ? null : quarantined.get(from.self);
    if (isTold != null) {
      if (isTold) {
        connection(from.address()).send(to -> to.toldOfQuarantine(from, self));
      }
      return;
    }
    hear(from);
    Object message;
    try {
      message =
          serialization.deserialize(envelope.bytes, envelope.serializer, envelope.manifest).get();
    } catch (Exception e) {
      world.fail("messages", process + " cannot read " + envelope.manifest + ": " + e);
      return;
    }
    ActorRef sender =
        envelope.sender == null ? null : system().provider().resolveActorRef(envelope.sender);
    recipient(envelope.recipient).tell(message, sender);
  }

  /** Like Artery, keeps sending to the actor that a path has led to, even after it has stopped. */
  private ActorRef recipient(String path) {
    ActorRef recipient = recipients.get(path);
    if (recipient == null) {
      recipient = system().provider().resolveActorRef(path);
      if (!(recipient instanceof EmptyLocalActorRef) && path.indexOf('$') < 0) {
        recipients.put(path, recipient);
      }
    }
    return recipient;
  }

  private void toldOfQuarantine(Endpoint meant, UniqueAddress by) {
    // Artery drops all messages of a process that it has quarantined, including this notice.
    if (meant == this && !quarantined.containsKey(by)) {
      system().eventStream().publish(new ThisActorSystemQuarantinedEvent(self, by));
    }
  }

  /** Two processes that never existed at the same time have had no connection. */
  boolean hasEndedBefore(Endpoint other) {
    return endedAt < other.begunAt;
  }

  /** Tells whether this process stands still, and the sockets of a port take no more. */
  boolean isFull(Port port) {
    return !process.isRunning() && unreadBytes.getOrDefault(port, 0L) >= network.socketBytes();
  }

  /** Queues a delivery. One task of this process takes the deliveries of a port in their order. */
  void receive(Port port, int bytes, Consumer<Endpoint> delivery) {
    unreadBytes.merge(port, (long) bytes, Long::sum);
    Queue<Consumer<Endpoint>> inbox = inboxes.computeIfAbsent(port, each -> new ArrayDeque<>());
    inbox.add(delivery);
    process.receives();
    if (inbox.size() == 1) {
      process.execute(
          () -> {
            while (!inbox.isEmpty()) {
              Consumer<Endpoint> next = inbox.remove();
              if (system != null) {
                next.accept(this);
              }
            }
            process.heap().handles(unreadBytes.put(port, 0L));
          });
    }
  }
}
