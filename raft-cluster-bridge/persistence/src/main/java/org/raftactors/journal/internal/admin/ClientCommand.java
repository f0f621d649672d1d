package org.raftactors.journal.internal.admin;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.event.Logging;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.connection.JournalSettings;
import picocli.CommandLine.Option;

/**
 * A command that uses the running journal. It makes a client without a replica from the
 * configuration of a node or of a client, so it has the application's serializers, event adapters
 * and certificates.
 */
abstract class ClientCommand implements Callable<Boolean> {

  private static final String NODES = "raft-actors.remote.nodes";
  private static final String CLUSTER_ID = "raft-actors.remote.cluster-id";
  private static final String EXTENSIONS = "pekko.library-extensions";
  private static final String TERMINATION =
      "org.raftactors.cluster.internal.support.pekko.PlainTermination";
  private static final String MODE = JournalSettings.PATH + ".mode";

  /**
   * Keeps the process from running a node or a server, joining the application or choosing its exit
   * status. Without compression, {@link RoundTrip} can compare whatever Jackson writes.
   */
  private static final String OF_A_CLIENT =
      """
      raft-actors.node { node-id = "", initial-nodes = [] }
      raft-actors.remote.shut-down-at-other-cluster = off
      raft-actors.admin.server.port = off
      raft-actors.replication-link.enabled = off
      pekko { loglevel = WARNING, log-dead-letters = off, extensions = [] }
      pekko.actor { provider = remote, typed.extensions = [] }
      pekko.remote { warn-about-direct-use = off, warn-unsafe-watch-outside-cluster = off }
      pekko.remote.artery.bind.port = ""
      pekko.serialization.jackson.jackson-json.compression.algorithm = off
      pekko.serialization.jackson.jackson-cbor.compression.algorithm = off
      pekko.persistence.journal.auto-start-journals = []
      pekko.persistence.snapshot-store.auto-start-snapshot-stores = []
      pekko.coordinated-shutdown { run-by-actor-system-terminate = off, run-by-jvm-shutdown-hook = off }
      """;

  @Option(
      names = "--system",
      paramLabel = "NAME",
      description =
          "Names the application's actor system. The default is RAFT_SYSTEM, or else the name in"
              + " pekko.cluster.seed-nodes.")
  String systemName = System.getenv().getOrDefault("RAFT_SYSTEM", "");

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Sets the port on which the nodes reach this program. The default is any free port.")
  int port;

  final JournalTool tool;

  ClientCommand(JournalTool tool) {
    this.tool = tool;
  }

  /** Carries the command out, or says why not and returns false. */
  abstract boolean run(Connection journal) throws IOException;

  @Override
  public final Boolean call() {
    ActorSystem system = null;
    try {
      Config application = tool.settings().get();
      system = ActorSystem.create(systemName(application), ofAClient(application));
      return run(system);
    } catch (Exception e) { // Code written in Scala throws checked exceptions, too.
      Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
      return fail(Objects.toString(LogText.withoutSecrets(cause).getMessage(), cause.toString()));
    } finally {
      if (system != null) {
        // Remoting warns about each connection that its own termination closes.
        system.eventStream().setLogLevel(Logging.ErrorLevel());
        var unused = system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
      }
    }
  }

  private boolean run(ActorSystem system) throws IOException {
    Connection journal = Connection.of(system);
    try {
      return run(journal) && (!tool.out().checkError() || fail("the output cannot be written"));
    } finally {
      if (journal.cluster().owners().isEmpty()) {
        tool.remark(
            "no journal was found at %s. Check that these nodes run, that their actor system is named '%s', and that they can connect to %s"
                .formatted(
                    system.settings().config().getStringList(NODES),
                    system.name(),
                    journal.system().address().hostPort()));
      }
    }
  }

  private String systemName(Config application) {
    List<String> seeds = application.getStringList("pekko.cluster.seed-nodes");
    if (systemName.isEmpty() && seeds.isEmpty()) {
      throw new IllegalArgumentException(
          "pekko.cluster.seed-nodes is empty, so give the name of the application's actor system"
              + " with --system");
    }
    return systemName.isEmpty() ? AddressFromURIString.parse(seeds.get(0)).system() : systemName;
  }

  private Config ofAClient(Config application) {
    List<String> nodes = application.getStringList(NODES);
    if (nodes.isEmpty()) {
      nodes = application.getStringList("raft-actors.node.initial-nodes");
    }
    if (nodes.isEmpty() && !JournalSettings.hasContactPoints(application)) {
      throw new IllegalArgumentException(
          "neither raft-actors.node.initial-nodes nor %s names a node. Run this program with the application's configuration, such as -Dconfig.file=FILE"
              .formatted(NODES));
    }
    // The command runs with a node's settings, which need not name the cluster.
    String cluster =
        Stream.of(CLUSTER_ID, "raft-actors.node.cluster-id")
            .map(application::getString)
            .filter(id -> !id.isEmpty())
            .findFirst()
            .orElse("any");
    String mode = application.getString(MODE);
    List<String> kept =
        application.getStringList(EXTENSIONS).stream()
            .filter(name -> name.startsWith("org.apache.pekko.") || name.equals(TERMINATION))
            .toList();
    Map<String, Object> chosen =
        Map.ofEntries(
            Map.entry(NODES, nodes),
            Map.entry(CLUSTER_ID, cluster),
            Map.entry(MODE, "client"),
            Map.entry(
                MODE + "-of-nodes",
                mode.equals("client") ? application.getString(MODE + "-of-nodes") : mode),
            Map.entry(EXTENSIONS, kept),
            Map.entry("pekko.remote.artery.canonical.port", port));
    return ConfigFactory.parseMap(chosen)
        .withFallback(ConfigFactory.parseString(OF_A_CLIENT))
        .withFallback(application);
  }

  /** Prints a line in UTF-8, whatever the locale is. */
  void print(Object line) {
    tool.out().writeBytes((line + "\n").getBytes(StandardCharsets.UTF_8));
  }

  static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  boolean fail(String problem) {
    tool.remark(problem);
    return false;
  }
}
