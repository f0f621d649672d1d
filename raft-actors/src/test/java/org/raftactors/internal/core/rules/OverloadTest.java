package org.raftactors.internal.core.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A leader bounds the time that proposals wait. */
class OverloadTest {

  private static final String MANY =
      IntStream.range(0, 32)
          .mapToObj(i -> "c" + i)
          .collect(Collectors.joining(" ", "propose-together r1 ", ""));

  @Test
  void leader_refuses_whileItsStateMachineIsBehind() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("apply r1 manual", MANY, "run 1100ms");
    assertThat(script.run("propose r1 x")).contains("x rejected OVERLOADED leader=r1");

    script.run("apply r1 next");
    assertThat(script.run("propose r1 y")).noneMatch(line -> line.contains("rejected"));
  }

  @Test
  void leader_refusesOnly_whileAVoterOfEveryMajorityIsBehind() {
    ScriptRunner script = ScriptRunner.threeLedByR1();
    script.then("disk r3 manual", MANY, "run 1100ms");
    assertThat(script.run("propose r1 x")).noneMatch(line -> line.contains("rejected"));

    script.then("stabilize", "disk r2 manual", MANY.replace(" c", " d"), "run 1100ms");
    assertThat(script.run("propose r1 y")).contains("y rejected OVERLOADED leader=r1");
  }

  @Test
  void probe_leavesALargeEntryOut() {
    ScriptRunner script =
        ScriptRunner.of(
            "settings maxEntryBytes=300000 tailBytes=1000000",
            "cluster 3",
            "elect r1",
            "run 100ms");
    script.then("isolate r3", "propose r1 big*300000", "stabilize", "heal", "disk r3 manual");

    assertThat(script.run("full run 800ms"))
        .filteredOn(line -> line.contains("r1->r3") && line.contains("big"))
        .hasSize(1);
  }
}
