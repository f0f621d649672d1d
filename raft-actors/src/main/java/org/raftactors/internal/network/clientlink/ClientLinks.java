package org.raftactors.internal.network.clientlink;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.raftactors.Read;
import org.raftactors.internal.network.link.LinkFactory;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.codec.ClientFrame;
import org.raftactors.internal.support.codec.LinkAddress;
import org.raftactors.internal.support.codec.RaftSerializer;
import org.raftactors.internal.support.pekko.DivertedRef;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.requests.ProposeBatch;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * Carries the requests of a process's clients to other nodes, and their answers back, over {@link
 * ClientLink}s instead of remoting. One for an actor system; thread-safe. Nothing is durable.
 *
 * <p>A node learns from the hellos of another node that it takes such links. A client without a
 * replica gets no hellos, and has {@link ProbedLinks} instead. A frame names the same actor path as
 * remoting would, and so the same cluster and node. With TLS, the certificates at both ends must
 * also have the names that came with the offers.
 *
 * <p>Arriving frames are decoded on the threads of the links. Commands and results stay bytes
 * there, and go on to a mailbox or an {@code Inbox}, so no code of the application runs on these
 * threads.
 */
public final class ClientLinks implements Extension {

  /**
   * The part of a hello, a probe or its answer that describes the sender's client link to the
   * receiver.
   *
   * @param version the newest {@link ClientFrame} that the sender reads
   * @param address at which the sender takes links
   * @param breaks the number of its connections to the receiver that have broken, perhaps with
   *     answers
   * @param stalls true if its present connection to the receiver is doubtful
   */
  public record Offer(int version, LinkAddress address, long breaks, boolean stalls) {

    /** Names the port and the host at which the maker takes links, for a sentence. */
    public String describePort() {
      return "port " + address.port() + " at " + address.host();
    }
  }

  private static final class Id extends ExtensionId<ClientLinks> {
    @Override
    public ClientLinks createExtension(ActorSystem<?> system) {
      return new ClientLinks(system);
    }
  }

  private static final Id ID = new Id();

  private final ActorSystem<?> system;
  private final ActorRefResolver resolver;
  private final RaftSerializer serializer;
  private final Map<Address, ClientLink> byAddress = new ConcurrentHashMap<>();
  private final LongAdder received = new LongAdder();
  private final LeaderNews leaderNews = new LeaderNews();
  private final Map<ActorRef<?>, Consumer<Object>> shortcuts = new ConcurrentHashMap<>();

  private final ProbedLinks toNodes;
  private final ProbedLinks toClients;

  /** Null until {@link #open}. */
  private volatile @Nullable ReplicaLinks links;

  private ClientLinks(ActorSystem<?> system) {
    this.system = system;
    this.resolver = ActorRefResolver.get(system);
    this.serializer = new RaftSerializer((ExtendedActorSystem) system.classicSystem());
    this.toNodes = new ProbedLinks(this, ProcessEnvironment.of(system)::nanoTime);
    this.toClients = new ProbedLinks(this, ProcessEnvironment.of(system)::nanoTime);
  }

  /** Returns the links of an actor system. */
  public static ClientLinks get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns the way by which the replicas of this system tell its clients of new leaders. */
  public LeaderNews leaderNews() {
    return leaderNews;
  }

  /** Returns the links of this process as a client without a replica. */
  public ProbedLinks toNodes() {
    return toNodes;
  }

  /** Returns the links of this node to the clients without a replica. */
  public ProbedLinks toClients() {
    return toClients;
  }

  /** Begins to take links, unless that has happened or the settings want none. */
  public synchronized ReplicaLinks open() {
    ReplicaLinks own = links;
    if (own == null) {
      own = LinkFactory.of(ProcessEnvironment.of(system)).apply(system);
      own.receiveClientFrames(this::receive);
      links = own;
    }
    return own;
  }

  /** Takes in the accepted hello of another node, which runs at an address of remoting. */
  public void heard(String self, String node, Address at, Optional<Offer> offer) {
    ClientLink known = byAddress.get(at);
    ClientLink link = linkFor(known, self, node, offer);
    if (link == null) {
      byAddress.remove(at);
    } else if (!link.equals(known)) {
      byAddress.values().removeIf(old -> old.node.equals(node));
      byAddress.put(at, link);
    }
  }

  /** Returns the known link if an offer is for it, or else a new link if the offer is of use. */
  @Nullable ClientLink linkFor(
      @Nullable ClientLink known, String self, String other, Optional<Offer> offer) {
    ReplicaLinks own = open();
    Offer usable = offer.filter(each -> each.version() >= ClientFrame.VERSION).orElse(null);
    if (usable == null || own.address() == null) {
      return null;
    }
    ClientLink link =
        known != null && known.connects(self, other, usable.address())
            ? known
            : new ClientLink(
                own,
                self,
                other,
                usable.address(),
                serializer,
                ProcessEnvironment.of(system)::nanoTime);
    link.heard(usable);
    return link;
  }

  /** Returns a test of whether the replication link to the maker of an offer is lost. */
  public BooleanSupplier lossOfLink(Optional<Offer> offer) {
    ReplicaLinks own = links;
    return own == null || offer.isEmpty() ? () -> false : own.to(offer.get().address())::isLost;
  }

  /** Tells whether the replication link to the maker of an offer cannot be opened. */
  public boolean isBlocked(Offer offer) {
    ReplicaLinks own = links;
    return own != null && own.to(offer.address()).isBlocked();
  }

  /** Returns the offer for the next hello or probe to a node, if this process takes links. */
  public Optional<Offer> offerFor(Address at) {
    return offerOf(linkToNode(at));
  }

  Optional<Offer> offerOf(@Nullable ClientLink link) {
    return Optional.ofNullable(links)
        .map(ReplicaLinks::address)
        .map(own -> link == null ? new Offer(ClientFrame.VERSION, own, 0, false) : link.offer(own));
  }

  private @Nullable ClientLink linkToNode(Address at) {
    ClientLink link = byAddress.get(at);
    return link != null ? link : toNodes.linkTo(at);
  }

  /**
   * Ends a hello interval, and returns true if the other nodes should get a hello at once.
   *
   * @param others the other nodes of the cluster
   * @param good those to which remoting works well. A link never stands in for remoting that fails,
   *     since a relay does
   */
  public boolean tick(Collection<String> others, Collection<String> good) {
    byAddress.values().removeIf(link -> !others.contains(link.node));
    toClients.tick(any -> true);
    boolean hasNews = false;
    for (ClientLink link : byAddress.values()) {
      hasNews |= link.tick(good.contains(link.node));
    }
    return hasNews;
  }

  /**
   * Lets the answers for an actor bypass its mailbox, which would cost another change of threads.
   *
   * @param receiver runs on the threads of the links, so it must be quick
   */
  public void bypass(ActorRef<?> actor, Consumer<Object> receiver) {
    shortcuts.put(actor, receiver);
  }

  /** Returns the number of requests and answers that have arrived by links. */
  public long received() {
    return received.sum();
  }

  /** Returns the connection for new messages to an actor, or null if they must go by remoting. */
  public ClientLink.@Nullable Way wayTo(ActorRef<?> actor) {
    ClientLink link = linkToNode(actor.path().address());
    return link == null ? null : link.way();
  }

  private void receive(ClientFrame frame) {
    ActorRef<Object> recipient = resolver.resolveActorRef(frame.recipient());
    if (recipient.path().address().hasGlobalScope()) {
      return; // Remoting does not pass on what is meant for another address either.
    }
    Object message = serializer.fromBinary(frame.message(), frame.manifest());
    received.increment();
    if (message instanceof ProposeBatch batch) {
      recipient.tell(
          new ProposeBatch(
              batch.id(), batch.commands(), back(frame, batch.replyTo()), batch.generation()));
    } else if (message instanceof ProposeExactlyOnce batch) {
      recipient.tell(batch.answeredTo(back(frame, batch.replyTo())));
    } else if (message instanceof Read read) {
      recipient.tell(read.fenced(read.generation(), back(frame, read.replyTo()).unsafeUpcast()));
    } else {
      shortcuts.getOrDefault(recipient, recipient::tell).accept(message);
    }
  }

  /**
   * Returns a reference that sends each answer by the link if it can, since answers need no order.
   * It has the path of the asker, so replicas bound and split large answers as they do for
   * remoting.
   */
  private <T> ActorRef<T> back(ClientFrame request, ActorRef<T> asker) {
    ClientLink ofNode = byAddress.get(asker.path().address());
    ClientLink link = ofNode != null ? ofNode : toClients.linkTo(asker.path().address());
    if (link == null || !link.node.equals(request.sender())) {
      return asker;
    }
    return new DivertedRef<>(
        asker,
        answer -> {
          ClientLink.Way way = link.way();
          if (way == null || !way.offer(asker, answer)) {
            asker.tell(answer);
          }
        });
  }
}
