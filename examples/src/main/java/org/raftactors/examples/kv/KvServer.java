package org.raftactors.examples.kv;

import java.io.IOException;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.admin.internal.server.HttpsSettings;
import org.raftactors.http.WebRoutes;
import org.raftactors.http.WebServer;
import org.raftactors.internal.support.security.NodeSecurity;

/**
 * Opens the HTTP port of the service, and closes it with the actor system. It does not use {@code
 * RaftNode.serve}, because the port also has the routes for operators, which must answer while the
 * node starts.
 */
final class KvServer {

  private KvServer() {}

  /**
   * Adds the routes of the service to the given ones, and starts to listen.
   *
   * @return the scheme of the server's addresses
   * @throws IllegalStateException if the actor system has begun to shut down
   */
  static String open(
      ActorSystem<?> system,
      String host,
      int port,
      WebRoutes routes,
      KvBackend backend,
      KvLimits limits)
      throws IOException {
    Supplier<SSLEngine> tls = HttpsSettings.engines(system, "kv.https").orElse(null);
    if (tls == null) {
      NodeSecurity.get(system).checkPlainText("HTTP", host);
    }
    KvAccess access = new KvAccess(system, InetAddress.getByName(host), port);
    OperatorRoutes operators = new OperatorRoutes(system, access.guarded(backend.adminRoutes()));
    new KvRoutes(backend, limits).addTo(routes, operators::answer);
    WebServer server =
        WebServer.open(host, port, routes, tls, new KvPolicy(system, limits, access));
    closeWith(system, server);
    access.publishToken();
    return tls == null ? "http" : "https";
  }

  private static void closeWith(ActorSystem<?> system, WebServer server) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    Supplier<CompletableFuture<Done>> close =
        () ->
            CompletableFuture.runAsync(server::close, task -> new Thread(task, "kv-stop").start())
                .thenApply(closed -> Done.getInstance());
    shutdown.addTask(CoordinatedShutdown.PhaseServiceRequestsDone(), "http", close::get);
    var unused = system.getWhenTerminated().thenCompose(done -> close.get());
    // A shutdown that began earlier may have passed that phase.
    if (shutdown.getShutdownReason().isPresent()) {
      server.close();
      throw new IllegalStateException("the node is shutting down, so it serves no requests");
    }
  }
}
