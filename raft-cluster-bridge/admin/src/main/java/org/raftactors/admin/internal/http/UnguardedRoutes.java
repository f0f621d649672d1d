package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.concat;

import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.admin.internal.auth.TokenGuard;
import org.raftactors.cluster.RaftNode;

/**
 * The routes of {@link org.raftactors.admin.http.AdminRoutes}, for a server of this project that
 * checks the callers.
 */
public final class UnguardedRoutes {

  private UnguardedRoutes() {}

  /** {@return the routes of {@link org.raftactors.admin.http.AdminRoutes#of}} */
  public static Route of(ActorSystem<?> system) {
    return concat(
        BasicRoutes.of(new RunningNode(system)),
        new ReadinessRoutes(system).create(),
        new MessageRoutes(RaftNode.get(system).cluster()).create(),
        new CallRoutes(RaftNode.get(system).cluster().calls()).create(),
        new PointRoutes(system).create(),
        new ViewRoutes(RaftNode.get(system)).create(),
        new PurgeRoutes(RaftNode.get(system)).create(),
        new PartitionRoutes(RaftNode.get(system)).create());
  }

  /** {@return routes behind a guard, whose answers have only what the caller's role may see} */
  public static Route behind(TokenGuard guard, Route routes) {
    return Withholding.guard(guard, routes);
  }

  /** {@return the route of {@link org.raftactors.admin.http.AdminRoutes#page}} */
  public static Route page() {
    return PageRoutes.create();
  }

  /** {@return the route of {@link org.raftactors.admin.http.AdminRoutes#metrics}} */
  public static Route metrics(ActorSystem<?> system) {
    return new MetricsRoute(system).create();
  }
}
