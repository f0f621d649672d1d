package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.Rejection;
import org.raftactors.Role;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.internal.runtime.state.Presence.Sign;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.network.SimulatedMembership;
import org.raftactors.cluster.nodesim.store.LastBatch;
import org.raftactors.internal.support.monitoring.Monitor;

/** A node that is known to be gone is replaced at once, and a false alarm replaces nobody. */
@Tag("long")
class FailoverTest {

  private static final int PARTITIONS = 12;
  private static final String SLEEP_AFTER = "raft-actors.sleep.after";

  /** With these hellos, a node is absent after a minute. */
  private static final Map<String, Object> SLOW_HELLOS =
      Map.of(SLEEP_AFTER, "2s", "raft-actors.node.hello-interval", "10s");

  private final List<Object> outcomes = new ArrayList<>();
  private final Map<PartitionId, String> keys = new TreeMap<>();
  private CountingCluster cluster;
  private Machine victim;
  private List<Machine> survivors;
  private List<PartitionId> led;
  private int requests;
  private long slowestMillis;

  private void start(Map<String, Object> own) {
    Map<String, Object> settings = new TreeMap<>(own);
    settings.put("raft-actors.node.partitions", PARTITIONS);
    settings.put("raft-actors.node.form-cluster", true);
    cluster = new CountingCluster(3, settings);
    victim = cluster.site.machines().get(2);
    survivors = cluster.site.machines().subList(0, 2);
    assertThat(
            cluster.world.runUntil(
                () -> membership(victim).members().size() == 3, Duration.ofMinutes(2)))
        .isTrue();
    cluster.pass(15);
    led = ledBy(victim);
    assertThat(led).hasSize(PARTITIONS / 3);
    IntStream.range(0, 200)
        .forEach(i -> keys.put(victim.process().node().partitionFor("k" + i), "k" + i));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void killedLeader_isReplacedAtOnce_byBothSurvivors() {
    start(Map.of());

    underLoad(victim::kill);

    assertThat(slowestMillis).isLessThan(400);
    assertThat(outcomes).noneMatch(Rejection.class::isInstance);
    survivors.forEach(each -> assertThat(ledBy(each)).containsAnyElementsOf(led));
  }

  @Test
  void leaderWhoseSocketsStayOpen_getsItsElectionTimeout() {
    start(Map.of());

    underLoad(() -> victim.cutPower(LastBatch.WHOLE));

    assertThat(slowestMillis).isGreaterThan(900);
  }

  @Test
  void killedLeader_isNotReplacedWithinItsLease() {
    start(Map.of("raft-actors.partition.lease-reads", "on"));
    load(5);
    List<Long> terms = terms();

    victim.kill();
    pass(700); // The last heartbeat, which was promised a second, may be 250 ms old.
    assertThat(terms()).isEqualTo(terms);

    pass(500);
    assertThat(replaced()).isEqualTo(led.size());
  }

  @Test
  void orderlyStop_spreadsItsPartitions_withoutAPauseForRequests() {
    // Any retry that waited for its back-off, and not for the new leader, would stand out.
    start(Map.of("raft-actors.node.client.back-off-min", "500ms"));

    underLoad(victim::stop);

    assertThat(slowestMillis).isLessThan(65);
    assertThat(outcomes)
        .noneMatch(each -> each instanceof Rejection || each instanceof ProposalResult.Unknown);
    survivors.forEach(each -> assertThat(ledBy(each)).hasSize(PARTITIONS / 2));
  }

  @Test
  void stopOfOnlyTheNode_endsAfterItsHandOver() {
    start(Map.of());
    NodeProcess at = victim.process();
    List<Long> before = terms();

    cluster.await(CountingCluster.in(at, () -> at.node().stop()), 10);

    // A hand-over ends with the successor's new term, which may precede its victory by one write.
    List<Long> after = terms();
    assertThat(IntStream.range(0, after.size()).filter(each -> after.get(each) > before.get(each)))
        .hasSize(survivors.size() * led.size());
    cluster.world.runFor(Duration.ofMillis(10));
    assertThat(replaced()).isEqualTo(led.size());
  }

  @Test
  void leaders_returnToAnUndrainedNode_withoutAFailedRequest() {
    start(
        Map.of(
            "raft-actors.leader-balancing.stability",
            "200ms",
            "raft-actors.leader-balancing.cool-down",
            "1s"));
    NodeProcess at = victim.process();
    cluster.await(CountingCluster.in(at, () -> at.node().cluster().drain(at.node().id())), 10);
    cluster.pass(10);
    assertThat(ledBy(victim)).isEmpty();
    led = List.copyOf(keys.keySet()); // Any partition may move, so all of them get requests.

    cluster.await(CountingCluster.in(at, () -> at.node().cluster().undrain(at.node().id())), 10);
    for (int round = 0; round < 1_000 && ledBy(victim).size() < PARTITIONS / 3; round++) {
      load(1);
    }
    cluster.pass(3);

    assertThat(cluster.site.machines()).allMatch(each -> ledBy(each).size() == PARTITIONS / 3);
    assertThat(outcomes)
        .isNotEmpty()
        .hasSize(requests)
        .noneMatch(each -> each instanceof Rejection || each instanceof ProposalResult.Unknown);
    assertThat(cluster.site.machines())
        .flatMap(each -> Monitor.get(each.process().system()).events())
        .anyMatch(
            event ->
                event
                    .text()
                    .matches(
                        "leader balancing: moved p.+ to n3, since n. led . partitions and n3 led"
                            + " ."));
  }

  @Test
  void orderlyStop_passesOverASuccessorThatLags() {
    start(Map.of());
    load(5);
    cluster
        .site
        .network()
        .add(Network.Fault.cut(Set.of(victim.name()), Set.of(survivors.get(1).name())));
    load(3);

    victim.stop();
    pass(150);

    assertThat(ledBy(survivors.get(0))).containsAll(led);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void resetLinksOfAHealthyLeader_causeNoElection(boolean reopen) {
    start(Map.of(SLEEP_AFTER, "1h"));
    List<Long> terms = terms();

    // An idle leader's heartbeats are too rare to stand in for the answer to a probe.
    for (int i = 0; i < 6; i++) {
      var cut =
          new Network.Fault(
              Set.of("n1", "n2"),
              Set.of(victim.name()),
              Set.of(Network.Port.LINKS),
              reopen ? 0 : 1,
              0);
      victim.process().endpoint().links().reset();
      cluster.site.network().add(cut);
      pass(1_000);
      cluster.site.network().remove(cut);
      pass(2_040);
    }

    assertThat(cluster.world.counters().get("link lost")).isEqualTo(6 * 4);
    assertThat(terms()).isEqualTo(terms);
  }

  @Test
  void leaderThatMissesTheProbesOfOneFollower_staysInOffice() {
    start(Map.of(SLEEP_AFTER, "1h"));
    List<Long> terms = terms();

    victim.process().endpoint().links().reset();
    cluster.site.network().add(Network.Fault.cut(Set.of(victim.name()), Set.of("n1")));
    pass(600);

    assertThat(statuses(cluster.first())).anyMatch(each -> each.role() == Role.PRE_CANDIDATE);
    assertThat(terms()).isEqualTo(terms);
  }

  @Test
  void wrongVerdictOfAClient_causesNoElection_whenTheLeaderIsSlow() {
    start(Map.of(SLEEP_AFTER, "2s"));
    Address leader = victim.process().endpoint().address();
    var client =
        cluster.remote(
            Map.of(
                "pekko.cluster.roles",
                List.of("client"),
                "pekko.cluster.seed-nodes",
                List.of(leader.toString())));
    cluster.pass(10);
    List<Long> terms = terms();
    assertThat(sleepers()).isEqualTo(PARTITIONS);

    SimulatedMembership.of(cluster.site.network().at(client.system().address()))
        .misjudge(leader, true);
    assertThat(
            cluster.world.runUntil(
                () ->
                    survivors.stream().anyMatch(each -> !membership(each).unreachable().isEmpty()),
                Duration.ofSeconds(20)))
        .isTrue();
    victim.process().process().pause();
    pass(700);
    assertThat(sleepers()).isLessThan(PARTITIONS);
    victim.process().process().resume();
    cluster.pass(20);

    assertThat(terms()).isEqualTo(terms);
    assertThat(sleepers()).isEqualTo(PARTITIONS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void frozenLeaderOfSleepingPartitions_isReplacedOnPekkosVerdictAlone(boolean isDowned) {
    start(SLOW_HELLOS);
    assertThat(sleepers()).isEqualTo(PARTITIONS);

    victim.process().process().pause();
    if (isDowned) {
      membership(cluster.first()).down(victim.process().endpoint().address());
    }
    cluster.pass(isDowned ? 4 : 8);

    assertThat(replaced()).isEqualTo(led.size());
    var frozen = victim.process().state().presence().self();
    survivors.forEach(
        each -> assertThat(each.process().state().presence().isPresent(frozen)).isTrue());
    assertThat(statuses(cluster.first())).allMatch(each -> each.voters().size() == 3);
  }

  /** The machine vanishes at several points between two of its hellos. */
  @ParameterizedTest
  @ValueSource(ints = {0, 500, 1_000})
  void vanishedLeaderOfSleepingPartitions_isReplacedOnPekkosVerdict(int later) {
    start(Map.of());
    pass(later);
    assertThat(sleepers()).isEqualTo(PARTITIONS);

    victim.cutPower(LastBatch.WHOLE);
    pass(2_550);

    assertThat(replaced()).isEqualTo(led.size());
    assertThat(signs()).containsOnly(Sign.VERDICT);
  }

  @ParameterizedTest
  @CsvSource({
    "pekko.cluster.downing-provider-class, org.apache.pekko.cluster.sbr.SplitBrainResolverProvider",
    "pekko.cluster.failure-detector.acceptable-heartbeat-pause, 3s"
  })
  void vanishedLeader_isReplacedOnMissedHellos_ifPekkoKeepsItsTiming(String key, String value) {
    start(Map.of(key, value));
    assertThat(sleepers()).isEqualTo(PARTITIONS);

    victim.cutPower(LastBatch.WHOLE);
    pass(5_000);

    assertThat(replaced()).isEqualTo(led.size());
    assertThat(signs()).containsOnly(Sign.MISSED_HELLOS);
  }

  @Test
  void repeatedPausesOfALeader_causeOneFalseVerdict_withoutAnElection() {
    start(Map.of());
    List<Long> terms = terms();

    List<List<Sign>> afterEach = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      victim.process().process().pause();
      pass(1_500);
      victim.process().process().resume();
      pass(5_100);
      afterEach.add(signs());
    }

    assertThat(signs()).containsOnly(Sign.VERDICT).isEqualTo(afterEach.get(0));
    assertThat(terms()).isEqualTo(terms);
    assertThat(sleepers()).isEqualTo(PARTITIONS);
  }

  /** Returns the signs on which the survivors have woken followers of the victim. */
  private List<Sign> signs() {
    return survivors.stream()
        .flatMap(each -> Monitor.get(each.process().system()).events().stream())
        .filter(event -> event.text().contains("sleeping followers of node " + victim.name()))
        .flatMap(event -> Stream.of(Sign.values()).filter(it -> event.text().contains(it.text())))
        .toList();
  }

  @Test
  void sleepersOfAKilledLeader_wakeAtTheirPace_unlessARequestNeedsThem() {
    start(Map.of(SLEEP_AFTER, "2s", "raft-actors.sleep.wakes-per-second", 1));
    assertThat(sleepers()).isEqualTo(PARTITIONS);

    victim.kill();
    pass(900);
    assertThat(replaced()).isBetween(1L, 2L);

    load(1);
    pass(300);
    assertThat(replaced()).isEqualTo(led.size());
  }

  @Test
  void leavingMember_handsOver_beforeItsShutdownBegins() {
    start(Map.of());

    var unused = membership(victim).leave();
    cluster.pass(3);

    assertThat(ledBy(victim)).isEmpty();
    assertThat(replaced()).isEqualTo(led.size());
  }

  @Test
  void promptNode_isColdOnlyUntilItsReplicasHaveCaughtUp() {
    start(Map.of());
    var connections = victim.process().state().presence().connections();
    assertThat(connections.isCold()).isFalse();
    victim.kill();
    victim.start();
    cluster.world.runUntil(() -> victim.process().hasNode(), Duration.ofMinutes(1));
    assertThat(victim.process().state().presence().connections().isCold()).isTrue();

    cluster.pass(10);

    assertThat(victim.process().state().presence().connections().isCold()).isFalse();
  }

  /** A young JVM is slow for longer than its replicas need to catch up. */
  @Test
  void youngNodeWhoseThreadsAreLate_isNotTakenForABadNetwork() {
    start(Map.of());

    victim.process().process().delayTasks(task -> 400_000_000);
    cluster.pass(36);

    assertThat(cluster.world.trace().lines())
        .filteredOn(line -> line.contains("Check the network"))
        .isEmpty();
  }

  /** Lets something happen amid requests, and waits for all their outcomes. */
  private void underLoad(Runnable event) {
    load(1);
    cluster.pass(3);
    load(10);
    slowestMillis = 0;
    send();
    event.run();
    load(25);
    cluster.pass(3);
    assertThat(outcomes).hasSize(requests);
  }

  private void load(int rounds) {
    for (int i = 0; i < rounds; i++) {
      send();
      pass(10);
    }
  }

  /** Sends each kind of request from each survivor to each partition of the victim. */
  private void send() {
    for (Machine machine : survivors) {
      NodeProcess at = machine.process();
      for (PartitionId id : led) {
        String key = keys.get(id);
        at.process()
            .execute(
                () -> {
                  time(at.client().propose(key, key + " x"));
                  time(
                      at.client()
                          .proposeOnce(key, key + " y", RequestId.forCommand("id" + requests)));
                  time(at.client().read(key, key, ReadLevel.LINEARIZABLE));
                });
      }
    }
  }

  private void time(CompletionStage<?> request) {
    long began = cluster.world.now();
    requests++;
    var unused =
        request.thenAccept(
            outcome -> {
              outcomes.add(outcome);
              slowestMillis = Math.max(slowestMillis, (cluster.world.now() - began) / 1_000_000);
            });
  }

  private void pass(long millis) {
    cluster.world.runFor(Duration.ofMillis(millis));
  }

  private long replaced() {
    return survivors.stream().flatMap(each -> ledBy(each).stream()).filter(led::contains).count();
  }

  private long sleepers() {
    return statuses(cluster.first()).stream().filter(PartitionStatus::asleep).count();
  }

  private List<Long> terms() {
    return survivors.stream()
        .flatMap(each -> statuses(each).stream())
        .map(PartitionStatus::term)
        .toList();
  }

  private static SimulatedMembership membership(Machine of) {
    return SimulatedMembership.of(of.process().endpoint());
  }

  private static List<PartitionId> ledBy(Machine machine) {
    return statuses(machine).stream()
        .filter(each -> each.role() == Role.LEADER)
        .map(PartitionStatus::partition)
        .toList();
  }

  private static List<PartitionStatus> statuses(Machine at) {
    Monitor monitor = Monitor.get(at.process().system());
    return LongStream.rangeClosed(1, PARTITIONS)
        .mapToObj(id -> monitor.replica(new PartitionId(id)).orElseThrow().status())
        .toList();
  }
}
