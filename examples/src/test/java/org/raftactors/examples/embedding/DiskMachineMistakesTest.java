package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.fixtures.Retry;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.internal.store.UnrecordedRows;

/** A state machine on disk that touches a wrong key, or is not deterministic, on real nodes. */
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
@Tag("release")
@Tag("nodes")
class DiskMachineMistakesTest {

  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT);
  private static final KeySpace SPACE = new KeySpace(2);
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final List<String> HERE = keysOf(1);
  private static final List<String> ELSEWHERE = keysOf(2);
  private static final String ODD = HERE.get(3);

  private TestCluster cluster;
  private RaftClient<String, String, String> client;

  /**
   * The address of the actor system whose state machine writes another mark for {@link #ODD}, or
   * none at first. The systems themselves are equal, because they have the same name.
   */
  private static volatile String oddAddress = "none";

  /** Appends a mark to each of the keys that a command lists. */
  private record Marks(ActorSystem<?> system) implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String keys, DiskState state) {
      for (String key : keys.split(" ", -1)) {
        Rows rows = state.of(key);
        boolean isOdd = system.address().toString().equals(oddAddress) && key.equals(ODD);
        rows.put("marks", PlainCodecs.TEXT, query(key, state) + (isOdd ? "?" : "x"));
      }
      return "done";
    }

    @Override
    public String query(String key, DiskState state) {
      return state.of(key).get("marks", PlainCodecs.TEXT).orElse("");
    }
  }

  private static List<String> keysOf(long partition) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "key" + i)
        .filter(key -> SPACE.initialPartition(SPACE.position(key)).value() == partition)
        .toList();
  }

  /** Tests of plain proposals start one node, so that no election leaves an outcome unknown. */
  private void start(int nodes) {
    cluster =
        TestCluster.builderPerSystem(
                system ->
                    RaftApplication.of(CODECS, UnrecordedRows.factory(system, new Marks(system))))
            .settings("raft-actors.node.partitions = 2, raft-actors.node.client.deadline = 30s")
            .nodes(nodes)
            .start();
    client = cluster.remote().client(CODECS);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void assertRefused(CompletionStage<?> request, String foreignKey) {
    assertThat((Object) cluster.await(request))
        .isInstanceOfSatisfying(
            Rejection.class,
            rejection -> {
              assertThat(rejection.cause()).isEqualTo(RejectCause.KEY_NOT_OWNED);
              assertThat(rejection.detail())
                  .contains(HexFormat.of().toHexDigits(SPACE.position(foreignKey)), "partition 1");
            });
  }

  private ProposalResult.Committed<String> mark(String key) {
    return Retry.commit(id -> client.proposeOnce(key, key, RequestId.forCommand(id)));
  }

  private String marksOf(String key) {
    return Retry.read(() -> client.read(key, key, ReadLevel.LINEARIZABLE)).result();
  }

  private List<Finding> findings() {
    return cluster.await(cluster.node(cluster.nodes().get(0)).cluster().explain()).findings();
  }

  @Test
  void wrongKey_isRejectedAndHasNoEffect_howeverItArrives() {
    start(1);
    String key = HERE.get(0);
    String foreign = ELSEWHERE.get(0);
    String both = key + " " + foreign;

    assertRefused(client.propose(key, both), foreign);
    assertRefused(client.read(key, foreign, ReadLevel.LINEARIZABLE), foreign);
    assertRefused(
        AskPattern.<RaftRequest<String, String, String>, ProposalResult<String>>ask(
            client.ref(),
            replyTo -> RaftRequest.write(key, both, replyTo),
            PATIENCE,
            cluster.remoteSystem().scheduler()),
        foreign);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertRefused(client.proposeOnce(key, both, RequestId.of("alone", "")), foreign);
      assertRefused(
          client.proposeAll(key, List.of(key, both, key), RequestId.of("all", "")), foreign);
    }
    Ticket ticket = cluster.await(client.prepare(key, both, PATIENCE)).resultOrThrow();
    assertRefused(client.commit(ticket), foreign);
    assertThat(cluster.await(client.rollBack(ticket)).resultOrThrow())
        .isInstanceOf(TicketOutcome.RolledBack.class);
    try (RaftSession<String, String> session = client.renewingSession()) {
      assertRefused(session.propose(key, both), foreign);
      cluster.await(session.propose(key, key)).resultOrThrow();
    }

    assertThat(marksOf(key)).isEqualTo("x");
    assertThat(marksOf(foreign)).isEmpty();
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> assertThat(findings()).extracting(Finding::code).contains("key-not-owned"));
  }

  @Test
  void wrongKeys_areEachNamed_whenTheClientGathersManyCommands() {
    start(1);
    String key = HERE.get(1);
    List<String> foreign = ELSEWHERE.subList(0, 30);
    var refused =
        foreign.stream()
            .map(
                other -> {
                  var unused = client.propose(key, key);
                  return client.propose(key, key + " " + other);
                })
            .toList();

    for (int i = 0; i < foreign.size(); i++) {
      assertRefused(refused.get(i), foreign.get(i));
    }
    assertThat(marksOf(key)).isEqualTo("x".repeat(foreign.size()));
  }

  @Test
  void differentRows_areReportedWithTheirEntry_whenANodeHasRestarted() {
    start(3);
    String key = HERE.get(2);
    NodeId odd = cluster.nodes().get(2);
    String foreign = ELSEWHERE.get(0);
    var wrong = RequestId.of("wrong", "");
    assertRefused(client.proposeOnce(key, key + " " + foreign, wrong, PATIENCE), foreign);
    cluster.restart(odd);
    cluster.awaitReady();
    mark(key);
    oddAddress = cluster.system(odd).address().toString();

    var committed = mark(ODD);
    mark(key);

    String named = "first entry that differs is " + committed.token().index() + ".";
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () ->
                assertThat(findings())
                    .anyMatch(
                        each -> each.code().equals("states-differ") && each.text().contains(named))
                    .anyMatch(
                        each ->
                            each.code().equals("replica-failed")
                                && each.text().contains(odd.value())));
    assertThat(marksOf(ODD)).isEqualTo("x");
  }
}
