package org.raftactors.examples.kv;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.raftactors.RejectCause;
import org.raftactors.admin.auth.Access;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's connection, with one request at a time: the next one waits until the response to the
 * last one has been sent. Only the event loop touches it.
 */
final class KvConnection extends SimpleChannelInboundHandler<HttpObject> {

  private static final Logger LOG = LoggerFactory.getLogger(KvConnection.class);

  /** Takes the place of an answered request, whose headers an idle connection must not keep. */
  private static final HttpRequest NO_REQUEST =
      new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");

  /** Part of a body after which its time-out begins again. */
  private static final int BYTES_PER_TIMEOUT = 1 << 20;

  /** Events of a server that stops. */
  enum Stop {
    /** The request in flight is the last one. */
    BEGINS,
    /** It has had its time. */
    DEADLINE
  }

  private enum Phase {
    IDLE,
    RECEIVING,
    ANSWERING,
    RESPONDING,
    /** The last response has been sent. It would be lost if the socket closed with unread input. */
    DISCARDING
  }

  private final KvLimits limits;
  private final ServerSettings settings;
  private final PekkoRoutes routes;
  private final HttpResponses responses;
  private final BodyBudget.Share memory;
  private final ConnectionTimer timer = new ConnectionTimer();

  private Phase phase = Phase.IDLE;
  private HttpRequest request = NO_REQUEST;
  private ByteBuf body = Unpooled.EMPTY_BUFFER;
  private boolean isLast;
  private boolean stopping;
  private boolean inputEnded;
  private long usedAt = System.nanoTime();

  /** True once the client has sent a request before it had the last response. */
  private boolean pipelines;

  KvConnection(
      KvLimits limits,
      ServerSettings settings,
      PekkoRoutes routes,
      HttpResponses responses,
      BodyBudget budget) {
    this.limits = limits;
    this.settings = settings;
    this.routes = routes;
    this.responses = responses;
    this.memory = budget.newShare();
  }

  /** Returns the time since a connection has served a request that is not open to everybody. */
  static long unusedMillis(Channel channel, long now) {
    KvConnection own = channel.pipeline().get(KvConnection.class);
    boolean isBusy = own == null || own.phase == Phase.ANSWERING || own.isInUse();
    return isBusy ? 0 : (now - own.usedAt) / 1_000_000;
  }

  private boolean isInUse() {
    return request.decoderResult().isSuccess()
        && KvAccess.needed(request.method().name(), request.uri().split("\\?", 2)[0])
            != Access.PUBLIC;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    String queue = context.pipeline().context(FlowControlHandler.class).name();
    context.pipeline().addBefore(queue, null, new PipeliningWatch());
  }

  /**
   * Stops reading when a request comes early, so that it waits in the queue behind this handler.
   * Other clients are spared that: to stop and go on takes two system calls for each request.
   */
  private final class PipeliningWatch extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object part) {
      if (part instanceof HttpRequest && (phase == Phase.ANSWERING || phase == Phase.RESPONDING)) {
        pipelines = true;
        context.channel().config().setAutoRead(false);
      }
      context.fireChannelRead(part);
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
    if (part instanceof HttpRequest head && phase == Phase.IDLE) {
      begin(context, head);
    }
    if (part instanceof HttpContent content && phase == Phase.RECEIVING) {
      receive(context, content);
    }
  }

  private void begin(ChannelHandlerContext context, HttpRequest head) {
    phase = Phase.RECEIVING;
    request = head;
    body = Unpooled.buffer();
    awaitBody(context);
    if (head.decoderResult().isFailure()) {
      refuse(context, 0);
    } else if (HttpUtil.getContentLength(head, 0L) > maxBodyBytes()) {
      refuse(context, HttpUtil.getContentLength(head));
    } else if (HttpUtil.is100ContinueExpected(head)) {
      var unused =
          context.writeAndFlush(
              new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
  }

  /** A large body that is late beside others may have waited for this server: it can be retried. */
  private void awaitBody(ChannelHandlerContext context) {
    long millis = limits.bodyTimeout().toMillis();
    respondAfter(
        context,
        millis,
        () ->
            memory.competes()
                ? Answers.NO_MEMORY
                : incomplete("it took longer than " + millis + " ms"));
  }

  /**
   * The largest body that a route reads. Only POST and PUT may draw on the budget: no route reads
   * the body of another method, and all requests that need no token have another method.
   */
  private long maxBodyBytes() {
    if (request.method().equals(HttpMethod.POST)) {
      return limits.maxCompareAndSetBytes();
    }
    return request.method().equals(HttpMethod.PUT)
        ? limits.maxValueBytes()
        : BodyBudget.SMALL_BYTES;
  }

  private void receive(ChannelHandlerContext context, HttpContent part) {
    int length = body.readableBytes() + part.content().readableBytes();
    if (part.decoderResult().isFailure()) {
      request.setDecoderResult(part.decoderResult());
      refuse(context, 0);
    } else if (length > maxBodyBytes()) {
      refuse(context, length);
    } else if (!memory.hasRoomFor(length)) {
      respondLast(context, Answers.NO_MEMORY);
    } else {
      if (length / BYTES_PER_TIMEOUT > body.readableBytes() / BYTES_PER_TIMEOUT) {
        awaitBody(context);
      }
      memory.hold(length);
      body.writeBytes(part.content());
      if (part instanceof LastHttpContent) {
        context.channel().config().setAutoRead(!pipelines);
        answer(context, ByteString.fromArrayUnsafe(ByteBufUtil.getBytes(body)), length);
      }
    }
  }

  /** Answers a request before its end, as the last one: nobody knows where the next one begins. */
  private void refuse(ChannelHandlerContext context, long length) {
    isLast = true;
    answer(context, ByteString.emptyByteString(), length);
  }

  private void answer(ChannelHandlerContext context, ByteString data, long length) {
    phase = Phase.ANSWERING;
    body = Unpooled.EMPTY_BUFFER; // an idle connection must not keep it
    respondAfter(context, KvServer.millis(settings.getTimeouts().requestTimeout()), this::timedOut);
    var unused =
        routes
            .answer(request, data, length)
            .thenAcceptAsync(
                response -> respond(context, withinBudget(response)), context.executor())
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    exceptionCaught(context, failure);
                  }
                });
  }

  /** Refuses a read whose value there is no room for. A write must be told its outcome. */
  private HttpResponse withinBudget(HttpResponse response) {
    return !memory.hasRoomFor(bytesOf(response)) && isRead() && request.uri().startsWith("/kv/")
        ? Answers.NO_MEMORY
        : response;
  }

  private static int bytesOf(HttpResponse response) {
    return response.entity() instanceof HttpEntity.Strict whole ? whole.getData().length() : 0;
  }

  /** The answer if there is none in time: only reads have certainly changed nothing. */
  private HttpResponse timedOut() {
    return isRead()
        ? Answers.rejected(RejectCause.NO_ANSWER, "The read has got no answer in time.")
        : Answers.unknown("timed-out");
  }

  private boolean isRead() {
    return request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
  }

  private static HttpResponse incomplete(String reason) {
    return Answers.bad("the body did not arrive: " + reason);
  }

  private void respondAfter(
      ChannelHandlerContext context, long millis, Supplier<HttpResponse> response) {
    timer.set(context.executor(), millis, () -> respondLast(context, response.get()));
  }

  private void respondLast(ChannelHandlerContext context, HttpResponse response) {
    isLast = true;
    respond(context, response);
  }

  private void respond(ChannelHandlerContext context, HttpResponse response) {
    if (phase != Phase.RECEIVING && phase != Phase.ANSWERING) {
      return; // it has been answered already, as the last request
    }
    phase = Phase.RESPONDING;
    body = Unpooled.EMPTY_BUFFER;
    memory.hold(bytesOf(response));
    timer.clear();
    isLast |= !responses.canFollow(request, response);
    var unused =
        responses
            .write(context.channel(), request, response, isLast)
            .whenCompleteAsync((done, failure) -> responded(context, failure), context.executor());
  }

  private void responded(ChannelHandlerContext context, @Nullable Throwable failure) {
    memory.hold(0);
    usedAt = isInUse() ? System.nanoTime() : usedAt;
    request = NO_REQUEST;
    phase = isLast ? Phase.DISCARDING : Phase.IDLE;
    if (failure != null) {
      inputEnded = true; // the client has gone, or must see that its response is incomplete
    } else if (isLast) {
      endOutput((DuplexChannel) context.channel());
      long linger = KvServer.millis(settings.getTimeouts().lingerTimeout());
      closeAfter(context, stopping ? Math.min(linger, KvServer.LAST_ANSWERS.toMillis()) : linger);
    }
    context.channel().config().setAutoRead(true);
    closeIfDone(context);
  }

  /** A client of TLS takes an end without notice for a response that was cut off. */
  private static void endOutput(DuplexChannel client) {
    SslHandler tls = client.pipeline().get(SslHandler.class);
    (tls == null ? client.newSucceededFuture() : tls.closeOutbound())
        .addListener(
            notified -> {
              var unused = client.shutdownOutput();
            });
  }

  private void closeIfDone(ChannelHandlerContext context) {
    if (inputEnded && (phase == Phase.IDLE || phase == Phase.DISCARDING)) {
      close(context);
    }
  }

  private void closeAfter(ChannelHandlerContext context, long millis) {
    timer.set(context.executor(), millis, () -> close(context));
  }

  static void close(ChannelOutboundInvoker context) {
    var unused = context.close();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent
        || (event == RequestHeads.Late.HEAD && phase == Phase.IDLE)) {
      close(context);
    } else if (event instanceof ChannelInputShutdownEvent) {
      inputEnded = true;
      if (phase == Phase.RECEIVING) {
        respondLast(context, incomplete("the client has ended the connection"));
      }
    } else if (event == Stop.BEGINS) {
      isLast = true;
      stopping = true;
      if (phase == Phase.IDLE) { // the client's next request may be on its way
        closeAfter(context, KvServer.LAST_ANSWERS.toMillis());
      }
    } else if (event == Stop.DEADLINE) {
      respondLast(
          context,
          phase == Phase.RECEIVING || isRead() // nothing was proposed
              ? Answers.rejected(RejectCause.NODE_STOPPED, RejectCause.NODE_STOPPED.description())
              : settings.getTerminationDeadlineExceededResponse());
    }
    closeIfDone(context);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    phase = Phase.DISCARDING;
    memory.hold(0);
    timer.close();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    if (!(failure instanceof IOException)) {
      LOG.warn("A connection is closed because of an error", failure);
    }
    close(context);
  }
}
