package org.raftactors.cluster.nodesim.network;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.internal.support.process.RemotingSockets;
import org.raftactors.internal.support.util.BackOff;
import org.raftactors.testkit.internal.actors.EventLoop;

/**
 * The model of TCP below one {@link Connection}, with the defaults of Linux. It only decides when
 * messages can pass.
 *
 * <p>A packet without an answer is sent again after 200 ms, and this wait doubles up to 120 s.
 * Nothing passes between two retransmissions, even if the network has been repaired. After 15
 * retransmissions, or about a quarter of an hour, the socket is closed. An attempt to connect
 * repeats its first packet after 1, 3 and 7 s and so on, until Artery's time-out ends it. Artery
 * then pauses before the next attempt.
 *
 * <p>A socket gets no answer at all once a firewall has forgotten it. The same holds if its peer's
 * machine has vanished, until that machine is back and refuses the next retransmission. Half of the
 * machines have a firewall of their own, and never send that refusal.
 */
final class Socket {

  private static final long SECOND = 1_000_000_000L;
  private static final BackOff RETRANSMISSIONS =
      BackOff.of(Duration.ofMillis(200), Duration.ofMinutes(2));
  private static final int MOST_RETRANSMISSIONS = 15;

  private final Network network;
  private final World world;
  private final Endpoint from;
  private final Port port;
  private final Supplier<@Nullable Endpoint> receiver;

  /** The process that was last found at the address. */
  private @Nullable Endpoint peer;

  /** Counts the attempts to connect. */
  private int attempts;

  private boolean isConnecting;
  private boolean isEstablished;
  private long establishedAt;
  private long lostAt = Long.MIN_VALUE;
  private EventLoop.@Nullable Timer wait;

  Socket(Endpoint from, Port port, Supplier<@Nullable Endpoint> receiver) {
    this.network = from.network();
    this.world = network.world();
    this.from = from;
    this.port = port;
    this.receiver = receiver;
  }

  /** Sends a packet unless the socket waits, and tells whether that packet is acknowledged. */
  boolean transmits() {
    if (wait == null && isEstablished) {
      transmit(RETRANSMISSIONS, 0);
    } else if (wait == null) {
      attempts++;
      connect(0);
    }
    return wait == null && isEstablished;
  }

  /** Tells whether the socket holds its messages until a retransmission is acknowledged. */
  boolean isStalled() {
    return isEstablished && wait != null;
  }

  /** Returns the time at which the socket last lost the messages that it held. */
  long lostAt() {
    return lostAt;
  }

  /** Ends the connection, or the attempt to connect. */
  void abort() {
    if (isEstablished || isConnecting) {
      lostAt = isEstablished ? world.now() : lostAt;
      isEstablished = false;
      isConnecting = false;
      after(from.restartPause(), () -> {});
    }
  }

  /** Returns the present connection or attempt as the product sees it, if there is one. */
  List<RemotingSockets.Socket> find() {
    return isEstablished || isConnecting
        ? List.of(new Found(this, attempts, isEstablished))
        : List.of();
  }

  /** A find stays equal to an earlier find when its attempt succeeds. */
  private record Found(Socket socket, int attempt, boolean isEstablished)
      implements RemotingSockets.Socket {

    @Override
    public void reset() {
      if (attempt == socket.attempts) {
        socket.world.count(isEstablished ? "socket reset" : "attempt to connect ended");
        socket.abort();
      }
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Found found && found.socket == socket && found.attempt == attempt;
    }

    @Override
    public int hashCode() {
      return attempt;
    }
  }

  /** Tells whether the packets of the established connection reach nobody who answers them. */
  boolean isSilent() {
    return isEstablished
        && (isCut()
            || network.hasForgotten(from.machine(), peer.machine(), establishedAt)
            || (peer.hasVanished()
                && (network.at(peer.address()) == null || peer.ignoresOldConnections())));
  }

  private boolean isCut() {
    return network.isCut(from.machine(), peer.machine(), port);
  }

  private void transmit(BackOff backOff, int retransmissions) {
    if (isSilent() && retransmissions <= MOST_RETRANSMISSIONS) {
      after(backOff.pause(), () -> transmit(backOff.doubled(), retransmissions + 1));
    } else if (isSilent() || !peer.process().isAlive()) {
      abort();
    }
  }

  private void connect(long triedFor) {
    Endpoint to = receiver.get();
    peer = to == null ? peer : to;
    isConnecting = peer != null && (isCut() || (to == null && peer.hasVanished()));
    if (isConnecting) {
      long next = 2 * triedFor + SECOND;
      if (next < from.connectionTimeout()) {
        after(next - triedFor, () -> connect(next));
      } else {
        after(from.connectionTimeout() - triedFor, this::abort);
      }
    } else if (to != null) {
      isEstablished = true;
      establishedAt = world.now();
      to.process().onEnd(() -> closedBy(to));
    }
  }

  private void closedBy(Endpoint ended) {
    if (peer == ended && wait == null && !isSilent() && !ended.hasVanished()) {
      isEstablished = false;
    }
  }

  private void after(long nanos, Runnable step) {
    if (wait != null) {
      wait.cancel();
    }
    wait =
        world.after(
            nanos,
            () -> {
              if (from.process().isAlive()) {
                wait = null;
                step.run();
              }
            });
  }
}
