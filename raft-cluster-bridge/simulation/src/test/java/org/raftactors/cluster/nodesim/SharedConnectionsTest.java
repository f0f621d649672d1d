package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.CountingCluster.in;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.nodesim.faults.Outage;
import org.raftactors.cluster.nodesim.judges.Healing;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.schedule.Guests;
import org.raftactors.cluster.nodesim.schedule.Shape;

/** A reset loses the application's messages, so guests and clients wait long before they reset. */
@Tag("long")
class SharedConnectionsTest {

  private static final Map<String, Object> OWNERS =
      Map.of(Network.TCP, true, "raft-actors.node.partitions", 1);
  private static final Map<String, Object> GUESTS =
      Guests.of(new Shape(3, 0, 1_000_000, OWNERS), false).settings();

  private static long resetsInAPause(CountingCluster cluster, int seconds) {
    Machine paused = cluster.first();
    paused.process().process().pause();
    cluster.pass(seconds);
    paused.process().process().resume();
    cluster.pass(2);
    return cluster.world.counters().getOrDefault("socket reset", 0L);
  }

  @ParameterizedTest
  @CsvSource({"3s, 19", "30s, 59"})
  void guests_resetNoConnection_whileAMemberPauses(String acceptablePause, int seconds) {
    Map<String, Object> settings = new HashMap<>(GUESTS);
    settings.put("pekko.cluster.failure-detector.acceptable-heartbeat-pause", acceptablePause);
    try (CountingCluster cluster = new CountingCluster(3, settings)) {
      assertThat(resetsInAPause(cluster, seconds)).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void incomingSockets_getKeepalive_ifTheNodeOwnsItsActorSystem(boolean owns) {
    try (CountingCluster cluster = new CountingCluster(1, owns ? OWNERS : GUESTS)) {
      cluster.pass(35);

      assertThat(cluster.world.counters().containsKey("incoming sockets get keepalive"))
          .isEqualTo(owns);
    }
  }

  @Test
  void nodesThatOwnTheirActorSystems_resetEarly() {
    try (CountingCluster cluster = new CountingCluster(3, OWNERS)) {
      assertThat(resetsInAPause(cluster, 5)).isPositive();
    }
  }

  @Test
  void client_resetsNothingInAPauseButHeals_afterAFirewallHasForgottenIt() {
    try (CountingCluster cluster = new CountingCluster(1, OWNERS)) {
      RemoteProcess at = cluster.remote();
      cluster.pass(5);
      assertThat(resetsInAPause(cluster, 19)).isZero();

      cluster.site.network().forget(Set.of(at.host()), Set.of(cluster.first().name()));
      cluster.world.runFor(Network.SHARED_HEALS_WITHIN);

      assertThat(cluster.await(in(at, () -> at.client("k").propose("k", "k a")), 1))
          .isInstanceOf(ProposalResult.Committed.class);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {13, 100})
  void client_healsSoonAfterItsOwnPause_whenAFirewallHasForgottenItBefore(int seconds) {
    try (CountingCluster cluster = new CountingCluster(1, OWNERS)) {
      RemoteProcess at = cluster.remote();
      cluster.pass(5);
      cluster.site.network().forget(Set.of(at.host()), Set.of(cluster.first().name()));
      cluster.pass(3);

      at.process().pause();
      cluster.pass(seconds);
      at.process().resume();
      cluster.world.runFor(Network.HEALS_WITHIN);

      assertThat(cluster.await(in(at, () -> at.client("k").propose("k", "k a")), 1))
          .isInstanceOf(ProposalResult.Committed.class);
    }
  }

  /** The client has found the node silent before its pause, and the node answers 4 s after it. */
  @Test
  void client_resetsNothing_whenTheNodeAnswersSoonAfterAPauseOfBoth() {
    try (CountingCluster cluster = new CountingCluster(1, OWNERS)) {
      RemoteProcess at = cluster.remote();
      cluster.pass(5);
      cluster.first().process().process().pause();
      cluster.pass(3);

      at.process().pause();
      cluster.pass(100);
      at.process().resume();

      assertThat(resetsInAPause(cluster, 4)).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource({"ALL_FORGOTTEN, 0", "TOTAL_CUT, 14"})
  void guests_heal_afterAnOutage(Outage outage, int seconds) {
    try (SteeredCluster cluster = new SteeredCluster(3, GUESTS).start()) {
      new Healing(cluster.site)
          .demandAfter(
              outage, Duration.ofSeconds(seconds), cluster.clients, cluster.world.random("outage"));
      cluster.pass(1);

      assertThat(cluster.world.counters()).containsKey("healing: judged after " + outage);
    }
  }
}
