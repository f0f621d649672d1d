package org.raftactors.cluster.internal.map.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.JointLog;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.TestMap;

/** Clusters whose nodes come, leave and die, until nothing is left to be done. */
class PlannerTest {

  private static final int RUNS = 200;

  private final Random random = new Random();
  private final Map<PartitionId, JointLog> logs = new HashMap<>();
  private final Set<NodeId> dead = new HashSet<>();
  private final Set<String> damaged = new HashSet<>();
  private TestMap map = TestMap.founded();

  private final Planner.Sight sight =
      new Planner.Sight() {
        @Override
        public boolean isPresent(NodeId node) {
          return !dead.contains(node);
        }

        @Override
        public boolean isLost(PartitionId partition, MappedReplica replica) {
          return dead.contains(replica.node()) || damaged.contains(partition + "/" + replica.id());
        }
      };

  @BeforeEach
  void found() {
    map = TestMap.founded();
    logs.clear();
    dead.clear();
    damaged.clear();
    for (int node = 1; node <= 3; node++) {
      put(node, NodeStanding.UP);
    }
    all().forEach(partition -> logs.put(partition.id(), new JointLog(partition)));
  }

  private SystemAnswer put(int node, NodeStanding standing) {
    return map.apply(new SystemCommand.PutNode(map.version(), TestMap.node(node, standing, 1)));
  }

  private SystemAnswer replace(int old, int by) {
    MappedNode node = TestMap.node(by, NodeStanding.JOINING, 1);
    return map.apply(
        new SystemCommand.PutNode(
            map.version(),
            new MappedNode(
                node.id(),
                node.store(),
                node.host(),
                node.port(),
                "",
                1,
                true,
                NodeStanding.JOINING,
                Optional.of(new NodeId("n" + old)))));
  }

  private List<MappedPartition> all() {
    List<MappedPartition> all = new ArrayList<>(map.now().partitions().all());
    all.add(map.now().system());
    return all;
  }

  /** One command, and one step of each move. */
  private boolean work() {
    Optional<SystemCommand> next = Planner.next(map.now(), sight);
    next.ifPresent(
        command -> {
          long version = map.version();
          assertThat(map.apply(command))
              .as(command::toString)
              .isInstanceOf(SystemAnswer.Done.class);
          assertThat(map.version()).isGreaterThan(version);
        });
    boolean moves = false;
    for (MappedPartition partition : all()) {
      JointLog log = Objects.requireNonNull(logs.get(partition.id()));
      log.work(
          id -> {
            MappedReplica replica = partition.replica(id);
            return replica != null && !sight.isLost(partition.id(), replica);
          });
      if (partition.move().isPresent()) {
        moves = true;
        MoveStep step = MoveStep.next(map.now(), partition, log.status(0), sight);
        if (step instanceof MoveStep.Change change) {
          log.change(change);
        } else if (step instanceof MoveStep.Settle settle) {
          map.apply(settle.command(map.version(), partition.id()));
        }
      }
    }
    return next.isPresent() || moves;
  }

  private void finish(String what) {
    int steps = 0;
    while (work()) {
      assertThat(++steps).as("%s: %s", what, map.now()).isLessThan(2_000);
    }
  }

  private Set<String> nodesOf(MappedPartition partition, ReplicaRole role) {
    Set<String> nodes = new HashSet<>();
    for (MappedReplica replica : partition.replicas()) {
      if (replica.role() == role) {
        assertThat(nodes.add(replica.node().value())).isTrue();
      }
    }
    return nodes;
  }

  private MappedNode node(int number) {
    return Objects.requireNonNull(map.now().node(new NodeId("n" + number)));
  }

  @Test
  void clusterThatNobodyChanges_isLeftAsItIs() {
    assertThat(Planner.next(map.now(), sight)).isEmpty();
    dead.add(new NodeId("n2"));
    assertThat(Planner.next(map.now(), sight)).isEmpty();
    assertThat(map.now().level()).isZero();
  }

  @Test
  void newNode_getsItsShare() {
    put(4, NodeStanding.JOINING);
    finish("join");

    assertThat(node(4).standing()).isEqualTo(NodeStanding.UP);
    assertThat(map.now().system().replicaOn(new NodeId("n4"))).isNotNull();
    long held =
        all().stream().filter(partition -> partition.replicaOn(new NodeId("n4")) != null).count();
    assertThat(held).isEqualTo(1 + 3); // four partitions with three replicas, on four nodes
  }

  @Test
  void newNode_takesTheSystemVoterOfTheLeavingNode_whenTwoVotersAreDead() {
    put(4, NodeStanding.JOINING);
    put(5, NodeStanding.JOINING);
    finish("join");
    assertThat(nodesOf(map.now().system(), ReplicaRole.VOTER)).hasSize(5);
    put(6, NodeStanding.JOINING);
    dead.addAll(List.of(new NodeId("n2"), new NodeId("n5")));
    put(5, NodeStanding.LEAVING);
    finish("leave");

    assertThat(nodesOf(map.now().system(), ReplicaRole.VOTER))
        .containsExactlyInAnyOrder("n1", "n2", "n3", "n4", "n6");
  }

  @Test
  void leave_endsWithThreeSystemVoters_whenDeadLearnersWouldMakeFive() {
    put(4, NodeStanding.JOINING);
    finish("join");
    dead.add(new NodeId("n4"));
    put(2, NodeStanding.LEAVING);
    put(5, NodeStanding.JOINING);
    dead.add(new NodeId("n5"));
    put(5, NodeStanding.UP);
    put(6, NodeStanding.JOINING);
    finish("leave");

    assertThat(nodesOf(map.now().system(), ReplicaRole.VOTER))
        .containsExactlyInAnyOrder("n1", "n3", "n6");
  }

  @Test
  void deadNode_isReplacedByTheNewOne() {
    dead.add(new NodeId("n2"));
    replace(2, 5);
    finish("replace");

    assertThat(node(2).standing()).isEqualTo(NodeStanding.GONE);
    for (MappedPartition partition : all()) {
      assertThat(nodesOf(partition, ReplicaRole.VOTER)).containsExactlyInAnyOrder("n1", "n3", "n5");
      assertThat(partition.replicas()).hasSize(3);
    }
  }

  @Test
  void replacedNode_staysIfAnOperatorWantsIt() {
    replace(2, 5);
    while (node(2).standing() == NodeStanding.UP) {
      assertThat(work()).isTrue();
    }
    assertThat(put(2, NodeStanding.UP)).isInstanceOf(SystemAnswer.Done.class);
    finish("stay");

    assertThat(node(2).standing()).isEqualTo(NodeStanding.UP);
    assertThat(node(5).standing()).isEqualTo(NodeStanding.UP);
  }

  @Test
  void leavingNode_goesWhenOthersHaveAllThatItHad() {
    put(4, NodeStanding.JOINING);
    finish("join");
    assertThat(put(1, NodeStanding.LEAVING)).isInstanceOf(SystemAnswer.Done.class);
    finish("leave");

    assertThat(node(1).standing()).isEqualTo(NodeStanding.GONE);
    for (MappedPartition partition : map.now().partitions().all()) {
      assertThat(nodesOf(partition, ReplicaRole.VOTER)).containsExactlyInAnyOrder("n2", "n3", "n4");
    }
    // It is there still, so it hears by its learner that it has left.
    assertThat(nodesOf(map.now().system(), ReplicaRole.LEARNER)).containsExactly("n1");
    dead.add(new NodeId("n1"));
    finish("stopped");
    assertThat(map.now().system().replicaOn(new NodeId("n1"))).isNull();
  }

  @Test
  void secondLastNode_goes_whenOneReplicaIsEnough() {
    put(3, NodeStanding.UP);
    for (int leaving = 3; leaving > 1; leaving--) {
      MappedNode node = node(leaving).as(NodeStanding.LEAVING);
      map.apply(new SystemCommand.PutNode(map.version(), node, Optional.of(leaving - 1)));
      finish("leave");
      assertThat(node(leaving).standing()).isEqualTo(NodeStanding.GONE);
      dead.add(node.id());
      finish("stopped");
    }
    assertThat(map.now().system().replicas()).hasSize(1);
  }

  @Test
  void damagedReplica_isReplacedOnItsNode_whenThereIsNoOther() {
    damaged.add("p2/r3");
    finish("damage");

    assertThat(
            map.partition(2).replicas().stream()
                .map(replica -> replica.id() + "@" + replica.node()))
        .containsExactly("r1@n1", "r2@n2", "r4@n3");
  }

  /** At most one node of the three at least that hold a partition is dead at a time. */
  @Test
  @Tag("long")
  void partitions_haveAllTheirVotersOnLivingNodes() {
    for (int run = 0; run < RUNS; run++) {
      random.setSeed(run);
      found();
      int last = 3;
      for (int event = 0; event < 6; event++) {
        String what = "run " + run + ", event " + event;
        int any = 1 + random.nextInt(last);
        switch (random.nextInt(5)) {
          case 0, 1 -> put(++last, NodeStanding.JOINING);
          case 2 -> {
            dead.clear();
            dead.add(new NodeId("n" + any));
          }
          case 3 -> {
            if (node(any).standing() == NodeStanding.UP) {
              put(any, NodeStanding.LEAVING);
            }
          }
          default -> replace(any, ++last);
        }
        for (int i = random.nextInt(40); i > 0; i--) {
          work();
        }
        if (random.nextInt(3) > 0) {
          finish(what);
          check(what);
        }
      }
    }
  }

  private void check(String what) {
    long able =
        map.now().nodes().stream()
            .filter(node -> node.standing() == NodeStanding.UP && !dead.contains(node.id()))
            .count();
    for (MappedPartition partition : map.now().partitions().all()) {
      Set<String> voters = nodesOf(partition, ReplicaRole.VOTER);
      assertThat(voters).as("%s: %s", what, partition).hasSize(3);
      if (able >= 3) {
        assertThat(voters)
            .as("%s: %s of %s", what, partition, map.now().nodes())
            .noneMatch(
                node ->
                    dead.contains(new NodeId(node))
                        || node(Integer.parseInt(node.substring(1))).standing() != NodeStanding.UP);
      }
    }
  }
}
