package org.raftactors.cluster.internal.map.system;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codecs;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Reason;
import org.raftactors.internal.actor.machine.Timeless;

/**
 * State machine of the system partition: the {@link ClusterMap}. Without a map until its first
 * command, {@link SystemCommand.Found}. Durable is the partition's log, of which a snapshot is the
 * map as of one entry; after a crash, the same maps come in the same order. Decisions depend on map
 * and command alone.
 */
public final class SystemMachine
    implements StateMachine<SystemCommand, SystemQuery, SystemAnswer>, Timeless {

  /** Formats of the partition's log and messages. */
  public static final Codecs<SystemCommand, SystemQuery, SystemAnswer> CODECS =
      new Codecs<>(
          CborCodec.evolving(SystemCommand.class),
          CborCodec.evolving(SystemQuery.class),
          CborCodec.evolving(SystemAnswer.class));

  /** Format of the map in a snapshot. */
  public static final CborCodec<ClusterMap> STATE = CborCodec.evolving(ClusterMap.class);

  /** Most partitions that a cluster can be created with, as the settings of a node say. */
  private static final int MOST_INITIAL_PARTITIONS = 100_000;

  private final Consumer<ClusterMap> follower;
  private @Nullable ClusterMap map;

  /** The version that the follower has, 0 for none. */
  private long followed;

  /**
   * A machine without a map.
   *
   * @param follower gets the map after each batch that has changed it, on the machine's thread
   */
  public SystemMachine(Consumer<ClusterMap> follower) {
    this.follower = follower;
  }

  @Override
  public SystemAnswer apply(ApplyContext context, SystemCommand command) {
    if (command.expected() != version()) {
      return new SystemAnswer.Stale(version());
    }
    ClusterMap present = map;
    if (command instanceof SystemCommand.Found found) {
      return found(found);
    } else if (present == null) {
      return new SystemAnswer.Refused(
          Reason.NOT_FOUNDED,
          "the system partition has no map yet: its first leader founds it, so try again");
    }
    Decision decision = decide(present, command);
    map = decision.map();
    return decision.answer();
  }

  private SystemAnswer found(SystemCommand.Found command) {
    Set<NodeId> ids = new HashSet<>();
    Set<String> stores = new HashSet<>();
    for (MappedNode node : command.nodes()) {
      ids.add(node.id());
      stores.add(node.store());
    }
    int count = command.nodes().size();
    if (command.partitions() < 1
        || command.partitions() > MOST_INITIAL_PARTITIONS
        || count == 0
        || ids.size() < count
        || stores.size() < count) {
      return new SystemAnswer.Refused(
          Reason.INVALID,
          "a cluster begins with 1 to %s partitions, and with nodes that differ in id and store, not with %s partitions and %s of %s nodes"
              .formatted(MOST_INITIAL_PARTITIONS, command.partitions(), ids.size(), count));
    }
    ClusterMap founded =
        InitialMap.of(command.partitions(), command.nodes())
            .withLevel(command.level().orElse(0))
            .withVersion(version() + 1);
    map = founded;
    return new SystemAnswer.Done(founded.version(), 0);
  }

  /** Tells the answer that a command would get from the map that it was made for. */
  public static SystemAnswer answer(ClusterMap map, SystemCommand command) {
    return decide(map, command).answer();
  }

  /** Decides on a command that was made for this very map. */
  public static Decision decide(ClusterMap map, SystemCommand command) {
    if (command instanceof SystemCommand.PutNode put) {
      return put.factor().isPresent()
          ? NodeRules.put(map, put.node(), put.factor().get())
          : NodeRules.put(map, put.node());
    } else if (command instanceof SystemCommand.RaiseLevel raise) {
      return NodeRules.raise(map, raise.level());
    } else if (command instanceof SystemCommand.Create create) {
      return PartitionRules.create(map, create.partitions());
    } else if (command instanceof SystemCommand.Remove remove) {
      return PartitionRules.remove(map, remove.partition());
    } else if (command instanceof SystemCommand.Tune tune) {
      return PartitionRules.tune(map, tune.partition(), tune.factor(), tune.eager());
    } else if (command instanceof SystemCommand.Assign assign) {
      return MoveRules.assign(map, assign);
    } else if (command instanceof SystemCommand.Settled settled) {
      return MoveRules.settled(map, settled);
    } else if (command instanceof SystemCommand.PutSetting put) {
      return SettingRules.put(map, put.key(), put.value());
    } else if (command instanceof SystemCommand.ResumeCalls resume) {
      return SettingRules.resumeCalls(map, resume.cluster());
    } else if (command instanceof SystemCommand.PlanSplit split) {
      return PlanRules.split(map, split);
    } else if (command instanceof SystemCommand.PlanMerge merge) {
      return PlanRules.merge(map, merge);
    } else if (command instanceof SystemCommand.PlanRemoval removal) {
      return PlanRules.remove(map, removal);
    } else if (command instanceof SystemCommand.DecideMerge decide) {
      return PhaseRules.decide(map, decide.plan(), decide.sealed());
    } else if (command instanceof SystemCommand.AbandonPlan abandon) {
      return PhaseRules.abandon(map, abandon.plan(), abandon.why());
    } else if (command instanceof SystemCommand.SwitchPlan switched) {
      return PhaseRules.switchOver(map, switched.plan());
    } else if (command instanceof SystemCommand.FinishPlan finish) {
      return PhaseRules.finish(map, finish.plan());
    } else if (command instanceof SystemCommand.DropPlan drop) {
      return PhaseRules.drop(map, drop.plan());
    }
    throw new IllegalArgumentException("no rule for " + command);
  }

  private long version() {
    ClusterMap present = map;
    return present == null ? 0 : present.version();
  }

  @Override
  public SystemAnswer query(SystemQuery query) {
    return query.version() == version()
        ? new SystemAnswer.Done(version(), 0)
        : new SystemAnswer.Stale(version());
  }

  @Override
  public void endBatch(long index) {
    follow();
  }

  private void follow() {
    ClusterMap present = map;
    if (present != null && present.version() > followed) {
      followed = present.version();
      follower.accept(present);
    }
  }

  /** Maps are immutable: another thread turns this one into bytes. */
  @Override
  public SnapshotView snapshot() {
    ClusterMap present = map;
    return out -> out.write(present == null ? new byte[0] : STATE.encode(present));
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    byte[] state = in.state().readAllBytes();
    map = state.length == 0 ? null : STATE.decode(state, 0, state.length);
    follow();
  }
}
