package org.raftactors.cluster.internal.runtime.explain;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.MoveWatch;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SealedState;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.format.FormatLevel;

/** Plans that do not end by themselves are warnings with cause and remedy, and never "Wait". */
class StuckPlansTest {

  private static final PartitionId P1 = new PartitionId(1);

  private final Scene scene = new Scene(2);

  StuckPlansTest() {
    scene.map = scene.map.withLevel(FormatLevel.BASE);
  }

  private void apply(SystemCommand command) {
    long before = scene.map.version();
    scene.map = Planner.after(scene.map, command);
    assertThat(scene.map.version()).isGreaterThan(before);
  }

  private void tell(PlanWait wait) {
    scene.node(1).placement = Optional.of(PlacementFacts.of(List.of(), Map.of(1L, wait)));
  }

  private MappedNode node(String id) {
    return requireNonNull(scene.map.node(new NodeId(id)));
  }

  private String warning(String code) {
    List<Finding> findings = scene.explain(Optional.empty()).findings();
    assertThat(findings).noneMatch(each -> each.remedy().startsWith("Wait"));
    return findings.stream()
        .filter(each -> each.code().equals(code) && each.severity() == Finding.Severity.WARNING)
        .map(each -> each.text() + " " + each.remedy())
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + code + " in " + findings));
  }

  @Test
  void leaveOfTheWrongNode_namesTheSilentOne() {
    apply(new SystemCommand.PutNode(0, node("n3").as(NodeStanding.LEAVING), Optional.of(2)));
    apply(new SystemCommand.Assign(0, P1, Optional.empty(), Optional.of(new ReplicaId(3))));
    scene.node(2).kind = NodeAnswer.Kind.SILENT;

    assertThat(warning("move-waits")).contains("no majority", "n2 does not answer", "replaces n2");
    assertThat(warning("node-leaving")).contains("cannot finish", "n2", "`stay n3`");
  }

  @Test
  void move_standsStill_afterTenSecondsWithoutProgress() {
    apply(new SystemCommand.Assign(0, P1, Optional.empty(), Optional.of(new ReplicaId(3))));
    MappedPartition moving = requireNonNull(scene.map.partition(P1));
    PartitionStatus leader = scene.answer(1).facts().replicas().get(1).status();
    MoveWatch watch = new MoveWatch(Duration.ofMinutes(5));

    for (int second = 0; second <= 10; second++) {
      assertThat(watch.standsStill(moving)).isFalse();
      watch.leaderSeen(moving, leader, Duration.ofSeconds(second).toNanos());
    }

    assertThat(watch.standsStill(moving)).isTrue();
  }

  @Test
  void recovery_isNotOffered_whileAMajorityCanVote() {
    apply(new SystemCommand.Assign(0, P1, Optional.empty(), Optional.of(new ReplicaId(3))));
    scene.withoutLeader();
    assertThat(warning("move-waits")).doesNotContain("`recover`");

    scene.node(2).kind = NodeAnswer.Kind.SILENT;
    scene.node(3).kind = NodeAnswer.Kind.SILENT;
    assertThat(warning("move-waits")).contains("gone for good", "`recover`");
  }

  @Test
  void moveBeforeTheFirstElection_doesNotChangeWhoVotes() {
    apply(new SystemCommand.Assign(0, P1, Optional.empty(), Optional.of(new ReplicaId(3))));
    scene.withoutLeader();
    scene.nodes.forEach(node -> node.term = 0);
    scene.node(3).kind = NodeAnswer.Kind.SILENT;
    scene.node(2).kind = NodeAnswer.Kind.SILENT;

    assertThat(scene.explain(Optional.of(P1)).findings())
        .filteredOn(each -> each.code().equals("no-majority"))
        .anyMatch(each -> each.text().contains("p1 has no leader that n1 can reach: 1 of its 3"));
  }

  @Test
  void decidedMerge_namesWhatItsControllerWaitsFor() {
    apply(new SystemCommand.PlanMerge(0, P1, new PartitionId(2), ""));
    apply(new SystemCommand.DecideMerge(0, 1, new SealedState(1, 0)));
    apply(new SystemCommand.SwitchPlan(0, 1));
    tell(new PlanWait("n2 has no room", true, false, List.of(), List.of()));

    assertThat(warning("reshape-waits"))
        .contains("It waits: n2 has no room", "does not end")
        .doesNotContain("`recover`");
  }

  @Test
  void remedyOfAMerge_ignoresTheWordsOfItsWait() {
    apply(new SystemCommand.PlanMerge(0, P1, new PartitionId(2), ""));

    tell(new PlanWait("reworded", true, true, List.of(), List.of()));
    assertThat(warning("reshape-waits")).contains("wait-for-readers");

    tell(new PlanWait("they have not reached its seal", true, false, List.of(), List.of()));
    assertThat(warning("reshape-waits")).doesNotContain("wait-for-readers");
  }

  @Test
  void remedyOfAMove_ignoresTheWordsOfItsWait() {
    apply(new SystemCommand.PutNode(0, node("n3").as(NodeStanding.LEAVING), Optional.of(2)));
    apply(new SystemCommand.Assign(0, P1, Optional.empty(), Optional.of(new ReplicaId(3))));
    List<NodeId> n2 = List.of(new NodeId("n2"));

    tell(PlanWait.forNodes("n1 has noticed something", n2, List.of()));
    assertThat(warning("move-waits")).contains("replaces n2").doesNotContain("free space");

    tell(PlanWait.forNodes("n1 has noticed something", n2, n2));
    assertThat(warning("move-waits")).contains("free space").doesNotContain("replaces n2");
  }

  @Test
  void replacement_namesWhyTheOldNodeCannotLeave() {
    MappedNode n3 = node("n3");
    apply(
        new SystemCommand.PutNode(
            0,
            new MappedNode(
                n3.id(),
                n3.store(),
                n3.host(),
                n3.port(),
                "",
                0,
                true,
                NodeStanding.UP,
                Optional.of(new NodeId("n2")))));

    assertThat(warning("node-leaving")).contains("n2 is to be replaced by n3", "another node join");
  }

  @Test
  void drain_namesThePartitionsThatNobodyCanTakeOver() {
    apply(new SystemCommand.Settled(0, P1, 9, List.of(new ReplicaId(1)), List.of(), 3));
    apply(new SystemCommand.PutNode(0, node("n1").leading(false)));

    assertThat(warning("node-drained")).contains("cannot give away p1:", "replication factor");
  }

  @Test
  void drain_namesTheMove_whenItTakesTheOtherVoterAway() {
    ReplicaId other = new ReplicaId(2);
    apply(new SystemCommand.Settled(0, P1, 9, List.of(new ReplicaId(1), other), List.of(), 3));
    apply(new SystemCommand.Assign(0, P1, Optional.empty(), Optional.of(other)));
    apply(new SystemCommand.PutNode(0, node("n1").leading(false)));

    assertThat(scene.explain(Optional.empty()).findings())
        .anyMatch(each -> each.text().contains("p1 has no other voter that its open move keeps"));
  }
}
