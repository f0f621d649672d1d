package org.raftactors.examples.embedding;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.RequestIdReusedException;

/** One node of the account service, with a small HTTP interface. */
final class AccountService {

  private record Reply(int status, String text) {}

  private final RaftClient<Accounts.Command, String, Accounts.Result> client;

  private AccountService(RaftClient<Accounts.Command, String, Accounts.Result> client) {
    this.client = client;
  }

  public static void main(String[] args) throws IOException {
    start(ConfigFactory.load("accounts"));
  }

  static ActorSystem<Void> start(Config config) throws IOException {
    InetAddress localhost = InetAddress.getLoopbackAddress();
    HttpServer http =
        HttpServer.create(new InetSocketAddress(localhost, config.getInt("http-port")), 0);

    RaftApplication<Accounts.Command, String, Accounts.Result> application =
        RaftApplication.of(Accounts.CODECS, partition -> new Accounts());
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "accounts", config);
    RaftNode node = RaftNode.get(system);
    node.start(application);
    AccountService service = new AccountService(node.client(application));

    ExecutorService threads = Executors.newFixedThreadPool(16);
    http.setExecutor(threads);
    http.createContext("/", service::handle);
    http.start();
    system.getWhenTerminated().thenRun(() -> http.stop(0)).thenRun(threads::shutdown);
    return system;
  }

  private Reply write(Accounts.Command command, RequestId id) {
    ProposalResult<Accounts.Result> outcome =
        client.propose(command.account(), command, id).toCompletableFuture().join();
    if (outcome instanceof ProposalResult.Committed<Accounts.Result> committed) {
      Accounts.Result result = committed.result();
      return result.accepted()
          ? new Reply(200, "balance " + result.balance())
          : new Reply(409, "refused, balance " + result.balance());
    }
    if (outcome instanceof ProposalResult.Rejected<Accounts.Result> rejected) {
      return new Reply(503, "this attempt was not applied: " + rejected.detail());
    }
    return new Reply(504, "this attempt may have been applied: " + outcome);
  }

  private Reply read(String account) {
    ReadResult<Accounts.Result> outcome =
        client.read(account, account, ReadLevel.LINEARIZABLE).toCompletableFuture().join();
    if (outcome instanceof ReadResult.Answered<Accounts.Result> answered) {
      return new Reply(200, "balance " + answered.result().balance());
    }
    return new Reply(503, "no answer: " + outcome);
  }

  private Reply route(String method, String[] path) {
    if (method.equals("GET") && path.length == 1) {
      return read(path[0]);
    }
    if (method.equals("POST") && path.length == 4 && path[1].matches("deposit|withdraw")) {
      long amount = Long.parseLong(path[2]);
      Accounts.Command command =
          path[1].equals("deposit")
              ? new Accounts.Deposit(path[0], amount)
              : new Accounts.Withdraw(path[0], amount);
      byte[] content = (path[1] + " " + amount).getBytes(UTF_8);
      return write(command, RequestId.of(path[3], content));
    }
    return new Reply(404, "use GET /ACCOUNT, or POST /ACCOUNT/(deposit|withdraw)/AMOUNT/ID");
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Reply reply;
      try {
        String[] path = exchange.getRequestURI().getPath().substring(1).split("/", -1);
        reply = route(exchange.getRequestMethod(), path);
      } catch (IllegalArgumentException e) {
        reply = new Reply(400, "bad request: " + e.getMessage());
      } catch (CompletionException e) {
        boolean reused = e.getCause() instanceof RequestIdReusedException;
        reply =
            reused
                ? new Reply(422, "this id belongs to another request")
                : new Reply(500, e.toString());
      }
      byte[] body = (reply.text() + "\n").getBytes(UTF_8);
      exchange.sendResponseHeaders(reply.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
