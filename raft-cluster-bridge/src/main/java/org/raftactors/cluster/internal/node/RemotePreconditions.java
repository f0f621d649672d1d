package org.raftactors.cluster.internal.node;

import com.typesafe.config.Config;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.internal.support.settings.DiscoverySettings;
import org.raftactors.internal.support.security.NodeSecurity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Conditions on the actor system of a client without a replica. */
public final class RemotePreconditions {

  private static final Logger LOG = LoggerFactory.getLogger(RemotePreconditions.class);
  private static final String ARTERY = "pekko.remote.artery.";
  private static final String NODE_ID = "raft-actors.node.node-id";

  private RemotePreconditions() {}

  /** Throws an {@link IllegalArgumentException} that names the setting which is wrong. */
  public static void check(ActorSystem<?> system) {
    Config config = system.settings().config();
    if (!config.getString(NODE_ID).isEmpty()) {
      throw new IllegalArgumentException(
          "%s = %s makes this process a node, but RaftRemote is for processes without replicas: remove that setting. If the process is meant to be a node, use RaftNode.client, or include raft-persistence.conf instead of raft-persistence-client.conf"
              .formatted(NODE_ID, config.getString(NODE_ID)));
    } else if (!system.address().hasGlobalScope()) {
      throw new IllegalArgumentException(
          "pekko.actor.provider = %s must be remote or cluster for RaftRemote"
              .formatted(config.getString("pekko.actor.provider")));
    }
    checkEncryption(system);

    DiscoverySettings.check(config);
    for (String kind : List.of("actor-refs", "manifests")) {
      String key = ARTERY + "advanced.compression." + kind + ".max";
      if (!List.of("off", "0").contains(config.getString(key))) {
        LOG.warn(
            "{} = {} should be off, or answers may be lost after a restart of this process: {}",
            key,
            config.getString(key),
            Includes.remedyForClient(config, key, ""));
      }
    }
  }

  private static void checkEncryption(ActorSystem<?> system) {
    Config config = system.settings().config();
    NodeSecurity security = NodeSecurity.get(system);
    boolean encrypted = config.getString(ARTERY + "transport").equalsIgnoreCase("tls-tcp");
    String key = ARTERY + (encrypted ? "ssl.ssl-engine-provider" : "transport");
    if (security.tls().isPresent() && !config.getString(key).equals(RemotingTls.class.getName())) {
      throw new IllegalArgumentException(
          "raft-actors.security.tls is set, but remoting does not use it, since %s = %s: %s"
              .formatted(
                  key, config.getString(key), Includes.remedyForClient(config, key, "-tls")));
    }
    security.checkRemoting(system.address());
  }
}
