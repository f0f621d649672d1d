package org.raftactors.http;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundInvoker;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the number of a server's connections, and the memory of their unfinished requests and
 * unread replies. Vert.x has neither bound. Jetty's limit stops accepting, so that idle connections
 * would keep good callers out, whereas a new connection replaces an idle one here. Only the
 * server's thread may use it.
 */
final class Connections {

  static final int MOST_BODY_BYTES = 1 << 20;

  /** The estimate for a connection includes this much, so a small request is never refused. */
  static final int SMALL_BYTES = 16 << 10;

  static final int SWEEP_SECONDS = 5;
  private static final int IDLE_SECONDS = 60;
  private static final int MOST_HEADERS = 100;

  // Estimates of the memory. A connection keeps a buffer for its longest line. A body is in a
  // buffer that doubles, and in a copy of that.
  private static final int PLAIN_BYTES = 32 << 10;
  private static final int TLS_BYTES = 96 << 10;
  private static final int HEADER_BYTES = 200;
  private static final int COPIES = 3;

  private final Set<Connection> open = new HashSet<>();

  /** Holds the connections without a request under way. The longest idle is the first. */
  private final Set<Connection> idle = new LinkedHashSet<>();

  /** Holds the connections that hold much memory. The first has done so for longest. */
  private final Set<Connection> holders = new LinkedHashSet<>();

  private final WebPolicy policy;
  private final long mostConnections;
  private final long mostBytes;
  private long allHeld;

  /** Leaves half of the file descriptors to the node. */
  Connections(long heap, boolean tls, WebPolicy policy) {
    this.policy = policy;
    long most = Math.min(policy.mostConnections(), heap / 4 / (tls ? TLS_BYTES : PLAIN_BYTES));
    mostConnections =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? Math.min(most, unix.getMaxFileDescriptorCount() / 2)
            : most;
    mostBytes = heap / 8;
  }

  /** Returns the policy's limit, as far as the memory for requests allows it. */
  long mostBodyBytes(String method) {
    return Math.min(policy.mostBodyBytes(method), Math.max(MOST_BODY_BYTES, mostBytes / COPIES));
  }

  /** Counts a new connection, which takes the place of the longest idle one if there is no room. */
  void add(Channel channel) {
    var added = new Connection(channel);
    channel.pipeline().replace(HttpRequestDecoder.class, "httpDecoder", added);
    channel.closeFuture().addListener(closed -> added.drop());
    idle.add(added);
    open.add(added);
    if (open.size() > mostConnections) {
      idle.iterator().next().drop();
    }
  }

  /** Single bytes do not restart the idle time, so a request that never ends is cut off, too. */
  void sweep() {
    for (Connection each : List.copyOf(idle)) {
      Runnable whenLate = each.whenBodyIsLate;
      long waited = each.idleSeconds;
      each.idleSeconds += SWEEP_SECONDS;
      if (whenLate == null && waited >= IDLE_SECONDS) {
        each.drop();
      } else if (whenLate != null && SECONDS.toMillis(waited) >= policy.bodyTimeout().toMillis()) {
        whenLate.run();
      }
    }
  }

  /**
   * Replaces the decoder of Vert.x, which would queue pipelined requests without counting them. It
   * decodes the next request only when the reply to the last has been written.
   */
  final class Connection extends HttpRequestDecoder {
    private final Channel channel;
    private Buffer body = Buffer.buffer(0);
    private long mostBody = MOST_BODY_BYTES;
    private @Nullable Runnable whenBodyIsLate;
    private boolean awaitsReply;
    private long held;
    private int headers;
    private int idleSeconds;

    private Connection(Channel channel) {
      super(
          new HttpDecoderConfig()
              .setMaxInitialLineLength(policy.mostLineBytes())
              .setMaxHeaderSize(policy.mostHeaderBytes()));
      this.channel = channel;
    }

    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
      if (++headers > MOST_HEADERS) {
        throw new TooLongHttpHeaderException("there are more than " + MOST_HEADERS + " headers");
      }
      hold(held + HEADER_BYTES);
      return super.splitHeaderName(line, start, length);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
        throws Exception {
      if (awaitsReply) {
        channel.config().setAutoRead(false);
        return;
      }
      int before = in.readerIndex();
      super.decode(context, in, out);
      awaitsReply = !out.isEmpty() && out.get(out.size() - 1) instanceof LastHttpContent;
      // The rest of a longer body is discarded.
      hold(
          Math.min(
              held + (long) COPIES * (in.readerIndex() - before),
              COPIES * Math.max(mostBody, MOST_BODY_BYTES)));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
      if (awaitsReply) {
        context.fireChannelReadComplete(); // The decoder would ask for more bytes.
      } else {
        super.channelReadComplete(context);
      }
    }

    /** Begins the body of a request that the server has admitted. */
    void expect(long mostBodyBytes, Runnable whenLate) {
      mostBody = mostBodyBytes;
      whenBodyIsLate = whenLate;
      idleSeconds = 0;
    }

    /** Keeps a part of the body, and returns false if the body is too long. */
    boolean append(Buffer part) {
      int mebibytes = body.length() >> 20;
      if ((body.appendBuffer(part).length() >> 20) > mebibytes) {
        idleSeconds = 0;
      }
      return body.length() <= mostBody;
    }

    /** Gives up the complete request, which its handler now has, and returns its body. */
    byte[] begin() {
      byte[] bytes = body.getBytes();
      body = Buffer.buffer(0);
      whenBodyIsLate = null;
      headers = 0;
      idle.remove(this);
      hold(0);
      return bytes;
    }

    long held() {
      return held;
    }

    /** Writes a reply. If that ends the connection, a caller that still sends gets time to read. */
    void write(HttpServerRequest request, byte[] reply, boolean ends) {
      whenBodyIsLate = null;
      idleSeconds = 0;
      idle.add(this);
      Future<Void> written = request.response().end(Buffer.buffer(reply));
      hold(held + (written.isComplete() ? 0 : reply.length));
      if (ends) {
        Runnable close =
            () -> {
              var unused = channel.close();
            };
        written.onComplete(
            any -> {
              int seconds = request.isEnded() ? 0 : 2;
              var unused = channel.eventLoop().schedule(close, seconds, SECONDS);
            });
      } else {
        written.onSuccess(any -> readOn());
      }
    }

    /** Writes a part of a streamed reply. The connection is idle while the caller does not read. */
    Future<Void> writePart(HttpServerRequest request, Buffer part) {
      idleSeconds = 0;
      idle.add(this);
      return request.response().write(part).andThen(written -> idle.remove(this));
    }

    private void readOn() {
      hold(0);
      awaitsReply = false;
      if (!channel.config().isAutoRead() && channel.isActive()) {
        channel.config().setAutoRead(true);
        // This decodes the bytes that have waited. The handler of TLS would not pass it on.
        var tls = channel.pipeline().context(SslHandler.class);
        ChannelInboundInvoker previous = tls != null ? tls : channel.pipeline();
        previous.fireChannelRead(Unpooled.EMPTY_BUFFER).fireChannelReadComplete();
      }
    }

    /** Sets the memory of this connection, and drops the oldest holders if it is too much. */
    private void hold(long bytes) {
      allHeld -= holders.contains(this) ? held : 0;
      held = bytes;
      boolean counts = held > SMALL_BYTES && channel.isOpen();
      var unused = counts ? holders.add(this) : holders.remove(this);
      allHeld += counts ? held : 0;
      while (allHeld > mostBytes && holders.size() > 1) {
        holders.iterator().next().drop();
      }
    }

    /** Closes at once, although the caller has not read all that was written. */
    void drop() {
      allHeld -= holders.remove(this) ? held : 0;
      body = Buffer.buffer(0);
      open.remove(this);
      idle.remove(this);
      channel.unsafe().close(channel.voidPromise());
    }
  }
}
