package org.raftactors.internal.core.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.Cores;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.write.DurableState;

/** Unreadable ends of logs where they meet a change of members, or a leader with a slow disk. */
class PowerCutTest {

  private static final ReplicaId R1 = new ReplicaId(1);
  private static final ReplicaId R2 = new ReplicaId(2);
  private static final ReplicaId R3 = new ReplicaId(3);
  private static final ReplicaId R4 = new ReplicaId(4);
  private static final long SECOND = 1_000 * ScriptCluster.MILLI;

  @Test
  void partition_elects_afterAPowerCutInTheMiddleOfAMove() {
    ScriptCluster cluster = cutWhileR4IsPromoted(true);

    assertThat(leaders(cluster)).as("leaders, ten minutes after all are back").hasSize(1);
  }

  /** The control: the same cut leaves ends that are only short. */
  @Test
  void partition_elects_afterTheSameCutWithoutUnreadableEnds() {
    assertThat(leaders(cutWhileR4IsPromoted(false))).hasSize(1);
  }

  /** The joint entry is on all disks but that of r4. No disk loses anything that was synced. */
  private static ScriptCluster cutWhileR4IsPromoted(boolean unreadableEnds) {
    ScriptCluster cluster = ledByR1(new Configuration(List.of(R1, R2, R3), List.of(R4)));
    ScriptReplica leader = cluster.replica(R1);
    cluster.replica(R4).disk().automatic(false);
    Configuration wanted = new Configuration(List.of(R1, R2, R4), List.of());
    leader.step(core -> core.changeMembers(0, wanted, cluster.now()));
    cluster.stabilize(any -> true);
    assertThat(leader.members().isVoter(R4)).isTrue();

    cluster.replicas().forEach(each -> cluster.crash(each, false));
    cluster.network().held().clear();
    if (unreadableEnds) {
      for (ReplicaId id : List.of(R1, R2)) {
        assertThat(cluster.replica(id).disk().lastEntries()).as("what %s loses", id).isEmpty();
        cluster.replica(id).forgetLast();
      }
    }
    cluster.replica(R4).disk().automatic(true);
    cluster.startAll();
    cluster.run(600 * SECOND);
    return cluster;
  }

  /**
   * r2 and r3 commit x while the leader's own write is in flight, and r3 serves it. Then r1 and r2
   * lose power: r1 a write that it never had, r2 its last one. r3 still has x, and is up.
   */
  @Test
  void entryThatAFollowerHasServed_stays_whenItsLeaderNeverWroteIt() {
    ScriptCluster cluster = ledByR1(Configuration.ofVoters(List.of(R1, R2, R3)));
    ScriptReplica leader = cluster.replica(R1);
    ScriptReplica forgetful = cluster.replica(R2);
    ScriptReplica reader = cluster.replica(R3);
    leader.disk().automatic(false);
    cluster.propose(leader, List.of("x"));
    cluster.run(SECOND / 5);
    long index = leader.log().lastIndex();
    long term = leader.log().last().term();
    cluster.read(reader, List.of("linearizable"));
    cluster.stabilize(any -> true);
    assertThat(reader.core().appliedIndex()).isEqualTo(index);
    assertThat(cluster.checker().waiters())
        .filteredOn(waiter -> waiter.askedAt().equals(R3))
        .singleElement()
        .matches(Waiter::isAnswered);

    cluster.crash(leader, false);
    cluster.crash(forgetful, false);
    cluster.network().held().clear();
    forgetful.forgetLast();
    leader.disk().automatic(true);
    leader.start(false);
    forgetful.start(false);
    cluster.leap(3 * SECOND);
    cluster.tick(leader); // its time-out is the first to end
    cluster.run(60 * SECOND); // the checker judges each step

    assertThat(leaders(cluster)).singleElement().matches(each -> each.hasTermAt(index, term));
  }

  /**
   * r3 shows a log without x while x is still on its way there. Then r1 commits x on r3 and on the
   * acknowledgement that r2 has forgotten, and loses power before its own write is done.
   */
  @Test
  void logShownBeforeTheDoubtfulTermEnded_countsForNothing() {
    ScriptCluster cluster = ledByR1(Configuration.ofVoters(List.of(R1, R2, R3)));
    ScriptReplica leader = cluster.replica(R1);
    ScriptReplica forgetful = cluster.replica(R2);
    LogPosition before = leader.log().last();
    leader.disk().automatic(false);
    cluster.propose(leader, List.of("x"));
    cluster.stabilize(id -> !id.equals(R3));
    LogPosition x = leader.log().last();
    cluster.crash(forgetful, false);
    forgetful.forgetLast();
    forgetful.start(false);
    forgetful.step(
        core -> core.receive(R3, new PreVoteRequest(x.term() + 1, before), cluster.now()));
    cluster.stabilize(id -> !id.equals(R2));
    assertThat(leader.core().commitIndex()).isEqualTo(x.index());

    expectThatOnlyR3BringsBack(x, cluster);
  }

  /** The leader r1 crashes without its unwritten entry x, and must not be elected again. */
  private static void expectThatOnlyR3BringsBack(LogPosition x, ScriptCluster cluster) {
    ScriptReplica leader = cluster.replica(R1);
    cluster.crash(leader, false);
    cluster.network().held().clear();
    cluster.isolate(R3);
    leader.disk().automatic(true);
    leader.start(false);
    cluster.run(60 * SECOND);
    assertThat(leaders(cluster)).isEmpty();

    cluster.network().heal();
    cluster.run(60 * SECOND);
    assertThat(leaders(cluster))
        .singleElement()
        .matches(each -> each.hasTermAt(x.index(), x.term()));
  }

  /**
   * r3 enters the next term and times out, but crashes before it has written that term. Back in the
   * doubtful term, it helps r1 to commit x, which r1 never writes and r2 has forgotten.
   */
  @Test
  void log_isNotShown_beforeItsTermIsDurable() {
    ScriptCluster cluster = ledByR1(Configuration.ofVoters(List.of(R1, R2, R3)));
    ScriptReplica leader = cluster.replica(R1);
    ScriptReplica forgetful = cluster.replica(R2);
    ScriptReplica third = cluster.replica(R3);
    leader.disk().automatic(false);
    cluster.propose(leader, List.of("x"));
    cluster.stabilize(id -> !id.equals(R3));
    LogPosition x = leader.log().last();
    cluster.crash(forgetful, false);
    forgetful.forgetLast();
    forgetful.start(false);

    cluster.leap(3 * SECOND);
    third.disk().automatic(false);
    third.step(core -> core.receive(R2, new PreVoteResponse(x.term() + 1, false), cluster.now()));
    cluster.tick(third);
    cluster.crash(third, false);
    cluster.stabilize(id -> !id.equals(R1));
    third.disk().automatic(true);
    third.start(false);
    cluster.stabilize(id -> !id.equals(R2));
    assertThat(leader.core().commitIndex()).isEqualTo(x.index());

    expectThatOnlyR3BringsBack(x, cluster);
  }

  @Test
  void twoVoters_elect_whenTheCautiousOneHasTheLongerLog() {
    ScriptCluster cluster = ledByR1(Configuration.ofVoters(List.of(R1, R2)));
    ScriptReplica leader = cluster.replica(R1);
    cluster.crash(cluster.replica(R2), false);
    cluster.propose(leader, List.of("kept"));
    cluster.propose(leader, List.of("torn"));
    cluster.crash(leader, false);
    leader.forgetLast();
    cluster.network().held().clear();

    cluster.startAll();
    cluster.run(60 * SECOND);

    assertThat(leaders(cluster)).containsExactly(leader);
  }

  @Test
  void twoVoters_elect_whenBothAreCautious() {
    ScriptCluster cluster = ledByR1(Configuration.ofVoters(List.of(R1, R2)));
    cluster.propose(cluster.replica(R1), List.of("never committed"));
    cluster.stabilize(R2::equals);
    for (ScriptReplica each : cluster.replicas()) {
      cluster.crash(each, false);
      each.forgetLast();
    }
    cluster.network().held().clear();

    cluster.startAll();
    cluster.run(60 * SECOND);

    assertThat(leaders(cluster)).hasSize(1);
  }

  /** The child of a split that got no seed is a voter for the others, but knows of no members. */
  @Test
  void replicaWithoutMembers_showsItsLog_whenACautiousReplicaAsks() {
    SnapshotBase base = new SnapshotBase(LogPosition.ZERO, Configuration.ofVoters(List.of()));
    RaftCore core =
        Cores.started(
            new ScriptSettings().build(),
            R3,
            DurableState.initial(base),
            RaftLog.empty(base),
            0,
            new SplittableRandom(1),
            0);
    core.receive(R1, new PreVoteRequest(2, new LogPosition(1, 1), 0, true), 0);
    core.takeEffects(effect -> {});

    core.tick(10 * SECOND, 0);
    core.tick(20 * SECOND, 0);

    List<Effect> effects = new ArrayList<>();
    core.takeEffects(effects::add);
    assertThat(effects)
        .containsExactly(new Effect.Send(R1, new PreVoteRequest(1, LogPosition.ZERO)));
  }

  private static ScriptCluster ledByR1(Configuration members) {
    Transcript quiet = new Transcript();
    quiet.mode(Transcript.Mode.OFF);
    SplittableRandom random = new SplittableRandom(1);
    ScriptCluster cluster =
        new ScriptCluster(new ScriptSettings().build(), members, quiet, id -> random.split());
    cluster.startAll();
    cluster.tick(cluster.replica(R1));
    cluster.stabilize(any -> true);
    cluster.run(SECOND);
    assertThat(leaders(cluster)).containsExactly(cluster.replica(R1));
    return cluster;
  }

  private static List<ScriptReplica> leaders(ScriptCluster cluster) {
    return cluster.replicas().stream()
        .filter(each -> each.isRunning() && each.core().role() == Role.LEADER)
        .toList();
  }
}
