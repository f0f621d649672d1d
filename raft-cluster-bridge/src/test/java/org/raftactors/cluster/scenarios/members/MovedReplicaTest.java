package org.raftactors.cluster.scenarios.members;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.ManualControl.accepted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.core.membership.ReplicaId;

/** Replicas that move while real nodes run. */
@Tag("release")
@Tag("nodes")
class MovedReplicaTest {

  @TempDir private Path directory;

  @Test
  void replica_leavesItsNode_whenTheMapWantsItSo() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      List.of("n1", "n2", "n3").forEach(cluster::up);
      cluster.awaitReady();
      cluster.put("n1", "a", "1");
      PartitionId partition = cluster.get("n1").node().partitionFor("a");

      accepted(() -> cluster.get("n1").node().cluster().replicate(2));

      String left =
          await()
              .atMost(LONG)
              .until(
                  () ->
                      cluster.all().stream()
                          .filter(each -> !isHosted(each, partition))
                          .map(each -> each.node().id().value())
                          .findFirst()
                          .orElse(""),
                  node -> !node.isEmpty());
      assertThat(cluster.status(cluster.awaitLeader(partition), partition).voters()).hasSize(2);
      cluster.put(left, "a", "2");

      // The node's first map gives it the replica back. Its mark keeps that from taking part.
      cluster.down(left);
      cluster.up(left);
      cluster.awaitReady();
      await().atMost(LONG).until(() -> !isHosted(cluster.get(left), partition));
      assertThat(cluster.read(left, "a", ReadLevel.LINEARIZABLE)).isEqualTo("2");
    }
  }

  private static boolean isHosted(RealCluster.Running on, PartitionId partition) {
    return done(on.node().partitions()).stream()
        .anyMatch(status -> status.partition().equals(partition));
  }

  /** As an operator would replace a damaged replica. */
  @Test
  void replica_isReplaced_onItsOwnNode() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      List.of("n1", "n2", "n3").forEach(cluster::up);
      cluster.awaitReady();
      PartitionId partition = cluster.get("n1").node().partitionFor("a");

      await()
          .atMost(LONG)
          .until(() -> cluster.all().stream().anyMatch(each -> replaces(each, partition)));

      await()
          .atMost(LONG)
          .ignoreException(NoSuchElementException.class) // while none runs there
          .untilAsserted(
              () ->
                  assertThat(cluster.status("n3", partition).voters())
                      .containsExactly(new ReplicaId(1), new ReplicaId(2), new ReplicaId(4)));
    }
  }

  /** Asks a node to decide on it. Only one can: that which leads the system partition. */
  private static boolean replaces(RealCluster.Running on, PartitionId partition) {
    if (requireNonNull(mapOf(on.node()).partition(partition)).replica(new ReplicaId(4)) != null) {
      return true; // An attempt with an unknown outcome has taken effect.
    }
    SystemCommand command =
        new SystemCommand.Assign(
            mapOf(on.node()).version(),
            partition,
            Optional.of(new SystemCommand.NewReplica(new NodeId("n3"), ReplicaRole.VOTER)),
            Optional.of(new ReplicaId(3)));
    ActorSystem<Void> system = on.system();
    ActorRef<RaftPartition.Command> replica =
        ActorRefResolver.get(system).resolveActorRef(system.address() + "/system/raft-node/p-0");
    ProposalResult<SystemAnswer> result =
        done(
            AskPattern.ask(
                replica,
                replyTo -> Propose.of(SystemMachine.CODECS.command(), command, replyTo),
                LONG,
                system.scheduler()));
    return result instanceof ProposalResult.Committed<SystemAnswer> committed
        && committed.result() instanceof SystemAnswer.Done;
  }
}
