package org.raftactors.internal.network.link;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.network.remoting.Congestion;
import org.raftactors.internal.support.codec.ClientFrame;
import org.raftactors.internal.support.codec.LinkAddress;
import org.raftactors.internal.support.codec.PeerFrames;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.loop.Loops;
import org.raftactors.internal.support.util.BackOff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sending side of a link. The sender's thread writes to the socket itself, with all that others
 * have added meanwhile. If it is one of the {@link Loops}, it writes once at the end of its round.
 * Only what the socket does not take at once is left to the {@link LinkLoop}.
 *
 * <p>States: closed, opening, open. Only the {@link LinkLoop} changes them. Who holds {@code
 * writing} owns the connection's buffers; a connection that failed is never given back. Nothing is
 * durable: what is lost with a connection, replicas send again.
 */
final class OutboundLink implements ReplicaLinks.Link {

  /** One socket, from its opening on. */
  static final class Connection {
    private final Wire wire;
    private final ByteBuffer out;
    private final Queue<ByteBuffer> pending = new ConcurrentLinkedQueue<>();
    private final AtomicLong pendingBytes = new AtomicLong();
    private final AtomicBoolean writing = new AtomicBoolean();
    private volatile boolean used;

    /** Rest of a frame that did not fit into the buffer; of the one who writes. */
    private @Nullable ByteBuffer rest;

    private @Nullable SelectionKey key;
    private long openedAt;

    /** Of the loop: the time of the fastest answer to a ping. */
    private long fastestPong = Long.MAX_VALUE;

    /** Of the loop: the time of the last ping, or of a later sign that the other side reads. */
    private long silentSince;

    private volatile long pingedAt;
    private volatile boolean awaitsPong;

    /** True if it has been silent for longer than most stalls last. Replicas then use remoting. */
    private volatile boolean isOverdue;

    /** Of the loop: true once the other side has said that it has a new certificate. */
    private boolean isOutdatedThere;

    private volatile boolean isClosing;

    /** Set before an orderly close, when the other side has confirmed all frames. */
    private volatile boolean isDrained;

    /** Tells whether a ping has had no answer for {@code patience} nanoseconds. */
    private boolean isDoubtful(long now, long patience) {
      return awaitsPong && now - pingedAt > patience;
    }

    Connection(Wire wire) {
      this.wire = wire;
      this.out = wire.allocate(BUFFER_BYTES);
    }

    Wire wire() {
      return wire;
    }

    SocketChannel channel() {
      return wire.channel();
    }
  }

  private static final Logger logger = LoggerFactory.getLogger(OutboundLink.class);

  private static final int BUFFER_BYTES = 256 << 10;
  private static final int MAX_ROUNDS = 8;

  /** With so many waiting bytes, a write does not wait for the end of the round. */
  private static final int BATCH_BYTES = 128 << 10;

  /** Most bytes that may wait before an urgent message: about 2 ms at 1 Gbit/s. */
  private static final long PROMPT_BYTES = 256 << 10;

  private static final long QUIET = 15_000_000_000L;
  private static final ByteBuffer PING = ByteBuffer.allocate(PeerFrames.LENGTH_BYTES);

  private final boolean forClients;
  private final LinkAddress address;
  private final LinkLoop loop;
  private final Congestion congestion;
  private final long maxPendingBytes;
  private final long patience;
  private final AtomicBoolean wanted = new AtomicBoolean();
  private final AtomicLong remotingAskedAt = new AtomicLong(ReplicaLinks.NEVER);
  private volatile long remotingHeardAt = ReplicaLinks.NEVER;
  private volatile @Nullable Connection open;
  private volatile long roundTrip;
  private volatile long lostUntil = System.nanoTime();
  private volatile long blockedUntil = lostUntil;
  private final Set<Runnable> lossListeners = ConcurrentHashMap.newKeySet();
  private final Runnable writeIfOpen = this::writeIfOpen;

  // Of the loop.
  private @Nullable Connection current;
  private BackOff backOff = BackOff.of(1_000_000_000L, 4_000_000_000L);
  private volatile long notBefore;
  private boolean mentioned;

  /**
   * A link that is closed.
   *
   * @param forClients true if it carries {@link ClientFrame}s, which nobody sends again
   * @param address of the other side
   * @param loop that opens and watches it
   * @param settings of the links
   * @param congestion learns the times of the answers, and lengthens the time-out
   */
  OutboundLink(
      boolean forClients,
      LinkAddress address,
      LinkLoop loop,
      LinkSettings settings,
      Congestion congestion) {
    this.forClients = forClients;
    this.address = address;
    this.loop = loop;
    this.congestion = congestion;
    this.maxPendingBytes = settings.maxPendingBytes();
    this.patience = settings.timeout().toNanos() / 8; // half of the time between two pings
    this.notBefore = System.nanoTime();
  }

  LinkAddress address() {
    return address;
  }

  private String kind() {
    return forClients ? "client" : "replication";
  }

  boolean isOpen() {
    return open != null;
  }

  @Override
  public boolean isLost() {
    return open == null && System.nanoTime() - lostUntil < 0;
  }

  @Override
  public boolean isBlocked() {
    return open == null && System.nanoTime() - blockedUntil < 0;
  }

  @Override
  public long roundTrip() {
    return roundTrip;
  }

  @Override
  public Runnable onLoss(Runnable listener) {
    lossListeners.add(listener);
    return () -> lossListeners.remove(listener);
  }

  /** Bytes that wait to be written. */
  long pendingBytes() {
    Connection connection = open;
    return connection == null ? 0 : connection.pendingBytes.get();
  }

  @Override
  public boolean send(PeerMessage message) {
    Connection connection = openConnection();
    return connection != null
        && !connection.isOverdue
        && connection.wire.mayHost(message.group(), message.to())
        && send(connection, PeerFrames.encode(message));
  }

  @Override
  public void check() {
    Connection connection = open;
    if (connection != null) {
      connection.used = true;
    }
  }

  /** See {@link ReplicaLinks#carrier}. */
  ReplicaLinks.@Nullable Carrier carrier(String node) {
    Connection connection = openConnection();
    return connection != null && connection.wire.mayBe(node) ? new ForClients(connection) : null;
  }

  private final class ForClients implements ReplicaLinks.Carrier {
    private final Connection connection;

    ForClients(Connection connection) {
      this.connection = connection;
    }

    @Override
    public void send(ClientFrame frame) {
      OutboundLink.this.send(connection, frame.encode());
    }

    @Override
    public boolean isOpen() {
      return connection == open && !loop.isStopped();
    }

    @Override
    public boolean isClosing() {
      return connection.isClosing;
    }

    @Override
    public boolean isBroken() {
      return !isOpen() && (!connection.isDrained || connection.used);
    }

    @Override
    public boolean isDoubtful() {
      return connection.isDoubtful(System.nanoTime(), patience);
    }

    @Override
    public long pendingBytes() {
      return connection.pendingBytes.get();
    }
  }

  /** Returns the connection if it is open, and otherwise has the loop open it when that is due. */
  private @Nullable Connection openConnection() {
    Connection connection = open;
    if (loop.isStopped()) {
      return null;
    }
    if (connection == null
        && System.nanoTime() - notBefore >= 0
        && wanted.compareAndSet(false, true)) {
      loop.open(this);
    }
    return connection;
  }

  private boolean send(Connection connection, ByteBuffer frame) {
    connection.used = true;
    int size = frame.remaining();
    long waiting = connection.pendingBytes.addAndGet(size);
    if (waiting > maxPendingBytes && waiting > size) { // one alone always goes
      connection.pendingBytes.addAndGet(-size);
      return true; // lost: the receiver is too slow, and would be with remoting
    }
    connection.pending.add(frame);
    if (waiting >= BATCH_BYTES) {
      write(connection);
    } else {
      Loops.writeAfterRound(writeIfOpen);
    }
    return true;
  }

  private void writeIfOpen() {
    Connection connection = open;
    if (connection != null) {
      write(connection);
    }
  }

  @Override
  public boolean sendPromptly(PeerMessage message) {
    Connection connection = open;
    boolean slow =
        connection != null
            && (connection.pendingBytes.get() > PROMPT_BYTES
                || connection.isDoubtful(System.nanoTime(), patience));
    return !slow && send(message);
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
    long before = remotingAskedAt.get();
    return now - before >= interval && remotingAskedAt.compareAndSet(before, now);
  }

  private void write(Connection connection) {
    while (!connection.pending.isEmpty() && connection.writing.compareAndSet(false, true)) {
      try {
        if (!writeAll(connection)) {
          loop.resumeWhenWritable(connection);
          return; // which goes on as the one who writes
        }
      } catch (IOException e) {
        loop.close(this, connection, e);
        return;
      }
      connection.writing.set(false);
    }
  }

  /** The loop goes on with what the socket did not take. */
  void resume(Connection connection) {
    try {
      if (writeAll(connection)) {
        SelectionKey key = connection.key;
        if (key != null) {
          key.interestOps(SelectionKey.OP_READ);
        }
        connection.writing.set(false);
        write(connection);
      }
    } catch (IOException e) {
      loop.close(this, connection, e);
    }
  }

  /**
   * Writes what is pending; called by the one who writes. If the socket is full, or others add more
   * all the time, the loop writes the rest: a partition has other work.
   *
   * @return true if nothing is left
   */
  private static boolean writeAll(Connection connection) throws IOException {
    ByteBuffer out = connection.out;
    for (int round = 0; round < MAX_ROUNDS; round++) {
      fill(connection, out);
      if (out.position() == 0) {
        return connection.wire.flush();
      }
      out.flip();
      int written = connection.wire.write(out);
      out.compact();
      connection.pendingBytes.addAndGet(-written);
      if (out.position() > 0) {
        return false;
      }
    }
    return false;
  }

  private static void fill(Connection connection, ByteBuffer out) {
    while (out.hasRemaining()) {
      ByteBuffer frame = connection.rest == null ? connection.pending.poll() : connection.rest;
      if (frame == null) {
        return;
      }
      int fits = Math.min(out.remaining(), frame.remaining());
      out.put(out.position(), frame, frame.position(), fits).position(out.position() + fits);
      frame.position(frame.position() + fits);
      connection.rest = frame.hasRemaining() ? frame : null;
    }
  }

  // From here on: called by the loop.

  /** Tells whether there is no connection, and the pause after the last attempt is over. */
  boolean mayOpen(long now) {
    return current == null && now - notBefore >= 0;
  }

  void opening(Connection connection, long now) {
    current = connection;
    connection.awaitsPong = true;
    connection.pingedAt = now;
    connection.silentSince = now;
  }

  /** The socket is connected: greeting and first ping go; it is open when the answer is there. */
  void connected(Connection connection, SelectionKey key, long now) {
    if (connection.key != null) {
      return;
    }
    connection.key = key;
    ByteBuffer greeting = LinkGreeting.to(address);
    connection.pendingBytes.addAndGet(greeting.remaining());
    connection.pending.add(greeting);
    ping(connection, now);
  }

  /**
   * Tells whether the other side has been silent for too long, also while it is connected to. Sends
   * the pings, too: often while the link is used, and seldom otherwise, since devices between the
   * two sides may forget idle connections.
   */
  boolean isSilent(Connection connection, long now, long timeout) {
    connection.isOverdue = connection.awaitsPong && now - connection.silentSince > 2 * timeout;
    if (connection.awaitsPong) {
      long allowed = connection == open ? congestion.linkTimeout(address.host(), timeout) : timeout;
      return now - connection.silentSince > allowed;
    }
    if (connection == open && now - connection.pingedAt > (connection.used ? patience : QUIET)) {
      connection.used = false;
      ping(connection, now);
    }
    return false;
  }

  /**
   * Tells whether to close the connection now, because one side has a new certificate. A connection
   * for clients first turns new frames away, and waits until the other side has confirmed a ping
   * that no frame has followed for a while.
   */
  boolean isDueForRenewal(Connection connection, long now) {
    if (connection.isClosing) {
      connection.isDrained =
          !connection.used
              && !connection.awaitsPong
              && connection.pendingBytes.get() == 0
              && now - connection.pingedAt > patience;
      return connection.isDrained;
    }
    boolean isOutdated = connection.isOutdatedThere || connection.wire.isOutdated();
    if (isOutdated && forClients && connection == open) {
      connection.isClosing = true;
      connection.used = true; // asks for that ping
      return false;
    }
    return isOutdated;
  }

  /**
   * Lets the closing of a client link reset it. Otherwise the operating system would go on sending
   * for minutes, and could deliver a write long after its client has given it up.
   */
  void discardUnsent(Connection connection) {
    try {
      if (forClients) {
        connection.channel().setOption(StandardSocketOptions.SO_LINGER, 0);
      }
    } catch (IOException e) {
      logger.debug("a silent link was closed meanwhile", e);
    }
  }

  private void ping(Connection connection, long now) {
    connection.awaitsPong = true;
    connection.pingedAt = now;
    connection.silentSince = now;
    connection.pendingBytes.addAndGet(PING.remaining());
    connection.pending.add(PING.duplicate());
    write(connection);
  }

  /** The other side has read all up to the last ping, or still reads what precedes it. */
  void heard(Connection connection, byte pong) {
    long took = System.nanoTime() - connection.pingedAt;
    congestion.answered(address.host(), pong == InboundLink.STILL_READING ? Long.MAX_VALUE : took);
    if (pong == InboundLink.STILL_READING) {
      connection.silentSince = System.nanoTime();
      return;
    }
    connection.isOutdatedThere |= pong == InboundLink.PONG_OUTDATED;
    connection.awaitsPong = false;
    // Slower answers have waited in a queue or for a processor.
    connection.fastestPong = Math.min(connection.fastestPong, took);
    roundTrip = connection.fastestPong;
    if (open == null && connection == current) {
      backOff = backOff.reset();
      mentioned = false;
      connection.openedAt = System.nanoTime();
      lostUntil = connection.openedAt;
      open = connection;
      logger.info("{} link to {} opened", kind(), address);
    }
  }

  @Nullable Connection current() {
    return current;
  }

  /** It failed, or was never there. */
  void closed(Connection connection, Throwable cause, long now) {
    if (connection != current) {
      return;
    }
    boolean wasOpen = open != null;
    open = null;
    current = null;
    notBefore = now + backOff.pause();
    backOff = backOff.doubled();
    wanted.set(false);
    // A link that is still needed fails again well within this time.
    blockedUntil = wasOpen ? now : now + 30_000_000_000L;
    if (wasOpen || !mentioned) {
      mentioned = true;
      logger.info(
          "{} link to {} {}, its messages go by remoting: {}",
          kind(),
          address,
          wasOpen ? "closed" : "cannot be opened",
          cause.toString());
    }
  }

  /**
   * The other side has ended an open connection, which is {@link #closed} by now. Unless that
   * happens all the time, the link opens again at once, so that a living process is soon cleared.
   */
  void lost(Connection connection, long now) {
    if (forClients) {
      return;
    }
    lostUntil = now + ReplicaLinks.LOST_FOR;
    lossListeners.forEach(Runnable::run);
    if (now - connection.openedAt > backOff.first()) {
      backOff = backOff.reset();
      notBefore = now;
      loop.open(this);
    }
  }

  /** It is being connected to, or there was no socket for it: it may be wanted again later. */
  void notYet(long now) {
    notBefore = now + backOff.pause();
    wanted.set(false);
  }
}
