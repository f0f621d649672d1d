package org.raftactors.cluster.nodesim.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.process.World;

/** The model of TCP waits as long as Linux does. */
class SocketTest {

  private static final String ONE = "10.1.0.1";
  private static final String OTHER = "10.1.0.2";
  private static final Network.Fault CUT = Network.Fault.cut(Set.of(ONE), Set.of(OTHER));
  private static final Duration STEP = Duration.ofMillis(100);

  private final World world = new World(1);
  private final Network network = new Network(world, 1_000_000);
  private RemoteProcess peer;
  private Socket socket;

  @BeforeEach
  void start() {
    network.useTcp();
    var unused = start("a", ONE);
    peer = start("b", OTHER);
    Endpoint from = network.endpoints().get(0);
    var address = network.endpoints().get(1).address();
    socket = new Socket(from, Port.REMOTING, () -> network.at(address));
  }

  private RemoteProcess start(String name, String host) {
    var settings = Map.<String, Object>of("raft-actors.remote.nodes", List.of("n1@10.0.0.1:2551"));
    RemoteProcess started = new RemoteProcess(network, name, host, settings);
    assertThat(world.runUntil(started::isUp, Duration.ofSeconds(5))).isTrue();
    return started;
  }

  @AfterEach
  void stop() {
    world.close();
  }

  /** Sends ten packets a second, and returns the seconds until one of them is acknowledged. */
  private long secondsUntilItTransmits() {
    long begun = world.now();
    while (!socket.transmits()) {
      world.runFor(STEP);
    }
    return Duration.ofNanos(world.now() - begun).toSeconds();
  }

  private void cutFor(Duration time) {
    network.add(CUT);
    assertThat(socket.transmits()).isFalse();
    world.runFor(time);
    network.remove(CUT);
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "13, 12", "58, 44", "205, 119", "325, 119"})
  @Tag("long")
  void establishedSocket_waitsForItsNextRetransmission_afterACut(int cut, int wait) {
    assertThat(socket.transmits()).isTrue();

    cutFor(Duration.ofSeconds(cut));

    assertThat(secondsUntilItTransmits()).isEqualTo(wait);
    assertThat(socket.lostAt()).isNegative();
  }

  @Test
  void newSocket_waitsForItsNextAttempt_afterACut() {
    cutFor(Duration.ofMillis(1_050));

    assertThat(secondsUntilItTransmits()).isPositive();
  }

  @Test
  void forgottenSocket_isSilentForAQuarterOfAnHour() {
    assertThat(socket.transmits()).isTrue();

    network.forget(Set.of(OTHER), Set.of(ONE));

    assertThat(secondsUntilItTransmits()).isBetween(920L, 930L);
  }

  @Test
  void forgottenSocket_isReplaced_whenItIsAborted() {
    assertThat(socket.transmits()).isTrue();
    network.forget(Set.of(OTHER), Set.of(ONE));
    assertThat(socket.transmits()).isFalse();

    socket.abort();

    assertThat(socket.lostAt()).isEqualTo(world.now());
    assertThat(secondsUntilItTransmits()).isLessThanOrEqualTo(1);
  }

  @Test
  void socket_staysSilent_whenItsPeerIsBackFromAReboot() {
    assertThat(socket.transmits()).isTrue();
    peer.vanish();
    assertThat(socket.transmits()).isFalse();
    world.runFor(Duration.ofSeconds(30));

    var unused = start("c", OTHER);

    assertThat(secondsUntilItTransmits()).isGreaterThan(15);
  }

  @Test
  void socket_connectsAtOnce_whenItsPeerWasKilledAndStarted() {
    assertThat(socket.transmits()).isTrue();
    peer.process().kill();

    var unused = start("c", OTHER);

    assertThat(socket.transmits()).isTrue();
  }
}
