package org.raftactors.cluster.nodesim.clients;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.FunctionRef;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.nodesim.process.World;
import scala.runtime.BoxedUnit;

/** Sends every third plain request as a message to the client's actor reference. */
public final class ByMessage {
  private final World world;
  private int requests;

  ByMessage(World world) {
    this.world = world;
  }

  CompletionStage<ProposalResult<String>> write(
      ActorSystem<?> system,
      RaftClient<String, String, String> client,
      String key,
      String command) {
    return ++requests % 3 == 0
        ? ask(system, client, replyTo -> RaftRequest.write(key, command, replyTo))
        : client.propose(key, command, Calls.DEADLINE);
  }

  CompletionStage<ProposalResult<String>> writeInOrder(
      ActorSystem<?> system,
      RaftClient<String, String, String> client,
      String key,
      String command) {
    return ask(system, client, replyTo -> RaftRequest.writeInOrder(key, command, replyTo));
  }

  CompletionStage<ReadResult<String>> read(
      ActorSystem<?> system,
      RaftClient<String, String, String> client,
      String key,
      ReadLevel level) {
    return ++requests % 3 == 0
        ? ask(system, client, replyTo -> RaftRequest.read(key, key, level, replyTo))
        : client.read(key, key, level, Calls.DEADLINE);
  }

  private <A> CompletionStage<A> ask(
      ActorSystem<?> system,
      RaftClient<String, String, String> client,
      Function<ActorRef<A>, RaftRequest<String, String, String>> request) {
    return ask(world, system, client.ref(Calls.DEADLINE), request);
  }

  /** Unlike Pekko's ask, this one has no timeout, and notices a second answer. */
  @SuppressWarnings("unchecked") // the request's type names its answer
  public static <A> CompletionStage<A> ask(
      World world,
      ActorSystem<?> system,
      ActorRef<RaftRequest<String, String, String>> client,
      Function<ActorRef<A>, RaftRequest<String, String, String>> request) {
    CompletableFuture<A> answer = new CompletableFuture<>();
    ExtendedActorSystem classic = (ExtendedActorSystem) system.classicSystem();
    FunctionRef replyTo =
        new FunctionRef(
            classic.provider().tempPath(),
            classic.provider(),
            classic,
            (sender, message) -> {
              if (!answer.complete((A) message)) {
                world.fail("answers", "a message was answered a second time, with " + message);
              }
              return BoxedUnit.UNIT;
            });
    world.count("request by message");
    client.tell(request.apply(Adapter.toTyped(replyTo)));
    return answer;
  }
}
