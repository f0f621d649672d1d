package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;
import static org.apache.pekko.http.javadsl.server.PathMatchers.longSegment;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;
import static org.raftactors.admin.internal.http.SameOrigin.post;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.PartitionUsage;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.operations.status.ClusterReadiness;

/** Routes about the partitions of the cluster: where they are, and requests to change them. */
final class PartitionRoutes {

  /** Longest wait for the end of a plan, below the time after which idle connections are closed. */
  private static final long WAIT_SECONDS = 25;

  /** Longest wait for the confirmation that this node's list is the latest. */
  private static final long CONFIRM_SECONDS = 3;

  private static final String PARTITION = "partition";

  private final RaftNode node;
  private final ClusterPartitions partitions;

  PartitionRoutes(RaftNode node) {
    this.node = node;
    this.partitions = node.cluster().partitions();
  }

  Route create() {
    return pathPrefix("cluster", () -> concat(views(), changes()));
  }

  private Route views() {
    return concat(
        path(
            "partitions", () -> get(() -> Parameters.answer(List.of("key", "status"), this::list))),
        path(
            segment("plans").slash(longSegment()),
            id -> get(() -> Parameters.answer(List.of(), none -> progress(id)))),
        path("balance", () -> get(() -> Parameters.answer(List.of(), none -> placement()))));
  }

  private Route changes() {
    return concat(
        change("split", this::split, PARTITION, "at", "key"),
        change(
            "merge",
            given -> partitions.merge(given.partition(PARTITION), given.partition("with")),
            PARTITION,
            "with"),
        change(
            "move",
            given ->
                partitions.move(given.partition(PARTITION), given.node("from"), given.node("to")),
            PARTITION,
            "from",
            "to"),
        change(
            "create",
            given ->
                partitions.create(given.text("name"), given.has("factor") ? given.factor() : 0),
            "name",
            "factor"),
        change("remove", given -> partitions.remove(given.text("name")), "name"),
        change("cancel", given -> partitions.cancel(given.number("plan")), "plan"),
        // A path of its own: at /cluster/replicate, a lost parameter would change every partition.
        change(
            "replicate-partition",
            given -> partitions.replicate(given.partition(PARTITION), given.factor()),
            PARTITION,
            "factor"),
        path(
            "transfer",
            () -> post(() -> Parameters.answer(List.of(PARTITION, "to"), this::transfer))),
        path("balance", () -> post(() -> Parameters.answer(List.of("enabled"), this::balance))));
  }

  private Route change(
      String name,
      Function<Parameters, CompletionStage<PartitionChange>> request,
      String... names) {
    List<String> allowed = Stream.concat(Stream.of(names), Stream.of("wait")).toList();
    return path(
        name, () -> post(() -> Parameters.answer(allowed, given -> decide(request, given))));
  }

  private CompletionStage<HttpResponse> decide(
      Function<Parameters, CompletionStage<PartitionChange>> request, Parameters given) {
    boolean waits = given.flag("wait", false);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    return request
        .apply(given)
        .thenCompose(
            change ->
                waits
                    ? partitions
                        .whenDone(change)
                        .toCompletableFuture()
                        .completeOnTimeout(change, end - System.nanoTime(), TimeUnit.NANOSECONDS)
                    : CompletableFuture.completedStage(change))
        .thenApply(PartitionJson::answer);
  }

  private CompletionStage<PartitionChange> split(Parameters given) {
    if (!given.has("key")) {
      return given.has("at")
          ? partitions.split(given.partition(PARTITION), given.position("at"))
          : partitions.split(given.partition(PARTITION));
    } else if (given.has(PARTITION) || given.has("at")) {
      throw new Parameters.BadException("parameter key stands for partition and at: give it alone");
    }
    return partitions.splitAt(given.text("key"));
  }

  private CompletionStage<HttpResponse> balance(Parameters given) {
    boolean on = given.flag("enabled", true);
    return partitions
        .balance(on)
        .thenApply(change -> NodeRoutes.answer(Reports.object().put("balancing", on), change));
  }

  private CompletionStage<HttpResponse> transfer(Parameters given) {
    NodeId to = given.node("to");
    return node.leaders()
        .transfer(given.partition(PARTITION), to)
        .thenApply(outcome -> PartitionJson.answer(outcome, to));
  }

  /** Needs no majority: a list that may be old says so. */
  private CompletionStage<HttpResponse> list(Parameters given) {
    CompletionStage<Figures> figures =
        given.flag("status", false)
            ? figures()
            : CompletableFuture.completedStage(new Figures(Map.of(), Map.of()));
    return partitions
        .latest()
        .toCompletableFuture()
        .orTimeout(CONFIRM_SECONDS, TimeUnit.SECONDS)
        .handle((latest, failure) -> failure == null)
        .thenCombineAsync(
            figures,
            (confirmed, told) ->
                report(
                    given.has("key")
                        ? List.of(partitions.ownerOf(given.text("key")))
                        : partitions.list(),
                    confirmed,
                    told));
  }

  private record Figures(
      Map<PartitionId, PartitionUsage> usage, Map<PartitionId, NodeId> leaders) {}

  private CompletionStage<Figures> figures() {
    return partitions
        .usage()
        .thenCombine(
            node.cluster()
                .readiness(Set.of())
                .thenApply(ClusterReadiness::leaders)
                .exceptionally(notStarted -> Map.of()),
            Figures::new);
  }

  private HttpResponse report(List<ClusterPartition> listed, boolean confirmed, Figures figures) {
    ObjectNode report =
        Reports.object()
            .put("node", node.id().value())
            .put("confirmed", confirmed)
            .put("replicationFactor", node.cluster().replicationFactor());
    ArrayNode all = report.putArray("partitions");
    Map<NodeId, String> zones = node.cluster().zones();
    for (ClusterPartition each : listed) {
      ObjectNode one = PartitionJson.partition(each, zones);
      Optional.ofNullable(figures.leaders().get(each.id()))
          .ifPresent(leader -> one.put("leader", leader.value()));
      Optional<PartitionUsage> used = Optional.ofNullable(figures.usage().get(each.id()));
      used.flatMap(PartitionUsage::bytes).ifPresent(bytes -> one.put("bytes", bytes));
      used.flatMap(PartitionUsage::requestsPerSecond)
          .ifPresent(rate -> one.put("requestsPerSecond", rate));
      all.add(one);
    }
    return BasicRoutes.json(StatusCodes.OK, report);
  }

  private CompletionStage<HttpResponse> progress(long plan) {
    return partitions
        .progress(plan)
        .thenApply(
            found ->
                found
                    .map(PartitionJson::answer)
                    .orElseGet(
                        () ->
                            BasicRoutes.error(
                                StatusCodes.NOT_FOUND,
                                "no-plan",
                                "node %s has not heard of plan %s".formatted(node.id(), plan))));
  }

  private CompletionStage<HttpResponse> placement() {
    return partitions
        .placement()
        .thenApply(found -> BasicRoutes.json(StatusCodes.OK, PartitionJson.placement(found)))
        .exceptionally(
            failure ->
                BasicRoutes.error(
                    StatusCodes.SERVICE_UNAVAILABLE,
                    "rejected",
                    String.valueOf(
                        Objects.requireNonNullElse(failure.getCause(), failure).getMessage())));
  }
}
