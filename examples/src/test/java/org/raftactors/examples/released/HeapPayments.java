package org.raftactors.examples.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.examples.recipes.Transfers;
import org.raftactors.examples.recipes.Transfers.Balance;
import org.raftactors.examples.recipes.Transfers.Command;
import org.raftactors.examples.recipes.Transfers.Query;
import org.raftactors.examples.recipes.Transfers.Result;

/**
 * Payments of {@link Transfers}, whose state and outbox are on the heap. A round pays in five ways:
 * in a session, with a request id, with a committed ticket, with a ticket that stays open, and with
 * a timer that is due in an hour. Each payment has a bit of its own in the sum. A sample has the
 * first round in its snapshots, and the second round in its logs.
 *
 * @param directory keeps the names of the open tickets
 */
record HeapPayments(RaftClient<Command, Query, Result> client, Path directory) {

  static final String PAYER = "alice";
  static final String PAYEE = "bob";
  private static final long OPENING = 10_000;

  void open() {
    committed(client.propose(new Transfers.Open(PAYER, OPENING)));
    committed(client.propose(new Transfers.Open(PAYEE, 0)));
  }

  void record(int round) throws IOException {
    try (var session = client.renewingSession()) {
      committed(session.propose(payment(round, 1)));
    }
    payOnce(round);
    committed(client.commit(prepare(payment(round, 4))));
    committed(
        client.setTimer(PAYER, "due-" + round, Instant.now().plusSeconds(3600), payment(round, 8)));
    Files.writeString(ticketFile(round), prepare(payment(round, 16)).asText());
  }

  /** Retries and ends what these rounds have left, and returns the sum that they have paid. */
  long assertHoldsRounds(int rounds) throws IOException {
    long paid = 0;
    for (int round = 1; round <= rounds; round++) {
      payOnce(round);
      Ticket open = Ticket.parse(Files.readString(ticketFile(round)));
      assertThat(committed(client.commit(open))).isInstanceOf(TicketOutcome.Expired.class);
      paid += payment(round, 1 + 2 + 4 + 8).amount();
    }
    long left = OPENING - paid;
    await()
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(() -> assertThat(balance(PAYER).available()).isEqualTo(left));
    return paid;
  }

  Balance balance(String account) {
    var outcome = done(client.read(new Transfers.BalanceOf(account), ReadLevel.LINEARIZABLE));
    if (outcome instanceof ReadResult.Answered<Result> answered) {
      return (Balance) answered.result();
    }
    throw new AssertionError(outcome);
  }

  private void payOnce(int round) {
    RequestId id = RequestId.of("once-" + round, PAYEE.getBytes(UTF_8));
    assertThat(committed(client.proposeOnce(payment(round, 2), id)))
        .isEqualTo(new Transfers.Outcome(Transfers.Status.ACCEPTED));
  }

  private Ticket prepare(Command command) {
    return committed(client.prepare(PAYER, command, Duration.ofDays(1)));
  }

  private Path ticketFile(int round) {
    return directory.resolve("ticket-" + round);
  }

  private static Transfers.Send payment(int round, long bits) {
    return new Transfers.Send(PAYER, PAYEE, bits << (5 * (round - 1)));
  }

  static <R> R committed(CompletionStage<ProposalResult<R>> write) {
    ProposalResult<R> outcome = done(write);
    if (outcome instanceof ProposalResult.Committed<R> committed) {
      return committed.result();
    }
    throw new AssertionError(outcome);
  }
}
