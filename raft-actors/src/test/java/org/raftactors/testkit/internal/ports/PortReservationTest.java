package org.raftactors.testkit.internal.ports;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

/** Other JVMs may reserve ports meanwhile, so each test looks only at ports that it holds. */
class PortReservationTest {

  @Test
  void portsOfABlock_canBeBoundButNotReservedAgain() throws IOException {
    int first = FreePorts.findBlock(3);

    assertThatThrownBy(() -> new PortReservation(first, first + 2).reserve(1))
        .hasMessage("no port from %d to %d is free on 127.0.0.1", first, first + 2);
    for (int port = first; port < first + 3; port++) {
      listenOn(port).close();
    }
  }

  @Test
  void portOfAServer_isNotReserved() throws IOException {
    try (ServerSocket server = listenOn(0)) {
      int port = server.getLocalPort();

      assertThatThrownBy(() -> new PortReservation(port, port).reserve(1))
          .hasCauseInstanceOf(BindException.class);
    }
  }

  @Test
  void block_neverLeavesTheRange() {
    int port = FreePorts.one();

    assertThatThrownBy(() -> new PortReservation(port, port).reserve(2))
        .hasMessageStartingWith("no block of 2 ports")
        .hasNoCause();
  }

  private static ServerSocket listenOn(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
