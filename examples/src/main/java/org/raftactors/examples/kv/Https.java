package org.raftactors.examples.kv;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.raftactors.admin.server.HttpsSettings;
import org.raftactors.security.RefusalReason;
import org.raftactors.security.Security;

/** TLS on the connections of clients, by {@code kv.https}. Reports those that fail. */
@ChannelHandler.Sharable
final class Https extends ChannelInboundHandlerAdapter {

  private final Security security;
  private final Supplier<SSLEngine> engines;
  private final Executor handshakes;

  private Https(ActorSystem<?> system, Supplier<SSLEngine> engines) {
    this.security = Security.get(system);
    this.engines = engines;
    this.handshakes = system.dispatchers().lookup(DispatcherSelector.blocking());
  }

  /** Returns nothing if clients are to speak plain HTTP. */
  static Optional<Https> of(ActorSystem<?> system) {
    return HttpsSettings.engines(system, "kv.https").map(made -> new Https(system, made));
  }

  void secure(Channel client) {
    client.pipeline().addFirst(new SslHandler(engines.get(), handshakes), this);
  }

  /**
   * Closes a connection at once if the client gives up during the handshake. The TLS handler would
   * hold it for seconds, to send a notice that nobody reads.
   */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    SslHandler tls = context.pipeline().get(SslHandler.class);
    if (event instanceof ChannelInputShutdownEvent && !tls.handshakeFuture().isSuccess()) {
      var unused = context.pipeline().context(tls).close();
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    if (!(failure.getCause() instanceof SSLException cause)) {
      context.fireExceptionCaught(failure);
      return;
    }
    String peer =
        context.channel().remoteAddress() instanceof InetSocketAddress from
            ? from.getHostString()
            : "";
    if (cause instanceof NotSslRecordException) { // its message may quote the request
      security.refused("http", RefusalReason.PLAIN_TEXT, peer, "the client must use https://");
    } else {
      security.refused("http", RefusalReason.HANDSHAKE, peer, String.valueOf(cause.getMessage()));
    }
    var unused = context.close();
  }
}
