package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network;

/** A node falls silent while a client has more reads for it than fit its link. */
@Tag("long")
class SilentNodeTest {

  private static final String KEY = "k1";

  @Test
  void readsThatWaitForASilentNode_goToAnotherNodeAfterOneTimeout() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      RemoteProcess at =
          new RemoteProcess(
              cluster.site.network(),
              "client",
              "10.2.0.1",
              Map.of("raft-actors.remote.nodes", List.of(cluster.node(1).rosterEntry())));
      cluster.pass(2);
      assertThat(cluster.answer(cluster.clients.write(at, KEY))).isTrue();
      PartitionId id = cluster.node(1).process().node().partitionFor(KEY);
      String leader = cluster.leaders().get((int) id.value() - 1);
      Machine silent = cluster.node(Integer.parseInt(leader.substring(1)));
      cluster.site.network().add(Network.Fault.cut(Set.of(silent.name()), Set.of(at.host())));

      var reads = IntStream.range(0, 100).mapToObj(i -> read(at, Duration.ofMillis(1800))).toList();

      assertThat(
              reads.stream()
                  .map(cluster::answer)
                  .filter(ReadResult.Answered.class::isInstance)
                  .count())
          .isEqualTo(100);
    }
  }

  private static CompletableFuture<ReadResult<String>> read(Caller at, Duration within) {
    return CompletableFuture.supplyAsync(
            () -> at.client(KEY).read(KEY, KEY, ReadLevel.LINEARIZABLE, within), at.process())
        .thenCompose(stage -> stage);
  }
}
