package org.raftactors.cluster.internal.map.system;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.internal.map.system.Fleet.node;
import static org.raftactors.cluster.internal.map.system.Plans.p;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.MoveStep;
import org.raftactors.cluster.internal.map.placement.NodeReport;
import org.raftactors.cluster.internal.map.placement.Objections;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.placement.Reports;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.cluster.internal.support.settings.MoveLimits;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.SnapshotEffort;

/** Plans that could not end are refused or not begun, and those that are open have a way out. */
class WaysBackTest {

  private Fleet fleet = new Fleet(2, "", "", "");
  private final Map<PartitionId, JointLog> logs = new HashMap<>();
  private long nanos;

  private String objection(SystemCommand command) {
    return new Objections(fleet.map, fleet).to(command).map(Objections.Objection::text).orElse("");
  }

  private SystemCommand move(int from, int to) {
    return new SystemCommand.Assign(
        fleet.map.version(),
        p(1),
        Optional.of(new SystemCommand.NewReplica(node(to), ReplicaRole.VOTER)),
        Optional.of(new ReplicaId(from)));
  }

  private void forceToLeave(int number) {
    MappedNode leaving = requireNonNull(fleet.map.node(node(number))).as(NodeStanding.LEAVING);
    fleet.apply(new SystemCommand.PutNode(fleet.map.version(), leaving, Optional.of(2)));
  }

  private JointLog log(long id) {
    return logs.computeIfAbsent(p(id), any -> new JointLog(fleet.partition(id)));
  }

  /** Takes a step as a leader would, which insists on a majority of the new voters. */
  private void take(long id, MoveStep step) {
    MappedPartition partition = fleet.partition(id);
    List<ReplicaId> heard =
        partition.replicas().stream()
            .filter(each -> fleet.isPresent(each.node()))
            .map(MappedReplica::id)
            .toList();
    if (step instanceof MoveStep.Change change
        && 2 * change.voters().stream().filter(heard::contains).count() > change.voters().size()) {
      log(id).change(change);
    } else if (step instanceof MoveStep.Settle settle) {
      fleet.apply(settle.command(fleet.map.version(), p(id)));
    }
    for (int i = 0; i < 4; i++) {
      log(id).work(heard::contains);
    }
  }

  private void advance(long id) {
    for (int i = 0; i < 5 && fleet.partition(id).move().isPresent(); i++) {
      take(id, MoveStep.next(fleet.map, fleet.partition(id), log(id).status(0), fleet));
    }
  }

  /** Lets the controller look at the move of p1 once a second. */
  private void pass(int seconds) {
    for (int i = 0; i < seconds && fleet.partition(1).move().isPresent(); i++) {
      nanos += 1_000_000_000;
      fleet.moves.leaderSeen(fleet.partition(1), log(1).status(0), nanos);
      take(1, MoveStep.next(fleet.map, fleet.partition(1), log(1).status(0), fleet));
    }
  }

  private void beginToRemoveTheVoterOnN3() {
    fleet.apply(new SystemCommand.Tune(fleet.map.version(), p(1), 2, false));
    fleet.apply(
        new SystemCommand.Assign(
            fleet.map.version(), p(1), Optional.empty(), Optional.of(new ReplicaId(3))));
  }

  private boolean takeWrites(List<? extends NodeId> voters) {
    return 2 * voters.stream().map(fleet::disk).filter(DiskVerdict::stores).count() > voters.size()
        && voters.stream().map(fleet::disk).anyMatch(DiskVerdict::takesWrites);
  }

  private List<NodeId> voters(long id) {
    assertThat(fleet.partition(id).move()).isEmpty();
    return fleet.partition(id).replicas().stream()
        .filter(replica -> replica.role() == ReplicaRole.VOTER)
        .map(MappedReplica::node)
        .toList();
  }

  @Test
  void splitMergeAndMove_areRefused_withoutRoom() {
    fleet.join("");
    fleet.partitionBytes = 100;
    SystemCommand split = new SystemCommand.PlanSplit(0, p(1), 7, "");
    SystemCommand merge = new SystemCommand.PlanMerge(0, p(2), p(1), "");
    fleet.room.putAll(Map.of(node(2), 401L, node(4), 201L));
    assertThat(objection(split) + objection(merge) + objection(move(1, 4))).isEmpty();

    fleet.room.putAll(Map.of(node(2), 400L, node(4), 200L));
    assertThat(objection(merge)).contains("n2 has no room for the merge of p2 into p1", "400");
    assertThat(objection(move(1, 4))).contains("n4 has no room for a replica of p1");
    assertThat(objection(split)).isEmpty();
    fleet.room.put(node(2), 100L);
    assertThat(objection(split)).contains("n2 has no room for the split of p1");
  }

  @Test
  void merge_isAbandoned_ifTheSurvivorHasFewerVoters() {
    fleet.apply(new SystemCommand.Tune(fleet.map.version(), p(1), 1, false));
    fleet.rest(MoveLimits.NONE);
    SystemCommand merge = new SystemCommand.PlanMerge(fleet.map.version(), p(1), p(2), "");
    fleet.apply(merge); // as a node of release 0.2.0 does
    assertThat(PlanStep.next(fleet.map, fleet.map.plans().get(0), List.of(), Optional.empty()))
        .isInstanceOfSatisfying(
            PlanStep.Tell.class,
            tell -> assertThat(tell.plan().failure().orElseThrow()).contains("only 1 in p1"));
  }

  @Test
  void move_isRefused_withoutAMajorityOrBeforeARepair() {
    fleet.join("");
    fleet.dead.add(node(3));
    assertThat(objection(move(3, 4))).isEmpty();
    assertThat(objection(move(1, 4))).contains("lost its replica on n3");
    fleet.silent.add(node(2));
    assertThat(objection(move(3, 4))).contains("without a majority", "[n2, n3]");
  }

  @Test
  void leave_isRefused_ifTheOthersAreNoMajority() {
    fleet = new Fleet(1, "", "", "", "", "");
    Objections objections = new Objections(fleet.map, fleet);
    fleet.silent.add(node(2));
    assertThat(objections.toLeaving(node(3))).isEmpty();

    fleet.silent.add(node(4));
    assertThat(objections.toLeaving(node(3)).orElseThrow()).contains("2 of 4", "[n2, n4]");
    assertThat(objections.toLeaving(node(4))).isEmpty();
  }

  @Test
  void voter_isNotTakenAway_whileTheOthersAreNoMajority() {
    fleet.silent.add(node(2));
    forceToLeave(3);

    assertThat(fleet.begin(MoveLimits.NONE)).isEmpty();
    assertThat(Planner.waits(fleet.map, fleet, MoveLimits.NONE))
        .hasSize(3)
        .allMatch(wait -> wait.cause().contains("no majority while those on [n2]"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removalOfAVoter_takesALostOneInstead_ifTheOthersAreNoMajority(boolean isReplaced) {
    forceToLeave(3);
    fleet.begin(MoveLimits.NONE);
    fleet.silent.add(node(2));
    advance(0);
    advance(1);
    assertThat(fleet.partition(0).move()).as("n2 may come back").isPresent();
    assertThat(fleet.partition(1).move()).as("n2 may come back").isPresent();

    if (isReplaced) {
      MappedNode successor =
          new MappedNode(
              node(4),
              "s4",
              "host",
              1,
              "",
              FormatLevel.NEWEST,
              true,
              NodeStanding.JOINING,
              Optional.of(node(2)));
      fleet.apply(new SystemCommand.PutNode(fleet.map.version(), successor));
    } else {
      fleet.dead.add(node(2));
    }
    advance(0);
    advance(1);

    assertThat(voters(0)).containsExactly(node(1), node(3));
    assertThat(voters(1)).containsExactly(node(1), node(3));
  }

  @Test
  void removalOfAVoter_takesALeavingVoterInstead_ifThatVoterIsHeardButNotReached() {
    fleet.apply(new SystemCommand.Tune(fleet.map.version(), p(1), 2, false));
    fleet.apply(
        new SystemCommand.Assign(
            fleet.map.version(), p(1), Optional.empty(), Optional.of(new ReplicaId(1))));
    forceToLeave(3);
    fleet.suspected.add(node(3));

    advance(1);

    assertThat(voters(1)).containsExactly(node(1), node(2));
  }

  @Test
  void laggingVoterWithRoom_isNotTakenAway_ifTheOthersAreNoMajorityWithRoom() {
    fleet.apply(new SystemCommand.Tune(fleet.map.version(), p(1), 2, false));
    fleet.apply(
        new SystemCommand.Assign(
            fleet.map.version(), p(1), Optional.empty(), Optional.of(new ReplicaId(3))));
    log(1).lagging.add(new ReplicaId(3));
    fleet.room.put(node(2), 0L);
    advance(1);
    assertThat(fleet.partition(1).move()).isPresent();

    log(1).lagging.clear();
    advance(1);

    assertThat(voters(1)).containsExactly(node(1), node(3));
  }

  @Test
  void removalOfAVoter_endsAndKeepsThePartitionWritable_withAnyDisks() {
    for (DiskVerdict first : DiskVerdict.values()) {
      for (DiskVerdict second : DiskVerdict.values()) {
        for (DiskVerdict third : DiskVerdict.values()) {
          fleet = new Fleet(1, "", "", "");
          logs.clear();
          beginToRemoveTheVoterOnN3();
          fleet.disks.putAll(Map.of(node(1), first, node(2), second, node(3), third));
          if (takeWrites(List.of(node(1), node(2), node(3)))) {
            advance(1);
            assertThat(voters(1)).as("%s", fleet.disks).hasSize(2).matches(this::takeWrites);
          }
        }
      }
    }
  }

  @Test
  void removalOfAVoter_waits_whileANodeThatStaysIsStopping() {
    beginToRemoveTheVoterOnN3();
    fleet.stopping.add(node(2));
    advance(1);
    assertThat(fleet.partition(1).move()).isPresent();

    fleet.stopping.clear();
    advance(1);
    assertThat(voters(1)).containsExactly(node(1), node(2));
  }

  @Test
  void removalOfAVoter_takesALaggingVoterInstead_afterRepairAfter() {
    beginToRemoveTheVoterOnN3();
    log(1).lagging.add(new ReplicaId(2));
    pass(55);
    assertThat(fleet.partition(1).move()).isPresent();

    pass(10);
    assertThat(voters(1)).containsExactly(node(1), node(3));
  }

  @Test
  void removalOfALaggingVoter_goesOn_ifItNeverBecomesTheBetterVoter() {
    beginToRemoveTheVoterOnN3();
    log(1).lagging.add(new ReplicaId(3));
    fleet.disks.put(node(2), DiskVerdict.SLOW);
    pass(65);
    assertThat(voters(1)).containsExactly(node(1), node(2));
  }

  @Test
  void repair_triesEachNodeAndThenWaitsLonger_whenNewVotersMakeNoProgress() {
    fleet = new Fleet(1, "", "", "");
    fleet.join("");
    fleet.join("");
    fleet.dead.add(node(3));
    log(1).lagging.addAll(List.of(new ReplicaId(4), new ReplicaId(5), new ReplicaId(6)));
    for (int target : List.of(4, 5, 4)) {
      assertThat(fleet.partition(1).move()).isEmpty();
      fleet.begin(MoveLimits.NONE);
      assertThat(fleet.partition(1).replicaOn(node(target))).isNotNull();
      pass(100);
    }

    log(1).lagging.clear();
    pass(5);
    assertThat(voters(1)).containsExactly(node(1), node(2), node(4));
  }

  @Test
  void move_outlastsRepairAfter_whileItsSnapshotArrivesAndIsRestored() {
    fleet.join("");
    fleet.apply(move(2, 4));
    log(1).lagging.add(new ReplicaId(4));
    for (int bytes = 1; bytes <= 5; bytes++) {
      pass(50);
      fleet.moves.receiverSeen(
          log(1).status(0, new PartitionStatus.Snapshots(0, 0, bytes == 5, bytes, 5)));
    }
    pass(500);
    assertThat(fleet.partition(1).move()).isPresent();

    pass(150);
    assertThat(voters(1)).containsExactly(node(1), node(2), node(3));
  }

  private void beginSlowMove(long id, int target) {
    log(id).laggingState = "SNAPSHOT";
    log(id).lagging.add(new ReplicaId(4));
    fleet.apply(
        new SystemCommand.Assign(
            fleet.map.version(),
            p(id),
            Optional.of(new SystemCommand.NewReplica(node(target), ReplicaRole.VOTER)),
            Optional.of(new ReplicaId(3))));
    advance(id);
    fleet.moves.leaderSeen(fleet.partition(id), log(id).status(0), nanos);
  }

  /** Lets a snapshot arrive from its beginning, with one byte a second. */
  private void receive(long id, int seconds) {
    for (int bytes = 1; bytes <= seconds; bytes++) {
      var snapshots = new PartitionStatus.Snapshots(0, 0, false, bytes, 1_000);
      fleet.moves.receiverSeen(log(id).status(0, snapshots));
      pass(1);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1, SNAPSHOT, false, true",
    "4, PROBE, false, true",
    "1, PROBE, false, false",
    "2, SNAPSHOT, false, false",
    "1, SNAPSHOT, true, false"
  })
  void move_outlastsRepairAfter_whileItsOwnSnapshotAdvances(
      int worker, String state, boolean beginsAgain, boolean lasts) {
    fleet.join("");
    beginSlowMove(1, 4);
    log(1).laggingState = state;

    for (long parts = 1; parts <= 200; parts++) {
      var effort = Optional.of(new SnapshotEffort.Sample(beginsAgain ? parts : 1, parts));
      var figures = new NodeReport.Figures(p(1), 0, List.of(), Optional.empty(), 0, effort);
      var report =
          new NodeReport(
              node(worker), true, 1, true, List.of(figures), 0, 0, false, Optional.empty());
      fleet.moves.effortsSeen(new Reports(List.of(report), true));
      pass(1);
    }

    assertThat(fleet.partition(1).move().isPresent()).isEqualTo(lasts);
  }

  @Test
  void move_survivesOnlyAFewRestartsOfItsTransfer() {
    fleet.join("");
    beginSlowMove(1, 4);
    receive(1, 100);
    receive(1, 100);
    assertThat(fleet.partition(1).move()).isPresent();

    for (int i = 0; i < 4; i++) {
      receive(1, 100);
    }
    assertThat(voters(1)).containsExactly(node(1), node(2), node(3));
  }

  @Test
  void move_isNotExcusedByAnotherTransfer_unlessItWaitsForASnapshot() {
    fleet.join("");
    beginSlowMove(1, 4);
    beginSlowMove(2, 4);
    log(1).laggingState = "PROBE";
    receive(2, 100);
    assertThat(voters(1)).containsExactly(node(1), node(2), node(3));
  }

  @Test
  void move_catchesUp_fromTheGapThatHasGrownDuringItsTransfer() {
    fleet.join("");
    beginSlowMove(1, 4);
    log(1).laggingIndex -= 1_000;
    receive(1, 10);
    for (int i = 0; i < 100; i++) {
      log(1).laggingIndex++;
      pass(1);
    }
    assertThat(fleet.partition(1).move()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void move_waitsForItsTurn_whileItsNodesTransferAnotherSnapshot(int otherTarget) {
    fleet.join("");
    fleet.join("");
    beginSlowMove(1, 4);
    beginSlowMove(2, otherTarget);
    receive(2, 100);
    assertThat(fleet.partition(1).move()).isPresent();

    pass(65);
    assertThat(voters(1)).containsExactly(node(1), node(2), node(3));
  }

  @Test
  void surplusVoter_isTheVoterThatIsHeardButNotReached() {
    for (int number = 1; number <= 3; number++) {
      fleet = new Fleet(1, "", "", "");
      fleet.suspected.add(node(number));
      fleet.apply(new SystemCommand.Tune(fleet.map.version(), p(1), 2, false));

      fleet.rest(MoveLimits.NONE);

      assertThat(voters(1)).hasSize(2).doesNotContain(node(number));
    }
  }

  @Test
  void move_isGivenUp_ifItKeepsARepairWaiting() {
    fleet.join("");
    fleet.apply(move(2, 4));
    fleet.dead.add(node(3));
    advance(1);
    assertThat(voters(1)).containsExactly(node(1), node(2), node(3));

    fleet.begin(MoveLimits.NONE);
    advance(1);
    assertThat(voters(1)).containsExactly(node(1), node(2), node(4));
  }

  @Test
  void move_isGivenUp_ifItsTargetRunsOutOfRoom() {
    fleet.join("");
    fleet.apply(move(2, 4));
    fleet.room.put(node(4), 0L);
    advance(1);

    assertThat(voters(1)).containsExactly(node(1), node(2), node(3));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void move_canBeCancelled_untilItsNewReplicaVotes(int stepsTaken) {
    fleet.join("");
    fleet.apply(move(2, 4));
    for (int i = 0; i < stepsTaken; i++) {
      take(1, MoveStep.next(fleet.map, fleet.partition(1), log(1).status(0), fleet));
    }
    for (int i = 0; i < 2 - stepsTaken; i++) {
      take(1, MoveStep.cancel(fleet.partition(1), log(1).status(0)).orElseThrow());
    }
    assertThat(MoveStep.cancel(fleet.partition(1), log(1).status(0)).isPresent())
        .isEqualTo(stepsTaken < 2);

    advance(1);
    assertThat(voters(1)).contains(node(stepsTaken < 2 ? 2 : 4)).hasSize(3);
  }

  @Test
  void surplusVoter_isOneWithAFullDisk() {
    fleet.room.put(node(2), 0L);
    fleet.apply(new SystemCommand.Tune(fleet.map.version(), p(1), 2, false));
    fleet.rest(MoveLimits.NONE);

    assertThat(voters(1)).containsExactly(node(1), node(3));
  }

  @Test
  void systemVoters_areSpread_whenOneZoneHasTheirMajority() {

    fleet = new Fleet(1, "a", "a", "a", "b", "b", "c", "c");
    fleet.rest(MoveLimits.NONE);
    assertThat(voters(0))
        .map(node -> requireNonNull(fleet.map.node(node)).zone())
        .containsExactly("a", "a", "b", "b", "c");
  }
}
