package org.raftactors.cluster.internal.runtime.explain;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.Setbacks;

/** A state that does not end by itself has a finding, and no finding tells the operator to wait. */
class LastingStatesTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);
  private static final Optional<NodeFacts.Disk> FULL =
      Optional.of(
          new NodeFacts.Disk(
              "/d", Optional.of(1L), true, true, 0, 0, 0, "", "", "", Optional.empty()));

  private final Scene scene = new Scene(2);
  private final Scene.Node n1 = scene.node(1);
  private final Scene.Node n2 = scene.node(2);
  private final Scene.Node n3 = scene.node(3);

  LastingStatesTest() {
    scene.map = scene.map.withLevel(FormatLevel.BASE);
  }

  private void apply(SystemCommand command) {
    long before = scene.map.version();
    scene.map = Planner.after(scene.map, command);
    assertThat(scene.map.version()).isGreaterThan(before);
  }

  private void letLeave(String id) {
    apply(
        new SystemCommand.PutNode(
            0,
            requireNonNull(scene.map.node(new NodeId(id))).as(NodeStanding.LEAVING),
            Optional.of(2)));
  }

  private void takeAway(PartitionId partition, int replica) {
    apply(
        new SystemCommand.Assign(
            0, partition, Optional.empty(), Optional.of(new ReplicaId(replica))));
  }

  private String problem(String code) {
    List<Finding> findings = scene.explain(Optional.empty()).findings();
    assertThat(findings).map(Finding::remedy).noneMatch(each -> each.matches("(Wait|Ask again).*"));
    return findings.stream()
        .filter(each -> each.code().equals(code) && each.severity() != Finding.Severity.INFO)
        .map(each -> each.text() + " " + each.remedy())
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + code + " in " + findings));
  }

  private void letLagBeyondTheLog(Scene.Node node) {
    n1.snapshots = new PartitionStatus.Snapshots(90, 90, false, 0, 0);
    n1.earlier = Optional.of(new ReplicaFacts.Earlier(100, 100, 100, 100));
    node.last = 5;
    node.commit = 5;
    node.applied = 5;
  }

  private static Optional<Setbacks> failedReceiving() {
    return Optional.of(new Setbacks(0, Optional.empty(), Optional.of("No space left")));
  }

  @Test
  void electionThatKeepsFailing_isNotUnderWay() {
    scene.withoutLeader();
    scene.nodes.forEach(node -> node.leaderlessMillis = 60_000);

    assertThat(problem("electing")).contains("elections keep failing", "events");
  }

  @Test
  void votersWhoseStateMachinesAreAllBlocked_holdNoElection() {
    scene.withoutLeader();
    for (Scene.Node node : scene.nodes) {
      node.machine = MachineCondition.BLOCKED;
      node.detail = "its state machine is blocked";
    }

    assertThat(problem("electing")).contains("none of them can lead", "on n1 does not serve");
  }

  @Test
  void stateThatNoReplicaHas_isNotWaitedFor() {
    scene.withoutLeader();
    for (Scene.Node node : scene.nodes) {
      node.machine = MachineCondition.MISSING;
      node.detail = "its state is lost";
    }

    assertThat(problem("state-missing")).contains("No replica that runs has the state", "back");
  }

  @Test
  void snapshotThatCannotBeStored_isWhyAReplicaLags() {
    letLagBeyondTheLog(n3);
    n3.setbacks = failedReceiving();

    assertThat(problem("replica-behind")).contains("n3 has failed to receive", "No space left");
  }

  @Test
  void snapshotThatCannotBeStored_isWhyTheRemovalOfAnotherVoterWaits() {
    takeAway(P1, 2);
    letLagBeyondTheLog(n3);
    n3.setbacks = failedReceiving();

    assertThat(problem("move-waits")).contains("voters that stay", "n3 has failed to receive");
  }

  @Test
  void snapshotThatCannotBeStored_isWhyAStateStaysMissing() {
    n3.machine = MachineCondition.MISSING;
    n3.detail = "its state is lost";
    n3.setbacks = failedReceiving();

    assertThat(problem("state-missing")).contains("n3 has failed to receive", "No space left");
  }

  @Test
  void snapshotThatTheLeaderCannotTake_isWhyAReplicaLags() {
    letLagBeyondTheLog(n3);
    n1.setbacks = Optional.of(new Setbacks(0, Optional.of("it threw"), Optional.empty()));

    assertThat(problem("replica-behind")).contains("leader n1 cannot take", "it threw");
  }

  @Test
  void failedSnapshot_isNoFinding_onceTheReplicaNeedsNone() {
    n3.setbacks = failedReceiving();

    assertThat(scene.explain(Optional.empty()).findings()).isEmpty();
  }

  @Test
  void followerThatKnowsNoLeader_isReported_whenItLacksNoEntry() {
    n3.leader = 0;
    n3.leaderlessMillis = 2_000;
    assertThat(scene.explain(Optional.empty()).findings()).isEmpty();

    n3.leaderlessMillis = 60_000;
    assertThat(problem("leader-unheard")).contains("on n3", "60 s", "n1 leads");
  }

  @Test
  void fullDisks_areWhyAMoveDoesNotEnd() {
    takeAway(P1, 2);
    n2.disk = FULL;
    n3.disk = FULL;

    assertThat(problem("move-waits")).contains("p0 stores no entries", "n2 and n3");
  }

  @Test
  void fullDisks_areWhyASplitDoesNotEnd() {
    apply(new SystemCommand.PlanSplit(0, P1, 9, ""));
    n1.disk = FULL;

    assertThat(problem("reshape-waits")).contains("p0 stores no entries", "n1");
  }

  @Test
  void fullDisks_areWhyANodeDoesNotLeave() {
    letLeave("n3");
    n1.disk = FULL;

    assertThat(problem("node-leaving")).contains("cannot finish", "p0 stores no entries");
  }

  @Test
  void stuckMoveOfAnotherPartition_isWhyANodeDoesNotLeave() {
    List<ReplicaId> others = List.of(new ReplicaId(1), new ReplicaId(2));
    apply(new SystemCommand.Settled(0, P2, 9, others, List.of(), 3));
    takeAway(P2, 2);
    letLeave("n3");
    long move = requireNonNull(scene.map.partition(P2)).move().orElseThrow().id();
    PlacementFacts.Unbegun turn = new PlacementFacts.Unbegun(P1, "TURN", "limit", "p1 waits");
    n1.placement =
        Optional.of(PlacementFacts.of(List.of(turn), Map.of(move, PlanWait.of("it is refused"))));

    assertThat(problem("node-leaving")).contains("cannot finish", "of p2", "it is refused");
  }

  @Test
  void explanationOfOnePartition_doesNotPromiseThatANodeLeaves() {
    letLeave("n3");

    assertThat(scene.explain(Optional.of(P1)).findings())
        .filteredOn(each -> each.code().equals("node-leaving"))
        .map(Finding::remedy)
        .singleElement()
        .asString()
        .startsWith("Use `explain` without a partition");
  }
}
