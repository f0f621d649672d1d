package org.raftactors.internal.core.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Rule 12: a read is confirmed only by acknowledgements that name a round which started after it. A
 * follower's request may take the place of the round. Scripts: reads/56 to 61.
 */
class Rule12ReadRoundsTest {

  @Test
  @DisplayName("57: acknowledgements of an earlier round leave the read waiting")
  void earlierRound_doesNotConfirmALaterRead() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("advance 100ms", "deliver r1->*", "read r1 x");
    assertThat(script.run("deliver *->r1 HeartbeatAck")).isEmpty();
    script.run("deliver r1->r2 Heartbeat");
    assertThat(script.run("deliver r2->r1")).containsExactly("x served by r1 at 1 covering 1");
  }

  @Test
  void reads_shareARound() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    assertThat(script.run("read r1 x y z")).hasSize(1);
    script.run("deliver r1->r2");
    assertThat(script.run("deliver r2->r1")).hasSize(3);
  }

  @Test
  void silentFollower_delaysOneRead_forATenthOfAHeartbeatInterval() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("crash r2", "read r1 x");
    assertThat(script.run("run 9ms")).isEmpty();
    assertThat(script.run("run 1ms")).containsExactly("x served by r1 at 1 covering 1");
    assertThat(script.run("read r1 y")).containsExactly("r1->r3 Heartbeat term=1 commit=1 round=4");
  }

  @Test
  void leader_asksAllFollowers_whileAnEarlierRoundIsOpen() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("crash r2", "read r1 x", "read r1 y");
    assertThat(script.run("stabilize"))
        .containsExactly("x served by r1 at 1 covering 1", "y served by r1 at 1 covering 1");
  }

  @Test
  void leader_asksTheFollowerThatAnsweredTheLastHeartbeatFirst() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("advance 100ms", "deliver r1->*", "deliver r3->r1", "deliver r2->r1");
    assertThat(script.run("read r1 x")).containsExactly("r1->r3 Heartbeat term=1 commit=1 round=3");
  }

  @Test
  void leader_asksNobodyElse_afterOneFollowerHasAnswered() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("read r1 x", "stabilize");
    assertThat(script.run("advance 50ms")).isEmpty();
  }

  @Test
  void followersRead_waitsForNoHeartbeat_whenItsIndexOvertakesTheEntry() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("propose r1 a", "deliver r1->r2", "deliver r2->r1", "read r3 x", "deliver r3->r1");
    script.then("drop r1->r3 Heartbeat", "deliver r1->r3 ReadIndexResponse");
    assertThat(script.run("deliver r1->r3")).contains("x served by r3 at 2 covering 2");
  }

  @Test
  void learnerThatTheRoundLeavesOut_isToldTheCommitIndex() {
    ScriptRunner script = ScriptRunner.of("cluster 3 learners=1", "elect r1", "run 100ms");
    script.then("propose r1 a", "stabilize", "read r4 x", "deliver r4->r1", "deliver r1->r2");
    assertThat(script.run("deliver r2->r1"))
        .containsExactly(
            "r1->r4 Heartbeat term=1 commit=2 round=2",
            "r1->r4 ReadIndexResponse term=1 id=1001 index=2");
  }

  @Test
  void surplusReads_areRefused() {
    ScriptRunner script =
        ScriptRunner.of(
            "settings maxPendingReads=2", "cluster 3", "elect r1", "run 100ms", "isolate r1");
    assertThat(script.run("read r1 x y z")).contains("z rejected OVERLOADED leader=r1");
  }
}
