package org.raftactors.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.raftactors.admin.internal.http.Explanations;
import org.raftactors.admin.internal.http.FakeNode;
import org.raftactors.fixtures.Await;

/** The command and its routes, against nodes that are as the test wants them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExplainCommandTest {

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "explain");
  private String n1 = "";
  private String n3 = "";

  @BeforeAll
  void serve() throws Exception {
    FakeNode first = new FakeNode();
    first.explanations = Explanations.troubled(2, "no\033[2Jfunds");
    n1 = first.serve(system);
    FakeNode third = new FakeNode();
    third.explanations = only -> CompletableFuture.completedStage(Explanations.cutOff());
    n3 = third.serve(system);
  }

  @AfterAll
  void stop() throws Exception {
    system.terminate();
    Await.get(system.getWhenTerminated());
  }

  private String admin(int status, String... arguments) throws InterruptedException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    int ended = new AdminTool("raft-admin", "RAFT_NODES", n1).run(List.of(arguments), out, out);
    String text = bytes.toString(StandardCharsets.UTF_8);
    assertThat(ended).as(text).isEqualTo(status);
    return text;
  }

  @Test
  void partition_isExplained_withoutControlCharacters() throws Exception {
    assertThat(admin(0, "explain", "p2"))
        .isEqualToNormalizingNewlines(
            """
            n1 reaches 2 of 3 nodes.

            CRITICAL replica-failed
              It has stopped: no [2Jfunds
              To do: Keep its files.

            NODE  ROLE         TERM         LAST       COMMIT      APPLIED       LAG
            n1    candidate       ?            ?            ?            ?         0
            n2    failed          ?            ?            ?            ?         2
            n3    unknown         ?            ?            ?            ?         ?

            1970-01-01T00:00:00.000Z  n2  no [2Jfunds
            """);
  }

  @Test
  void widestView_isShown_withTheCauseThatACutOffNodeKnows() throws Exception {
    assertThat(admin(0, "explain", "--nodes", n3 + "," + n1))
        .startsWith("n1 reaches 2 of 3")
        .containsSubsequence("replica-failed", "n3 is not down", "CRITICAL certificate");
  }

  @Test
  void addressesOfDifferentClusters_areReportedFirst() throws Exception {
    FakeNode rebuilt = new FakeNode();
    rebuilt.clusterId = "second";
    rebuilt.explanations = only -> CompletableFuture.completedStage(Explanations.cutOff());
    String other = rebuilt.serve(system);

    assertThat(admin(0, "explain", "--nodes", other + "," + n1).replaceAll("\\s+", " "))
        .containsSubsequence(
            "CRITICAL other-cluster",
            "cluster second has n3 at " + other,
            "cluster c has n1 at " + n1,
            "view of n1 in cluster c",
            "replica-failed")
        .doesNotContain("n3 is not down");
  }

  @Test
  void json_hasFindingsAsData() throws Exception {
    ObjectMapper mapper = new ObjectMapper();
    JsonNode json = mapper.readTree(admin(0, "--json", "explain", "1"));

    assertThat(json.at("/findings/0"))
        .isEqualTo(
            mapper.readTree(
                """
                {"code": "replica-failed", "severity": "critical", "node": "n2", "partitions": [2],
                 "text": "It has stopped: no\\u001b[2Jfunds", "remedy": "Keep its files.",
                 "figures": {"appliedIndex": 7}}
                """));
    assertThat(json.path("partitions").findValuesAsText("leader")).containsExactly("n1");
  }

  @Test
  void wrongPartitions_areRefused() throws Exception {
    assertThat(admin(1, "explain", "3")).contains("there is no partition p3");
    assertThat(admin(2, "explain", "px")).contains("PARTITION is 'px', but must be a number");
    assertThat(admin(2, "explain", "1", "2")).contains("takes one partition");
  }
}
