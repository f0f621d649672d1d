package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.format.FormatLevel;

/** The way out for n1, a voter of the system partition that holds no other replica. */
class LeavingVoterTest {

  private final TestMap map = new TestMap();
  private final Set<String> dead = new HashSet<>();

  private final Planner.Sight sight =
      new Planner.Sight() {
        @Override
        public boolean isPresent(NodeId node) {
          return !dead.contains(node.value());
        }

        @Override
        public boolean isLost(PartitionId partition, MappedReplica replica) {
          return !isPresent(replica.node());
        }
      };

  private static List<ReplicaId> ids(long... values) {
    return LongStream.of(values).mapToObj(ReplicaId::new).toList();
  }

  /** Leaves n1 to n4 as the voters of the system partition, and n2 to n4 as those of the other. */
  private void leave(List<MappedNode> nodes) {
    map.apply(new SystemCommand.Found(1, nodes));
    map.apply(new SystemCommand.RaiseLevel(map.version(), FormatLevel.BASE));
    map.apply(
        new SystemCommand.Settled(
            map.version(), ClusterMap.SYSTEM, 9, ids(1, 2, 3, 4), ids(), nodes.size()));
    map.apply(
        new SystemCommand.Settled(
            map.version(), new PartitionId(1), 9, ids(2, 3, 4), ids(), nodes.size()));
    map.apply(
        new SystemCommand.PutNode(map.version(), up(1).as(NodeStanding.LEAVING), Optional.of(3)));
  }

  private static MappedNode up(int number) {
    return TestMap.node(number, NodeStanding.UP, 1);
  }

  private static MappedNode successor(int number, int of) {
    return new MappedNode(
        up(number).id(),
        "s" + number,
        "host",
        7_000,
        "",
        1,
        true,
        NodeStanding.UP,
        Optional.of(up(of).id()));
  }

  private SystemCommand demotion() {
    return new SystemCommand.Assign(
        map.version(),
        ClusterMap.SYSTEM,
        Optional.of(new SystemCommand.NewReplica(up(1).id(), ReplicaRole.LEARNER)),
        Optional.empty());
  }

  @Test
  void node_isNotGone_beforeTheLogHasDemotedIt() {
    leave(List.of(up(1), up(2), up(3), up(4)));
    map.apply(demotion());
    assertThat(Planner.next(map.now(), sight)).isEmpty();

    map.apply(
        new SystemCommand.Settled(map.version(), ClusterMap.SYSTEM, 12, ids(2, 3, 4), ids(1), 4));
    assertThat(Planner.next(map.now(), sight))
        .contains(new SystemCommand.PutNode(map.version(), up(1).as(NodeStanding.GONE)));
  }

  @Test
  void node_isDemoted_whileReplacedNodesWaitForItToLeave() {
    dead.addAll(List.of("n5", "n6"));
    leave(List.of(up(1), up(2), successor(3, 5), successor(4, 6), up(5), up(6)));

    assertThat(Planner.next(map.now(), sight)).contains(demotion());
  }
}
