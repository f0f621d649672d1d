package org.raftactors.internal.network.link;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channel;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.codec.ClientFrame;
import org.raftactors.internal.support.codec.DecodeException;
import org.raftactors.internal.support.codec.PeerFrames;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.codec.UnknownTypeException;
import org.raftactors.internal.support.loop.Loops;
import org.raftactors.internal.support.loop.SocketReader;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The receiving side of a link. In each round, a loop lets it read one buffer, decode the frames,
 * and pass them on. It ends with the connection, or when something comes that is no frame; the
 * sender then opens another. The loop owns its buffers, but any thread may close it.
 */
final class InboundLink implements SocketReader, Channel {

  private static final Logger logger = LoggerFactory.getLogger(InboundLink.class);
  private static final ThrottledLog throttled = new ThrottledLog(logger);

  private static final int BUFFER_BYTES = 256 << 10;

  private static final byte PONG = 0;

  /** Answers a ping, and asks the sender to close the link. */
  static final byte PONG_OUTDATED = 1;

  /** Says that bytes arrive, although no ping does. */
  static final byte STILL_READING = 2;

  private final Wire wire;
  private final long patience;
  private final long maxFrameBytes;
  private final LongFrames longFrames;
  private final Consumer<PeerMessage> receiver;
  private final Consumer<ClientFrame> clients;
  private final Consumer<InboundLink> onEnd;
  private final ByteBuffer in;
  private final ByteBuffer pong = ByteBuffer.allocateDirect(1);
  private volatile @Nullable Selector selector;

  /** A frame that does not fit into {@link #in}, and of which {@link #filled} bytes have come. */
  private byte @Nullable [] unfinished;

  private int filled;

  /** The time of the first read since the last answer, or {@link ReplicaLinks#NEVER}. */
  private long readingSince = ReplicaLinks.NEVER;

  private boolean pinged;
  private boolean isForReplicas;

  /**
   * A link whose greeting was right.
   *
   * @param wire non-blocking
   * @param timeout after which the other side gives up a link that does not answer
   * @param maxFrameBytes a longer frame ends the link
   * @param longFrames the budget of all links for frames that exceed their buffers
   * @param receiver gets the messages on the loop, so it must not block
   * @param clients gets the frames of clients in the same way
   * @param onEnd told at the end, perhaps more than once
   */
  InboundLink(
      Wire wire,
      Duration timeout,
      long maxFrameBytes,
      LongFrames longFrames,
      Consumer<PeerMessage> receiver,
      Consumer<ClientFrame> clients,
      Consumer<InboundLink> onEnd) {
    this.wire = wire;
    this.patience = timeout.toNanos() / 3; // A ping that nothing holds up comes within a quarter.
    this.maxFrameBytes = maxFrameBytes;
    this.longFrames = longFrames;
    this.in = wire.allocate(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    this.receiver = receiver;
    this.clients = clients;
    this.onEnd = onEnd;
  }

  /** Lets one of the loops read this link from now on. */
  void start(Loops loops) throws IOException {
    selector = loops.watch(wire.channel(), this);
  }

  @Override
  public Next read() {
    try {
      if (wire.read(in) >= 0) {
        boolean wasFull = !in.hasRemaining();
        in.flip();
        boolean hasRoom = takeFrames();
        in.compact();
        answer(System.nanoTime());
        return !hasRoom ? Next.LATER : wasFull ? Next.AT_ONCE : Next.WHEN_READABLE;
      }
    } catch (DecodeException e) {
      throttled.error("a replication link brought what is no message, and is closed", e);
    } catch (IOException e) {
      logger.debug("a replication link broke", e);
    }
    close();
    return Next.WHEN_READABLE;
  }

  @Override
  public boolean isOpen() {
    return wire.channel().isOpen();
  }

  @Override
  public void close() {
    try {
      wire.channel().close();
    } catch (IOException e) {
      logger.debug("a replication link could not be closed", e);
    }
    Selector watching = selector;
    if (watching != null) {
      watching.wakeup(); // The other side learns of the closing only when the selector has.
    }
    longFrames.release(this);
    onEnd.accept(this);
  }

  /** Returns false if the next frame is long, and there is no room for it yet. */
  private boolean takeFrames() throws IOException {
    while (fillUnfinished() && in.remaining() >= PeerFrames.LENGTH_BYTES) {
      int length = in.getInt(in.position());
      if (length < 0 || length > maxFrameBytes) {
        throw new DecodeException(
            "a frame of %d bytes, but the limit is %d (a higher pekko.remote.artery.advanced.maximum-frame-size raises it)"
                .formatted(length, maxFrameBytes));
      }
      boolean isLong = length > BUFFER_BYTES - PeerFrames.LENGTH_BYTES;
      if (!isLong && in.remaining() - PeerFrames.LENGTH_BYTES < length) {
        return true; // the rest comes with the next read
      }
      if (isLong && !longFrames.claim(this, length, System.nanoTime())) {
        return false;
      }
      in.position(in.position() + PeerFrames.LENGTH_BYTES);
      if (length == 0) {
        pinged = true;
      } else if (isLong) {
        unfinished = new byte[length];
        filled = 0;
      } else {
        byte[] frame = new byte[length]; // The entries in a frame keep its array.
        in.get(frame);
        takeMessage(frame);
      }
    }
    return true;
  }

  /** Returns false if a long frame still lacks bytes. */
  private boolean fillUnfinished() throws IOException {
    byte[] frame = unfinished;
    if (frame == null) {
      return true;
    }
    int part = Math.min(frame.length - filled, in.remaining());
    in.get(frame, filled, part);
    filled += part;
    if (filled < frame.length) {
      return false;
    }
    unfinished = null;
    longFrames.release(this);
    takeMessage(frame);
    return true;
  }

  /** A replica of a later release may say more than this one understands. */
  private void takeMessage(byte[] frame) throws IOException {
    if (ClientFrame.isOne(frame)) {
      ClientFrame decoded = ClientFrame.decode(frame);
      if (!wire.mayBe(decoded.sender())) {
        throw new IOException("a client's frame in the name of another node");
      }
      clients.accept(decoded);
      return;
    }
    isForReplicas = true;
    PeerMessage message;
    try {
      message = PeerFrames.decode(frame);
    } catch (UnknownTypeException e) {
      logger.debug("a message on a replication link is left out", e);
      return;
    }
    if (!wire.mayHost(message.group(), message.from())) {
      throw new IOException("a message in the name of another node");
    }
    receiver.accept(message);
  }

  /** A sender causes only a few answers a second, so the socket always has room for them. */
  private void answer(long now) throws IOException {
    readingSince = readingSince == ReplicaLinks.NEVER ? now : readingSince;
    if (!pinged && now - readingSince < patience) {
      return;
    }
    longFrames.renew(this, now);
    boolean isOutdated = wire.isOutdated();
    byte answer = !pinged ? STILL_READING : isOutdated ? PONG_OUTDATED : PONG;
    readingSince = ReplicaLinks.NEVER;
    pinged = false;
    // Replicas send again what is lost. Clients cannot, so their node must close the link itself.
    if (isOutdated && isForReplicas) {
      throw new IOException("this node has a new certificate");
    }
    if (wire.write(pong.clear().put(0, answer)) == 0 || !wire.flush()) {
      throw new IOException("the other side does not read the answers to its pings");
    }
  }
}
