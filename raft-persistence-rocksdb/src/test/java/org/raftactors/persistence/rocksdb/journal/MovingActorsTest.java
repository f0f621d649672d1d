package org.raftactors.persistence.rocksdb.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.TestSystems;

class MovingActorsTest {

  @Test
  void recovery_fails_forEntitiesAndSingletons(@TempDir Path directory) {
    ActorSystem system = TestSystems.start(directory);
    try {
      assertThat(recoverBelow("sharding", system))
          .contains("/system/sharding/cart", "raft-cluster-persistence");
      assertThat(recoverBelow("singletonManagerJobs", system)).contains("may move");
      assertThat(recoverBelow("other", system)).isEqualTo("recovered");
    } finally {
      TestSystems.stop(system);
    }
  }

  private static String recoverBelow(String parent, ActorSystem system) {
    var outcome = new CompletableFuture<String>();
    ((ExtendedActorSystem) system)
        .systemActorOf(Props.create(Parent.class, () -> new Parent(outcome)), parent);
    return TestSystems.await(outcome);
  }

  private static final class Parent extends AbstractActor {
    Parent(CompletableFuture<String> outcome) {
      Adapter.spawn(getContext(), Behaviors.<String>setup(context -> new Cart(outcome)), "cart");
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().build();
    }
  }

  private static final class Cart extends EventSourcedBehavior<String, String, String> {
    private final CompletableFuture<String> outcome;

    Cart(CompletableFuture<String> outcome) {
      super(PersistenceId.ofUniqueId("cart"));
      this.outcome = outcome;
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<String, String, String> commandHandler() {
      return (state, command) -> Effect().none();
    }

    @Override
    public EventHandler<String, String> eventHandler() {
      return (state, event) -> state;
    }

    @Override
    public SignalHandler<String> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(RecoveryCompleted.class, (state, signal) -> outcome.complete("recovered"))
          .onSignal(
              RecoveryFailed.class,
              (state, signal) -> outcome.complete(signal.getFailure().getMessage()))
          .build();
    }
  }
}
