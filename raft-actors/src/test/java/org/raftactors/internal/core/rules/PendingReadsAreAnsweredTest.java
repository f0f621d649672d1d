package org.raftactors.internal.core.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Every reader is answered once, wherever its read was when something ended. Scripts: reads/60. */
class PendingReadsAreAnsweredTest {

  private static final String REFUSED_INDEX = "r1->r2 ReadIndexResponse term=1 id=1001 index=-1";

  @Test
  void loneVoter_confirmsItsReadsItself() {
    ScriptRunner script = ScriptRunner.of("cluster 1", "elect r1", "run 100ms", "read r1 x");
    assertThat(script.run("outcomes")).containsExactly("x served 1");
  }

  @Test
  void follower_refusesAForwardedRead_whenTheLeaderIsOverloaded() {
    ScriptRunner script =
        ScriptRunner.of("settings maxPendingReads=1", "cluster 5", "elect r1", "run 100ms");
    script.then("isolate r1", "read r1 x", "heal");
    assertThat(script.then("read r2 y", "deliver r2->r1")).contains(REFUSED_INDEX);
    assertThat(script.run("deliver r1->r2 ReadIndexResponse"))
        .contains("y rejected NOT_LEADER leader=r1");
  }

  @Test
  void follower_boundsItsForwardedReads() {
    ScriptRunner script =
        ScriptRunner.of("settings maxPendingReads=2", "cluster 3", "elect r1", "run 100ms");
    script.then("cut r2->r1", "read r2 a b");
    assertThat(script.run("read r2 c")).contains("c rejected OVERLOADED leader=r1");
    script.then("heal", "run 2000ms");
    assertThat(script.run("outcomes"))
        .contains("a rejected NOT_LEADER leader=r1", "b rejected NOT_LEADER leader=r1");
    for (String round : new String[] {"d e", "f g"}) {
      script.then("read r2 " + round, "run 200ms");
    }
    assertThat(script.run("outcomes"))
        .contains("d served 1", "e served 1", "f served 1", "g served 1");
  }

  @Test
  void deposedLeader_refusesForwardedReads() {
    ScriptRunner script = ScriptRunner.of("cluster 5", "elect r1", "run 100ms");
    script.then("read r2 x", "deliver r2->r1", "drop *->*");
    script.then("send r3->r1 HeartbeatAck term=7 round=1", "deliver r3->r1");
    assertThat(script.run("messages r1->r2"))
        .contains("r1->r2 ReadIndexResponse term=7 id=1001 index=-1");
  }

  @Test
  void follower_refusesForwardedReads_inANewTerm() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("read r2 x", "drop *->*", "send r3->r2 Heartbeat term=7 commit=0 round=1");
    assertThat(script.run("deliver r3->r2")).anyMatch(line -> line.startsWith("x rejected"));
  }

  @Test
  void follower_refusesForwardedReads_whenToldToCampaign() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("read r2 x", "drop *->*", "send r1->r2 TimeoutNow term=1");
    assertThat(script.run("deliver r1->r2")).anyMatch(line -> line.startsWith("x rejected"));
  }

  @Test
  void stoppingReplica_refusesReadsThatWaitForApply() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("disk r2 manual", "propose r1 a", "run 200ms", "read r2 x", "run 200ms");
    assertThat(script.run("outcomes")).contains("a committed 2/1", "x waits");
    assertThat(script.run("stop r2")).contains("x rejected STOPPED leader=r1");
  }
}
