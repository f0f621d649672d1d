package org.raftactors.cluster.internal.runtime.hosting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionSettings;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.runtime.state.Founders;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.internal.support.util.KeptJournals;

/** Three replicas of the system partition in one process, each with a map of its own. */
public class SystemPartitionTest {

  private static final Duration CEILING = Duration.ofSeconds(60);

  private static final List<ReplicaId> VOTERS =
      List.of(new ReplicaId(1), new ReplicaId(2), new ReplicaId(3));

  private static final String CONFIG =
      """
      raft-actors.partition {
        journal-plugin-id = "raft-actors.persistence.rocksdb.journal"
        snapshot-plugin-id = "raft-actors.persistence.rocksdb.snapshot"
        read-journal-plugin-id = "raft-actors.persistence.rocksdb.query"
        snapshot-directory = ${raft-actors.persistence.rocksdb.store.directory}"/snapshots"
      }
      """;

  @TempDir private Path directory;
  private ActorSystem<Void> system;
  private final Map<ReplicaId, ActorRef<RaftPartition.Command>> replicas =
      new ConcurrentHashMap<>();
  private final Map<ReplicaId, ClusterMap> maps = new ConcurrentHashMap<>();

  public static ClusterMap initial() {
    return ClusterMap.initial(
        new NodeRecord("c", 4, Map.of("n1", "s1", "n2", "s2", "n3", "s3"), ""),
        Roster.parse("nodes", List.of("n1@one:1", "n2@two:2", "n3@three:3")));
  }

  @BeforeEach
  void start() {
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "system-partition",
            ConfigFactory.load(
                ConfigFactory.parseMap(
                        Map.of(
                            "raft-actors.persistence.rocksdb.store.directory",
                            directory.toString()))
                    .withFallback(ConfigFactory.parseString(CONFIG))));
    for (ReplicaId self : VOTERS) {
      maps.put(self, initial());
      replicas.put(
          self,
          system.systemActorOf(
              SystemPartition.replica(
                  PartitionSettings.of(system),
                  new ReplicaSpec("c", ClusterMap.SYSTEM, self, VOTERS),
                  (KeptJournals) failure -> false,
                  other -> Optional.ofNullable(replicas.get(other)),
                  map -> maps.merge(self, map, SystemPartitionTest::newer)),
              "p-0-" + self,
              Props.empty()));
    }
  }

  private static ClusterMap newer(ClusterMap one, ClusterMap other) {
    return one.version() > other.version() ? one : other;
  }

  private void stop() throws Exception {
    system.terminate();
    Await.get(system.getWhenTerminated());
  }

  @AfterEach
  void end() throws Exception {
    stop();
  }

  private void assertVersion(long version, Runnable inBetween) {
    await()
        .atMost(CEILING)
        .untilAsserted(
            () -> {
              inBetween.run();
              assertThat(maps.values()).allMatch(map -> map.version() == version);
            });
  }

  private void found() {
    replicas.forEach(
        (self, replica) ->
            SystemPartition.found(
                replica,
                Objects.requireNonNull(maps.get(self)),
                new Founders(),
                system.ignoreRef()));
  }

  private void propose(SystemCommand command) {
    for (ActorRef<RaftPartition.Command> replica : replicas.values()) {
      AskPattern.<RaftPartition.Command, ProposalResult<SystemAnswer>>ask(
              replica,
              replyTo -> Propose.of(SystemMachine.CODECS.command(), command, replyTo),
              CEILING,
              system.scheduler())
          .toCompletableFuture()
          .join();
    }
  }

  @Test
  void allNodes_getTheSameMaps_afterARestart() throws Exception {
    assertVersion(1, this::found);
    assertThat(maps.values()).containsOnly(initial().withVersion(1));

    assertVersion(2, () -> propose(new SystemCommand.PutSetting(1, "app.color", "blue")));

    stop();
    start();
    assertVersion(2, this::found);
    assertThat(maps.values()).allMatch(map -> "blue".equals(map.settings().get("app.color")));
  }
}
