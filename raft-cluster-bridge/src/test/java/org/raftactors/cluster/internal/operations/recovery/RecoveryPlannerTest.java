package org.raftactors.cluster.internal.operations.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.OldLevels;
import org.raftactors.cluster.internal.map.system.PlainMaps;
import org.raftactors.cluster.internal.map.system.RecoveredMap;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.operations.recovery.PlannedPartition.Loss;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;

class RecoveryPlannerTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final List<Long> THREE = List.of(1L, 2L, 3L);
  private static final ClusterMap MAP =
      RecoveredMap.assumed(
          new NodeRecord("c", 1, Map.of("n1", "s-n1", "n2", "s-n2", "n3", "s-n3"), ""));

  private static SurvivingLog log(
      String cluster,
      long partition,
      long replica,
      long index,
      long term,
      List<List<Long>> voters) {
    return new SurvivingLog(
        cluster,
        partition,
        replica,
        term,
        new LogPosition(index, term),
        0,
        0,
        voters,
        "",
        HeldKeys.INITIAL);
  }

  private static SurvivingLog log(long replica, long index, long term) {
    return log("c", 1, replica, index, term, List.of(THREE));
  }

  private static Survivor survivor(
      String node,
      List<String> lineage,
      List<String> doubts,
      ClusterMap map,
      SurvivingLog... logs) {
    return new Survivor(
        node,
        "s-" + node,
        lineage,
        List.of(),
        "",
        doubts,
        map.version() > 0,
        List.of(logs),
        RecoveryFiles.encode(map));
  }

  private static Survivor survivor(String node, SurvivingLog... logs) {
    return survivor(node, List.of("c"), List.of(), MAP, logs);
  }

  private static Plan plan(Survivor... survivors) throws IOException {
    return new RecoveryPlanner(List.of(survivors)).plan("new", Set.of());
  }

  private static PlannedPartition first(Survivor... survivors) throws IOException {
    return plan(survivors).partitions().get(0);
  }

  @Test
  void laterTerm_wins_overALongerLog() throws IOException {
    PlannedPartition planned =
        first(
            survivor("n1", log(1, 90, 2)),
            survivor("n2", log(2, 7, 3)),
            survivor("n3", log(3, 6, 3)));
    assertThat(planned.node()).isEqualTo("n2");
    assertThat(planned.lastIndex()).isEqualTo(7);
    assertThat(planned.term()).isEqualTo(4);
  }

  @Test
  void survivorsThatHaveNeverSeenAMap_getAWarningAboutWhatItMayHaveHeld() throws IOException {
    assertThat(plan(survivor("n1", log(1, 5, 1))).warnings())
        .singleElement()
        .asString()
        .startsWith("no survivor has seen a cluster map");
  }

  @Test
  void loss_isRuledOut_ifEachMajorityHasASoundSurvivor() throws IOException {
    Survivor one = survivor("n1", log(1, 5, 1));
    assertThat(first(one).loss()).isEqualTo(Loss.POSSIBLE);
    assertThat(first(one, survivor("n2", log(2, 4, 1))).loss()).isEqualTo(Loss.NONE);
    assertThat(first(one, survivor("n4", log(4, 4, 1))).loss())
        .as("a learner")
        .isEqualTo(Loss.POSSIBLE);
    assertThat(
            first(one, survivor("n2", List.of("c"), List.of("is an older copy"), MAP, log(2, 4, 1)))
                .loss())
        .isEqualTo(Loss.POSSIBLE);
    assertThat(
            first(one, survivor("n2", log("c", 1, 2, 6, 1, List.of(THREE, List.of(2L, 3L, 4L)))))
                .loss())
        .as("joint")
        .isEqualTo(Loss.POSSIBLE);
  }

  @Test
  void survivingMajority_isToldThatItNeedsNoRecovery() throws IOException {
    assertThat(plan(survivor("n1", log(1, 5, 1)), survivor("n2", log(2, 4, 1))).warnings())
        .anyMatch(text -> text.contains("need no recovery"));
  }

  @Test
  void survivor_isWarnedOf_ifANewerMapSaysThatItHasLeft() throws IOException {
    List<MappedNode> nodes =
        MAP.nodes().stream()
            .map(node -> node.id().value().equals("n2") ? node.as(NodeStanding.GONE) : node)
            .toList();
    ClusterMap later = PlainMaps.of(5, 1, nodes, MAP.partitions(), MAP.lastPartition());
    SurvivingLog system = log("c", 0, 1, 9, 1, List.of(THREE));

    Plan plan =
        plan(
            survivor("n1", List.of("c"), List.of(), later, system, log(1, 5, 1)),
            survivor("n2", log(2, 4, 1)));

    assertThat(plan.warnings()).anyMatch(text -> text.startsWith("node n2 has left the cluster"));
  }

  @Test
  void learner_isChosen_ifItIsAheadButNotIfItIsEmpty() throws IOException {
    assertThat(first(survivor("n1", log(1, 5, 1)), survivor("n4", log(4, 6, 1))).text())
        .contains("log of n4", "no voter");
    PlannedPartition empty = first(survivor("n4", log(4, 0, 0)));
    assertThat(empty.loss()).isEqualTo(Loss.TOTAL);
    assertThat(empty.accepted()).isFalse();
  }

  private static SurvivingLog sealed(long replica, long index, long term, long generation) {
    return new SurvivingLog(
        "c",
        1,
        replica,
        term,
        new LogPosition(index, term),
        0,
        index,
        List.of(THREE),
        "",
        HeldKeys.sealed(generation, Optional.empty()));
  }

  @Test
  void copyForAMerge_isChosen_unlessALogHasItsSeal() throws IOException {
    Survivor copy = survivor("n4", sealed(SurvivingLog.COPY, 7, 2, 2));
    assertThat(first(copy).loss()).isEqualTo(Loss.POSSIBLE);
    assertThat(first(copy).text()).contains("copy that was made for a merge on n4");
    assertThat(first(copy, survivor("n1", log(1, 6, 2))).node()).isEqualTo("n4");
    assertThat(first(copy, survivor("n1", log(1, 9, 3))).node())
        .as("a deposed leader's entries")
        .isEqualTo("n4");
    assertThat(first(copy, survivor("n1", sealed(1, 9, 1, 2))).node())
        .as("a seal that was cut")
        .isEqualTo("n4");
    assertThat(first(copy, survivor("n1", sealed(1, 7, 2, 2))).node()).isEqualTo("n1");
    assertThat(first(copy, survivor("n1", sealed(1, 12, 2, 4))).node())
        .as("the merge was given up")
        .isEqualTo("n1");
    assertThat(
            first(
                    copy,
                    survivor(
                        "n1",
                        List.of("c", "d"),
                        List.of(),
                        MAP,
                        log("d", 1, 1, 3, 1, List.of(THREE))))
                .node())
        .as("the copy is from before a recovery")
        .isEqualTo("n1");
  }

  private static Survivor knowing(String node, long firstPartition) {
    var application = new Whereabouts.Application("jobs", 1, firstPartition);
    ClusterMap map = RecoveredMap.withLater(MAP, List.of(application));
    return survivor(
        node, List.of("c"), List.of(), map, log("c", firstPartition, 1, 5, 1, List.of(THREE)));
  }

  @Test
  void applicationThatTheMapLacks_isKeptInItsNewestForm() throws IOException {
    Survivor unaware = survivor("n1", log("c", 3, 1, 5, 1, List.of(THREE)));

    ClusterMap map = RecoveryFiles.decode(plan(unaware, knowing("n2", 4), knowing("n3", 2)).map());

    assertThat(map.partitions().all())
        .extracting(each -> each.id() + " " + each.application().orElse("main"))
        .containsExactly("p1 main", "p3 main", "p4 jobs");
    assertThat(map.lastPartition()).isEqualTo(4);
    assertThat(map.level()).isEqualTo(OldLevels.NAMED_APPLICATIONS);
  }

  @Test
  void level_isTheHighestThatASurvivorKnows() throws IOException {
    Survivor unaware = survivor("n1", log("c", 0, 1, 9, 1, List.of(THREE)), log(1, 5, 1));
    Survivor aware = survivor("n2", List.of("c"), List.of(), MAP.withLevel(5), log(2, 5, 1));

    assertThat(RecoveryFiles.decode(plan(unaware, aware).map()).level()).isEqualTo(5);
  }

  @Test
  void logFromBeforeARecovery_isTheLastResort() throws IOException {
    List<String> lineage = List.of("c", "d");
    Survivor old = survivor("n1", log(1, 90, 9));
    assertThat(
            first(
                    old,
                    survivor("n2", lineage, List.of(), MAP, log("d", 1, 1, 5, 2, List.of(THREE))))
                .node())
        .isEqualTo("n2");
    PlannedPartition planned = first(old, survivor("n2", lineage, List.of(), MAP));
    assertThat(planned.loss()).isEqualTo(Loss.PARTIAL);
    assertThat(planned.accepted()).isFalse();
  }

  /** A survivor of the recovery that made cluster d of cluster c. */
  private static Survivor recovered(String node, SurvivingLog... logs) {
    return new Survivor(
        node,
        "s-" + node,
        List.of("c", "d"),
        List.of("d"),
        "",
        List.of(),
        false,
        List.of(logs),
        RecoveryFiles.encode(MAP));
  }

  /** The replica that grows back from the first replica of a recovered partition. */
  private static SurvivingLog growing(long index, long term) {
    return log("d", 1, 2, index, term, List.of(List.of(1L)));
  }

  @Test
  void oldLog_wins_overAnUnfinishedCopyOfIt() throws IOException {
    PlannedPartition own = first(recovered("n2", log(2, 60, 3), growing(1, 1)));
    assertThat(own.cluster()).isEqualTo("c");
    assertThat(own.lastIndex()).isEqualTo(60);
    assertThat(own.loss()).isEqualTo(Loss.PARTIAL);

    PlannedPartition leftOut = first(survivor("n3", log(3, 60, 3)), recovered("n2", growing(1, 1)));
    assertThat(leftOut.node()).isEqualTo("n3");
  }

  @Test
  void newLog_wins_onceItHasMoreThanTheOldOne() throws IOException {
    PlannedPartition unfinished = first(recovered("n2", log(2, 60, 3), growing(70, 3)));
    assertThat(unfinished.cluster()).isEqualTo("d");
    assertThat(unfinished.loss()).isEqualTo(Loss.PARTIAL);

    PlannedPartition finished = first(recovered("n2", log(2, 60, 3), growing(50, 4)));
    assertThat(finished.cluster()).isEqualTo("d");
    assertThat(finished.loss()).isEqualTo(Loss.POSSIBLE);
  }

  @Test
  void newestMap_counts_withoutItsOpenMovesAndWithLaterPartitions() throws IOException {
    ClusterMap tuned = Planner.after(MAP, new SystemCommand.PutSetting(0, "app.x", "y"));
    ClusterMap moving =
        Planner.after(
            tuned,
            new SystemCommand.Assign(1, P1, Optional.empty(), Optional.of(new ReplicaId(1))));
    assertThat(moving.partitions().at(0).move()).isPresent();
    ClusterMap map =
        RecoveryFiles.decode(
            plan(
                    survivor(
                        "n1",
                        log("c", 0, 1, 2, 1, List.of(THREE)),
                        log(1, 5, 1),
                        log("c", 7, 1, 2, 1, List.of(THREE))),
                    survivor(
                        "n2",
                        List.of("c"),
                        List.of(),
                        moving,
                        log("c", 0, 2, 4, 1, List.of(THREE))))
                .map());
    assertThat(map.settings()).containsEntry("app.x", "y");
    assertThat(map.replicationFactor()).isEqualTo(3);
    assertThat(map.lastPartition()).isEqualTo(7);
    assertThat(map.nodes())
        .extracting(MappedNode::standing)
        .containsExactly(NodeStanding.UP, NodeStanding.UP, NodeStanding.GONE);
    assertThat(map.partitions().all())
        .hasSize(2)
        .allMatch(
            each ->
                each.move().isEmpty()
                    && each.replicas()
                        .equals(
                            List.of(
                                new MappedReplica(
                                    RecoveredMap.FOUNDER, new NodeId("n1"), ReplicaRole.VOTER))));
  }

  @Test
  void lostMap_hasToBeAccepted() throws IOException {
    assertThat(
            new RecoveryPlan(
                    plan(survivor("n1", List.of("c"), List.of(), MAP.withVersion(3), log(1, 5, 1))))
                .unaccepted())
        .containsExactly(ClusterMap.SYSTEM);
  }

  @Test
  void reports_areRefused_ifTheirLogsCannotBeCompared() {
    assertThatThrownBy(() -> plan(survivor("n1"), survivor("n1")))
        .hasMessageContaining("two reports of node n1");
    assertThatThrownBy(
            () ->
                plan(
                    survivor("n1", List.of("c", "d"), List.of(), MAP),
                    survivor("n2", List.of("c", "e"), List.of(), MAP)))
        .hasMessageContaining("cannot be compared");
  }

  @Test
  void planFile_isRead_asEditorsSaveItButNotIfItWasChanged(@TempDir Path directory)
      throws IOException {
    Plan plan = plan(survivor("n1", log(1, 5, 1)));
    String json = new RecoveryPlan(plan).toJson();
    Path file =
        Files.writeString(directory.resolve("plan"), "\uFEFF" + json.replace("\n", "\r\n\r\n"));
    assertThat(RecoveryPlan.read(file).contents()).isEqualTo(plan);
    assertThatThrownBy(() -> SurvivorReport.read(file))
        .hasMessageContaining("is no survivor report");
    Files.writeString(file, json.replace("n3", "n4"));
    assertThatThrownBy(() -> RecoveryPlan.read(file)).hasMessageContaining("was edited");
    Files.writeString(file, json.substring(0, 99));
    assertThatThrownBy(() -> RecoveryPlan.read(file)).hasMessageContaining("is no recovery plan");
  }
}
