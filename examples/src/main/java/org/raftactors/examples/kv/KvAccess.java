package org.raftactors.examples.kv;

import java.net.InetAddress;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.admin.http.AdminRoutes;
import org.raftactors.admin.internal.auth.Access;
import org.raftactors.admin.internal.auth.BrowserGuard;
import org.raftactors.admin.internal.auth.LocalToken;
import org.raftactors.admin.internal.auth.TokenGuard;
import org.raftactors.admin.internal.http.UnguardedRoutes;
import org.raftactors.cluster.WebReply;

/**
 * Checks the token of each request. Without a file of tokens, the keys are open to all callers
 * except foreign web pages, and so is the status on loopback. All other routes then need the local
 * token, as at the server for operators.
 *
 * <p>Without a file of tokens, it answers 403 to changes from foreign web pages, and on loopback to
 * host names that are neither its own nor listed in {@code raft-actors.admin.host-names}.
 */
final class KvAccess {

  /** Load balancers ask for these under any host name, and the answers hold no data. */
  private static final Pattern HEALTH = Pattern.compile("/health/(live|ready|leader)(\\?.*)?");

  private final ActorSystem<?> system;
  private final boolean hasFile;
  private final boolean isLoopback;
  private final LocalToken local;
  private final TokenGuard tokens;
  private final BrowserGuard hostNames;

  KvAccess(ActorSystem<?> system, InetAddress address, int port) {
    this.system = system;
    hasFile = !system.settings().config().getString(TokenGuard.SETTING).isEmpty();
    isLoopback = address.isLoopbackAddress();
    local = new LocalToken(address, port);
    tokens = new TokenGuard(system, hasFile ? KvAccess::needed : this::neededWithoutFile, local);
    hostNames = new BrowserGuard(system);
  }

  static Access needed(String method, String path) {
    if (path.startsWith("/kv/") || path.equals("/kv") || path.equals("/kv-digest")) {
      return method.equals("GET") || method.equals("HEAD") ? Access.READ : Access.WRITE;
    }
    return Access.ofAdminRoutes(method, path);
  }

  private Access neededWithoutFile(String method, String path) {
    Access needed = needed(method, path);
    boolean isClosed = needed == Access.ADMIN || (needed == Access.MONITOR && !isLoopback);
    return isClosed ? needed : Access.PUBLIC;
  }

  /** Writes the local token, if it is in use. The server must hold its port. */
  void publishToken() {
    if (!hasFile) {
      local.keepPublished(system);
    }
  }

  /** Adds the status page to the routes for operators, and shows each role only what it may see. */
  Route guarded(Route ofOperators) {
    return UnguardedRoutes.behind(tokens, ofOperators.orElse(AdminRoutes.page()));
  }

  /** The function returns the value of a header, which is empty if there is none. */
  Optional<WebReply> refusal(String method, String target, UnaryOperator<String> headers) {
    return foreignPage(method, target, headers)
        .or(() -> tokens.refusal(method, target, headers.apply("Authorization")))
        .map(response -> OperatorRoutes.replyOf(response, system));
  }

  private Optional<HttpResponse> foreignPage(
      String method, String target, UnaryOperator<String> headers) {
    if (hasFile) {
      return Optional.empty();
    }
    // Beyond loopback, clients may know the node by any name.
    boolean checksHost = isLoopback && !HEALTH.matcher(target).matches();
    return BrowserGuard.otherOrigin(method, headers)
        .or(() -> checksHost ? hostNames.foreignHost(headers.apply("Host")) : Optional.empty());
  }
}
