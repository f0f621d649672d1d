package org.raftactors.examples.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.admin.cli.AdminTool;

/** The operators' command line still understands every form that the last release has accepted. */
class ReleasedAdminLinesTest {

  private static final int BAD_COMMAND_LINE = 2;

  @TempDir Path directory;

  @Test
  void releasedLines_areNoBadCommandLines() throws Exception {
    HttpServer refusing =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    refusing.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(403, -1);
          }
        });
    refusing.start();
    try {
      String node = "http://127.0.0.1:" + refusing.getAddress().getPort();
      for (String line : Released.ofLastRelease("admin-lines")) {
        List<String> arguments =
            Stream.of(line.split(" ", -1))
                .map(word -> word.replace("NODE", node).replace("DIR", directory.toString()))
                .toList();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        assertThat(new AdminTool("admin", "NODES", node).run(arguments, out, out))
            .as(() -> line + ": " + bytes.toString(UTF_8))
            .isNotEqualTo(BAD_COMMAND_LINE);
      }
    } finally {
      refusing.stop(0);
    }
  }
}
