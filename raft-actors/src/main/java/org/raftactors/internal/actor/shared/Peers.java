package org.raftactors.internal.actor.shared;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.AppendAccepted;
import org.raftactors.internal.core.message.AppendRejected;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.ReadIndexRequest;
import org.raftactors.internal.core.message.ReadIndexResponse;
import org.raftactors.internal.core.message.SleepRequest;
import org.raftactors.internal.core.message.SleepResponse;
import org.raftactors.internal.core.sleep.SleepWatch;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.codec.LinkAddress;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.memory.TableBudget;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ways to the other replicas. Each has a stable reference, its parent, and perhaps a direct
 * one, its present incarnation, and a link, which brings a message to that, too.
 *
 * <p>Remoting has to prove itself: the links carry nothing for long that it would not carry too, so
 * a leader whom votes and clients cannot reach is replaced, and a link that has fallen silent keeps
 * nobody from hearing a heartbeat. Heartbeats go by the link, unless much waits there, and now and
 * then by the parent too; an acknowledgement goes the way its heartbeat came. The frequent messages
 * (appends, their answers, read indexes) go by the link, or to the direct reference if that is not
 * open, while remoting was heard recently; else by the parent. Everything else goes by the parent,
 * and also names the sender's direct reference and link: so a replica that was started again is
 * found in any case. Between replicas that may sleep it goes as heartbeats do: remoting cannot
 * carry the thousands of elections that one dead node causes there.
 *
 * <p>Each answer to a heartbeat or a vote request tells the {@linkplain FormatLevel peer level} of
 * its sender. A replica below the lowest supported level gets no entries, because it could misread
 * them.
 */
public final class Peers {

  /** Fits a message into the frames of remoting, as {@link LargeMessages#fit} does. */
  public interface Framing {
    RaftPartition.Command fit(
        ActorRef<RaftPartition.Command> way, RaftPartition.Command message, long payloadBytes);
  }

  private static final class Peer {
    @Nullable ActorRef<RaftPartition.Command> stable;

    /** Somebody has told the stable reference: then the lookup is not asked. */
    boolean connected;

    @Nullable ActorRef<RaftPartition.Command> direct;
    ReplicaLinks.@Nullable Link link;
    long directConfirmedAt;
    long heardAt;
    boolean heartbeatCameByParent;

    /** Level of its last answer, {@link #UNKNOWN} without any. */
    int level = UNKNOWN;

    /** True if its last answer to a heartbeat said that its node's {@link TableBudget} is full. */
    boolean tablesFull;

    long acknowledgedAt;

    boolean isUnsupported() {
      return level != UNKNOWN && level < FormatLevel.BASE_PEER;
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(Peers.class);

  /** For how many times the trusted time a link is used without a sign of remoting. */
  private static final long LINK_FOR = 2;

  private static final int UNKNOWN = -1;

  /** Time for which a report of full tables counts. A dead follower must not stop new requests. */
  private static final long FULL_TABLES_FOR = Duration.ofSeconds(15).toNanos();

  private final ReplicaSpec spec;
  private final long group;
  private final ReplicaId self;
  private final ActorRef<RaftPartition.Command> selfDirect;
  private final long directFor;
  private final ReplicaLinks links;
  private BooleanSupplier ownTablesFull = () -> false;
  private final Framing framing;
  private final ReplicaLookup lookup;
  private final @Nullable SleepWatch sleepWatch;
  private final Map<ReplicaId, Peer> peers = new HashMap<>();
  private @Nullable Configuration members;

  /**
   * The peers of a new incarnation.
   *
   * @param spec this replica
   * @param selfDirect its actor
   * @param stable the parents of the others
   * @param directFor nanoseconds for which a direct way is trusted without confirmation
   * @param links of this actor system
   * @param framing for messages that go by remoting
   * @param lookup finds parents that are not among those
   */
  public Peers(
      ReplicaSpec spec,
      ActorRef<RaftPartition.Command> selfDirect,
      Map<ReplicaId, ActorRef<RaftPartition.Command>> stable,
      long directFor,
      ReplicaLinks links,
      Framing framing,
      ReplicaLookup lookup) {
    this.spec = spec;
    this.group = PeerMessage.group(spec);
    this.self = spec.self();
    this.selfDirect = selfDirect;
    this.directFor = directFor;
    this.links = links;
    this.framing = framing;
    this.lookup = lookup;
    this.sleepWatch = lookup.node().sleepWatch().orElse(null);
    stable.forEach(this::connect);
    links.attach(group, self, selfDirect);
  }

  /** This incarnation ends. */
  public void close() {
    links.detach(group, self, selfDirect);
  }

  public void connect(ReplicaId replica, ActorRef<RaftPartition.Command> stable) {
    Peer peer = peer(replica);
    peer.connected = true;
    moveTo(stable, peer);
  }

  private static void moveTo(@Nullable ActorRef<RaftPartition.Command> stable, Peer peer) {
    peer.stable = stable;
    peer.direct = null;
    peer.link = null;
  }

  private Peer peer(ReplicaId replica) {
    return peers.computeIfAbsent(replica, r -> new Peer());
  }

  /**
   * Forgets who has left: an id that was given before, and is no member, never is one again.
   *
   * @param committed the members that cannot be undone
   */
  public void membersAre(Configuration committed) {
    if (!committed.equals(members)) {
      members = committed;
      List<ReplicaId> staying = committed.members();
      peers.keySet().removeIf(id -> id.value() <= committed.lastReplica() && !staying.contains(id));
    }
  }

  /** Returns the link to the process from which a replica was last heard. */
  public ReplicaLinks.Link linkTo(@Nullable ReplicaId replica) {
    Peer peer = peers.get(replica);
    return peer == null || peer.link == null ? ReplicaLinks.NO_LINK : peer.link;
  }

  /** True if a replica has told at least this peer level. A new format must wait for that. */
  public boolean reads(ReplicaId replica, int peerLevel) {
    return peer(replica).level >= peerLevel;
  }

  /** True if each other member has told the peer level of this release. */
  public boolean allReadNewestFormats(Configuration present) {
    return present.members().stream()
        .allMatch(each -> each.equals(self) || reads(each, FormatLevel.NEWEST_PEER));
  }

  /** Names the source of what answers to heartbeats say about the {@link TableBudget} here. */
  public void reportFullTablesBy(BooleanSupplier isFull) {
    ownTablesFull = isFull;
  }

  /** True if a follower has recently reported that its node's {@link TableBudget} is full. */
  public boolean hasFullTables(long now) {
    for (Peer peer : peers.values()) {
      if (peer.tablesFull && now - peer.acknowledgedAt < FULL_TABLES_FOR) {
        return true;
      }
    }
    return false;
  }

  /** Tells whether a message is for this replica; also learns the way back from it. */
  public boolean accepts(PeerMessage message, long now) {
    if (message.group() != group || !message.to().equals(self) || message.from().equals(self)) {
      return false;
    } else if (lookup.isCut(message.from(), self)) {
      return false;
    }
    if (PeerMessage.tellsLevel(message.message())) {
      noteLevel(message.from(), message.level());
    }
    if (message.message() instanceof HeartbeatAck ack) {
      Peer follower = peer(message.from());
      follower.tablesFull = ack.tablesFull();
      follower.acknowledgedAt = now;
    }
    ActorRef<RaftPartition.Command> direct = message.direct();
    LinkAddress address = message.link();
    if (direct != null || address != null) {
      Peer peer = peer(message.from());
      ReplicaLinks.Link link = address == null ? ReplicaLinks.NO_LINK : links.to(address);
      peer.link = link;
      peer.heardAt = now;
      peer.heartbeatCameByParent = direct != null && isHeartbeat(message.message());
      if (direct != null) {
        peer.direct = direct;
        peer.directConfirmedAt = now;
        link.remotingHeard(now);
      }
    }
    return true;
  }

  private void noteLevel(ReplicaId replica, int level) {
    Peer peer = peer(replica);
    boolean isNew = peer.level != level;
    peer.level = level;
    // A node checks the releases of the other nodes itself, once for all its partitions.
    if (isNew && peer.isUnsupported() && lookup.node().id().isEmpty()) {
      LOG.error(
          "Replica {} of partition {} in '{}' runs an unsupported release of Raft Actors: it"
              + " reports peer level {}, and this release needs at least {}. It gets no entries, so"
              + " writes fail unless the others are a majority. Stop that replica, and start it"
              + " from the same directory with this release. For an upgrade without a pause, first"
              + " bring all replicas to release 0.8.0",
          replica.value(),
          spec.partition().value(),
          spec.clusterId(),
          level,
          FormatLevel.BASE_PEER);
    }
  }

  /** Sends, or drops if there is no way known: messages between replicas may always get lost. */
  public void send(ReplicaId to, RaftMessage content, long now) {
    RaftMessage message =
        content instanceof HeartbeatAck ack && ownTablesFull.getAsBoolean()
            ? ack.withTablesFull()
            : content;
    Peer peer = peer(to);
    locate(to, peer, !isFrequent(message));
    if (peer.isUnsupported() && message instanceof AppendRequest) {
      return; // It counts as lost, and so is sent again until the replica has been upgraded.
    }
    ReplicaLinks.Link link = peer.link == null ? ReplicaLinks.NO_LINK : peer.link;
    // Without a known parent, the link may work where the direct reference is out of date.
    boolean mayLink = now - link.remotingHeardAt() < LINK_FOR * directFor || peer.stable == null;
    if (isFrequent(message)) {
      PeerMessage envelope = new PeerMessage(group, self, to, message);
      if (!mayLink || !link.send(envelope)) {
        boolean direct = peer.direct != null && now - peer.directConfirmedAt < directFor;
        tell(direct || peer.stable == null ? peer.direct : peer.stable, envelope);
      }
      return;
    }
    boolean heartbeat = isHeartbeat(message);
    boolean byLink =
        message instanceof HeartbeatAck
            ? !peer.heartbeatCameByParent
            : mayLink && (heartbeat || maySleep(to));
    LinkAddress own = links.address();
    int level = PeerMessage.tellsLevel(message) ? FormatLevel.NEWEST_PEER : 0;
    boolean linked =
        byLink && link.sendPromptly(new PeerMessage(group, self, to, null, own, message, level));
    if (!linked || (heartbeat && isProofDue(peer, link, now))) {
      // Without this, a new leader would find an idle link silent only after its election.
      link.check();
      tell(
          peer.stable == null ? peer.direct : peer.stable,
          new PeerMessage(group, self, to, selfDirect, own, message, level));
    }
  }

  /** Asks the lookup, unless that was done for a message that went just before. */
  private void locate(ReplicaId replica, Peer peer, boolean again) {
    if (!peer.connected && (again || peer.stable == null)) {
      ActorRef<RaftPartition.Command> found = lookup.find(replica).orElse(peer.stable);
      if (peer.stable != null && !peer.stable.equals(found)) {
        moveTo(found, peer);
      }
      peer.stable = found;
    }
  }

  /**
   * Tells whether this heartbeat should go by remoting, too, as a proof that remoting works: well
   * before the link needs it, one for all partitions that share the link, and to a replica that
   * answers.
   */
  private boolean isProofDue(Peer peer, ReplicaLinks.Link link, long now) {
    return now - link.remotingHeardAt() >= directFor / 2
        && now - peer.heardAt < directFor
        && link.mayAskRemoting(now, directFor / 4);
  }

  private void tell(@Nullable ActorRef<RaftPartition.Command> way, PeerMessage envelope) {
    if (way != null) {
      long bytes =
          envelope.message() instanceof AppendRequest append
              ? append.entries().stream().mapToLong(entry -> entry.payload().length()).sum()
              : 0;
      way.tell(framing.fit(way, envelope, bytes));
    }
  }

  /** The stable reference of a replica, null if it is not known. */
  public @Nullable ActorRef<RaftPartition.Command> stable(ReplicaId replica) {
    Peer peer = peer(replica);
    locate(replica, peer, true);
    return peer.stable;
  }

  private static boolean isFrequent(RaftMessage message) {
    return message instanceof AppendRequest
        || message instanceof AppendAccepted
        || message instanceof AppendRejected
        || message instanceof ReadIndexRequest
        || message instanceof ReadIndexResponse
        || message instanceof SleepResponse;
  }

  private static boolean isHeartbeat(RaftMessage message) {
    return message instanceof Heartbeat || message instanceof SleepRequest;
  }

  private boolean maySleep(ReplicaId replica) {
    return sleepWatch != null && sleepWatch.knowsSleep(replica);
  }
}
