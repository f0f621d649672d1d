package org.raftactors.cluster.internal.operations.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.PartitionStatus.State;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.Genesis;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.Move;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.core.membership.ReplicaId;

class MajorityTest {

  private static final PartitionId ID = new PartitionId(1);

  /** Replica N is on node nN. Replica 1 leads in term 7, and has committed up to 100. */
  private static final class Replica {
    final int id;
    State state = State.RUNNING;
    String detail = "";
    long term = 7;
    long applied = 100;
    boolean caughtUp = true;
    boolean hearsLeader = true;
    List<ReplicaId> voters = ids(1, 2, 3);
    Optional<List<ReplicaId>> outgoing = Optional.empty();

    Replica(int id) {
      this.id = id;
    }

    PartitionStatus status() {
      return new PartitionStatus(
          ID,
          new ReplicaId(id),
          state,
          detail,
          id == 1 ? Role.LEADER : Role.FOLLOWER,
          term,
          Optional.of(new ReplicaId(1)).filter(any -> hearsLeader),
          true,
          applied,
          applied,
          applied,
          applied,
          PartitionStatus.Snapshots.UNKNOWN,
          voters,
          List.of(),
          caughtUp,
          List.of(),
          0,
          outgoing,
          false,
          4,
          false);
    }
  }

  private final Replica leader = new Replica(1);
  private final Replica second = new Replica(2);
  private final Replica third = new Replica(3);
  private final Replica fourth = new Replica(4);
  private Optional<Move> move = Optional.empty();

  private static List<ReplicaId> ids(int... ids) {
    return IntStream.of(ids).mapToObj(ReplicaId::new).toList();
  }

  private static MappedReplica mapped(int id, ReplicaRole role) {
    return new MappedReplica(new ReplicaId(id), new NodeId("n" + id), role);
  }

  /** Replica 4 only learns, unless a move puts it in the place of replica 3. */
  private Majority answering(Replica... answering) {
    List<MappedReplica> replicas =
        List.of(
            mapped(1, ReplicaRole.VOTER),
            mapped(2, ReplicaRole.VOTER),
            mapped(3, move.isEmpty() ? ReplicaRole.VOTER : ReplicaRole.LEAVING),
            mapped(4, move.isEmpty() ? ReplicaRole.LEARNER : ReplicaRole.VOTER));
    Genesis genesis = new Genesis(ids(1, 2, 3), List.of());
    return Majority.of(
        new MappedPartition(
            ID,
            Optional.empty(),
            Optional.of("a"),
            1,
            genesis,
            replicas,
            4,
            0,
            move,
            0,
            false,
            Optional.empty(),
            Optional.empty()),
        Stream.of(answering).map(Replica::status).toList());
  }

  private static Set<NodeId> without(String... nodes) {
    return Stream.of(nodes).map(NodeId::new).collect(Collectors.toSet());
  }

  @Test
  void threeVoters_spareOneButNotTwo() {
    Majority all = answering(leader, second, third, fourth);
    assertThat(all.problem(without("n1"))).isEmpty();
    assertThat(all.problem(without("n2", "n4"))).isEmpty();
    assertThat(all.problem(without("n2", "n3")))
        .contains("p1 needs 2 of its 3 voters and has 1: n2 is to stop, n3 is to stop");
  }

  @Test
  void fourVoters_needThree() {
    leader.voters = ids(1, 2, 3, 4);
    assertThat(answering(leader, second).problem(without()).orElseThrow())
        .contains("needs 3 of its 4");
  }

  @Test
  void silentVoter_isTheOnlyOneToSpare() {
    Majority two = answering(leader, second);
    assertThat(two.problem(without("n3"))).isEmpty();
    assertThat(two.problem(without("n2")).orElseThrow()).endsWith("n3 does not answer");
  }

  @Test
  void voter_doesNotCount_unlessItServesAndHasCaughtUp() {
    assertAbsent(replica -> replica.state = State.FAILED, "is FAILED");
    assertAbsent(replica -> replica.detail = "it hangs", "does not serve (it hangs)");
    assertAbsent(replica -> replica.term = 8, "does not follow the leader");
    assertAbsent(replica -> replica.hearsLeader = false, "does not follow the leader");
    assertAbsent(replica -> replica.caughtUp = false, "is catching up");
    assertAbsent(replica -> replica.applied = 99, "is catching up");
  }

  private void assertAbsent(Consumer<Replica> fault, String reason) {
    Replica faulty = new Replica(3);
    fault.accept(faulty);
    assertThat(answering(leader, second, faulty).problem(without("n2")).orElseThrow())
        .endsWith("n3 " + reason);
  }

  @Test
  void follower_countsAtTheFirstCommitIndex_whileWritesGoOn() {
    second.applied = 90;
    Majority first = answering(leader, second);
    assertThat(first.isCatchingUp()).isTrue();
    leader.applied = 200;
    second.applied = 190;
    assertThat(first.with(List.of(leader.status(), second.status())).problem(without())).isEmpty();
  }

  @Test
  void jointConfiguration_needsBothMajorities() {
    leader.voters = ids(1, 2, 4);
    leader.outgoing = Optional.of(ids(1, 2, 3));
    assertThat(answering(leader, second, third, fourth).problem(without("n2"))).isEmpty();
    assertThat(answering(leader, second, third).problem(without("n2")).orElseThrow())
        .contains("3 voters");
    assertThat(answering(leader, second, fourth).problem(without("n2")).orElseThrow())
        .contains("3 outgoing voters");
  }

  @Test
  void stop_needsThePlannedVoters_whileAMoveIsOpen() {
    move = Optional.of(new Move(1));
    assertThat(answering(leader, second, third).problem(without("n2")).orElseThrow())
        .contains("3 planned voters");
    assertThat(answering(leader, third).problem(without())).isEmpty();
  }

  @Test
  void partition_isNotReady_withoutALeader() {
    assertThat(answering(second, third, fourth).problem(without()))
        .contains("p1 has no leader: no answer from [n1]");
  }

  @Test
  void deferredReplica_doesNotCount_whereTheStoreMayLackItsEnd() {
    for (Replica each : List.of(leader, second, third)) {
      each.state = State.RESTORING;
      each.detail = PartitionStatus.DEFERRED;
    }
    Majority all = answering(leader, second, third).doubting(Set.of(new NodeId("n3")));

    assertThat(all.problem(without("n3"))).isEmpty();
    assertThat(all.problem(without("n2")).orElseThrow()).contains("n3 may lack its last write");
  }

  @Test
  void deferredReplica_counts_unlessALeaderHasNotMatchedIt() {
    for (Replica each : List.of(second, third)) {
      each.state = State.RESTORING;
      each.detail = PartitionStatus.DEFERRED;
    }

    assertThat(answering(second, third).problem(without())).isEmpty();
    assertThat(answering(second, third).problem(without("n2")))
        .contains("p1 needs 2 of its 3 voters and has 1: n1 does not answer, n2 is to stop");
    assertThat(answering(leader, second, third).problem(without("n2")))
        .contains("p1 needs 2 of its 3 voters and has 1: n2 is to stop, n3 is catching up");
  }

  @Test
  void voterWithAFullDisk_doesNotCount() {
    Majority all =
        answering(leader, second, third).withDisks(Map.of(new NodeId("n3"), DiskRoom.NONE));
    assertThat(all.problem(without())).isEmpty();
    assertThat(all.problem(without("n3"))).isEmpty();
    assertThat(all.problem(without("n1")).orElseThrow())
        .endsWith("n1 is to stop, n3 has a full disk and stores no writes");
  }

  @Test
  void voterWithAClosedStore_doesNotCount() {
    Majority all =
        answering(leader, second, third).withDisks(Map.of(new NodeId("n3"), DiskRoom.UNUSABLE));
    assertThat(all.problem(without("n1")).orElseThrow()).endsWith("n3 cannot use its store");
  }

  @Test
  void onlyVoterWithRoomToLead_cannotBeSpared() {
    Majority all =
        answering(leader, second, third)
            .withDisks(Map.of(new NodeId("n2"), DiskRoom.LOW, new NodeId("n3"), DiskRoom.LOW));
    assertThat(all.problem(without("n2"))).isEmpty();
    assertThat(all.problem(without("n1")).orElseThrow()).endsWith("is free on [n2, n3]");
  }

  @Test
  void untoldDisk_forbidsOnlyAStop() {
    Majority two = answering(leader, second).withDisks(Map.of(new NodeId("n2"), DiskRoom.UNTOLD));
    assertThat(two.problem(without())).isEmpty();
    assertThat(two.problem(without("n3")).orElseThrow()).contains("n2 has not told");
  }

  @Test
  void failedReplica_mayStop_whileAnotherVoterIsSilent() {
    second.state = State.FAILED;
    assertThat(answering(second, third).problem(without("n2"))).isEmpty();
    assertThat(answering(second, third).problem(without("n3"))).isPresent();
    assertThat(answering(second, third).problem(without())).isPresent();
  }

  @Test
  void blockedVoter_countsForAStop_ifMostAreStuckAndItStoresTheLog() {
    second.detail = "its state machine is blocked at entry 9";
    assertThat(answering(leader, second, third).problem(without("n3"))).isPresent();
    third.detail = second.detail;
    Majority all = answering(leader, second, third);
    assertThat(all.problem(without("n3"))).isEmpty();
    assertThat(all.problem(without("n2", "n3"))).isPresent();
    assertThat(all.problem(without("n1")).orElseThrow()).contains("whose state machine works");
    second.applied = 99;
    assertThat(answering(leader, second, third).problem(without("n3"))).isPresent();
  }

  @Test
  void oneVoter_mayStop_whenNoDiskHasRoom() {
    for (DiskRoom room : List.of(DiskRoom.LOW, DiskRoom.NONE)) {
      Majority all =
          answering(leader, second, third)
              .withDisks(
                  Map.of(new NodeId("n1"), room, new NodeId("n2"), room, new NodeId("n3"), room));
      assertThat(all.problem(without())).isPresent();
      assertThat(all.problem(without("n1"))).isEmpty();
      assertThat(all.problem(without("n1", "n2"))).isPresent();
    }
  }
}
