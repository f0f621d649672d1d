package org.raftactors.internal.network.link;

import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.codec.ClientFrame;
import org.raftactors.internal.support.codec.LinkAddress;
import org.raftactors.internal.support.codec.PeerMessage;

/** The links of an actor system. Thread-safe. */
public interface ReplicaLinks {

  /** One way to another actor system. Thread-safe. */
  interface Link {

    /**
     * Sends a message, or does not: replicas cope with losses.
     *
     * @param message that names no actor
     * @return false if the link is not open now, and the message should go another way
     */
    boolean send(PeerMessage message);

    /**
     * Sends a message that must not wait behind many others, or does not.
     *
     * @param message that names no actor
     * @return false if the link is not open now, has too much to carry, or does not answer, and the
     *     message should go another way
     */
    boolean sendPromptly(PeerMessage message);

    /** Checks an open link as if it had been used, so that it closes soon if it is silent. */
    default void check() {}

    /**
     * Something has come from that actor system by remoting.
     *
     * @param now monotonic nanoseconds of the replicas' clock
     */
    void remotingHeard(long now);

    /** {@return when something came from there by remoting; {@link #NEVER} if that is unknown} */
    long remotingHeardAt();

    /**
     * Takes the turn to probe remoting. All who share the link have one turn in each interval.
     *
     * @param now monotonic nanoseconds of the replicas' clock
     * @param interval nanoseconds between two turns, at least
     * @return true for one caller in each interval
     */
    boolean mayAskRemoting(long now, long interval);

    /**
     * Tells whether the link is lost: the other side has closed it within the last {@link
     * #LOST_FOR} nanoseconds, and it has not opened again. That happens when a process ends. A link
     * that is only silent or slow is never lost.
     */
    default boolean isLost() {
      return false;
    }

    /** Returns the nanoseconds that the network took for a round trip, or 0 if that is unknown. */
    default long roundTrip() {
      return 0;
    }

    /** Tells whether the link is needed, and the attempts to open it fail. */
    default boolean isBlocked() {
      return false;
    }

    /** Runs a listener, which must not block, whenever the link gets lost. Returns its removal. */
    default Runnable onLoss(Runnable listener) {
      return () -> {};
    }
  }

  /**
   * One connection for {@link ClientFrame}s, which replicas do not share. Its frames arrive in
   * order, and are lost only if it breaks. It never opens again. Thread-safe.
   */
  interface Carrier {

    /** Queues a frame. The caller bounds the queue. */
    void send(ClientFrame frame);

    boolean isOpen();

    /** Tells whether it closes in order as soon as it is quiet. It should get no further frame. */
    default boolean isClosing() {
      return false;
    }

    /** Tells whether it has closed, and may have lost frames. */
    default boolean isBroken() {
      return !isOpen();
    }

    /** Tells whether the other side is late in confirming what it has read. */
    boolean isDoubtful();

    /** Returns the bytes that wait for the socket. */
    long pendingBytes();
  }

  /**
   * Limit for incoming links, each of which has up to 600 KiB of buffers. Each other node opens one
   * for its replicas and one for clients, and each client without a replica may open one.
   */
  long MAX_INBOUND = Math.min(1024, Runtime.getRuntime().maxMemory() / (2 << 20));

  /** Nanoseconds for which a link counts as lost. By then, timeouts have shown a dead process. */
  long LOST_FOR = 5_000_000_000L;

  /** A time so long ago that a difference to it does not overflow. */
  long NEVER = Long.MIN_VALUE / 2;

  /** A link that is never open. */
  Link NO_LINK =
      new Link() {
        @Override
        public boolean send(PeerMessage message) {
          return false;
        }

        @Override
        public boolean sendPromptly(PeerMessage message) {
          return false;
        }

        @Override
        public void remotingHeard(long now) {}

        @Override
        public long remotingHeardAt() {
          return NEVER;
        }

        @Override
        public boolean mayAskRemoting(long now, long interval) {
          return false;
        }
      };

  /** No links: everything goes by remoting. */
  ReplicaLinks NONE =
      new ReplicaLinks() {
        @Override
        public @Nullable LinkAddress address() {
          return null;
        }

        @Override
        public Link to(LinkAddress address) {
          return NO_LINK;
        }

        @Override
        public void attach(long group, ReplicaId replica, ActorRef<RaftPartition.Command> actor) {}

        @Override
        public void detach(long group, ReplicaId replica, ActorRef<RaftPartition.Command> actor) {}
      };

  /**
   * Returns the address that others link to.
   *
   * @return null if there is none
   */
  @Nullable LinkAddress address();

  /**
   * The link to another actor system, which opens when it is first used.
   *
   * @param address as that actor system has told
   * @return always the same while it is in use
   */
  Link to(LinkAddress address);

  /**
   * Returns the connection for clients to another node, and begins to open it if there is none.
   *
   * @param address as a node that reads {@link ClientFrame}s has told
   * @param node with TLS, the certificate at that address must name this node
   * @return null while no connection to that node is open
   */
  default @Nullable Carrier carrier(LinkAddress address, String node) {
    return null;
  }

  /**
   * Names who gets the {@link ClientFrame}s that arrive.
   *
   * @param receiver runs on the threads of the links, so it must not block
   */
  default void receiveClientFrames(Consumer<ClientFrame> receiver) {}

  /**
   * From now on a replica gets what comes over links for it.
   *
   * @param group fingerprint of its cluster and partition
   * @param replica which one
   * @param actor its present incarnation; replaces an earlier one
   */
  void attach(long group, ReplicaId replica, ActorRef<RaftPartition.Command> actor);

  /**
   * An incarnation gets nothing more.
   *
   * @param group as attached
   * @param replica as attached
   * @param actor as attached; a later one is left alone
   */
  void detach(long group, ReplicaId replica, ActorRef<RaftPartition.Command> actor);
}
