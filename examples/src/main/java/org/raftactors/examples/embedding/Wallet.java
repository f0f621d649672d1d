package org.raftactors.examples.embedding;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.RequestIdReusedException;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** Accounts with balances in cents. A query is the name of an account. */
final class Wallet implements DiskMachine<Wallet.Command, String, Wallet.Result> {

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Deposit.class, name = "deposit"),
    @JsonSubTypes.Type(value = Withdraw.class, name = "withdraw"),
    @JsonSubTypes.Type(value = Transfer.class, name = "transfer")
  })
  sealed interface Command {
    String account();

    int cents();
  }

  record Deposit(String account, int cents) implements Command {}

  record Withdraw(String account, int cents) implements Command {}

  record Transfer(String account, String to, int cents) implements Command {}

  record Result(boolean accepted, long balance) {}

  static final Codecs<Command, String, Result> CODECS =
      new Codecs<>(
              CborCodec.evolving(Command.class).strict(),
              PlainCodecs.TEXT,
              CborCodec.evolving(Result.class).ignoringUnknownFields())
          .withKeys(Command::account, account -> account);

  private static final Codec<Long> CENTS = CborCodec.of(Long.class);

  @Override
  public Result apply(ApplyContext context, Command command, DiskState state) {
    Rows rows = state.of(command.account());
    Optional<Long> stored = rows.get("balance", CENTS);
    long before = stored.orElse(0L);
    long after = command instanceof Deposit ? before + command.cents() : before - command.cents();
    if (command.cents() <= 0 || after < 0) {
      return new Result(false, before);
    }
    if (stored.isEmpty() && context.sender().isPresent()) {
      String payer = context.sender().get(); // The payee has no account, so refund the money.
      rows.send(payer, new Deposit(payer, command.cents()));
      return new Result(false, before);
    }
    if (command instanceof Transfer transfer) {
      rows.send(transfer.to(), new Deposit(transfer.to(), transfer.cents()));
    }
    rows.put("balance", CENTS, after);
    return new Result(true, after);
  }

  @Override
  public Result query(String account, DiskState state) {
    return new Result(true, state.of(account).get("balance", CENTS).orElse(0L));
  }

  static RaftApplication<Command, String, Result> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Wallet()));
  }

  record Reply(int status, String text) {}

  private static final Pattern READ = Pattern.compile("GET /(\\w{1,64})");
  private static final Pattern WRITE =
      Pattern.compile("POST /(\\w{1,64})/(deposit|withdraw|transfer/(\\w{1,64}))/(\\d{1,9})");

  static Reply answer(RaftClient<Command, String, Result> client, String request, String id) {
    var read = READ.matcher(request);
    if (read.matches()) {
      var outcome = client.read(read.group(1), ReadLevel.LINEARIZABLE).toCompletableFuture().join();
      return outcome instanceof ReadResult.Answered<Result> answered
          ? new Reply(200, "balance " + answered.result().balance())
          : new Reply(503, outcome.toString());
    }
    var write = WRITE.matcher(request);
    if (!write.matches() || id.isEmpty()) {
      return new Reply(400, "unknown request, or no Idempotency-Key");
    }
    int cents = Integer.parseInt(write.group(4));
    Command command =
        switch (write.group(2)) {
          case "deposit" -> new Deposit(write.group(1), cents);
          case "withdraw" -> new Withdraw(write.group(1), cents);
          default -> new Transfer(write.group(1), write.group(3), cents);
        };
    try {
      var sent = client.proposeOnce(command, RequestId.of(id, request.getBytes(UTF_8)));
      return reply(sent.toCompletableFuture().join());
    } catch (CompletionException e) {
      return new Reply(e.getCause() instanceof RequestIdReusedException ? 422 : 500, e.toString());
    }
  }

  private static Reply reply(ProposalResult<Result> outcome) {
    if (outcome instanceof ProposalResult.Committed<Result> committed) {
      Result result = committed.result();
      return new Reply(result.accepted() ? 200 : 409, "balance " + result.balance());
    }
    if (outcome instanceof ProposalResult.Unknown<Result> unknown) {
      return new Reply(
          unknown.reason() == UnknownReason.RESULT_LOST ? 410 : 504, unknown.toString());
    }
    return new Reply(503, outcome.toString());
  }

  public static void main(String[] args) throws IOException {
    start(ConfigFactory.load("wallet"));
  }

  static ActorSystem<Void> start(Config config) throws IOException {
    var port = new InetSocketAddress(InetAddress.getLoopbackAddress(), config.getInt("http-port"));
    var http = HttpServer.create(port, 0);

    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "wallet", config);
    var application = application(system);
    RaftNode node = RaftNode.get(system);
    node.start(application); // Early requests wait for the start.
    var client = node.client(application);

    var threads = Executors.newFixedThreadPool(16);
    http.setExecutor(threads);
    http.createContext("/", exchange -> serve(client, exchange));
    http.start();
    system.getWhenTerminated().thenRun(() -> http.stop(0)).thenRun(threads::shutdown);
    return system;
  }

  private static void serve(RaftClient<Command, String, Result> client, HttpExchange exchange)
      throws IOException {
    try (exchange) {
      String request = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
      String id = exchange.getRequestHeaders().getFirst("Idempotency-Key");
      Reply reply = answer(client, request, Objects.requireNonNullElse(id, ""));
      exchange.sendResponseHeaders(reply.status(), 0);
      exchange.getResponseBody().write((reply.text() + "\n").getBytes(UTF_8));
    }
  }
}
