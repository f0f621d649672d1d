package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.internal.support.monitoring.Monitor;

/**
 * Remoting takes up to five seconds to reconnect to a node that was away for a while. Until then a
 * node with an older copy of its disk is told nothing, and must not run its replicas.
 */
@Tag("long")
class LateAnswerTest {

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 30})
  void replicasOfAnOlderCopy_neverRun_whenTheOthersAreHeardLate(int seconds) {
    try (var cluster = new CountingCluster(3, Map.of("raft-actors.node.partitions", 1))) {
      Machine older = cluster.site.machines().get(1);
      Machine witness = cluster.site.machines().get(2);
      older.kill();
      var copy = older.state().addTo(older.disk().copy());
      older.start();
      cluster.pass(15);
      assertThat(cluster.site.serving()).contains(older);
      cluster.site.machines().forEach(Machine::kill);
      witness.start(); // Only its disk knows of the later start now.
      cluster.pass(12);

      var silence = Network.Fault.cut(Set.of(witness.name()), Set.of(older.name()));
      cluster.site.network().add(silence);
      older.putBack(copy);
      List<Machine.Exit> exits = new ArrayList<>();
      older.onExit(exits::add);
      older.start();
      cluster.pass(seconds);
      assertThat(older.process().isStarted()).isFalse();
      assertThat(Monitor.get(older.process().system()).replicas()).isEmpty();
      cluster.site.network().remove(silence);
      cluster.pass(60);

      assertThat(exits).hasSize(1);
      assertThat(exits.get(0).started()).isFalse();
      assertThat(exits.get(0).reason()).contains("has forgotten");
    }
  }
}
