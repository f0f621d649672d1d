package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.NodeId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;

/** The replicas of a stopped node, as text and as JSON. */
record ReplicaListing(
    NodeData data, List<ReplicaData> replicas, Map<PartitionId, Map<ReplicaId, NodeId>> placement) {

  void print(TextOutput output) throws IOException {
    output.say(
        "node %s of cluster %s, store %s"
            .formatted(data.nodeId(), data.clusterId(), data.storeId()));
    for (ReplicaData replica : replicas) {
      String title =
          "partition %s, replica %s".formatted(replica.partition().value(), replica.id());
      if (replica.isRemoved()) {
        output.say(title + ": removed");
      } else {
        output.say(
            title
                + (replica.damage().isPresent()
                    ? ": DAMAGED, shown as it was before the damage"
                    : ""));
        print(replica, output);
      }
    }
  }

  private void print(ReplicaData replica, TextOutput output) {
    output.say(
        "  term      %s, voted for %s"
            .formatted(
                replica.term(), replica.votedFor().map(id -> name(replica, id)).orElse("nobody")));
    roles(replica)
        .forEach(
            (role, ids) -> {
              if (!ids.isEmpty()) {
                output.say(
                    "  %-9s %s"
                        .formatted(
                            role,
                            ids.stream()
                                .map(id -> name(replica, id))
                                .collect(Collectors.joining(", "))));
              }
            });
    Fence fence = replica.members().fence();
    if (!fence.equals(Fence.INITIAL)) {
      output.say(
          "  range     generation " + fence.generation() + (fence.sealed() ? ", sealed" : ""));
    }
    output.say(
        "  log       base %s, commit %s, last %s"
            .formatted(text(replica.base()), replica.commitIndex(), text(replica.last())));
    for (SnapshotInfo each : replica.snapshots()) {
      output.say(
          "  snapshot  %s, %s, %s bytes"
              .formatted(text(each.position()), time(each), each.sizeBytes()));
    }
    OptionalLong earliest = replica.earliestIndex();
    output.say(
        "  as of     "
            + (earliest.isPresent()
                ? earliest.getAsLong() + " to " + replica.commitIndex()
                : "no index: no snapshot joins the log"));
  }

  ObjectNode json() throws IOException {
    ObjectNode node =
        JsonNodeFactory.instance
            .objectNode()
            .put("node", data.nodeId().value())
            .put("clusterId", data.clusterId())
            .put("storeId", data.storeId().toString());
    ArrayNode all = node.putArray("replicas");
    for (ReplicaData replica : replicas) {
      ObjectNode one =
          all.addObject()
              .put("partition", replica.partition().value())
              .put("replica", replica.id().value())
              .put("removed", replica.isRemoved());
      if (!replica.isRemoved()) {
        put(one, replica);
      }
    }
    return node;
  }

  private void put(ObjectNode one, ReplicaData replica) {
    one.put("damaged", replica.damage().isPresent())
        .put("generation", replica.members().fence().generation())
        .put("sealed", replica.members().fence().sealed())
        .put("term", replica.term())
        .put("votedFor", replica.votedFor().map(ReplicaId::value).orElse(null));
    roles(replica)
        .forEach(
            (role, ids) -> {
              ArrayNode members = one.putArray(role);
              ids.forEach(
                  id ->
                      members
                          .addObject()
                          .put("replica", id.value())
                          .put("node", node(replica, id).orElse(null)));
            });
    put(one.putObject("base"), replica.base());
    one.put("commitIndex", replica.commitIndex());
    put(one.putObject("last"), replica.last());
    replica.earliestIndex().ifPresent(index -> one.put("earliestIndex", index));
    ArrayNode snapshots = one.putArray("snapshots");
    for (SnapshotInfo each : replica.snapshots()) {
      put(snapshots.addObject(), each.position())
          .put("time", time(each))
          .put("sizeBytes", each.sizeBytes())
          .put("hash", each.hash());
    }
  }

  private static ObjectNode put(ObjectNode into, LogPosition position) {
    return into.put("index", position.index()).put("term", position.term());
  }

  private static Map<String, List<ReplicaId>> roles(ReplicaData replica) {
    return roles(replica.members());
  }

  /** The members by the names of their roles. */
  static Map<String, List<ReplicaId>> roles(Configuration members) {
    Map<String, List<ReplicaId>> roles = new LinkedHashMap<>();
    roles.put("voters", members.voters());
    roles.put("outgoing", members.outgoing());
    roles.put("learners", members.learners());
    return roles;
  }

  private Optional<String> node(ReplicaData replica, ReplicaId member) {
    return Optional.ofNullable(placement.get(replica.partition()))
        .map(nodes -> nodes.get(member))
        .map(NodeId::value);
  }

  private String name(ReplicaData replica, ReplicaId member) {
    return member + node(replica, member).map(node -> " on " + node).orElse("");
  }

  private static String text(LogPosition position) {
    return position.index() + " (term " + position.term() + ")";
  }

  private static String time(SnapshotInfo snapshot) {
    return Instant.ofEpochMilli(snapshot.header().timestampMillis()).toString();
  }
}
