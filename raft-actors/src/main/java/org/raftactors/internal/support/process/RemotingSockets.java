package org.raftactors.internal.support.process;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ClassicActorSystemProvider;

/**
 * The TCP connections that Pekko's remoting has opened. A simulation puts its own instance into
 * {@link ProcessEnvironment#shared} before it starts an actor system.
 */
public interface RemotingSockets {

  /** One outgoing connection, or one attempt to connect. Two finds of it are equal. */
  interface Socket {

    /** Returns false while the other machine has not answered the attempt to connect. */
    boolean isEstablished();

    /**
     * Tells whether the socket was full when it was found earlier, and has taken more bytes since.
     * Then the other machine receives them, and a message is late only because others precede it.
     */
    default boolean hasDrainedSince(Socket earlier) {
      return false;
    }

    /**
     * Ends the connection or the attempt, and loses the messages in it. Remoting connects again
     * after its {@code outbound-restart-backoff}, as soon as it has a message to send.
     */
    void reset();
  }

  /** Tells whether an actor system has remoting over TCP. */
  boolean areUsedBy(ClassicActorSystemProvider system);

  /** Returns the present sockets to some addresses. An address without any may be left out. */
  Map<Address, List<Socket>> find(ClassicActorSystemProvider system, Set<Address> addresses);

  /** Lets the operating system close the present incoming connections whose other end is gone. */
  default void checkIncoming(ClassicActorSystemProvider system) {}
}
