package org.raftactors.cluster.internal.node;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.raftactors.internal.support.memory.HeapShare;

/**
 * The limits for all incoming connections of remoting. At a limit, the connection that is least
 * likely to be a working node's is closed. Refusing the newest connection instead would let silent
 * connections lock the other nodes out. Thread-safe; nothing is durable.
 *
 * <p>A connection is new until it has finished its TLS handshake and sent its first message. With
 * too many new connections, the oldest of them is closed. With too many other connections, the one
 * that has been idle the longest is closed. If partly received frames take too much memory, the
 * connection that holds the most of it is closed. The reason is logged, and the messages on that
 * connection are lost.
 *
 * <p>The limits apply to all incoming connections of a node's actor system, from the first call of
 * {@code RaftNode.get}, but not to a client without a replica. In a guest, they apply only to new
 * connections. Each connection with TLS takes about 100 KB of heap.
 *
 * <p>Replication links have limits of their own. A link beyond their number is refused, and its
 * messages then use remoting. A frame above 256 KiB waits until there is memory for it, and its
 * link may be closed if the frame stalls for {@code raft-actors.replication-link.timeout}.
 *
 * <p>Remoting allows 256 new connections, and at most 2 for each MiB of heap, each for Pekko's
 * {@code handshake-timeout}. Links allow 256 for 5 s each. A connection from a vanished machine is
 * closed after about 2 minutes, and a link after 90 s. A frame may have 8 MiB in remoting, also in
 * a guest, and 17 MiB on a link, or more if remoting is configured for larger frames.
 */
final class RemotingConnections {

  /** Limit for connections that have not sent a whole frame yet. Each takes 100 KB with TLS. */
  static final int MAX_NEW = 256;

  /** Limit for the other connections. Each node opens up to three. */
  static final int MAX_ESTABLISHED = 2048;

  /** A small heap lowers the two limits, to one connection for each so many bytes. */
  private static final int HEAP_PER_NEW = 512 << 10;

  private static final int HEAP_PER_ESTABLISHED = 256 << 10;

  /** An entry of the table, whose fields the table guards. */
  static final class Connection {
    private final Consumer<String> close;
    private long lastHeard;
    private int unfinishedBytes;

    /** The consumer gets the reason for which the connection must end, and must not block. */
    Connection(Consumer<String> close) {
      this.close = close;
    }
  }

  private final long maxNew;
  private final long maxEstablished;
  private final long leastUnfinishedBytes;
  private final HeapShare frames;
  private final boolean isOwned;
  private final Set<Connection> fresh = new LinkedHashSet<>();
  private final Set<Connection> established = new LinkedHashSet<>();
  private long reads;

  /**
   * Makes an empty table whose limits fit the heap.
   *
   * @param leastUnfinishedBytes room for unfinished frames if their share of the heap is less
   * @param isOwned false if the connections also carry messages of the application
   */
  RemotingConnections(
      long heapBytes, HeapShare frames, long leastUnfinishedBytes, boolean isOwned) {
    maxNew = Math.min(MAX_NEW, heapBytes / HEAP_PER_NEW);
    maxEstablished = Math.min(MAX_ESTABLISHED, heapBytes / HEAP_PER_ESTABLISHED);
    this.frames = frames;
    this.isOwned = isOwned;
    this.leastUnfinishedBytes = leastUnfinishedBytes;
  }

  synchronized void opened(Connection connection) {
    fresh.add(connection);
    if (fresh.size() > maxNew) {
      evict(
          fresh.iterator().next(),
          "it is the oldest of more than " + maxNew + " connections that have sent no message");
    }
  }

  /** Records the state of a connection after it has brought more bytes. */
  synchronized void received(Connection connection, boolean hasFrame, int unfinished) {
    connection.lastHeard = ++reads;
    if (hasFrame && !isOwned) {
      closed(connection); // The table forgets it, so no limit loses the application's messages.
    } else if (hasFrame && fresh.remove(connection)) {
      established.add(connection);
      if (established.size() > maxEstablished) {
        evict(
            Collections.min(established, Comparator.comparingLong(each -> each.lastHeard)),
            "it has been idle the longest of more than " + maxEstablished + " connections");
      }
    }
    if (established.contains(connection) || fresh.contains(connection)) {
      frames.add((long) unfinished - connection.unfinishedBytes);
      connection.unfinishedBytes = unfinished;
    }
    long maxUnfinishedBytes = Math.max(frames.limit(), leastUnfinishedBytes);
    while (frames.used() > maxUnfinishedBytes) {
      evict(
          Stream.concat(fresh.stream(), established.stream())
              .max(Comparator.comparingInt(each -> each.unfinishedBytes))
              .orElseThrow(),
          "it has the largest share of more than %d bytes of unfinished messages"
              .formatted(maxUnfinishedBytes));
    }
  }

  synchronized void closed(Connection connection) {
    if (fresh.remove(connection) || established.remove(connection)) {
      frames.add(-connection.unfinishedBytes);
    }
  }

  private void evict(Connection connection, String reason) {
    closed(connection);
    connection.close.accept(reason);
  }
}
