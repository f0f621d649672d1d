package org.raftactors.cluster.nodesim;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.Applied;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.StalledPair;
import org.raftactors.internal.commands.history.KeyEvent;
import org.raftactors.internal.commands.post.Hold;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.support.util.KeySpace;

/** What users see of the messages that a leader applies in the entries of their senders. */
@Tag("long")
class DirectMessagesTest {

  private static final KeySpace SPACE = new KeySpace(SteeredCluster.PARTITIONS.size());
  private static final String ANN = keyIn(1, 0);
  private static final String BOB = keyIn(1, 1);

  private static String keyIn(long partition, int skipped) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "k" + i)
        .filter(key -> SPACE.initialPartition(SPACE.position(key)).value() == partition)
        .skip(skipped)
        .findFirst()
        .orElseThrow();
  }

  private static RecordingNode paying(int nodes) {
    var node = new RecordingNode(nodes, Map.of());
    node.code =
        (context, key, verb, state) -> {
          if (verb.startsWith("pay")) {
            state.of(key).send(BOB + " add");
          } else if (verb.equals("remind")) {
            state.of(key).schedule("r", context.timestamp().plusSeconds(1), key + " add");
          }
        };
    return node;
  }

  private static List<KeyEvent> historyOf(SteeredCluster cluster, String key) {
    return cluster
        .ask(cluster.node(1), at -> at.cluster().history(key, Optional.empty(), "", ""))
        .page()
        .events();
  }

  @Test
  void historyAndProjections_showDirectMessagesAsCommandsWithSenders() {
    try (var node = paying(3)) {
      long index = ((ProposalResult.Committed<String>) node.propose(ANN, "pay")).token().index();
      assertThat(node.countOf(BOB)).isOne();
      node.propose(BOB, "remind").resultOrThrow();
      node.cluster.pass(5);

      List<KeyEvent> events = historyOf(node.cluster, BOB);
      assertThat(events).map(KeyEvent::from).containsExactly(BOB, "", ANN);
      assertThat(events).map(KeyEvent::number).containsOnly(0L);
      assertThat(events.getLast().index()).isEqualTo(index);
      assertThat(historyOf(node.cluster, ANN)).hasSize(1);
      assertThat(projected(node))
          .map(
              it ->
                  "%s|%s|%s|%s"
                      .formatted(
                          it.sender().orElse(""),
                          it.command(),
                          it.changes().size(),
                          it.sent().size()))
          .containsExactly(
              "|" + ANN + " pay|0|1",
              ANN + "|" + BOB + " add|1|0",
              "|" + BOB + " remind|0|0",
              BOB + "|" + BOB + " add|1|0");
    }
  }

  private static List<Applied<String, String>> projected(RecordingNode node) {
    List<Applied<String, String>> seen = new ArrayList<>();
    OffsetStore<String> offsets =
        new OffsetStore<>() {
          private String offset = "";

          @Override
          public String load(String projection) {
            return offset;
          }

          @Override
          public boolean commit(String projection, String expected, String next, Work<String> work)
              throws Exception {
            work.run("");
            offset = next;
            return true;
          }
        };
    RaftProjection.Handler<String, Applied<String, String>> handler =
        (none, entries) -> entries.forEach(entry -> seen.addAll(entry.commands()));
    node.ask(
        client ->
            completedStage(
                RaftProjection.ofOutcomes("all", client, offsets, handler)
                    .start(node.machine.process().system())));
    node.cluster.pass(5);
    return seen;
  }

  @Test
  void busyPair_returnsToTheDirectPath_afterALetter() {
    try (var node = paying(3)) {
      RecordingNode.Code pays = node.code;
      int[] runs = {0};
      node.code =
          (context, key, verb, state) -> {
            if (verb.equals("add") && runs[0]++ == 0) {
              throw new IllegalStateException("only once");
            }
            pays.run(context, key, verb, state);
          };

      for (int i = 0; i < 200; i++) { // Each round has several messages.
        var unused = node.cluster.send(node.machine, at -> node.client().propose(ANN + " pay"));
        node.cluster.world.runFor(Duration.ofNanos(300_000));
      }
      node.cluster.pass(5);

      assertThat(node.countOf(BOB)).isEqualTo(200);
      assertThat(historyOf(node.cluster, BOB)).map(KeyEvent::number).containsOnly(0L);
      assertThat(node.cluster.explain().findings())
          .noneMatch(it -> it.code().startsWith("messages"));
    }
  }

  @Test
  void hold_stopsAPairUntilItsRelease_whenAllMessagesWereDirect() {
    try (var node = paying(1)) {
      node.propose(ANN, "add").resultOrThrow();
      node.propose(ANN, "pay1").resultOrThrow();
      var pair = new StalledPair(new PartitionId(1), ANN, BOB, true, 0, 0, 0, 0, Optional.empty());
      node.cluster.ask(node.machine, at -> at.cluster().holdPair(pair));

      node.propose(ANN, "pay2").resultOrThrow();
      node.cluster.pass(5);
      assertThat(node.countOf(BOB)).isOne();

      node.cluster.ask(node.machine, at -> at.cluster().redeliver(pair));
      node.cluster.pass(5);
      assertThat(node.countOf(BOB)).isEqualTo(2);
    }
  }

  @Test
  void dueCommand_waitsForTheAudit_afterAnUnevenRestore() {
    try (var node = paying(1)) {
      node.propose(BOB, "remind").resultOrThrow();
      Posts posts = Posts.get(node.machine.process().system());

      posts.holdBy(replica -> Hold.UNAUDITED);
      node.cluster.pass(30);
      assertThat(node.countOf(BOB)).isZero();

      node.cluster.pass(30);
      posts.holdBy(replica -> Hold.NONE);
      node.cluster.pass(2);
      assertThat(node.countOf(BOB)).isOne();
    }
  }

  @Test
  void outcome_runsInTheEntryThatEndsItsCall() {
    try (var cluster = new CallingCluster(1)) {
      cluster.provider = (node, key) -> CallingCluster.pay(key);
      cluster.send("charge", List.of(ANN));
      cluster.nodes.pass(5);

      List<KeyEvent> events = historyOf(cluster.nodes, ANN);
      assertThat(events)
          .map(KeyEvent::source)
          .containsExactly(KeyEvent.Source.MESSAGE, KeyEvent.Source.CALL, KeyEvent.Source.REQUEST);
      assertThat(events.get(0).index()).isEqualTo(events.get(1).index());
      assertThat(cluster.heard(ANN)).isEqualTo("paid");
    }
  }
}
