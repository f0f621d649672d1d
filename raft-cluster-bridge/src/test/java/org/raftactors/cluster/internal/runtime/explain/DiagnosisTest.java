package org.raftactors.cluster.internal.runtime.explain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.explain.NodeAnswer.Kind;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.WriteAlarms;

/** Findings for states that are hard to hold still in a real cluster, and their absence. */
class DiagnosisTest {

  private final Scene scene = new Scene(1);
  private final Scene.Node n1 = scene.node(1);
  private final Scene.Node n2 = scene.node(2);
  private final Scene.Node n3 = scene.node(3);

  private Explanation explain() {
    return scene.explain(Optional.of(new PartitionId(1)));
  }

  private List<String> found() {
    return explain().findings().stream()
        .map(
            each ->
                each.severity()
                    + " "
                    + each.code()
                    + each.node().map(node -> " " + node).orElse(""))
        .toList();
  }

  private String text() {
    return explain().findings().get(0).text();
  }

  @Test
  void waitOfThePlanner_isTold_howeverNewItsKind() {
    List<PlacementFacts.Unbegun> waits =
        Stream.of("NO_ROOM", "OF_A_LATER_RELEASE")
            .map(kind -> new PlacementFacts.Unbegun(new PartitionId(1), kind, kind, "p1 waits"))
            .toList();
    n1.placement = Optional.of(PlacementFacts.of(waits, Map.of()));

    assertThat(found()).containsExactly("WARNING placement-waits", "INFO placement-waits");
  }

  @Test
  void openMove_isTold_withItsWait() {
    PartitionId id = new PartitionId(1);
    ClusterMap map = scene.map.withLevel(FormatLevel.BASE);
    Optional<ReplicaId> leaving = Optional.of(new ReplicaId(3));
    scene.map =
        Planner.after(map, new SystemCommand.Assign(map.version(), id, Optional.empty(), leaving));
    long move = Objects.requireNonNull(scene.map.partition(id)).move().orElseThrow().id();
    n1.placement =
        Optional.of(PlacementFacts.of(List.of(), Map.of(move, PlanWait.of("r2 has not answered"))));

    assertThat(found()).contains("WARNING move-waits");
    assertThat(text()).contains("from n3 waits: r2 has not answered");
  }

  @Test
  void openSplit_isTold_withItsReasonAndItsWait() {
    ClusterMap map = scene.map.withLevel(FormatLevel.BASE);
    scene.map =
        Planner.after(
            map, new SystemCommand.PlanSplit(map.version(), new PartitionId(1), 9, "it is busy"));
    n1.placement =
        Optional.of(PlacementFacts.of(List.of(), Map.of(1L, PlanWait.of("r3 has not answered"))));
    assertThat(found()).containsExactly("INFO reshaping");
    assertThat(text())
        .contains("split of p2 from p1", "it is busy", "It waits: r3 has not answered");

    scene.withoutLeader();
    assertThat(found()).contains("WARNING reshape-waits");
  }

  @Test
  void backlog_isNoFinding_unlessItWasThereAtTheFirstLook() {
    n1.last = 900_000;
    n1.commit = 500_000;
    n2.last = 500_000;
    n1.earlier = Optional.of(new ReplicaFacts.Earlier(500_000, 500_000, 100, 0));
    assertThat(found()).isEmpty();

    n1.earlier = Optional.of(new ReplicaFacts.Earlier(500_001, 500_001, 101, 0));
    assertThat(found())
        .containsExactly(
            "WARNING state-machine-slow n1", "WARNING writes-wait", "WARNING replica-behind n3");
  }

  @Test
  void follower_isBehind_whileCommittedEntriesAreOnlyInItsMemory() {
    n1.earlier = Optional.of(new ReplicaFacts.Earlier(100, 100, 100, 100));
    n3.notDurable = 7;

    assertThat(found()).containsExactly("WARNING replica-behind n3");
    assertThat(text()).contains("7 entries behind");
  }

  @Test
  void thousandPartitions_makeOneFindingForOneCause() {
    Scene large = new Scene(1_000);
    large.withoutLeader();
    large.node(2).kind = Kind.SILENT;
    large.node(3).kind = Kind.SILENT;

    List<Finding> findings = large.explain(Optional.empty()).findings();

    assertThat(findings)
        .map(Finding::code)
        .containsExactly("no-majority", "node-unreachable", "node-unreachable", "no-majority");
    assertThat(findings.get(0).partitions()).hasSize(1_000);
    assertThat(findings.get(0).text())
        .startsWith("p1 has no leader that n1 can reach")
        .endsWith("p7 and 993 more.");
    assertThat(findings.get(1).text()).contains("or n1 is cut off itself");
    assertThat(findings.get(3).partitions()).containsExactly(ClusterMap.SYSTEM);
  }

  @Test
  void factsOfManyReplicas_travelInSmallParts() {
    NodeFacts facts = new Scene(10_000).answer(1).facts();

    List<byte[]> parts = FactsFormat.write(facts);

    assertThat(parts)
        .hasSizeGreaterThan(1)
        .allMatch(part -> part.length <= FactsFormat.PART_BYTES.get());
    assertThat(FactsFormat.read(parts)).isEqualTo(facts);
    assertThatThrownBy(() -> FactsFormat.read(parts.subList(0, 1)))
        .hasMessageContaining("not the facts of a node");
  }

  @Test
  void factsOfAnOlderRelease_doNotSayThatItsNodeIsStopping() throws IOException {
    NodeFacts facts = new Scene(1).answer(1).facts();
    CBORMapper mapper = new CBORMapper();
    JsonNode tree =
        mapper.readTree(
            new GZIPInputStream(new ByteArrayInputStream(FactsFormat.write(facts).get(0))));
    assertThat(((ObjectNode) tree.get("life")).remove("stopping")).isNotNull();
    ByteArrayOutputStream older = new ByteArrayOutputStream();
    mapper.writeValue(new GZIPOutputStream(older), tree);

    assertThat(FactsFormat.read(List.of(older.toByteArray()))).isEqualTo(facts);
  }

  @Test
  void nodeThatJustDied_isNotTakenForCutOff() {
    n3.kind = Kind.SILENT;
    n1.silenceMillis.put(3, 3_500L);
    n2.silenceMillis.put(3, 3_000L);
    assertThat(found()).containsExactly("WARNING node-unreachable n3", "WARNING no-spare-voter");

    n2.silenceMillis.put(3, 500L);
    assertThat(found()).startsWith("WARNING network-cut n3");
  }

  @Test
  void nodeThatAllReject_isRejectedInOneFinding() {
    n3.kind = Kind.SILENT;
    n1.silenceMillis.put(3, 9_000L);
    n2.silenceMillis.put(3, 9_000L);
    n1.objections.put(3, "n1 knows another store");
    n2.objections.put(3, "n2 knows another store");

    assertThat(found())
        .containsExactly(
            "WARNING node-rejected n3", "WARNING node-unreachable n3", "WARNING no-spare-voter");
  }

  @Test
  void refusalByAPeer_pointsToThatPeer() {
    n1.tls =
        new NodeFacts.Tls(Optional.empty(), List.of(), List.of(), List.of("(refused-by-peer): n1"));
    n2.tls = new NodeFacts.Tls(Optional.empty(), List.of(), List.of(), List.of("(foreign): n3"));

    assertThat(explain().findings())
        .map(Finding::remedy)
        .satisfiesExactly(
            first -> assertThat(first).contains("log of the node that refuses"),
            second -> assertThat(second).contains("a valid certificate"));
  }

  @Test
  void oneWayCut_isSeenByAThirdNode() {
    n3.silenceMillis.put(2, 9_000L);
    n2.silenceMillis.put(3, 0L);

    assertThat(found()).containsExactly("WARNING one-way-cut n3");
    assertThat(text()).startsWith("Messages from n2 to n3 have been lost for 9 s");
  }

  @Test
  void silentLeader_counts_whileAFollowerHearsIt() {
    scene.withoutLeader();
    n3.kind = Kind.SILENT;
    n2.role = Role.FOLLOWER;
    n2.leader = 3;
    assertThat(explain().summary()).isEqualTo("p1 is led by n3. n1 reaches 2 of 3 nodes.");

    n2.hearsLeader = false;
    assertThat(found()).contains("WARNING electing");
    n1.leaderlessMillis = 20_000;
    assertThat(found()).contains("CRITICAL electing");
  }

  @Test
  void voterWithAFullDisk_isNoSpare() {
    n3.disk =
        Optional.of(
            new NodeFacts.Disk(
                "/d", Optional.of(1L), true, true, 0, 0, 0, "", "", "", Optional.empty()));

    assertThat(found()).containsExactly("WARNING disk-full n3", "WARNING no-spare-voter");
  }

  @Test
  void longMessage_isCutOff() {
    n3.life = NodeFacts.Life.of(true, true, "x".repeat(100_000), false, 0, 0, 0);

    assertThat(text()).hasSizeLessThan(2_100).endsWith("x...");
  }

  @Test
  void leaderOfTheHighestTerm_counts() {
    n3.role = Role.LEADER;
    n3.term = 3;

    assertThat(explain().partitions().get(0).leader()).contains(new NodeId("n3"));
  }

  @Test
  void oldVoters_areNeeded_whileTheyAreReplaced() {
    scene.withoutLeader();
    n3.kind = Kind.SILENT;
    scene.nodes.forEach(node -> node.outgoing = List.of(2, 3));

    assertThat(found()).startsWith("CRITICAL no-majority");
  }

  @Test
  void votersThatDoNotHearEachOther_electNobody() {
    scene.withoutLeader();
    scene.nodes.forEach(node -> node.voters = List.of(2, 3));
    n2.silenceMillis.put(3, 9_000L);

    assertThat(found()).startsWith("CRITICAL voters-cut-off");
  }

  @Test
  void snapshotUnderWay_showsItsProgress() {
    n1.earlier = Optional.of(new ReplicaFacts.Earlier(100, 100, 100, 100));
    n3.last = n3.commit = n3.applied = 10;
    n3.snapshots = new PartitionStatus.Snapshots(0, 0, false, 3 << 20, 2L << 30);

    assertThat(text())
        .endsWith("on n3 is 90 entries behind: it has received 3.0 MiB of a snapshot of 2.0 GiB.");
    assertThat(explain().partitions().get(0).replicas())
        .map(each -> each.lag().orElseThrow())
        .containsExactly(0L, 0L, 90L);
  }

  @Test
  void wrongClock_isThatOfTheMinority() {
    n2.clockAheadMillis = 90_000;
    n3.clockAheadMillis = 90_200;

    assertThat(found()).containsExactly("WARNING clock-offset n1");
    assertThat(text()).contains("90 s behind");
  }

  @Test
  void troubledStateStores_areNamedWithTheirCause() {
    n1.stateStore = Optional.of(new NodeFacts.StateStore("/d/state", "FULL", "no room"));
    n2.stateStore = Optional.of(new NodeFacts.StateStore("/d/state", "DAMAGED", "bad checksum"));
    n3.stateStore = Optional.of(new NodeFacts.StateStore("/d/state", "FAILING", "locked"));

    assertThat(found())
        .containsExactly(
            "WARNING state-store-full n1",
            "WARNING state-store-failing n3",
            "WARNING state-store-damaged n2");
    assertThat(text()).isEqualTo("n1 has no room for its rows: no room.");
  }

  @Test
  void failingStorageOfAStateMachine_isNoOrdinaryStart() {
    n3.detail = "the storage of its state machine has failed, and is retried: no room";

    assertThat(found()).hasSize(1).allMatch(each -> each.startsWith("WARNING replica-restarting"));
    assertThat(text()).contains("no room");
  }

  @Test
  void troubledDisks_areNamed() {
    n1.disk =
        Optional.of(
            new NodeFacts.Disk(
                "/d", Optional.of(1L), true, false, 900, 900_000, 0, "", "", "", Optional.empty()));
    n2.disk =
        Optional.of(
            new NodeFacts.Disk(
                "/d",
                Optional.empty(),
                false,
                false,
                250_000,
                900_000,
                0,
                "I/O error",
                "checksum",
                "",
                Optional.empty()));

    assertThat(found())
        .containsExactly(
            "CRITICAL writes-rejected n1",
            "WARNING disk-full n1",
            "WARNING disk-failing n2",
            "WARNING disk-slow n2",
            "WARNING data-damaged n2",
            "WARNING no-spare-voter");
  }

  @Test
  void failingDisk_isNamedBesideALackOfRoomThatCannotHaveClosedTheStore() {
    n2.disk =
        Optional.of(
            new NodeFacts.Disk(
                "/d", Optional.of(9L), true, false, 0, 0, 0, "EIO", "", "", Optional.empty()));
    n3.disk =
        Optional.of(
            new NodeFacts.Disk(
                "/d", Optional.of(0L), true, true, 0, 0, 0, "full", "", "", Optional.empty()));

    assertThat(found())
        .contains("WARNING disk-full n2", "WARNING disk-failing n2", "WARNING disk-full n3")
        .doesNotContain("WARNING disk-failing n3");
  }

  @Test
  void stateMachine_isCriticalAtTheLeaderOnly() {
    n1.machine = MachineCondition.BLOCKED;
    n2.machine = MachineCondition.MISSING;

    assertThat(found())
        .containsExactly("CRITICAL state-machine-blocked n1", "WARNING state-missing n2");
  }

  @Test
  void fullTables_areNamed() {
    n1.tables = Optional.of(new NodeFacts.Tables(1, 0, 0, 0, 240, 1 << 20, false, 0.99));
    n2.tables = Optional.of(new NodeFacts.Tables(5_000, 0, 0, 0, 1 << 20, 1 << 20, true, 0.1));
    n3.tables = Optional.of(new NodeFacts.Tables(0, 0, 65_536, 0, 1 << 24, 1 << 28, false, 1));

    assertThat(found()).containsExactly("WARNING tables-full n2", "WARNING tables-full n3");
  }

  @Test
  void alarmsOfANode_areNamed() {
    n2.life = NodeFacts.Life.of(true, false, "", true, 5, 0, 1);

    assertThat(found())
        .containsExactly(
            "CRITICAL states-differ n2",
            "WARNING node-suspended n2",
            "WARNING no-spare-voter",
            "INFO stale-map n1");
  }

  @Test
  void differentWritesAndRefusedCommands_areNamed() {
    n2.life =
        new NodeFacts.Life(
            true,
            false,
            "",
            false,
            0,
            0,
            1,
            Optional.of("differs is 7"),
            3,
            false,
            Optional.empty());

    assertThat(found()).containsExactly("CRITICAL states-differ n2", "INFO key-not-owned n2");
  }

  @Test
  void certificate_isCritical_onceItHasExpired() {
    n1.tls =
        new NodeFacts.Tls(
            Optional.of(1_000L), List.of("expires soon"), List.of(), List.of("(expired): n2"));
    n2.tls = new NodeFacts.Tls(Optional.of(-1L), List.of("expired"), List.of(), List.of());

    assertThat(found())
        .containsExactly(
            "CRITICAL certificate n2", "WARNING certificate n1", "WARNING connection-refused n1");
  }

  @Test
  void uncommittedChangeOfVoters_countsForTheMajority() {
    scene.withoutLeader();
    n3.kind = Kind.SILENT;
    n2.last++;
    n2.uncommitted =
        Optional.of(new ReplicaFacts.Voters(Scene.ids(List.of(2, 3)), Scene.ids(List.of(1, 2, 3))));

    assertThat(text()).contains("1 of its 2 new voters can vote", "n3 does not answer");
  }

  @Test
  void cautiousVoters_areNoMajority_whileTheyAreCutOffFromEachOther() {
    scene.withoutLeader();
    n2.cautious = true;
    n3.cautious = true;
    assertThat(found()).containsExactly("WARNING electing");

    n2.silenceMillis.put(3, 9_000L);
    n3.silenceMillis.put(2, 9_000L);

    assertThat(found()).contains("CRITICAL doubtful-log-end n2").doesNotContain("WARNING electing");
    assertThat(text()).contains("n3 is cut off from n2");
  }

  @Test
  void voterWithAHangingDisk_cannotVote() {
    scene.withoutLeader();
    n2.disk =
        Optional.of(
            new NodeFacts.Disk(
                "/data",
                Optional.empty(),
                false,
                false,
                0,
                0,
                5_000_000,
                "",
                "",
                "",
                Optional.empty()));
    n3.kind = Kind.SILENT;

    assertThat(text()).contains("1 of its 3 voters can vote", "n2 has a");
  }

  @Test
  void troublesOfRecording_areNamed() {
    var failures =
        new WriteAlarms.Failures(
            "a.Bug",
            7,
            List.of(new PartitionId(1)),
            0,
            Optional.of(List.of("a.Pay")),
            Optional.of("'ann'"));
    var facts = Optional.of(new NodeFacts.Recording(List.of(failures), 2));
    n2.life =
        new NodeFacts.Life(true, false, "", false, 0, 0, 0, Optional.empty(), 0, false, facts);

    assertThat(found()).containsExactly("WARNING commands-failing n2", "WARNING outcomes-void n2");
    assertThat(scene.explain(Optional.empty()).findings())
        .extracting(Finding::text)
        .contains(
            "n2 has had 7 commands fail with a.Bug, most recently in p1 (a.Pay). The latest has the"
                + " key 'ann'.");
    assertThat(FactsFormat.read(FactsFormat.write(scene.answer(2).facts())).life())
        .isEqualTo(n2.life);
  }
}
