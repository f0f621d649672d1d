package org.raftactors.admin.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.raftactors.Leadership;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.LeaderTransfer;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.internal.operations.partitions.Placement;
import org.raftactors.internal.support.monitoring.ShellWord;

/**
 * Partitions and their plans as JSON. Positions are texts, since numbers of JSON lose their last
 * bits.
 */
final class PartitionJson {

  private PartitionJson() {}

  static ObjectNode partition(ClusterPartition partition, Map<NodeId, String> zones) {
    ObjectNode json = shape(Reports.object().put("id", partition.id().value()), partition);
    ArrayNode replicas = json.putArray("replicas");
    for (ClusterPartition.Replica replica : partition.replicas()) {
      ObjectNode one =
          replicas
              .addObject()
              .put("node", replica.node().value())
              .put("role", Reports.word(replica.role()));
      Optional.ofNullable(zones.get(replica.node())).ifPresent(zone -> one.put("zone", zone));
    }
    return json;
  }

  private static ObjectNode shape(ObjectNode json, ClusterPartition partition) {
    HexFormat hex = HexFormat.of();
    partition
        .range()
        .ifPresent(
            range ->
                json.put("first", hex.toHexDigits(range.first()))
                    .put("last", hex.toHexDigits(range.last())));
    partition
        .name()
        .ifPresent(name -> json.put("name", name).put("quotedName", ShellWord.of(name)));
    json.put("generation", partition.generation())
        .put("replicationFactor", partition.replicationFactor());
    partition.plan().ifPresent(plan -> json.set("plan", plan(plan)));
    return json;
  }

  /** Adds the id of the cluster, ranges, plans and zones to an explanation. */
  static ObjectNode complete(ObjectNode explanation, OperatedNode node) {
    node.clusterId().ifPresent(id -> explanation.put("cluster", id));
    node.restorePoint().ifPresent(time -> explanation.put("restorePoint", time.toString()));
    Map<Long, ClusterPartition> byId = new HashMap<>();
    node.layout().forEach(each -> byId.put(each.id().value(), each));
    for (JsonNode each : explanation.path("partitions")) {
      Optional.ofNullable(byId.get(each.path("id").asLong()))
          .ifPresent(found -> shape((ObjectNode) each, found));
    }
    Map<NodeId, String> zones = node.zones();
    for (JsonNode each : explanation.path("nodes")) {
      Optional.ofNullable(zones.get(new NodeId(each.path("id").asText())))
          .ifPresent(zone -> ((ObjectNode) each).put("zone", zone));
    }
    return explanation;
  }

  static ObjectNode plan(PartitionPlan plan) {
    ObjectNode json =
        Reports.object()
            .put("id", plan.id())
            .put("kind", Reports.word(plan.kind()))
            .put("stage", Reports.word(plan.stage()))
            .put("partition", plan.partition().value());
    plan.target().ifPresent(target -> json.put("target", target.value()));
    plan.failure().ifPresent(failure -> json.put("failure", failure));
    plan.transfer()
        .ifPresent(
            sent ->
                json.put("receivedBytes", sent.receivedBytes())
                    .put("totalBytes", sent.totalBytes()));
    return json.put("text", plan.text());
  }

  static ObjectNode placement(Placement placement) {
    ObjectNode json = Reports.object().put("balancing", placement.balancing());
    placement.plans().stream().map(PartitionJson::plan).forEach(json.putArray("plans")::add);
    ArrayNode steps = json.putArray("steps");
    for (Placement.Step step : placement.steps()) {
      ObjectNode one = steps.addObject().put("partition", step.partition().value());
      step.from().ifPresent(node -> one.put("from", node.value()));
      step.to().ifPresent(node -> one.put("to", node.value()));
      one.put("reason", step.reason());
    }
    ArrayNode waits = json.put("more", placement.more()).putArray("waits");
    placement
        .waits()
        .forEach(
            each ->
                waits
                    .addObject()
                    .put("partition", each.partition().value())
                    .put("text", each.text())
                    .put("passing", each.passing()));
    return json;
  }

  /** A refusal is the cluster's, with 409, or only that of the node that was asked, with 503. */
  static HttpResponse answer(PartitionChange change) {
    if (change instanceof PartitionChange.Begun begun) {
      return BasicRoutes.json(
          StatusCodes.ACCEPTED,
          Reports.object().put("outcome", "begun").set("plan", plan(begun.plan())));
    } else if (change instanceof PartitionChange.Done done) {
      return BasicRoutes.json(
          StatusCodes.OK,
          Reports.object().put("outcome", "done").put("partition", done.partition().value()));
    } else if (change instanceof PartitionChange.Refused refused) {
      return refusal(
          refused.reason(), refused.reason() == PartitionChange.Reason.UNAVAILABLE, refused.text());
    }
    return change instanceof PartitionChange.GivenUp givenUp
        ? BasicRoutes.error(StatusCodes.CONFLICT, "given-up", givenUp.text())
        : BasicRoutes.error(
            StatusCodes.GATEWAY_TIMEOUT, "unknown", ((PartitionChange.Unknown) change).text());
  }

  static HttpResponse answer(LeaderTransfer transfer, NodeId to) {
    if (transfer instanceof LeaderTransfer.Done done) {
      ObjectNode json = leadership("done", done.leader(), to);
      done.heldFor().ifPresent(time -> json.put("heldMillis", time.toMillis()));
      return BasicRoutes.json(StatusCodes.OK, json);
    } else if (transfer instanceof LeaderTransfer.AlreadyLeader already) {
      return BasicRoutes.json(StatusCodes.OK, leadership("already-leader", already.leader(), to));
    } else if (transfer instanceof LeaderTransfer.Refused refused) {
      return refusal(
          refused.reason(), refused.reason() == LeaderTransfer.Reason.UNAVAILABLE, refused.text());
    }
    return BasicRoutes.error(
        StatusCodes.GATEWAY_TIMEOUT, "unknown", ((LeaderTransfer.Unknown) transfer).text());
  }

  private static ObjectNode leadership(String outcome, Leadership leader, NodeId node) {
    return Reports.object()
        .put("outcome", outcome)
        .put("partition", leader.partition().value())
        .put("leader", node.value())
        .put("term", leader.term());
  }

  private static HttpResponse refusal(Enum<?> reason, boolean onlyOfThisNode, String text) {
    return BasicRoutes.json(
        onlyOfThisNode ? StatusCodes.SERVICE_UNAVAILABLE : StatusCodes.CONFLICT,
        Reports.object()
            .put("error", "refused")
            .put("reason", Reports.word(reason))
            .put("message", text));
  }
}
