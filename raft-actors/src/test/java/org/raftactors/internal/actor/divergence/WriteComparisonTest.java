package org.raftactors.internal.actor.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.StateDiverged;
import org.raftactors.internal.actor.machine.WriteHistory;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.WriteDigests;
import org.raftactors.internal.core.message.WriteDigests.Kind;

/** Three replicas compare their writes over a network that the test controls. */
class WriteComparisonTest {

  private static final List<ReplicaId> IDS =
      LongStream.rangeClosed(1, 3).mapToObj(ReplicaId::new).toList();
  private static final long NOWHERE = -1;

  private record Sent(ReplicaId from, ReplicaId to, WriteDigests message) {}

  private final class Replica implements WriteComparison.Shell {
    final ReplicaId id;
    final List<String> alarms = new ArrayList<>();
    WriteComparison comparison;
    long origin = 1;
    long index;
    long value;
    String stopped = "";

    Replica(ReplicaId id) {
      this.id = id;
      this.comparison = new WriteComparison(id, this, budget);
    }

    /** Applies entries up to an index, and writes something of its own at one of them. */
    void apply(long to, long oddAt) {
      long[] values = new long[(int) (to - index + 1)];
      values[0] = value;
      for (int i = 1; i < values.length; i++) {
        value = WriteDigest.mix(value, ++index == oddAt ? id.value() : 0);
        values[i] = value;
      }
      run(() -> comparison.applied(new ShellMessage.Wrote(origin, to, values, false)));
    }

    void restart() {
      comparison.stop();
      comparison = new WriteComparison(id, this, budget);
      apply(index, NOWHERE);
    }

    void run(Runnable step) {
      try {
        if (stopped.isEmpty()) {
          step.run();
        }
      } catch (StateDiverged e) {
        stopped = String.valueOf(e.getMessage());
      }
    }

    @Override
    public Configuration members() {
      return Configuration.ofVoters(voters);
    }

    @Override
    public long term() {
      return 1;
    }

    @Override
    public void send(ReplicaId to, WriteDigests message) {
      network.add(new Sent(id, to, message));
    }

    @Override
    public void startTimer() {}

    @Override
    public void alarm(String text) {
      alarms.add(text);
    }
  }

  private final WriteHistory.Budget budget = new WriteHistory.Budget(200_000);
  private final Queue<Sent> network = new ArrayDeque<>();
  private final List<Replica> all = IDS.stream().map(Replica::new).toList();
  private final Replica leader = all.get(0);
  private final Replica second = all.get(1);
  private final Replica third = all.get(2);
  private List<ReplicaId> voters = IDS;
  private Predicate<Sent> lost = sent -> false;

  private void apply(long to, Replica odd, long oddAt) {
    all.forEach(replica -> replica.apply(to, replica == odd ? oddAt : NOWHERE));
  }

  private void check() {
    leader.comparison.check();
    deliver();
  }

  private void deliver() {
    for (Sent sent; (sent = network.poll()) != null; ) {
      Sent next = sent;
      Replica to = all.get(IDS.indexOf(next.to()));
      if (!lost.test(next)) {
        to.run(() -> to.comparison.heard(next.from(), next.message()));
      }
    }
  }

  @Test
  void equalWrites_raiseNoAlarmAndLeaveNoHistory() {
    apply(10_000, leader, NOWHERE);
    assertThat(budget.used()).isPositive();

    check();

    assertThat(all).allMatch(replica -> replica.alarms.isEmpty() && replica.stopped.isEmpty());
    assertThat(leader.comparison.isUnconfirmed()).isFalse();
    assertThat(budget.used()).isZero();
  }

  @ParameterizedTest
  @ValueSource(longs = {101, 102, 4711, 19_999, 20_000})
  void oddLeader_isTheOnlyOneToStopAndAllNameTheFirstEntry(long oddAt) {
    apply(100, leader, NOWHERE);
    check();
    apply(20_000, leader, oddAt);

    check();

    String named = "The first entry that differs is " + oddAt + ".";
    assertThat(leader.stopped).contains(named);
    for (Replica follower : List.of(second, third)) {
      assertThat(follower.stopped).isEmpty();
      assertThat(follower.alarms).singleElement().asString().contains(named);
    }
  }

  @Test
  void replicas_goOnWithoutAMajorityAndTheAlarmIsNotRepeated() {
    all.forEach(replica -> replica.apply(1000, 600));
    check();
    apply(2000, leader, NOWHERE);
    check();

    for (Replica replica : all) {
      assertThat(replica.stopped).isEmpty();
      assertThat(replica.alarms).hasSize(2).allMatch(text -> text.endsWith("differs is 600."));
    }
  }

  @Test
  void outvotedReplica_stops_ifAMemberOfTheMajorityLeavesDuringTheSearch() {
    lost = sent -> sent.message().kind() == WriteDigests.Kind.ASK;
    apply(100, third, 50);
    check();
    assertThat(third.stopped).isEmpty();

    voters = List.of(leader.id, third.id, new ReplicaId(4));
    assertThat(third.comparison.isUnconfirmed()).isTrue();
    third.run(() -> third.comparison.timeIsUp(false));

    assertThat(third.stopped).contains("other writes than most replicas");
  }

  @Test
  void laggingReplica_isComparedWhenItHasCaughtUp() {
    leader.apply(500, NOWHERE);
    second.apply(500, NOWHERE);
    check();

    third.apply(700, 33);
    deliver();

    assertThat(third.stopped).contains("differs is 33.");
  }

  @Test
  void historyLostInARestart_givesARange() {
    apply(100, third, NOWHERE);
    check();
    apply(200, third, 150);
    third.restart();
    apply(300, third, NOWHERE);

    check();

    assertThat(third.stopped).contains("one of 1 to 200;");
    assertThat(leader.alarms).singleElement().asString().contains("one of 101 to 200;");
  }

  @Test
  void restartedReplica_mayBeOutvoted_untilAVoterAgreesOrAllDiffer() {
    lost = sent -> sent.from().equals(third.id);
    apply(100, third, 50);
    leader.restart();
    assertThat(leader.comparison.mayBeOutvoted()).isTrue();
    check();
    assertThat(leader.comparison.mayBeOutvoted()).isFalse();

    all.forEach(replica -> replica.apply(200, 150));
    leader.restart();
    check();
    assertThat(leader.comparison.isDisputed()).isTrue();
    assertThat(leader.comparison.mayBeOutvoted()).isTrue();

    lost = sent -> false;
    check();
    assertThat(leader.comparison.mayBeOutvoted()).isFalse();
  }

  @Test
  void checkOfAForgottenIndex_isAnsweredForALaterIndex() {
    apply(100, leader, 50);
    for (Replica ahead : List.of(second, third)) {
      ahead.apply(200, NOWHERE);
      ahead.restart();
    }
    check();

    leader.apply(200, NOWHERE);
    deliver();

    assertThat(leader.stopped).contains("other writes than most replicas");
  }

  @Test
  void outvotedReplica_stopsWithoutAnswers_whenTheTimeIsUp() {
    lost = sent -> sent.message().kind() == Kind.SAMPLES;
    apply(100, third, 50);
    check();
    assertThat(third.stopped).isEmpty();

    third.run(() -> third.comparison.timeIsUp(false));

    assertThat(third.stopped).contains("one of 1 to 100;");
  }

  @Test
  void digestOfAnotherOrigin_isNotCompared() {
    third.origin = 3;
    apply(100, third, 50);

    check();

    assertThat(all).allMatch(replica -> replica.alarms.isEmpty() && replica.stopped.isEmpty());
  }

  @Test
  void history_staysWithinTheBudgetAndASleeperGivesItBack() {
    lost = sent -> true;
    all.forEach(replica -> replica.apply(100_000, NOWHERE));
    Replica late = new Replica(IDS.get(0));
    late.apply(100_000, NOWHERE);
    assertThat(budget.used()).isBetween(196_000L, 200_000L);

    all.forEach(replica -> replica.comparison.timeIsUp(true));
    late.comparison.stop();

    assertThat(budget.used()).isZero();
  }
}
