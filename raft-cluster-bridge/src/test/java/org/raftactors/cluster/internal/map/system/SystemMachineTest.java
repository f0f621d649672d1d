package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Done;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Reason;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Refused;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Stale;
import org.raftactors.core.membership.ReplicaId;

class SystemMachineTest {

  private static final PartitionId P1 = new PartitionId(1);

  private final TestMap map = TestMap.founded();

  private static void assertRefused(SystemAnswer answer, Reason reason, String text) {
    assertThat(answer)
        .isInstanceOfSatisfying(
            Refused.class,
            refused -> {
              assertThat(refused.reason()).isEqualTo(reason);
              assertThat(refused.text()).contains(text);
            });
  }

  private static SystemCommand.Settled settled(
      long version, long index, List<Long> voters, long lastReplica) {
    return new SystemCommand.Settled(
        version, P1, index, voters.stream().map(ReplicaId::new).toList(), List.of(), lastReplica);
  }

  private SystemAnswer put(MappedNode node) {
    return map.apply(new SystemCommand.PutNode(map.version(), node));
  }

  @Test
  void map_beginsAsEveryNodeKnowsIt() {
    ClusterMap initial =
        InitialMap.of(4, List.of(TestMap.node(1), TestMap.node(2), TestMap.node(3)));

    assertThat(map.now()).isEqualTo(initial.withVersion(1));
    assertThat(map.now().replicationFactor()).isEqualTo(3);
  }

  @Test
  void map_isFoundedOnce() {
    ClusterMap first = map.now();

    assertThat(map.apply(new SystemCommand.Found(9, List.of(TestMap.node(8)))))
        .isEqualTo(new Stale(1));

    assertThat(map.now()).isSameAs(first);
  }

  @Test
  void commands_areRefused_beforeTheMapIsFounded() {
    TestMap empty = new TestMap();

    assertRefused(empty.apply(new SystemCommand.RaiseLevel(0, 1)), Reason.NOT_FOUNDED, "try again");
    assertRefused(
        empty.apply(new SystemCommand.Found(1, List.of(TestMap.node(1), TestMap.node(1)))),
        Reason.INVALID,
        "nodes that differ in id and store");
    assertThat(empty.published).isEmpty();
    assertThat(empty.restored().published).isEmpty();
  }

  @Test
  void query_tellsIfAMapIsThePresentOne() {
    assertThat(map.query(1)).isEqualTo(new Done(1, 0));
    assertThat(map.query(0)).isEqualTo(new Stale(1));
    assertThat(new TestMap().query(0)).isEqualTo(new Done(0, 0));
  }

  @Test
  void nodes_joinWithDataOfTheirOwn() {
    MappedNode joining = TestMap.node(4, NodeStanding.JOINING, 0);
    assertRefused(put(TestMap.node(4)), Reason.UNKNOWN, "it has to join first");
    assertThat(put(joining)).isEqualTo(new Done(2, 0));

    MappedNode sameStore =
        new MappedNode(new NodeId("n5"), "s4", "host5", 7_000, "", 0, true, NodeStanding.JOINING);
    assertRefused(
        put(sameStore), Reason.STORE_KNOWN, "belongs to node n4: start it under that id, or with");
    MappedNode otherStore =
        new MappedNode(new NodeId("n4"), "s9", "host4", 7_000, "", 0, true, NodeStanding.UP);
    assertRefused(put(otherStore), Reason.NODE_ID_TAKEN, "or under a new id");
  }

  @Test
  void nodes_leaveOneByOneForGood() {
    put(TestMap.node(4, NodeStanding.JOINING, 0));
    assertRefused(
        put(TestMap.node(3, NodeStanding.LEAVING, 0)),
        Reason.IN_USE,
        "4 partitions (p1, p2, p3, p4) would have 2 replicas instead of 3: let another node join");
    put(TestMap.node(5, NodeStanding.JOINING, 0));
    put(TestMap.node(5, NodeStanding.UP, 0));
    put(TestMap.node(3, NodeStanding.LEAVING, 0));

    assertRefused(put(TestMap.node(2, NodeStanding.LEAVING, 0)), Reason.BUSY, "node n3 is leaving");
    assertRefused(
        put(TestMap.node(3, NodeStanding.GONE, 0)),
        Reason.IN_USE,
        "node n3 holds replicas of 5 partitions, p0 among them");
    put(TestMap.node(4, NodeStanding.GONE, 0));
    assertRefused(
        put(TestMap.node(4, NodeStanding.JOINING, 0)), Reason.INVALID, "has left the cluster");
    assertRefused(
        put(
            new MappedNode(
                new NodeId("n6"), "s4", "host5", 7_000, "", 0, true, NodeStanding.JOINING)),
        Reason.STORE_KNOWN,
        "belongs to node n4: start it with an empty data directory");
  }

  @Test
  void level_isRaised_whenAllNodesKnowIt() {
    put(TestMap.node(1, NodeStanding.UP, 2));
    put(TestMap.node(2, NodeStanding.UP, 1));
    assertRefused(
        map.apply(new SystemCommand.RaiseLevel(3, 1)),
        Reason.LEVEL_TOO_LOW,
        "node n3 reads up to 0: upgrade it first, or replace it if it is gone for good. Nodes");

    put(TestMap.node(3, NodeStanding.UP, 1));
    assertThat(map.apply(new SystemCommand.RaiseLevel(4, 1))).isEqualTo(new Done(5, 0));
    assertThat(map.apply(new SystemCommand.RaiseLevel(5, 1))).isEqualTo(new Done(5, 0));
    assertRefused(
        put(TestMap.node(4, NodeStanding.JOINING, 0)), Reason.LEVEL_TOO_LOW, "install the release");
  }

  @Test
  void newReplica_takesOver_onceTheLogSaysSo() {
    put(TestMap.node(4, NodeStanding.JOINING, 0));
    put(TestMap.node(4));
    assertThat(map.assign(1, 4, 2)).isEqualTo(new Done(4, 1));
    assertThat(map.partition(1).replicas())
        .extracting(MappedReplica::role)
        .containsExactly(
            ReplicaRole.VOTER, ReplicaRole.LEAVING, ReplicaRole.VOTER, ReplicaRole.VOTER);
    assertRefused(map.assign(1, 4, 3), Reason.BUSY, "p1 has an open plan, number 1");

    map.apply(settled(4, 10, List.of(1L, 3L, 4L), 4));

    assertThat(map.partition(1).move()).isEmpty();
    assertThat(map.partition(1).replicas())
        .extracting(replica -> replica.id().value())
        .containsExactly(1L, 3L, 4L);
    assertThat(map.partition(1).genesis().voters()).hasSize(3);
    assertRefused(
        map.apply(settled(5, 9, List.of(1L, 2L, 3L), 3)), Reason.OUTDATED, "as of index 10");
  }

  /** A late answer must not delete a replica that the log is about to take, or has taken since. */
  @Test
  void newReplica_stays_whileTheLogHasNeverHadIt() {
    put(TestMap.node(4, NodeStanding.JOINING, 0));
    put(TestMap.node(4));
    map.assign(1, 4, 2);

    map.apply(settled(4, 10, List.of(1L, 2L, 3L), 3));

    assertThat(map.partition(1).replica(new ReplicaId(4))).isNotNull();
    assertThat(map.partition(1).move()).contains(new Move(1));
  }

  @Test
  void move_isGivenUp_whenTheLogHasLetTheNewReplicaGo() {
    put(TestMap.node(4, NodeStanding.JOINING, 0));
    put(TestMap.node(4));
    map.assign(1, 4, 2);

    map.apply(settled(4, 10, List.of(1L, 2L, 3L), 4));

    assertThat(map.partition(1).move()).isEmpty();
    assertThat(map.partition(1).replica(new ReplicaId(4))).isNull();
    assertThat(map.partition(1).replica(new ReplicaId(2)))
        .isEqualTo(new MappedReplica(new ReplicaId(2), new NodeId("n2"), ReplicaRole.VOTER));
    map.assign(1, 4, 2);
    assertThat(map.partition(1).lastReplica()).isEqualTo(5);
  }

  /** It gets the map by that replica, before it is ready for others. */
  @Test
  void joiningNode_getsAReplicaOfTheSystemPartitionOnly() {
    put(TestMap.node(4, NodeStanding.JOINING, 0));

    assertRefused(map.assign(1, 4, 2), Reason.INVALID, "node n4 is JOINING");
    map.assign(0, 4, 2);

    assertThat(map.now().system().lastReplica()).isEqualTo(4);
    assertThat(map.now().system().replicaOn(new NodeId("n4")))
        .isEqualTo(new MappedReplica(new ReplicaId(4), new NodeId("n4"), ReplicaRole.VOTER));
  }

  @Test
  void systemPartition_hasFiveVotersAtMost() {
    List<MappedNode> nodes = IntStream.rangeClosed(1, 7).mapToObj(TestMap::node).toList();

    Genesis genesis = InitialMap.of(1, nodes).system().genesis();

    assertThat(genesis.voters()).hasSize(5);
    assertThat(genesis.learners()).hasSize(2);
  }

  @Test
  void moves_areRefused_ifTheyCannotEnd() {
    assertRefused(map.assign(1, 9, 2), Reason.INVALID, "there is no node n9");
    assertRefused(map.assign(1, 3, 2), Reason.INVALID, "node n3 holds replica r3 of it already");
    assertRefused(map.assign(1, 2, 7), Reason.INVALID, "it has no replica r7: it has [r1, r2, r3]");
    assertRefused(map.assign(5, 2, 2), Reason.UNKNOWN, "there is no partition p5");
    assertRefused(
        map.apply(settled(1, 5, List.of(1L, 4L), 4)), Reason.INVALID, "changed by somebody else");
    assertThat(map.assign(1, 2, 2)).as("replaced on the same node").isInstanceOf(Done.class);
  }

  @Test
  void namedPartitions_comeAndGo_withoutTouchingTheKeySpace() {
    SystemCommand.NewReplica voter =
        new SystemCommand.NewReplica(new NodeId("n2"), ReplicaRole.VOTER);
    SystemCommand.NewPartition jobs =
        new SystemCommand.NewPartition("jobs", List.of(voter), 1, true);

    assertThat(map.apply(new SystemCommand.Create(1, List.of(jobs)))).isEqualTo(new Done(2, 5));
    assertThat(map.partition(5).name()).contains("jobs");
    assertThat(map.partition(5).range()).isEmpty();
    assertRefused(
        map.apply(new SystemCommand.Create(2, List.of(jobs))), Reason.NAME_TAKEN, "'jobs' already");

    map.apply(new SystemCommand.Remove(2, new PartitionId(5)));
    assertThat(map.now().partitions().all()).hasSize(4);
    assertThat(map.apply(new SystemCommand.Create(3, List.of(jobs)))).isEqualTo(new Done(4, 6));
    assertRefused(
        map.apply(new SystemCommand.Remove(4, P1)), Reason.IN_USE, "a part of the key space");
  }

  @Test
  void settings_haveRulesAndLimits() {
    assertRefused(setting("replication-factor", "0"), Reason.INVALID, "a whole number from 1");
    assertRefused(setting("replication-factor", ""), Reason.INVALID, "a whole number from 1");
    assertRefused(setting("typo", "1"), Reason.INVALID, "there is no setting 'typo'");
    assertRefused(setting("app.x", "x".repeat(4_097)), Reason.INVALID, "no more than 4096");
    assertRefused(setting("app." + "x".repeat(252), "1"), Reason.INVALID, "no more than 255");

    setting("replication-factor", "5");
    assertThat(map.now().replicationFactor()).isEqualTo(5);
    for (int i = 0; i < 999; i++) {
      setting("app." + i, "x");
    }
    assertRefused(setting("app.more", "x"), Reason.TOO_MANY, "remove one first");
    setting("app.0", "");
    assertThat(setting("app.more", "x")).isInstanceOf(Done.class);
  }

  private SystemAnswer setting(String key, String value) {
    return map.apply(new SystemCommand.PutSetting(map.version(), key, value));
  }

  @Test
  void partition_isTuned_withinLimits() {
    map.apply(new SystemCommand.Tune(1, P1, 5, true));

    assertThat(map.partition(1).factor()).isEqualTo(5);
    assertThat(map.partition(1).eager()).isTrue();
    assertRefused(
        map.apply(new SystemCommand.Tune(2, P1, -1, true)), Reason.INVALID, "or 0 for that of the");
  }

  @Test
  void reasonOfALaterRelease_isReadAsOther() {
    assertThat(Reason.of("MOON_PHASE")).isEqualTo(Reason.OTHER);
    assertThat(Reason.of("BUSY")).isEqualTo(Reason.BUSY);
  }

  @Test
  void refusedLeave_namesEachFactorThatMustBeLowered() {
    MappedNode leaving = TestMap.node(3, NodeStanding.LEAVING, 0);
    map.apply(new SystemCommand.Tune(map.version(), P1, 3, false));
    assertRefused(
        put(leaving), Reason.IN_USE, "lower replication-factor to 2 and lower the factor");

    SystemAnswer forced =
        map.apply(new SystemCommand.PutNode(map.version(), leaving, Optional.of(2)));
    assertRefused(forced, Reason.IN_USE, "(p1) would have 2 replicas instead of 3");
    assertRefused(forced, Reason.IN_USE, "`replication-factor 2 --partition 1`");

    map.apply(new SystemCommand.Tune(map.version(), P1, 2, false));
    assertThat(map.apply(new SystemCommand.PutNode(map.version(), leaving, Optional.of(2))))
        .isInstanceOf(SystemAnswer.Done.class);
  }
}
