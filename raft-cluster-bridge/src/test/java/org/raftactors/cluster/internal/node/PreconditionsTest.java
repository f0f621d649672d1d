package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.internal.support.settings.NodePlugins;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.persistence.rocksdb.RocksDbStores;

class PreconditionsTest {

  @TempDir Path directory;

  private final List<String> roster = Ports.roster("n1");

  private void expectRefusal(String config, String... texts) {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "conditions", NodeConfigs.of("n1", roster, directory, config));
    try {
      var refusal =
          assertThatThrownBy(() -> done(RaftNode.get(system).start(Register.APPLICATION)));
      for (String text : texts) {
        refusal.hasMessageContaining(text);
      }
    } finally {
      ActorTestKit.shutdown(system, RealCluster.LONG);
    }
  }

  @Test
  void refusedNode_saysWhyInItsHealth() {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "conditions",
            NodeConfigs.of(
                "n1", roster, directory, "raft-actors.persistence.rocksdb.store.directory = \"\""));
    try {
      RaftNode node = RaftNode.get(system);
      assertThatThrownBy(() -> done(node.start(Register.APPLICATION)))
          .isInstanceOf(CompletionException.class);
      assertThat(done(node.health()).problems())
          .singleElement()
          .asString()
          .contains("raft-actors.persistence.rocksdb.store.directory is not set");
      assertThat(CoordinatedShutdown.get(system).getShutdownReason())
          .hasValueSatisfying(reason -> assertThat(reason).isInstanceOf(RaftNode.NotStarted.class));
    } finally {
      ActorTestKit.shutdown(system, RealCluster.LONG);
    }
  }

  @Test
  void otherProvider_isRefused() {
    expectRefusal(
        "pekko.actor.provider = remote", "pekko.actor.provider = remote", "must be cluster");
  }

  @Test
  void otherAddress_isRefused() {
    expectRefusal(
        "pekko.remote.artery.canonical.port = 0", roster.get(0), "pekko.remote.artery.canonical");
  }

  @Test
  void memberThatIsNoNode_keepsItsActorSystem_whenItAsksForTheNode() {
    String member = "raft-actors.node { node-id = \"\", form-cluster = off }";
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "conditions", NodeConfigs.of("n1", roster, directory, member));
    try {
      assertThatThrownBy(() -> RaftNode.get(system)).hasMessageContaining("node-id");
      assertThat(CoordinatedShutdown.get(system).getShutdownReason()).isEmpty();
    } finally {
      ActorTestKit.shutdown(system, RealCluster.LONG);
    }
  }

  @Test
  void compressionOfAddresses_isRefused() {
    String key = "pekko.remote.artery.advanced.compression.actor-refs.max";
    expectRefusal(key + " = 256", key + " = 256 must be off");
  }

  @Test
  void otherJournal_isRefused() {
    expectRefusal(
        "raft-actors.partition.journal-plugin-id = some.other",
        "raft-actors.partition.journal-plugin-id = some.other",
        NodePlugins.JOURNAL,
        "use a RaftGroup");
  }

  @Test
  void otherClassOfAPlugin_isDoubted() {
    String journal = NodePlugins.JOURNAL + ".class = com.example.Journal";
    String reader = RocksDbStores.READ_JOURNAL_PLUGIN_ID + ".class = com.example.Reader";

    assertThat(doubtsAbout(journal, reader))
        .satisfiesExactlyInAnyOrder(
            doubt -> assertThat(doubt).contains(journal, "use a RaftGroup"),
            doubt -> assertThat(doubt).contains(reader));
  }

  @Test
  void ownActorsInTheStoreOfTheNode_areRefused_unlessTheyMayStayUnsaved() {
    String own = "pekko.persistence.journal.plugin = \"" + RocksDbStores.JOURNAL_PLUGIN_ID + "\"";

    assertThatThrownBy(() -> doubtsAbout(own))
        .hasMessageContainingAll("no backup", "raft-actors.node.unsaved-actors = on");
    assertThat(doubtsAbout(own, "raft-actors.node.unsaved-actors = on")).isEmpty();
  }

  private List<String> doubtsAbout(String... settings) {
    var config = NodeConfigs.of("n1", roster, directory, settings);
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "conditions", config);
    try {
      Preconditions.check(system, NodeSettings.read(config));
      return LastingProblems.get(system).list(Optional.empty()).stream()
          .map(Object::toString)
          .filter(text -> text.contains(".class = "))
          .toList();
    } finally {
      ActorTestKit.shutdown(system, RealCluster.LONG);
    }
  }

  @Test
  void frames_areRefused_whenAppendsDoNotFit() {
    expectRefusal(
        "pekko.remote.artery.advanced.maximum-frame-size = 128 KiB",
        "raft-actors.partition.max-append-bytes",
        "pekko.remote.artery.advanced.maximum-frame-size = 131072");
  }

  @Test
  void snapshots_areInTheDirectoryOfTheStore_unlessConfiguredElsewhere() {
    Config config = NodeConfigs.of("n1", roster, directory);
    String store = config.getString(RocksDbStores.DEFAULT_STORE_PATH + ".directory");
    assertThat(StorageSettings.partitionSettings(config).snapshots().directory())
        .isEqualTo(store + "/snapshots");
    Config elsewhere =
        ConfigFactory.parseString("raft-actors.partition.snapshot-directory = /elsewhere")
            .withFallback(config);
    assertThat(StorageSettings.partitionSettings(elsewhere).snapshots().directory())
        .isEqualTo("/elsewhere");
  }

  @Test
  void snapshots_leaveHalfOfTheStoresReserve_unlessConfiguredOtherwise() {
    Config config = NodeConfigs.of("n1", roster, directory);
    String key = RocksDbStores.DEFAULT_STORE_PATH + ".min-free-disk";
    assertThat(minFreeDisk(config)).isEqualTo(config.getBytes(key) / 2).isPositive();
    assertThat(minFreeDisk(config, key + " = 30 MiB")).isEqualTo(15 << 20);
    assertThat(minFreeDisk(config, key + " = 0")).isZero();
    assertThat(minFreeDisk(config, "raft-actors.partition.snapshot-min-free-disk = 7 MiB"))
        .isEqualTo(7 << 20);
  }

  private static long minFreeDisk(Config config, String... more) {
    Config with = ConfigFactory.parseString(String.join("\n", more)).withFallback(config);
    return StorageSettings.partitionSettings(with).snapshots().minFreeDisk();
  }

  @Test
  void plugins_areThoseOfTheStore() {
    Config config = NodeConfigs.of("n1", roster, directory);
    assertThat(StorageSettings.partitionSettings(config).journalPluginId())
        .isEqualTo(NodePlugins.JOURNAL);
    assertThat(StorageSettings.storePath(config)).isEqualTo(RocksDbStores.DEFAULT_STORE_PATH);
    for (String plugin : List.of(NodePlugins.SNAPSHOT, RocksDbStores.READ_JOURNAL_PLUGIN_ID)) {
      Config two = ConfigFactory.parseString(plugin + ".store = other").withFallback(config);
      assertThatThrownBy(() -> StorageSettings.storePath(two))
          .hasMessageContaining(plugin + ".store = other")
          .hasMessageContaining("has one store");
    }
  }
}
