package org.raftactors.examples.kv;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;

/**
 * Decodes the requests of one connection, and bounds the memory that they take before their turn: a
 * head (request line and headers) that is still arriving, and pipelined requests, which a client
 * sends before it has the previous answer. Beyond a small allowance, all connections share one
 * budget. The first request that finds no room is answered with 503, as the last of its connection.
 * Only the event loop touches it.
 */
final class RequestHeads {

  /** The event for a head that has not arrived in time. */
  enum Late {
    HEAD
  }

  /** Memory that a connection may use without the budget; enough for a head of 8 KiB. */
  static final int SMALL_BYTES = 16 << 10;

  /** Upper estimates of the objects for a decoded part of a request, and for each header. */
  private static final int PART_BYTES = 384;

  private static final int FIELD_BYTES = 160;

  private final BodyBudget.Share memory;
  private final Duration timeout;
  private final ConnectionTimer timer = new ConnectionTimer();

  /** Bytes of the reads since the last decoded part. */
  private long undecodedBytes;

  /** The decoder keeps a buffer for its longest line until the connection closes. */
  private long mostUndecodedBytes;

  private long queuedBytes;
  private boolean isInRequest;
  private boolean isRefused;

  /**
   * Prepares the decoding of one connection.
   *
   * @param timeout longest time for a head to arrive
   */
  RequestHeads(BodyBudget budget, Duration timeout) {
    this.memory = budget.newShare();
    this.timeout = timeout;
  }

  /** Adds the codec, and the queue in which decoded parts wait while reading is paused. */
  void addTo(ChannelPipeline pipeline, HttpDecoderConfig decoding, int maxPipelined) {
    Decoded decoded = new Decoded();
    pipeline.addLast(
        new Arrived(decoded),
        new HttpServerCodec(decoding, maxPipelined),
        decoded,
        new FlowControlHandler(),
        new Dequeued());
  }

  /** The text of an unfinished head is held twice: in the decoder's buffer, and as headers. */
  private long heldBytes() {
    return 2 * mostUndecodedBytes + queuedBytes;
  }

  private static long bytesOf(Object part) {
    if (part instanceof HttpRequest head) {
      return PART_BYTES + (long) FIELD_BYTES * head.headers().size();
    }
    return part instanceof LastHttpContent last
        ? PART_BYTES + (long) FIELD_BYTES * last.trailingHeaders().size()
        : PART_BYTES;
  }

  /** Sees the bytes before the decoder does. */
  private final class Arrived extends ChannelInboundHandlerAdapter {
    private final Decoded decoded;

    Arrived(Decoded decoded) {
      this.decoded = decoded;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      if (isRefused) {
        ReferenceCountUtil.release(bytes);
        return;
      }
      boolean begins = undecodedBytes == 0;
      undecodedBytes += ((ByteBuf) bytes).readableBytes();
      context.fireChannelRead(bytes);
      if (undecodedBytes == 0 || isRefused || !context.channel().isActive()) {
        return;
      }
      if (begins) {
        awaitHead(context);
      }
      mostUndecodedBytes = Math.max(mostUndecodedBytes, undecodedBytes);
      if (!memory.hasRoomFor(heldBytes())) {
        decoded.refuse(context.pipeline().context(decoded));
      }
      memory.hold(heldBytes());
    }

    /** The event recurs, since a connection that is still answering a request ignores it. */
    private void awaitHead(ChannelHandlerContext context) {
      timer.set(
          context.executor(),
          timeout.toMillis(),
          () -> {
            awaitHead(context);
            context.fireUserEventTriggered(Late.HEAD);
          });
    }
  }

  /** Sees the parts of requests on their way into the queue. */
  private final class Decoded extends ChannelInboundHandlerAdapter {

    @Override
    public void channelRead(ChannelHandlerContext context, Object part) {
      undecodedBytes = 0;
      timer.clear();
      if (!isRefused && queuedBytes > 0 && !memory.hasRoomFor(heldBytes() + bytesOf(part))) {
        refuse(context);
      }
      if (isRefused) {
        ReferenceCountUtil.release(part);
      } else {
        isInRequest = !(part instanceof LastHttpContent);
        // The decoder discards all that follows an error, so that input needs no memory.
        isRefused = ((HttpObject) part).decoderResult().isFailure();
        enqueue(context, part);
      }
    }

    /** Ends the present request, or stands in for the next one, with a part that has failed. */
    void refuse(ChannelHandlerContext context) {
      isRefused = true;
      HttpObject part =
          isInRequest
              ? new DefaultLastHttpContent()
              : new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
      part.setDecoderResult(DecoderResult.failure(new RefusedException(Answers.NO_MEMORY)));
      enqueue(context, part);
    }

    private void enqueue(ChannelHandlerContext context, Object part) {
      queuedBytes += bytesOf(part);
      memory.hold(heldBytes());
      context.fireChannelRead(part);
    }
  }

  /** Sees the parts that leave the queue. */
  private final class Dequeued extends ChannelInboundHandlerAdapter {

    @Override
    public void channelRead(ChannelHandlerContext context, Object part) {
      queuedBytes -= bytesOf(part);
      memory.hold(heldBytes());
      context.fireChannelRead(part);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
      memory.hold(0);
      timer.close();
    }
  }
}
