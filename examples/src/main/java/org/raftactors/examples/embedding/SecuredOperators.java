package org.raftactors.examples.embedding;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.raftactors.admin.auth.Access;
import org.raftactors.admin.auth.TokenGuard;
import org.raftactors.admin.http.AdminRoutes;
import org.raftactors.security.Security;

/** Lets operators who have a token ask a node over HTTPS. */
public final class SecuredOperators {

  private SecuredOperators() {}

  /**
   * Serves them with the node's certificate.
   *
   * @param system with the node, TLS and tokens
   * @param host to listen at
   * @param port to listen at
   * @return the binding, with the address at which it listens
   */
  public static CompletionStage<ServerBinding> serve(ActorSystem<?> system, String host, int port) {
    // #secured
    TokenGuard tokens = new TokenGuard(system, Access::ofAdminRoutes);
    Supplier<SSLEngine> engines = Security.get(system).httpsEngines().orElseThrow();
    return Http.get(system)
        .newServerAt(host, port)
        .enableHttps(ConnectionContext.httpsServer(engines::get))
        .bind(tokens.guard(AdminRoutes.of(system).orElse(AdminRoutes.page())));
    // #secured
  }
}
