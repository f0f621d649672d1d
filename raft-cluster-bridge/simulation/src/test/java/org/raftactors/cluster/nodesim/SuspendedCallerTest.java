package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.WaitingCluster.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;

/** The monotonic clock of a suspended machine stands still, so no deadline ends its requests. */
@Tag("long")
class SuspendedCallerTest {

  private static final String LIFE = "raft-actors.node.client.exactly-once.id-time-to-live";

  @Test
  void writeInDoubt_isNotSentAgain_afterItsIdHasExpired() {
    try (var cluster = new WaitingCluster(Map.of(LIFE, "1m", "raft-actors.node.partitions", 1))) {
      int leader = Integer.parseInt(cluster.nodes.leaders().get(0).substring(1));
      Machine machine = cluster.nodes.node(leader % 3 + 1);
      Caller caller = cluster.on(leader % 3 + 1);
      Caller other = cluster.on(leader);
      cluster.propose(caller, "a set none");
      var network = cluster.nodes.site.network();
      var others = Set.of("n" + leader, "n" + ((leader + 1) % 3 + 1));
      network.add(Network.Fault.cut(others, Set.of(machine.name())));
      var write = caller.call(it -> it.proposeOnce("a set old", RequestId.forCommand("old")));
      cluster.nodes.pass(1);
      assertThat(stateAt(cluster, other)).isEqualTo("old");

      caller.process().pause();
      machine.clock().standStill(true);
      for (int second = 0; second < 200; second += 5) {
        cluster.propose(other, "a set new");
        cluster.nodes.pass(5);
      }
      network.heal();
      machine.clock().standStill(false);
      caller.process().resume();
      var lateCopies = cluster.watchLateCopies();
      cluster.nodes.pass(40);

      assertThat(lateCopies).isEmpty();
      assertThat(stateAt(cluster, other)).isEqualTo("new");
      assertThat(write.join()).isNotInstanceOf(ProposalResult.Rejected.class);
      cluster.propose(caller, "a set later");
    }
  }

  @Test
  void lateRetry_isNotSentAgain_afterAShortSuspension() {
    try (var cluster = new WaitingCluster(Map.of(LIFE, "4m"))) {
      int leader = cluster.leaderOf("a");
      Machine machine = cluster.nodes.node(leader % 3 + 1);
      Caller caller = cluster.on(leader % 3 + 1);
      Caller other = cluster.on(leader);
      RequestId id = RequestId.forCommand("old");
      cluster.nodes.answer(other.call(it -> it.proposeOnce("a set old", id))).resultOrThrow();
      writeFor(cluster, other, 190);
      var network = cluster.nodes.site.network();
      var others = Set.of("n" + leader, "n" + ((leader + 1) % 3 + 1));
      network.add(Network.Fault.cut(Set.of(machine.name()), others));
      var retry = caller.call(it -> it.proposeOnce("a set old", id));
      cluster.nodes.pass(1);

      caller.process().pause();
      machine.clock().standStill(true);
      writeFor(cluster, other, 100);
      network.heal();
      machine.clock().standStill(false);
      caller.process().resume();
      var lateCopies = cluster.watchLateCopies();
      cluster.nodes.pass(40);

      assertThat(lateCopies).isEmpty();
      assertThat(stateAt(cluster, other)).isEqualTo("new");
      assertThat(retry).isDone();
    }
  }

  @Test
  void writeInDoubt_isNotSentAgain_afterManySuspensionsBelowItsDeadline() {
    try (var cluster = new WaitingCluster(Map.of(LIFE, "1m"))) {
      int leader = cluster.leaderOf("a");
      Machine machine = cluster.nodes.node(leader % 3 + 1);
      Caller caller = cluster.on(leader % 3 + 1);
      Caller other = cluster.on(leader);
      cluster.propose(caller, "a set none");
      var network = cluster.nodes.site.network();
      var others = Set.of("n" + leader, "n" + ((leader + 1) % 3 + 1));
      network.add(Network.Fault.cut(others, Set.of(machine.name())));
      var write = caller.call(it -> it.proposeOnce("a set old", RequestId.forCommand("old")));
      cluster.nodes.pass(1);
      assertThat(stateAt(cluster, other)).isEqualTo("old");
      network.add(Network.Fault.cut(Set.of(machine.name()), others));

      for (int suspension = 0; suspension < 10; suspension++) {
        caller.process().pause();
        machine.clock().standStill(true);
        writeFor(cluster, other, 15);
        machine.clock().standStill(false);
        caller.process().resume();
        cluster.nodes.pass(1);
      }
      network.heal();
      var lateCopies = cluster.watchLateCopies();
      cluster.nodes.pass(40);

      assertThat(lateCopies).isEmpty();
      assertThat(stateAt(cluster, other)).isEqualTo("new");
      assertThat(write.getNow(null)).isInstanceOf(ProposalResult.Unknown.class);
    }
  }

  /** Writes without ids, because a new id would keep the ids beside it for longer. */
  private static void writeFor(WaitingCluster cluster, Caller at, int seconds) {
    for (int second = 0; second < seconds; second += 5) {
      cluster.nodes.answer(at.call(it -> it.propose("a set new"))).resultOrThrow();
      cluster.nodes.pass(5);
    }
  }

  private static String stateAt(WaitingCluster cluster, Caller at) {
    return cluster
        .nodes
        .answer(at.call(it -> it.read("a", ReadLevel.LINEARIZABLE)))
        .resultOrThrow();
  }
}
