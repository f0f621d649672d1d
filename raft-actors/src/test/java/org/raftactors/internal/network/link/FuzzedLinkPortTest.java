package org.raftactors.internal.network.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.support.codec.PeerFrames;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.security.FirstBytes;
import org.raftactors.internal.support.security.NodeTls;
import org.raftactors.internal.support.security.TestCa;

@Tag("long")
class FuzzedLinkPortTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final long SEED = Long.getLong("fuzz.seed", 1);
  private static final int CASES = Integer.getInteger("fuzz.cases", 150);
  private static final InetAddress LOCAL = InetAddress.getLoopbackAddress();
  private static final ReplicaId RECEIVER = new ReplicaId(2);
  private static final PeerMessage MESSAGE =
      new PeerMessage(
          99,
          new ReplicaId(1),
          RECEIVER,
          new AppendRequest(7, new LogPosition(1, 6), List.of(), 0));

  private final List<AutoCloseable> resources = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : resources) {
      each.close();
    }
  }

  private TcpLinks links(@Nullable NodeTls tls) throws IOException {
    String host = LOCAL.getHostAddress();
    LinkSettings settings =
        new LinkSettings(true, host, host, 0, 1 << 20, LinkSettings.LEAST_FRAME_LIMIT, CEILING);
    TcpLinks made = new TcpLinks(host, settings, tls, task -> new Thread(task).start());
    resources.add(made);
    return made;
  }

  private static byte[] validBeginning(TcpLinks to, @Nullable NodeTls tls) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(1 << 15);
    if (tls == null) {
      bytes.put(LinkGreeting.to(to.address())).put(PeerFrames.encode(MESSAGE));
    } else {
      tls.connecting("link", "there", 1).wrap(ByteBuffer.allocate(0), bytes);
    }
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  /** Fails by a time-out unless the other side closes the connection. */
  private static void sendAndAwaitEnd(int port, byte[] bytes) throws IOException {
    try (Socket socket = new Socket(LOCAL, port)) {
      socket.setSoTimeout((int) CEILING.toMillis());
      try {
        socket.getOutputStream().write(bytes);
        socket.shutdownOutput();
        socket.getInputStream().readAllBytes();
      } catch (SocketException reset) {
        assertThat(bytes).as("only unread input causes a reset").isNotEmpty();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void port_stillServes_afterDamagedAndSilentConnections(boolean secured, @TempDir Path directory)
      throws Exception {
    TestCa ca = new TestCa();
    NodeTls sender = secured ? ca.node(directory, "n1").tls() : null;
    TcpLinks to = links(secured ? ca.node(directory, "n2").tls() : null);
    byte[] valid = validBeginning(to, sender);
    Random random = new Random(SEED);
    for (int i = 0; i < CASES; i++) {
      sendAndAwaitEnd(to.address().port(), FirstBytes.damaged(valid, random));
    }
    for (int i = 0; i < LinkLoop.MAX_GUESTS + 10; i++) {
      resources.add(new Socket(LOCAL, to.address().port()));
    }

    TestInbox<RaftPartition.Command> inbox = TestInbox.create();
    to.attach(MESSAGE.group(), RECEIVER, inbox.getRef());
    ReplicaLinks.Link link = links(sender).to(to.address());
    await().atMost(CEILING).until(() -> link.send(MESSAGE) && inbox.hasMessages());
    assertThat(inbox.receiveMessage()).isEqualTo(MESSAGE);
  }
}
