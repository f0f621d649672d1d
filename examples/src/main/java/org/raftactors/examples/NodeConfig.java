package org.raftactors.examples;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.raftactors.internal.support.security.NodeSecurity;

/**
 * The command line of a node as configuration. The rest comes from {@code application.conf} and the
 * {@code reference.conf} of each library.
 *
 * @param nodeId names the node for ever
 * @param host at which others reach it
 * @param port for other nodes
 * @param bind the address to bind
 * @param initialNodes all nodes of the initial cluster, each as {@code id@host:port}
 * @param dataDir directory of its store
 * @param partitions number of partitions of the cluster
 */
public record NodeConfig(
    String nodeId,
    String host,
    int port,
    String bind,
    List<String> initialNodes,
    Path dataDir,
    int partitions) {

  /** Copies the list. */
  public NodeConfig {
    initialNodes = List.copyOf(initialNodes);
  }

  /**
   * The whole configuration of the actor system.
   *
   * @return resolved, with all defaults
   */
  public Config load() {
    return load(Map.of());
  }

  /**
   * The whole configuration of the actor system.
   *
   * @param more settings that the command line names, by their keys
   * @return resolved, with all defaults
   */
  public Config load(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("pekko.remote.artery.canonical.hostname", host);
    settings.put("pekko.remote.artery.canonical.port", port);
    settings.put("pekko.remote.artery.bind.hostname", bind);
    settings.put("pekko.remote.artery.bind.port", port);
    settings.put("raft-actors.node.node-id", nodeId);
    settings.put("raft-actors.node.initial-nodes", initialNodes);
    settings.put("raft-actors.node.partitions", partitions);
    settings.put("raft-actors.persistence.rocksdb.store.directory", dataDir.toString());
    // Settings given to the JVM with -D win over all of these. Nothing is resolved before all are
    // there: a section that is defined by another one follows it.
    Config own = ConfigFactory.parseMap(settings, "the command line").withFallback(application());
    Config loaded = ConfigFactory.load(own);
    if (!NodeSecurity.hasTls(loaded)) {
      return loaded;
    }
    // As if application.conf included the file for TLS.
    Config tls = ConfigFactory.parseResources("raft-node-tls.conf");
    return ConfigFactory.load(own.withFallback(tls));
  }

  /** Reads the configuration file, and names its encoding if the parser cannot cope with it. */
  private static Config application() {
    try {
      return ConfigFactory.defaultApplication();
    } catch (ConfigException.Parse e) { // Its message quotes the file, which may hold a secret.
      String message = String.valueOf(e.getMessage());
      throw new ConfigException.Parse(
          e.origin(),
          message.contains("\0") || message.contains("\\u0000")
              ? "the text is in UTF-16, but a configuration file must be saved as UTF-8"
              : "there is a syntax error in or before this line");
    }
  }
}
