package org.raftactors.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.impl.transports.TransportInternal;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.raftactors.internal.support.process.Threads;

/**
 * Lets one thread accept and serve the connections of Vert.x. A thread that only accepts would pass
 * on more connections than the other can serve. Only this class uses the internals of Vert.x.
 */
final class SharedThread extends NioTransport {

  /**
   * The thread accepts this many connections each time that it has served the open ones. With more,
   * more callers get 503 instead of a timeout in an extreme overload, but fewer are served.
   */
  private static final int ACCEPTED_PER_PASS = 8;

  final CompletableFuture<ServerChannel> listener = new CompletableFuture<>();
  private final ThreadFactory ofNetty = new DefaultThreadFactory("raft-http");
  final EventLoopGroup thread =
      new MultiThreadIoEventLoopGroup(1, this::newThread, ioHandlerFactory());
  private final Consumer<Channel> accepted;

  /** The function gets each new connection, when Vert.x has added its handlers. */
  SharedThread(Consumer<Channel> accepted) {
    this.accepted = accepted;
  }

  private Thread newThread(Runnable work) {
    return Threads.withoutLocals(() -> ofNetty.newThread(work));
  }

  Vertx newVertx() {
    var options = new VertxOptions().setEventLoopPoolSize(1);
    options.getFileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false);
    var level = ResourceLeakDetector.getLevel();
    var transport = new TransportInternal("nio", true, null, this);
    Vertx vertx =
        Threads.withoutLocals(Vertx.builder().with(options).withTransport(transport)::build);
    ResourceLeakDetector.setLevel(level); // Vert.x has switched it off for the whole process.
    return vertx;
  }

  static Channel channelOf(HttpServerRequest request) {
    return ((ConnectionBase) request.connection()).channel();
  }

  @Override
  public EventLoopGroup eventLoopGroup(int type, int threads, ThreadFactory factory, int ratio) {
    return thread;
  }

  @Override
  public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domainSocket) {
    listener.complete(new NioServerSocketChannel());
    return listener::join;
  }

  @Override
  public void configure(TcpConfig config, boolean domainSocket, ServerBootstrap server) {
    super.configure(config, domainSocket, server);
    var acceptor = new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(ACCEPTED_PER_PASS);
    // Read on after a request, to see before any work whether its caller has closed the connection.
    // Small reads bound the bytes that wait for a caller who does not wait for replies.
    var reader = new AdaptiveRecvByteBufAllocator(64, 2048, 16_384).respectMaybeMoreData(false);
    server.option(ChannelOption.RECVBUF_ALLOCATOR, acceptor);
    server.childOption(ChannelOption.RECVBUF_ALLOCATOR, reader.maxMessagesPerRead(4));
    var ofVertx = server.config().childHandler();
    server.childHandler(
        new ChannelInitializer<Channel>() {
          @Override
          protected void initChannel(Channel channel) {
            accepted.accept(channel.pipeline().addLast(ofVertx).channel());
          }
        });
  }
}
