package org.raftactors.examples.embedding;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.raftactors.admin.http.AdminRoutes;
import org.raftactors.admin.internal.http.UnguardedRoutes;

/** Serves the routes for operators to a test, which needs no token for them. */
public final class TicketOperators {

  private TicketOperators() {}

  /**
   * Serves them, on this machine only.
   *
   * @param system with the node, which may still be starting
   * @param port to listen at
   * @return the binding, with the address at which it listens
   */
  public static CompletionStage<ServerBinding> serve(ActorSystem<?> system, int port) {
    return Http.get(system)
        .newServerAt("127.0.0.1", port)
        .bind(UnguardedRoutes.of(system).orElse(AdminRoutes.page()));
  }
}
