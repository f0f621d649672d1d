package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.CountingCluster.in;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.network.Endpoint;

/** After a pause of six hours, remoting quarantines the processes to which it has sent nothing. */
@Tag("long")
class IdleQuarantineTest {

  private static final int IDLE_SECONDS = 60;

  private final CountingCluster cluster =
      new CountingCluster(
          3,
          Map.of(
              "raft-actors.node.partitions",
              1,
              "pekko.remote.artery.advanced.quarantine-idle-outbound-after",
              IDLE_SECONDS + "s"));
  private final List<Machine> nodes = cluster.site.machines();
  private final List<String> exits = new ArrayList<>();

  @BeforeEach
  void watchExits() {
    nodes.forEach(node -> node.onExit(exit -> exits.add(node.nodeId())));
    cluster.pass(10);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"2, n3", "1, n1"})
  void quarantineByOneNode_endsOnlyOneProcess(int quarantined, String ending) {
    nodes.subList(0, quarantined).forEach(other -> quarantine(nodes.get(2), other));
    cluster.pass(240);

    assertThat(exits).containsExactly(ending);
    assertThat(nodes).allMatch(Machine::isUp);
  }

  /** The timers of remoting race with the first hellos, so it may spare some nodes. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void resumedNode_endsInPlaceOfThoseThatItHasQuarantined(int quarantined) {
    pause(nodes.subList(2, 3));
    nodes.subList(0, quarantined).forEach(other -> quarantine(nodes.get(2), other));
    cluster.pass(240);

    assertThat(exits).containsExactly("n3");
    assertThat(nodes).allMatch(Machine::isUp);
  }

  @Test
  void resumedNode_runsOn_whenItQuarantinesALostNodeLater() {
    pause(nodes.subList(2, 3));
    cluster.pass(240);

    Endpoint lost = nodes.getFirst().process().endpoint();
    nodes.getFirst().kill();
    nodes.get(2).process().endpoint().quarantine(lost.address(), lost.uid(), false);
    cluster.pass(60);

    assertThat(exits).isEmpty();
  }

  @Test
  void twoResumedNodes_serveWithoutTheThird_whenThatHasRestarted() {
    List<Machine> resumed = nodes.subList(1, 3);
    pause(resumed);
    for (Machine node : resumed) {
      nodes.stream().filter(other -> !other.equals(node)).forEach(other -> quarantine(node, other));
    }
    cluster.pass(240);

    nodes.getFirst().stop();
    cluster.pass(30);

    NodeProcess at = nodes.get(1).process();
    var write = in(at, () -> at.client("k").propose("k", "k plain", Duration.ofSeconds(30)));
    assertThat(cluster.await(write, 60)).isInstanceOf(ProposalResult.Committed.class);
  }

  private void pause(List<Machine> paused) {
    paused.forEach(node -> node.process().process().pause());
    cluster.pass(IDLE_SECONDS);
    paused.forEach(node -> node.process().process().resume());
  }

  private static void quarantine(Machine by, Machine other) {
    Endpoint there = other.process().endpoint();
    by.process().endpoint().quarantine(there.address(), there.uid(), false);
  }
}
