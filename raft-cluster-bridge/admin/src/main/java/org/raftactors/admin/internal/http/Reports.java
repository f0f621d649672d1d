package org.raftactors.admin.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.internal.operations.status.StorageStatus;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.persistence.rocksdb.internal.format.JournalDamage;

/** The state of a node as JSON. Fields are only ever added: programs read them. */
final class Reports {

  private Reports() {}

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** An enum constant as it is written in JSON. */
  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static ObjectNode health(String question, boolean good, NodeHealth health) {
    ObjectNode report = object().put(question, good);
    health.problems().forEach(report.putArray("problems")::add);
    return report;
  }

  static ObjectNode members(OperatedNode node) {
    ObjectNode report = object().put("node", node.id());
    ArrayNode members = report.putArray("members");
    for (OperatedNode.Member member : node.members()) {
      members
          .addObject()
          .put("address", member.address())
          .put("status", member.status())
          .put("reachable", member.reachable());
    }
    return report;
  }

  static ObjectNode partitions(OperatedNode node, List<PartitionStatus> statuses) {
    ObjectNode report = object().put("node", node.id());
    ArrayNode partitions = report.putArray("partitions");
    statuses.forEach(status -> partitions.add(partition(node, status)));
    return report;
  }

  private static ObjectNode partition(OperatedNode node, PartitionStatus status) {
    ObjectNode report =
        object()
            .put("id", status.partition().value())
            .put("replica", status.replica().value())
            .put("state", word(status.state()))
            .put("role", word(status.role()))
            .put("term", status.term())
            .put("leader", status.leader().map(leader -> name(node, status, leader)).orElse(null))
            .put("leaderPublished", status.leaderPublished())
            .put("commitIndex", status.commitIndex())
            .put("appliedIndex", status.appliedIndex())
            .put("durableIndex", status.durableIndex())
            .put("lastIndex", status.lastIndex())
            .put("baseIndex", status.snapshots().baseIndex())
            .put("snapshotIndex", status.snapshots().newestIndex())
            .put("installingSnapshot", status.snapshots().installing())
            .put("caughtUp", status.caughtUp());
    if (status.asleep()) {
      report.put("asleep", true);
    }
    if (status.deferred()) {
      report.put("deferred", true);
    }
    if (!status.detail().isEmpty()) {
      report.put("detail", status.detail());
    }
    ArrayNode voters = report.putArray("voters");
    status.voters().forEach(voter -> voters.add(name(node, status, voter)));
    ArrayNode followers = report.putArray("followers");
    for (PartitionStatus.Peer peer : status.peers()) {
      followers
          .addObject()
          .put("node", name(node, status, peer.replica()))
          .put("state", peer.state().toLowerCase(Locale.ROOT))
          .put("matchIndex", peer.matchIndex())
          .put("inflightBytes", peer.inflightBytes());
    }
    return report;
  }

  private static String name(OperatedNode node, PartitionStatus status, ReplicaId replica) {
    return node.nodeOf(status.partition(), replica);
  }

  static ObjectNode storage(StorageStatus status) {
    ObjectNode report =
        object()
            .put("directory", status.directory().toString())
            .put("verdict", word(status.verdict().kind()))
            .put("damaged", status.verdict().damaged())
            .put("detail", status.verdict().detail())
            .put("pressure", word(status.pressure()));
    ArrayNode damages = report.putArray("damages");
    for (JournalDamage damage : status.damages()) {
      damages
          .addObject()
          .put("persistenceId", damage.persistenceId())
          .put("sequenceNr", damage.sequenceNr())
          .put("detail", damage.detail())
          .put("found", damage.found().toString());
    }
    status
        .scrub()
        .ifPresent(
            scrub ->
                report
                    .putObject("scrub")
                    .put("complete", scrub.complete())
                    .put("records", scrub.records())
                    .put("bytes", scrub.bytes())
                    .put("expectedBytes", scrub.expectedBytes())
                    .put("damages", scrub.damages().size()));
    return report;
  }

  static ObjectNode snapshot(
      PartitionId partition, SnapshotResult.Stored snapshot, boolean isTakenNow) {
    return object()
        .put("partition", partition.value())
        .put("taken", isTakenNow)
        .put("name", snapshot.name())
        .put("index", snapshot.index())
        .put("term", snapshot.term())
        .put("sizeBytes", snapshot.sizeBytes())
        .put("hash", snapshot.hash());
  }

  static ObjectNode noSnapshot(PartitionId partition, SnapshotResult.NotTaken no, boolean isFinal) {
    return object()
        .put("partition", partition.value())
        .put("error", isFinal ? word(no.reason()) : "rejected")
        .put("reason", word(no.reason()))
        .put("message", no.detail());
  }
}
