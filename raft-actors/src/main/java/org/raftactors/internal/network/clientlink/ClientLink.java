package org.raftactors.internal.network.clientlink;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.codec.ClientFrame;
import org.raftactors.internal.support.codec.LinkAddress;
import org.raftactors.internal.support.codec.RaftSerializer;

/**
 * This process's link to one run of another process, for its own requests and for its answers to
 * that process. Thread-safe; times are monotonic nanoseconds.
 *
 * <p>A link saves time for each message, which matters only while messages are small. So it carries
 * only light traffic, and has small bounds for all clients of the node together. The rest goes by
 * remoting, where {@code WriteLink} and others adapt to the speed of the network.
 *
 * <p>Requests and their answers use different connections. Each side therefore tells the other in
 * its {@link ClientLinks.Offer} when its own connection stalls or breaks. A connection that closes
 * in order takes no new messages, and casts no doubt on the messages that it has carried.
 */
public final class ClientLink {

  /** A connection, together with the connection that the other node had when it was chosen. */
  public final class Way {
    private final ReplicaLinks.Carrier carrier;
    private final long breaksBefore = breaksThere;

    private Way(ReplicaLinks.Carrier carrier) {
      this.carrier = carrier;
    }

    /** Tells whether requests or answers may have been lost. Once true, it stays true. */
    public boolean isBroken() {
      return carrier.isBroken() || breaksThere != breaksBefore;
    }

    public boolean isSound() {
      return !isBroken() && !carrier.isDoubtful() && !stallsThere;
    }

    public boolean hasRoomForCommands(long bytes) {
      return !carrier.isClosing() && unanswered.get() + bytes <= COMMAND_BYTES.get();
    }

    /**
     * Sends a batch of commands. The result must be run once, when no answer is awaited any more.
     */
    public Runnable send(ActorRef<?> replica, Object batch, long bytes) {
      unanswered.addAndGet(bytes);
      carrier.send(frame(replica, batch));
      return () -> unanswered.addAndGet(-bytes);
    }

    /** Sends a read or an answer, and returns false instead if too much would wait. */
    public boolean offer(ActorRef<?> recipient, Object message) {
      ClientFrame frame = frame(recipient, message);
      boolean fits =
          !carrier.isClosing() && carrier.pendingBytes() + frame.message().length <= PENDING_BYTES;
      if (fits) {
        carrier.send(frame);
      }
      return fits;
    }

    private ClientFrame frame(ActorRef<?> recipient, Object message) {
      return new ClientFrame(
          self,
          recipient.path().toSerializationFormat(),
          serializer.manifest(message),
          serializer.toBinary(message));
    }
  }

  /** The most bytes of unanswered commands. A frame then fits the buffer of the receiving link. */
  private static final StepBound COMMAND_BYTES =
      new StepBound("bytes of commands on a client link", 192 << 10, 64);

  /** The most bytes that wait for the socket with a read or an answer. */
  public static final int PENDING_BYTES = 64 << 10;

  /** For this time after a trouble, remoting carries everything. */
  private static final long REST = Duration.ofSeconds(10).toNanos();

  final String node;

  private final ReplicaLinks links;
  private final String self;
  private final LinkAddress address;
  private final RaftSerializer serializer;
  private final LongSupplier clock;
  private final AtomicLong unanswered = new AtomicLong();
  private volatile long breaksThere;
  private volatile boolean stallsThere;

  // Guarded by this object.
  private ReplicaLinks.@Nullable Carrier carrier;
  private boolean isRemotingGood;
  private long restUntil;
  private long breaks;
  private boolean stalls;
  private boolean hasNews;

  ClientLink(
      ReplicaLinks links,
      String self,
      String node,
      LinkAddress address,
      RaftSerializer serializer,
      LongSupplier clock) {
    this.links = links;
    this.self = self;
    this.node = node;
    this.address = address;
    this.serializer = serializer;
    this.clock = clock;
    this.restUntil = clock.getAsLong();
  }

  boolean connects(String own, String other, LinkAddress at) {
    return self.equals(own) && node.equals(other) && address.equals(at);
  }

  /** Returns a sound way for new messages, or null. The first call begins to open the link. */
  synchronized @Nullable Way way() {
    check();
    if (!isRemotingGood || stallsThere || clock.getAsLong() - restUntil < 0) {
      return null;
    }
    if (carrier == null) {
      carrier = links.carrier(address, node);
    }
    return carrier == null ? null : new Way(carrier);
  }

  private void check() {
    if (carrier == null) {
      return;
    }
    boolean isClosed = !carrier.isOpen();
    boolean isDoubtful = !isClosed && carrier.isDoubtful();
    boolean isBroken = isClosed && carrier.isBroken();
    hasNews |= isBroken || isDoubtful != stalls;
    stalls = isDoubtful;
    if (isClosed) {
      carrier = null;
    }
    if (isBroken) {
      breaks++;
    }
    if (isBroken || isDoubtful) {
      restUntil = clock.getAsLong() + REST;
    }
  }

  /** Ends a hello interval, and returns true if the {@link #offer} has changed during it. */
  synchronized boolean tick(boolean remotingIsGood) {
    isRemotingGood = remotingIsGood;
    check();
    boolean had = hasNews;
    hasNews = false;
    return had;
  }

  synchronized ClientLinks.Offer offer(LinkAddress own) {
    return new ClientLinks.Offer(ClientFrame.VERSION, own, breaks, stalls);
  }

  void heard(ClientLinks.Offer offer) {
    breaksThere = offer.breaks();
    stallsThere = offer.stalls();
  }
}
