package org.raftactors.examples.kv;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadLevel;

/**
 * Shortcut past Pekko HTTP for the frequent requests: writes and linearizable reads of keys that
 * need no decoding. The routes would give the same answers.
 */
final class SingleKeys {

  private static final AsciiString IDEMPOTENCY_KEY = AsciiString.cached(IdempotencyKey.HEADER);
  private static final Pattern TARGET = Pattern.compile("/kv/([A-Za-z0-9_-][A-Za-z0-9._-]*)");
  private static final Pattern HOST =
      Pattern.compile("[A-Za-z0-9.-]+(:([0-9]{1,4}|[1-5][0-9]{4}))?");

  private final KvRoutes routes;
  private final KvLimits limits;

  SingleKeys(KvRoutes routes, KvLimits limits) {
    this.routes = routes;
    this.limits = limits;
  }

  /**
   * Answers a request.
   *
   * @param request without errors
   * @param body a value that is not too large
   * @return null if the request needs the routes
   */
  @Nullable CompletionStage<HttpResponse> answer(HttpRequest request, ByteString body) {
    Matcher target = TARGET.matcher(request.uri());
    if (!target.matches()
        || target.group(1).length() > limits.maxKeyBytes()
        || !request.protocolVersion().equals(HttpVersion.HTTP_1_1)
        || Conditions.areIn(request.headers())
        || !HOST.matcher(request.headers().get(HttpHeaderNames.HOST, "")).matches()) {
      return null;
    }
    String key = target.group(1);
    return switch (request.method().name()) {
      case "PUT" -> write(request, new KvCommand.Put(key, body));
      case "DELETE" -> write(request, new KvCommand.Delete(key));
      case "GET" -> routes.read(key, ReadLevel.LINEARIZABLE);
      default -> null;
    };
  }

  private CompletionStage<HttpResponse> write(HttpRequest request, KvCommand command) {
    return routes.write(command, Conditions.NONE, request.headers().getAll(IDEMPOTENCY_KEY));
  }
}
