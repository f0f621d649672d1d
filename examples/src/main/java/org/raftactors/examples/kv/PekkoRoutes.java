package org.raftactors.examples.kv;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.ParsingErrorHandler;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.http.javadsl.model.headers.Host;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.http.scaladsl.model.ExceptionWithErrorInfo;
import org.apache.pekko.http.scaladsl.model.IllegalUriException;
import org.apache.pekko.http.scaladsl.model.StatusCode;
import org.apache.pekko.http.scaladsl.model.StatusCodes;
import org.apache.pekko.http.scaladsl.model.Uri;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.parboiled2.ParserInput;

/** Routes of Pekko HTTP for requests that Netty has read. */
final class PekkoRoutes {

  private final org.apache.pekko.actor.ActorSystem system;
  private final ServerSettings settings;
  private final SingleKeys singleKeys;

  /** Stands in for the {@code Host} header, which HTTP/1.0 does not require. */
  private final org.apache.pekko.http.scaladsl.model.headers.Host defaultHost;

  private final ParsingErrorHandler malformed;
  private final Function<HttpRequest, CompletionStage<HttpResponse>> routes;

  PekkoRoutes(
      ActorSystem<?> system,
      org.apache.pekko.http.javadsl.settings.ServerSettings settings,
      KvRoutes routes,
      KvLimits limits) {
    this.system = system.classicSystem();
    this.settings = (ServerSettings) settings;
    this.defaultHost =
        this.settings.defaultHostHeader().isEmpty()
            ? org.apache.pekko.http.scaladsl.model.headers.Host.apply("localhost")
            : this.settings.defaultHostHeader();
    this.malformed = this.settings.parsingErrorHandlerInstance(this.system);
    this.routes = routes.create().handler(system);
    this.singleKeys = new SingleKeys(routes, limits);
  }

  /**
   * Answers a request, or says what is wrong with it.
   *
   * @param head may be one that could not be parsed
   * @param body all of it, or nothing if it is too large for every route
   * @param length of the whole body
   */
  CompletionStage<HttpResponse> answer(
      io.netty.handler.codec.http.HttpRequest head, ByteString body, long length) {
    Throwable failure = head.decoderResult().cause();
    if (failure instanceof RefusedException refusal) {
      return CompletableFuture.completedStage(refusal.response);
    }
    int maxUriLength = settings.parserSettings().maxUriLength();
    if (failure instanceof TooLongHttpLineException || head.uri().length() > maxUriLength) {
      return refused(
          StatusCodes.UriTooLong(),
          "URI length exceeds the configured limit of " + maxUriLength + " characters");
    }
    if (failure != null) {
      return refused(
          failure instanceof TooLongHttpHeaderException
              ? StatusCodes.RequestHeaderFieldsTooLarge()
              : StatusCodes.BadRequest(),
          Objects.toString(failure.getMessage(), "The request cannot be parsed"));
    }
    if (!HttpVersion.HTTP_1_1.equals(head.protocolVersion())
        && !HttpVersion.HTTP_1_0.equals(head.protocolVersion())) {
      return refused(
          StatusCodes.HttpVersionNotSupported(),
          StatusCodes.HttpVersionNotSupported().defaultMessage());
    }
    Optional<HttpMethod> method = HttpMethods.lookup(head.method().name());
    if (method.isEmpty()) {
      return refused(StatusCodes.NotImplemented(), "Unsupported HTTP method");
    }
    if (length > 0 && !method.get().isEntityAccepted()) {
      return refused(
          StatusCodes.UnprocessableContent(), head.method() + " requests must not have an entity");
    }
    String ambiguity = ambiguity(head.headers());
    if (ambiguity != null) {
      return refused(StatusCodes.BadRequest(), ambiguity);
    }
    CompletionStage<HttpResponse> shortcut =
        body.length() == length ? singleKeys.answer(head, body) : null;
    if (shortcut != null) {
      return shortcut;
    }
    return CompletableFuture.completedStage(method.get())
        .thenComposeAsync(known -> route(head, known, body, length), system.dispatcher());
  }

  /** Finds what Netty accepts, though a proxy may see another end or target of the request. */
  private static @Nullable String ambiguity(HttpHeaders headers) {
    List<String> codings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
    if (!codings.isEmpty() && !String.join(",", codings).equalsIgnoreCase("chunked")) {
      return "Unsupported Transfer-Encoding";
    }
    if (headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY1)) {
      // Netty takes the next 8 bytes for the body, as an old draft of WebSocket has it.
      return "Sec-WebSocket-Key1 is not supported";
    }
    return headers.getAll(HttpHeaderNames.HOST).size() > 1
        ? "HTTP message must not contain more than one Host header"
        : null;
  }

  private CompletionStage<HttpResponse> route(
      io.netty.handler.codec.http.HttpRequest head,
      HttpMethod method,
      ByteString body,
      long length) {
    try {
      HttpRequest request = request(head, method, body, length);
      if (head.uri().startsWith("/kv/") && request.getUri().path().equals("/")) {
        // The page is not the value of the key "..".
        return CompletableFuture.completedStage(
            Answers.error(
                StatusCodes.NotFound(), "no-such-path", StatusCodes.NotFound().defaultMessage()));
      }
      return routes.apply(request);
    } catch (ExceptionWithErrorInfo e) {
      return refused(StatusCodes.BadRequest(), e.info());
    } catch (Exception e) {
      return CompletableFuture.failedStage(e);
    }
  }

  private HttpRequest request(
      io.netty.handler.codec.http.HttpRequest head,
      HttpMethod method,
      ByteString body,
      long length) {
    List<HttpHeader> headers = new ArrayList<>();
    // The routes read all other headers as text: to parse one can take Pekko HTTP seconds.
    head.headers()
        .forEach(
            header ->
                headers.add(
                    header.getKey().equalsIgnoreCase("Host")
                        ? HttpHeader.parse(header.getKey(), header.getValue())
                        : RawHeader.create(header.getKey(), header.getValue())));
    if (HttpVersion.HTTP_1_1.equals(head.protocolVersion())
        && headers.stream().noneMatch(Host.class::isInstance)) {
      throw new IllegalUriException(
          new ErrorInfo("Request is missing required `Host` header", "", ""));
    }
    boolean isRead = method == HttpMethods.HEAD && settings.transparentHeadRequests();
    HttpRequest request =
        HttpRequest.create()
            .withMethod(isRead ? HttpMethods.GET : method)
            .withHeaders(headers)
            .withEntity(
                body.length() == length
                    ? HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, body)
                    : HttpEntities.create(
                        ContentTypes.APPLICATION_OCTET_STREAM, length, Source.empty()));
    return ((org.apache.pekko.http.scaladsl.model.HttpRequest) request)
        .withUri(
            Uri.parseHttpRequestTarget(
                ParserInput.apply(head.uri()),
                StandardCharsets.UTF_8,
                settings.parserSettings().uriParsingMode()))
        .withEffectiveUri(false, defaultHost);
  }

  private CompletionStage<HttpResponse> refused(StatusCode status, String problem) {
    return refused(status, new ErrorInfo(problem, "", ""));
  }

  private CompletionStage<HttpResponse> refused(StatusCode status, ErrorInfo problem) {
    return CompletableFuture.completedStage(
        malformed
            .handle(status, problem, system.log(), settings)
            .addHeader(Connection.create("close")));
  }
}
