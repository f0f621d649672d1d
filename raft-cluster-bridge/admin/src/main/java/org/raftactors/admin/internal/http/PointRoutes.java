package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;
import static org.apache.pekko.http.javadsl.server.Directives.post;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.raftactors.cluster.internal.operations.archive.PointRequest;

/** The route that demands a restore point. It streams its status until the point is stored. */
record PointRoutes(ActorSystem<?> system) {

  Route create() {
    return pathPrefix(
        "raft",
        () ->
            path(
                "restore-point",
                () -> post(() -> Parameters.answer(List.of("new-bases", "wait"), this::demand))));
  }

  private CompletionStage<HttpResponse> demand(Parameters given) {
    long seconds = given.has("wait") ? given.number("wait") : 60;
    return CompletableFuture.completedStage(
        PointRequest.of(system, given.flag("new-bases", false))
            .map(request -> stream(request, seconds))
            .orElseGet(
                () ->
                    BasicRoutes.error(
                        StatusCodes.SERVICE_UNAVAILABLE,
                        "rejected",
                        "this node does not run, its cluster is held until `resume`, or"
                            + " raft-actors.log-archive names no place")));
  }

  private static HttpResponse stream(PointRequest request, long seconds) {
    var lines =
        Source.tick(Duration.ZERO, Duration.ofSeconds(1), JsonNodeFactory.instance)
            .take(seconds + 1)
            .map(
                json ->
                    request
                        .poll()
                        .map(point -> json.objectNode().put("point", point.toString()))
                        .orElseGet(() -> json.objectNode().put("obstacle", request.obstacle())))
            .takeWhile(status -> !status.has("point"), true)
            .map(status -> ByteString.fromString(status + "\n"));
    return HttpResponse.create()
        .withEntity(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, lines));
  }
}
