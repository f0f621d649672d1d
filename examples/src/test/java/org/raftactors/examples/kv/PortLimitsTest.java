package org.raftactors.examples.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.kv.ServedStore.CEILING;
import static org.raftactors.examples.kv.ServedStore.exchange;
import static org.raftactors.examples.kv.ServedStore.request;

import com.typesafe.config.ConfigFactory;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Limits of an unfinished request, which hold before any token is checked. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PortLimitsTest {

  private static final Duration NEVER = Duration.ofHours(1);

  private final ServedStore served =
      new ServedStore(ConfigFactory.parseString("pekko.http.server.idle-timeout = 1h"));

  @AfterAll
  void stop() {
    served.close();
  }

  private int serve(Duration bodyTimeout) throws Exception {
    return served.serve(new FakeBackend(), new KvLimits(20, 1 << 20, NEVER, bodyTimeout, CEILING));
  }

  @Test
  void manyShortFields_areRefusedBeforeTheirEnd() throws Exception {
    int port = serve(NEVER);
    String head = "PUT /kv/a HTTP/1.1\r\nHost: x\r\n";
    String fields = "a:b\r\n".repeat(LimitedHeaders.MAX_FIELDS + 2);

    assertThat(exchange(port, head + fields)).startsWith("HTTP/1.1 431 ").contains("at most 100");
    assertThat(exchange(port, head + "Transfer-Encoding: chunked\r\n\r\n0\r\n" + fields))
        .startsWith("HTTP/1.1 431 ");
    assertThat(exchange(port, request("PUT /kv/a", "v", "a:b\r\n".repeat(96) + "a:b")))
        .startsWith("HTTP/1.1 200 ");
    assertThat(exchange(port, request("PUT /kv/a", "v", "a:" + "b".repeat(60_000))))
        .startsWith("HTTP/1.1 200 ");
  }

  @Test
  void unfinishedHead_isDisconnected() throws Exception {
    try (Socket socket = ServedStore.connect(serve(Duration.ofMillis(50)))) {
      socket.getOutputStream().write("GET /kv/a HTTP/1.1\r\nHost: x\r\n".getBytes(ISO_8859_1));
      assertThat(socket.getInputStream().read()).isNegative();
    }
  }

  @Test
  void largeBodyOfARead_isNotAwaited() throws Exception {
    String head = "GET /kv/a HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\n";

    assertThat(exchange(serve(NEVER), head))
        .startsWith("HTTP/1.1 404 ")
        .contains("Connection: close", "absent");
  }
}
