package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.RejectReason;
import org.raftactors.Token;
import org.raftactors.UnknownReason;
import org.raftactors.examples.released.Released;
import org.raftactors.fixtures.Await;
import org.raftactors.testkit.internal.ports.FreePorts;

@Tag("release")
@Tag("nodes")
class KvClientTest {

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "client");
  private final FakeBackend backend = new FakeBackend();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private List<String> nodes = List.of();

  @BeforeEach
  void bind() throws Exception {
    int httpPort = ServedStore.serve(system, backend, FakeBackend.limits());
    nodes = List.of(nobody(), "http://127.0.0.1:" + httpPort);
  }

  @AfterEach
  void stop() throws Exception {
    system.terminate();
    Await.get(system.getWhenTerminated());
  }

  /** An address at which nothing listens. */
  private static String nobody() {
    return "http://127.0.0.1:" + FreePorts.one();
  }

  private int kv(List<String> nodes, String stdin, String... arguments) throws Exception {
    out.reset();
    err.reset();
    return new KvClient(
            String.join(",", nodes),
            new ByteArrayInputStream(stdin.getBytes(StandardCharsets.UTF_8)),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8))
        .run(List.of(arguments));
  }

  private int kv(String... arguments) throws Exception {
    return kv(nodes, "", arguments);
  }

  private String out() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private String err() {
    return err.toString(StandardCharsets.UTF_8);
  }

  @Test
  void commands_acceptKeysOfAnyKind() throws Exception {
    String key = "a b/ü+%?";
    assertThat(kv("put", key, "1")).isZero();
    assertThat(kv("get", key)).isZero();
    assertThat(out()).isEqualTo("1");
    assertThat(kv("get", "--stale", key)).isZero();
    assertThat(kv("cas", key, "1", "\"2\"")).isZero();
    assertThat(kv("cas", key, "1", "3")).isEqualTo(1);
    assertThat(out()).contains("\"actual\":\"\\\"2\\\"\"");
    assertThat(kv("cas", "--absent", key, "3")).isEqualTo(1);
    assertThat(kv("del", key)).isZero();
    assertThat(kv("get", key)).isEqualTo(1);
    assertThat(kv(nodes, "from stdin", "put", key)).isZero();
    assertThat(kv("get", key)).isZero();
    assertThat(out()).isEqualTo("from stdin");
  }

  @Test
  void exitStatus_tellsRejectedFromUnknown() throws Exception {
    backend.nextProposal =
        CompletableFuture.completedFuture(
            new ProposalResult.Rejected<>(
                RejectReason.UNAVAILABLE, Optional.empty(), Duration.ZERO));
    assertThat(kv("put", "a", "1")).isEqualTo(3);
    assertThat(err()).contains("\"cause\":\"unavailable\"", "\"retryCanHelp\":true");
    backend.nextProposal =
        CompletableFuture.completedFuture(new ProposalResult.Unknown<>(UnknownReason.STOPPED));
    assertThat(kv("put", "a", "1")).isEqualTo(4);
    assertThat(kv(List.of(nodes.get(0)), "", "put", "a", "1")).isEqualTo(3);
    assertThat(err()).contains("no node can be reached");
  }

  @Test
  void add_isReadAtEachLevel() throws Exception {
    assertThat(kv("--show-token", "add", "a/b", "-3")).isZero();
    assertThat(err()).contains("Raft-Token: 1.1.5.1");
    assertThat(kv("get", "--lease", "a/b")).isZero();
    assertThat(kv("get", "--at-least", "1.1.5.1", "a/b")).isZero();
    assertThat(out()).isEqualTo("-3");
    assertThat(backend.levels)
        .containsExactly(ReadLevel.LEASE, ReadLevel.atLeast(Token.parse("1.1.5.1")));
    assertThat(kv("add", "a", "1.5")).isEqualTo(2);
    assertThat(err()).contains("'1.5'");
  }

  @Test
  void writeWithAnId_goesToTheNextNodeAndStaysUnknown_ifThatRefuses() throws Exception {
    FakeBackend next = new FakeBackend();
    int httpPort = ServedStore.serve(system, next, FakeBackend.limits());
    nodes = List.of(nodes.get(1), "http://127.0.0.1:" + httpPort);
    backend.nextProposal =
        CompletableFuture.completedFuture(new ProposalResult.Unknown<>(UnknownReason.STOPPED));
    assertThat(kv("put", "a", "1")).isEqualTo(4);
    assertThat(next.asked).isNotDone();

    assertThat(kv("--id", "order 7", "put", "a", "1")).isZero();
    assertThat(kv("add", "a", "1")).isZero();
    assertThat(next.ids).hasSize(2).doesNotHaveDuplicates().isEqualTo(backend.ids);

    next.nextProposal =
        CompletableFuture.completedFuture(
            new ProposalResult.Rejected<>(
                RejectReason.NOT_LEADER, Optional.empty(), Duration.ZERO));
    assertThat(kv("--id", "order 8", "add", "a", "1")).isEqualTo(4);
  }

  @Test
  void appliedWrite_endsWithItsOwnStatus_whenItsResultIsLost() throws Exception {
    backend.nextProposal =
        CompletableFuture.completedFuture(new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST));
    assertThat(kv("add", "a", "1")).isEqualTo(5);

    String node = nodes.get(1);
    String inDoubt = answering(504, "{\"error\":\"unknown\",\"reason\":\"timed-out\"}");
    assertThat(kv(List.of(inDoubt, node, node), "", "--id", "7", "add", "a", "1")).isEqualTo(5);
    assertThat(backend.ids).hasSize(2);
  }

  @Test
  void write_staysUnknown_afterTheErrorOfAProxy() throws Exception {
    backend.nextProposal =
        CompletableFuture.completedFuture(
            new ProposalResult.Rejected<>(
                RejectReason.UNAVAILABLE, Optional.empty(), Duration.ZERO));
    for (int status : List.of(410, 502, 503)) {
      String proxy = answering(status, "the connection to the node has ended");
      assertThat(kv(List.of(proxy), "", "add", "a", "1")).isEqualTo(4);
      assertThat(kv(List.of(proxy, nodes.get(1)), "", "--id", "7", "add", "a", "1")).isEqualTo(4);
    }
    assertThat(backend.ids).hasSize(3);
    assertThat(kv(List.of(answering(503, "no node is up")), "", "get", "a")).isEqualTo(3);
  }

  /** Returns the address of a server that gives the same answer to every request. */
  private String answering(int status, String body) {
    HttpResponse answer = HttpResponse.create().withStatus(status).withEntity(body);
    return "http://127.0.0.1:"
        + Http.get(system)
            .newServerAt("127.0.0.1", 0)
            .bindSync(request -> answer)
            .toCompletableFuture()
            .join()
            .localAddress()
            .getPort();
  }

  @Test
  void badLine_showsUsage() throws Exception {
    assertThat(kv()).isEqualTo(2);
    assertThat(kv("put")).isEqualTo(2);
    assertThat(err()).contains("Usage: kv put KEY");
    assertThat(kv("--help")).isZero();
    assertThat(kv("put", "k".repeat(21), "1")).isEqualTo(2);
    assertThat(err()).contains("at most 20 bytes");
  }

  @Test
  void nodeList_isAccepted_withSpacesAndSlashes() throws Exception {
    assertThat(kv(List.of(" " + nodes.get(0), " " + nodes.get(1) + "/ "), "", "put", "a", "1"))
        .isZero();
  }

  @Test
  void characters_areRefused_whenTheLocaleLacksThem() throws Exception {
    for (String command : List.of("put", "cas")) {
      String[] line = {command, "a", "gr\uFFFD\uFFFDn", "x"};
      assertThat(kv(command.equals("put") ? Arrays.copyOf(line, 3) : line)).isEqualTo(2);
      assertThat(err()).contains("LC_ALL=C.UTF-8");
    }
    assertThat(kv("get", "a")).isEqualTo(1);
  }

  @Test
  void badNodes_areRefusedAndNoKeyIsCalledAbsent() throws Exception {
    for (String bad : List.of("", "localhost", "ht tp://x", "http://x/kv", "http://:80")) {
      assertThat(kv(List.of(bad), "", "get", "a")).as(bad).isEqualTo(2);
      assertThat(err()).contains("KV_NODES has '" + bad + "'");
    }
    assertThat(kv(List.of("http://kv_1:80"), "", "get", "a")).isEqualTo(2);
    assertThat(err()).contains("KV_NODES has 'http://kv_1:80'", "no underscores");
    // The path of this key is /, which is not in the store.
    assertThat(kv("get", "..")).isEqualTo(2);
  }

  /** Status 2 would say that the command line is a bad one. */
  @Test
  void releasedCommandLines_areAccepted() throws Exception {
    for (String[] arguments : Released.commandLines("kv")) {
      assertThat(kv(arguments)).as(String.join(" ", arguments)).isNotEqualTo(2);
    }
  }
}
