package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.CountingCluster.in;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network;

/** A client that writes far more than the line to a node carries. */
@Tag("long")
class SlowLinesTest {
  private static final int COMMAND_BYTES = 50_000;
  private static final int BYTES_PER_SECOND = 400_000;
  private static final String PADDING = " " + "-".repeat(COMMAND_BYTES);

  private final List<CompletableFuture<ProposalResult<String>>> writes = new ArrayList<>();

  private CompletableFuture<ProposalResult<String>> write(
      RemoteProcess at, boolean withId, Duration within) {
    String key = "k" + writes.size();
    writes.add(
        in(
            at,
            () ->
                withId
                    ? at.client(key).proposeOnce(key, key + PADDING, RequestId.of(key, ""), within)
                    : at.client(key).propose(key, key + PADDING, within)));
    return writes.get(writes.size() - 1);
  }

  private long count(Class<?> outcome) {
    return writes.stream().filter(each -> outcome.isInstance(each.getNow(null))).count();
  }

  /** Each partition alone would stay within the line. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void overload_keepsTheLineBusyWithWritesThatSucceed(boolean withIds) {
    try (CountingCluster cluster =
        new CountingCluster(1, Map.of("raft-actors.node.partitions", 8))) {
      RemoteProcess at = cluster.remote();
      cluster.pass(2);
      Network.Line line = cluster.site.network().limit(cluster.first().name(), BYTES_PER_SECOND);

      for (int second = 0; second < 20; second++) {
        for (int i = 0; i < 4 * BYTES_PER_SECOND / COMMAND_BYTES; i++) {
          var unused = write(at, withIds, Duration.ofSeconds(5));
        }
        cluster.pass(1);
        assertThat(line.carried()).isLessThan((second + 3L) * BYTES_PER_SECOND);
      }
      cluster.pass(6);

      assertThat(writes).allMatch(CompletableFuture::isDone);
      assertThat(count(ProposalResult.Committed.class))
          .isGreaterThan(16L * BYTES_PER_SECOND / COMMAND_BYTES);
      assertThat(count(ProposalResult.Unknown.class)).isLessThan(10);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesThatWaitForAFullLine_followTheNextLeader(boolean withIds) {
    try (CountingCluster cluster =
        new CountingCluster(3, Map.of("raft-actors.node.partitions", 6))) {
      RemoteProcess at = cluster.remote();
      cluster.pass(2);
      Machine victim = cluster.first();
      cluster.site.network().limit(victim.name(), BYTES_PER_SECOND);
      for (int i = 0; i < 200; i++) {
        var unused = write(at, withIds, Duration.ofSeconds(30));
      }
      cluster.pass(1);

      victim.kill();
      cluster.pass(15);

      assertThat(writes).allMatch(CompletableFuture::isDone);
      assertThat(count(ProposalResult.Committed.class)).isGreaterThan(withIds ? 199 : 180);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pauseOfTheNode_rejectsNoWriteThatHasTimeLeft(boolean withIds) {
    try (CountingCluster cluster =
        new CountingCluster(1, Map.of("raft-actors.node.partitions", 4))) {
      RemoteProcess at = cluster.remote();
      cluster.pass(2);
      for (int tick = 0; tick < 40; tick++) {
        if (tick == 10) {
          cluster.first().process().process().pause();
        } else if (tick == 25) {
          cluster.first().process().process().resume();
        }
        for (int i = 0; i < 4; i++) {
          var unused = write(at, withIds, Duration.ofSeconds(2));
        }
        cluster.world.runFor(Duration.ofMillis(100));
      }
      cluster.pass(3);

      assertThat(count(ProposalResult.Committed.class)).isEqualTo(writes.size());
    }
  }
}
