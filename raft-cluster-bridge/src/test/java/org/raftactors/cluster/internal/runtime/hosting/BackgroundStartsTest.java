package org.raftactors.cluster.internal.runtime.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.operations.moves.NodePlacement;
import org.raftactors.cluster.internal.operations.status.Health;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.DeferredStart;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.requests.StartReplica;

/** Node n1 of three, with 300 partitions and two starts in each interval. */
class BackgroundStartsTest {

  private static final Set<Long> WITH_DATA = Set.of(200L, 300L);

  private final NodeSettings settings =
      NodeSettings.read(
          NodeConfigs.of(
              "n1",
              List.of("n1@a:1", "n2@b:2", "n3@c:3"),
              Path.of("unused"),
              "raft-actors.node { partitions = 300, hello-interval = 1s,"
                  + " background-starts-per-second = 2 }"));
  private final NodeState state = new NodeState(settings, ProcessEnvironment.real());
  private final BackgroundStarts starts =
      new BackgroundStarts(settings, state, (delay, replica) -> replica.tell(StartReplica.now()));
  private final Map<Long, DeferredStart> deferred = new HashMap<>();
  private final Map<Long, TestInbox<RaftPartition.Command>> inboxes = new TreeMap<>();

  @BeforeEach
  void spawn() {
    state.lose("c|7|1", "it is empty");
    Map<PartitionId, NodeState.Replica> replicas = new HashMap<>();
    for (MappedPartition partition : state.map().partitions().all()) {
      long id = partition.id().value();
      ReplicaSpec spec = partition.spec("c", new ReplicaId(1), LogPosition.ZERO);
      starts
          .defer(partition, spec, WITH_DATA.contains(id))
          .ifPresent(start -> deferred.put(id, start));
      TestInbox<RaftPartition.Command> inbox = TestInbox.create();
      inboxes.put(id, inbox);
      replicas.put(partition.id(), new NodeState.Replica(spec.self(), inbox.getRef()));
    }
    state.show(replicas);
  }

  private List<Long> startedIn(int intervals, int electing) {
    PartitionStatus leaderless =
        new PartitionStatus(
            new PartitionId(1),
            new ReplicaId(1),
            PartitionStatus.State.RUNNING,
            "",
            Role.CANDIDATE,
            1,
            Optional.empty(),
            false,
            0,
            0,
            0,
            0,
            PartitionStatus.Snapshots.UNKNOWN,
            List.of(),
            List.of(),
            false,
            List.of(),
            0,
            Optional.empty(),
            false,
            0,
            false);
    for (int i = 0; i < intervals; i++) {
      starts.tick(() -> Collections.nCopies(electing, leaderless));
    }
    List<Long> started = new ArrayList<>();
    inboxes.forEach((id, inbox) -> inbox.getAllReceived().forEach(message -> started.add(id)));
    return started;
  }

  @Test
  void firstPartitionAndLostJournals_areNotDeferred() {
    assertThat(deferred).hasSize(298).doesNotContainKeys(1L, 7L);
  }

  @Test
  void background_startsEachOnce_withDataAndOwnLeadersFirst() {
    Objects.requireNonNull(deferred.get(6L)).begun();

    assertThat(startedIn(1, 0))
        .hasSize(20)
        .containsAll(WITH_DATA)
        .filteredOn(id -> !WITH_DATA.contains(id))
        .allMatch(id -> id % 3 == 0);
    assertThat(startedIn(200, 0)).hasSize(277).doesNotHaveDuplicates();
  }

  @Test
  void background_hurries_whenLeaderWorkWaits() {
    state.deferred().needAll();

    assertThat(startedIn(1, 0)).hasSize(20);
  }

  @Test
  void partitionsWithData_hurry_whenTheyMayHaveCalls() {

    assertThat(startedIn(1, 0)).hasSize(20).containsAll(WITH_DATA);
  }

  @Test
  void background_slowsDownButGoesOn_whileElectionsLast() {
    assertThat(startedIn(12, 50)).hasSize(2);
  }

  @Test
  void silentNodes_areNeitherCandidatesNorAMajority() {
    DeferredStart start = Objects.requireNonNull(deferred.get(4L));
    assertThat(start.candidates()).extracting(ReplicaId::value).containsExactly(2L, 3L, 1L);

    for (int i = 0; i <= Presence.MISSED_HELLOS; i++) {
      state.presence().tick();
    }
    assertThat(
            Health.byTheMap(
                state,
                new NodePlacement(settings, state, ProcessEnvironment.real())::nextChange,
                false))
        .containsExactly("p1 has no majority: [n2, n3] cannot be heard");
    state.presence().heard(new NodeId("n3"), List.of());

    assertThat(start.candidates()).extracting(ReplicaId::value).containsExactly(1L, 3L);
    assertThat(
            Health.byTheMap(
                state,
                new NodePlacement(settings, state, ProcessEnvironment.real())::nextChange,
                false))
        .isEmpty();
  }
}
