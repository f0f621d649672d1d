package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.support.storage.StorageSettings;

/** Settings of the store, as a node takes them. */
class StoreSettingsTest {

  private static final String NODE =
      """
      raft-actors {
        node { node-id = n1, initial-nodes = ["n1@localhost:1"] }
        persistence.rocksdb.store.directory = /data
      }
      """;

  private static Config with(String more) {
    return ConfigFactory.load(ConfigFactory.parseString(NODE + more));
  }

  @Test
  void unknownSetting_doesNotKeepANodeFromStarting() {
    assertThatCode(
            () ->
                StorageSettings.partitionSettings(
                    with("raft-actors.persistence.rocksdb.directory = /data")))
        .doesNotThrowAnyException();
  }

  @Test
  void journalSetting_isReported_whenItComesTooLateForTheNode() {
    String key = "raft-actors.persistence.rocksdb.journal.recovery-event-timeout";
    Config mine = ConfigFactory.parseString(key + " = 77s");
    assertThat(MissedSettings.in(ConfigFactory.load(mine))).isEmpty();
    assertThat(MissedSettings.in(mine.withFallback(ConfigFactory.load()))).containsExactly(key);
  }

  /** Otherwise the process would end before the store is closed. */
  @Test
  void shutdownOfANode_lastsLongerThanTheClosingOfItsStore() {
    Config config = RaftNode.defaults().withFallback(ConfigFactory.load()).resolve();
    assertThat(
            config.getDuration("pekko.coordinated-shutdown.phases.actor-system-terminate.timeout"))
        .isGreaterThan(config.getDuration("raft-actors.persistence.rocksdb.store.close-timeout"));
  }

  /** A second store leaves out what it has in common with the default one. */
  @Test
  void storeOfTheApplication_isAllowed_forTheNodeToo() {
    Config config =
        with(
            """
            raft-actors.persistence.rocksdb {
              nodes { directory = /nodes }
              query.store = raft-actors.persistence.rocksdb.nodes
            }
            raft-actors.node.journal.store = raft-actors.persistence.rocksdb.nodes
            raft-actors.node.snapshot.store = raft-actors.persistence.rocksdb.nodes
            """);
    assertThat(StorageSettings.partitionSettings(config).snapshots().directory())
        .isEqualTo("/nodes/snapshots");
  }
}
