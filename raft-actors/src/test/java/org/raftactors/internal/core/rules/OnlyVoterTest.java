package org.raftactors.internal.core.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Nobody else could serve the clients of a single voter: they wait for a long command. */
class OnlyVoterTest {

  @Test
  void onlyVoter_takesRequests_duringALongCommand() {
    ScriptRunner script =
        ScriptRunner.of("settings applyStallTimeout=1000ms", "cluster 1", "elect r1", "run 100ms");
    script.run("apply r1 manual");
    script.run("propose r1 long");
    script.run("run 2000ms");
    assertThat(script.run("state r1").get(0)).startsWith("r1 LEADER").endsWith("stalled");
    script.run("propose r1 next");
    script.run("read r1 x");
    script.run("apply r1 auto");
    script.run("run 100ms");
    assertThat(script.run("outcomes"))
        .anyMatch(outcome -> outcome.startsWith("next committed"))
        .anyMatch(outcome -> outcome.startsWith("x served"));
  }
}
