package org.raftactors.link;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.util.function.Consumer;
import org.raftactors.codec.DecodeException;
import org.raftactors.codec.PeerFrames;
import org.raftactors.codec.PeerMessage;
import org.raftactors.codec.UnknownTypeException;
import org.raftactors.monitoring.ThrottledLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The receiving side of a link: a thread of its own that reads, decodes, and passes on. It ends
 * with the connection, or when something comes that is no frame; the sender then opens another.
 */
final class InboundLink implements Runnable {

  private static final Logger logger = LoggerFactory.getLogger(InboundLink.class);
  private static final ThrottledLog throttled = new ThrottledLog(logger);

  private static final int BUFFER_BYTES = 256 << 10;

  private final Wire wire;
  private final long maxFrameBytes;
  private final LongFrames longFrames;
  private final Consumer<PeerMessage> receiver;
  private final Consumer<InboundLink> onEnd;
  private final ByteBuffer in;
  private final ByteBuffer pong = ByteBuffer.allocateDirect(1);

  /**
   * A link whose greeting was right.
   *
   * @param wire blocking
   * @param maxFrameBytes a longer frame ends the link
   * @param longFrames the budget of all links for frames that exceed their buffers
   * @param receiver gets the messages, on the thread that runs this
   * @param onEnd told at the end
   */
  InboundLink(
      Wire wire,
      long maxFrameBytes,
      LongFrames longFrames,
      Consumer<PeerMessage> receiver,
      Consumer<InboundLink> onEnd) {
    this.wire = wire;
    this.maxFrameBytes = maxFrameBytes;
    this.longFrames = longFrames;
    this.in = wire.allocate(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    this.receiver = receiver;
    this.onEnd = onEnd;
  }

  @Override
  public void run() {
    try {
      while (wire.read(in) >= 0) {
        in.flip();
        takeFrames();
        in.compact();
      }
    } catch (DecodeException e) {
      throttled.error("a replication link brought what is no message, and is closed", e);
    } catch (ClosedChannelException e) {
      logger.debug("a replication link was closed");
    } catch (IOException e) {
      logger.debug("a replication link broke", e);
    } finally {
      close();
      onEnd.accept(this);
    }
  }

  void close() {
    try {
      wire.channel().close();
    } catch (IOException e) {
      logger.debug("a replication link could not be closed", e);
    }
  }

  private void takeFrames() throws IOException {
    while (in.remaining() >= PeerFrames.LENGTH_BYTES) {
      int length = in.getInt(in.position());
      if (length < 0 || length > maxFrameBytes) {
        throw new DecodeException(
            "a frame of %d bytes, but the limit is %d (a higher pekko.remote.artery.advanced.maximum-frame-size raises it)"
                .formatted(length, maxFrameBytes));
      }
      if (in.remaining() - PeerFrames.LENGTH_BYTES < length
          && length <= BUFFER_BYTES - PeerFrames.LENGTH_BYTES) {
        return; // the rest comes with the next read
      }
      in.position(in.position() + PeerFrames.LENGTH_BYTES);
      if (length == 0) {
        answerPing();
      } else if (length <= BUFFER_BYTES) {
        takeMessage(frame(length));
      } else {
        takeLongMessage(length);
      }
    }
  }

  private void takeLongMessage(int length) throws IOException {
    longFrames.claim(wire.channel(), length);
    try {
      takeMessage(frame(length));
    } finally {
      longFrames.release(wire.channel());
    }
  }

  /** A replica of a later release may say more than this one understands. */
  private void takeMessage(byte[] frame) throws IOException {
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

  /** Each frame has an array of its own, which the entries in it keep. */
  private byte[] frame(int length) throws IOException {
    byte[] bytes = new byte[length];
    int there = Math.min(length, in.remaining());
    in.get(bytes, 0, there);
    ByteBuffer rest = ByteBuffer.wrap(bytes).position(there);
    while (rest.position() < length) {
      // The JDK reads through a direct buffer of the size that is asked for, and keeps that.
      rest.limit(Math.min(bytes.length, rest.position() + BUFFER_BYTES));
      if (wire.read(rest) < 0) {
        throw new ClosedChannelException();
      }
    }
    return bytes;
  }

  private void answerPing() throws IOException {
    if (wire.isOutdated()) {
      throw new IOException("this node has a new certificate");
    }
    pong.clear();
    while (pong.hasRemaining()) {
      wire.write(pong);
    }
  }
}
