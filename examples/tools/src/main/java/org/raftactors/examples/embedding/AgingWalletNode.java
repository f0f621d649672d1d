package org.raftactors.examples.embedding;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.WebCallers;
import org.raftactors.examples.FailedMain;
import org.raftactors.examples.wallet.Wallet;
import org.raftactors.examples.wallet.WalletRoutes;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** A node of the first service that measures its own process. Only the chaos runner starts it. */
public final class AgingWalletNode {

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
    node.start(application);
    int maxRequests = system.settings().config().getInt("http-max-requests");
    var routes = new WalletRoutes(new WebCallers<>(node.client(application), maxRequests)).all();
    server.start(
        system, (request, id) -> routes.answer(request, Map.of("Idempotency-Key", id), ""));
  }
}
