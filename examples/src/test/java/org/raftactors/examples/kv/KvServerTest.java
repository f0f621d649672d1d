package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.fixtures.Await;

@Tag("long")
class KvServerTest {

  /** The phases that stop a server in order may have passed already. */
  @Test
  void server_doesNotStart_whileTheActorSystemShutsDown() throws Exception {
    ActorSystem<Void> ending = ActorSystem.create(Behaviors.empty(), "ending");
    CompletableFuture<Done> reached = new CompletableFuture<>();
    CompletableFuture<Done> goOn = new CompletableFuture<>();
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(ending);
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
        "hold",
        () -> {
          reached.complete(Done.getInstance());
          return goOn;
        });
    CompletionStage<Done> ended = shutdown.runAll(CoordinatedShutdown.unknownReason());
    Await.get(reached);
    try {
      assertThatIllegalStateException()
          .isThrownBy(() -> ServedStore.serve(ending, new FakeBackend(), FakeBackend.limits()))
          .withMessageContaining("shutting down");
    } finally {
      goOn.complete(Done.getInstance());
      Await.get(ended);
    }
  }
}
