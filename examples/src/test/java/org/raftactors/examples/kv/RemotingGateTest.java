package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.Started;
import org.raftactors.examples.ThrowAwayCa;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Bad connections at the port of remoting of a node in this JVM, with and without TLS. */
@Tag("release")
@Tag("nodes")
class RemotingGateTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final long SEED = Long.getLong("fuzz.seed", 1);
  private static final int CASES = Integer.getInteger("fuzz.cases", 100);
  private static final String HOST = "127.0.0.1";
  private static final int MAX_NEW = 256;
  private static final String SETTINGS =
      """
      pekko.cluster.jmx.enabled = off
      pekko.jvm-exit-on-fatal-error = off
      pekko.coordinated-shutdown {
        run-by-actor-system-terminate = off
        reason-overrides."org.apache.pekko.actor.CoordinatedShutdown$ClusterDowningReason$".exit-jvm = off
      }
      pekko.remote.artery.advanced { shutdown-flush-timeout = 100ms, handshake-timeout = %s }
      """;

  @TempDir Path directory;
  private final List<Integer> ports = FreePorts.find(2);
  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    systems.forEach(ActorSystem::terminate);
    systems.forEach(system -> assertThat(system.getWhenTerminated()).succeedsWithin(CEILING));
  }

  private RaftNode node(int number, boolean secured, String timeout) throws Exception {
    String id = "n" + number;
    String seeds = "n1@%1$s:%2$d,n2@%1$s:%3$d".formatted(HOST, ports.get(0), ports.get(1));
    List<String> line = new ArrayList<>(List.of("--seeds", seeds, "--partitions", "1"));
    Collections.addAll(line, "--node-id", id, "--data-dir", file(id), "--http-port", "1");
    Collections.addAll(line, "--host", HOST, "--port", ports.get(number - 1).toString());
    if (secured) {
      Collections.addAll(line, "--tls-cert", file(id + ".crt"), "--tls-key", file(id + ".key"));
      Collections.addAll(line, "--tls-ca", file("ca.crt"));
    }
    var config =
        ConfigFactory.parseString(SETTINGS.formatted(timeout))
            .withFallback(NodeArguments.parse(line.toArray(String[]::new)).config());
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "kv", config);
    systems.add(system);
    return RaftNode.get(system);
  }

  private static CompletionStage<Started> start(RaftNode node) {
    return node.start(RaftApplication.of(KvCodecs.ALL, partition -> new KvStateMachine()));
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private void issueCertificates() throws Exception {
    ThrowAwayCa ca = new ThrowAwayCa(directory);
    ca.issue("n1");
    ca.issue("n2");
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(0));
    socket.setSoTimeout((int) CEILING.toMillis());
    return socket;
  }

  /** Fails by a time-out unless the node closes the connection. */
  private static void sendAndAwaitEnd(Socket socket, byte[] bytes, boolean thenEnd)
      throws IOException {
    try (socket) {
      socket.getOutputStream().write(bytes);
      if (thenEnd) {
        socket.shutdownOutput();
      }
      socket.getInputStream().readAllBytes();
    } catch (SocketException reset) {
      assertThat(socket.isClosed()).isTrue();
    }
  }

  /** Returns a greeting, a length and noise. */
  private static byte[] frame(int stream, int length, Random random) {
    byte[] bytes = new byte[60_000];
    random.nextBytes(bytes);
    return ByteBuffer.wrap(bytes)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(new byte[] {'A', 'K', 'K', 'A', (byte) stream})
        .putInt(length)
        .array();
  }

  private static byte[] firstBytes(Random random) {
    int length = random.nextBoolean() ? random.nextInt(300) - 8 : random.nextInt();
    byte[] bytes = frame(random.nextInt(5), length, random);
    switch (random.nextInt(4)) {
      case 0 -> random.nextBytes(bytes);
      case 1 -> ByteBuffer.wrap(bytes).put(new byte[] {22, 3, 3});
      case 2 -> Arrays.fill(bytes, 9, 9 + random.nextInt(20), (byte) 0);
      default -> bytes = Arrays.copyOf(bytes, random.nextInt(400));
    }
    return bytes;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void node_stillFormsItsCluster_afterDamagedAndSilentConnections(boolean secured)
      throws Exception {
    issueCertificates();
    CompletionStage<Started> first = start(node(1, secured, "1h"));
    Random random = new Random(SEED);
    for (int length : new int[] {Integer.MAX_VALUE, -4}) {
      sendAndAwaitEnd(connect(), frame(2, length, random), false);
    }
    for (int i = 0; i < CASES; i++) {
      sendAndAwaitEnd(connect(), firstBytes(random), true);
    }
    Socket oldest = connect();
    for (int i = 0; i < MAX_NEW + 50; i++) {
      sockets.add(connect());
    }
    sendAndAwaitEnd(oldest, new byte[0], false);

    assertThat(start(node(2, secured, "1h"))).succeedsWithin(CEILING);
    assertThat(first).succeedsWithin(CEILING);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void silentConnection_isClosed_afterTheHandshakeTimeout(boolean secured) throws Exception {
    issueCertificates();
    node(1, secured, "200ms");
    sendAndAwaitEnd(connect(), new byte[0], false);
  }
}
