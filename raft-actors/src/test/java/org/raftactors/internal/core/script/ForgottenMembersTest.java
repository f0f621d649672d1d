package org.raftactors.internal.core.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.script.ScriptNetwork.Letter;

/** A disk that loses what was acknowledged last, after the members have changed. */
class ForgottenMembersTest {

  private static final ReplicaId R1 = new ReplicaId(1);
  private static final ReplicaId R2 = new ReplicaId(2);
  private static final ReplicaId R3 = new ReplicaId(3);

  /**
   * r2 voted for r3 in a term that r1 won with the votes of r4 and r5, who then left. It forgets x,
   * which it has committed together with r1, but nothing about members.
   */
  @Test
  void forgetfulReplica_doesNotTakeItsVoteForTheLeader_afterTheOthersLeft() {
    Transcript quiet = new Transcript();
    quiet.mode(Transcript.Mode.OFF);
    SplittableRandom random = new SplittableRandom(1);
    List<ReplicaId> five = List.of(R1, R2, R3, new ReplicaId(4), new ReplicaId(5));
    ScriptCluster cluster =
        new ScriptCluster(
            new ScriptSettings().build(),
            new Configuration(five, List.of()),
            quiet,
            id -> random.split());
    cluster.startAll();
    ScriptReplica leader = cluster.replica(R1);
    ScriptReplica forgetful = cluster.replica(R2);
    cluster.leap(10_000 * ScriptCluster.MILLI);
    cluster.tick(leader);
    cluster.tick(cluster.replica(R3));
    deliverAll(cluster, letter -> letter.message() instanceof PreVoteRequest);
    deliverAll(cluster, letter -> letter.message() instanceof PreVoteResponse);
    deliverAll(cluster, letter -> letter.from().equals(R3) && letter.to().equals(R2));
    deliverAll(cluster, letter -> letter.from().equals(R1) && letter.to().value() > 3);
    cluster.stabilize(any -> true);
    assertThat(leader.core().role()).isEqualTo(Role.LEADER);
    assertThat(forgetful.disk().state().hardState().votedFor()).isEqualTo(R3);
    leader.step(
        core ->
            core.changeMembers(
                0, new Configuration(List.of(R1, R2, R3), List.of()), cluster.now()));
    cluster.stabilize(any -> true);
    cluster.run(300 * ScriptCluster.MILLI);
    assertThat(forgetful.members().isJoint()).isFalse();
    assertThat(forgetful.members().voters()).hasSize(3);

    cluster.isolate(R3);
    cluster.propose(leader, List.of("x"));
    cluster.stabilize(any -> true);
    assertThat(leader.core().commitIndex()).isEqualTo(leader.log().lastIndex());
    assertThat(forgetful.disk().lastEntries()).hasSize(1);
    cluster.crash(forgetful, true);
    forgetful.forgetLast();
    forgetful.start(false);
    cluster.network().held().clear();
    cluster.network().heal();
    cluster.isolate(R1);
    cluster.run(60_000 * ScriptCluster.MILLI); // the checker judges each step
  }

  private static void deliverAll(ScriptCluster cluster, Predicate<Letter> which) {
    List.copyOf(cluster.network().matching(which)).forEach(cluster::deliver);
  }
}
