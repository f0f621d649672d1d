package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.raftactors.CborCodec;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.placement.ApplicationCreation;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.placement.Objections;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Reason;
import org.raftactors.cluster.internal.operations.partitions.Wish;
import org.raftactors.cluster.internal.operations.partitions.Wishes;
import org.raftactors.cluster.internal.support.settings.MoveLimits;
import org.raftactors.internal.commands.backup.BackupLayout;

/** The pure rules that create, place and remove named applications. */
class NamedApplicationRulesTest {
  private static final NodeId N3 = new NodeId("n3");
  private static final NodeId N4 = new NodeId("n4");
  private static final PartitionId FIRST = new PartitionId(5);
  private static final String TAKEN = "raft-actors.app/locks/1/2";

  private final TestMap map = TestMap.founded();
  private final Map<NodeId, Map<String, Integer>> announced = new TreeMap<>();
  private final Set<NodeId> silent = new HashSet<>();
  private final Set<NodeId> lacking = new HashSet<>();
  private boolean lastsLong;

  private final Planner.Sight sight =
      new Planner.Sight() {
        @Override
        public boolean isPresent(NodeId node) {
          return !silent.contains(node);
        }

        @Override
        public boolean lacks(PartitionId partition, NodeId node) {
          return partition.compareTo(FIRST) >= 0 && lacking.contains(node);
        }

        @Override
        public boolean isLost(PartitionId partition, MappedReplica replica) {
          return lastsLong && lacks(partition, replica.node());
        }
      };

  NamedApplicationRulesTest() {
    for (int number = 1; number <= 3; number++) {
      done(new SystemCommand.PutNode(map.version(), TestMap.node(number, NodeStanding.UP, 4)));
      announced.put(new NodeId("n" + number), Map.of("locks", 2));
    }
  }

  private void done(SystemCommand command) {
    assertThat(map.apply(command)).isInstanceOf(SystemAnswer.Done.class);
    assertThat(map.restored().now()).isEqualTo(map.now());
  }

  private Reason refusal(SystemCommand command) {
    return ((SystemAnswer.Refused) map.apply(command)).reason();
  }

  private ApplicationCreation creation() {
    return new ApplicationCreation(
        map.now(), sight, node -> Optional.ofNullable(announced.get(node)), "locks", 2);
  }

  private void create() {
    done(new SystemCommand.RaiseLevel(map.version(), 4));
    done(creation().command());
  }

  private Wish.Verdict createPlain(String name) {
    var founders = Planner.founders(map.now(), sight, 1, 0).get(0);
    return new Wishes(map.now()).create(name, 0, any -> founders).judge(map.now());
  }

  /** Returns the map with a node n4 that has no replicas. */
  private ClusterMap withFourthNode() {
    return map.now().with(TestMap.node(4, NodeStanding.UP, 4));
  }

  @Test
  void creation_waitsUntilAllNodesAgreeAndEnoughOfThemAreHeard() {
    done(new SystemCommand.RaiseLevel(map.version(), 4));
    assertThat(creation().obstacle()).isEmpty();
    announced.put(N3, Map.of("locks", 3));
    assertThat(creation().obstacle().orElseThrow()).contains("different numbers", "n3=3");
    announced.put(N3, Map.of());
    assertThat(creation().obstacle().orElseThrow()).contains("[n3] were started without it");
    announced.remove(N3);
    assertThat(creation().obstacle().orElseThrow()).contains("[n3] have not been heard");
    announced.put(N3, Map.of("locks", 2));
    silent.addAll(List.of(new NodeId("n2"), N3));
    assertThat(creation().obstacle().orElseThrow()).contains("3 voters, and only 1");
  }

  @Test
  void map_takesOnlyAWholeApplicationOnce_atItsLevel() {
    done(new SystemCommand.RaiseLevel(map.version(), 3));
    assertThat(refusal(creation().command())).isEqualTo(Reason.LEVEL_TOO_LOW);
    done(new SystemCommand.RaiseLevel(map.version(), 4));
    var half = creation().command().partitions().subList(0, 1);
    assertThat(refusal(new SystemCommand.Create(map.version(), half))).isEqualTo(Reason.INVALID);
    done(creation().command());
    var other = new ApplicationCreation(map.now(), sight, node -> Optional.empty(), "locks", 3);
    assertThat(refusal(other.command())).isEqualTo(Reason.NAME_TAKEN);
    assertThat(map.now().partitions().applications().values())
        .singleElement()
        .matches(MappedApplication::isWhole);
  }

  @Test
  void removal_takesAllPartitionsInOneStepAndNeverASingleOne() {
    create();
    assertThat(refusal(new SystemCommand.PlanRemoval(map.version(), FIRST, "")))
        .isEqualTo(Reason.INVALID);
    Wish removal = new Wishes(map.now()).remove("raft-actors.app/locks");
    done(((Wish.Propose) removal.judge(map.now())).command());
    assertThat(map.now().partitions().all()).hasSize(4);
    assertThat(removal.judge(map.now()))
        .isEqualTo(new Wish.Answer(new PartitionChange.Done(FIRST)));
  }

  @Test
  void storedPartition_staysWithTheMainApplicationDespiteItsName() {
    done(new SystemCommand.RaiseLevel(map.version(), 4));
    assertThat(createPlain(TAKEN).toString()).contains("belong to named");
    var plain =
        ((SystemCommand.Create) ((Wish.Propose) createPlain("x")).command()).partitions().get(0);
    done(
        new SystemCommand.Create(
            map.version(),
            List.of(new SystemCommand.NewPartition(TAKEN, plain.replicas(), 0, false))));
    assertThat(map.partition(5).application()).isEmpty();
    assertThat(map.now().partitions().applications()).isEmpty();
    assertThat(creation().obstacle().orElseThrow()).contains("'" + TAKEN + "' already");

    done(new ApplicationCreation(map.now(), sight, node -> Optional.empty(), "jobs", 1).command());
    assertThat(createPlain(TAKEN)).isEqualTo(new Wish.Answer(new PartitionChange.Done(FIRST)));
    assertThat(createPlain("raft-actors.app/new").toString()).contains("belong to named");
    assertThat(createPlain("raft-actors.app/jobs/1/1").toString()).contains("belong to named");
  }

  @Test
  void restoredMap_marksOnlyThePartitionsThatTheBackupMarks() {
    NodeRecord record = new NodeRecord("c", 1, Map.of("n1", "s1"), "backup");
    BackupLayout layout =
        new BackupLayout(
            1,
            5,
            List.of(
                new BackupLayout.Member(new PartitionId(1), 1, 0, -1, ""),
                new BackupLayout.Member(FIRST, 1, 0, 0, "raft-actors.app/locks/1/1")));
    ClusterMap plain = RestoredMap.of(record, layout, List.of(), 0);
    assertThat(plain.partitions().applications()).isEmpty();
    assertThat(plain.level()).isEqualTo(3);
    ClusterMap marked = RestoredMap.of(record, layout, List.of(FIRST), 0);
    assertThat(marked.partitions().applications()).containsOnlyKeys("locks");
    assertThat(marked.level()).isEqualTo(4);
  }

  /** Begins all moves that the planner wants, and lists the replicas of the application then. */
  private List<String> plans(ClusterMap present) {
    ClusterMap settled = present;
    for (int steps = 0; steps < 50; steps++) {
      Intent.Step step = Planner.step(settled, sight, MoveLimits.NONE).orElse(null);
      if (step == null) {
        break;
      }
      settled = Planner.after(settled, step.command());
    }
    return settled.partitions().all().stream()
        .filter(each -> each.part().isPresent())
        .flatMap(each -> each.replicas().stream())
        .map(each -> each.node() + " " + each.role())
        .toList();
  }

  @Test
  void nodeWithoutTheApplication_getsNoneOfItsReplicas() {
    create();
    done(new SystemCommand.Tune(map.version(), FIRST, 4, false));
    assertThat(plans(withFourthNode())).contains("n4 VOTER");
    lacking.add(N4);
    assertThat(plans(withFourthNode())).doesNotContain("n4 VOTER");
    assertThat(Planner.waits(withFourthNode(), sight, MoveLimits.NONE))
        .anyMatch(each -> each.text().contains("no other node that runs the application 'locks'"));
    var move =
        new SystemCommand.Assign(
            0,
            FIRST,
            Optional.of(new SystemCommand.NewReplica(N4, ReplicaRole.VOTER)),
            Optional.empty());
    assertThat(new Objections(withFourthNode(), sight).to(move).orElseThrow().text())
        .contains("n4 was started without the application 'locks'");
  }

  @Test
  void balancing_evensOutANodeWithoutTheApplicationByOtherPartitions() {
    create();
    lacking.add(N4);
    ClusterMap busy = withFourthNode();
    for (long id = 1; id <= 4; id++) {
      busy =
          busy.with(
              map.partition(id)
                  .tuned(2, false)
                  .with(map.partition(id).replicas().subList(0, 2), 3, 0, Optional.empty()),
              0);
    }
    assertThat(plans(busy)).doesNotContain("n4 VOTER");
  }

  @Test
  void replicaWithoutItsApplication_movesAwayAfterTheRepairTimeAndIsNotRenewedInPlace() {
    create();
    lacking.add(N3);
    assertThat(plans(withFourthNode())).doesNotContain("n3 LEAVING");
    lastsLong = true;
    assertThat(plans(map.now())).hasSize(6).doesNotContain("n3 LEAVING");
    assertThat(plans(withFourthNode())).filteredOn("n3 LEAVING"::equals).hasSize(2);
  }

  @Test
  void nameAndNumberOfPartitions_areChecked() {
    var text = CborCodec.of(String.class);
    var application =
        RaftApplication.<String, String, String>of(
            new Codecs<>(text, text, text), partition -> fail("no replica starts"));
    assertThatThrownBy(() -> NamedApplication.of("a/b", 1, application))
        .hasMessageContaining("name = \"a/b\"");
    assertThatThrownBy(() -> NamedApplication.of("a", 101, application))
        .hasMessageContaining("partitions = 101");
    assertThatThrownBy(() -> NamedApplication.of("a", 0, application))
        .hasMessageContaining("1 to 100");
  }
}
