package org.raftactors.internal.support.pekko;

import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.ReceiveTimeout;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpConnection;
import org.apache.pekko.io.TcpMessage;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.RemotingSockets;
import org.raftactors.internal.support.util.Keepalive;
import org.slf4j.LoggerFactory;

/**
 * The sockets of Artery, with and without TLS. Pekko has no call for them. So the actors of its TCP
 * connections are found by their path, and told apart by the request that made them. Neither is a
 * promise of Pekko: {@code SilentConnectionsTest} fails if a version changes them.
 *
 * <p>Artery takes a reset for a fault of the network. It restarts only the innermost part of the
 * stream, which for the control stream has no limit of restarts, and lies behind the stage that
 * keeps system messages until they are confirmed. So no system message is lost, and nobody is
 * quarantined. A message stream counts a failure towards {@code outbound-max-restarts} only after
 * four in a row that each came within {@code outbound-restart-backoff} of a restart.
 */
public final class ArterySockets implements RemotingSockets {

  private static final String BIND_PORT = "pekko.remote.artery.bind.port";

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(ArterySockets.class));

  /** An actor of a connection. Its fields are read without a lock, and may be a moment old. */
  private record Found(ActorRefWithCell ref, TcpConnection connection) {}

  /** Looked up at the first use, where an error of another version of Pekko is caught. */
  private static final class Writes {
    private static final @Nullable Field PENDING =
        Stream.of(TcpConnection.class.getDeclaredFields())
            .filter(field -> field.getName().endsWith("pendingWrite") && field.trySetAccessible())
            .findFirst()
            .orElse(null);
  }

  private static final class Outgoing implements Socket {
    private final ActorRef actor;
    private final boolean isEstablished;

    /** The write for which the socket has no room, if there is one. */
    private final @Nullable Object waiting;

    Outgoing(Found found) throws IllegalAccessException {
      TcpConnection connection = found.connection();
      this.actor = found.ref();
      this.isEstablished = connection.channel().isConnected();
      this.waiting =
          Writes.PENDING != null && connection.writePending()
              ? Writes.PENDING.get(connection)
              : null;
    }

    @Override
    public boolean isEstablished() {
      return isEstablished;
    }

    @Override
    public boolean hasDrainedSince(Socket earlier) {
      return earlier instanceof Outgoing before
          && before.waiting != null
          && !before.waiting.equals(waiting);
    }

    /** An attempt ignores an abort, and ends in order only when its time is over. */
    @Override
    public void reset() {
      actor.tell(
          isEstablished ? TcpMessage.abort() : ReceiveTimeout.getInstance(), ActorRef.noSender());
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Outgoing socket && socket.actor.equals(actor);
    }

    @Override
    public int hashCode() {
      return actor.hashCode();
    }
  }

  @Override
  public boolean areUsedBy(ClassicActorSystemProvider system) {
    return own(system).hasGlobalScope() && !selectors(system).isEmpty();
  }

  /** Leaves out an attempt that still looks its host name up, which may rightly take long. */
  @Override
  public Map<Address, List<Socket>> find(
      ClassicActorSystemProvider system, Set<Address> addresses) {
    Map<InetSocketAddress, Address> wanted = new HashMap<>();
    for (Address address : addresses) {
      String host = address.getHost().orElse("");
      wanted.put(InetSocketAddress.createUnresolved(host, address.getPort().orElse(0)), address);
    }
    Map<Address, List<Socket>> sockets = new HashMap<>();
    try {
      for (Found found : connections(system)) {
        Address address = wanted.get(target(found.ref()));
        SocketChannel channel = found.connection().channel();
        if (address != null && (channel.isConnectionPending() || channel.isConnected())) {
          sockets.computeIfAbsent(address, any -> new ArrayList<>()).add(new Outgoing(found));
        }
      }
    } catch (IllegalAccessException | LinkageError otherVersion) { // The error would end the JVM.
      warn(otherVersion);
    }
    return sockets;
  }

  @Override
  public void checkIncoming(ClassicActorSystemProvider system) {
    var config = system.classicSystem().settings().config();
    int port =
        config.getString(BIND_PORT).isEmpty()
            ? own(system).getPort().orElse(0)
            : config.getInt(BIND_PORT);
    try {
      for (Found found : connections(system)) {
        SocketChannel channel = found.connection().channel();
        if (channel.socket().getLocalPort() == port) {
          keepAlive(channel);
        }
      }
    } catch (LinkageError otherVersion) {
      warn(otherVersion);
    }
  }

  private static void keepAlive(SocketChannel channel) {
    try {
      if (!channel.getOption(StandardSocketOptions.SO_KEEPALIVE)) {
        Keepalive.enable(channel);
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(ArterySockets.class).debug("a connection was closed meanwhile", e);
    }
  }

  private void warn(Throwable otherVersion) {
    log.warn("silent connections of remoting stay open with this version of Pekko", otherVersion);
  }

  private static Address own(ClassicActorSystemProvider system) {
    return ((ExtendedActorSystem) system.classicSystem()).provider().getDefaultAddress();
  }

  private static @Nullable InetSocketAddress target(ActorRefWithCell connection) {
    var request = connection.underlying().props().args().find(Tcp.Connect.class::isInstance);
    return request.isDefined() ? ((Tcp.Connect) request.get()).remoteAddress() : null;
  }

  private static List<Found> connections(ClassicActorSystemProvider system) {
    List<Found> found = new ArrayList<>();
    for (ActorRefWithCell selector : selectors(system)) {
      for (ActorRefWithCell child : children(selector)) {
        if (child.underlying() instanceof ActorCell cell
            && cell.actor() instanceof TcpConnection connection) {
          found.add(new Found(child, connection));
        }
      }
    }
    return found;
  }

  private static List<ActorRefWithCell> selectors(ClassicActorSystemProvider system) {
    ActorRef guardian = ((ExtendedActorSystem) system.classicSystem()).systemGuardian();
    return guardian instanceof ActorRefWithCell root
            && root.getSingleChild("IO-TCP") instanceof ActorRefWithCell manager
            && manager.getSingleChild("selectors") instanceof ActorRefWithCell pool
        ? children(pool)
        : List.of();
  }

  private static List<ActorRefWithCell> children(ActorRefWithCell parent) {
    List<ActorRefWithCell> children = new ArrayList<>();
    for (var each = parent.children().iterator(); each.hasNext(); ) {
      if (each.next() instanceof ActorRefWithCell child) {
        children.add(child);
      }
    }
    return children;
  }
}
