package org.raftactors.examples.embedding;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.raftactors.ApplyContext;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.WebCallers;
import org.raftactors.cluster.WebReply;
import org.raftactors.examples.FailedMain;
import org.raftactors.examples.wallet.Wallet;
import org.raftactors.examples.wallet.WalletRoutes;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RaftView;
import org.raftactors.state.Search;
import org.raftactors.state.StateStore;
import org.raftactors.state.Term;
import org.raftactors.state.ViewPage;

/** A node of the first service that measures its own process. Only the chaos runner starts it. */
public final class AgingWalletNode {

  /** Leaves every fifth balance out, so that rows come and go. Rich accounts are always listed. */
  private static final RaftView<Long> BY_BALANCE =
      RaftView.of(
          "by-balance",
          "balance",
          Long.class,
          cents -> cents % 5 == 0 && cents < 900_000_000 ? List.of() : List.of(Term.of(cents)));

  private AgingWalletNode() {}

  /**
   * One build of the wallet. Each build charges another fee for a withdrawal, and answers with that
   * fee in place of the balance. So money is wrong if another build decides a command again.
   */
  private record Build(Wallet wallet, int fee)
      implements DiskMachine<Wallet.Command, String, Wallet.Result> {
    @Override
    public Wallet.Result apply(ApplyContext context, Wallet.Command command, DiskState state) {
      if (command instanceof Wallet.Withdraw) {
        var withFee = new Wallet.Withdraw(command.account(), command.cents() + fee);
        return new Wallet.Result(wallet.apply(context, withFee, state).accepted(), fee);
      }
      return wallet.apply(context, command, state);
    }

    @Override
    public Wallet.Result query(String account, DiskState state) {
      return wallet.query(account, state);
    }
  }

  /**
   * Runs the node. System properties override the settings of the first service.
   *
   * @param arguments the host and the port for the load, and the file with the number of the build
   * @throws IOException if the port is in use, or the file cannot be read
   */
  public static void main(String[] arguments) throws IOException {
    FailedMain.endsProcess();
    var build = new Build(new Wallet(), Integer.parseInt(Files.readString(Path.of(arguments[2]))));
    var server = new AgingServer(arguments[0], Integer.parseInt(arguments[1]));
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "wallet", ConfigFactory.load("wallet"));
    server.noteLaunch();
    var application = RaftApplication.of(Wallet.CODECS, StateStore.get(system).recording(build));
    RaftNode node = RaftNode.get(system);
    node.start(application, BY_BALANCE);
    var client = node.client(application);
    int maxRequests = system.settings().config().getInt("http-max-requests");
    var routes = new WalletRoutes(new WebCallers<>(client, maxRequests)).all();
    server.start(
        system,
        (request, id) -> {
          if (request.startsWith("GET /-/view/")) {
            String[] words = request.split("/", -1);
            return page(client, Search.all().from(Long.parseLong(words[3])).page(words[4]));
          }
          return request.equals("GET /-/rows")
              ? rows(client, system)
              : routes.answer(request, Map.of("Idempotency-Key", id), "");
        });
  }

  /** The function never changes or throws, so the runner must not retry these two causes. */
  private static CompletionStage<WebReply> page(RaftClient<?, ?, ?> client, Search search) {
    List<RejectCause> wrong = List.of(RejectCause.VIEW_CHANGED, RejectCause.VIEW_STOPPED);
    return client
        .find(BY_BALANCE, search.limit(1_000))
        .thenApply(
            result ->
                result instanceof Rejection no && wrong.contains(no.cause())
                    ? WebReply.of(409, no.cause().code())
                    : WebReply.ofRead(result, page -> WebReply.of(200, linesOf(page))));
  }

  private static String linesOf(ViewPage<Long> page) {
    return page.rows().stream()
        .map(row -> "\n" + row.key() + " " + row.value())
        .collect(Collectors.joining("", "next " + page.next().orElse(""), ""));
  }

  private static CompletionStage<WebReply> rows(RaftClient<?, ?, ?> client, ActorSystem<?> system) {
    return client
        .rows("balance")
        .map(row -> row.key() + " " + row.value(Long.class))
        .runWith(Sink.seq(), system)
        .thenApply(lines -> WebReply.of(200, String.join("\n", lines)))
        .exceptionally(failure -> WebReply.of(503, failure.toString()));
  }
}
