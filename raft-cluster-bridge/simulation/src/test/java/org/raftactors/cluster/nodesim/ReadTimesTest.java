package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;

/** The virtual time that linearizable reads take with three voters. */
@Tag("long")
class ReadTimesTest {

  private static final String KEY = "k1";
  private static final long MILLI = 1_000_000;

  private final SteeredCluster cluster = new SteeredCluster(3, Map.of());
  private int leader;

  @BeforeEach
  void start() {
    cluster.start();
    PartitionId id = cluster.node(1).process().node().partitionFor(KEY);
    leader = Integer.parseInt(cluster.leaders().get((int) id.value() - 1).substring(1));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 12})
  void readOnTheNodeOfAFollower_takesOneRoundTrip_afterItsClientHasFoundTheLeader(int delayMillis) {
    assertThat(cluster.answer(cluster.clients.write(node(1).process(), KEY))).isTrue();
    cluster.site.network().add(delay(delayMillis));
    reads(node(1)); // If these are slow, the client tries the leader for a second.

    double oneRoundTrip = reads(node(0)).getAverage();

    assertThat(oneRoundTrip).isGreaterThan(MILLI);
    assertThat(reads(node(1)).getAverage()).isLessThan(1.4 * oneRoundTrip);
  }

  @Test
  void readsOnTheNodeOfAFollower_stayThere_afterOnePauseHasDelayedManyOfThem() {
    assertThat(cluster.answer(cluster.clients.write(node(1).process(), KEY))).isTrue();
    cluster.site.network().add(delay(2));
    double before = reads(node(1)).getAverage();

    Network.Fault pause = delay(20);
    cluster.site.network().add(pause);
    var delayed =
        Stream.generate(() -> cluster.clients.read(node(1).process(), KEY, ReadLevel.LINEARIZABLE))
            .limit(64)
            .toList();
    delayed.forEach(read -> assertThat(cluster.answer(read)).isTrue());
    cluster.site.network().remove(pause);

    assertThat(reads(node(1)).getAverage()).isLessThan(1.3 * before);
  }

  private static Network.Fault delay(int mostMillis) {
    Set<String> all = Set.of("n1", "n2", "n3");
    return new Network.Fault(all, all, Set.of(Network.Port.values()), 0, mostMillis * MILLI);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void followerThatFallsSilent_hardlyDelaysTheLeadersReads(int follower) {
    reads(node(0));
    cluster
        .site
        .network()
        .add(Network.Fault.cut(Set.of(node(follower).name()), Set.of(node(0).name())));

    LongSummaryStatistics times = reads(node(0));

    assertThat(times.getMax()).isLessThan(30 * MILLI);
    assertThat(times.getAverage()).isLessThan(2 * MILLI);
  }

  @ParameterizedTest
  @CsvSource({"300, false", "300, true", "40, true"})
  void followerWithASlowDisk_hardlyDelaysTheReadsOnItsNode(int syncMillis, boolean knowsTheLeader) {
    if (knowsTheLeader) {
      assertThat(cluster.answer(cluster.clients.write(node(1).process(), KEY))).isTrue();
    }
    node(1).device().syncTime(Duration.ofMillis(syncMillis), Duration.ofMillis(syncMillis + 1));
    cluster.world.every(
        Duration.ofMillis(20),
        () -> {
          var unused = cluster.clients.write(node(0).process(), KEY);
        });
    cluster.pass(1);

    LongSummaryStatistics times = reads(node(1));

    assertThat(times.getMax()).isLessThan(80 * MILLI);
    assertThat(times.getAverage()).isLessThan(5 * MILLI);
  }

  /** Returns the leader's node for 0, and the followers' nodes for 1 and 2. */
  private Machine node(int behindTheLeader) {
    return cluster.node((leader - 1 + behindTheLeader) % 3 + 1);
  }

  private LongSummaryStatistics reads(Machine at) {
    LongSummaryStatistics times = new LongSummaryStatistics();
    for (int i = 0; i < 100; i++) {
      long began = cluster.world.now();
      assertThat(cluster.answer(cluster.clients.read(at.process(), KEY, ReadLevel.LINEARIZABLE)))
          .isTrue();
      times.accept(cluster.world.now() - began);
      cluster.world.runFor(Duration.ofMillis(7));
    }
    return times;
  }
}
