package org.raftactors.examples.metrics;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /metrics}. Micrometer is loaded by the first scrape, so that a start does not pay for
 * it. One scrape runs at a time, and requests that come meanwhile share its answer.
 */
public final class MetricsRoute {

  private static final String TEXT_FORMAT = "text/plain; version=0.0.4; charset=utf-8";

  private final ActorSystem<?> system;
  private @Nullable CompletableFuture<HttpResponse> running;

  /** Used by one scrape after the other. */
  private @Nullable Scraper scraper;

  private MetricsRoute(ActorSystem<?> system) {
    this.system = system;
  }

  /**
   * Makes the route. It checks no caller.
   *
   * @param system the actor system of the node
   * @return to be made once for a node
   */
  public static Route of(ActorSystem<?> system) {
    MetricsRoute route = new MetricsRoute(system);
    return Directives.path(
        "metrics", () -> Directives.get(() -> Directives.completeWithFuture(route.answer())));
  }

  private synchronized CompletionStage<HttpResponse> answer() {
    if (running == null || running.isDone()) {
      running = CompletableFuture.supplyAsync(this::scrape, MetricsRoute::onOwnThread);
    }
    return running;
  }

  /** The node's pools may be full of calls that hang, just when its metrics are needed. */
  private static void onOwnThread(Runnable scrape) {
    Thread thread = new Thread(scrape, "metrics-scrape");
    thread.setDaemon(true);
    thread.start();
  }

  private HttpResponse scrape() {
    if (scraper == null) {
      scraper = new Scraper(system);
    }
    return HttpResponse.create()
        .withEntity(
            ContentTypes.parse(TEXT_FORMAT), scraper.scrape().getBytes(StandardCharsets.UTF_8));
  }
}
