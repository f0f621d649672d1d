package org.raftactors.cluster.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.state.Connections.Signal;

class ConnectionsTest {

  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");

  private final Set<NodeId> silent = new HashSet<>();
  private final Set<NodeId> stopping = new HashSet<>();
  private long millis;
  private long count;
  private boolean isPeerCold;
  private final Connections connections =
      new Connections(
          N1,
          node -> !silent.contains(node),
          stopping::contains,
          Duration.ofMillis(1_500),
          () -> millis * 1_000_000);

  private void hello(NodeId from, long roundTrip, String... connected) {
    Optional<Long> echo = Optional.of(millis - roundTrip);
    connections.heard(
        from,
        Optional.of(
            new Signal(count, 0, echo, true, List.of(connected), Optional.empty(), isPeerCold)));
  }

  private void hellosOfN2(int hellos, long roundTrip, long apart) {
    for (int i = 0; i < hellos; i++) {
      millis += apart;
      count++;
      hello(N2, roundTrip, "n1");
      connections.tick(List.of(N2, N3));
    }
  }

  @Test
  void connection_isPoorFromFourLateSamplesUntilSixAreGood() {
    connections.warmedUp();
    hellosOfN2(3, 600, 1_500);
    assertThat(connections.own()).containsExactly("n2");
    hellosOfN2(1, 600, 1_500);
    assertThat(connections.own()).isEmpty();
    assertThat(connections.signalFor(N2, Optional.empty()).hearsWell()).isFalse();
    hellosOfN2(5, 1, 1_500);
    assertThat(connections.own()).isEmpty();
    hellosOfN2(1, 1, 1_500);
    assertThat(connections.own()).containsExactly("n2");
  }

  @Test
  void lateHellos_countOnce_whenTheyHaveWaitedForOnePause() {
    connections.warmedUp();
    hellosOfN2(10, 5_000, 1);

    assertThat(connections.own()).containsExactly("n2");
  }

  @Test
  void lateHellos_doNotCount_whileTheirSenderIsCold() {
    connections.warmedUp();
    isPeerCold = true;
    hellosOfN2(30, 600, 1_500);
    assertThat(connections.lastingTroubles()).isEmpty();

    isPeerCold = false;
    hellosOfN2(30, 600, 1_500);
    assertThat(connections.lastingTroubles()).containsExactly("n2");
  }

  @Test
  void coldNode_blamesTheNetwork_whenItNeverCatchesUp() {
    hellosOfN2(100, 600, 500);
    assertThat(connections.own()).containsExactly("n2");
    assertThat(connections.signalFor(N2, Optional.empty()).cold()).isTrue();

    hellosOfN2(30, 600, 500);
    assertThat(connections.own()).isEmpty();
    assertThat(connections.signalFor(N2, Optional.empty()).cold()).isFalse();
  }

  @Test
  void lateTicks_brieflyMakeANodeCold_whileItIsYoung() {
    connections.warmedUp();
    hellosOfN2(30, 600, 1_600);
    assertThat(connections.own()).containsExactly("n2");

    hellosOfN2(10, 1, 1_500);
    assertThat(connections.isCold()).isFalse();

    hellosOfN2(90, 600, 1_600);
    assertThat(connections.own()).isEmpty();
  }

  @Test
  void silentNode_isNoTrouble_unlessAnotherNodeReachesIt() {
    silent.add(N3);
    hellosOfN2(20, 1, 500);
    assertThat(connections.lastingTroubles()).isEmpty();
    assertThat(connections.relays()).isEmpty();

    hello(N2, 1, "n1", "n3");
    connections.tick(List.of(N2, N3));
    assertThat(connections.relays()).isEqualTo(Map.of("n3", "n2"));
    assertThat(connections.isOutdone()).isFalse();

    for (int i = 0; i < 13; i++) {
      connections.tick(List.of(N2, N3));
    }
    assertThat(connections.lastingTroubles()).containsExactly("n3");
    assertThat(connections.isOutdone()).isTrue();
  }

  @Test
  void stoppingNode_isARelayOnlyAroundACut() {
    connections.warmedUp();
    hello(N3, 1, "n1", "n2");
    hellosOfN2(4, 600, 1_500);
    assertThat(connections.relays()).isEqualTo(Map.of("n2", "n3"));

    stopping.add(N3);
    connections.tick(List.of(N2, N3));
    assertThat(connections.relays()).isEmpty();

    silent.add(N2);
    connections.tick(List.of(N2, N3));
    assertThat(connections.relays()).isEqualTo(Map.of("n2", "n3"));

    NodeId fourth = new NodeId("n4");
    hello(fourth, 1, "n1", "n2");
    connections.tick(List.of(N2, N3, fourth));
    assertThat(connections.relays()).isEqualTo(Map.of("n2", "n4"));
  }

  @Test
  void nodeOfAnEarlierRelease_isConnectedButNoRelay() {
    silent.add(N3);
    connections.heard(N2, Optional.empty());
    connections.tick(List.of(N2, N3));

    assertThat(connections.areConnected(N1, N2)).isTrue();
    assertThat(connections.isDeaf(N2)).isFalse();
    assertThat(connections.count(N2)).isNegative();
    assertThat(connections.relays()).isEmpty();
  }
}
