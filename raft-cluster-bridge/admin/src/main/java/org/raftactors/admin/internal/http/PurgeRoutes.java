package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;
import static org.apache.pekko.http.javadsl.server.Directives.post;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.operations.purge.NodePurge;

/**
 * The routes for purging a node. A purge streams the status once a second, until the purge has
 * ended.
 */
record PurgeRoutes(RaftNode node) {

  private static final ObjectMapper JSON = new ObjectMapper();

  Route create() {
    return pathPrefix(
        "raft",
        () ->
            concat(
                path("purge", () -> post(() -> Parameters.answer(List.of("grace"), this::purge))),
                path("recording", () -> get(() -> Parameters.answer(List.of(), any -> build())))));
  }

  private CompletionStage<HttpResponse> build() {
    try {
      String json = JSON.valueToTree(node.build()).toString();
      return CompletableFuture.completedStage(
          HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, json));
    } catch (IllegalStateException e) {
      return unavailable(e);
    }
  }

  private CompletionStage<HttpResponse> purge(Parameters given) {
    long grace = given.has("grace") ? given.number("grace") : 60;
    try {
      NodePurge purge = node.purge(Duration.ofSeconds(grace));
      var lines =
          Source.tick(Duration.ZERO, Duration.ofSeconds(1), purge)
              .map(NodePurge::status)
              .takeWhile(status -> !status.step().isEmpty(), true)
              .map(status -> ByteString.fromString(JSON.writeValueAsString(status) + "\n"));
      return CompletableFuture.completedStage(
          HttpResponse.create()
              .withEntity(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, lines)));
    } catch (IllegalArgumentException e) {
      throw new Parameters.BadException("parameter " + e.getMessage());
    } catch (IllegalStateException e) {
      return unavailable(e);
    }
  }

  private static CompletionStage<HttpResponse> unavailable(IllegalStateException e) {
    return CompletableFuture.completedStage(
        BasicRoutes.error(
            StatusCodes.SERVICE_UNAVAILABLE, "rejected", String.valueOf(e.getMessage())));
  }
}
