package org.raftactors.cluster;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;

/** Ends the actor systems of tests. */
final class Endings {

  private Endings() {}

  /**
   * Terminates an actor system, and fails if that takes too long. A system with TLS is left alone
   * instead, because the shutdown of Pekko's remoting over TLS sometimes never completes. Its
   * connections no longer work by then.
   */
  static void end(ActorSystem<?> system, Duration within) {
    Config config = system.settings().config();
    if (!config.getString("pekko.remote.artery.transport").equals("tls-tcp")) {
      ActorTestKit.shutdown(system, within);
      return;
    }
    system.terminate();
    system
        .getWhenTerminated()
        .thenApply(done -> Done.done())
        .toCompletableFuture()
        .completeOnTimeout(Done.done(), 30, TimeUnit.SECONDS)
        .join();
  }
}
