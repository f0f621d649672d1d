package org.raftactors.cluster.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.once.ExactlyOnceGate;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RestoredAt;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.support.formation.ClusterView;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.internal.support.format.Feature;

class LevelGateTest {
  private final Releases releases = new Releases(new NodeId("n1"), () -> 0);
  private final AtomicLong nanos = new AtomicLong();
  private final LevelGate gate = new LevelGate(releases, nanos::get);
  private final ExactlyOnceGate owners = gate.forOwners();
  private boolean systemAnswers = true;
  private ClusterMap map =
      ClusterMap.initial(
          new NodeRecord("c", 2, Map.of("n1", "s1", "n2", "s2"), ""),
          Roster.parse("k", List.of("n1@h1:1", "n2@h2:2")));

  private void helloOfTheFirstRelease() {
    Greeting greeting = new Greeting("n2", "s2", List.of(), 2, Optional.empty(), true, true, "");
    ClusterView view = new ClusterView(ClusterView.Standing.NONE, "", List.of(), 0);
    releases.heard(
        new NodeId("n2"),
        new NodeCommand.Hello(1, "n1", 1, 1, false, greeting, view, Optional.empty()));
  }

  @BeforeEach
  void connect() {
    gate.connect(
        () -> map,
        (step, within) -> {
          if (systemAnswers) {
            step.apply(map).ifPresent(command -> map = Planner.after(map, command));
          }
          return CompletableFuture.completedStage(map);
        });
  }

  /** Does what a waiting request does, and tells whether the gate has opened. */
  private static boolean passes(ExactlyOnceGate gate) {
    for (int look = 0; look < 5 && !gate.isOpen(); look++) {
      assertThat(gate.ask()).isEmpty();
    }
    return gate.isOpen();
  }

  @Test
  void levelFromAnEarlierProcess_counts_untilItsNodeIsHeard() {
    int level = Feature.RECORDING.level();
    releases.wereHeard(Map.of("n2", level));
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    assertThat(gate.next(map, level)).isPresent();
    assertThat(releases.withoutParts(map)).isEmpty();

    helloOfTheFirstRelease();
    assertThat(releases.withoutParts(map)).isPresent();
    assertThat(gate.next(map, level)).isEmpty();
  }

  @Test
  void levelFromAnEarlierProcess_doesNotCount_beforeItsNodeCouldSayHello() {
    releases.wereHeard(Map.of("n2", Feature.RECORDING.level()));
    gate.dataNeeds(Feature.RECORDING);

    assertThat(gate.next(map, Feature.RECORDING.level())).isEmpty();
  }

  @Test
  void levelInTheMap_winsOverThatFromAnEarlierProcess() {
    introduce(Feature.ID_RENEWAL.level());
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    releases.wereHeard(Map.of("n2", Feature.RECORDING.level()));
    gate.dataNeeds(Feature.RECORDING);

    assertThat(gate.next(map, Feature.RECORDING.level())).isEmpty();
  }

  @Test
  void levelInTheMap_givesWayToThatFromAnEarlierProcess_unlessTheNodeHasWrittenIt() {
    int level = Feature.RECORDING.level();
    introduce(Feature.HOSTED_ENTRIES.level());
    raise();
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    releases.wereHeard(Map.of("n2", level));
    gate.dataNeeds(Feature.RECORDING);
    assertThat(gate.next(map, level)).as("without a restore").isEmpty();

    gate.restored(Map.of(1L, new RestoredAt(7, 2)));
    assertThat(gate.next(map, level)).isPresent();

    introduce(Feature.ID_RENEWAL.level());
    assertThat(gate.next(map, level)).isEmpty();
  }

  private void introduce() {
    introduce(Feature.HOSTED_ENTRIES.level());
  }

  private void introduce(int level) {
    MappedNode node = Objects.requireNonNull(map.named("n2")).at("h2", 2, level);
    map = Planner.after(map, new SystemCommand.PutNode(map.version(), node));
  }

  private int raise() {
    for (int step = 0; step < 5; step++) {
      gate.next(map, Feature.HOSTED_ENTRIES.level())
          .ifPresent(command -> map = Planner.after(map, command));
    }
    return map.level();
  }

  @Test
  void silentNode_holdsUpNothing_ifItsLevelIsKnown() {
    introduce();
    assertThat(gate.refusal(map, true)).isEmpty();
    assertThat(raise()).isEqualTo(Feature.HOSTED_ENTRIES.level());
  }

  @Test
  void silentNode_isAwaitedAndThenNamed_ifItsLevelIsUnknown() {
    assertThat(raise()).isZero();
    assertThat(gate.refusal(map, false)).isEmpty();
    assertThat(gate.refusal(map, true).orElseThrow()).contains("node n2 is silent");
  }

  @Test
  void downgradedNode_isNamed_despiteItsLevelInTheMap() {
    introduce();
    helloOfTheFirstRelease();
    assertThat(raise()).isZero();
    assertThat(gate.refusal(map, false).orElseThrow()).contains("node n2 reads up to 0");
  }

  @Test
  void level_isKeptInTheNotesOfANode() {
    ClusterMap initial = map;
    introduce();
    raise();
    Whereabouts kept = Whereabouts.of(map);
    assertThat(initial.with(kept).level()).isEqualTo(Feature.HOSTED_ENTRIES.level());
    assertThat(
            kept.saysAsMuchAs(
                new Whereabouts(
                    1,
                    kept.nodes(),
                    kept.system(),
                    kept.holders(),
                    0,
                    Optional.empty(),
                    Optional.empty())))
        .isFalse();
  }

  @Test
  void restoredExactlyOnceState_keepsOlderNodesOut_beforeTheLevelIsRaised() {
    gate.restored(Map.of(1L, new RestoredAt(7, 2)));
    assertThat(gate.keepsOut("n3", Feature.MEMBER_CHANGES.level())).isEmpty();

    gate.restored(Map.of(1L, new RestoredAt(7, 2), 2L, new RestoredAt(7, 2, true)));

    assertThat(gate.keepsOut("n3", Feature.MEMBER_CHANGES.level()).orElseThrow())
        .contains("node n3 reads up to 1");
    assertThat(gate.keepsOut("n3", Feature.HOSTED_ENTRIES.level())).isEmpty();
  }

  @Test
  void firstRequestId_namesItsKey_inANewCluster() {
    introduce(Feature.NEWEST_LEVEL);
    assertThat(passes(gate)).isTrue();
    assertThat(map.level()).as("after a session").isEqualTo(Feature.HOSTED_ENTRIES.level());

    assertThat(passes(owners)).isTrue();
    assertThat(owners.admitsOwners()).isTrue();
  }

  @Test
  void requestIds_keepTheOlderFormat_untilTheLastNodeIsUpgraded() {
    introduce(Feature.RESHAPING.level());
    assertThat(passes(owners)).isTrue();
    assertThat(owners.admitsOwners()).isFalse();
    assertThat(map.level()).isEqualTo(Feature.HOSTED_ENTRIES.level());

    nanos.addAndGet(Duration.ofHours(1).toNanos());
    introduce(Feature.NEWEST_LEVEL);
    assertThat(passes(owners)).isTrue();
    assertThat(owners.admitsOwners()).isTrue();
  }

  @Test
  void requestIds_waitOnlyBriefly_whileTheSystemPartitionIsSilent() {
    introduce(Feature.NEWEST_LEVEL);
    raise();
    systemAnswers = false;
    assertThat(passes(owners)).isFalse();
    nanos.addAndGet(Duration.ofSeconds(3).toNanos());
    assertThat(passes(owners)).isTrue();
    assertThat(owners.admitsOwners()).isFalse();

    systemAnswers = true;
    assertThat(owners.isOpen()).isTrue();
    assertThat(owners.admitsOwners()).isTrue();
  }

  @Test
  void restoredOwners_raiseTheLevelAndKeepOlderNodesOut() {
    introduce(Feature.NEWEST_LEVEL);
    gate.dataNeeds(Feature.KEY_OWNERS);
    gate.dataNeeds(Feature.HOSTED_ENTRIES);
    assertThat(gate.keepsOut("n3", Feature.RESHAPING.level()).orElseThrow()).contains("level 4");
    gate.followData();
    gate.followData();
    assertThat(map.level()).isEqualTo(Feature.KEY_OWNERS.level());
  }

  @Test
  void levelThatAFeatureAsksFor_risesOnlyIfItAsks_afterAllNodesReadIt() {
    int level = Feature.LOG_ARCHIVE.level();
    introduce(Feature.KEY_OWNERS.level());
    assertThat(gate.askFor(level)).isFalse();
    introduce(level);
    gate.followData();
    assertThat(map.level()).isZero();
    assertThat(gate.askFor(level)).isTrue();
    assertThat(gate.askFor(level)).isTrue();
    assertThat(map.level()).isEqualTo(level);
    assertThat(gate.askFor(Feature.NEWEST_LEVEL + 1)).isFalse();
  }

  @Test
  void olderNode_isNamed_onceAReplicaMustRecord() {
    introduce(5);
    assertThat(gate.obstacleToRecording(map)).isEmpty();

    gate.dataNeeds(Feature.RECORDING);
    assertThat(gate.obstacleToRecording(map).orElseThrow()).contains("level 6", "node n2");

    introduce(6);
    assertThat(gate.obstacleToRecording(map)).isEmpty();
  }
}
