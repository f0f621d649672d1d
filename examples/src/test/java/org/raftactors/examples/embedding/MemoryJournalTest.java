package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import org.apache.pekko.persistence.testkit.query.javadsl.PersistenceTestKitReadJournal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RequestId;
import org.raftactors.fixtures.Retry;

/**
 * A group whose logs are in memory, in the journal of {@code
 * org.apache.pekko:pekko-persistence-testkit_2.13}. The logs last as long as the actor system, so
 * this is only for tests. The snapshots of the state machine still need a directory.
 */
@Tag("long")
class MemoryJournalTest {

  private final ActorTestKit kit;
  private final RaftGroup<String, String, Long> group;

  MemoryJournalTest(@TempDir Path snapshots) {
    var plugins =
        Map.of(
            "journal-plugin-id", PersistenceTestKitPlugin.PluginId(),
            "snapshot-plugin-id", PersistenceTestKitSnapshotPlugin.PluginId(),
            "read-journal-plugin-id", PersistenceTestKitReadJournal.Identifier(),
            "snapshot-directory", snapshots.toString());
    kit =
        ActorTestKit.create(
            ConfigFactory.load(
                ConfigFactory.parseMap(plugins)
                    .atPath("raft-actors.partition")
                    .withFallback(PersistenceTestKitPlugin.config())
                    .withFallback(PersistenceTestKitSnapshotPlugin.config())));
    var application = RaftApplication.of(Counters.CODECS, partition -> new Counters());
    group = RaftGroup.of(kit.system(), "counters", 3, application);
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private ActorRef<RaftPartition.Command> spawn(int number) {
    // Memory is never damaged, so no failure means damage.
    return kit.spawn(group.replica(number, PartitionSettings.of(kit.system()), failure -> false));
  }

  private void stop(ActorRef<RaftPartition.Command> replica) {
    kit.stop(replica, Duration.ofMinutes(1));
  }

  private long visit() {
    return Retry.commit(id -> group.client().proposeOnce("visits", RequestId.forCommand(id)))
        .result();
  }

  @Test
  void replicas_continueFromTheirLogs_afterAllHaveStopped() {
    List<ActorRef<RaftPartition.Command>> replicas =
        IntStream.rangeClosed(1, 3).mapToObj(this::spawn).toList();
    assertThat(visit()).isEqualTo(1);
    stop(replicas.get(2));
    assertThat(visit()).isEqualTo(2);
    replicas.subList(0, 2).forEach(this::stop);

    // The third replica has missed a command, and must get it before the two can commit.
    spawn(2);
    spawn(3);

    assertThat(visit()).isEqualTo(3);
  }
}
