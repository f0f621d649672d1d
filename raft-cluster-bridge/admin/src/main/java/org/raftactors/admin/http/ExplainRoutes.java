package org.raftactors.admin.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.encodeResponseWith;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.optionalHeaderValueByName;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.coding.Coder;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.PartitionId;

/** Routes that explain the cluster, or one partition. */
record ExplainRoutes(OperatedNode node) {

  Route create() {
    return concat(
        path(segment("cluster").slash("explain"), () -> get(() -> explain(Optional.empty()))),
        path(
            segment("raft").slash("partitions").slash(segment()).slash("explain"),
            id -> get(() -> partition(id))));
  }

  private Route partition(String id) {
    return id.matches("p?[0-9]{1,18}")
        ? explain(Optional.of(new PartitionId(Long.parseLong(id.replace("p", "")))))
        : complete(
            AdminRoutes.error(
                StatusCodes.BAD_REQUEST,
                "bad-request",
                "the partition is '" + id + "', but must be a number"));
  }

  private Route explain(Optional<PartitionId> partition) {
    return AdminRoutes.withoutServerTimeout(
        () ->
            compressed(
                () ->
                    completeWithFuture(
                        node.explain(partition)
                            .thenApply(
                                explanation ->
                                    AdminRoutes.json(
                                            StatusCodes.OK,
                                            PartitionJson.complete(
                                                ExplanationJson.of(
                                                    explanation, partition.isPresent()),
                                                node))
                                        .addHeader(RawHeader.create("Cache-Control", "no-store")))
                            .exceptionally(ExplainRoutes::failed))));
  }

  /** Pekko takes the first coder that a request allows, and one without the header allows all. */
  private static Route compressed(Supplier<Route> inner) {
    return optionalHeaderValueByName(
        "Accept-Encoding",
        accepted ->
            accepted.isEmpty()
                ? inner.get()
                : encodeResponseWith(List.of(Coder.Gzip, Coder.NoCoding), inner));
  }

  private static HttpResponse failed(Throwable failure) {
    return failure.getCause() instanceof IllegalArgumentException unknown
        ? AdminRoutes.error(
            StatusCodes.NOT_FOUND, "no-partition", String.valueOf(unknown.getMessage()))
        : AdminRoutes.error(
            StatusCodes.SERVICE_UNAVAILABLE, "rejected", String.valueOf(failure.getCause()));
  }
}
