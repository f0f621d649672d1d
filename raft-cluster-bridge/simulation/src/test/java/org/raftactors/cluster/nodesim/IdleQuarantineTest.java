package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Endpoint;

/** After a pause of six hours, remoting quarantines the processes to which it has sent nothing. */
@Tag("long")
class IdleQuarantineTest {

  @ParameterizedTest
  @CsvSource({"2, n3", "1, n1"})
  void quarantineByOneNode_endsOnlyOneProcess(int quarantined, String ending) {
    try (var cluster = new CountingCluster(3, Map.of("raft-actors.node.partitions", 1))) {
      List<Machine> nodes = cluster.site.machines();
      List<String> exits = new ArrayList<>();
      nodes.forEach(node -> node.onExit(exit -> exits.add(node.nodeId())));
      cluster.pass(10);

      for (Machine node : nodes.subList(0, quarantined)) {
        Endpoint other = node.process().endpoint();
        nodes.get(2).process().endpoint().quarantine(other.address(), other.uid(), false);
      }
      cluster.pass(240);

      assertThat(exits).containsExactly(ending);
      assertThat(nodes).allMatch(Machine::isUp);
    }
  }
}
