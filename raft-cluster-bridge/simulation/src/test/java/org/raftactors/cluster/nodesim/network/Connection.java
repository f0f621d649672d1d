package org.raftactors.cluster.nodesim.network;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.process.World;

/**
 * The messages from one process to one address, which arrive in order or not at all. During an
 * outage, a connection either drops its messages or keeps them for a while, as the buffers of TCP
 * and of Artery do. Messages that were kept reach whichever process has the address by then, unless
 * the sender has ended before that process began.
 *
 * <p>Messages wait in the sender's process while the bandwidth is used up, or while the receiver
 * does not read its sockets. The caller bounds that queue.
 *
 * <p>If the network {@linkplain Network#useTcp uses TCP}, the messages also wait for a {@link
 * Socket}, which keeps all of them while it retransmits, and loses them when it is reset.
 */
final class Connection {

  private static final long RETRY_NANOS = 200_000_000;

  /** A socket takes as much as the line sends in this time. */
  private static final long SOCKET_NANOS = 10_000_000;

  private static final long LEAST_BETWEEN_STALLS = 8_000_000_000L;

  private record Message(
      long sent, long due, String kind, int bytes, Consumer<Endpoint> delivery) {}

  private final Network network;
  private final World world;
  private final Endpoint from;
  private final Port port;
  private final Supplier<@Nullable Endpoint> receiver;
  private final long longestKept;
  private final Socket socket;
  private final Queue<Message> unsent = new ArrayDeque<>();
  private final Queue<Message> queue = new ArrayDeque<>();
  private long unsentBytes;
  private long busyUntil;

  /** The first unsent bytes, which have already had their turns on a {@link Cable}. */
  private long crossedBytes;

  private boolean hasLost;

  /** The start of the next stall on a full {@link Cable}, or 0 if none is planned. */
  private long nextStallAt;

  private long stalledUntil;

  /** The time for which messages are kept in the current outage, or -1 if there is no outage. */
  private long kept = -1;

  Connection(Endpoint from, Port port, long longestKept, Supplier<@Nullable Endpoint> receiver) {
    this.network = from.network();
    this.world = network.world();
    this.from = from;
    this.port = port;
    this.longestKept = longestKept;
    this.receiver = receiver;
    this.socket = new Socket(from, port, receiver);
  }

  /** Sends a heartbeat, and tells whether TCP lets it pass now. */
  boolean transmits() {
    return !network.usesTcp() || socket.transmits();
  }

  /** Tells whether the connection is established, but no packet of it arrives. */
  boolean isSilent() {
    return socket.isSilent();
  }

  Socket socket() {
    return socket;
  }

  /** Sends a message, whose delivery runs as a task of the receiving process. */
  void send(Consumer<Endpoint> delivery) {
    send("", 0, delivery);
  }

  /** Sends a message whose size counts against the bandwidth. */
  void send(String kind, int bytes, Consumer<Endpoint> delivery) {
    from.process().heap().handles(bytes);
    unsent.add(new Message(world.now(), 0, kind, bytes, delivery));
    unsentBytes += bytes;
    if (unsent.size() == 1) {
      fillTheSocket();
    }
  }

  /** Returns the number of messages that wait in the sender, also for the end of an outage. */
  int waitingMessages() {
    return unsent.size() + (kept < 0 ? 0 : queue.size());
  }

  /** Returns the size of these messages. */
  long waitingBytes() {
    return unsentBytes + (kept < 0 ? 0 : queue.stream().mapToLong(Message::bytes).sum());
  }

  /** Adds the size of these messages to the sums of their kinds. */
  void addWaiting(Map<String, Long> sums) {
    Stream.concat(unsent.stream(), kept < 0 ? Stream.empty() : queue.stream())
        .forEach(message -> sums.merge(message.kind, (long) message.bytes, Long::sum));
  }

  /** Returns the time for which the oldest unsent message has waited. */
  long backlogNanos() {
    return unsent.isEmpty() ? 0 : world.now() - unsent.element().sent;
  }

  /** Returns the time for which the connection has waited for a packet that a full queue drops. */
  long stalledNanos() {
    return world.now() < stalledUntil ? world.now() - stalledUntil + Cable.STALL_NANOS : 0;
  }

  /** Tells whether the network has dropped a message. */
  boolean hasLost() {
    return hasLost;
  }

  /** Drops the unsent messages. The connection must not be used again. */
  void close() {
    unsent.clear();
    unsentBytes = 0;
    crossedBytes = 0;
    if (socket.isStalled()) {
      socket.abort();
    }
  }

  private void fillTheSocket() {
    Endpoint to = receiver.get();
    while (!unsent.isEmpty()) {
      long wait =
          to != null && to.isFull(port) ? RETRY_NANOS : busyUntil - SOCKET_NANOS - world.now();
      if (wait <= 0 && to != null) {
        wait = takeATurn(to);
      }
      if (wait > 0) {
        world.after(wait, this::resume);
        return;
      }
      Message next = unsent.remove();
      unsentBytes -= next.bytes;
      crossedBytes = Math.max(0, crossedBytes - next.bytes);
      transmit(next, to);
    }
  }

  /** Returns the time to wait, or 0 if no narrow link holds up the first unsent message. */
  private long takeATurn(Endpoint to) {
    Cable cable = network.cable(from.machine(), to.machine(), port);
    if (cable == null || crossedBytes >= unsent.element().bytes) {
      return 0;
    }
    if (stalls(cable)) {
      world.count("connection stalled by a full queue");
      stalledUntil = world.now() + Cable.STALL_NANOS;
      return Cable.STALL_NANOS;
    }
    long bytes = Math.min(Cable.TURN_BYTES, unsentBytes - crossedBytes);
    crossedBytes += bytes;
    return cable.carry(bytes, world.now());
  }

  private boolean stalls(Cable cable) {
    long now = world.now();
    if (cable.queueNanos(now) == 0) {
      nextStallAt = 0;
    } else if (nextStallAt == 0) {
      nextStallAt = now + network.random().nextLong(LEAST_BETWEEN_STALLS, 3 * LEAST_BETWEEN_STALLS);
    } else if (now >= nextStallAt) {
      nextStallAt = 0;
      return true;
    }
    return false;
  }

  private void resume() {
    if (from.process().isRunning()) {
      fillTheSocket();
    } else if (from.process().isAlive()) {
      world.after(RETRY_NANOS, this::resume);
    }
  }

  private void transmit(Message message, @Nullable Endpoint to) {
    String machine = to == null ? "" : to.machine();
    busyUntil =
        Math.max(busyUntil, world.now())
            + network.timeToSend(from.machine(), machine, port, message.bytes);
    long delay = network.delay(from.machine(), machine, port);
    hasLost |= delay < 0;
    if (delay >= 0) {
      Cable cable = network.cable(from.machine(), machine, port);
      delay += cable == null ? 0 : cable.queueNanos(world.now());
      delay += busyUntil - world.now();
      delay += network.transmit(machine, message.bytes);
      queue.add(
          new Message(
              world.now(), world.now() + delay, message.kind, message.bytes, message.delivery));
      if (queue.size() == 1) {
        world.after(delay, this::pump);
      }
    }
  }

  private void pump() {
    Endpoint to = receiver.get();
    boolean transmits = transmits();
    dropUpTo(socket.lostAt());
    if (!transmits
        || to == null
        || from.hasEndedBefore(to)
        || network.isCut(from.machine(), to.machine(), port)) {
      waitOrDrop();
      return;
    }
    kept = -1;
    while (!queue.isEmpty() && queue.element().due <= world.now()) {
      Message next = queue.remove();
      to.receive(port, next.bytes, next.delivery);
    }
    if (!queue.isEmpty()) {
      world.after(queue.element().due - world.now(), this::pump);
    }
  }

  private void waitOrDrop() {
    if (kept < 0) {
      kept = network.random().nextBoolean() ? network.random().nextLong(longestKept) : 0;
    }
    if (!from.process().isAlive()) {
      dropUpTo(world.now());
    } else if (!socket.isStalled()) {
      dropUpTo(world.now() - kept);
    }
    if (!queue.isEmpty()) {
      world.after(RETRY_NANOS, this::pump);
    }
  }

  private void dropUpTo(long time) {
    while (!queue.isEmpty() && queue.element().sent <= time) {
      queue.remove();
      hasLost = true;
    }
  }
}
