package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.Sizes.Make;
import org.raftactors.examples.embedding.Sizes.Text;
import org.raftactors.examples.embedding.Sizes.Value;
import org.raftactors.state.internal.store.UnrecordedRows;

/** A value or key beyond a limit fails its own request, whose error names the limit. */
@Tag("long")
@SuppressWarnings("NullAway.Init") // Set before all tests.
class ValueLimitsTest {

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String SETTINGS =
      """
      raft-actors.node { partitions = 1, client.deadline = 60s }
      raft-actors.codecs { max-depth = 20, max-key-bytes = 16 }
      """;

  private static TestCluster cluster;
  private static NodeId node;
  private static RaftClient<Make, Make, Value> client;

  private static NamedApplication<Make, Make, Value> replaying(ActorSystem<?> system) {
    var factory = UnrecordedRows.factory(system, new Sizes());
    return NamedApplication.of("replaying", 1, RaftApplication.of(Sizes.CODECS, factory));
  }

  @BeforeAll
  static void start() {
    cluster =
        TestCluster.builderPerSystem(Sizes::application)
            .namedPerSystem(system -> List.of(replaying(system)))
            .nodes(1)
            .settings(SETTINGS)
            .start();
    node = cluster.nodes().get(0);
    client = cluster.client(node, Sizes.application(cluster.system(node)));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String outcome(CompletionStage<?> request) {
    return cluster.await(request).toString();
  }

  private static String tell(Make command) {
    CompletionStage<ProposalResult<Value>> answer =
        AskPattern.ask(
            client.ref(),
            to -> RaftRequest.write(command.key(), command, to),
            PATIENCE,
            cluster.system(node).scheduler());
    return outcome(answer);
  }

  private static List<String> inEveryWay(Make command) {
    String key = command.key();
    RequestId id = RequestId.forCommand("id");
    return List.of(
        tell(command),
        outcome(client.propose(command)),
        outcome(client.proposeOnce(command, id)),
        outcome(client.proposeAll(key, List.of(command), id, PATIENCE)),
        outcome(client.renewingSession().propose(key, command, PATIENCE)),
        outcome(client.prepare(key, command, PATIENCE)),
        outcome(client.setTimer(key, "timer", Instant.EPOCH, command)),
        outcome(cluster.remote().mainClient(Sizes.CODECS).propose(command)));
  }

  private static void assertFails(Make command, String... words) {
    assertThat(outcome(client.propose(command))).startsWith("Rejected").contains(words);
    assertThat(read(new Make(command.key(), "count", 0, 0))).isEqualTo(new Text("0"));
  }

  private static Value read(Make query) {
    return cluster.await(client.read(query, ReadLevel.LINEARIZABLE)).resultOrThrow();
  }

  @Test
  void longKey_isRejectedButCanBeRead() {
    String key = "secret".repeat(3);

    assertThat(inEveryWay(new Make(key, "put", 1, 0)))
        .allSatisfy(
            text ->
                assertThat(text)
                    .contains("key-too-long", "18 bytes", "max-key-bytes allows 16")
                    .doesNotContain("secret"));
    assertThat(read(new Make(key, "count", 0, 0))).isEqualTo(new Text("0"));
    assertFails(new Make("sender", "address", 1, 17), "target key", "max-key-bytes allows 16");
  }

  @Test
  void largeCommandOrQuery_isRejected() {
    Make large = Make.carrying(Value.of(1, 5 << 20));
    List<Make> batch = Collections.nCopies(100_000, Make.carrying(Value.of(1, 1 << 20)));

    assertThat(inEveryWay(large))
        .allSatisfy(text -> assertThat(text).contains("command-too-large", "max-entry-bytes"));
    assertThat(outcome(client.proposeAll("k", batch, RequestId.forCommand("id"), PATIENCE)))
        .contains("command-too-large");
    assertThat(outcome(client.read(large, ReadLevel.LINEARIZABLE))).contains("query-too-large");
  }

  @Test
  void largeRowMessageOrResult_failsItsCommand() {
    assertFails(new Make("large", "put", 1, 20 << 20), "command-failed", "at most 4194304");
    assertFails(new Make("large", "return", 1, 20 << 20), "command-failed", "at most 4194304");
    assertFails(new Make("large", "send", 1, 20 << 20), "message-too-large");
    assertFails(new Make("large", "schedule", 1, 20 << 20), "command-failed", "at most 65536");
  }

  @Test
  void deepValue_failsItsRequest_unlessItIsAnAnswer() {
    Make deep = Make.carrying(Value.of(20, 0));
    String rule = "raft-actors.codecs.max-depth = 20";

    assertThatThrownBy(() -> client.propose(deep)).hasMessageContaining(rule);
    assertThatThrownBy(() -> client.read(deep, ReadLevel.LINEARIZABLE)).hasMessageContaining(rule);
    assertThat(tell(deep)).contains("not-encoded", rule);
    Sizes.VERBS.forEach(verb -> assertFails(new Make("deep", verb, 21, 0), "command-failed", rule));
    assertThat(read(new Make("deep", "make", 1000, 0)).levels()).isEqualTo(1000);
  }

  /** Otherwise replicas with different settings would apply one entry differently. */
  @Test
  void committedCommand_ignoresTheSettings() {
    var replaying = cluster.client(node, replaying(cluster.system(node)));

    for (Make command :
        List.of(
            new Make("k", "put", 1000, 0),
            new Make("k", "send", 900, 0),
            new Make("k", "address", 1, 17))) {
      assertThat(outcome(replaying.propose(command))).startsWith("Committed");
    }
  }
}
