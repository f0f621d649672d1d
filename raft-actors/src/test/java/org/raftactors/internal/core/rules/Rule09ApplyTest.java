package org.raftactors.internal.core.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Rule 9: apply is level-triggered, in index order, each entry once, never beyond what is committed
 * and durable here. Scripts: commit/47, 49, J-1, J-5.
 */
class Rule09ApplyTest {

  @Test
  @DisplayName("47: what is committed but not durable here is not applied yet")
  void committedEntry_isNotApplied_untilItIsDurable() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("disk r3 manual", "propose r1 a", "stabilize", "run 200ms");
    assertThat(script.run("state r3")).first().asString().contains("commit=2 applied=1");
    assertThat(script.run("disk r3 complete")).contains("r3 apply [2/1 a]");
  }

  @Test
  void slowStateMachine_getsBoundedWork() {
    ScriptRunner script =
        ScriptRunner.of(
            "settings maxApplyBatchBytes=70 maxApplyBacklogBytes=100", "cluster 1", "elect r1");
    script.run("apply r1 manual");
    script.then("propose r1 a b", "propose r1 c d");
    // 132 bytes are committed and not applied: no more is taken.
    assertThat(script.run("propose r1 e")).contains("e rejected OVERLOADED leader=r1");
    assertThat(script.run("apply r1 next"))
        .containsExactly("r1 apply [2/1 a, 3/1 b]", "a committed 2/1", "b committed 3/1");
    assertThat(script.run("propose r1 f")).noneMatch(line -> line.contains("rejected"));
    assertThat(script.run("apply r1 next"))
        .containsExactly("r1 apply [4/1 c, 5/1 d]", "c committed 4/1", "d committed 5/1");
    assertThat(script.run("apply r1 next")).containsExactly("r1 apply [6/1 f]", "f committed 6/1");
  }

  @Test
  void batch_isRefusedFromTheFirstRefusalOn() {
    ScriptRunner script =
        ScriptRunner.of("settings maxUncommittedBytes=200", "cluster 1", "elect r1");
    script.run("apply r1 manual");
    script.run("disk r1 manual");
    assertThat(script.run("propose-together r1 a b*200 c d"))
        .as("c and d alone would have fit")
        .containsExactly(
            "b rejected OVERLOADED leader=r1",
            "c rejected OVERLOADED leader=r1",
            "d rejected OVERLOADED leader=r1",
            "r1 writes 3: term=1 vote=r1 after 1/1 [2/1 a] commit=1");
  }

  @Test
  void tooLargeCommand_isRefusedAlone_inABatch() {
    ScriptRunner script = ScriptRunner.of("settings maxEntryBytes=50", "cluster 1", "elect r1");
    assertThat(script.run("propose-together r1 a b*51 c"))
        .contains("b rejected TOO_LARGE leader=r1", "a committed 2/1", "c committed 3/1")
        .noneMatch(line -> line.startsWith("c rejected"));
  }

  @Test
  void follower_refusesAWholeBatch() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    assertThat(script.run("propose-together r2 a b"))
        .containsExactly("a rejected NOT_LEADER leader=r1", "b rejected NOT_LEADER leader=r1");
  }

  @Test
  void restartedReplica_appliesWhatItKnowsToBeCommitted() {
    ScriptRunner script = ScriptRunner.of("cluster 3");
    assertThat(script.run("full given r1 base=2/1 log=1,1,1 term=1 commit=4"))
        .containsExactly("r1 apply [3/1 e3.1, 4/1 e4.1]");
  }

  @Test
  void leader_refusesEarly_whileItsNodeIsShortOfMemory() {
    for (String slow : new String[] {"apply", "disk"}) {
      ScriptRunner script = ScriptRunner.of("cluster 1", "elect r1", "limit-backlog r1 100");
      script.run(slow + " r1 manual");
      assertThat(script.run("propose r1 a*1000")).noneMatch(line -> line.contains("rejected"));
      assertThat(script.run("propose r1 b")).contains("b rejected OVERLOADED leader=r1");
      script.run("limit-backlog r1 2000");
      assertThat(script.run("propose r1 c")).noneMatch(line -> line.contains("rejected"));
    }
  }
}
