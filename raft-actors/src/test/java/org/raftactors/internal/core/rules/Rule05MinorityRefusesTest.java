package org.raftactors.internal.core.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Rule 5: pre-vote and check-quorum are on; a leader without a quorum steps down within an election
 * timeout, so that a minority refuses; a disrupted replica cannot raise terms. Scripts: prevote/17
 * to 24.
 */
class Rule05MinorityRefusesTest {

  @Test
  @DisplayName("24: a leader without a quorum steps down and refuses")
  void leader_stepsDown_withoutAQuorum() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("isolate r1", "run 990ms");
    assertThat(script.run("propose r1 a")).noneMatch(line -> line.contains("rejected"));
    script.run("run 120ms");
    assertThat(script.run("propose r1 b")).containsExactly("b rejected NOT_LEADER leader=-");
  }

  @Test
  void leader_stays_whenOneFollowerIsGone() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    assertThat(script.then("isolate r3", "run 5000ms")).noneMatch(line -> line.contains("r1 is"));
  }

  @Test
  void deafLeader_isReplaced() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    assertThat(script.then("cut *->r1", "run 4000ms"))
        .contains("r1 is FOLLOWER term=1 leader=-")
        .anyMatch(line -> line.contains("is LEADER term=2"));
  }

  @Test
  void isolatedFollower_keepsItsTerm() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("isolate r3", "run 20000ms");
    assertThat(script.run("state r3")).first().asString().startsWith("r3 PRE_CANDIDATE term=1 ");
  }

  @Test
  void voteRequest_isIgnored_whileALeaderIsHeard() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.run("send r3->r2 VoteRequest term=5 last=9/4");
    assertThat(script.run("deliver r3->r2")).isEmpty();
    script.run("send r3->r1 VoteRequest term=5 last=9/4");
    assertThat(script.run("deliver r3->r1")).isEmpty();
  }
}
