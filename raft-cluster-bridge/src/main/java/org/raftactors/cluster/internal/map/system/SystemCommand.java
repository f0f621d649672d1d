package org.raftactors.cluster.internal.map.system;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.core.membership.ReplicaId;

/**
 * A change of the {@link ClusterMap}. Each names the version of the map that it was made for, and
 * does nothing at another: so a command that is repeated, or comes from a deposed controller, harms
 * nothing.
 *
 * <p>These are entries of the system partition's log, in CBOR. New fields are {@code Optional}s,
 * which are written only when they are used. A release that does not know a field or a kind of
 * command stops applying there until it is upgraded, so use is gated by {@link RaiseLevel}.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(value = SystemCommand.Found.class, name = "found"),
  @JsonSubTypes.Type(value = SystemCommand.PutNode.class, name = "node"),
  @JsonSubTypes.Type(value = SystemCommand.RaiseLevel.class, name = "level"),
  @JsonSubTypes.Type(value = SystemCommand.Create.class, name = "create"),
  @JsonSubTypes.Type(value = SystemCommand.Remove.class, name = "remove"),
  @JsonSubTypes.Type(value = SystemCommand.Tune.class, name = "partition"),
  @JsonSubTypes.Type(value = SystemCommand.Assign.class, name = "assign"),
  @JsonSubTypes.Type(value = SystemCommand.Settled.class, name = "settled"),
  @JsonSubTypes.Type(value = SystemCommand.PutSetting.class, name = "setting"),
  @JsonSubTypes.Type(value = SystemCommand.PlanSplit.class, name = "plan-split"),
  @JsonSubTypes.Type(value = SystemCommand.PlanMerge.class, name = "plan-merge"),
  @JsonSubTypes.Type(value = SystemCommand.PlanRemoval.class, name = "plan-removal"),
  @JsonSubTypes.Type(value = SystemCommand.DecideMerge.class, name = "decide-merge"),
  @JsonSubTypes.Type(value = SystemCommand.AbandonPlan.class, name = "abandon-plan"),
  @JsonSubTypes.Type(value = SystemCommand.SwitchPlan.class, name = "switch-plan"),
  @JsonSubTypes.Type(value = SystemCommand.FinishPlan.class, name = "finish-plan"),
  @JsonSubTypes.Type(value = SystemCommand.DropPlan.class, name = "drop-plan"),
  @JsonSubTypes.Type(value = SystemCommand.ResumeCalls.class, name = "resume-calls")
})
public sealed interface SystemCommand {

  /** The version of the map that the command was made for. */
  long expected();

  /**
   * Begins the map, as {@link ClusterMap#initial} of the same partitions and nodes.
   *
   * @param partitions number of partitions that the cluster was created with
   * @param nodes its initial nodes
   * @param level the format level to begin with, which is at least 7; empty for level 0
   */
  record Found(int partitions, List<MappedNode> nodes, Optional<Integer> level)
      implements SystemCommand {

    /** Begins at level 0. */
    public Found(int partitions, List<MappedNode> nodes) {
      this(partitions, nodes, Optional.empty());
    }

    /** Copies the nodes. */
    public Found {
      nodes = List.copyOf(nodes);
    }

    @Override
    public long expected() {
      return 0;
    }
  }

  /**
   * Adds a node, which is joining then, or changes one.
   *
   * @param expected version
   * @param node as it is to be
   * @param factor replication factor of the cluster from then on, if that changes with it
   */
  record PutNode(long expected, MappedNode node, Optional<Integer> factor)
      implements SystemCommand {

    /** One that changes nothing else. */
    public PutNode(long expected, MappedNode node) {
      this(expected, node, Optional.empty());
    }
  }

  /**
   * Allows durable formats that older releases cannot read.
   *
   * @param expected version
   * @param level the newest that may be written
   */
  record RaiseLevel(long expected, int level) implements SystemCommand {}

  /**
   * Creates partitions that go by their names, all or none. Answered with the id of the first one;
   * the others follow it.
   *
   * @param expected version
   * @param partitions one at least
   */
  record Create(long expected, List<NewPartition> partitions) implements SystemCommand {

    /** Copies the partitions. */
    public Create {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * A partition to be created.
   *
   * @param name that no other partition has
   * @param replicas its founders
   * @param factor own replication factor, 0 for that of the cluster
   * @param eager true if its replicas start with their nodes, not when they are needed
   * @param part empty unless it belongs to a named application, which needs {@link
   *     OldLevels#NAMED_APPLICATIONS}
   */
  record NewPartition(
      String name,
      List<NewReplica> replicas,
      int factor,
      boolean eager,
      Optional<ApplicationPart> part) {

    /** A partition of the main application. */
    public NewPartition(String name, List<NewReplica> replicas, int factor, boolean eager) {
      this(name, replicas, factor, eager, Optional.empty());
    }

    /** Copies the replicas. */
    public NewPartition {
      replicas = List.copyOf(replicas);
    }
  }

  /**
   * A replica to be placed.
   *
   * @param node that is up
   * @param role voter or learner
   */
  record NewReplica(NodeId node, ReplicaRole role) {}

  /**
   * Removes a partition that goes by its name, with its data. If it belongs to a named application,
   * all partitions of that application are removed.
   *
   * @param expected version
   * @param partition its id
   */
  record Remove(long expected, PartitionId partition) implements SystemCommand {}

  /**
   * Changes the settings of a partition.
   *
   * @param expected version
   * @param partition its id
   * @param factor own replication factor, 0 for that of the cluster
   * @param eager true if its replicas start with their nodes, not when they are needed
   */
  record Tune(long expected, PartitionId partition, int factor, boolean eager)
      implements SystemCommand {}

  /**
   * Begins a move: a replica is added, another one removed, or both. Answered with the id of the
   * plan. The replica gets the next id of its partition; if its node holds one already that is not
   * removed, that one gets the role.
   *
   * @param expected version
   * @param partition its id
   * @param add the new replica, or the new role of one that is there
   * @param remove the old one
   */
  record Assign(
      long expected, PartitionId partition, Optional<NewReplica> add, Optional<ReplicaId> remove)
      implements SystemCommand {}

  /**
   * Tells the members that a partition's own log has decided on, in a committed configuration that
   * is not joint. A move ends if they are the wanted ones, or if the log has let the new replica go
   * again.
   *
   * @param expected version
   * @param partition its id
   * @param index of the configuration in that log
   * @param voters its voters
   * @param learners its learners
   * @param lastReplica the highest replica id that the log has ever had: one up to there that is no
   *     member will never be one again
   */
  record Settled(
      long expected,
      PartitionId partition,
      long index,
      List<ReplicaId> voters,
      List<ReplicaId> learners,
      long lastReplica)
      implements SystemCommand {

    /** Copies the members. */
    public Settled {
      voters = List.copyOf(voters);
      learners = List.copyOf(learners);
    }
  }

  /**
   * Changes a setting of the cluster, or data of the application.
   *
   * @param expected version
   * @param key one of {@link SettingRules}
   * @param value empty to remove it
   */
  record PutSetting(long expected, String key, String value) implements SystemCommand {}

  /**
   * Begins a split. Answered with the id of the plan.
   *
   * @param expected version
   * @param partition the parent, which keeps the positions below the boundary
   * @param boundary first position of the child
   * @param reason in words
   */
  record PlanSplit(long expected, PartitionId partition, long boundary, String reason)
      implements SystemCommand {}

  /**
   * Begins a merge, which the lower id survives. Answered with the id of the plan.
   *
   * @param expected version
   * @param one a partition with a range
   * @param other its neighbour
   * @param reason in words
   */
  record PlanMerge(long expected, PartitionId one, PartitionId other, String reason)
      implements SystemCommand {}

  /**
   * Begins to remove a partition that goes by its name. Unlike {@link Remove} it seals the
   * partition first, so that no node with an older map can still write to it. Answered with the id
   * of the plan.
   *
   * @param expected version
   * @param partition its id
   * @param reason in words
   */
  record PlanRemoval(long expected, PartitionId partition, String reason)
      implements SystemCommand {}

  /**
   * Decides that a merge happens, unless it was abandoned before.
   *
   * @param expected version
   * @param plan its id
   * @param sealed the state that a majority of the survivor has a copy of
   */
  record DecideMerge(long expected, long plan, SealedState sealed) implements SystemCommand {}

  /**
   * Gives up a plan that is neither decided nor switched. A split that is in the parent's log
   * happens all the same.
   *
   * @param expected version
   * @param plan its id
   * @param why in words
   */
  record AbandonPlan(long expected, long plan, String why) implements SystemCommand {}

  /**
   * Tells that the parent has committed its split, or the survivor its merge. The range passes to
   * its new owner.
   *
   * @param expected version
   * @param plan its id
   */
  record SwitchPlan(long expected, long plan) implements SystemCommand {}

  /**
   * Closes a plan that was carried out. The source of a merge or removal goes, with its data.
   *
   * @param expected version
   * @param plan its id
   */
  record FinishPlan(long expected, long plan) implements SystemCommand {}

  /**
   * Closes an abandoned plan whose source has committed {@link Plan#reopenedGeneration}.
   *
   * @param expected version
   * @param plan its id
   */
  record DropPlan(long expected, long plan) implements SystemCommand {}

  /**
   * Lets a restored or recovered cluster attempt its calls. It needs {@link
   * OldLevels#RESUMED_CALLS}. This is no {@link PutSetting}, because an older release would refuse
   * that command and go on.
   *
   * @param expected version
   * @param cluster the id of this cluster, so that no later cluster inherits the permission
   */
  record ResumeCalls(long expected, String cluster) implements SystemCommand {}
}
