package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.fixtures.Retry;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** Paths such as "tenant-1/orders/7" are routed by the part before their first slash. */
@Tag("release")
@Tag("nodes")
class PrefixRoutingTest {

  private static final NodeId NODE = new NodeId("n1");
  private static final List<String> TENANTS =
      IntStream.range(0, 12).mapToObj(number -> "tenant-" + number).toList();

  private static final Codecs<String, String, Long> CODECS =
      Codecs.of(String.class, String.class, Long.class)
          .withKeys(PrefixRoutingTest::prefix, PrefixRoutingTest::prefix);

  private static String prefix(String path) {
    return path.split("/", 2)[0];
  }

  /** A command creates a path, and a query counts the paths with a beginning. */
  private static final class Paths implements DiskMachine<String, String, Long> {
    @Override
    public Long apply(ApplyContext context, String path, DiskState state) {
      state.of(prefix(path)).put(path, Long.class, context.index());
      return context.index();
    }

    @Override
    public Long query(String beginning, DiskState state) {
      Rows rows = state.of(prefix(beginning));
      return (long) rows.scan(RowRange.withPrefix(beginning), 100).size();
    }
  }

  private static PartitionId create(RaftClient<String, String, Long> client, String path) {
    return Retry.commit(id -> client.proposeOnce(path, RequestId.forCommand(id)))
        .token()
        .partition();
  }

  private static long count(RaftClient<String, String, Long> client, String beginning) {
    return Retry.read(() -> client.read(beginning, ReadLevel.LINEARIZABLE)).result();
  }

  @Test
  void pathsWithOnePrefix_stayTogether_afterASplit() {
    try (TestCluster cluster =
        TestCluster.builderPerSystem(
                system -> RaftApplication.of(CODECS, StateStore.get(system).recording(new Paths())))
            .settings("raft-actors.node.partitions = 1")
            .timeout(Faults.LONG)
            .start()) {
      var client = cluster.remote().client(CODECS);
      for (String tenant : TENANTS) {
        create(client, tenant + "/orders/1");
        create(client, tenant + "/users/ann");
      }

      ClusterPartitions partitions = cluster.node(NODE).cluster().partitions();
      PartitionChange split =
          cluster.await(partitions.split(new PartitionId(1)).thenCompose(partitions::whenDone));
      assertThat(split).isInstanceOf(PartitionChange.Done.class);

      assertThat(TENANTS.stream().map(tenant -> partitions.ownerOf(tenant).id()).distinct())
          .hasSize(2);
      for (String tenant : TENANTS) {
        assertThat(create(client, tenant + "/orders/2")).isEqualTo(partitions.ownerOf(tenant).id());
        assertThat(count(client, tenant + "/orders/")).isEqualTo(2);
        assertThat(count(client, tenant + "/")).isEqualTo(3);
      }
    }
  }
}
