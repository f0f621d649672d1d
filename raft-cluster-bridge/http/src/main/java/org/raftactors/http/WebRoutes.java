package org.raftactors.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.cluster.WebReply;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/**
 * Chooses the handler of a request by its method and path. The first route that fits wins. A route
 * for {@code GET} also answers {@code HEAD}.
 *
 * <p>One thread calls all handlers, so <b>a handler must not block</b>. Give blocking work to an
 * executor with a bounded queue. The stage may complete on any thread. If a handler throws, or its
 * stage fails, the caller gets 500. The same holds if it reports success, by any status below 400
 * except 202, although a write of its request is not committed.
 */
public final class WebRoutes {

  static final ThrottledLog LOG = new ThrottledLog(LoggerFactory.getLogger(WebServer.class));
  private static final Pattern PARAMETER = Pattern.compile("\\{(\\w+)(?::(.+))?}");

  private record Segment(String name, Pattern rule) {}

  private record Route(List<Segment> path, Function<WebCall, CompletionStage<WebReply>> handler) {
    String method() {
      return path.get(0).rule.pattern().strip();
    }

    boolean takes(String method) {
      String own = path.get(0).rule.pattern();
      return own.equals(method) || (own.equals("GET ") && method.equals("HEAD "));
    }

    boolean hasPathOf(WebCall call) {
      boolean fits = path.size() == call.segments.size();
      for (int i = 1; fits && i < path.size(); i++) {
        fits = path.get(i).rule.matcher(call.segments.get(i)).matches();
      }
      return fits;
    }
  }

  private final List<Route> routes = new CopyOnWriteArrayList<>();
  private volatile Function<WebCall, CompletionStage<WebReply>> otherwise = this::notFound;

  /** Begins without routes. */
  public WebRoutes() {}

  /**
   * Adds a route.
   *
   * @param route a method and a path, such as {@code POST /accounts/{name}/deposits}. A segment in
   *     braces is a {@linkplain WebCall#path parameter}. It can have a regular expression without a
   *     slash, as in {@code {cents:\d+}}.
   * @param handler answers the requests of this route
   * @return these routes
   */
  public WebRoutes on(String route, Function<WebCall, CompletionStage<WebReply>> handler) {
    if (!route.matches("[A-Z]+ (/([^/{}]*|\\{\\w+(:[^/]+)?}))+")) {
      throw new IllegalArgumentException(
          "the route '" + route + "' must be a method and a path, such as GET /accounts/{name}");
    }
    var path = List.of(route.split("/", -1)).stream().map(WebRoutes::segment).toList();
    routes.add(new Route(path, handler));
    return this;
  }

  /**
   * Replaces the answers 404 and 405. No route fits a path with an invalid escape.
   *
   * @param handler answers the requests that fit no route
   * @return these routes
   */
  public WebRoutes otherwise(Function<WebCall, CompletionStage<WebReply>> handler) {
    otherwise = handler;
    return this;
  }

  /**
   * Answers a request without a server, as in a test.
   *
   * @param request a method and a target, such as {@code GET /accounts/alice?page=2}
   * @param headers the headers
   * @param body the body, which may be empty
   * @return the reply, which never fails
   */
  public CompletionStage<WebReply> answer(
      String request, Map<String, String> headers, String body) {
    var anyCase = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
    anyCase.putAll(headers);
    String[] words = request.split(" ", 2);
    return answer(
        WebCall.of(words[0], words[words.length - 1], anyCase::get, body.getBytes(UTF_8)));
  }

  CompletionStage<WebReply> answer(WebCall call) {
    return completedFuture(call)
        .thenCompose(it -> handlerOf(it).apply(it))
        .thenApply(reply -> Objects.requireNonNull(reply, "the handler has returned no reply"))
        .thenApply(reply -> call.allows(reply.status()) ? reply : claimsTooMuch())
        .exceptionally(WebRoutes::failed);
  }

  private static WebReply claimsTooMuch() {
    LOG.warn("a route gets 500, as it reports success without a committed write. Return its reply");
    return WebReply.of(500, "Unknown: the write may not be committed. Retry with the same id.");
  }

  static WebReply failed(Throwable failure) {
    Throwable inner = failure instanceof CompletionException ? failure.getCause() : null;
    Throwable cause = inner != null ? inner : failure;
    if (cause instanceof WebCall.BadRequestException bad) {
      return WebReply.of(400, bad.reason);
    }
    LOG.warn("an HTTP request has failed, and is answered with 500", LogText.redact(cause));
    return WebReply.of(500, "The request has failed. The log of this node has the cause.");
  }

  private Function<WebCall, CompletionStage<WebReply>> handlerOf(WebCall call) {
    for (Route route : routes) {
      if (route.hasPathOf(call) && route.takes(call.segments.get(0))) {
        call.names = route.path.stream().map(Segment::name).toList();
        return route.handler;
      }
    }
    return otherwise;
  }

  private CompletionStage<WebReply> notFound(WebCall call) {
    String text = "There is no route for '" + call + "'.";
    var others = routes.stream().filter(route -> route.hasPathOf(call)).map(Route::method);
    String allowed = String.join(", ", others.distinct().toList());
    return completedFuture(
        allowed.isEmpty()
            ? WebReply.of(404, text)
            : WebReply.of(405, text).withHeader("Allow", allowed));
  }

  private static Segment segment(String text) {
    Matcher it = PARAMETER.matcher(text);
    return it.matches()
        ? new Segment(it.group(1), Pattern.compile(it.group(2) == null ? "(?s).+" : it.group(2)))
        : new Segment("/", Pattern.compile(text, Pattern.LITERAL));
  }
}
