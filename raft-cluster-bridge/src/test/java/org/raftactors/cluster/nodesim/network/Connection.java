package org.raftactors.cluster.nodesim.network;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.process.World;

/**
 * The messages from one process to one address, which arrive in order or not at all. During an
 * outage, a connection either drops its messages or keeps them for a while, as the buffers of TCP
 * and of Artery do. Messages that were kept reach whichever process has the address by then.
 */
final class Connection {

  private static final long RETRY_NANOS = 200_000_000;

  private record Message(long sent, long due, Consumer<Endpoint> delivery) {}

  private final Network network;
  private final World world;
  private final Endpoint from;
  private final Port port;
  private final Supplier<@Nullable Endpoint> receiver;
  private final long longestKept;
  private final Queue<Message> queue = new ArrayDeque<>();

  /** The time for which messages are kept in the current outage, or -1 if there is no outage. */
  private long kept = -1;

  Connection(Endpoint from, Port port, long longestKept, Supplier<@Nullable Endpoint> receiver) {
    this.network = from.network();
    this.world = network.world();
    this.from = from;
    this.port = port;
    this.longestKept = longestKept;
    this.receiver = receiver;
  }

  /** Sends a message, whose delivery runs as a task of the receiving process. */
  void send(Consumer<Endpoint> delivery) {
    send(0, delivery);
  }

  /** Sends a message whose size counts if the receiver's bandwidth is limited. */
  void send(int bytes, Consumer<Endpoint> delivery) {
    Endpoint to = receiver.get();
    long delay = network.delay(from.machine(), to == null ? "" : to.machine(), port);
    if (delay >= 0) {
      delay += to == null ? 0 : network.transmit(to.machine(), bytes);
      queue.add(new Message(world.now(), world.now() + delay, delivery));
      if (queue.size() == 1) {
        world.after(delay, this::pump);
      }
    }
  }

  private void pump() {
    Endpoint to = receiver.get();
    if (to == null || network.isCut(from.machine(), to.machine(), port)) {
      waitOrDrop();
      return;
    }
    kept = -1;
    while (!queue.isEmpty() && queue.element().due <= world.now()) {
      to.receive(port, queue.remove().delivery);
    }
    if (!queue.isEmpty()) {
      world.after(queue.element().due - world.now(), this::pump);
    }
  }

  private void waitOrDrop() {
    if (kept < 0) {
      kept = network.random().nextBoolean() ? network.random().nextLong(longestKept) : 0;
    }
    long oldest = from.process().isAlive() ? world.now() - kept : world.now();
    while (!queue.isEmpty() && queue.element().sent <= oldest) {
      queue.remove();
    }
    if (!queue.isEmpty()) {
      world.after(RETRY_NANOS, this::pump);
    }
  }
}
