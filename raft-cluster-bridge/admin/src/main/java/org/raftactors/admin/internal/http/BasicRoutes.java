package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.parameterOptional;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;
import static org.apache.pekko.http.javadsl.server.Directives.withoutRequestTimeout;
import static org.raftactors.admin.internal.http.SameOrigin.post;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.InputStream;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.model.headers.TimeoutAccess;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.raftactors.PartitionId;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.persistence.rocksdb.ScrubReport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes for a node's health, its replicas, snapshots, backups and scrubs. It also has the
 * forms of answers that all routes share.
 */
final class BasicRoutes {

  private static final Logger LOG = LoggerFactory.getLogger(BasicRoutes.class);

  private static final int BACKUP_CHUNK_BYTES = 64 << 10;

  private static final HttpHeader NO_STORE = RawHeader.create("Cache-Control", "no-store");

  private final OperatedNode node;

  private BasicRoutes(OperatedNode node) {
    this.node = node;
  }

  static Route of(OperatedNode node) {
    return new BasicRoutes(node).create();
  }

  /**
   * Reads the parameter {@code partition} of a request, for an application's own routes about one
   * partition.
   *
   * @param partitionIds those that there are
   * @param inner the route for the partition
   * @return answers 400 if it is none of these
   */
  static Route ofPartition(List<PartitionId> partitionIds, Function<PartitionId, Route> inner) {
    return parameterOptional(
        "partition",
        given -> {
          String text = given.orElse("");
          if (!text.matches("[0-9]{1,18}")
              || !partitionIds.contains(new PartitionId(Long.parseLong(text)))) {
            return complete(
                error(
                    StatusCodes.BAD_REQUEST,
                    "bad-request",
                    "parameter partition is '"
                        + text
                        + "', but must be one of this node's: "
                        + inWords(partitionIds)));
          }
          return inner.apply(new PartitionId(Long.parseLong(text)));
        });
  }

  private static String inWords(List<PartitionId> partitionIds) {
    List<Long> ids = partitionIds.stream().map(PartitionId::value).toList();
    if (ids.size() <= 32) {
      return ids.toString();
    }
    long first = Collections.min(ids);
    long last = Collections.max(ids);
    return first + " to " + last + (last - first < ids.size() ? "" : ", with gaps");
  }

  private Route create() {
    return concat(
        new ExplainRoutes(node).create(),
        pathPrefix(
            "raft",
            () ->
                concat(
                    path("partitions", () -> get(this::partitions)),
                    path("snapshot", () -> post(this::snapshot)),
                    path("backup", () -> get(this::backup)),
                    path("storage", () -> get(this::storage)),
                    path("scrub", () -> post(this::scrub)))),
        pathPrefix(
            "cluster",
            () -> concat(path("members", () -> get(this::members)), new NodeRoutes(node).create())),
        health(node::health));
  }

  /**
   * Serves the health checks from a source that is told whether to ignore leaderless partitions.
   */
  static Route health(Function<Boolean, CompletionStage<NodeHealth>> source) {
    return pathPrefix(
        "health",
        () ->
            concat(
                path(
                    "live", () -> get(() -> health(source.apply(false), "live", NodeHealth::live))),
                path(
                    "ready",
                    () -> get(() -> parameterOptional("ignore", it -> ready(source, it))))));
  }

  private static Route ready(
      Function<Boolean, CompletionStage<NodeHealth>> source, Optional<String> ignore) {
    String rule = "parameter ignore is '%s', but must be 'leaderless'";
    return ignore.orElse("leaderless").equals("leaderless")
        ? health(source.apply(ignore.isPresent()), "ready", NodeHealth::ready)
        : complete(error(StatusCodes.BAD_REQUEST, "bad-request", rule.formatted(ignore.get())));
  }

  private static Route health(
      CompletionStage<NodeHealth> found, String question, Predicate<NodeHealth> isGood) {
    return completeWithFuture(
        found.thenApply(
            health -> {
              boolean good = isGood.test(health);
              return json(
                  good ? StatusCodes.OK : StatusCodes.SERVICE_UNAVAILABLE,
                  Reports.health(question, good, health));
            }));
  }

  private Route members() {
    return complete(json(StatusCodes.OK, Reports.members(node)));
  }

  private Route partitions() {
    return completeWithFuture(
        node.partitions()
            .handle(
                (statuses, failure) -> {
                  if (failure == null) {
                    return json(StatusCodes.OK, Reports.partitions(node, statuses));
                  }
                  LOG.warn("The replicas have not said how they are", failure);
                  return json(
                      StatusCodes.SERVICE_UNAVAILABLE,
                      Reports.object()
                          .put("error", "rejected")
                          .put("reason", "unavailable")
                          .put("retryAfterMs", 0));
                }));
  }

  private Route snapshot() {
    return ofPartition(
        node.partitionIds(),
        partition ->
            withoutServerTimeout(
                () ->
                    completeWithFuture(
                        node.takeSnapshot(partition)
                            .handle(
                                (result, failure) ->
                                    failure == null
                                        ? answerFor(partition, result)
                                        : CompletableFuture.completedStage(noAnswer()))
                            .thenCompose(answer -> answer))));
  }

  /** A refusal may mean that the replicas of the partition are all on other nodes. */
  private CompletionStage<HttpResponse> answerFor(PartitionId partition, SnapshotResult result) {
    HttpResponse answer = answer(partition, result);
    return result instanceof SnapshotResult.NotTaken
        ? node.partitions()
            .handle(
                (here, failure) ->
                    failure != null
                            || here.isEmpty()
                            || here.stream().anyMatch(each -> each.partition().equals(partition))
                        ? answer
                        : error(
                            StatusCodes.NOT_FOUND,
                            "no-replica",
                            "node %s has no replica of %s".formatted(node.id(), partition)))
        : CompletableFuture.completedStage(answer);
  }

  /** Pekko's server would say 503, "not done", of what is under way; others have no time-out. */
  static Route withoutServerTimeout(Supplier<Route> inner) {
    return extractRequest(
        request ->
            request.getHeader(TimeoutAccess.class).isPresent()
                ? withoutRequestTimeout(inner)
                : inner.get());
  }

  private static HttpResponse noAnswer() {
    return json(
        StatusCodes.GATEWAY_TIMEOUT,
        Reports.object()
            .put("error", "unknown")
            .put("reason", "the replica has not answered in time"));
  }

  private static HttpResponse answer(PartitionId partition, SnapshotResult result) {
    if (result instanceof SnapshotResult.NotTaken no) {
      boolean isFinal =
          switch (no.reason()) {
            case NOTHING_APPLIED, RESTORING, NO_LEADER, OVERLOADED, UNAVAILABLE -> false;
            case UNSUPPORTED, FAILED -> true;
          };
      return json(
          isFinal ? StatusCodes.INTERNAL_SERVER_ERROR : StatusCodes.SERVICE_UNAVAILABLE,
          Reports.noSnapshot(partition, no, isFinal));
    }
    return json(
        StatusCodes.OK,
        result instanceof SnapshotResult.Taken taken
            ? Reports.snapshot(partition, taken.snapshot(), true)
            : Reports.snapshot(partition, ((SnapshotResult.NothingNew) result).snapshot(), false));
  }

  /** Streams a backup. A failure after its beginning stands in the stream itself, as its end. */
  private Route backup() {
    InputStream stream;
    try {
      stream = node.backup();
    } catch (IllegalStateException e) {
      return complete(
          error(StatusCodes.SERVICE_UNAVAILABLE, "rejected", String.valueOf(e.getMessage())));
    }
    return complete(
        HttpResponse.create()
            .addHeader(NO_STORE)
            .withEntity(
                HttpEntities.create(
                    ContentTypes.APPLICATION_OCTET_STREAM,
                    StreamConverters.fromInputStream(() -> stream, BACKUP_CHUNK_BYTES))));
  }

  private Route storage() {
    return complete(
        node.storage()
            .map(status -> json(StatusCodes.OK, Reports.storage(status)))
            .orElseGet(BasicRoutes::notStarted));
  }

  /** Takes as long as there are data: how far it is, the storage tells. */
  private Route scrub() {
    CompletableFuture<ScrubReport> report = node.scrub().toCompletableFuture();
    return complete(
        report.isCompletedExceptionally()
            ? notStarted()
            : json(StatusCodes.ACCEPTED, Reports.object().put("scrub", "started")));
  }

  private static HttpResponse notStarted() {
    return error(StatusCodes.SERVICE_UNAVAILABLE, "not-started", "the node has no store yet");
  }

  static HttpResponse error(StatusCode status, String error, String message) {
    return json(status, Reports.object().put("error", error).put("message", message));
  }

  static HttpResponse json(StatusCode status, JsonNode body) {
    return HttpResponse.create()
        .withStatus(status)
        .addHeader(NO_STORE)
        .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, body + "\n"));
  }
}
