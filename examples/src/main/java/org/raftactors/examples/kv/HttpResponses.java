package org.raftactors.examples.kv;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.DateTime;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/** Writes the responses of Pekko HTTP's routes, streamed ones only as fast as the client reads. */
final class HttpResponses {

  private final ActorSystem<?> system;
  private final String server;

  HttpResponses(ActorSystem<?> system, ServerSettings settings) {
    this.system = system;
    this.server = settings.getServerHeader().map(HttpHeader::value).orElse("");
  }

  /**
   * Writes a response.
   *
   * @param request the request that it answers
   * @param isLast true if the connection is closed after it
   * @return done when the system has all bytes; fails if the client is gone or the stream breaks
   */
  CompletionStage<Done> write(
      Channel client, HttpRequest request, HttpResponse response, boolean isLast) {
    HttpResponseStatus status =
        HttpResponseStatus.valueOf(response.status().intValue(), response.status().reason());
    if (response.entity() instanceof HttpEntity.Strict entity) {
      ByteString body = entity.getData();
      var whole =
          new DefaultFullHttpResponse(
              HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body.asByteBuffer()));
      setHeaders(whole.headers(), request, response, isLast);
      if (!status.equals(HttpResponseStatus.NOT_MODIFIED)) { // there it is the value's length
        whole.headers().set("Content-Length", body.length());
      }
      return written(client.writeAndFlush(whole));
    }
    var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
    setHeaders(head.headers(), request, response, isLast);
    if (request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
      head.headers().set("Transfer-Encoding", "chunked");
    }
    var unused = client.writeAndFlush(head);
    return response
        .entity()
        .getDataBytes()
        .take(request.method().equals(HttpMethod.HEAD) ? 0 : Long.MAX_VALUE)
        .mapAsync(
            1,
            bytes ->
                written(
                    client.writeAndFlush(
                        new DefaultHttpContent(Unpooled.wrappedBuffer(bytes.asByteBuffer())))))
        .runWith(Sink.ignore(), system)
        .thenCompose(done -> written(client.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT)));
  }

  /** True if the client wants to go on, and can tell where the response ends. */
  boolean canFollow(HttpRequest request, HttpResponse response) {
    return HttpUtil.isKeepAlive(request)
        && response.getHeader("Connection").isEmpty()
        && (response.entity() instanceof HttpEntity.Strict
            || request.protocolVersion().equals(HttpVersion.HTTP_1_1));
  }

  private void setHeaders(
      HttpHeaders headers, HttpRequest request, HttpResponse response, boolean isLast) {
    for (HttpHeader header : response.getHeaders()) {
      headers.add(header.name(), header.value());
    }
    if (!headers.contains(HttpHeaderNames.CACHE_CONTROL)) {
      // Otherwise a cache may answer a linearizable read with an old 200 or 404.
      headers.set("Cache-Control", HttpHeaderValues.NO_STORE);
    }
    if (!server.isEmpty()) {
      headers.set("Server", server);
    }
    headers.set("Date", DateTime.now().toRfc1123DateTimeString());
    if (isLast) {
      headers.set("Connection", "close");
    } else if (request.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
      headers.set("Connection", "keep-alive");
    }
    if (!response.entity().isKnownEmpty()) {
      headers.set("Content-Type", response.entity().getContentType().toString());
    }
  }

  private static CompletionStage<Done> written(ChannelFuture write) {
    CompletableFuture<Done> written = new CompletableFuture<>();
    write.addListener(
        done -> {
          if (done.isSuccess()) {
            written.complete(Done.getInstance());
          } else {
            written.completeExceptionally(done.cause());
          }
        });
    return written;
  }
}
