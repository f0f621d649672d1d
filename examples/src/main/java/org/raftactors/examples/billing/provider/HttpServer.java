package org.raftactors.examples.billing.provider;

import static io.netty.handler.codec.http.HttpHeaderNames.CONNECTION;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_LENGTH;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_TYPE;
import static io.netty.handler.codec.http.HttpHeaderNames.RETRY_AFTER;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/** Serves HTTP/1.1 with Netty. One thread runs all connections, so a handler must not block. */
@SuppressWarnings("try") // Closing waits, and so may be interrupted.
public final class HttpServer implements AutoCloseable {

  public record Reply(int status, String text, long retryAfterSeconds) {
    public Reply(int status, String text) {
      this(status, text, 0);
    }
  }

  public interface Handler {
    /** The server completes the reply itself if the caller has gone, or if the server stops. */
    void handle(HttpRequest request, CompletableFuture<Reply> reply);
  }

  private static final int MOST_CONNECTIONS = 10_000;
  private static final int BACKLOG = 256; // In a longer queue, most callers would have gone.

  /**
   * The thread accepts this many connections each time that it has served the open ones. With more,
   * more callers get 503 instead of a timeout in an extreme overload, but fewer are served.
   */
  private static final int ACCEPTED_PER_PASS = 8;

  private static final int IDLE_SECONDS = 60;
  private static final Reply NO_OUTCOME =
      new Reply(504, "Unknown: there is no outcome yet. Retry with the same id.");

  private final EventLoopGroup thread =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("http"), NioIoHandler.newFactory());
  private final Set<Channel> idle = new LinkedHashSet<>(); // The longest idle is the first.
  private final Set<CompletableFuture<Reply>> underWay = new HashSet<>();
  private final Semaphore lateReplies = new Semaphore(0);
  private final Channel listener;
  private volatile boolean closing;

  /** Opens the port. The function makes the handler, which may use the server's thread. */
  public HttpServer(
      String host,
      int port,
      int maxConnections,
      Function<ScheduledExecutorService, Handler> handlers)
      throws IOException {
    Handler handler = handlers.apply(thread);
    var limits = new HttpDecoderConfig().setMaxHeaderSize(16_384);
    var connections =
        new ChannelInitializer<Channel>() {
          @Override
          protected void initChannel(Channel channel) {
            if (idle.size() + underWay.size() >= maxConnections) {
              var unused = (idle.isEmpty() ? channel : removeLongestIdle()).close();
            }
            channel
                .pipeline()
                .addLast(new IdleStateHandler(0, IDLE_SECONDS, 0))
                .addLast(new HttpServerCodec(limits, Integer.MAX_VALUE))
                .addLast(new HttpServerExpectContinueHandler(), new Connection(channel, handler));
          }
        };
    var server = new ServerBootstrap().group(thread).channel(NioServerSocketChannel.class);
    // Read on after a request, to see before any work whether its caller has closed the connection.
    var reader = new AdaptiveRecvByteBufAllocator().respectMaybeMoreData(false);
    server.childOption(ChannelOption.RECVBUF_ALLOCATOR, reader);
    server.option(ChannelOption.SO_BACKLOG, BACKLOG);
    var acceptor = new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(ACCEPTED_PER_PASS);
    server.option(ChannelOption.RECVBUF_ALLOCATOR, acceptor);
    try {
      listener = server.childHandler(connections).bind(host, port).sync().channel();
    } catch (Exception e) {
      var unused = thread.shutdownGracefully();
      throw new IOException("cannot listen at " + host + ":" + port + ": " + e, e);
    }
  }

  /** Leaves half of the file descriptors to the node. */
  public static int affordableConnections() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? (int) Math.min(MOST_CONNECTIONS, unix.getMaxFileDescriptorCount() / 2)
        : MOST_CONNECTIONS;
  }

  int port() {
    return ((InetSocketAddress) listener.localAddress()).getPort();
  }

  private Channel removeLongestIdle() {
    Channel longest = idle.iterator().next();
    idle.remove(longest);
    return longest;
  }

  /** Lets callers leave their open connections, until a second passes without a reply. */
  @Override
  public void close() throws InterruptedException {
    listener.close().sync();
    closing = true;
    Instant deadline = Instant.now().plusSeconds(4);
    while (Instant.now().isBefore(deadline) && lateReplies.tryAcquire(1, TimeUnit.SECONDS)) {
      lateReplies.drainPermits();
    }
    var open = thread.submit(() -> underWay.toArray(CompletableFuture<?>[]::new)).sync().getNow();
    CompletableFuture.allOf(open).completeOnTimeout(null, 8, TimeUnit.SECONDS).join();
    thread.submit(() -> List.copyOf(underWay).forEach(each -> each.complete(NO_OUTCOME))).sync();
    thread.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
  }

  /** Answers the requests of one connection, one after the other. It ignores their bodies. */
  private final class Connection extends SimpleChannelInboundHandler<HttpObject> {
    private final Channel channel;
    private final Handler handler;
    private final Queue<HttpRequest> requests = new ArrayDeque<>();
    private int complete; // The number of those requests that have arrived in full.
    private CompletableFuture<Reply> reply = CompletableFuture.completedFuture(NO_OUTCOME);

    Connection(Channel channel, Handler handler) {
      this.channel = channel;
      this.handler = handler;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      idle.add(channel);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
      if (part instanceof HttpRequest request) {
        requests.add(request);
      }
      if (part.decoderResult().isFailure()) {
        requests.stream()
            .skip(complete)
            .forEach(broken -> broken.setDecoderResult(part.decoderResult()));
      } else if (!(part instanceof LastHttpContent)) {
        return;
      }
      if (++complete == 1) {
        thread.execute(this::answerNext);
      } else {
        channel.config().setAutoRead(false); // This caller does not wait for its replies.
      }
    }

    private void answerNext() {
      if (!channel.isActive()) {
        return;
      }
      HttpRequest request = requests.element();
      reply = new CompletableFuture<>();
      idle.remove(channel);
      underWay.add(reply);
      var unused = reply.thenAccept(result -> send(request, result));
      if (request.decoderResult().isFailure()) {
        reply.complete(malformed(request.decoderResult().cause()));
        return;
      }
      try {
        handler.handle(request, reply);
      } catch (RuntimeException e) {
        reply.complete(new Reply(500, e.toString()));
      }
    }

    private static Reply malformed(Throwable cause) {
      int status =
          cause instanceof TooLongHttpLineException
              ? 414
              : cause instanceof TooLongHttpHeaderException ? 431 : 400;
      return new Reply(status, "The request is not valid HTTP: " + cause.getMessage());
    }

    @SuppressWarnings("CollectionUndefinedEquality") // Futures are equal only to themselves.
    private void send(HttpRequest request, Reply result) {
      underWay.remove(reply);
      if (!channel.isActive()) {
        return;
      }
      idle.add(channel);
      var body = Unpooled.wrappedBuffer((result.text() + "\n").getBytes(UTF_8));
      var status = HttpResponseStatus.valueOf(result.status());
      var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
      response.headers().set(CONTENT_TYPE, "text/plain; charset=UTF-8");
      response.headers().set(CONTENT_LENGTH, body.readableBytes());
      if (result.retryAfterSeconds() > 0) {
        response.headers().set(RETRY_AFTER, result.retryAfterSeconds());
      }
      // A rejected caller must connect again, so that rejections cannot take all of the time.
      boolean ends = closing || result.status() == 503 || request.decoderResult().isFailure();
      boolean stays = !ends && HttpUtil.isKeepAlive(request);
      response.headers().set(CONNECTION, stays ? "keep-alive" : "close");
      if (closing) {
        lateReplies.release();
      }
      channel.writeAndFlush(response).addListener(sent -> next(stays && sent.isSuccess()));
    }

    private void next(boolean stays) {
      requests.remove();
      if (!stays) {
        var unused = channel.close();
      } else if (--complete > 0) {
        thread.execute(this::answerNext);
      } else {
        channel.config().setAutoRead(true);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      idle.remove(channel);
      reply.complete(NO_OUTCOME);
    }

    /** Only a reply restarts the idle time, so a request that never ends is cut off, too. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof IdleStateEvent && reply.isDone()) {
        var unused = channel.close();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      if (!(failure instanceof IOException)) {
        LoggerFactory.getLogger(HttpServer.class).warn("An HTTP connection has failed", failure);
      }
      var unused = channel.close();
    }
  }
}
