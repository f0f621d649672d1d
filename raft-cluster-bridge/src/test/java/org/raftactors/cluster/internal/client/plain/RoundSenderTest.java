package org.raftactors.cluster.internal.client.plain;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.routing.ClientEnvironment;
import org.raftactors.cluster.internal.client.routing.Inbox;
import org.raftactors.cluster.internal.client.routing.KnownLeaders;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.client.routing.StandIns;
import org.raftactors.cluster.internal.client.routing.WriteLinks;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Genesis;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.PartitionTable;
import org.raftactors.cluster.internal.map.system.PlainMaps;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.support.settings.ClientSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.network.clientlink.LeaderNews;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** A client without threads, whose timers never ring and whose proposals stay in flight. */
class RoundSenderTest {

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final Duration LONG = Duration.ofHours(1);
  private static final List<MappedPartition> PARTITIONS =
      List.of(partition(1, 0, 9), partition(2, 10, -1));

  private final ClientEnvironment environment = environment();
  private final Routing routing = new Routing(environment);
  private final RoundSender sender = new RoundSender(environment, routing);
  private final List<Boolean> lockHeld = new ArrayList<>();

  @Test
  void roundDuringAClose_runsNoCallbackUnderTheLock() {
    for (MappedPartition partition : PARTITIONS) {
      propose(partition, () -> PARTITIONS.forEach(each -> propose(each, () -> {})));
    }
    routing.close();
    assertThat(lockHeld).hasSize(6).containsOnly(false);
  }

  @Test
  void firstProposalOfAPartition_isRejected_afterAClose() {
    routing.close();
    assertThat(propose(PARTITIONS.get(0), () -> {}).answer)
        .isCompletedWithValueMatching(ProposalResult.Rejected.class::isInstance);
  }

  private AwaitedProposal propose(MappedPartition partition, Runnable callback) {
    AwaitedProposal proposal = new AwaitedProposal(partition.id(), Payload.EMPTY, LONG.toNanos());
    var unused =
        proposal.answer.thenRun(
            () -> {
              lockHeld.add(Thread.holdsLock(sender));
              callback.run();
            });
    sender.propose(proposal, new PartitionId(1), environment.now());
    return proposal;
  }

  private static MappedPartition partition(long id, long first, long last) {
    return new MappedPartition(
        new PartitionId(id),
        Optional.of(new PositionRange(first, last)),
        Optional.empty(),
        1,
        new Genesis(List.of(ONE), List.of()),
        List.of(new MappedReplica(ONE, new NodeId("n1"), ReplicaRole.VOTER)),
        1);
  }

  @SuppressWarnings("NullAway") // nothing is sent, and no timer rings
  private static ClientEnvironment environment() {
    Object scheduler =
        Proxy.newProxyInstance(
            Scheduler.class.getClassLoader(),
            new Class<?>[] {Scheduler.class},
            (proxy, method, arguments) -> Cancellable.alreadyCancelled());
    Routes routes = new NoReplicas(PlainMaps.of(0, 1, List.of(), PartitionTable.of(PARTITIONS), 2));
    return new ClientEnvironment(
        new ClientSettings(LONG, 100, 1 << 20, LONG, LONG, LONG, LONG, LONG, LONG, false),
        routes,
        new StandIns(routes, System::nanoTime),
        new KnownLeaders(),
        100,
        null,
        null,
        new WriteLinks(null, LONG),
        null,
        new LeaderNews(),
        new Inbox(task -> {}),
        (Scheduler) scheduler,
        null,
        ProcessEnvironment.real(),
        System.nanoTime(),
        null);
  }

  private record NoReplicas(ClusterMap map) implements Routes {
    @Override
    public ReplicaId nearest(MappedPartition partition) {
      return ONE;
    }

    @Override
    public boolean isHere(MappedPartition partition) {
      return true;
    }

    @Override
    public Optional<ActorRef<RaftPartition.Command>> replica(
        PartitionId partition, ReplicaId replica) {
      return Optional.empty();
    }
  }
}
