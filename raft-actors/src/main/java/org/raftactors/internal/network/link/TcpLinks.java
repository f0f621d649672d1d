package org.raftactors.internal.network.link;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.network.remoting.Congestion;
import org.raftactors.internal.support.codec.ClientFrame;
import org.raftactors.internal.support.codec.LinkAddress;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.loop.Loops;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Threads;
import org.raftactors.internal.support.security.NodeTls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Links over TCP: listens for those of others, and makes its own. The loops of the node's
 * dispatcher read the incoming links. Without such loops, it starts one loop for all of them.
 */
final class TcpLinks implements ReplicaLinks, LinkLoop.Acceptor, AutoCloseable {

  private record Attachment(long group, ReplicaId replica) {}

  private static final Logger logger = LoggerFactory.getLogger(TcpLinks.class);
  private static final ThrottledLog throttled = new ThrottledLog(logger);

  /** Runs of other actor systems that are remembered: far more than a cluster has nodes. */
  private static final int MAX_LINKS = 10_000;

  private final LinkAddress address;
  private final LinkSettings settings;
  private final LongFrames longFrames;
  private final LinkLoop loop;
  private final Congestion congestion = Congestion.of(ProcessEnvironment.real());
  private final Map<Attachment, ActorRef<RaftPartition.Command>> replicas =
      new ConcurrentHashMap<>();
  private final Map<LinkAddress, OutboundLink> links = new ConcurrentHashMap<>();
  private final Map<LinkAddress, OutboundLink> clientLinks = new ConcurrentHashMap<>();
  private volatile Consumer<ClientFrame> clients = frame -> {};
  private final Set<InboundLink> inbound = ConcurrentHashMap.newKeySet();
  private final Supplier<@Nullable Loops> offeredLoops;

  // Guarded by this object.
  private @Nullable Loops ownLoop;
  private boolean closed;

  /**
   * Listens, and reads the incoming links with a loop of its own and without a plan of the heap.
   */
  TcpLinks(String host, LinkSettings settings, @Nullable NodeTls tls, Executor blocking)
      throws IOException {
    this(host, settings, tls, blocking, HeapShare.of(Long.MAX_VALUE), () -> null);
  }

  /**
   * Listens.
   *
   * @param host that others reach
   * @param settings of the links
   * @param tls null for plain text
   * @param blocking runs what may block
   * @param heap for the long frames that are arriving
   * @param offeredLoops returns the loops that are to read a new incoming link, or null
   * @throws IOException if it cannot listen
   */
  TcpLinks(
      String host,
      LinkSettings settings,
      @Nullable NodeTls tls,
      Executor blocking,
      HeapShare heap,
      Supplier<@Nullable Loops> offeredLoops)
      throws IOException {
    this.offeredLoops = offeredLoops;
    this.settings = settings;
    this.longFrames = new LongFrames(heap, settings.timeout());
    ServerSocketChannel server = ServerSocketChannel.open();
    try {
      bind(server, settings);
      int port = ((InetSocketAddress) server.getLocalAddress()).getPort();
      SecureRandom random = new SecureRandom();
      this.address = new LinkAddress(host, port, random.nextLong(), random.nextLong());
      this.loop = new LinkLoop(server, this, settings, tls, blocking);
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
    Threads.daemon("raft-links-" + address.port(), loop).start();
  }

  /** A client without a replica may share the host and the settings of a node or another client. */
  private static void bind(ServerSocketChannel server, LinkSettings settings) throws IOException {
    try {
      server.bind(new InetSocketAddress(settings.bindHost(), settings.port()));
    } catch (BindException e) {
      server.bind(new InetSocketAddress(settings.bindHost(), 0));
      logger.warn(
          "raft-actors.replication-link.port = {} cannot be used ({}), so links use {}. If a"
              + " firewall blocks that port, give each process of this host a port of its own",
          settings.port(),
          e.getMessage(),
          server.getLocalAddress());
    }
  }

  @Override
  public LinkAddress address() {
    return address;
  }

  @Override
  public Link to(LinkAddress other) {
    return find(links, false, other);
  }

  @Override
  public @Nullable Carrier carrier(LinkAddress other, String node) {
    return find(clientLinks, true, other).carrier(node);
  }

  @Override
  public void receiveClientFrames(Consumer<ClientFrame> receiver) {
    clients = receiver;
  }

  private OutboundLink find(
      Map<LinkAddress, OutboundLink> links, boolean forClients, LinkAddress other) {
    OutboundLink known = links.get(other);
    if (known != null) {
      return known;
    }
    if (links.size() >= MAX_LINKS) {
      links.values().removeIf(link -> !link.isOpen());
    }
    return links.computeIfAbsent(
        other, to -> new OutboundLink(forClients, to, loop, settings, congestion));
  }

  @Override
  public void attach(long group, ReplicaId replica, ActorRef<RaftPartition.Command> actor) {
    replicas.put(new Attachment(group, replica), actor);
  }

  @Override
  public void detach(long group, ReplicaId replica, ActorRef<RaftPartition.Command> actor) {
    replicas.remove(new Attachment(group, replica), actor);
  }

  @Override
  public boolean isWelcome(byte[] greeting) {
    return LinkGreeting.isFor(address, greeting);
  }

  @Override
  public synchronized void accepted(Wire wire) {
    InboundLink link;
    try {
      link =
          new InboundLink(
              wire,
              settings.timeout(),
              settings.maxFrameBytes(),
              longFrames,
              this::deliver,
              frame -> clients.accept(frame),
              inbound::remove);
    } catch (OutOfMemoryError e) { // The application may have taken all direct memory.
      LinkLoop.closeQuietly(wire.channel());
      throttled.warn("no memory for the buffer of a replication link", e);
      return;
    }
    if (inbound.size() >= MAX_INBOUND) {
      link.close();
      throttled.warn("a replication link is refused, because {} are open already", MAX_INBOUND);
      return;
    }
    inbound.add(link);
    try {
      if (closed) {
        link.close();
      } else {
        link.start(readingLoops());
      }
    } catch (IOException | OutOfMemoryError e) { // The process may have no further thread.
      link.close();
      throttled.warn("no loop can read a replication link", e);
    }
  }

  private Loops readingLoops() throws IOException {
    Loops offered = offeredLoops.get();
    if (offered != null) {
      return offered;
    }
    if (ownLoop == null) {
      ownLoop = new Loops(1, body -> Threads.daemon("raft-links-in-" + address.port(), body));
    }
    return ownLoop;
  }

  private void deliver(PeerMessage message) {
    @Nullable ActorRef<RaftPartition.Command> replica =
        replicas.get(new Attachment(message.group(), message.to()));
    if (replica != null) {
      replica.tell(message);
    } else {
      logger.debug("a message for replica {}, which is not here now", message.to());
    }
  }

  /** Tells whether a link is open; for tests. */
  boolean isOpen(LinkAddress other) {
    OutboundLink link = links.get(other);
    return link != null && link.isOpen();
  }

  @Override
  public synchronized void close() {
    closed = true;
    loop.stop();
    if (ownLoop != null) {
      ownLoop.stop();
    }
    closeInbound();
  }

  void closeInbound() {
    inbound.forEach(InboundLink::close);
  }
}
