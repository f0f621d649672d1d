package org.raftactors.cluster.scenarios.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.ManualControl.answered;
import static org.raftactors.cluster.fixtures.ManualControl.granted;
import static org.raftactors.cluster.fixtures.ManualControl.soon;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.fixtures.ManualControl;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.core.membership.ReplicaId;

/**
 * Plans for which a disk has no room. The stores of all nodes have room, but the snapshots of n1
 * have none. Each plan is refused, and is given up if it was opened all the same.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("release")
@Tag("nodes")
class PlansWithoutRoomTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);
  private static final NodeId N1 = new NodeId("n1");

  private RealCluster cluster;
  private ManualControl control;
  private ClusterPartitions partitions;

  @BeforeAll
  void start(@TempDir Path directory) {
    String often = "raft-actors.placement.report-interval = 200ms";
    long moreThanIsFree = directory.toFile().getUsableSpace() / 2 * 5;
    cluster = new RealCluster(directory, "n1", "n2", "n3");
    cluster.up("n1", often, "raft-actors.partition.snapshot-min-free-disk = " + moreThanIsFree);
    cluster.up("n2", often);
    cluster.up("n3", often);
    cluster.awaitReady();
    cluster.awaitIntroduced();
    control = new ManualControl(cluster);
    partitions = cluster.get("n2").node().cluster().partitions();
    soon("the level of plans")
        .until(() -> done(partitions.balance(false)) instanceof ClusterChange.Accepted);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static String refusal(Supplier<CompletionStage<PartitionChange>> request) {
    PartitionChange answer =
        soon("all nodes are heard")
            .until(
                () -> done(request.get()),
                change -> !change.toString().contains("does not answer"));
    assertThat(answer).isInstanceOf(PartitionChange.Refused.class);
    return answer.toString();
  }

  /** Opens a plan without the checks of a request, as if the disk had filled up after them. */
  private long open(LongFunction<SystemCommand> command) {
    long id = control.map().lastPlan() + 1;
    soon("plan " + id)
        .until(
            () -> {
              ClusterMap map = control.map();
              if (map.lastPlan() < id) {
                control.propose(command.apply(map.version()));
              }
              return map.lastPlan() >= id;
            });
    return id;
  }

  private PartitionChange endOf(long plan) {
    return soon("the end of plan " + plan)
        .until(
            () -> done(partitions.progress(plan)),
            state -> state.isPresent() && !(state.get() instanceof PartitionChange.Begun))
        .orElseThrow();
  }

  private void assertGivenUpForLackOfRoom(long plan) {
    assertThat(endOf(plan))
        .isInstanceOfSatisfying(
            PartitionChange.GivenUp.class,
            end -> assertThat(end.text()).contains("n1", "no room", "snapshot-min-free-disk"));
    for (String key : List.of("a", "b", "c", "d", "e", "f")) {
      cluster.put("n2", key, "plan " + plan);
      assertThat(cluster.read("n2", key, ReadLevel.LINEARIZABLE)).endsWith("plan " + plan);
    }
  }

  @Test
  void split_doesNotBegin_withoutRoomForTheSeed() {
    assertThat(refusal(() -> partitions.split(P1))).contains("n1 has no room for the split");

    assertGivenUpForLackOfRoom(open(version -> new SystemCommand.PlanSplit(version, P1, 7, "")));
  }

  @Test
  void merge_doesNotBegin_withoutRoomForTheCopy() {
    assertThat(refusal(() -> partitions.merge(P1, P2))).contains("n1 has no room for the merge");

    assertGivenUpForLackOfRoom(open(version -> new SystemCommand.PlanMerge(version, P1, P2, "")));
  }

  @Test
  void move_isRefused_ifItsTargetHasNoRoom() {
    ClusterPartition lone = createOnOneNode("refused");

    assertThat(refusal(() -> partitions.move(lone.id(), lone.replicas().get(0).node(), N1)))
        .contains("n1 has no room for a replica");
  }

  @Test
  void move_isGivenUp_ifItsTargetFillsUp() {
    PartitionId id = createOnOneNode("given up").id();
    control.suspendControllers(); // else the small move ends before the first report
    long plan =
        open(
            version ->
                new SystemCommand.Assign(
                    version,
                    id,
                    Optional.of(new SystemCommand.NewReplica(N1, ReplicaRole.VOTER)),
                    Optional.of(new ReplicaId(1))));
    cluster.all().forEach(each -> done(each.node().cluster().partitions().placement()));
    control.resumeControllers();

    assertThat(endOf(plan)).isInstanceOf(PartitionChange.GivenUp.class);
  }

  @Test
  void move_isGivenUp_whenItIsCancelled() {
    ClusterPartition lone = createOnOneNode("cancelled");
    NodeId from = lone.replicas().get(0).node();
    NodeId to = new NodeId(from.value().equals("n2") ? "n3" : "n2");
    control.suspendControllers();
    long plan = granted(() -> partitions.move(lone.id(), from, to)).plan().id();

    PartitionChange answer = done(partitions.cancel(plan));
    control.resumeControllers();

    assertThat(answer).isInstanceOf(PartitionChange.Begun.class);
    assertThat(endOf(plan)).isInstanceOf(PartitionChange.GivenUp.class);
  }

  private ClusterPartition createOnOneNode(String name) {
    assertThat(answered(() -> partitions.create(name, 1))).isInstanceOf(PartitionChange.Done.class);
    return partitions.named(name).orElseThrow();
  }
}
