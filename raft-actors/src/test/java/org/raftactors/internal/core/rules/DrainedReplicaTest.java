package org.raftactors.internal.core.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A replica on a node under maintenance leaves elections to others, as long as they can win. */
class DrainedReplicaTest {

  @Test
  void drainedReplica_letsAnotherOneWin_despiteItsShorterTimeout() {
    assertThat(ScriptRunner.threeLedByR1().then("crash r1", "run 3000ms", "state r2").get(0))
        .startsWith("r2 LEADER");
    assertThat(
            ScriptRunner.threeLedByR1()
                .then("avoid-leading r2", "crash r1", "run 3000ms", "state r3")
                .get(0))
        .startsWith("r3 LEADER");
  }

  @Test
  void drainedReplica_leads_ifOnlyItsLogCanWin() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("avoid-leading r2", "isolate r3", "propose r1 a", "stabilize", "crash r1", "heal");
    assertThat(script.then("run 10000ms", "state r2").get(0)).startsWith("r2 LEADER");
  }
}
