package org.raftactors.examples.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.HOST;
import static org.raftactors.examples.process.ProcessCluster.awaiting;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.examples.ThrowAwayCa;
import org.raftactors.testkit.internal.ports.FreePorts;

/** A node with a small heap keeps serving while useless connections crowd all its ports at once. */
@Tag("release")
@Tag("processes")
class CrowdedPortsIT {

  private static final String HEAP = "-Xmx80m";
  private static final int LONGEST_FRAME = 8 << 20;
  private static final int RETRY_MILLIS = 50;
  private static final byte[] NOTHING = {};

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  private final List<Integer> ports = FreePorts.find(3);
  private final int remoting = ports.get(0);
  private final int links = ports.get(1);
  private final int http = ports.get(2);
  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @Test
  void plainNode_serves_whileUnfinishedMessagesCrowdItsPorts() throws Exception {
    NodeProcess node = start();

    crowd(http, 250, head("a:" + "b".repeat(60_000)));
    crowd(http, 50, head("a:b\r\n".repeat(21_000)));
    crowd(links, 300, NOTHING);
    crowd(remoting, 500, frame(1, 1));
    crowd(remoting, 200, NOTHING);
    crowd(remoting, 16, frame(LONGEST_FRAME, LONGEST_FRAME - 1));

    assertServes(node);
  }

  @Test
  void nodeWithTls_serves_whileUnfinishedHandshakesCrowdItsPorts() throws Exception {
    new ThrowAwayCa(Files.createDirectories(cluster.file("tls"))).issue("n1");
    NodeProcess node =
        start(
            "--tls-cert=" + cluster.file("tls/n1.crt"),
            "--tls-key=" + cluster.file("tls/n1.key"),
            "--tls-ca=" + cluster.file("tls/ca.crt"),
            "--https=off");
    byte[] unfinishedRecord =
        ByteBuffer.allocate(16_000).put(new byte[] {22, 3, 3}).putShort((short) 16_384).array();

    crowd(http, 250, head("a:" + "b".repeat(60_000)));
    crowd(remoting, 700, unfinishedRecord);
    crowd(links, 700, unfinishedRecord);

    assertServes(node);
  }

  private NodeProcess start(String... more) throws IOException {
    List<String> line = new ArrayList<>(List.of("--node-id", "n1", "--partitions", "1"));
    Collections.addAll(line, "--host", HOST, "--seeds", "n1@" + HOST + ":" + remoting);
    Collections.addAll(line, "--port", "" + remoting, "--link-port", "" + links);
    Collections.addAll(line, "--http-port", "" + http, "--data-dir", cluster.dataDir(1).toString());
    for (String option : more) {
      Collections.addAll(line, option.split("=", 2));
    }
    NodeProcess node = cluster.process("n1", HOST, http, line, "n1");
    node.javaOptions(HEAP, "-Dkv.body-timeout=1m", "-Draft-actors.node.founding-delay=0s");
    node.start();
    cluster.awaitReady(node);
    return node;
  }

  /** Opens connections that send the same bytes, and then stay open and silent. */
  private void crowd(int port, int connections, byte[] bytes) throws IOException {
    for (int i = 0; i < connections; i++) {
      Socket socket = connect(port);
      try {
        socket.getOutputStream().write(bytes);
      } catch (SocketException closedByTheNode) {
        socket.close();
      }
    }
  }

  /** Retries sooner than TCP, which waits a second when the node's backlog is full. */
  private Socket connect(int port) throws IOException {
    long deadline = System.nanoTime() + ProcessCluster.CEILING.toNanos();
    while (true) {
      Socket socket = new Socket();
      sockets.add(socket);
      try {
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), RETRY_MILLIS);
        return socket;
      } catch (SocketTimeoutException backlogIsFull) {
        socket.close();
        assertThat(deadline - System.nanoTime()).as("port %d accepts", port).isPositive();
      }
    }
  }

  private static byte[] head(String headers) {
    return ("PUT /kv/a HTTP/1.1\r\n" + headers).getBytes(ISO_8859_1);
  }

  /** Returns the greeting of remoting, and the first bytes of a frame. */
  private static byte[] frame(int length, int sent) {
    return ByteBuffer.allocate(9 + sent)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(new byte[] {'A', 'K', 'K', 'A', 2})
        .putInt(length)
        .array();
  }

  private void assertServes(NodeProcess node) throws IOException {
    awaiting("a write is taken")
        .until(() -> !node.isAlive() || cluster.client.put(node, "key", "value").status() == 200);
    assertThat(cluster.read(node, "key").body()).isEqualTo("value");
    assertThat(node.output()).doesNotContain("OutOfMemoryError");
  }
}
