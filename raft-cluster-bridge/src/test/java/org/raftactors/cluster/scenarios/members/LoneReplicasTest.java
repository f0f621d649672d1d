package org.raftactors.cluster.scenarios.members;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.ManualControl.accepted;
import static org.raftactors.cluster.fixtures.ManualControl.granted;
import static org.raftactors.cluster.fixtures.ManualControl.soon;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Describe;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.ReadLevel;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.ManualControl;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.core.membership.ReplicaId;

/** Each partition has one replica. Node n1 leads the system partition, and n2 is asked. */
@Tag("release")
@Tag("nodes")
class LoneReplicasTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);

  /** A snapshot replaces all of the log before it. */
  private static final String SETTINGS =
      """
      raft-actors.partition { snapshots-kept = 1, log-kept-entries = 1 }
      raft-actors.partition { log-kept-bytes = 1, log-kept-for-followers-bytes = 1 }
      """;

  private RealCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) {
    cluster = new RealCluster(directory, "n1", "n2");
    cluster.founder("n1", List.of("n1"), SETTINGS);
    cluster.awaitReady();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  @DisplayName("L-4, L-7, L-19, S-4: a node joins, changes partitions without leading, and leaves")
  void node_changesPartitions_withoutLeadingTheMap() {
    cluster.put("n1", "k", "1");
    joinBySnapshot();
    PartitionId owner = cluster.get("n2").node().partitionFor("k");
    moveIn(owner);
    askForEachChange(owner);
    assertThat(system("n2").voters()).as("only n1 can lead").containsExactly(new ReplicaId(1));

    accepted(() -> cluster.get("n2").node().cluster().leave(N2));
    done(cluster.get("n2").system().getWhenTerminated());
    assertThat(cluster.read("n1", "k", ReadLevel.LINEARIZABLE)).isEqualTo("1");
  }

  private ClusterPartitions partitions(String node) {
    return cluster.get(node).node().cluster().partitions();
  }

  private <T> T askSystem(String node, Function<ActorRef<T>, RaftPartition.Command> request) {
    ActorSystem<Void> system = cluster.get(node).system();
    ActorRef<RaftPartition.Command> replica =
        done(
            system
                .classicSystem()
                .actorSelection("/system/raft-node/p-0*")
                .resolveOne(LONG)
                .thenApply(Adapter::toTyped));
    return done(AskPattern.ask(replica, request::apply, LONG, system.scheduler()));
  }

  private PartitionStatus system(String node) {
    return askSystem(node, Describe::new);
  }

  /** The entries that have created a partition are gone when n2 comes. */
  private void joinBySnapshot() {
    accepted(() -> partitions("n1").balance(false));
    complete("n1", all -> all.create("early"));
    soon("the log forgets")
        .until(
            () -> {
              this.<SnapshotResult>askSystem("n1", TakeSnapshot::asItIs);
              return system("n1").snapshots().baseIndex() > 0;
            });
    cluster.join("n2", "", "n1");
    soon("the map").until(() -> partitions("n2").named("early").isPresent());
    assertThat(system("n2").snapshots().baseIndex()).isPositive();
    soon("n2 is taken in")
        .until(
            () -> mapOf(cluster.get("n2").node()),
            map ->
                map.system().move().isEmpty()
                    && requireNonNull(map.node(N2)).standing() == NodeStanding.UP);
    cluster.awaitReady();
  }

  /** The new replica knows no leader while the move stands still. */
  private void moveIn(PartitionId partition) {
    ManualControl control = new ManualControl(cluster);
    control.suspendControllers();
    PartitionChange move = granted(() -> partitions("n2").move(partition, N1, N2));
    RaftNode node = cluster.get("n2").node();
    soon("the new replica").until(() -> node.partition(partition).isPresent());
    assertThat(done(node.health()).problems()).isEmpty();
    assertThat(cluster.status("n2", partition).leader()).isEmpty();
    control.resumeControllers();
    assertThat(done(partitions("n2").whenDone(move))).isInstanceOf(PartitionChange.Done.class);
  }

  /** Node n2 leads the partition that is split. */
  private void askForEachChange(PartitionId own) {
    PartitionId child = complete("n2", all -> all.split(own));
    complete("n2", all -> all.merge(own, child));
    complete("n2", all -> all.create("jobs"));
    complete("n2", all -> all.remove("jobs"));
    complete("n2", all -> all.replicate(own.equals(P1) ? P2 : P1, 1));

    ManualControl control = new ManualControl(cluster);
    control.suspendControllers();
    PartitionChange.Begun split = granted(() -> partitions("n2").split(own));
    granted(() -> partitions("n2").cancel(split.plan().id()));
    control.resumeControllers();
    assertThat(done(partitions("n2").whenDone(split))).isInstanceOf(PartitionChange.GivenUp.class);
    accepted(() -> partitions("n2").balance(false));
  }

  /** Asks again while a partition is busy. */
  private PartitionId complete(
      String node, Function<ClusterPartitions, CompletionStage<PartitionChange>> request) {
    ClusterPartitions all = partitions(node);
    PartitionChange end =
        soon("the change")
            .until(
                () -> done(all.whenDone(done(request.apply(all)))),
                PartitionChange.Done.class::isInstance);
    return ((PartitionChange.Done) end).partition();
  }
}
