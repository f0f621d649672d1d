package org.raftactors.examples.kv;

import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.admin.auth.Access;
import org.raftactors.admin.auth.TokenGuard;

/** The access that requests to the service need. */
final class KvAccess {

  private KvAccess() {}

  /** Returns null if no tokens are configured. */
  static @Nullable TokenGuard guard(ActorSystem<?> system) {
    return system.settings().config().getString(TokenGuard.SETTING).isEmpty()
        ? null
        : new TokenGuard(system, KvAccess::needed);
  }

  private static Access needed(String method, String path) {
    if (path.startsWith("/kv/") || path.equals("/kv") || path.equals("/kv-digest")) {
      return method.equals("GET") || method.equals("HEAD") ? Access.READ : Access.WRITE;
    }
    return Access.ofAdminRoutes(method, path);
  }
}
