package org.raftactors.examples.journal;

import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.raftactors.examples.FailedMain;

/**
 * One member of the application. Only the chaos runner starts it, with those options of {@code
 * kv-node} that say where a node is and which cluster it belongs to. With {@code --database}, the
 * member has no disk, and runs its share of the {@link Bookings}.
 */
public final class JournalNode {

  private JournalNode() {}

  /**
   * Runs the member until its actor system ends.
   *
   * @param arguments pairs of an option and its value
   * @throws IOException if the port of the workload is in use
   */
  public static void main(String[] arguments) throws IOException {
    FailedMain.endsProcess();
    Map<String, String> options = new HashMap<>();
    for (int i = 0; i + 1 < arguments.length; i += 2) {
      options.put(arguments[i].substring("--".length()), arguments[i + 1]);
    }
    String database = options.get("database");
    String file = database == null ? "chaos-journal.conf" : "chaos-journal-member.conf";
    Config config =
        ConfigFactory.load(
            settings(ConfigFactory.parseMap(options))
                .withFallback(ConfigFactory.parseResources(file)));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "accounts", config);
    ClusterSharding.get(system)
        .init(Entity.of(Account.TYPE, entity -> new Account(entity.getEntityId(), system)));
    if (database != null) {
      Bookings.start(system, database);
    }
    var address =
        new InetSocketAddress(
            config.getString("accounts.host"), config.getInt("raft-actors.admin.server.port"));
    HttpServer server = HttpServer.create(address, 1_024);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", new AccountRoutes(system));
    server.start();
  }

  private static Config settings(Config options) {
    boolean joins = options.hasPath("join");
    List<String> nodes = List.of(options.getString(joins ? "join" : "seeds").split(",", -1));
    String own = "@" + options.getString("host") + ":" + options.getString("port");
    Map<String, Object> settings = new HashMap<>();
    Map.of(
            "host", "pekko.remote.artery.canonical.hostname",
            "port", "pekko.remote.artery.canonical.port",
            "bind", "pekko.remote.artery.bind.hostname",
            "http-port", "raft-actors.admin.server.port",
            "node-id", "raft-actors.node.node-id",
            "replaces", "raft-actors.node.replaces",
            "data-dir", "raft-actors.persistence.rocksdb.store.directory")
        .forEach(
            (option, setting) -> {
              if (options.hasPath(option)) {
                settings.put(setting, options.getString(option));
              }
            });
    settings.put("raft-actors.admin.server.interface", options.getString("bind"));
    if (options.hasPath("database")) {
      settings.remove("raft-actors.node.node-id");
      settings.put("raft-actors.remote.nodes", nodes);
    } else {
      settings.put("raft-actors.node.initial-nodes", nodes);
      settings.put(joins ? "raft-actors.node.join" : "raft-actors.node.bootstrap", true);
    }
    // All lists begin with the same address, so only that address can begin a Pekko cluster.
    List<String> seeds =
        Stream.concat(nodes.stream(), Stream.of(own))
            .map(node -> "pekko://accounts" + node.substring(node.indexOf('@')))
            .distinct()
            .sorted()
            .toList();
    settings.put("pekko.cluster.seed-nodes", seeds);
    if (seeds.get(0).endsWith(own)) { // After a slow restart, it must not begin a second cluster.
      settings.put("pekko.cluster.seed-node-timeout", "60s");
    }
    return ConfigFactory.parseMap(settings);
  }
}
