package org.raftactors.cluster.scenarios.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.cluster.fixtures.Tally.committed;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.RequestIdReusedException;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Tally;
import org.raftactors.cluster.fixtures.Via;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.support.format.FormatLevel;

/** The meaning of each request, on one node without faults. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExactlyOnceRequestsTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private RealCluster cluster;
  private RaftClient<String, String, String> client;

  Via via() {
    return Via.NODE;
  }

  @BeforeAll
  void start(@TempDir Path directory) {
    cluster = new RealCluster(directory, "n1").through(via());
    client = cluster.up("n1", Tally.APPLICATION).client();
    cluster.awaitReady();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private String count(String key) {
    return cluster.read("n1", key, ReadLevel.LINEARIZABLE);
  }

  @Test
  void session_appliesEqualCommandsEach() {
    RaftSession<String, String> session = client.renewingSession();
    CompletionStage<ProposalResult<String>> first = session.propose("account-7", "deposit");
    CompletionStage<ProposalResult<String>> second = session.propose("account-7", "deposit");
    assertThat(List.of(committed(first), committed(second))).containsExactly("1", "2");
  }

  @Test
  void requestsOfACallback_areAnswered_whileItWaitsForThem() {
    RaftSession<String, String> session = client.renewingSession();
    var last =
        session
            .propose("waits", "x")
            .thenApply(
                first -> {
                  var unused = session.propose("waits", "x");
                  return committed(session.propose("waits", "x"));
                });
    assertThat(done(last)).isEqualTo("3");
  }

  @Test
  void requestId_isRefused_withOtherContent() {
    RequestId id = RequestId.of("7", new byte[] {1});
    assertThat(committed(client.proposeOnce("a", "a", id))).isEqualTo("1");
    assertThatThrownBy(() -> done(client.proposeOnce("a", "a", RequestId.of("7", new byte[] {2}))))
        .hasCauseInstanceOf(RequestIdReusedException.class);
    assertThatThrownBy(() -> done(client.proposeAll("a", List.of("a"), id)))
        .hasCauseInstanceOf(RequestIdReusedException.class);
    assertThat(count("a")).isEqualTo("1");
  }

  @Test
  void typeNames_reachTheStateMachine() {
    RaftClient<String, String, String> typed = client.typed(command -> " of " + command);
    assertThat(committed(typed.propose("b", "b"))).isEqualTo("1 of b");
    assertThat(committed(typed.renewingSession().proposeAll("b", List.of("b", "c", "b"))))
        .containsExactly("2 of b", "1 of c", "3 of b");
  }

  @Test
  void session_answersWhatIsInFlight_afterItIsClosed() {
    RaftSession<String, String> session = client.renewingSession();
    var tooLarge = session.propose("d", "d".repeat(9 << 20));
    var next = session.propose("d", "d");
    session.close();
    assertThat(done(tooLarge)).hasFieldOrPropertyWithValue("reason", RejectReason.TOO_LARGE);
    assertThat(committed(next)).isEqualTo("1");
    assertThatThrownBy(() -> session.propose("d", "d")).hasMessage("the session is closed");
  }

  @Test
  void ticket_isNeverApplied_afterItsTime() {
    Ticket ticket = committed(client.prepare("e", "e", Duration.ofMillis(1)));
    pass(client, "e", Duration.ofMillis(100));
    assertThat(committed(client.commit(ticket))).isEqualTo(new TicketOutcome.Expired<>());
    assertThat(committed(client.commit(new Ticket(1, Long.MAX_VALUE, 3))))
        .isEqualTo(new TicketOutcome.NotFound<>());
    Ticket later = committed(client.prepare("e", "e", HOUR));
    assertThat(later).isGreaterThan(ticket);
    assertThat(later.time()).isBefore(Instant.now().plus(HOUR));
    assertThat(count("e")).isEqualTo("0");
  }

  @Test
  void timer_isReplaced_whenSetAnew() {
    committed(client.setTimer("f", "t", Instant.now().plus(HOUR), "other"));
    committed(client.setTimer("f", "t", Instant.MIN, "f"));
    await().atMost(LONG).until(() -> count("f").equals("1"));
    assertThat(committed(client.cancelTimer("f", "t"))).isFalse();
  }

  @Test
  void badArguments_areRefusedAtTheCall() {
    assertThat(RequestId.of("a", "\u00fc")).isEqualTo(RequestId.of("a", new byte[] {-61, -68}));
    assertThatThrownBy(() -> RequestId.of("", "")).hasMessageContaining("empty");
    assertThatThrownBy(() -> Ticket.parse("1-2-3")).hasMessageContaining("'1-2-3'");
    assertThatThrownBy(() -> client.prepare("g", "g", Duration.ZERO)).hasMessageContaining("PT0S");
    assertThatThrownBy(() -> client.setTimer("g", "t", Instant.MAX, "g"))
        .hasMessageContaining("9999");
    assertThatThrownBy(() -> client.renewingSession().proposeAll("g", List.of()))
        .hasMessageContaining("at least one");
  }

  @Test
  @Tag("long")
  void restoredCluster_keepsIdsAndTheirLevel(@TempDir Path other) throws IOException {
    committed(client.proposeOnce("h", "h", RequestId.of("1", "")));
    try (InputStream stream = cluster.get("n1").node().backup(LONG)) {
      BackupFile.write(stream, other.resolve("backup"));
    }
    Restore.restore(other.resolve("backup"), other.resolve("r"));
    try (RealCluster restored = new RealCluster(other, "r").through(via())) {
      RealCluster.Running node = restored.up("r", Tally.APPLICATION);
      await().atMost(LONG).until(() -> node.node().cluster().level() == FormatLevel.NEWEST);
      assertThat(committed(node.client().proposeOnce("h", "h", RequestId.of("1", ""))))
          .isEqualTo("1");
      assertThat(restored.read("r", "h", ReadLevel.LINEARIZABLE)).isEqualTo("1");
    }
  }

  @Test
  @Tag("long")
  void session_continues_afterItHasExpired(@TempDir Path other) {
    try (RealCluster brief = new RealCluster(other, "b").through(via())) {
      String settings =
          "raft-actors.node.client { suspect-after = 1m, exactly-once.session-time-to-live = 1s }";
      RaftClient<String, String, String> own = brief.up("b", Tally.APPLICATION, settings).client();
      brief.awaitReady();
      RaftClient<String, String, String> typed = own.typed(command -> "type");
      done(typed.propose("i", "typed"));
      RaftSession<String, String> renewing = own.renewingSession();
      assertThat(committed(renewing.propose("i", "renewed"))).isEqualTo("1");
      pass(own, "i", Duration.ofMillis(1_500));

      var second = renewing.propose("i", "renewed");
      var third = renewing.propose("i", "renewed");
      assertThat(List.of(committed(second), committed(third))).containsExactly("2", "3");

      long began = System.nanoTime();
      ProposalResult<String> afterPause = done(typed.propose("i", "typed"));
      if (System.nanoTime() - began
          < Duration.ofSeconds(1).toNanos()) { // else a stall may expire it anew
        assertThat(afterPause).isInstanceOf(ProposalResult.Committed.class);
      }
    }
  }

  /** Waits until the time of the log has moved on in the partition of a key. */
  private static void pass(RaftClient<String, String, String> client, String key, Duration time) {
    committed(client.setTimer(key, "pass", Instant.now().plus(time), "passed"));
    await()
        .atMost(LONG)
        .until(
            () ->
                done(client.read(key, "passed", ReadLevel.LINEARIZABLE))
                        instanceof ReadResult.Answered<String> read
                    && read.result().equals("1"));
  }
}
