package org.raftactors.cluster.nodesim.network;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.network.remoting.Congestion;
import org.raftactors.internal.support.codec.ClientFrame;
import org.raftactors.internal.support.codec.LinkAddress;
import org.raftactors.internal.support.codec.PeerFrames;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.BackOff;

/**
 * The model of the replication links of one process. A link opens shortly after its first use, and
 * closes when its peer has ended or has not answered for the time-out of the real links. Their
 * pings wait in the same queue as the messages, so a backlog makes a link doubtful, but does not
 * close it. A connection for clients also closes when the network has dropped one of its frames,
 * since TCP loses nothing otherwise. The end of a process makes the links to it lost at once,
 * unless its machine has lost power or is cut off. If the network uses TCP, a link whose socket is
 * silent closes like any other silent link, and the pause between two attempts to open it doubles
 * as that of the real links does.
 */
public final class SimulatedLinks implements ReplicaLinks {

  private static final long TIMEOUT = 2_000_000_000L;
  private static final long DOUBTFUL_AFTER = TIMEOUT / 4;
  private static final BackOff RECONNECT_PAUSES = BackOff.of(1_000_000_000L, 4_000_000_000L);

  private static final long CLOSE_ARRIVES_AFTER = 200_000;
  private static final long REOPENS_AFTER = 5_000_000;
  private static final long PROMPT_BYTES = 256 << 10;

  /** Begins the names of the counters of client links. */
  public static final String CLIENT_FRAMES = "client link: ";

  private static final Map<String, String> KINDS =
      Map.of("b", "write", "h", "exactly-once write", "r", "read");

  /** The least value of {@code max-pending-bytes}, beyond which a real link would drop frames. */
  private static final long MOST_CLIENT_BYTES = 1 << 20;

  private record Attachment(long group, ReplicaId replica) {}

  private final class SimulatedLink implements Link {
    private final LinkAddress to;
    private final Address remotingAddress;
    private @Nullable Connection open;
    private long notBefore;
    private BackOff pauses = RECONNECT_PAUSES;
    private long lostUntil;
    private final Set<Runnable> lossListeners = new LinkedHashSet<>();
    private long silentSince = -1;
    private long remotingHeardAt = NEVER;
    private long remotingAskedAt = NEVER;

    private SimulatedLink(LinkAddress to) {
      this.to = to;
      Address own = endpoint.address();
      this.remotingAddress = new Address(own.protocol(), own.system(), to.host(), to.port());
    }

    private @Nullable Endpoint peer() {
      Endpoint found = endpoint.network().at(remotingAddress);
      return found != null && found.links().address.equals(to) ? found : null;
    }

    private boolean isOpen() {
      Endpoint peer = peer();
      boolean transmits = open == null || open.transmits();
      if (transmits && peer != null && endpoint.network().answers(endpoint, peer, Port.LINKS)) {
        silentSince = -1;
      } else if (silentSince < 0) {
        silentSince = world.now();
      }
      if (open != null && (peer == null || isOverdue(open))) {
        if (peer != null && endpoint.network().isUncut(endpoint.machine(), peer.machine())) {
          world.count("link given up");
        }
        open.close();
        open = null;
        backOff(0);
      } else if (open == null && world.now() >= notBefore) {
        notBefore = world.now() + RECONNECT_PAUSES.first();
        if (silentSince < 0) {
          open = new Connection(endpoint, Port.LINKS, TIMEOUT, this::peer);
          var unused = open.transmits();
          pauses = RECONNECT_PAUSES;
          lostUntil = 0;
          return false;
        }
        backOff(TIMEOUT);
      }
      return open != null;
    }

    /** The pings of links have no model, so only those of remoting show a congestion. */
    private boolean isOverdue(Connection connection) {
      long silence = silenceOf(connection);
      return silence > TIMEOUT
          && silence
              > Congestion.of(ProcessEnvironment.of(endpoint.system()))
                  .linkTimeout(to.host(), TIMEOUT);
    }

    private long silenceOf(Connection connection) {
      return Math.max(connection.stalledNanos(), silentSince < 0 ? 0 : world.now() - silentSince);
    }

    private void backOff(long untilItFails) {
      if (endpoint.network().usesTcp()) {
        notBefore = world.now() + untilItFails + pauses.pause();
        pauses = pauses.doubled();
      }
    }

    /** Takes in that the other side has closed the socket. */
    private void lose() {
      if (open == null || open.isSilent()) {
        return;
      }
      open.close();
      open = null;
      notBefore = world.now() + REOPENS_AFTER;
      endpoint
          .process()
          .after(
              CLOSE_ARRIVES_AFTER,
              () -> {
                if (open == null) {
                  world.count("link lost");
                  lostUntil = world.now() + LOST_FOR;
                  List.copyOf(lossListeners).forEach(Runnable::run);
                  endpoint.process().after(REOPENS_AFTER, this::isOpen);
                }
              });
    }

    @Override
    public boolean isBlocked() {
      Endpoint peer = peer();
      return open == null
          && silentSince >= 0
          && peer != null
          && (endpoint.network().isCut(endpoint.machine(), peer.machine(), Port.LINKS)
              || endpoint.network().isCut(peer.machine(), endpoint.machine(), Port.LINKS));
    }

    @Override
    public boolean isLost() {
      return world.now() < lostUntil;
    }

    @Override
    public Runnable onLoss(Runnable listener) {
      lossListeners.add(listener);
      return () -> lossListeners.remove(listener);
    }

    private boolean silentFor(long nanos) {
      return hasNotAnsweredFor(nanos) || (open != null && open.backlogNanos() > nanos);
    }

    private boolean hasNotAnsweredFor(long nanos) {
      return silentSince >= 0 && world.now() - silentSince > nanos;
    }

    @Override
    public boolean send(PeerMessage message) {
      if (!isOpen() || silenceOf(open) > 2 * TIMEOUT) {
        return false;
      }
      ByteBuffer frame = PeerFrames.encode(message);
      byte[] bytes = new byte[frame.remaining() - PeerFrames.LENGTH_BYTES];
      frame.get(frame.position() + PeerFrames.LENGTH_BYTES, bytes);
      world.trace().mix(Arrays.hashCode(bytes));
      if (world.trace().isDetailed()) {
        world.trace().remark(endpoint.process().name(), "=> " + to + " " + message);
      }
      long waiting = open.waitingBytes();
      if (waiting == 0 || waiting + bytes.length <= maxPendingBytes()) {
        open.send(
            "",
            bytes.length,
            endpoint
                .network()
                .watched(message, receiver -> receiver.links().deliver(PeerFrames.decode(bytes))));
      } else {
        world.count("message dropped by a full queue of a link");
      }
      return true;
    }

    @Override
    public boolean sendPromptly(PeerMessage message) {
      return isOpen()
          && !silentFor(DOUBTFUL_AFTER)
          && open.waitingBytes() <= PROMPT_BYTES
          && send(message);
    }

    @Override
    public void check() {
      if (open != null && open.isSilent()) {
        var unused = isOpen();
      }
    }

    @Override
    public void remotingHeard(long now) {
      remotingHeardAt = now;
    }

    @Override
    public long remotingHeardAt() {
      return remotingHeardAt;
    }

    @Override
    public boolean mayAskRemoting(long now, long interval) {
      boolean may = now - remotingAskedAt >= interval;
      remotingAskedAt = may ? now : remotingAskedAt;
      return may;
    }
  }

  private final class SimulatedCarrier implements Carrier {
    private final SimulatedLink link;
    private final Connection connection;

    private SimulatedCarrier(SimulatedLink link, Connection connection) {
      this.link = link;
      this.connection = connection;
    }

    @Override
    public void send(ClientFrame message) {
      ByteBuffer frame = message.encode();
      byte[] bytes = new byte[frame.remaining() - PeerFrames.LENGTH_BYTES];
      frame.get(frame.position() + PeerFrames.LENGTH_BYTES, bytes);
      world.trace().mix(Arrays.hashCode(bytes));
      world.count(CLIENT_FRAMES + KINDS.getOrDefault(message.manifest(), "answer"));
      if (world.trace().isDetailed()) {
        world
            .trace()
            .remark(
                endpoint.process().name(),
                "=> " + message.recipient() + " client frame " + message.manifest());
      }
      if (connection.waitingBytes() > MOST_CLIENT_BYTES) {
        world.fail(
            "messages", connection.waitingBytes() + " bytes wait on the client link to " + link.to);
      } else if (link.open == connection) {
        connection.send(
            "",
            bytes.length,
            endpoint
                .network()
                .watched(message, to -> to.links().clients.accept(ClientFrame.decode(bytes))));
      }
    }

    @Override
    public boolean isOpen() {
      if (link.open == connection && (connection.hasLost() || !link.isOpen())) {
        world.count(CLIENT_FRAMES + "closed");
        connection.close();
        link.open = null;
      }
      return link.open == connection;
    }

    @Override
    public boolean isDoubtful() {
      return link.silentFor(DOUBTFUL_AFTER);
    }

    @Override
    public long pendingBytes() {
      return connection.waitingBytes();
    }
  }

  private final Endpoint endpoint;
  private final World world;
  private final LinkAddress address;
  private final Map<LinkAddress, SimulatedLink> links = new HashMap<>();
  private final Map<Attachment, ActorRef<RaftPartition.Command>> replicas = new HashMap<>();

  private final Map<LinkAddress, SimulatedLink> clientLinks = new HashMap<>();

  private Consumer<ClientFrame> clients = frame -> {};
  private long maxPendingBytes;

  SimulatedLinks(Endpoint endpoint) {
    this.endpoint = endpoint;
    this.world = endpoint.network().world();
    Address own = endpoint.address();
    this.address =
        new LinkAddress(
            own.getHost().orElseThrow(), own.getPort().orElseThrow(), endpoint.uid(), 0);
    endpoint.process().onEnd(this::closeIncoming);
  }

  /** Resets the replication links from and to this process, as a firewall may do. */
  public void reset() {
    closeIncoming();
    for (Endpoint other : endpoint.network().endpoints()) {
      lose(other.links().address);
    }
  }

  private void closeIncoming() {
    for (Endpoint other : endpoint.network().endpoints()) {
      if (!endpoint.hasVanished()
          && !endpoint.network().isCut(endpoint.machine(), other.machine(), Port.LINKS)) {
        other.links().lose(address);
      }
    }
  }

  private void lose(LinkAddress to) {
    SimulatedLink link = links.get(to);
    if (link != null) {
      link.lose();
    }
  }

  @Override
  public LinkAddress address() {
    return address;
  }

  @Override
  public Link to(LinkAddress other) {
    return links.computeIfAbsent(other, SimulatedLink::new);
  }

  @Override
  public @Nullable Carrier carrier(LinkAddress other, String node) {
    SimulatedLink link = clientLinks.computeIfAbsent(other, SimulatedLink::new);
    return link.isOpen() ? new SimulatedCarrier(link, link.open) : null;
  }

  @Override
  public void receiveClientFrames(Consumer<ClientFrame> receiver) {
    clients = receiver;
  }

  @Override
  public void attach(long group, ReplicaId replica, ActorRef<RaftPartition.Command> actor) {
    replicas.put(new Attachment(group, replica), actor);
  }

  @Override
  public void detach(long group, ReplicaId replica, ActorRef<RaftPartition.Command> actor) {
    replicas.remove(new Attachment(group, replica), actor);
  }

  private long maxPendingBytes() {
    if (maxPendingBytes == 0) {
      maxPendingBytes =
          endpoint
              .system()
              .settings()
              .config()
              .getBytes("raft-actors.replication-link.max-pending-bytes");
    }
    return maxPendingBytes;
  }

  private void deliver(PeerMessage message) {
    ActorRef<RaftPartition.Command> replica =
        replicas.get(new Attachment(message.group(), message.to()));
    if (replica != null) {
      replica.tell(message);
    }
  }
}
