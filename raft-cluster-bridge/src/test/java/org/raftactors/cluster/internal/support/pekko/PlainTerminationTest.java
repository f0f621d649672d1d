package org.raftactors.cluster.internal.support.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The reason of the coordinated shutdown decides whether Pekko ends the process. */
class PlainTerminationTest {

  @ParameterizedTest
  @CsvSource({"raft-guest.conf, false", "raft-node.conf, false", "raft-guest.conf, true"})
  void member_doesNotCountAsDowned_whenItsActorSystemTerminates(String include, boolean crashes) {
    String settings =
        """
        include required(classpath("%s"))
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
        pekko.remote.artery.bind.bind-timeout = 60s
        pekko.cluster.jmx.enabled = off
        pekko.coordinated-shutdown.run-by-actor-system-terminate = off
        pekko.coordinated-shutdown.phases.service-stop.recover = off
        """
            .formatted(include);
    Behavior<String> guardian =
        Behaviors.receiveMessage(
            message -> {
              throw new IllegalStateException(message);
            });
    ActorSystem<String> system =
        ActorSystem.create(
            guardian, "plain", ConfigFactory.load(ConfigFactory.parseString(settings)));
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    // A wrong reason must fail this test, and not end its JVM.
    shutdown.addTask(
        CoordinatedShutdown.PhaseServiceStop(),
        "never-exit",
        () -> CompletableFuture.failedStage(new IllegalStateException("no further phases")));

    if (crashes) {
      system.tell("the guardian fails");
    } else {
      system.terminate();
    }

    assertThat(system.getWhenTerminated()).succeedsWithin(Duration.ofSeconds(60));
    assertThat(shutdown.getShutdownReason())
        .contains(CoordinatedShutdown.actorSystemTerminateReason());
  }
}
