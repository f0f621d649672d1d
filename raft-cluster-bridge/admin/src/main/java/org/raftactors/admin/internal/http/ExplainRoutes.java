package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.encodeResponseWith;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.optionalHeaderValueByName;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.coding.Coder;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.PartitionId;

/** Routes that explain the cluster, or one partition. */
record ExplainRoutes(OperatedNode node) {

  /** A weight of {@code Accept-Encoding} that is above 0. */
  private static final Pattern POSITIVE = Pattern.compile("\\s*+q=(1|0\\.0*+[1-9])[.0-9]*+\\s*+");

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
            BasicRoutes.error(
                StatusCodes.BAD_REQUEST,
                "bad-request",
                "the partition is '" + id + "', but must be a number"));
  }

  private Route explain(Optional<PartitionId> partition) {
    return BasicRoutes.withoutServerTimeout(
        () ->
            compressed(
                () ->
                    completeWithFuture(
                        node.explain(partition)
                            .thenApply(
                                overview ->
                                    BasicRoutes.json(
                                        StatusCodes.OK,
                                        OverviewJson.of(overview, partition.isPresent(), node)))
                            .exceptionally(ExplainRoutes::failed))));
  }

  /**
   * Reads the header as text. Pekko's negotiation sees only a parsed header, which not every server
   * provides, and without one it allows every coding.
   */
  private static Route compressed(Supplier<Route> inner) {
    return optionalHeaderValueByName(
        "Accept-Encoding",
        accepted ->
            accepted.filter(ExplainRoutes::allowsGzip).isPresent()
                ? encodeResponseWith(List.of(Coder.Gzip, Coder.NoCoding), inner)
                : inner.get());
  }

  private static boolean allowsGzip(String accepted) {
    boolean allowsAny = false;
    for (String coding : accepted.toLowerCase(Locale.ROOT).split(",", -1)) {
      String[] nameAndWeight = coding.split(";", 2);
      String name = nameAndWeight[0].strip();
      boolean allowed = nameAndWeight.length == 1 || POSITIVE.matcher(nameAndWeight[1]).matches();
      if (name.equals("gzip")) {
        return allowed;
      }
      allowsAny |= name.equals("*") && allowed;
    }
    return allowsAny;
  }

  private static HttpResponse failed(Throwable failure) {
    return failure.getCause() instanceof IllegalArgumentException unknown
        ? BasicRoutes.error(
            StatusCodes.NOT_FOUND, "no-partition", String.valueOf(unknown.getMessage()))
        : BasicRoutes.error(
            StatusCodes.SERVICE_UNAVAILABLE, "rejected", String.valueOf(failure.getCause()));
  }
}
