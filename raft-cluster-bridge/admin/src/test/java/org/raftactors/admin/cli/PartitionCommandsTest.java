package org.raftactors.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands about partitions, against nodes that give the answers of a script. */
class PartitionCommandsTest {

  private static final String HANGS_UP = "";
  private static final String BEGUN =
      "202 {'plan':{'id':7,'stage':'copying','partition':2,'text':'merge p2 into p1'}}";
  private static final String GIVEN_UP = "409 {'error':'given-up','message':'plan 7 was given up'}";
  private static final String DONE = "200 {'outcome':'done','partition':1}";

  private final List<HttpServer> nodes = new ArrayList<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(node -> node.stop(0));
  }

  /** Adds a node, which hangs up once it has given its answers. */
  private void node(String... answers) throws IOException {
    Iterator<String> script = List.of(answers).iterator();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
          String answer = script.hasNext() ? script.next() : HANGS_UP;
          if (!answer.equals(HANGS_UP)) {
            exchange.sendResponseHeaders(Integer.parseInt(answer.substring(0, 3)), 0);
            exchange
                .getResponseBody()
                .write(answer.substring(4).replace('\'', '"').getBytes(StandardCharsets.UTF_8));
          }
          exchange.close();
        });
    server.start();
    nodes.add(server);
  }

  private String admin(int status, String line) throws InterruptedException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    String all =
        nodes.stream()
            .map(node -> "http://127.0.0.1:" + node.getAddress().getPort())
            .collect(Collectors.joining(","));
    int ended =
        new AdminTool("raft-admin", "RAFT_NODES", all).run(List.of(line.split(" ")), out, out);
    String text = bytes.toString(StandardCharsets.UTF_8);
    assertThat(ended).as(text).isEqualTo(status);
    return text;
  }

  private static String purged(String node, int lastPlan, String left) {
    return "{'node':'%s','cluster':'c','step':'','lastPlan':%d,'nodes':['n1','n2'],'left':[%s]}"
        .formatted(node, lastPlan, left);
  }

  @Test
  void purge_succeedsOnlyIfAllNodesEndCleanWithOnePlan() throws Exception {
    String first = "200 " + purged("n1", 4, "");
    String busy = "200 {'node':'n2','step':'compacting','left':[]}\n";
    node(first, first, first, first, first, first);
    node(
        busy + purged("n2", 4, ""),
        busy + purged("n2", 5, ""),
        busy + purged("n2", 4, "'a staged copy'"),
        busy,
        first,
        "404 older release");

    assertThat(admin(0, "purge")).contains("n2: compacting", "all nodes are purged");
    assertThat(admin(1, "purge")).contains("a partition was changed");
    assertThat(admin(1, "purge")).contains("n2: a staged copy");
    assertThat(admin(1, "purge")).contains("has ended before its purge", "n2 was not purged");
    assertThat(admin(1, "purge")).contains("n2 was not purged");
    assertThat(admin(1, "purge")).contains("does not know this command");
    assertThat(requests).containsOnly("POST /raft/purge?grace=60");
  }

  private static String build(String node, String run, boolean records) {
    return "200 {'node':'%s','run':'%s','hasArchive':true,'recording':{'':%s,'old':false}}"
        .formatted(node, run, records);
  }

  @ParameterizedTest
  @CsvSource({
    "none, 0, is complete for the main application:",
    "factory, 1, the main application is not known to record on [n2]",
    "release, 1, does not know this command",
    "left, 1, may still replay",
    "bases, 1, lacks new bases",
    "restart, 1, has restarted"
  })
  void switchOver_succeedsOnlyIfTheSameRecordingProcessesArePurged(
      String fault, int status, String text) throws Exception {
    String point = fault.equals("bases") ? "200 {'obstacle':'no store'}" : "200 {'point':'now'}";
    node(build("n1", "a", true), "200 " + purged("n1", 4, ""), point, build("n1", "a", true));
    node(
        fault.equals("release") ? "404 unknown" : build("n2", "b", !fault.equals("factory")),
        "200 " + purged("n2", 4, fault.equals("left") ? "'a staged copy'" : ""),
        build("n2", fault.equals("restart") ? "c" : "b", true));

    assertThat(admin(status, "purge --finish-switch")).contains(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        HANGS_UP,
        "502 Bad Gateway",
        "504 {'error':'unknown','message':'list the partitions'}"
      })
  void split_goesToNoFurtherNode_onceItMayHaveBegun(String answer) throws Exception {
    node("404 older release");
    node("503 {'error':'refused','message':'it has not started'}");
    node(answer);
    node(DONE);
    assertThat(admin(1, "split p1")).contains("list the partitions");
    assertThat(requests).hasSize(3).containsOnly("POST /cluster/split?partition=1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "200 {'outcome':'done','leader':'n2','heldMillis':60000} | 0 | there for 60 s",
        "200 {'outcome':'done','leader':'n2'} | 0 | n2 leads p1 now. Leader balancing is off",
        "200 {'outcome':'already-leader','leader':'n2'} | 0 | n2 leads p1 already",
        "409 {'error':'refused','message':'n2 is drained'} | 1 | n2 is drained",
        "504 {'error':'unknown','message':'it may still do so'} | 1 | it may still do so"
      })
  void transfer_passesANodeThatIsCutOffAndTellsTheOutcome(String answer, int status, String text)
      throws Exception {
    node("503 {'error':'refused','message':'ask another node'}");
    node(answer);
    node(DONE);
    assertThat(admin(status, "transfer p1 --to n2")).contains(text);
    assertThat(requests).hasSize(2).containsOnly("POST /cluster/transfer?partition=1&to=n2");
  }

  @Test
  void watch_goesOnAtAnotherNodeAndFails_whenThePlanIsGivenUp() throws Exception {
    node(BEGUN);
    node("404 {'error':'no-plan','message':'not heard yet'}", BEGUN, GIVEN_UP);
    assertThat(admin(1, "merge 1 2 --watch").lines())
        .containsExactly("plan 7, copying: merge p2 into p1", "raft-admin: plan 7 was given up");
  }

  @Test
  void listOfACutOffNode_isShownOnly_ifThereIsNoOther() throws Exception {
    String cutOff = "200 {'node':'n1','confirmed':false}";
    node(cutOff, cutOff);
    node("200 {'node':'n2','confirmed':true}");
    assertThat(admin(0, "partitions --json")).contains("n2").doesNotContain("n1");
    assertThat(admin(0, "partitions")).contains("may be out of date: n1");
  }

  @Test
  void cancel_succeedsOnly_ifThePlanIsGivenUp() throws Exception {
    node(BEGUN, GIVEN_UP, BEGUN, DONE);
    assertThat(admin(0, "cancel 7 --watch")).contains("the plan is given up");
    assertThat(admin(1, "cancel 7 --watch")).contains("it was too late");
  }

  @Test
  void watchOfAFactor_fails_whenNodesAreLacking() throws Exception {
    node(
        "200 {}",
        "200 {'balancing':true,'waits':[{'text':'no node is left','passing':false}]}",
        "200 {'partitions':[{'id':1,'replicationFactor':5,'replicas':[{'role':'voter'}]}]}");
    assertThat(admin(1, "replication-factor 5 --watch")).contains("waits: no node is left");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          split                 | needs one partition, or --key alone
          split 1 --key a       | needs one partition, or --key alone
          split 1 --at 8        | 16 hexadecimal digits
          merge 1               | needs two partitions
          merge 1 2 3           | takes two partitions
          move 1 --to n4        | --from is missing
          remove orders         | deletes all data
          balance off --dry-run | give one of them
          replication-factor x  | must be a number
          """)
  void badLine_asksNoNode(String line, String complaint) throws Exception {
    node();
    assertThat(admin(2, line)).contains(complaint);
    assertThat(requests).isEmpty();
  }
}
