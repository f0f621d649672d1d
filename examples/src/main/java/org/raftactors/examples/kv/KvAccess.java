package org.raftactors.examples.kv;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.raftactors.admin.auth.Access;
import org.raftactors.admin.auth.TokenGuard;

/**
 * Checks the token of each request. A refused one goes on as one that cannot be decoded: so it is
 * answered in its turn, as the last of its connection, and no stranger's body takes memory.
 */
@ChannelHandler.Sharable
final class KvAccess extends ChannelInboundHandlerAdapter {

  /** The mark of a refused request. */
  static final class RefusedException extends Exception {
    final HttpResponse response;

    RefusedException(HttpResponse response) {
      super(null, null, false, false);
      this.response = response;
    }
  }

  private final TokenGuard guard;

  private KvAccess(ActorSystem<?> system) {
    guard = new TokenGuard(system, KvAccess::needed);
  }

  /** Returns nothing if no tokens are configured. */
  static Optional<KvAccess> of(ActorSystem<?> system) {
    return system.settings().config().getString(TokenGuard.SETTING).isEmpty()
        ? Optional.empty()
        : Optional.of(new KvAccess(system));
  }

  private static Access needed(String method, String path) {
    if (path.startsWith("/kv/") || path.equals("/kv") || path.equals("/kv-digest")) {
      return method.equals("GET") || method.equals("HEAD") ? Access.READ : Access.WRITE;
    }
    return Access.ofAdminRoutes(method, path);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object part) {
    if (part instanceof HttpRequest head && head.decoderResult().isSuccess()) {
      String authorization = head.headers().get(HttpHeaderNames.AUTHORIZATION, "");
      guard
          .refusal(head.method().name(), head.uri(), authorization)
          .map(response -> DecoderResult.failure(new RefusedException(response)))
          .ifPresent(head::setDecoderResult);
    }
    context.fireChannelRead(part);
  }
}
