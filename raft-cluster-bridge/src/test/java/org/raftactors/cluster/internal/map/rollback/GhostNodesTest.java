package org.raftactors.cluster.internal.map.rollback;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.rollback.Machines.Disk;
import org.raftactors.cluster.internal.map.rollback.Machines.Incarnation;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.support.settings.Roster;

/** Nodes in the map that hold nothing: they have died, and others have taken over. */
class GhostNodesTest {

  private static MappedNode node(int number) {
    return new MappedNode(
        new NodeId("n" + number), "s" + number, "h", number, "", 1, true, NodeStanding.UP);
  }

  @Test
  void node_startsWithTheMajorityOfThoseThatHoldReplicas() {
    Machines machines = new Machines("n1", "n2", "n3");
    Disk first = new Disk("s1");
    machines.start("n1", first, "a1");
    machines.start("n2", new Disk("s2"), "a2");
    machines.start("n3", new Disk("s3"), "a3");
    machines.round();
    machines.round();
    NodeRecord record = new NodeRecord("c", 1, Map.of("n1", "s1", "n2", "s2", "n3", "s3"), "");
    List<String> roster = List.of("n1@h:1", "n2@h:2", "n3@h:3");
    List<MappedNode> six = IntStream.rangeClosed(1, 6).mapToObj(GhostNodesTest::node).toList();
    Whereabouts known =
        new Whereabouts(
            9,
            six,
            ClusterMap.initial(record, Roster.parse("nodes", roster)).system(),
            List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3")),
            0,
            Optional.empty(),
            Optional.empty());
    machines.up.values().forEach(each -> each.memory.follow(known));
    machines.round();
    machines.round();

    Incarnation back = machines.start("n1", first, "a1");
    for (int i = 0; i < 20; i++) {
      machines.round();
    }
    assertThat(back.running).as(back.memory::waitsFor).isTrue();
  }
}
