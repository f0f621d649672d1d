package org.raftactors.examples.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.admin.internal.commandline.ClientCredentials;
import org.raftactors.examples.ThrowAwayCa;

/**
 * Whatever a connection to the HTTP port begins with, the server ends that connection and serves
 * the next client. Use {@code -Dfuzz.seed=N -Dfuzz.cases=N} for other and more inputs.
 */
@Tag("long")
class FuzzedFirstBytesTest {

  private static final long SEED = Long.getLong("fuzz.seed", 20261226);
  private static final int CASES = Integer.getInteger("fuzz.cases", 200);

  /** Lengths around the limits of TLS records, and of the buffers that libraries have for them. */
  private static final List<Integer> LENGTHS =
      List.of(0, 1, 5, 16_384, 16_385, 16_641, 18_433, 18_714, 20_000, 33_000, 65_535);

  private static final List<String> TEXTS =
      List.of(
          "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
          "PROXY TCP4 127.0.0.1 127.0.0.1 1 2\r\n",
          "SSH-2.0-client\r\n",
          "\r\n".repeat(40_000),
          "GET / HTTP/1.1\r\n" + "a:b\r\n".repeat(21_000),
          "GET / HTTP/1.1\r\na:b\r\n" + " c\r\n".repeat(21_000),
          ServedStore.request("PUT /kv/a", "v".repeat(100_000)));

  private final SplittableRandom random = new SplittableRandom(SEED);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anyFirstBytes_endOnlyTheirOwnConnection(boolean hasTls, @TempDir Path directory)
      throws Exception {
    new ThrowAwayCa(directory).issue("n1");
    SSLContext client =
        new ClientCredentials(Map.of("RAFT_CA", directory.resolve("ca.crt").toString()))
            .client()
            .build()
            .sslContext();
    Map<String, Object> settings =
        Map.of(
            "kv.https.enabled", hasTls,
            "kv.https.certificate", directory.resolve("n1.crt").toString(),
            "kv.https.key", directory.resolve("n1.key").toString());
    byte[] hello = clientHello(client);
    try (ServedStore served = new ServedStore(ConfigFactory.parseMap(settings))) {
      int port = served.serve(new FakeBackend(), FakeBackend.limits());
      for (int i = 1; i <= CASES; i++) {
        String what = "seed " + SEED + ", case " + i;
        try (Socket plain = ServedStore.connect(port)) {
          boolean isInsideTls = hasTls && random.nextInt(8) == 0;
          sendAndAwaitEnd(isInsideTls ? secured(client, plain) : plain, firstBytes(hello));
        } catch (IOException e) {
          throw new AssertionError("the connection has not ended: " + what, e);
        }
        if (i % 20 == 0 || i == CASES) {
          try (Socket plain = ServedStore.connect(port)) {
            assertServes(hasTls ? secured(client, plain) : plain, what);
          }
        }
      }
    }
  }

  private byte[] firstBytes(byte[] hello) {
    return switch (random.nextInt(5)) {
      case 0 -> noise(1 + random.nextInt(1 << random.nextInt(17)));
      case 1 -> tlsRecord();
      case 2 -> damaged(hello);
      case 3 -> {
        byte[] next = tlsRecord();
        yield ByteBuffer.allocate(hello.length + next.length).put(hello).put(next).array();
      }
      default -> {
        byte[] text = TEXTS.get(random.nextInt(TEXTS.size())).getBytes(ISO_8859_1);
        yield random.nextBoolean() ? text : damaged(text);
      }
    };
  }

  private byte[] noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Returns a record with a plausible header, and all, half or more of the announced content. */
  private byte[] tlsRecord() {
    int announced = LENGTHS.get(random.nextInt(LENGTHS.size()));
    int sent = announced * (1 + random.nextInt(3)) / 2;
    return ByteBuffer.allocate(5 + sent)
        .put((byte) (20 + random.nextInt(5)))
        .put((byte) 3)
        .put((byte) random.nextInt(5))
        .putShort((short) announced)
        .put(random.nextBoolean() ? noise(sent) : new byte[sent])
        .array();
  }

  private byte[] damaged(byte[] whole) {
    byte[] bytes = whole.clone();
    for (int changes = random.nextInt(4); changes >= 0; changes--) {
      bytes[random.nextInt(Math.min(bytes.length, 200))] = (byte) random.nextInt(256);
    }
    return random.nextBoolean() ? bytes : Arrays.copyOf(bytes, random.nextInt(bytes.length));
  }

  private static byte[] clientHello(SSLContext client) throws IOException {
    SSLEngine engine = client.createSSLEngine();
    engine.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    return Arrays.copyOf(hello.array(), hello.position());
  }

  private static Socket secured(SSLContext client, Socket plain) throws IOException {
    return client.getSocketFactory().createSocket(plain, "127.0.0.1", plain.getPort(), true);
  }

  /** Returns when the server has closed or reset the connection; throws after a time-out. */
  private static void sendAndAwaitEnd(Socket socket, byte[] bytes) throws IOException {
    try {
      socket.getOutputStream().write(bytes);
      socket.shutdownOutput();
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (SocketException reset) {
      // The server may close before it has read everything.
    }
  }

  private static void assertServes(Socket socket, String after) throws IOException {
    socket.getOutputStream().write(ServedStore.request("PUT /kv/well", "1").getBytes(ISO_8859_1));
    assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1))
        .as("a good request after %s", after)
        .startsWith("HTTP/1.1 200 ");
  }
}
