package org.raftactors.admin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Unusual command lines mean what their users intend, or are refused. A ~ is a carriage return. */
class SpellingsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --json --watch --nodes NODE split p1 | 0 | /cluster/split?partition=1
          split --json 1 --json                | 0 | /cluster/split?partition=1
          split 1~ --json~                     | 0 | /cluster/split?partition=1
          split --key a~                       | 0 | /cluster/split?key=a
          split --key --json                   | 0 | /cluster/split?key=--json
          split --key --                       | 0 | /cluster/split?key=--
          split --key -a=b                     | 0 | /cluster/split?key=-a%3Db
          split --key @pom.xml                 | 0 | /cluster/split?key=%40pom.xml
          split --key "${user.dir}"            | 0 | /cluster/split?key=%22%24%7Buser.dir%7D%22
          create -- -a --replication-factor 3  | 0 | /cluster/create?name=-a&factor=3
          create -- --json                     | 0 | /cluster/create?name=--json
          create _NULL_                        | 0 | /cluster/create?name=_NULL_
          split --key _NULL_                   | 0 | /cluster/split?key=_NULL_
          get a --data-dir a                   | 2 |
          create status                        | 0 | /cluster/create?name=status
          merge -- 1 p2                        | 0 | /cluster/merge?partition=1&with=2
          move --to n2 1 --from n1             | 0 | /cluster/move?partition=1&from=n1&to=n2
          stay n2                              | 0 | /cluster/stay?node=n2
          remove a --yes --help                | 0 |
          split --key --help                   | 0 |
          verify -no-such-file                 | 1 |
          create -5                            | 2 |
          create a --                          | 2 |
          remove a --yes=false                 | 2 |
          remove a --ye                        | 2 |
          split --key a --key a                | 2 |
          --force split 1                      | 2 |
          archive --to - --keep 1              | 2 |
          archive --to s3://a                  | 2 |
          recover                              | 2 |
          recover undo                         | 2 |
          recover plan --from a                | 2 |
          inspect a --payloads                 | 2 |
          standby                              | 2 |
          --nodes=NODE split --key=-a=b        | 0 | /cluster/split?key=-a%3Db
          split --key=                         | 0 | /cluster/split?key=
          """)
  void line_hasItsMeaning(String line, int status, String request) throws Exception {
    List<String> requests = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("{}".getBytes(UTF_8));
          }
        });
    server.start();
    try {
      String node = "http://127.0.0.1:" + server.getAddress().getPort();
      List<String> words = List.of(line.replace("NODE", node).replace('~', '\r').split(" "));
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      PrintStream out = new PrintStream(bytes, true, UTF_8);
      assertThat(new AdminTool("admin", "NODES", node).run(words, out, out))
          .as(() -> line + ": " + bytes.toString(UTF_8))
          .isEqualTo(status);
      assertThat(requests).as(line).isEqualTo(request == null ? List.of() : List.of(request));
    } finally {
      server.stop(0);
    }
  }
}
