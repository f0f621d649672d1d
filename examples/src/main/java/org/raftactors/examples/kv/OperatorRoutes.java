package org.raftactors.examples.kv;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.RejectionHandler;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.scaladsl.model.IllegalUriException;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.javadsl.AsPublisher;
import org.apache.pekko.stream.javadsl.JavaFlowSupport;
import org.apache.pekko.util.ByteString;
import org.raftactors.cluster.WebReply;
import org.raftactors.http.WebCall;

/** Passes requests to the routes for operators, which are written for Pekko HTTP. */
final class OperatorRoutes {

  /** The routes read no other headers, and no body. */
  private static final List<String> HEADERS =
      List.of("Accept-Encoding", "Authorization", "Host", "Origin", "Sec-Fetch-Site");

  private final ActorSystem<?> system;
  private final Function<HttpRequest, CompletionStage<HttpResponse>> routes;

  OperatorRoutes(ActorSystem<?> system, Route routes) {
    var rejections = RejectionHandler.defaultHandler().mapRejectionResponse(OperatorRoutes::asJson);
    this.system = system;
    this.routes = Directives.handleRejections(rejections, () -> routes).handler(system);
  }

  /** Answers on a thread of Pekko, because the server's thread must not wait for a report. */
  CompletionStage<WebReply> answer(WebCall call) {
    return completedStage(call).thenComposeAsync(this::route, system.executionContext());
  }

  private CompletionStage<WebReply> route(WebCall call) {
    Optional<HttpMethod> method =
        HttpMethods.lookup(call.method().equals("HEAD") ? "GET" : call.method());
    if (method.isEmpty() || !call.target().startsWith("/")) {
      return completedStage(Answers.bad("'" + call + "' must be a known method and a path"));
    }
    try {
      HttpRequest request =
          HttpRequest.create("http://localhost" + call.target()).withMethod(method.get());
      for (String name : HEADERS) {
        Optional<String> value = call.header(name);
        request =
            value.isEmpty() ? request : request.addHeader(RawHeader.create(name, value.get()));
      }
      return routes.apply(request).thenApply(response -> replyOf(response, system));
    } catch (IllegalUriException e) {
      return completedStage(Answers.bad(e.info().summary()));
    } catch (Exception e) {
      throw new IllegalStateException("the routes for operators have failed", e);
    }
  }

  static WebReply replyOf(HttpResponse response, ActorSystem<?> system) {
    Map<String, String> headers = new HashMap<>();
    response.getHeaders().forEach(header -> headers.put(header.name(), header.value()));
    HttpEntity entity = response.entity();
    if (!entity.isKnownEmpty()) {
      headers.put("Content-Type", entity.getContentType().toString());
    }
    // A stream that began before the server subscribes would give up after a few seconds.
    Flow.Publisher<byte[]> parts =
        subscriber ->
            entity
                .getDataBytes()
                .map(ByteString::toArray)
                .runWith(
                    JavaFlowSupport.Sink.<byte[]>asPublisher(AsPublisher.WITHOUT_FANOUT), system)
                .subscribe(subscriber);
    Object body = entity instanceof HttpEntity.Strict whole ? whole.getData().toArray() : parts;
    return new WebReply(response.status().intValue(), body, headers);
  }

  /** Puts Pekko's plain text about a request that no route takes into the form of all errors. */
  private static HttpResponse asJson(HttpResponse response) {
    if (!(response.entity() instanceof HttpEntity.Strict text)) {
      return response;
    }
    int status = response.status().intValue();
    String error =
        switch (status) {
          case 400 -> "bad-request";
          case 404 -> "no-such-path";
          case 405 -> "method-not-allowed";
          default -> "refused";
        };
    Object body = Answers.error(status, error, text.getData().utf8String()).body();
    return response.withEntity(ContentTypes.APPLICATION_JSON, body + "\n");
  }
}
