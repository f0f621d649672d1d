package org.raftactors.examples.wallet;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Rejection;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.RequestIdReusedException;
import org.raftactors.examples.wallet.Wallet.Command;
import org.raftactors.examples.wallet.Wallet.Result;

// #api
/** Turns HTTP requests into commands and queries, and their outcomes into replies. */
public record WalletApi(RaftClient<Command, String, Result> client) {

  public record Reply(int status, String text, long retryAfterSeconds) {
    public Reply(int status, String text) {
      this(status, text, 0);
    }
  }

  static final String EARLIER_ATTEMPT = "An earlier attempt with this id may have been applied.";

  private static final Pattern READ = Pattern.compile("GET /([\\w-]{1,64})");
  private static final Pattern WRITE =
      Pattern.compile("POST /([\\w-]{1,64})/(deposit|withdraw|transfer/([\\w-]{1,64}))/(\\d{1,9})");
  private static final String RULES =
      """
      Use GET /ACCOUNT, or POST /ACCOUNT/ACTION/CENTS with deposit, withdraw or transfer/ACCOUNT.
      An account has 1 to 64 ASCII letters, digits, - or _. The cents have 1 to 9 digits.\
      """;

  /** Answers a method with a path, such as {@code GET /alice}. A write needs an id. */
  public CompletionStage<Reply> answer(String request, String id) {
    return answer(request, id, Optional.empty());
  }

  /** Answers within the given time, or else within the deadlines of the settings. */
  public CompletionStage<Reply> answer(String request, String id, Optional<Duration> within) {
    Matcher read = READ.matcher(request);
    if (read.matches()) {
      String account = read.group(1);
      return within
          .map(time -> client.read(account, account, ReadLevel.LINEARIZABLE, time))
          .orElseGet(() -> client.read(account, ReadLevel.LINEARIZABLE))
          .thenApply(WalletApi::ofRead);
    }
    Matcher write = WRITE.matcher(request);
    if (!write.matches()) {
      return refuse("'" + request + "' is not a valid request.\n" + RULES);
    }
    if (id.isBlank()) {
      return refuse("'" + request + "' needs a unique id in the header Idempotency-Key.");
    }
    RequestId once = RequestId.of(id, request);
    return within
        .map(time -> client.proposeOnce(command(write), once, time))
        .orElseGet(() -> client.proposeOnce(command(write), once))
        .thenApply(WalletApi::ofWrite)
        .exceptionally(WalletApi::ofFailure);
  }

  private static Command command(Matcher write) {
    int cents = Integer.parseInt(write.group(4));
    return switch (write.group(2)) {
      case "deposit" -> new Wallet.Deposit(write.group(1), cents);
      case "withdraw" -> new Wallet.Withdraw(write.group(1), cents);
      default -> new Wallet.Transfer(write.group(1), write.group(3), cents);
    };
  }

  private static Reply ofRead(ReadResult<Result> outcome) {
    return outcome instanceof ReadResult.Answered<Result> answered
        ? new Reply(200, "balance " + answered.result().balance())
        : ofRejection((Rejection) outcome, outcome.toString());
  }

  private static Reply ofWrite(ProposalResult<Result> outcome) {
    if (outcome instanceof ProposalResult.Committed<Result> committed) {
      Result result = committed.result();
      return new Reply(result.accepted() ? 200 : 409, "balance " + result.balance());
    }
    if (outcome instanceof ProposalResult.Unknown<Result> unknown) {
      int status = unknown.reason() == UnknownReason.RESULT_LOST ? 410 : 504;
      return new Reply(status, unknown.toString());
    }
    return ofRejection((Rejection) outcome, outcome + "\n" + EARLIER_ATTEMPT);
  }

  private static Reply ofRejection(Rejection rejection, String text) {
    long seconds = Math.max(1, rejection.retryAfter().plusMillis(999).toSeconds());
    return new Reply(503, text, rejection.retryCanHelp() ? seconds : 0);
  }

  private static Reply ofFailure(Throwable failure) {
    return failure.getCause() instanceof RequestIdReusedException
        ? new Reply(422, "This Idempotency-Key was used for another request of this account.")
        : new Reply(500, failure.toString());
  }

  private static CompletionStage<Reply> refuse(String reason) {
    return CompletableFuture.completedStage(new Reply(400, reason));
  }
}
// #api
