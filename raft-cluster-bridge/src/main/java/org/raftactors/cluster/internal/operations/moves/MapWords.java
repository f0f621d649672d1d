package org.raftactors.cluster.internal.operations.moves;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.placement.MoveStep;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.core.membership.ReplicaId;

/** Changes of the cluster's map in words, for operators. */
final class MapWords {

  private MapWords() {}

  static String of(Intent.Step step, ClusterMap before) {
    return "the cluster's map changes: " + of(step.command(), before) + ", since " + step.reason();
  }

  static String of(SystemCommand command, ClusterMap before) {
    if (command instanceof SystemCommand.PutNode put) {
      return "node " + put.node().id() + " is " + lower(put.node().standing());
    } else if (command instanceof SystemCommand.Assign assign) {
      MappedPartition partition = before.partition(assign.partition());
      List<String> parts = new ArrayList<>();
      assign.add().ifPresent(add -> parts.add("gets a " + lower(add.role()) + " on " + add.node()));
      assign.remove().ifPresent(replica -> parts.add("gives up " + name(partition, replica)));
      return assign.partition() + " " + String.join(" and ", parts);
    } else if (command instanceof SystemCommand.PlanSplit split) {
      return "%s is split at %016x".formatted(split.partition(), split.boundary());
    } else if (command instanceof SystemCommand.PlanMerge merge) {
      return merge.one() + " and " + merge.other() + " are merged";
    } else if (command instanceof SystemCommand.RaiseLevel raise) {
      return "formats of level " + raise.level() + " are allowed";
    }
    return command.toString();
  }

  static String of(MoveStep step, MappedPartition partition) {
    if (step instanceof MoveStep.Change change) {
      return "its leader is asked for " + members(partition, change.voters(), change.learners());
    } else if (step instanceof MoveStep.Settle settle) {
      return "it ends with " + members(partition, settle.voters(), settle.learners());
    }
    return step instanceof MoveStep.Wait wait ? "it waits: " + wait.reason() : step.toString();
  }

  private static String members(
      MappedPartition partition, List<ReplicaId> voters, List<ReplicaId> learners) {
    return "voters "
        + names(partition, voters)
        + (learners.isEmpty() ? "" : ", learners " + names(partition, learners));
  }

  private static List<String> names(MappedPartition partition, List<ReplicaId> replicas) {
    return replicas.stream().map(replica -> name(partition, replica)).toList();
  }

  private static String name(@Nullable MappedPartition partition, ReplicaId replica) {
    MappedReplica mapped = partition == null ? null : partition.replica(replica);
    return mapped == null ? replica.toString() : replica + " on " + mapped.node();
  }

  private static String lower(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
