package org.raftactors.examples.kv;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;
import org.raftactors.admin.auth.Access;
import org.raftactors.admin.auth.BrowserGuard;
import org.raftactors.admin.auth.TokenGuard;

/**
 * Checks the token of each request. A server without tokens instead keeps foreign web pages away. A
 * refused request goes on with a {@link RefusedException}.
 */
@ChannelHandler.Sharable
final class KvAccess extends ChannelInboundHandlerAdapter {

  /** Load balancers ask for these under any host name, and the answers hold no data. */
  private static final Pattern HEALTH = Pattern.compile("/health/(live|ready|leader)(\\?.*)?");

  private final @Nullable TokenGuard tokens;

  /** Only for loopback: elsewhere, clients may know the node by any name. */
  private final @Nullable BrowserGuard hostNames;

  KvAccess(ActorSystem<?> system, InetSocketAddress listensAt) {
    boolean hasTokens = !system.settings().config().getString(TokenGuard.SETTING).isEmpty();
    boolean isLoopback = !listensAt.isUnresolved() && listensAt.getAddress().isLoopbackAddress();
    tokens = hasTokens ? new TokenGuard(system, KvAccess::needed) : null;
    hostNames = !hasTokens && isLoopback ? new BrowserGuard(system) : null;
  }

  static Access needed(String method, String path) {
    if (path.startsWith("/kv/") || path.equals("/kv") || path.equals("/kv-digest")) {
      return method.equals("GET") || method.equals("HEAD") ? Access.READ : Access.WRITE;
    }
    return Access.ofAdminRoutes(method, path);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object part) {
    if (part instanceof HttpRequest head && head.decoderResult().isSuccess()) {
      refusal(head)
          .map(response -> DecoderResult.failure(new RefusedException(response)))
          .ifPresent(head::setDecoderResult);
    }
    context.fireChannelRead(part);
  }

  private Optional<HttpResponse> refusal(HttpRequest head) {
    String method = head.method().name();
    HttpHeaders headers = head.headers();
    if (tokens != null) {
      return tokens.refusal(method, head.uri(), headers.get(HttpHeaderNames.AUTHORIZATION, ""));
    }
    Optional<HttpResponse> refusal =
        BrowserGuard.otherOrigin(method, name -> headers.get(name, ""));
    return refusal.isPresent() || hostNames == null || HEALTH.matcher(head.uri()).matches()
        ? refusal
        : hostNames.foreignHost(headers.get(HttpHeaderNames.HOST, ""));
  }
}
