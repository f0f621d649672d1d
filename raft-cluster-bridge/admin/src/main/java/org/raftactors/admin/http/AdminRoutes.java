package org.raftactors.admin.http;

import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.extractUnmatchedPath;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.reject;

import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.admin.internal.auth.Access;
import org.raftactors.admin.internal.auth.TokenGuard;
import org.raftactors.admin.internal.http.UnguardedRoutes;

/**
 * Routes for operators: a node's partitions, data, health and view of the cluster, a snapshot of a
 * replica, a backup, and the nodes and partitions of the cluster. All of them except the health
 * checks need an access token from the file that {@code raft-actors.security.tokens} names.
 *
 * <p>The setting {@code raft-actors.admin.server.port} serves these routes without any code. This
 * class is for an application that wants them on a server of its own.
 *
 * <p>Answers are JSON, but for the backup. Errors have the fields {@code error} and {@code message}
 * or {@code reason}; status 503 says that nothing was done, 504 that nobody knows.
 *
 * <p>This code serves the routes and the status page on the loopback interface:
 *
 * <pre>{@code
 * Http.get(system)
 *     .newServerAt("127.0.0.1", port)
 *     .bind(AdminRoutes.of(system).orElse(AdminRoutes.page()));
 * }</pre>
 *
 * <p>For HTTPS with the node's certificate, use {@code Security.httpsEngines}. If you serve the
 * routes below a path, add that path to each address that you give to the command line.
 *
 * <p>Pekko HTTP logs malformed headers with their tokens. So set {@code illegal-header-warnings}
 * and {@code error-logging-verbosity} to {@code off} in {@code pekko.http.server.parsing}.
 */
public final class AdminRoutes {

  private AdminRoutes() {}

  /**
   * The routes of a node, which need not have started: one that waits for others says so.
   *
   * @param system the actor system with the {@link org.raftactors.cluster.RaftNode}
   * @return {@code /health/...}, {@code /raft/...} and {@code /cluster/...}; rejects all other
   *     requests, for the application's own routes to take. Own routes below {@code /raft} or
   *     {@code /cluster} belong before it, unless they are to need a token, too.
   * @throws IllegalArgumentException if the file of tokens is bad
   */
  public static Route of(ActorSystem<?> system) {
    TokenGuard guard = new TokenGuard(system, Access::ofAdminRoutes);
    Route routes = UnguardedRoutes.behind(guard, UnguardedRoutes.of(system));
    return concat(below("health", routes), below("raft", routes), below("cluster", routes));
  }

  /** The guard answers whatever it refuses, so it must not see the application's requests. */
  private static Route below(String first, Route guarded) {
    return extractUnmatchedPath(
        path -> (path + "/").startsWith("/" + first + "/") ? guarded : reject());
  }

  /**
   * The status page. It is a route of its own, since an application may have another use for its
   * paths. Its files hold no data: the browser fetches that from the routes of {@link #of}, which
   * must be served beside it, and asks for a bearer token if these answer 401.
   *
   * <p>While the page is visible, it refreshes itself 2 s after each answer. If a request fails or
   * the data is 10 s old, the page turns grey and says "Stale". It keeps a token until its tab is
   * closed, and loads nothing from other hosts. With {@code #p3} in its address, it shows partition
   * 3 alone.
   *
   * @return {@code /} and its files below {@code /ui/}; rejects all other requests
   */
  public static Route page() {
    return UnguardedRoutes.page();
  }

  /**
   * The metrics of this process in the text format of Prometheus. The route has a Micrometer
   * registry of its own, which it fills at the first request. Make it once for an actor system.
   *
   * @param system the actor system of a node, or of a client without a replica
   * @return {@code /metrics}, which needs a token as {@link #of} does, and answers 404 unless
   *     {@code raft-cluster-metrics} is on the class path; rejects all other requests
   */
  public static Route metrics(ActorSystem<?> system) {
    TokenGuard guard = new TokenGuard(system, Access::ofAdminRoutes);
    return below("metrics", guard.guard(UnguardedRoutes.metrics(system)));
  }
}
