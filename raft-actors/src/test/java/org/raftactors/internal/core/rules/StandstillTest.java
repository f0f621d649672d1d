package org.raftactors.internal.core.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader whose entries nobody takes leaves the term to others, though all answer it. */
class StandstillTest {

  /** All messages arrive but the appends of r1, as if its copy of an entry were damaged. */
  private static void runWithoutAppendsOfR1(ScriptRunner script, int heartbeats) {
    for (int i = 0; i < heartbeats; i++) {
      script.run("advance 100ms");
      script.run("deliver r1->* Heartbeat");
      script.run("deliver *->r1");
      script.run("drop r1->* AppendRequest");
    }
  }

  @Test
  void leader_stepsDown_whenNobodyTakesItsEntries() {
    ScriptRunner script =
        ScriptRunner.of("settings writeStallTimeout=1000ms", "cluster 3", "elect r1", "run 100ms");
    script.run("propose r1 poison");
    script.run("drop r1->* AppendRequest");
    runWithoutAppendsOfR1(script, 18);
    assertThat(script.run("state r1").get(0)).startsWith("r1 LEADER term=1");
    runWithoutAppendsOfR1(script, 4);
    assertThat(script.run("state r1").get(0)).startsWith("r1 FOLLOWER term=1");
    script.run("run 3000ms");
    assertThat(script.run("state r1").get(0)).startsWith("r1 FOLLOWER term=2");
    assertThat(script.run("outcomes")).isEqualTo(List.of("poison unknown LEADERSHIP_LOST"));
  }

  /** r1 leads, has compacted its log, and r2 lacks what is gone. */
  private static ScriptRunner whereR2NeedsASnapshot() {
    ScriptRunner script =
        ScriptRunner.of("settings writeStallTimeout=1000ms", "cluster 3", "elect r1", "run 100ms");
    script.then("isolate r2", "propose r1 a b", "stabilize", "run 1500ms", "snapshot r1", "heal");
    script.run("run 200ms");
    assertThat(script.run("state r1").get(1)).startsWith("  r2 SNAPSHOT");
    return script;
  }

  @Test
  void leader_stepsDown_withoutTheSnapshotThatAVoterNeeds() {
    ScriptRunner script = whereR2NeedsASnapshot();
    script.then("cut r1->r3", "cut r3->r1", "propose r1 c");
    for (int i = 0; i < 18; i++) {
      script.then("ship r1->r2 failed", "run 100ms");
    }
    assertThat(script.run("state r1").get(0)).startsWith("r1 LEADER term=1");
    for (int i = 0; i < 4; i++) {
      script.then("ship r1->r2 failed", "run 100ms");
    }
    assertThat(script.run("state r1").get(0)).startsWith("r1 FOLLOWER term=1");
  }

  @Test
  void leader_stays_whileAVoterReceivesASnapshot() {
    ScriptRunner script = whereR2NeedsASnapshot();
    script.then("cut r1->r3", "cut r3->r1", "propose r1 c", "run 5000ms");
    assertThat(script.run("state r1").get(0)).startsWith("r1 LEADER term=1");
  }

  @Test
  void leader_stepsDown_whileOnlyASilentVoterIsSentASnapshot() {
    ScriptRunner script = whereR2NeedsASnapshot();
    script.then("isolate r2", "propose r1 poison", "drop r1->* AppendRequest");
    for (int i = 0; i < 40; i++) {
      script.then("advance 100ms", "deliver r1->r3 Heartbeat", "deliver r3->r1");
      script.run("drop r1->* AppendRequest");
    }
    assertThat(script.run("state r1").get(0)).startsWith("r1 FOLLOWER term=1");
  }

  @Test
  void idleLeader_stays() {
    ScriptRunner script =
        ScriptRunner.of("settings writeStallTimeout=1000ms", "cluster 3", "elect r1", "run 100ms");
    script.run("run 5000ms");
    assertThat(script.run("state r1").get(0)).startsWith("r1 LEADER term=1");
  }

  @Test
  void blockedLeader_makesWayForAVoterThatOthersReach() {
    ScriptRunner script = ScriptRunner.of("cluster 3", "elect r1", "run 100ms");
    script.run("quiet propose r1 unreadable");
    script.run("quiet cut r1->r3 r3->r1");
    script.run("quiet apply r1 blocked");
    script.run("quiet apply r2 blocked");
    script.run("quiet run 4000ms");
    assertThat(script.run("state r1").get(0)).startsWith("r1 LEADER term=1");
    script.run("quiet run 10000ms");
    assertThat(script.run("state r3").get(0)).startsWith("r3 LEADER");
  }

  @Test
  void blockedLeader_stays_whenNobodyCanServe() {
    ScriptRunner script = ScriptRunner.of("cluster 3", "elect r1", "run 100ms");
    script.run("quiet propose r1 unreadable");
    for (int replica = 1; replica <= 3; replica++) {
      script.run("quiet apply r" + replica + " blocked");
    }
    script.run("quiet run 30000ms");
    assertThat(script.run("state r1").get(0)).startsWith("r1 LEADER term=1");
  }

  /** r2 has its state; r1 and r3 lost theirs, and only r3's log still holds what r2 lacks. */
  @Test
  void leaderWithoutState_makesWay_whenOnlyAnotherLogBringsUpTheVoterThatHasOne() {
    ScriptRunner script = ScriptRunner.of("cluster 3", "elect r1", "run 100ms");
    script.then("propose r1 a b", "run 300ms", "quiet snapshot r3", "isolate r2");
    script.then("propose r1 c", "propose r1 d", "run 1500ms", "quiet snapshot r1");
    script.then("crash r1", "crash r3", "restart r1 without-state", "heal", "run 5000ms");
    assertThat(script.run("state r1").toString()).contains("r1 LEADER", "r2 SNAPSHOT");
    script.then("restart r3 without-state", "quiet run 30000ms");
    assertThat(script.run("state r2").get(0)).startsWith("r2 LEADER").contains("published");
  }
}
