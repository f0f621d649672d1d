package org.raftactors.cluster.internal.map.system;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Reason;
import org.raftactors.cluster.internal.map.system.SystemCommand.NewPartition;
import org.raftactors.cluster.internal.map.system.SystemCommand.NewReplica;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.monitoring.ShellWord;

/** Decides on commands that create, remove and tune partitions. */
final class PartitionRules {

  /** Most partitions at a time. */
  static final int MOST_PARTITIONS = 200_000;

  /** Most partitions that one command creates. */
  static final int MOST_AT_ONCE = 100;

  static final int LONGEST_NAME = 255;

  private static final int LONGEST_SHOWN = 64;

  private PartitionRules() {}

  static Decision create(ClusterMap map, List<NewPartition> wanted) {
    if (wanted.isEmpty() || wanted.size() > MOST_AT_ONCE) {
      return Decision.refused(
          map,
          Reason.INVALID,
          "%s partitions are to be created: it must be 1 to %s at a time"
              .formatted(wanted.size(), MOST_AT_ONCE));
    } else if (map.partitions().all().size() + wanted.size() > MOST_PARTITIONS) {
      return Decision.refused(
          map,
          Reason.TOO_MANY,
          "there would be more than " + MOST_PARTITIONS + " partitions: remove some first");
    }
    Optional<Decision> refusal =
        wanted.stream()
            .flatMap(each -> each.part().stream())
            .findFirst()
            .flatMap(first -> refuseApplication(map, first, wanted));
    if (refusal.isPresent()) {
      return refusal.get();
    }
    Set<String> names = new HashSet<>();
    map.partitions().all().forEach(partition -> partition.name().ifPresent(names::add));
    List<MappedPartition> created = new ArrayList<>();
    for (NewPartition partition : wanted) {
      String shown = ShellWord.upTo(LONGEST_SHOWN, partition.name());
      String broken = broken(map, partition);
      if (!broken.isEmpty()) {
        return Decision.refused(map, Reason.INVALID, "partition " + shown + ": " + broken);
      } else if (!names.add(partition.name())) {
        return Decision.refused(
            map,
            Reason.NAME_TAKEN,
            "there is a partition " + shown + " already: choose another name");
      }
      created.add(created(map.lastPartition() + 1 + created.size(), partition));
    }
    return Decision.done(map.with(created), created.get(0).id().value());
  }

  /** A command that creates a named application creates all of it, and nothing else. */
  private static Optional<Decision> refuseApplication(
      ClusterMap map, ApplicationPart first, List<NewPartition> wanted) {
    String name = first.application();
    boolean isWhole = ApplicationPart.problem(name, wanted.size()).isEmpty();
    for (int i = 0; i < wanted.size(); i++) {
      ApplicationPart part = new ApplicationPart(name, i + 1, wanted.size());
      isWhole &=
          wanted.get(i).part().equals(Optional.of(part))
              && wanted.get(i).name().equals(part.partitionName());
    }
    if (map.level() < OldLevels.NAMED_APPLICATIONS) {
      return Optional.of(
          Decision.refused(
              map,
              Reason.LEVEL_TOO_LOW,
              "named applications need level %s, and the cluster has level %s"
                  .formatted(OldLevels.NAMED_APPLICATIONS, map.level())));
    } else if (!isWhole) {
      return Optional.of(
          Decision.refused(
              map,
              Reason.INVALID,
              "a named application is created with all its partitions, in order, and with no"
                  + " others"));
    }
    return map.partitions().applications().containsKey(name)
        ? Optional.of(
            Decision.refused(
                map, Reason.NAME_TAKEN, "there is an application '" + name + "' already"))
        : Optional.empty();
  }

  private static String broken(ClusterMap map, NewPartition partition) {
    if (partition.name().isEmpty() || partition.name().length() > LONGEST_NAME) {
      return "its name must have 1 to " + LONGEST_NAME + " characters";
    } else if (!isFactor(partition.factor())) {
      return factorRule(partition.factor());
    } else if (partition.replicas().stream().noneMatch(r -> r.role() == ReplicaRole.VOTER)) {
      return "one of its replicas at least must be a voter";
    }
    Set<NodeId> nodes = new HashSet<>();
    for (NewReplica replica : partition.replicas()) {
      String problem = MoveRules.problem(map, replica, false);
      if (!problem.isEmpty()) {
        return problem;
      } else if (!nodes.add(replica.node())) {
        return "node " + replica.node() + " is to hold two replicas: name each node once";
      }
    }
    return "";
  }

  private static boolean isFactor(int factor) {
    return factor >= 0 && factor <= SettingRules.HIGHEST_FACTOR;
  }

  private static String factorRule(int factor) {
    return "its replication factor is %s, and must be from 1 to %s, or 0 for that of the cluster"
        .formatted(factor, SettingRules.HIGHEST_FACTOR);
  }

  private static MappedPartition created(long id, NewPartition partition) {
    List<MappedReplica> replicas = new ArrayList<>();
    for (NewReplica replica : partition.replicas()) {
      ReplicaId given = new ReplicaId(replicas.size() + 1L);
      replicas.add(new MappedReplica(given, replica.node(), replica.role()));
    }
    return new MappedPartition(
            new PartitionId(id),
            Optional.empty(),
            Optional.of(partition.name()),
            1,
            Genesis.of(replicas),
            replicas,
            replicas.size())
        .tuned(partition.factor(), partition.eager())
        .as(partition.part());
  }

  /**
   * An id that was given once and is not there any more is one whose partition was removed. A
   * partition of a named application takes all others of that application with it.
   */
  static Decision remove(ClusterMap map, PartitionId partition) {
    MappedPartition known = map.partitions().get(partition);
    if (known == null) {
      return partition.value() >= 1 && map.isGone(partition)
          ? Decision.done(map, partition.value())
          : unknown(map, partition);
    }
    if (known.range().isPresent()) {
      return holdsKeys(map, partition);
    }
    ClusterMap next;
    if (known.part().isPresent()) {
      next = map.withoutApplication(known.part().get().application());
    } else if (known.plan().isEmpty()) {
      next = map.without(partition);
    } else if (known.plan().get().kind() == Plan.Kind.REMOVAL) {
      next = map.with(known.plan().get().in(Plan.Phase.DONE), map.partitions().without(partition));
    } else {
      return busy(map, known);
    }
    return Decision.done(next, partition.value());
  }

  static Decision holdsKeys(ClusterMap map, PartitionId partition) {
    return Decision.refused(
        map,
        Reason.IN_USE,
        partition + " holds a part of the key space, and can only be merged with a neighbour");
  }

  static Decision busy(ClusterMap map, MappedPartition partition) {
    long plan = partition.plan().map(Plan::id).orElseGet(() -> partition.move().orElseThrow().id());
    return Decision.refused(
        map,
        Reason.BUSY,
        "%s has an open plan, number %s: wait until it is done".formatted(partition.id(), plan));
  }

  static Decision tune(ClusterMap map, PartitionId partition, int factor, boolean eager) {
    MappedPartition known = map.partitions().get(partition);
    if (known == null) {
      return unknown(map, partition);
    } else if (!isFactor(factor)) {
      return Decision.refused(map, Reason.INVALID, partition + ": " + factorRule(factor));
    }
    MappedPartition tuned = known.tuned(factor, eager);
    return Decision.done(
        tuned.equals(known) ? map : map.with(tuned, map.lastPlan()), partition.value());
  }

  static Decision unknown(ClusterMap map, PartitionId partition) {
    return Decision.refused(
        map,
        Reason.UNKNOWN,
        "there is no partition %s in version %s of the map: look at the present one"
            .formatted(partition, map.version()));
  }
}
