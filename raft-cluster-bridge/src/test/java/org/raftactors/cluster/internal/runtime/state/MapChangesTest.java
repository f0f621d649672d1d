package org.raftactors.cluster.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Fleet;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.requests.BatchResults;
import org.raftactors.internal.support.requests.ProposeBatch;

class MapChangesTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final ActorTestKit kit = ActorTestKit.create();
  private final TestProbe<RaftPartition.Command> leader = kit.createTestProbe();
  private final NodeSettings settings =
      NodeSettings.read(NodeConfigs.of("n1", List.of("n1@h1:1"), Path.of("unused")));
  private final NodeState state = new NodeState(settings, ProcessEnvironment.real());

  @AfterEach
  void close() {
    kit.shutdownTestKit();
  }

  @Test
  void doubtfulCommand_isRetried_whenItsCallerNoLongerWantsIt() {
    state.follow(new Fleet(1, "a").map.withVersion(1));
    var client = new ClientEngine(kit.system(), settings.client(), new ToTheLeader(), 10_000);
    var wanted = new AtomicReference<SystemCommand>(new SystemCommand.PutSetting(1, "k", "v"));
    var answer =
        new MapChanges(state, client, kit.system())
            .change(map -> Optional.ofNullable(wanted.getAndSet(null)), PATIENCE);
    ProposeBatch first = leader.expectMessageClass(ProposeBatch.class, PATIENCE);

    ProposalResult<byte[]> unknown = new ProposalResult.Unknown<>(UnknownReason.LEADERSHIP_LOST);
    first.replyTo().tell(new BatchResults(first.id(), 0, List.of(unknown)));

    assertThat(leader.expectMessageClass(ProposeBatch.class, PATIENCE).commands())
        .usingRecursiveComparison()
        .isEqualTo(first.commands());
    assertThat(answer).isNotDone();
  }

  @Test
  void change_waits_untilTheLevelIsRaised() {
    ClusterMap old = new Fleet(1, "a").map.withLevel(2).withVersion(1);
    state.follow(old);
    var client = new ClientEngine(kit.system(), settings.client(), new ToTheLeader(), 10_000);
    var changes = new MapChanges(state, client, kit.system());
    List<Integer> levels = new CopyOnWriteArrayList<>();
    var unusedChange =
        changes.change(
            map -> {
              levels.add(map.level());
              return Optional.empty();
            },
            PATIENCE);
    var unusedRaise =
        changes.changeAtAnyLevel(map -> state.levels().next(map, FormatLevel.BASE), PATIENCE);
    leader.expectMessageClass(ProposeBatch.class, PATIENCE);

    state.follow(old.withLevel(FormatLevel.BASE));
    await().atMost(PATIENCE).until(() -> !levels.isEmpty());
    assertThat(levels).containsOnly(FormatLevel.BASE);
  }

  private final class ToTheLeader implements Routes {
    @Override
    public ClusterMap map() {
      return state.map();
    }

    @Override
    public ReplicaId nearest(MappedPartition partition) {
      return partition.replicas().get(0).id();
    }

    @Override
    public boolean isHere(MappedPartition partition) {
      return true;
    }

    @Override
    public Optional<ActorRef<RaftPartition.Command>> replica(PartitionId id, ReplicaId replica) {
      return Optional.of(leader.ref());
    }
  }
}
