package org.raftactors.admin.internal.http;

import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.process.Threads;

/**
 * {@code GET /metrics}. Micrometer is loaded by the first scrape, so that a start does not pay for
 * it. One scrape runs at a time, and requests that come meanwhile share its answer.
 */
final class MetricsRoute {

  private static final String TEXT_FORMAT = "text/plain; version=0.0.4; charset=utf-8";

  private final ActorSystem<?> system;
  private @Nullable CompletableFuture<HttpResponse> running;

  /** Used by one scrape after the other. */
  private @Nullable Supplier<?> scraper;

  MetricsRoute(ActorSystem<?> system) {
    this.system = system;
  }

  Route create() {
    return Directives.path(
        "metrics", () -> Directives.get(() -> Directives.completeWithFuture(answer())));
  }

  private synchronized CompletionStage<HttpResponse> answer() {
    if (running == null || running.isDone()) {
      running = CompletableFuture.supplyAsync(this::scrape, MetricsRoute::onOwnThread);
    }
    return running;
  }

  /** The node's pools may be full of calls that hang, just when its metrics are needed. */
  private static void onOwnThread(Runnable scrape) {
    Threads.daemon("raft-metrics-scrape", scrape).start();
  }

  private HttpResponse scrape() {
    try {
      if (scraper == null) {
        var make =
            Class.forName("org.raftactors.metrics.Scraper")
                .getDeclaredConstructor(ActorSystem.class);
        make.setAccessible(true);
        scraper = (Supplier<?>) make.newInstance(system);
      }
      byte[] text = scraper.get().toString().getBytes(StandardCharsets.UTF_8);
      return HttpResponse.create().withEntity(ContentTypes.parse(TEXT_FORMAT), text);
    } catch (ReflectiveOperationException | LinkageError e) {
      return unusable(e instanceof InvocationTargetException call ? call.getTargetException() : e);
    }
  }

  static HttpResponse unusable(Throwable cause) {
    if (!(cause instanceof ClassNotFoundException || cause instanceof LinkageError)) {
      throw new IllegalStateException("the metrics cannot be bound: " + cause, cause);
    }
    String need =
        cause instanceof LinkageError
            ? "one version, 1.14 or later, of micrometer-core and micrometer-registry-prometheus"
            : "the artifact raft-cluster-metrics";
    String message = "metrics need %s on the class path (%s)".formatted(need, cause);
    return BasicRoutes.error(StatusCodes.NOT_FOUND, "no-metrics", message);
  }
}
