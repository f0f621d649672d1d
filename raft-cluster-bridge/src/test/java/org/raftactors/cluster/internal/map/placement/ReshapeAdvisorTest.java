package org.raftactors.cluster.internal.map.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.cluster.internal.map.system.Fleet.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.placement.Intent.Obstacle;
import org.raftactors.cluster.internal.map.system.Fleet;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.SealedState;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.support.settings.AutoReshapeSettings;
import org.raftactors.internal.support.monitoring.KeyTraffic;
import org.raftactors.internal.support.monitoring.StateSize;

/** Hours of a cluster with the default thresholds, in rounds of ten seconds. */
class ReshapeAdvisorTest {
  private static final long MIB = 1 << 20;
  private static final long HOT_KEY = 0x1234_5678_9abc_def0L;

  /** Evenly spread over the key space. */
  private static final List<Long> KEYS =
      LongStream.range(0, 128).map(i -> (i << 57) + 7).boxed().toList();

  private final Map<Long, Long> bytesByKey = new HashMap<>();
  private final List<Long> minutesOfPlans = new ArrayList<>();
  private Fleet fleet = new Fleet(1, "", "", "");
  private ReshapeAdvisor advisor = advisor("");
  private KeyTraffic.Sample load = new KeyTraffic.Sample(0, List.of());
  private List<Intent> last = List.of();
  private boolean divisible = true;
  private boolean complete = true;
  private boolean onlyInRows;
  private long seconds;

  private ReshapeAdvisor advisor(String settings) {
    Config config =
        ConfigFactory.parseString(
                "raft-actors.reshaping.automatic { split = on, merge = on\n" + settings + " }")
            .withFallback(ConfigFactory.defaultReference());
    return new ReshapeAdvisor(AutoReshapeSettings.read(config), TimeUnit.SECONDS.toNanos(seconds));
  }

  private void run(int minutes) {
    for (int i = 0; i < 6 * minutes; i++) {
      seconds += 10;
      last = advisor.advise(fleet.map, reports(), fleet, TimeUnit.SECONDS.toNanos(seconds));
      last.stream()
          .filter(Intent.Step.class::isInstance)
          .findFirst()
          .ifPresent(step -> carryOut((Intent.Step) step));
    }
  }

  private Reports reports() {
    Traffic traffic = new Traffic(load, fleet.map);
    Map<PartitionId, Long> sizes = new HashMap<>();
    bytesByKey.forEach(
        (key, bytes) -> sizes.merge(fleet.map.partitions().at(key).id(), bytes, Long::sum));
    List<PartitionId> asked = advisor.toAsk(fleet.map);
    assertThat(asked).hasSizeLessThanOrEqualTo(NodeReport.MOST_ASKED);
    List<NodeReport.Figures> figures =
        Stream.of(asked, traffic.busiest(), sizes.keySet())
            .flatMap(Collection::stream)
            .distinct()
            .map(
                id ->
                    new NodeReport.Figures(
                        id,
                        traffic.requests(id),
                        traffic.quantiles(id),
                        Optional.of(
                            new StateSize(
                                200 + (onlyInRows ? 0 : sizes.getOrDefault(id, 0L)), 0, divisible)),
                        onlyInRows ? sizes.getOrDefault(id, 0L) : 0,
                        Optional.empty()))
            .toList();
    return new Reports(
        List.of(new NodeReport(node(1), true, 1, true, figures, 0, 0, false, Optional.empty())),
        complete);
  }

  private void carryOut(Intent.Step step) {
    fleet.apply(step.command());
    Plan plan = fleet.map.plans().get(0);
    if (plan.kind() == Plan.Kind.MERGE) {
      fleet.apply(
          new SystemCommand.DecideMerge(
              fleet.map.version(), plan.id(), new SealedState(plan.id(), 0)));
    }
    fleet.apply(new SystemCommand.SwitchPlan(fleet.map.version(), plan.id()));
    fleet.apply(new SystemCommand.FinishPlan(fleet.map.version(), plan.id()));
    minutesOfPlans.add(seconds / 60);
  }

  private List<Obstacle> obstacles() {
    return last.stream().map(each -> ((Intent.Wait) each).obstacle()).distinct().toList();
  }

  @Test
  void busyRange_isSplitCalmlyAndMergedAgain() {
    load = new KeyTraffic.Sample(30_000, KEYS.subList(0, 64));
    run(60);
    assertThat(minutesOfPlans).containsExactly(1L, 11L, 11L);
    assertThat(fleet.map.ended().get(0).reason())
        .isEqualTo("it gets 30000 requests a second, and split-above-requests is 10000");

    load = new KeyTraffic.Sample(0, List.of());
    run(40);
    assertThat(minutesOfPlans).containsExactly(1L, 11L, 11L, 70L, 70L, 80L);
    assertThat(fleet.map.partitions().all()).hasSize(1);
  }

  @Test
  void burstsAndWanderingHotSpots_splitNothing() {
    for (int minute = 0; minute < 6; minute++) {
      load = new KeyTraffic.Sample(minute % 2 * 50_000, KEYS);
      run(1);
    }
    for (int minute = 0; minute < 6; minute++) {
      load = new KeyTraffic.Sample(50_000, KEYS.subList(8 * minute, 8 * minute + 8));
      run(1);
    }
    assertThat(minutesOfPlans).isEmpty();
  }

  @Test
  void hotKey_isNotSplitForEver() {
    load =
        new KeyTraffic.Sample(
            30_000,
            Stream.concat(KEYS.stream(), Collections.nCopies(300, HOT_KEY).stream()).toList());
    run(60);
    assertThat(minutesOfPlans).hasSize(1);
    assertThat(obstacles()).containsExactly(Obstacle.HOT_KEY);
    assertThat(((Intent.Wait) last.get(0)).text())
        .endsWith("are for one key, at position 123456789abcdef0");
  }

  @Test
  void largeRange_isHalved_untilItsPartsFit() {
    advisor = advisor("merge = off");
    KEYS.forEach(key -> bytesByKey.put(key, 12 * MIB));
    run(40);
    assertThat(fleet.map.partitions().all()).hasSize(4);
    assertThat(last).isEmpty();
  }

  @Test
  void largeRange_isHalved_whenOnlyItsRowsOnDiskShowTheSize() {
    onlyInRows = true;
    largeRange_isHalved_untilItsPartsFit();
  }

  @Test
  void largeKey_isNotSplitForEver() {
    advisor = advisor("merge = off");
    bytesByKey.put(HOT_KEY, 600 * MIB);
    run(40);
    assertThat(minutesOfPlans).hasSize(1);
    assertThat(obstacles()).containsExactly(Obstacle.HOT_KEY);
  }

  @Test
  void split_namesEachObstacle() {
    advisor = advisor("max-partitions = 2");
    load = new KeyTraffic.Sample(90_000, KEYS);
    fleet.room.put(node(3), 0L);
    run(2);
    assertThat(obstacles()).containsExactly(Obstacle.NO_ROOM);
    fleet.room.clear();
    fleet.silent.add(node(2));
    run(1);
    assertThat(obstacles()).containsExactly(Obstacle.UNSETTLED);
    fleet.silent.clear();
    divisible = false;
    run(1);
    assertThat(obstacles()).containsExactly(Obstacle.INDIVISIBLE);
    divisible = true;
    run(15);
    assertThat(obstacles()).containsExactly(Obstacle.MOST_PARTITIONS);
  }

  @Test
  void successor_keepsTheCoolDown() {
    load = new KeyTraffic.Sample(90_000, KEYS);
    run(2);
    advisor = advisor("");
    run(9);
    assertThat(minutesOfPlans).hasSize(1);
  }

  @Test
  void missingReport_doesNotCountAsQuiet() {
    fleet = new Fleet(2, "", "", "");
    advisor = advisor("min-partitions = 1");
    complete = false;
    run(15);
    complete = true;
    run(15);
    assertThat(minutesOfPlans).containsExactly(25L);
  }

  @Test
  void merge_findsTheOnlySmallPair_acrossPages() {
    fleet = new Fleet(KEYS.size(), "", "", "");
    KEYS.forEach(key -> bytesByKey.put(key, 40 * MIB));
    KEYS.subList(NodeReport.MOST_ASKED - 1, NodeReport.MOST_ASKED + 1).forEach(bytesByKey::remove);
    run(11);
    assertThat(minutesOfPlans).as("below the initial number").isEmpty();

    advisor = advisor("min-partitions = 1");
    run(12);
    assertThat(fleet.map.ended())
        .extracting(Plan::title)
        .containsExactly("plan 1 (merge of p97 into p96)");
  }

  @Test
  void thresholds_areRefused_ifTheyWouldUndoEachOther() {
    assertThatThrownBy(() -> advisor("split-above-requests = 500"))
        .hasMessageContaining("automatic.merge-below-requests = 100 must be at most 1/8");
  }
}
