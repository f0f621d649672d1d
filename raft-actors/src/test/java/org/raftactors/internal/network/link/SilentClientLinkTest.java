package org.raftactors.internal.network.link;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.codec.ClientFrame;
import org.raftactors.internal.support.codec.LinkAddress;

class SilentClientLinkTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final String HOST = "127.0.0.1";

  private final Deque<Socket> accepted = new ConcurrentLinkedDeque<>();

  /** After a usual close, the system would deliver the writes when the network works again. */
  @Test
  void silentLink_isResetSoThatItsUnsentWritesAreDiscarded() throws IOException {
    var settings =
        new LinkSettings(
            true, HOST, HOST, 0, 64 << 20, LinkSettings.LEAST_FRAME_LIMIT, Duration.ofSeconds(1));
    try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        TcpLinks links = new TcpLinks(HOST, settings, null, task -> new Thread(task).start())) {
      new Thread(new FutureTask<>(() -> answerOnlyFirstPings(server))).start();
      LinkAddress address = new LinkAddress(HOST, server.getLocalPort(), 1, 2);
      ReplicaLinks.Carrier carrier =
          await().atMost(CEILING).until(() -> links.carrier(address, "n2"), Objects::nonNull);

      carrier.send(new ClientFrame("n1", "path", "b", new byte[100_000]));
      await().atMost(CEILING).until(carrier::isBroken);

      accepted.getLast().setSoTimeout((int) CEILING.toMillis());
      assertThatThrownBy(() -> accepted.getLast().getInputStream().readAllBytes())
          .isInstanceOf(SocketException.class);
    } finally {
      for (Socket socket : accepted) {
        socket.close();
      }
    }
  }

  private boolean answerOnlyFirstPings(ServerSocket server) throws IOException {
    while (!server.isClosed()) {
      accepted.add(server.accept());
      accepted.getLast().getOutputStream().write(0);
    }
    return true;
  }
}
