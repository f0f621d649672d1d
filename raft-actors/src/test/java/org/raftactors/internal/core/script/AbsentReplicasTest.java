package org.raftactors.internal.core.script;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Changes of members where some replicas are down, paused, or have left. */
class AbsentReplicasTest {

  private final ScriptCommands script = new ScriptCommands();

  /**
   * r1 led before r4 to r7 came, and has slept since. Who believes it ends four voters of seven.
   */
  @Test
  void pausedLeader_confirmsNoMembers() {
    run("cluster 3", "quiet elect r1", "pause r1", "quiet run 5000ms");
    run("join r4", "join r5", "join r6", "join r7");
    String leader = script.run("state r2").toString().contains("LEADER") ? "r2" : "r3";
    run("quiet change " + leader + " 0 r1+r2+r3|r4+r5+r6+r7", "quiet run 3000ms");
    long index = membersIndex(leader);
    run("quiet change " + leader + " " + index + " r1+r2+r3+r4+r5+r6+r7", "quiet run 3000ms");
    String present = script.run("members " + leader).toString();
    assertThat(present).contains("r1+r2+r3+r4+r5+r6+r7");
    run("resume r1");

    assertThat(script.run("brief change r1 " + membersIndex(leader) + " r1+r2+r3"))
        .as("the members are %s", present)
        .noneMatch(line -> line.contains("Done"));
  }

  /** r3 has left, and nobody tells it anything any more: it must not name a leader for ever. */
  @Test
  void replicaThatLeft_namesNoLeader_onceNobodyIsHeard() {
    run("cluster 3", "quiet elect r1", "quiet change r1 0 r1+r2", "quiet run 1000ms");
    run("crash r1", "quiet run 60000ms");

    assertThat(script.run("state r3")).noneMatch(line -> line.contains("leader=r1"));
  }

  /** Asks for something else, so that the answer names the index. */
  private long membersIndex(String leader) {
    String answer = script.run("brief change " + leader + " 999999 " + leader).toString();
    return Long.parseLong(answer.replaceAll("(?s).*index=(\\d+).*", "$1"));
  }

  private void run(String... lines) {
    for (String line : lines) {
      script.run(line);
    }
  }
}
