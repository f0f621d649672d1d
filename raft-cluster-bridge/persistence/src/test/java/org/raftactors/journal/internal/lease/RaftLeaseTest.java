package org.raftactors.journal.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Wrong settings, and the bound of the state. */
class RaftLeaseTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          30000   | 999  | 5000 | heartbeat-interval is 999ms, but must be from 1s to 1h
          11999   | 3000 | 5000 | heartbeat-timeout is 11999ms, but must be from four heartbeat
          3600001 | 3000 | 5000 | heartbeat-timeout is 3600001ms
          30000   | 3000 | 0    | lease-operation-timeout is 0ms, but must be from 100ms to 1h
          """)
  void timeOutOfRange_isRefused(long timeout, long interval, long operation, String message) {
    assertThatThrownBy(
            () ->
                new LeaseTimes(
                    Duration.ofMillis(timeout),
                    Duration.ofMillis(interval),
                    Duration.ofMillis(operation)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void processThatIsNeitherNodeNorClient_getsNoLease() throws Exception {
    try (ActorSystem system = ActorSystem.create("plain")) {
      assertThatThrownBy(() -> leaseOf(system))
          .hasMessageContaining("raft-actors.node.node-id and raft-actors.remote.nodes are empty");
    }
  }

  @Test
  void clientWithoutRemoting_failsToAcquire_withTheWrongSetting() throws Exception {
    String settings =
        """
        raft-actors.remote.nodes = ["n1@127.0.0.1:2551"]
        raft-actors.lease.lease-operation-timeout = 100ms
        """;
    try (ActorSystem system = ActorSystem.create("local", ConfigFactory.parseString(settings))) {
      Lease lease = leaseOf(system);

      assertThatThrownBy(() -> lease.acquire().toCompletableFuture().get(1, TimeUnit.MINUTES))
          .cause()
          .isInstanceOf(LeaseException.class)
          .hasMessageContaining("pekko.actor.provider = local must be remote or cluster");
      assertThat(lease.checkLease()).isFalse();
    }
  }

  @Test
  void fullState_grantsNothing_untilLeasesExpire() {
    SimulatedCluster cluster = new SimulatedCluster();
    String owner = "x".repeat(1 << 20);
    for (int i = 0; i < 31; i++) {
      assertThat(cluster.apply(acquire("n" + i, owner), 0)).isInstanceOf(LeaseAnswer.Granted.class);
    }

    assertThat(cluster.apply(acquire("last", owner), 999)).isEqualTo(new LeaseAnswer.Full());
    assertThat(cluster.apply(acquire("last", owner), 1000)).isInstanceOf(LeaseAnswer.Granted.class);
  }

  private static LeaseCommand acquire(String name, String owner) {
    return new LeaseCommand.Acquire(name, owner, new UUID(1, 1), 1, 1000);
  }

  private static Lease leaseOf(ActorSystem system) {
    return LeaseProvider.get(system).getLease("printer", "raft-actors.lease", "me");
  }
}
