package org.raftactors.examples.wallet;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.WebCallers;
import org.raftactors.http.WebRehearsal;
import org.raftactors.http.WebServer;
import org.raftactors.security.Security;
import org.slf4j.LoggerFactory;

/** Runs one node of the wallet, with an HTTP server that listens while the node can serve. */
public final class WalletService {

  private WalletService() {}

  public static void main(String[] args) {
    try {
      if (args.length > 0) {
        throw new ConfigException.Generic(
            "'" + args[0] + "' follows the class name, but options such as -D must precede it.");
      }
      start(settings());
    } catch (Exception | Error e) {
      LoggerFactory.getLogger(WalletService.class).error("The wallet cannot start", e);
      // Pekko's threads would keep the process alive. After 78, a restart alone cannot help.
      System.exit(e instanceof ConfigException ? 78 : 1);
    }
  }

  /** Loads application.conf, or the file that replaces it, on top of the service's defaults. */
  static Config settings() {
    Config defaults = ConfigFactory.parseResources("wallet.conf");
    Config own;
    try {
      own = ConfigFactory.defaultApplication();
    } catch (ConfigException.Parse e) { // Its message quotes the file, which may hold a secret.
      throw new ConfigException.Parse(e.origin(), "there is a syntax error in or before this line");
    }
    return ConfigFactory.load(own.withFallback(defaults));
  }

  static ActorSystem<Void> start(Config config) {
    for (String key : config.root().keySet()) { // A misspelt http-tls would leave TLS off.
      if (key.matches("http-(?!(host|port|max-requests|tls)$).*|https-.*")) {
        throw new ConfigException.BadValue(
            key, "the settings are http-host, http-port, http-max-requests and http-tls");
      }
    }
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "wallet", config);
    try {
      var unused = serve(system);
    } catch (RuntimeException e) {
      // A node that refuses to start has logged the reason, and ends the process with its own code.
      if (CoordinatedShutdown.get(system).getShutdownReason().isEmpty()) {
        throw e;
      }
    }
    return system;
  }

  /** Starts the node, and completes when its port is open. */
  static CompletionStage<?> serve(ActorSystem<?> system) {
    Config config = system.settings().config();
    String host = config.getString("http-host");
    int port = config.getInt("http-port");
    int maxRequests = config.getInt("http-max-requests");
    Duration rehearsal = config.getDuration("rehearsal-time");
    if (maxRequests < 1) {
      throw new ConfigException.BadValue("http-max-requests", maxRequests + " is less than 1");
    }
    // #service
    RaftNode node = RaftNode.get(system);
    var application = Wallet.application(system);
    node.start(application);
    var routes = new WalletRoutes(new WebCallers<>(node.client(application), maxRequests)).all();
    return node.serve(
        () -> {
          WebRehearsal.run(routes, rehearsal, List.of("/a", "/b", "/c", "/d/json"));
          if (!config.hasPath("http-tls")) {
            return WebServer.open(host, port, routes);
          }
          var tls = Security.get(system).httpsEngines("http-tls.certificate", "http-tls.key");
          return WebServer.open(host, port, routes, tls);
        });
    // #service
  }
}
