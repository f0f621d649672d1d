package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.parameterOptional;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.raftactors.admin.internal.http.SameOrigin.post;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.NodeId;

/** Routes about the nodes of the cluster: how they are, and requests to change them. */
final class NodeRoutes {

  private final OperatedNode node;

  NodeRoutes(OperatedNode node) {
    this.node = node;
  }

  /** Those below {@code /cluster}. */
  Route create() {
    return concat(
        path("nodes", () -> get(this::nodes)),
        path("leave", () -> post(this::leave)),
        path("stay", () -> post(() -> change(node::stay))),
        path("drain", () -> post(() -> change(node::drain))),
        path("undrain", () -> post(() -> change(node::undrain))),
        path("raise-level", () -> post(this::raiseLevel)),
        path("resume", () -> post(this::resume)),
        path("replicate", () -> post(this::replicate)));
  }

  private Route leave() {
    return parameterOptional(
        "force",
        given -> {
          String force = given.orElse("false");
          return force.equals("true") || force.equals("false")
              ? change(id -> node.leave(id, force.equals("true")))
              : bad("parameter force is '" + force + "', but must be true or false");
        });
  }

  private Route replicate() {
    return Parameters.answer(
        List.of("factor"),
        given ->
            node.replicate(given.factor())
                .thenApply(
                    change -> answer(Reports.object().put("factor", given.factor()), change)));
  }

  private Route raiseLevel() {
    return Parameters.answer(
        List.of("level"),
        given ->
            node.raiseLevel(given.level())
                .thenApply(change -> answer(Reports.object().put("level", given.level()), change)));
  }

  private Route resume() {
    return Parameters.answer(
        List.of(), given -> node.resume().thenApply(change -> answer(Reports.object(), change)));
  }

  private Route nodes() {
    return completeWithFuture(
        node.nodes()
            .handle(
                (all, failure) ->
                    failure == null
                        ? BasicRoutes.json(StatusCodes.OK, report(all))
                        : BasicRoutes.error(
                            StatusCodes.SERVICE_UNAVAILABLE,
                            "not-started",
                            String.valueOf(failure.getMessage()))));
  }

  private ObjectNode report(List<ClusterNode> all) {
    ObjectNode report = Reports.object().put("node", node.id()).put("level", node.level());
    ArrayNode nodes = report.putArray("nodes");
    for (ClusterNode each : all) {
      ObjectNode one =
          nodes
              .addObject()
              .put("id", each.node().value())
              .put("host", each.host())
              .put("port", each.port())
              .put("state", Reports.word(each.state()))
              .put("mayLead", each.mayLead())
              .put("level", each.level())
              .put("replicas", each.replicas());
      each.zone().ifPresent(zone -> one.put("zone", zone));
      each.replaces().ifPresent(old -> one.put("replaces", old.value()));
      each.report()
          .ifPresent(
              said ->
                  one.put("leaders", said.leaders())
                      .put("caughtUp", said.caughtUp())
                      .put("entriesBehind", said.entriesBehind()));
      if (!each.silence().isZero() && each.state() != ClusterNode.State.GONE) {
        Instant since = Instant.now().minus(each.silence()).truncatedTo(ChronoUnit.SECONDS);
        one.put("unreachableSince", since.toString());
      }
    }
    return report;
  }

  private Route change(Function<NodeId, CompletionStage<ClusterChange>> request) {
    return parameterOptional(
        "node",
        given -> {
          NodeId id;
          try {
            id = new NodeId(given.orElse(""));
          } catch (IllegalArgumentException e) {
            return bad("parameter node: " + e.getMessage());
          }
          return decided(Reports.object().put("node", id.value()), () -> request.apply(id));
        });
  }

  private static Route bad(String message) {
    return complete(BasicRoutes.error(StatusCodes.BAD_REQUEST, "bad-request", message));
  }

  /** A decision may take longer than the server waits, whose own answer would deny it. */
  private static Route decided(
      ObjectNode subject, Supplier<CompletionStage<ClusterChange>> change) {
    return BasicRoutes.withoutServerTimeout(
        () -> completeWithFuture(change.get().thenApply(outcome -> answer(subject, outcome))));
  }

  /** A refusal is the cluster's, with 409, or only that of the node that was asked. */
  static HttpResponse answer(ObjectNode subject, ClusterChange change) {
    if (change instanceof ClusterChange.Refused refused) {
      return BasicRoutes.json(
          refused.reason() == ClusterChange.Reason.OTHER
              ? StatusCodes.SERVICE_UNAVAILABLE
              : StatusCodes.CONFLICT,
          Reports.object()
              .put("error", "refused")
              .put("reason", Reports.word(refused.reason()))
              .put("message", refused.text()));
    } else if (change instanceof ClusterChange.Unknown unknown) {
      return BasicRoutes.error(StatusCodes.GATEWAY_TIMEOUT, "unknown", unknown.text());
    }
    return BasicRoutes.json(StatusCodes.OK, subject.put("accepted", true));
  }
}
