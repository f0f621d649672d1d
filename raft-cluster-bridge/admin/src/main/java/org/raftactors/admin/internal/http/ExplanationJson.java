package org.raftactors.admin.internal.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.temporal.ChronoUnit;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.internal.runtime.explain.Finding;

/** An explanation as JSON. A value that is not known is left out. */
final class ExplanationJson {

  private ExplanationJson() {}

  /** Writes it, with the indexes of each replica if it is to be detailed. */
  static ObjectNode of(Explanation explanation, boolean detailed) {
    ObjectNode json =
        Reports.object()
            .put("node", explanation.node().value())
            .put("time", explanation.time().truncatedTo(ChronoUnit.MILLIS).toString())
            .put("summary", explanation.summary());
    explanation.findings().stream()
        .map(ExplanationJson::finding)
        .forEach(json.putArray("findings")::add);
    explanation.nodes().stream().map(ExplanationJson::node).forEach(json.putArray("nodes")::add);
    explanation.partitions().stream()
        .map(each -> partition(each, detailed))
        .forEach(json.putArray("partitions")::add);
    explanation.events().stream().map(ExplanationJson::event).forEach(json.putArray("events")::add);
    return json;
  }

  private static ObjectNode finding(Finding finding) {
    ObjectNode json =
        Reports.object()
            .put("code", finding.code())
            .put("severity", Reports.word(finding.severity()));
    finding.node().ifPresent(node -> json.put("node", node.value()));
    finding.partitions().stream().map(PartitionId::value).forEach(json.putArray("partitions")::add);
    json.put("text", finding.text()).put("remedy", finding.remedy());
    finding.figures().forEach(json.putObject("figures")::put);
    return json;
  }

  private static ObjectNode node(Explanation.Node node) {
    ObjectNode json =
        Reports.object()
            .put("id", node.id().value())
            .put("address", node.address())
            .put("state", Reports.word(node.state()))
            .put("condition", node.condition())
            .put("drained", node.drained())
            .put("replicas", node.replicas())
            .put("leaders", node.leaders());
    node.syncTime().ifPresent(time -> json.put("syncMicros", time.toNanos() / 1_000));
    node.freeBytes().ifPresent(bytes -> json.put("freeBytes", bytes));
    return json;
  }

  private static ObjectNode partition(Explanation.Partition partition, boolean detailed) {
    ObjectNode json = Reports.object().put("id", partition.id().value());
    partition.leader().ifPresent(leader -> json.put("leader", leader.value()));
    json.put("term", partition.term()).put("commitIndex", partition.commitIndex());
    partition.move().ifPresent(move -> json.put("move", move));
    partition.replicas().stream()
        .map(each -> replica(each, detailed))
        .forEach(json.putArray("replicas")::add);
    return json;
  }

  private static ObjectNode replica(Explanation.Replica replica, boolean detailed) {
    ObjectNode json =
        Reports.object().put("node", replica.node().value()).put("role", replica.role());
    if (replica.status().filter(PartitionStatus::asleep).isPresent()) {
      json.put("asleep", true);
    }
    replica.lag().ifPresent(lag -> json.put("lag", lag));
    replica
        .status()
        .filter(status -> detailed && status.term() > 0)
        .ifPresent(
            status ->
                json.put("term", status.term())
                    .put("lastIndex", status.lastIndex())
                    .put("commitIndex", status.commitIndex())
                    .put("appliedIndex", status.appliedIndex())
                    .put("snapshotIndex", status.snapshots().newestIndex()));
    return json;
  }

  private static ObjectNode event(Explanation.Event event) {
    ObjectNode json =
        Reports.object().put("time", event.time().toString()).put("node", event.node().value());
    event.partition().ifPresent(partition -> json.put("partition", partition.value()));
    return json.put("kind", event.kind()).put("text", event.text());
  }
}
