package org.raftactors.cluster.internal.operations.moves;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Describe;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.Move;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.Sights;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.runtime.hosting.SystemPartition;
import org.raftactors.cluster.internal.runtime.hosting.SystemPartitionTest;
import org.raftactors.cluster.internal.runtime.state.Founders;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.util.KeptJournals;

/**
 * Moves of real replicas in one process. Each of the nodes n1 to n4 has a controller; the test runs
 * the replicas that the newest map lists. Partition 1 has a state machine like the system's.
 */
@Tag("long")
class MoveControllerTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final PartitionId P1 = new PartitionId(1);
  private static final NodeId N4 = new NodeId("n4");

  private static final String CONFIG =
      """
      raft-actors.partition {
        journal-plugin-id = "raft-actors.persistence.rocksdb.journal"
        snapshot-plugin-id = "raft-actors.persistence.rocksdb.snapshot"
        read-journal-plugin-id = "raft-actors.persistence.rocksdb.query"
        snapshot-directory = ${raft-actors.persistence.rocksdb.store.directory}"/snapshots"
      }
      """;

  private volatile Function<ClusterMap, Optional<SystemCommand>> planner = map -> Optional.empty();

  private final MoveController.Planning planning =
      new MoveController.Planning() {
        @Override
        public boolean hasWork(ClusterMap map) {
          return true;
        }

        @Override
        public Optional<Intent.Step> step(ClusterMap map) {
          return planner.apply(map).map(command -> new Intent.Step(command, "the test wants it"));
        }

        @Override
        public void waits(Move move, PlanWait reason) {}

        @Override
        public Planner.Sight sight() {
          return Sights.ALL_WELL;
        }
      };

  private record Hosted(PartitionId partition, ReplicaId replica) {}

  @TempDir private Path directory;
  private ActorTestKit kit;
  private final Map<Hosted, ActorRef<RaftPartition.Command>> replicas = new ConcurrentHashMap<>();
  private final AtomicReference<ClusterMap> newest =
      new AtomicReference<>(SystemPartitionTest.initial());

  @BeforeEach
  void start() {
    kit =
        ActorTestKit.create(
            "moves",
            ConfigFactory.load(
                ConfigFactory.parseMap(
                        Map.of(
                            "raft-actors.persistence.rocksdb.store.directory",
                            directory.toString()))
                    .withFallback(ConfigFactory.parseString(CONFIG))));
    for (int node = 1; node <= 4; node++) {
      NodeId self = new NodeId("n" + node);
      kit.spawn(
          MoveController.create(
              self, this::newestMap, this::find, planning, new CompletableFuture<>()));
    }
    host();
    await()
        .atMost(CEILING)
        .until(
            () -> {
              SystemPartition.found(
                  leader(ClusterMap.SYSTEM), newestMap(), new Founders(), kit.system().ignoreRef());
              return newestMap().version() > 0;
            });
    for (MappedNode node : newestMap().nodes()) {
      propose(
          new SystemCommand.PutNode(
              newestMap().version(), node.at(node.host(), node.port(), FormatLevel.BASE)));
    }
    propose(new SystemCommand.RaiseLevel(newestMap().version(), FormatLevel.BASE));
    MappedNode joining =
        new MappedNode(N4, "s4", "four", 4, "", FormatLevel.BASE, true, NodeStanding.JOINING);
    propose(new SystemCommand.PutNode(newestMap().version(), joining));
    propose(new SystemCommand.PutNode(newestMap().version(), joining.as(NodeStanding.UP)));
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private Optional<ActorRef<RaftPartition.Command>> find(
      PartitionId partition, MappedReplica replica) {
    return Optional.ofNullable(replicas.get(new Hosted(partition, replica.id())));
  }

  /** Runs the replicas of two partitions that the map lists, and ends those that it does not. */
  private void host() {
    ClusterMap map = newestMap();
    for (PartitionId id : List.of(ClusterMap.SYSTEM, P1)) {
      MappedPartition partition = partition(map, id);
      for (MappedReplica replica : partition.replicas()) {
        replicas.computeIfAbsent(
            new Hosted(id, replica.id()), hosted -> spawn(partition, replica.id()));
      }
      replicas
          .entrySet()
          .removeIf(
              entry -> {
                boolean isGone =
                    entry.getKey().partition().equals(id)
                        && partition.replica(entry.getKey().replica()) == null;
                if (isGone) {
                  kit.stop(entry.getValue());
                }
                return isGone;
              });
    }
  }

  private static MappedPartition partition(ClusterMap map, PartitionId id) {
    return Objects.requireNonNull(map.partition(id));
  }

  private ActorRef<RaftPartition.Command> spawn(MappedPartition partition, ReplicaId replica) {
    return kit.spawn(
        SystemPartition.replica(
            PartitionSettings.of(kit.system()),
            partition.spec("c", replica, LogPosition.ZERO),
            (KeptJournals) failure -> false,
            other -> Optional.ofNullable(replicas.get(new Hosted(partition.id(), other))),
            map -> {
              if (partition.id().equals(ClusterMap.SYSTEM)) {
                newest.accumulateAndGet(
                    map, (one, other) -> one.version() > other.version() ? one : other);
              }
            }));
  }

  private ClusterMap newestMap() {
    return requireNonNull(newest.get());
  }

  private ActorRef<RaftPartition.Command> leader(PartitionId partition) {
    AtomicReference<ActorRef<RaftPartition.Command>> leader = new AtomicReference<>();
    await()
        .atMost(CEILING)
        .until(
            () -> {
              replicas.forEach(
                  (hosted, actor) -> {
                    if (hosted.partition().equals(partition)
                        && describe(actor).role() == Role.LEADER) {
                      leader.set(actor);
                    }
                  });
              return leader.get() != null;
            });
    return requireNonNull(leader.get());
  }

  private PartitionStatus describe(ActorRef<RaftPartition.Command> replica) {
    return AskPattern.<RaftPartition.Command, PartitionStatus>ask(
            replica, Describe::new, CEILING, kit.scheduler())
        .toCompletableFuture()
        .join();
  }

  /** Proposes until the map is beyond the version that the command expects. */
  private void propose(SystemCommand command) {
    await()
        .atMost(CEILING)
        .until(
            () -> {
              AskPattern.<RaftPartition.Command, ProposalResult<SystemAnswer>>ask(
                      leader(ClusterMap.SYSTEM),
                      replyTo -> Propose.of(SystemMachine.CODECS.command(), command, replyTo),
                      CEILING,
                      kit.scheduler())
                  .toCompletableFuture()
                  .join();
              return newestMap().version() > command.expected();
            });
  }

  private void move(PartitionId partition, ReplicaId old) {
    propose(
        new SystemCommand.Assign(
            newestMap().version(),
            partition,
            Optional.of(new SystemCommand.NewReplica(N4, ReplicaRole.VOTER)),
            Optional.of(old)));
  }

  private void awaitMoved(PartitionId partition, ReplicaId old) {
    await()
        .atMost(CEILING)
        .until(
            () -> {
              host();
              MappedPartition now = partition(newestMap(), partition);
              return now.move().isEmpty() && now.replica(old) == null;
            });
    assertThat(describe(leader(partition)).voters())
        .containsExactlyElementsOf(
            partition(newestMap(), partition).replicas().stream().map(MappedReplica::id).toList());
  }

  /** The other change gives the map the very version that the second step was made for. */
  @Test
  void secondStep_isDropped_ifAnotherChangeOvertakesTheFirst() {
    planner =
        map -> {
          if (isOver(map)) {
            return Optional.empty();
          } else if (map.settings().containsKey("app.other")) {
            return Optional.of(set(map, "app.end"));
          } else if (map.settings().containsKey("app.first")) {
            return Optional.of(set(map, "app.second"));
          }
          propose(set(map, "app.other"));
          return Optional.of(set(map, "app.first"));
        };

    await().atMost(CEILING).until(() -> isOver(newestMap()));

    assertThat(newestMap().settings()).doesNotContainKeys("app.first", "app.second");
  }

  private static boolean isOver(ClusterMap map) {
    return map.settings().containsKey("app.end") || map.settings().containsKey("app.second");
  }

  private static SystemCommand set(ClusterMap map, String key) {
    return new SystemCommand.PutSetting(map.version(), key, "set");
  }

  /** The leader of the system partition is replaced itself: another node's controller goes on. */
  @Test
  void leaders_moveToAnotherNode_withTheOneOfTheSystemPartition() {
    ReplicaId leading = describe(leader(ClusterMap.SYSTEM)).replica();
    move(ClusterMap.SYSTEM, leading);
    move(P1, describe(leader(P1)).replica());
    ReplicaId old =
        partition(newestMap(), P1).replicas().stream()
            .filter(replica -> replica.role() == ReplicaRole.LEAVING)
            .findFirst()
            .orElseThrow()
            .id();

    awaitMoved(ClusterMap.SYSTEM, leading);
    awaitMoved(P1, old);
  }
}
