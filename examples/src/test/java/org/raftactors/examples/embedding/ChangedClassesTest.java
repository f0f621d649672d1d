package org.raftactors.examples.embedding;

import static com.fasterxml.jackson.annotation.JsonProperty.Access.READ_ONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.math.BigDecimal;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;
import org.raftactors.state.internal.store.UnrecordedRows;

/** A node with the default codecs gives no caller another value than the one that was written. */
@Tag("long")
@SuppressWarnings("NullAway.Init") // Set before all tests.
class ChangedClassesTest {

  record Order(String key, String verb, @JsonProperty(access = READ_ONLY) @Nullable String id) {}

  record Question(String key, Object about) {}

  record Answer(Object content) {}

  record Before(BigDecimal amount) {}

  record After(long amount) {}

  private static final Codecs<Order, Question, Answer> CODECS =
      Codecs.of(Order.class, Question.class, Answer.class).withKeys(Order::key, Question::key);

  /** Its verbs stand for the code of two deployments. */
  private static final class Credits implements DiskMachine<Order, Question, Answer> {
    @Override
    public Answer apply(ApplyContext context, Order order, DiskState state) {
      Rows rows = state.of(order.key());
      switch (order.verb()) {
        case "open" -> rows.put("credit", Before.class, new Before(new BigDecimal("19.99")));
        case "touch" -> rows.put("credit", After.class, rows.get("credit", After.class).get());
        default -> {}
      }
      return new Answer(String.valueOf(order.id()));
    }

    @Override
    public Answer query(Question question, DiskState state) {
      Rows rows = state.of(question.key());
      return new Answer(
          switch (question.about().toString()) {
            case "before" -> rows.get("credit", Before.class).orElseThrow().amount().toString();
            case "after" -> rows.get("credit", After.class).toString();
            default -> List.of(new After(5));
          });
    }
  }

  private static TestCluster cluster;
  private static RaftClient<Order, Question, Answer> client;

  private static NamedApplication<Order, Question, Answer> replaying(ActorSystem<?> system) {
    return NamedApplication.of(
        "replaying", 1, RaftApplication.of(CODECS, UnrecordedRows.factory(system, new Credits())));
  }

  @BeforeAll
  static void start() {
    cluster =
        TestCluster.builderPerSystem(
                system ->
                    RaftApplication.of(CODECS, StateStore.get(system).recording(new Credits())))
            .namedPerSystem(system -> List.of(replaying(system)))
            .nodes(1)
            .settings("raft-actors.node { partitions = 1, client.deadline = 60s }")
            .start();
    client = cluster.remote().mainClient(CODECS);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String read(RaftClient<Order, Question, Answer> by, String key, Object about) {
    return cluster.await(by.read(new Question(key, about), ReadLevel.LINEARIZABLE)).toString();
  }

  @Test
  void rowOfAnotherType_failsItsRequestsAndStaysWhole() {
    cluster.await(client.propose(new Order("a", "open", null))).resultOrThrow();

    assertThat(cluster.await(client.propose(new Order("a", "touch", null))).toString())
        .contains("command-failed", "\"amount\" of After", "with a migration");
    assertThat(read(client, "a", "after")).contains("query-failed", "\"amount\" of After");
    assertThat(read(client, "a", "before")).contains("content=19.99");
  }

  @Test
  void queryOrAnswer_isRefused_ifItWouldArriveChanged() {
    assertThat(read(client, "b", "records"))
        .contains("query-failed", "\"content\" of Answer", "exact class");
    assertThatThrownBy(() -> read(client, "b", 5L)).hasMessageContaining("\"about\"");
  }

  @Test
  void readOnlyComponent_reachesApply() {
    assertThat(cluster.await(client.propose(new Order("c", "echo", "17"))).resultOrThrow())
        .isEqualTo(new Answer("17"));
  }

  /** The leader has decoded each command before, and must still apply what its followers do. */
  @Test
  void committedCommand_isAppliedAsByEarlierReleases() {
    NodeId node = cluster.nodes().get(0);
    var replaying = cluster.client(node, replaying(cluster.system(node)));
    var open = replaying.propose(new Order("d", "open", "17"));
    assertThat(cluster.await(open).resultOrThrow()).isEqualTo(new Answer("null"));

    var touch = replaying.proposeOnce(new Order("d", "touch", "17"), RequestId.forCommand("1"));
    assertThat(cluster.await(touch).resultOrThrow()).isEqualTo(new Answer("null"));
    assertThat(read(replaying, "d", "after")).contains("amount=19]");
  }
}
