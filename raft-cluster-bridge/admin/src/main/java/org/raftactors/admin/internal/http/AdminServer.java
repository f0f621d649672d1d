package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.javadsl.Tcp.ServerBinding;
import org.jspecify.annotations.Nullable;
import org.raftactors.admin.internal.auth.Access;
import org.raftactors.admin.internal.auth.LocalToken;
import org.raftactors.admin.internal.auth.TokenGuard;
import org.raftactors.admin.internal.server.HttpsSettings;
import org.raftactors.admin.internal.server.PortCheck;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.internal.node.OperatorServer;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.internal.support.settings.SettingsReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server that {@code raft-actors.admin.server.port} starts. It shares only the actor system
 * with the servers of the application, and does not follow their settings in {@code pekko.http}.
 * {@link OperatorServer} finds this class by its name.
 *
 * <p>It starts at the beginning of {@code RaftNode.start}, so it answers while the node waits for
 * other nodes or for its disk. The node does not start if the port is in use, or if the certificate
 * is unusable.
 */
final class AdminServer implements OperatorServer {

  private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

  private static final String INTERFACE = SECTION + ".interface";

  private static final String NO_NODE =
      "a client without a replica serves only /health/live, /health/ready and /metrics: ask a node";

  /**
   * Pekko's own answer to a request that is still under way is 503, which would mean that nothing
   * was done. Some load balancers send health checks without a Host header. The routes read headers
   * as text, and parsing one can take seconds.
   */
  private static final String HTTP =
      """
      pekko.http.server {
        request-timeout = infinite
        termination-deadline-exceeded-response.status = 504
        default-host-header = localhost
        parsing { max-uri-length = 8k, max-header-count = 100, modeled-header-parsing = off }
      }
      """;

  @Override
  public void serve(
      ActorSystem<?> system, int port, @Nullable RaftRemote client, CompletionStage<?> stop) {
    Config config = system.settings().config();
    String host =
        SettingsReader.of(config, SECTION)
            .text("interface", text -> !text.isBlank(), "an address, such as 127.0.0.1");
    InetAddress address = resolve(host);
    Route routes = client == null ? ofNode(system) : ofClient(system, client);
    LocalToken local = new LocalToken(address, port);
    Route guarded = Withholding.guard(new TokenGuard(system, Access::ofAdminRoutes, local), routes);
    Optional<Supplier<SSLEngine>> https = HttpsSettings.engines(system, SECTION + ".https");
    if (https.isEmpty()) {
      NodeSecurity.get(system).checkPlainText("the server for operators", host);
    }
    PortCheck.require(SECTION + ".port", host, port);
    AdminPort server = new AdminPort(system, settings(config), https, guarded);
    ServerBinding binding = await(server.bind(address.getHostAddress(), port), host, port);
    boolean hasTokens = !config.getString(TokenGuard.SETTING).isEmpty();
    if (!hasTokens) {
      local.keepPublished(system);
    }
    var unused = stop.thenRun(local::withdraw).thenRun(() -> server.terminate(binding));
    LOG.info(
        "The server for operators listens at {}://{}:{}{}",
        https.isPresent() ? "https" : "http",
        host,
        port,
        hasTokens ? "" : ", and its admin token is in " + local.file());
  }

  private static InetAddress resolve(String host) {
    try {
      return InetAddress.getByName(host);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(
          INTERFACE + " = " + host + " must be an address or a known name of this machine", e);
    }
  }

  static ServerSettings settings(Config application) {
    Config defaults =
        ConfigFactory.defaultReferenceUnresolved(Http.class.getClassLoader())
            .withOnlyPath("pekko.http")
            .resolve();
    return ServerSettings.create(
        ConfigFactory.parseString(HTTP)
            .withFallback(defaults)
            .withFallback(application.withoutPath("pekko.http")));
  }

  private static Route ofNode(ActorSystem<?> system) {
    return concat(
        UnguardedRoutes.of(system), UnguardedRoutes.page(), UnguardedRoutes.metrics(system));
  }

  private static Route ofClient(ActorSystem<?> system, RaftRemote client) {
    CompletableFuture<String> replaced = client.whenReplaced().toCompletableFuture();
    return concat(
        BasicRoutes.health(any -> CompletableFuture.completedStage(health(client, replaced))),
        UnguardedRoutes.metrics(system),
        complete(BasicRoutes.error(StatusCodes.NOT_FOUND, "no-node", NO_NODE)));
  }

  private static NodeHealth health(RaftRemote client, CompletableFuture<String> replaced) {
    if (replaced.isDone()) {
      return new NodeHealth(false, false, List.of(replaced.join()));
    }
    return client.clusterId().isPresent()
        ? new NodeHealth(true, true, List.of())
        : new NodeHealth(true, false, List.of("no node has answered this client yet"));
  }

  private static ServerBinding await(
      CompletionStage<ServerBinding> binding, String host, int port) {
    try {
      return binding.toCompletableFuture().copy().orTimeout(1, TimeUnit.MINUTES).join();
    } catch (CompletionException e) {
      var unused = binding.thenCompose(ServerBinding::unbind);
      throw new IllegalArgumentException(
          "the server for operators cannot listen at %s:%s: %s".formatted(host, port, e.getCause()),
          e);
    }
  }
}
