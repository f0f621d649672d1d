package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.nodesim.faults.Outage;
import org.raftactors.cluster.nodesim.judges.Healing;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.planted.NodeBug;
import org.raftactors.cluster.nodesim.process.Violation;
import org.raftactors.planted.BuggyCode;
import org.raftactors.planted.Switches;

/** The service returns within seconds after an outage, although TCP's connections stay silent. */
class HealingTest {

  @ParameterizedTest
  @Tag("long")
  @CsvSource({"ALL_FORGOTTEN, 0", "SOME_FORGOTTEN, 0", "TOTAL_CUT, 58", "REBOOT, 30"})
  void everyCaller_isServedInTime_afterAnOutage(Outage outage, int seconds) {
    endure(outage, seconds);
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(booleans = {true, false})
  void nodeThatWaitsForItsDisk_answersExplain_afterAFirewallHasForgottenIt(boolean isFull) {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of(Network.TCP, true)).start()) {
      Machine waiting = cluster.node(3);
      waiting.kill();
      if (isFull) {
        waiting.room().ofTheStore().setFreeSpace(0);
      } else {
        waiting.device().hang();
      }
      waiting.start();
      cluster.pass(15);
      assertThat(cluster.findings("node-starting")).hasSize(1);

      cluster.site.network().forget(Set.of("n3"), Set.of("n1", "n2", "n3"));
      cluster.pass(10);

      assertThat(cluster.findings("node-starting")).hasSize(1);
    }
  }

  @Test
  @Tag("long")
  void newLeader_commitsAtOnce_afterAFirewallHasForgottenItsIdleLinks() {
    Map<String, Object> settings = Map.of(Network.TCP, true, "raft-actors.node.partitions", 1);
    try (SteeredCluster cluster = new SteeredCluster(3, settings).start()) {
      for (String leader : List.of("n2", "n3", "n1")) {
        var unused = cluster.transfer(1, 1, leader);
        cluster.pass(2);
      }
      cluster.site.network().forget(Set.of("n1", "n2", "n3"), Set.of("n1", "n2", "n3"));
      cluster.node(1).kill();
      long begun = cluster.world.now();

      boolean isServed = false;
      for (int attempt = 0; attempt < 20 && !isServed; attempt++) {
        isServed = cluster.answer(cluster.clients.writeAndRead(cluster.node(2).process(), "k0"));
      }

      assertThat(isServed).isTrue();
      // Remoting needs about 4 s. A link that is found silent only afterwards would add 2 s.
      assertThat(Duration.ofNanos(cluster.world.now() - begun)).isLessThan(Duration.ofSeconds(5));
    }
  }

  @Test
  @Tag("release")
  @Tag("planted")
  void judge_findsTheMissingReset() throws Exception {
    try (BuggyCode buggy = NodeBug.patch().load(name -> true)) {
      Method play = buggy.loadClass(WithoutResets.class.getName()).getMethod("play");

      assertThat((String) buggy.asContext(() -> play.invoke(null))).startsWith("healing");
    }
  }

  /** Runs in the copy of the code that has the bugs. */
  public static final class WithoutResets {

    private WithoutResets() {}

    /** Returns the violation, or an empty text. */
    public static String play() {
      try {
        return Switches.with(
                List.of("silent-connection-is-never-reset"),
                () -> {
                  endure(Outage.ALL_FORGOTTEN, 0);
                  return "";
                })
            .outcome();
      } catch (Violation violation) {
        return violation.getMessage();
      }
    }
  }

  static void endure(Outage outage, int seconds) {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of(Network.TCP, true)).start()) {
      new Healing(cluster.site)
          .demandAfter(
              outage, Duration.ofSeconds(seconds), cluster.clients, cluster.world.random("outage"));

      assertThat(cluster.world.counters()).containsKey("healing: judged after " + outage);
    }
  }
}
