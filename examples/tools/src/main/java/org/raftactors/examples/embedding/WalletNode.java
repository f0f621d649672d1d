package org.raftactors.examples.embedding;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.examples.wallet.Wallet;

/** A node of the first service without its HTTP server, for the project's tools. */
public final class WalletNode {

  private final RaftClient<Wallet.Command, String, Wallet.Result> client;

  /** Starts the node with a state machine for the wallet's commands, and waits for that. */
  public WalletNode(
      ActorSystem<?> system, RaftApplication<Wallet.Command, String, Wallet.Result> application) {
    RaftNode node = RaftNode.get(system);
    node.start(application).toCompletableFuture().join();
    client = node.client(application);
  }

  /** Gives the new balance, or fails unless the deposit is committed. */
  public CompletionStage<Long> deposit(String id, String account, int cents) {
    return write(id, "POST /" + account + "/deposit/" + cents, new Wallet.Deposit(account, cents));
  }

  /** Gives the payer's new balance, or fails unless the debit is committed. */
  public CompletionStage<Long> transfer(String id, String from, String to, int cents) {
    String request = "POST /" + from + "/transfer/" + to + "/" + cents;
    return write(id, request, new Wallet.Transfer(from, to, cents));
  }

  /** Reads a balance linearizably. */
  public CompletionStage<Long> balance(String account) {
    return client
        .read(account, ReadLevel.LINEARIZABLE)
        .thenApply(outcome -> outcome.resultOrThrow().balance());
  }

  private CompletionStage<Long> write(String id, String request, Wallet.Command command) {
    return client
        .proposeOnce(command, RequestId.of(id, request))
        .thenApply(
            outcome -> {
              Wallet.Result result = outcome.resultOrThrow();
              if (!result.accepted()) {
                throw new IllegalStateException("the wallet has declined " + request);
              }
              return result.balance();
            });
  }
}
