package org.raftactors.cluster.nodesim.machine;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.util.Map;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.nodesim.process.SimulatedSystems;
import org.raftactors.cluster.nodesim.store.SimulatedStores;

/** The settings that all simulated nodes share: the product's defaults, on the models. */
public final class NodeConfiguration {

  /** The directory of the node on each simulated machine. */
  public static final String DIRECTORY = "/data/node";

  private static final Config BASE = base(RaftNode.defaults());
  private static final Config GUEST = base(ConfigFactory.parseResources("raft-guest.conf"));

  private NodeConfiguration() {}

  /** Returns the complete configuration with some settings replaced. */
  public static Config with(Map<String, ?> settings) {
    return ConfigFactory.parseMap(settings).withFallback(isGuest(settings) ? GUEST : BASE);
  }

  /** Tells whether a node with these settings includes {@code raft-guest.conf}. */
  public static boolean isGuest(Map<String, ?> settings) {
    return settings.containsKey("pekko.cluster.roles");
  }

  private static Config base(Config included) {
    return SimulatedSystems.adapt(
        withoutClusterSerializers(
            SimulatedStores.plugins()
                .withFallback(
                    ConfigFactory.parseMap(
                        Map.of(
                            "raft-actors.persistence.rocksdb.store.directory",
                            DIRECTORY,
                            "raft-actors.security.plain-text",
                            "allowed",
                            "raft-actors.node.bootstrap",
                            "on",
                            "raft-actors.node.cluster-id",
                            "any")))
                .withFallback(included)
                .withFallback(ConfigFactory.defaultReferenceUnresolved())
                .resolve()));
  }

  /** Pekko Cluster is modelled, so its serializers would only slow down each start. */
  private static Config withoutClusterSerializers(Config config) {
    String path = "pekko.actor.serialization-bindings";
    ConfigObject bindings = config.getObject(path);
    for (Map.Entry<String, ConfigValue> binding : config.getObject(path).entrySet()) {
      if (binding.getKey().startsWith("org.apache.pekko.cluster.")) {
        bindings = bindings.withoutKey(binding.getKey());
      }
    }
    return config.withValue(path, bindings);
  }
}
