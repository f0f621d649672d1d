package org.raftactors.http;

import io.netty.channel.Channel;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.Flow;
import org.raftactors.http.Connections.Connection;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * Sends the parts of a body, each when the last has been written. The reply ends its connection,
 * and the end of the connection cancels the parts. If they fail, the last chunk is left out, so the
 * caller sees that the body is incomplete.
 */
final class StreamedReply implements Flow.Subscriber<Object> {

  private final HttpServerRequest request;
  private final Channel channel;
  private volatile Runnable askForPart = () -> {};

  StreamedReply(HttpServerRequest request) {
    this.request = request;
    this.channel = SharedThread.channelOf(request);
  }

  @Override
  public void onSubscribe(Flow.Subscription parts) {
    askForPart = () -> parts.request(1);
    channel.closeFuture().addListener(closed -> parts.cancel());
    whileOpen(
        () -> {
          if (request.method().equals(HttpMethod.HEAD)) {
            connection().write(request, new byte[0], true);
          } else {
            request.response().setChunked(true).writeHead().onSuccess(any -> askForPart.run());
          }
        });
  }

  @Override
  public void onNext(Object part) {
    Buffer bytes = Buffer.buffer((byte[]) part);
    whileOpen(() -> connection().writePart(request, bytes).onSuccess(any -> askForPart.run()));
  }

  @Override
  public void onError(Throwable failure) {
    WebRoutes.LOG.warn("the body of an HTTP reply has failed", LogText.redact(failure));
    whileOpen(() -> connection().drop());
  }

  @Override
  public void onComplete() {
    whileOpen(() -> connection().write(request, new byte[0], true));
  }

  private Connection connection() {
    return channel.pipeline().get(Connection.class);
  }

  private void whileOpen(Runnable step) {
    Runnable checked =
        () -> {
          if (channel.isActive() && !request.response().ended()) {
            step.run();
          }
        };
    if (channel.isActive()) { // Otherwise the thread may have ended.
      channel.eventLoop().execute(checked);
    }
  }
}
