package org.raftactors.internal.core.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Rule 8: a proposer is answered only when the entry applied at that index has its term; otherwise
 * its outcome is unknown. Scripts: commit/50, 52, J-2.
 */
class Rule08OwnEntryAnswersTest {

  @Test
  @DisplayName("50: another leader's entry at the index does not answer the waiter")
  void supersededProposal_isUnknown() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("isolate r1", "propose r1 mine", "run 4000ms", "heal", "run 1000ms");
    assertThat(script.run("outcomes")).containsExactly("mine unknown LEADERSHIP_LOST");
    assertThat(script.run("log r1")).first().asString().doesNotContain("mine");
  }

  @Test
  void stoppingReplica_answersAllWaiters() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("isolate r1", "disk r1 manual");
    script.then("propose r1 a", "propose r1 b", "propose r1 c", "read r1 x", "transfer r1 r2 as t");
    script.run("stop r1");
    assertThat(script.run("outcomes"))
        .containsExactly(
            "a unknown STOPPED",
            "b unknown STOPPED",
            "c rejected STOPPED leader=r1",
            "t transfer TIMED_OUT",
            "x rejected STOPPED leader=r1");
  }
}
