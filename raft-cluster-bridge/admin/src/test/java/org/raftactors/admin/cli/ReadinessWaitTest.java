package org.raftactors.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands that wait, against a server that gives prepared answers in turn. */
class ReadinessWaitTest {

  private static final String READY = "200 {'ready':true,'problems':[],'leaders':{'n1':2}}";
  private static final String LEADERLESS =
      "503 {'ready':false,'problems':['p1 has no leader'],'leaders':{}}";

  private final List<String> requests = new CopyOnWriteArrayList<>();

  /** Runs a command for two nodes; returns its output and then its exit status. */
  private List<String> run(String command, String... answers) throws Exception {
    requests.clear();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String answer = answers[requests.size()].replace('\'', '"');
          requests.add(exchange.getRequestURI().toString());
          exchange.sendResponseHeaders(Integer.parseInt(answer.substring(0, 3)), 0);
          exchange.getResponseBody().write(answer.substring(4).getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    server.start();
    try {
      String node = "http://127.0.0.1:" + server.getAddress().getPort();
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
      out.print(
          new AdminTool("admin", "RAFT_NODES", node + "," + node)
              .run(List.of(command.split(" ", -1)), out, out));
      return bytes.toString(StandardCharsets.UTF_8).replace(node, "NODE").lines().toList();
    } finally {
      server.stop(0);
    }
  }

  @Test
  void ready_passesOverOldNodesAndWaits() throws Exception {
    assertThat(run("ready --without n2,n3 --wait 60", "404 no", LEADERLESS, READY))
        .startsWith("waiting: p1 has no leader")
        .endsWith("0");
    assertThat(requests).hasSize(3).containsOnly("/cluster/ready?without=n2,n3");
  }

  @Test
  void ready_fails_unlessANodeReportsMajorities() throws Exception {
    assertThat(run("ready", LEADERLESS)).containsExactly("admin: p1 has no leader", "1");
    assertThat(run("ready", "200 {}", "200 <html>"))
        .containsOnly("admin: NODE: its answer is no report", "1");
    assertThat(run("ready --wait 60", "401 {'message':'no token'}")).hasSize(2).endsWith("1");
    assertThat(run("ready --json", LEADERLESS).get(0)).startsWith("{\"ready\":false");
  }

  @Test
  @Tag("long")
  void drain_waits_untilOthersLeadAllPartitions() throws Exception {
    assertThat(run("drain n1 --wait 60", "200 {}", READY, LEADERLESS, READY.replace("n1", "n2")))
        .endsWith(
            "waiting: n1 still leads 2 partitions",
            "waiting: p1 has no leader",
            "n1 leads no partition",
            "0");
  }

  @Test
  void badArgument_isRefused_beforeAnyRequest() throws Exception {
    assertThat(run("drain n1 --wait soon")).endsWith("2");
    assertThat(requests).isEmpty();
    assertThat(run("ready --without ")).endsWith("2");
  }

  @Test
  void ready_claimsNoHealth_whenAStopOnlyMakesNothingWorse() throws Exception {
    String answer = "200 {'problems':[],'remaining':['p1 has no leader'],'leaders':{}}";
    assertThat(run("ready --without n2", answer))
        .containsExactly("nothing gets worse without n2, but p1 has no leader", "0");
  }
}
