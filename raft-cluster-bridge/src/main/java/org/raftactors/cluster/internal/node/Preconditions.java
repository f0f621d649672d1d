package org.raftactors.cluster.internal.node;

import com.typesafe.config.Config;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.settings.DiscoverySettings;
import org.raftactors.cluster.internal.support.settings.HostCluster;
import org.raftactors.cluster.internal.support.settings.NodePlugins;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.internal.support.settings.SettingsReader;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Conditions on the actor system that a node is to run in. */
public final class Preconditions {

  private static final Logger LOG = LoggerFactory.getLogger(Preconditions.class);

  private static final String COMPRESSION =
      "pekko.remote.artery.advanced.compression.actor-refs.max";
  private static final String MANIFESTS = "pekko.remote.artery.advanced.compression.manifests.max";
  private static final String TRANSPORT = "pekko.remote.artery.transport";
  private static final String ENGINES = "pekko.remote.artery.ssl.ssl-engine-provider";
  private static final String LINKS = "raft-actors.replication-link.enabled";
  private static final String MAX_ENTRY = "raft-actors.partition.max-entry-bytes";

  private Preconditions() {}

  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  public static void check(ActorSystem<?> system, NodeSettings settings) {
    checkProvider(system);
    checkAddress(system, settings);
    DiscoverySettings.check(system.settings().config());
    Consumer<String> doubts = text -> LastingProblems.get(system).doubtSetting(LOG, text);
    checkCompression(system.settings().config(), doubts);
    checkStoreQueue(system.settings().config(), doubts);
    if (NodeEnvironment.of(system).stores() == NodeEnvironment.real().stores()) {
      checkPlugins(system.settings().config(), doubts);
    }
    HostCluster.checkForming(system.settings().config());
    checkOwnActors(system.settings().config());
    HostCluster.checkRole(system.settings().config());
    HostCluster.warnings(system.settings().config()).forEach(LOG::warn);
    String bind = system.settings().config().getString("pekko.remote.artery.bind.hostname");
    checkEncryption(system, bind.isEmpty() ? system.address().getHost().orElse("") : bind);
    String unreachable = LoopbackCheck.problem(bind, settings, InetAddress::getByName);
    if (!unreachable.isEmpty()) {
      doubts.accept(unreachable); // no refusal: something on this machine may pass connections on
    }
    List<String> missed = MissedSettings.in(system.settings().config());
    if (!missed.isEmpty()) {
      String text =
          "%s do not hold for the partitions of this node: the configuration was resolved before"
              + " they were set. Give it to ConfigFactory.load(...) instead of putting it before"
              + " what that returns, or set them under %s and %s, too";
      doubts.accept(text.formatted(missed, NodePlugins.JOURNAL, NodePlugins.SNAPSHOT));
    }
  }

  /** No refusal: earlier releases start with any class, and it may wrap the library's own. */
  private static void checkPlugins(Config config, Consumer<String> doubts) {
    String text =
        "%s.class = %s should be the library's RocksDB plugin: a node deletes, sends and recovers"
            + " its logs through its own store, so it can lose data with another plugin. %s";
    for (String plugin :
        List.of(NodePlugins.JOURNAL, NodePlugins.SNAPSHOT, RocksDbStores.READ_JOURNAL_PLUGIN_ID)) {
      String type = config.getString(plugin + ".class");
      if (!type.startsWith(RocksDbStores.class.getPackageName() + ".")) {
        doubts.accept(text.formatted(plugin, type, StorageSettings.OTHER_JOURNALS));
      }
    }
  }

  /** A backup, a restore point and a replacement of the node have only the partitions. */
  private static void checkOwnActors(Config config) {
    String setting = "pekko.persistence.journal.plugin";
    String plugin = config.getString(setting);
    boolean isAllowed = SettingsReader.of(config, "raft-actors.node").flag("unsaved-actors");
    if (!isAllowed
        && !plugin.isEmpty()
        && config.hasPath(plugin + ".store")
        && config
            .getValue(plugin + ".store")
            .unwrapped()
            .equals(StorageSettings.storePath(config))) {
      throw new IllegalArgumentException(
          ("%s = %s keeps the application's persistent actors in the node's store, but no backup or"
                  + " restore point has them, so a restore or a replacement of the node loses them."
                  + " Use the replicated journal or another journal. If you save their events"
                  + " yourself, or can lose them, set raft-actors.node.unsaved-actors = on")
              .formatted(setting, plugin));
    }
  }

  /** No refusal: a small queue works as long as the commands are small. */
  private static void checkStoreQueue(Config config, Consumer<String> doubts) {
    String queue = StorageSettings.storePath(config) + ".max-queued-bytes";
    if (config.hasPath(queue) && config.getBytes(queue) < 2 * config.getBytes(MAX_ENTRY)) {
      doubts.accept(
          "%s = %s should be at least twice %s = %s: a single entry that exceeds it restarts its replica"
              .formatted(queue, config.getString(queue), MAX_ENTRY, config.getString(MAX_ENTRY)));
    }
  }

  private static void checkEncryption(ActorSystem<?> system, String host) {
    Config config = system.settings().config();
    NodeSecurity security = NodeSecurity.get(system);
    String transport = config.getString(TRANSPORT);
    boolean encrypted = transport.equalsIgnoreCase("tls-tcp");
    if (security.tls().isPresent()) {
      if (!encrypted || !config.getString(ENGINES).equals(RemotingTls.class.getName())) {
        String key = encrypted ? ENGINES : TRANSPORT;
        throw new IllegalArgumentException(
            "raft-actors.security.tls is set, but remoting does not use it, since %s = %s: %s"
                .formatted(key, config.getString(key), Includes.remedyForTls(config, key)));
      }
    } else if (!encrypted) {
      security.checkRemoting(system.address());
    } else if (List.of("on", "true", "yes").contains(config.getString(LINKS))) {
      security.checkPlainText("replication links", host);
    }
  }

  private static void checkProvider(ActorSystem<?> system) {
    try {
      NodeEnvironment.membership(system);
    } catch (ConfigurationException e) {
      throw new IllegalArgumentException(
          "pekko.actor.provider = "
              + system.settings().config().getString("pekko.actor.provider")
              + " must be cluster for a node: "
              + Includes.remedy(system.settings().config(), "pekko.actor.provider"),
          e);
    }
  }

  private static void checkAddress(ActorSystem<?> system, NodeSettings settings) {
    Address address = system.address();
    if (settings.roster().node(settings.self()).isEmpty()) { // it joins, and tells its address
      Roster.parse(
          "pekko.remote.artery.canonical",
          "%s@%s:%s"
              .formatted(
                  settings.self(), address.getHost().orElse(""), address.getPort().orElse(0)),
          false);
      return;
    }
    RosterNode self = settings.roster().node(settings.self()).get();
    if (!address.getHost().map(self.host()::equals).orElse(false)
        || !address.getPort().map(port -> port == self.port()).orElse(false)) {
      throw new IllegalArgumentException(
          "raft-actors.node.initial-nodes says that this node is "
              + self
              + ", but its remoting is at "
              + address.hostPort()
              + ": it must be the same as pekko.remote.artery.canonical.hostname and port");
    }
  }

  /** Messages to fixed paths would be lost for good, once some came before the actors did. */
  private static void checkCompression(Config config, Consumer<String> doubts) {
    String manifests = config.getString(MANIFESTS);
    if (!manifests.equals("off") && !manifests.equals("0")) {
      doubts.accept(
          "%s = %s should be off: after a restart, remoting may drop messages or read them as another type"
              .formatted(MANIFESTS, manifests));
    }
    String max = config.getString(COMPRESSION);
    if (!max.equals("off") && !max.equals("0")) {
      throw new IllegalArgumentException(
          COMPRESSION
              + " = "
              + max
              + " must be off: with it, remoting may drop all messages to this node that were sent"
              + " before its start was done, and all later ones, too: "
              + Includes.remedy(config, COMPRESSION));
    }
  }
}
