package org.raftactors.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.http.Sockets.head;
import static org.raftactors.http.Sockets.post;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.WebReply;

/** A server in a process with a heap of 256 MiB, of which a node would need half. */
@Tag("long")
class SmallHeapServerTest {

  private record Crowd(String name, int callers, String text) {}

  private static final String BEGUN = "GET /a HTTP/1.1\r\n";
  private static final List<Crowd> CROWDS =
      List.of(
          new Crowd("idle", 3_000, ""),
          new Crowd("many headers", 3_000, BEGUN + "a:b\r\n".repeat(3_000)),
          new Crowd("long headers", 3_000, BEGUN + ("a:" + "b".repeat(160) + "\r\n").repeat(99)),
          new Crowd("unfinished header", 3_000, BEGUN + "a:" + "b".repeat(16_000)),
          new Crowd("unfinished body", 400, post("/a", 1 << 20).substring(0, 1_000_000)),
          new Crowd("huge body", 100, post("/a", 2 << 20)),
          new Crowd("body that waits", 400, post("/never", 1_000_000)),
          new Crowd("pipelining", 300, head("GET /never") + "A / HTTP/1.1\r\n\r\n".repeat(3_000)),
          new Crowd("not reading", 100, head("GET /large").repeat(9)));

  @Test
  void newCaller_isServed_whileBadCallersHoldConnections(@TempDir Path folder) throws IOException {
    Path log = folder.resolve("server.log");
    Process server =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-Dlogback.configurationFile=" + Files.writeString(folder.resolve("l.xml"), LOGS),
                "-cp",
                System.getProperty("java.class.path"),
                Server.class.getName())
            .redirectError(log.toFile())
            .start();
    try {
      int port = Integer.parseInt(server.inputReader(UTF_8).readLine());
      for (Crowd crowd : CROWDS) {
        try (var callers = new Sockets(port)) {
          for (int i = 0; i < crowd.callers(); i++) {
            callers.send(crowd.text());
          }
          assertThat(callers.ask("GET /new")).as(crowd.name()).startsWith("HTTP/1.1 200");
        }
      }
      assertThat(Files.readString(log)).doesNotContain("WARN", "ERROR");
    } finally {
      server.destroyForcibly();
    }
  }

  private static final String LOGS =
      """
      <configuration>
        <appender name="all" class="ch.qos.logback.core.ConsoleAppender">
          <target>System.err</target>
          <encoder><pattern>%level %logger %msg%n</pattern></encoder>
        </appender>
        <root level="WARN"><appender-ref ref="all"/></root>
      </configuration>
      """;

  static final class Server {
    private Server() {}

    public static void main(String[] args) throws IOException {
      var ofTheNode = new byte[128][1 << 20];
      var large = WebReply.of(200, "x".repeat(6 << 20));
      var routes =
          new WebRoutes()
              .on("GET /new", call -> completedFuture(WebReply.of(200, ofTheNode.length)))
              .on("GET /large", call -> completedFuture(large))
              .otherwise(call -> new CompletableFuture<>());
      int port = WebServer.open("127.0.0.1", 0, routes).port();
      new FileOutputStream(FileDescriptor.out)
          .write((port + "\n").getBytes(StandardCharsets.US_ASCII));
      System.in.readAllBytes(); // The process ends with that of the test.
      System.exit(0);
    }
  }
}
