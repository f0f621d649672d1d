package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.QueueOfferResult;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftFlow;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RequestId;
import org.raftactors.examples.wallet.Wallet;

/** The loads of a wallet. Each write results in its change of the weighted sum of the money. */
final class WalletLoads {

  private interface Writer {
    CompletionStage<ProposalResult<Wallet.Result>> write(Wallet.Command command, RequestId id);
  }

  /** An actor that has one request in flight, as an entity would. */
  private static final class Sender {
    volatile CompletableFuture<ProposalResult<Wallet.Result>> answer = new CompletableFuture<>();
    final ActorRef<ProposalResult<Wallet.Result>> actor;

    Sender(ActorSystem<?> system, Queue<Sender> idle) {
      Behavior<ProposalResult<Wallet.Result>> behavior =
          Behaviors.receiveMessage(
              outcome -> {
                var awaited = answer;
                idle.add(this);
                awaited.complete(outcome);
                return Behaviors.same();
              });
      actor = system.systemActorOf(behavior, "s" + UUID.randomUUID(), Props.empty());
    }
  }

  private record Context(RequestId id, CompletableFuture<ProposalResult<Wallet.Result>> answer) {}

  private final ActorSystem<?> system;
  private final RaftClient<Wallet.Command, String, Wallet.Result> client;
  private final ActorRef<RaftRequest<Wallet.Command, String, Wallet.Result>> ref;
  private final Queue<Sender> idle = Collections.asLifoQueue(new ConcurrentLinkedDeque<>());

  WalletLoads(ActorSystem<?> system, RaftClient<Wallet.Command, String, Wallet.Result> client) {
    this.system = system;
    this.client = client;
    this.ref = client.ref();
  }

  ObjectNode run(Work work) throws IOException {
    return switch (work.what()) {
      case "open" -> work.run(i -> deposit(client::proposeOnce, i, Bank.OPENING_CENTS));
      case "deposit" -> work.run(i -> deposit(client::proposeOnce, i, 1));
      case "message" -> work.run(i -> deposit(this::tell, i, 1));
      case "flow" -> throughFlow(work);
      case "transfer" -> work.run(i -> transfer(i, work.any()));
      case "read" -> work.run(i -> read(i, 0));
      case "audit" -> work.run(i -> read(i, Work.weight(i)));
      default -> throw Sayings.unknown(List.of(work.what()));
    };
  }

  Callers.Request deposit(int account) {
    return deposit(client::proposeOnce, account, 1);
  }

  private static Callers.Request deposit(Writer writer, int account, int cents) {
    return write(
        writer, new Wallet.Deposit(Work.account(account), cents), cents * Work.weight(account));
  }

  private Callers.Request transfer(int from, int to) {
    var command = new Wallet.Transfer(Work.account(from), Work.account(to), 1);
    return write(client::proposeOnce, command, Work.weight(to) - Work.weight(from));
  }

  private static Callers.Request write(Writer writer, Wallet.Command command, long change) {
    RequestId id = Work.newId();
    return () ->
        writer.write(command, id).thenApply(it -> it.resultOrThrow().accepted() ? change : 0);
  }

  private Callers.Request read(int account, long weight) {
    return () ->
        client
            .read(Work.account(account), ReadLevel.LINEARIZABLE)
            .thenApply(outcome -> weight * outcome.resultOrThrow().balance());
  }

  private CompletionStage<ProposalResult<Wallet.Result>> tell(
      Wallet.Command command, RequestId id) {
    Sender sender = Objects.requireNonNullElseGet(idle.poll(), () -> new Sender(system, idle));
    var answer = new CompletableFuture<ProposalResult<Wallet.Result>>();
    sender.answer = answer;
    ref.tell(RaftRequest.writeOnce(command, id, sender.actor));
    return answer;
  }

  /** The flow retries by itself, so its failure ends the load. */
  private ObjectNode throughFlow(Work work) {
    int window = Math.max(1, work.window());
    var stream =
        Source.<Pair<Wallet.Command, Context>>queue(window)
            .via(
                RaftFlow.of(client)
                    .withMaxInFlight(window)
                    .<Context>commandsWithIds((_, it) -> it.id()))
            .toMat(Sink.foreach(it -> it.second().answer().complete(it.first())), Keep.both())
            .run(system);
    Writer writer =
        (command, id) -> {
          Context context = new Context(id, new CompletableFuture<>());
          QueueOfferResult offer = stream.first().offer(Pair.create(command, context));
          if (!offer.isEnqueued()) {
            throw new IllegalStateException("the flow has not taken a command: " + offer);
          }
          return context.answer();
        };
    var load = FeatureServer.inThread(() -> work.run(i -> deposit(writer, i, 1)));
    CompletableFuture.anyOf(load, stream.second().toCompletableFuture()).join();
    stream.first().complete();
    return load.join();
  }
}
