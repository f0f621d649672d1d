package org.raftactors.cluster;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.LoggerFactory;

/** Ends the actor systems of tests. */
final class Endings {

  private Endings() {}

  /**
   * Terminates an actor system, and fails if that takes too long. A system with TLS loses its
   * sockets instead, because the shutdown of Pekko's remoting over TLS sometimes never completes.
   * Its connections no longer work by then.
   */
  static void end(ActorSystem<?> system, Duration within) {
    Config config = system.settings().config();
    if (!config.getString("pekko.remote.artery.transport").equals("tls-tcp")) {
      ActorTestKit.shutdown(system, within);
      return;
    }
    system.terminate();
    if (!endsSoon(system)) {
      dump(system);
      // The next system may need the port.
      system
          .classicSystem()
          .actorSelection("/system/IO-TCP")
          .tell(PoisonPill.getInstance(), ActorRef.noSender());
      var unused = endsSoon(system);
    }
  }

  /** Prints what still runs, because the trigger of the hanging shutdown is unknown. */
  private static void dump(ActorSystem<?> system) {
    StringBuilder text = new StringBuilder(system.address() + " has not terminated:\n");
    text.append(system.printTree());
    Thread.getAllStackTraces()
        .forEach(
            (thread, frames) -> {
              text.append("\n\n" + thread.getName() + " " + thread.getState());
              Stream.of(frames).forEach(frame -> text.append("\n  at " + frame));
            });
    LoggerFactory.getLogger(Endings.class).error("{}", text);
  }

  private static boolean endsSoon(ActorSystem<?> system) {
    return system
        .getWhenTerminated()
        .thenApply(done -> true)
        .toCompletableFuture()
        .completeOnTimeout(false, 15, TimeUnit.SECONDS)
        .join();
  }
}
