package org.raftactors.cluster.scenarios.process;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.Register;

/** A program with a node, as the README shows it. */
final class SmallService {

  /** The argument with which the main thread never ends. */
  static final String KEEPS_A_THREAD = "thread";

  /** The argument with which the program makes another node, and then ends normally. */
  static final String GOES_ON = "again";

  private SmallService() {}

  /**
   * Runs it.
   *
   * @param arguments the status to end with if the node is refused; none: none of its own
   */
  public static void main(String[] arguments) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "small", ConfigFactory.load());
    RaftNode node = RaftNode.get(system);
    node.start(Register.APPLICATION)
        .whenComplete(
            (started, failure) -> {
              if (failure != null) {
                system.terminate();
              }
            });
    if (List.of(arguments).contains(KEEPS_A_THREAD)) {
      new CompletableFuture<>().join();
    } else if (List.of(arguments).contains(GOES_ON)) {
      system.getWhenTerminated().toCompletableFuture().join();
      ActorSystem<Void> next = ActorSystem.create(Behaviors.empty(), "small", ConfigFactory.load());
      RaftNode.get(next);
      next.terminate();
    } else if (arguments.length > 0) {
      system.getWhenTerminated().toCompletableFuture().join();
      System.exit(Integer.parseInt(arguments[0]));
    }
  }
}
