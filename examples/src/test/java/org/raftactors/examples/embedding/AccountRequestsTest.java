package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.get;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Token;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.RequestIdReusedException;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.examples.NodeConfig;
import org.raftactors.examples.wallet.Wallet;
import org.raftactors.examples.wallet.Wallet.Command;
import org.raftactors.examples.wallet.Wallet.Deposit;
import org.raftactors.examples.wallet.Wallet.Result;
import org.raftactors.examples.wallet.Wallet.Withdraw;
import org.raftactors.testkit.internal.ports.FreePorts;

/** The requests that src-docs/requests.md and src-docs/feeds.md show. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("release")
@Tag("nodes")
class AccountRequestsTest {

  private static final Duration SESSION_TIME_TO_LIVE = Duration.ofSeconds(6);

  private ActorSystem<Void> system;
  private RaftApplication<Command, String, Result> application;
  private RaftNode node;
  private RaftClient<Command, String, Result> client;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    int port = FreePorts.one();
    String host = "127.0.0.1";
    NodeConfig config =
        new NodeConfig("n1", host, port, host, List.of("n1@" + host + ":" + port), directory, 1);
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "wallet",
            config.load(
                Map.of(
                    "raft-actors.node.client.deadline",
                    "60s",
                    "raft-actors.node.client.exactly-once.session-time-to-live",
                    SESSION_TIME_TO_LIVE.toMillis() + "ms")));
    application = Wallet.application(system);
    node = RaftNode.get(system);
    get(node.start(application));
    client = node.client(application);
  }

  @AfterAll
  void stop() throws Exception {
    system.terminate();
    get(system.getWhenTerminated());
  }

  @Test
  void deposit_isCommitted() throws Exception {
    // #propose
    RequestId id = RequestId.of("order-16", "deposit 100");
    CompletionStage<String> message =
        client
            .proposeOnce(new Deposit("alice", 100), id)
            .thenApply(
                outcome ->
                    switch (outcome) {
                      case ProposalResult.Committed<Result> it ->
                          "The balance is " + it.result().balance();
                      case ProposalResult.Rejected<Result> it ->
                          "This call deposited nothing: " + it.detail();
                      case ProposalResult.Unknown<Result> _ -> "The deposit may have been made";
                    });
    // #propose
    assertThat(get(message)).isEqualTo("The balance is 100");
  }

  @Test
  void session_keepsTheOrder() throws Exception {
    // #session
    RaftSession<Command, Result> session = client.renewingSession();
    CompletionStage<ProposalResult<Result>> first = session.propose(new Deposit("bob", 100));
    CompletionStage<ProposalResult<Result>> second = session.propose(new Withdraw("bob", 30));
    // #session
    assertThat(resultOf(first)).isEqualTo(new Result(true, 100));
    assertThat(resultOf(second)).isEqualTo(new Result(true, 70));
    session.close();
  }

  @Test
  void requestId_isAppliedOnce() throws Exception {
    RequestId id = RequestId.of("order-17", "deposit 100");
    CompletionStage<ProposalResult<Result>> outcome =
        client.proposeOnce(new Deposit("carol", 100), id);
    assertThat(resultOf(outcome).balance()).isEqualTo(100);
    assertThat(resultOf(client.proposeOnce(new Deposit("carol", 100), id)).balance())
        .isEqualTo(100);
  }

  @Test
  void requestId_refusesAnotherCommand() throws Exception {
    RequestId id = RequestId.forCommand("order-19");
    List<Command> batch = List.of(new Deposit("yara", 1), new Deposit("yara", 2));
    List<Command> other = List.of(new Deposit("yara", 1), new Deposit("yara", 3));
    resultOf(client.proposeOnce(new Deposit("zoe", 10), id));
    List<Result> results = resultOf(client.proposeAll("yara", batch, id));

    assertThatThrownBy(() -> get(client.proposeOnce(new Deposit("zoe", 99), id)))
        .hasCauseInstanceOf(RequestIdReusedException.class);
    assertThatThrownBy(() -> get(client.proposeAll("yara", other, id)))
        .hasCauseInstanceOf(RequestIdReusedException.class);
    assertThat(resultOf(client.proposeAll("yara", batch, id))).isEqualTo(results);
    assertThat(List.of(balanceOf("zoe"), balanceOf("yara"))).containsExactly(10L, 3L);
  }

  @Test
  void batch_goesOn_afterARefusedCommand() throws Exception {
    List<Command> commands = List.of(new Withdraw("dave", 5), new Deposit("dave", 100));
    RequestId id = RequestId.forCommand("order-18");
    CompletionStage<ProposalResult<List<Result>>> outcome = client.proposeAll("dave", commands, id);
    assertThat(resultOf(outcome)).containsExactly(new Result(false, 0), new Result(true, 100));
  }

  @Test
  void ticket_isAppliedByItsCommit() throws Exception {
    // #prepare
    CompletionStage<ProposalResult<Ticket>> prepared =
        client.prepare("erin", new Deposit("erin", 100), Duration.ofMinutes(15));
    // #prepare
    Ticket ticket = resultOf(prepared);
    assertThat(balanceOf("erin")).isZero();
    CompletionStage<ProposalResult<TicketOutcome<Result>>> decided = client.commit(ticket);
    assertThat(resultOf(decided)).isEqualTo(new TicketOutcome.Applied<>(new Result(true, 100)));
  }

  @Test
  void timer_appliesItsCommand() throws Exception {
    Instant due = Instant.now();
    // #timer
    CompletionStage<ProposalResult<Done>> set =
        client.setTimer("frank", "welcome-bonus", due, new Deposit("frank", 10));
    // #timer
    resultOf(set);
    await().atMost(Duration.ofMinutes(1)).until(() -> balanceOf("frank") == 10);
  }

  @Test
  void logToken_showsTheWriteAndStartsAStream() throws Exception {
    ProposalResult.Committed<Result> committed =
        (ProposalResult.Committed<Result>) get(client.propose(new Deposit("grace", 1)));
    // #token
    Token token = committed.token();
    CompletionStage<ReadResult<Result>> read = client.read("grace", ReadLevel.atLeast(token));
    // #token
    assertThat(((ReadResult.Answered<Result>) get(read)).result().balance()).isEqualTo(1);

    resultOf(client.propose(new Deposit("grace", 2)));
    // #stream
    Source<Command, NotUsed> commands =
        node.streams(application).after(token).mapConcat(entry -> entry.commands());
    // #stream
    var ofGrace = commands.filter(command -> command.account().equals("grace"));
    assertThat(get(ofGrace.runWith(Sink.head(), system))).isEqualTo(new Deposit("grace", 2));
  }

  @Test
  void waitingRead_isAnswered_afterADeposit() throws Exception {
    // #wait
    CompletionStage<ReadResult<Result>> funded =
        client.readWhen("rupert", result -> result.balance() >= 100, Duration.ofMinutes(2));
    // #wait
    resultOf(client.propose(new Deposit("rupert", 60)));
    resultOf(client.propose(new Deposit("rupert", 60)));
    assertThat(get(funded).resultOrThrow().balance()).isEqualTo(120);
  }

  @Test
  void reads_areAnswered() throws Exception {
    // #read
    CompletionStage<ReadResult<Result>> current = client.read("heidi", ReadLevel.LINEARIZABLE);
    // #read
    assertThat(get(current)).isInstanceOf(ReadResult.Answered.class);
    // #deadline
    CompletionStage<ReadResult<Result>> patient =
        client.read("heidi", ReadLevel.LINEARIZABLE, Duration.ofSeconds(20));
    // #deadline
    assertThat(get(patient)).isInstanceOf(ReadResult.Answered.class);
    // #stale
    CompletionStage<ReadResult<Result>> recent =
        client.read("heidi", ReadLevel.stale(Duration.ofSeconds(5)));
    // #stale
    assertThat(get(recent)).isInstanceOf(ReadResult.Answered.class);
  }

  @Test
  void renewingSession_proposesOnce_afterItsSessionHasExpired() throws Exception {
    RaftSession<Command, Result> session = client.renewingSession();
    assertThat(resultOf(session.propose(new Deposit("ivan", 1))).balance()).isEqualTo(1);

    // The timer's entry moves the log time beyond the session's time to live.
    Instant due = Instant.now().plus(SESSION_TIME_TO_LIVE).plusSeconds(1);
    resultOf(client.setTimer("ivan", "later", due, new Deposit("ivan", 10)));
    await().atMost(Duration.ofMinutes(1)).until(() -> balanceOf("ivan") == 11);

    assertThat(resultOf(session.propose(new Deposit("ivan", 1))).balance()).isEqualTo(12);
  }

  private long balanceOf(String account) throws Exception {
    ReadResult<Result> read = get(client.read(account, ReadLevel.LINEARIZABLE));
    return ((ReadResult.Answered<Result>) read).result().balance();
  }

  private static <T> T resultOf(CompletionStage<ProposalResult<T>> stage) throws Exception {
    ProposalResult<T> outcome = get(stage);
    assertThat(outcome).isInstanceOf(ProposalResult.Committed.class);
    return ((ProposalResult.Committed<T>) outcome).result();
  }
}
