package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.WaitingCluster.PAID;
import static org.raftactors.cluster.nodesim.WaitingCluster.invoice;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.nodesim.WaitingCluster.Caller;
import org.raftactors.cluster.nodesim.clients.Waits;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.state.OnDisk;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Distribution;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.testkit.internal.actors.Randoms;

/** Reads that wait for a state, on simulated nodes. The tests count the reads that they cause. */
@Tag("long")
class WaitingReadsTest {
  private static final int MANY = 20_000;
  private static final int SOME = 90;
  private static final Set<Network.Port> PORTS = Set.of(Network.Port.values());
  private static final Duration LONG = Duration.ofHours(1);

  @Test
  @Tag("release")
  @Tag("nodes")
  void twentyThousandWaiters_readOnlyForAReason_throughAFailoverASplitAndAMerge() {
    try (var cluster = new WaitingCluster(Map.of("raft-actors.node.client.max-in-flight", 4))) {
      // On a faster network, so many reads would look like a process that spins.
      Set<String> all = names(cluster);
      cluster.nodes.site.network().add(new Network.Fault(all, all, PORTS, 0, 30_000_000));
      cluster.awaitPayments(cluster.on(1), MANY);
      var ordinary = cluster.on(1).call(it -> it.read(invoice(0), ReadLevel.LINEARIZABLE));
      assertThat(cluster.nodes.answer(ordinary).resultOrThrow()).isEqualTo("none");
      assertThat(cluster.readsAfter(40)).isBetween(MANY, MANY + MANY / 10);
      assertThat(cluster.readsAfter(60)).isZero();

      cluster.nodes.node(2).kill();
      assertThat(cluster.readsAfter(40)).isLessThanOrEqualTo(MANY);
      cluster.nodes.node(2).start();
      cluster.nodes.pass(15);
      cluster.change(1, it -> it.split(new PartitionId(1)));
      assertThat(cluster.readsAfter(40)).isLessThanOrEqualTo(MANY / 2);
      cluster.change(1, it -> it.merge(new PartitionId(2), new PartitionId(3)));
      assertThat(cluster.readsAfter(40)).isLessThanOrEqualTo(MANY);
      assertThat(cluster.readsAfter(30)).isZero();
      assertThat(cluster.open()).isEqualTo(MANY);

      cluster.pay(3, MANY);

      assertThat(cluster.readsAfter(40)).isEqualTo(MANY);
      assertThat(cluster.answered()).isEqualTo(MANY);
      assertThat(cluster.bytesOnAllNodes()).isZero();
    }
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void waiters_areAnswered_afterAStorm() {
    Map<String, Object> settings =
        Map.of("raft-actors.node.partitions", 2, Bank.SETTING, true, Recording.SETTING, true);
    Shape shape = OnDisk.of(new Shape(3, 0, 1_000_000, settings));
    Map<String, Long> counters = Map.of();
    for (int seed = 1; seed <= 10 && !counters.containsKey(Waits.DEMANDED); seed++) {
      RandomGenerator random = new Randoms(seed).of("steps");
      Run.Outcome outcome =
          Run.of(
              new Schedule(seed, shape, 1, List.of())
                  .withEarly(ProcessFault.KILL, 0, random)
                  .withEarly(ProcessFault.PAUSE, 0, random));
      assertThat(outcome.violation()).as("seed %d", seed).isNull();
      counters = outcome.counters();
    }
    assertThat(counters).containsKeys(Waits.ANSWERED, Waits.DEMANDED);
  }

  @Test
  void waiters_letTheirPartitionsSleep_untilAKeyChanges() {
    try (var cluster = new WaitingCluster(Map.of())) {
      cluster.awaitPayments(cluster.on(1), SOME);
      cluster.awaitPayments(cluster.remote(), SOME);
      cluster.readsAfter(10);

      for (int second = 0; second < 70; second++) {
        assertThat(cluster.readsAfter(1)).isZero();
        assertThat(asleep(cluster)).containsOnly(true).hasSize(9);
      }

      cluster.propose(cluster.on(2), invoice(7) + " set " + PAID);
      assertThat(cluster.readsAfter(1)).isEqualTo(2);
      assertThat(cluster.answered()).isEqualTo(2);
    }
  }

  private static List<Boolean> asleep(WaitingCluster cluster) {
    return cluster.nodes.site.machines().stream()
        .flatMap(
            node ->
                SteeredCluster.PARTITIONS.stream()
                    .map(id -> Monitor.get(node.process().system()).replica(id).orElseThrow()))
        .map(replica -> replica.status().asleep())
        .toList();
  }

  private static long total(WaitingCluster cluster, Counter counter) {
    return cluster.nodes.site.machines().stream()
        .mapToLong(node -> Monitor.get(node.process().system()).total(counter))
        .sum();
  }

  @Test
  void clientWithoutAReplica_hearsOfChanges_whenEachNodeDiesInTurn() {
    try (var cluster = new WaitingCluster(Map.of())) {
      cluster.awaitPayments(cluster.remote(), 3 * SOME);
      for (int node = 1; node <= 3; node++) {
        cluster.nodes.pass(10);
        cluster.nodes.node(node).kill();
        cluster.pay(node % 3 + 1, node * SOME);
        cluster.nodes.pass(8);
        assertThat(cluster.answered()).isEqualTo((long) node * SOME);
        cluster.nodes.node(node).start();
      }
    }
  }

  @Test
  void watch_leavesAReplica_whenItIsCutOffFromTheOthers() {
    try (var cluster = new WaitingCluster(Map.of())) {
      cluster.awaitPayments(cluster.remote(), 3 * SOME);
      for (int node = 1; node <= 3; node++) {
        cluster.nodes.pass(10);
        isolate(cluster, node);
        cluster.pay(node % 3 + 1, node * SOME);
        cluster.nodes.pass(15);
        assertThat(cluster.answered()).isEqualTo((long) node * SOME);
        cluster.nodes.site.network().heal();
      }
    }
  }

  private static Set<String> names(WaitingCluster cluster) {
    return Set.copyOf(cluster.nodes.site.machines().stream().map(Machine::name).toList());
  }

  private static void isolate(WaitingCluster cluster, int node) {
    Set<String> own = Set.of(cluster.nodes.node(node).name());
    Set<String> others =
        Set.of(
            cluster.nodes.node(node % 3 + 1).name(), cluster.nodes.node((node + 1) % 3 + 1).name());
    cluster.nodes.site.network().add(Network.Fault.cut(own, others));
    cluster.nodes.site.network().add(Network.Fault.cut(others, own));
  }

  @Test
  void waiter_hearsOfAChange_whenItsReplicaGetsItInASnapshot() {
    Map<String, Object> shortLogs =
        Map.of(
            "raft-actors.partition.snapshots-kept",
            1,
            "raft-actors.partition.log-kept-entries",
            1,
            "raft-actors.partition.log-kept-bytes",
            "1 KiB",
            "raft-actors.partition.log-kept-for-followers-bytes",
            "1 KiB");
    try (var cluster = new WaitingCluster(shortLogs)) {
      String key = invoice(0);
      var partitions = cluster.nodes.node(1).process().node().cluster().partitions();
      PartitionId partition = partitions.ownerOf(key).id();
      cluster.nodes.transfer(2, partition.value(), "n2");
      cluster.await(cluster.on(1), key, PAID, LONG);
      cluster.nodes.world.runFor(Duration.ofMillis(200));

      isolate(cluster, 1);
      for (int i = 0; i < 8; i++) {
        cluster.propose(cluster.on(2), key + " set " + "x".repeat(200_000));
      }
      cluster.propose(cluster.on(2), key + " set " + PAID);
      cluster.nodes.ask(cluster.nodes.node(2), at -> at.takeSnapshot(partition, LONG));
      cluster.nodes.pass(3); // After a shorter cut, the link may still deliver the entries.
      cluster.nodes.site.network().heal();
      cluster.nodes.pass(10);

      assertThat(total(cluster, Counter.SNAPSHOTS_RECEIVED)).isPositive();
      assertThat(cluster.answered()).isOne();
    }
  }

  @Test
  void changes_arrive_whenAFifthOfTheMessagesIsLost() {
    try (var cluster = new WaitingCluster(Map.of())) {
      Caller remote = cluster.remote();
      Set<String> client = Set.of("10.2.0.1");
      Set<String> nodes = names(cluster);
      cluster.nodes.site.network().add(new Network.Fault(nodes, client, PORTS, 0.2, 0));
      cluster.nodes.site.network().add(new Network.Fault(client, nodes, PORTS, 0.2, 0));
      for (int i = 0; i < SOME; i++) {
        cluster.await(remote, invoice(i), PAID, LONG);
        cluster.nodes.world.runFor(Duration.ofMillis(500));
        cluster.propose(cluster.on(1), invoice(Math.max(0, i - 5)) + " set " + PAID);
      }
      cluster.nodes.site.network().heal();
      cluster.nodes.pass(15);

      assertThat(cluster.answered()).isEqualTo(SOME - 5);
    }
  }

  @Test
  void equalQueries_shareTheirReads_afterADeletionToo() {
    try (var cluster = new WaitingCluster(Map.of())) {
      cluster.propose(cluster.on(1), "k set open");
      var reads = Monitor.get(cluster.nodes.node(1).process().system());
      IntStream.range(0, 1_000).forEach(i -> cluster.await(cluster.on(1), "k", "none", LONG));
      cluster.nodes.pass(5);
      cluster.propose(cluster.on(2), "k clear");
      cluster.nodes.pass(1);

      assertThat(cluster.answered()).isEqualTo(1_000);
      assertThat(
              reads.histogram(Distribution.ANSWERED_READ).buckets().stream()
                  .mapToLong(it -> it.count())
                  .sum())
          .isBetween(2L, 5L);
    }
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void shortWait_isAnswered_whileThousandsOfLongWaitsNeedARead() {
    try (var cluster = new WaitingCluster(Map.of())) {
      Set<String> all = names(cluster);
      cluster.nodes.site.network().add(new Network.Fault(all, all, PORTS, 0, 30_000_000));
      cluster.awaitPayments(cluster.on(1), 12_000);
      cluster.await(cluster.on(1), "k", PAID, Duration.ofSeconds(2));
      cluster.nodes.world.runFor(Duration.ofMillis(500));
      cluster.propose(cluster.on(2), "k set " + PAID);
      cluster.nodes.pass(2);

      assertThat(causes(cluster)).isEmpty();
      assertThat(cluster.answered()).isOne();
    }
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void waitThatPolls_keepsItsPace_whileThousandsDoNotPoll() {
    try (var cluster = new WaitingCluster(Map.of())) {
      Set<String> all = names(cluster);
      cluster.nodes.site.network().add(new Network.Fault(all, all, PORTS, 0, 10_000_000));
      cluster.awaitPayments(cluster.on(1), 4_000);
      cluster.readsAfter(10);

      cluster.await(cluster.on(1), "", PAID, LONG);

      assertThat(cluster.readsAfter(1)).isGreaterThan(3);
    }
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void watchesOfOtherProcesses_leaveRoomForTheWaitsOfANode() {
    try (var cluster = new WaitingCluster(Map.of("raft-actors.heap.memory", "16 MiB"))) {
      Caller remote = cluster.remote();
      var partitions = cluster.nodes.node(1).process().node().cluster().partitions();
      Iterator<String> keys =
          IntStream.iterate(0, i -> i + 1)
              .mapToObj(WaitingCluster::invoice)
              .filter(key -> partitions.ownerOf(key).id().value() == 1)
              .iterator();
      for (int round = 0; round < 14; round++) {
        IntStream.range(0, 1_000).forEach(i -> cluster.await(remote, keys.next(), PAID, LONG));
        cluster.nodes.pass(1);
        for (int node = 1; node <= 3; node++) {
          cluster.await(cluster.on(node), "k", "none", LONG);
        }
        cluster.nodes.pass(1);
      }

      assertThat(causes(cluster)).isEmpty();
      assertThat(cluster.answered()).isEqualTo(3 * 14);
    }
  }

  @Test
  void endedWaits_leaveNothing() {
    try (var cluster = new WaitingCluster(Map.of())) {
      cluster.awaitPayments(cluster.on(1), SOME);
      cluster.await(cluster.on(2), "k", PAID, Duration.ofSeconds(3));
      cluster.nodes.pass(2);
      assertThat(cluster.open()).isEqualTo(SOME + 1);

      cluster.nodes.pass(2);
      assertThat(causes(cluster)).containsExactly(RejectCause.WAIT_EXPIRED);
      cluster.on(1).process().execute(() -> cluster.waits.forEach(it -> it.cancel(false)));
      cluster.readsAfter(1);
      assertThat(cluster.bytesOnAllNodes()).isZero();

      Caller remote = cluster.remote();
      cluster.awaitPayments(remote, SOME);
      cluster.nodes.pass(1);
      assertThat(cluster.bytesOnAllNodes()).isPositive();
      remote.process().kill();
      cluster.nodes.pass(36);
      assertThat(cluster.bytesOnAllNodes()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"later", "at once", "through an adapter"})
  void wait_endsWithItsActor_whileThatOfAnotherActorGoesOn(String stops) {
    try (var cluster = new WaitingCluster(Map.of())) {
      List<ReadResult<?>> answers = new ArrayList<>();
      var leaving = spawnWaiter(cluster, invoice(0), stops, answers);
      cluster.nodes.pass(2);
      assertThat(cluster.bytesOnAllNodes() == 0).isEqualTo(stops.equals("at once"));

      cluster.on(1).process().execute(() -> leaving.join().tell("stop"));
      cluster.nodes.pass(2);
      assertThat(cluster.bytesOnAllNodes()).isZero();

      var unused = spawnWaiter(cluster, invoice(1), "later", answers);
      cluster.nodes.pass(2);
      cluster.pay(2, 2);
      cluster.nodes.pass(2);
      assertThat(answers).singleElement().isInstanceOf(ReadResult.Answered.class);
      assertThat(cluster.nodes.warnings("cannot decode")).isZero();
    }
  }

  /** Starts an actor that waits for a payment, and stops at any message that is not an answer. */
  private static CompletableFuture<ActorRef<Object>> spawnWaiter(
      WaitingCluster cluster, String key, String stops, List<ReadResult<?>> answers) {
    Behavior<Object> waiter =
        Behaviors.setup(
            context -> {
              ActorRef<Object> replyTo =
                  stops.equals("through an adapter")
                      ? context.messageAdapter(Object.class, answer -> answer)
                      : context.getSelf();
              var requests = cluster.on(1).client().ref();
              requests.tell(RaftRequest.readWhen(key, PAID::equals, Duration.ofHours(1), replyTo));
              return stops.equals("at once")
                  ? Behaviors.stopped()
                  : Behaviors.receiveMessage(
                      message ->
                          message instanceof ReadResult<?> answer && answers.add(answer)
                              ? Behaviors.same()
                              : Behaviors.stopped());
            });
    var system = cluster.nodes.node(1).process().system();
    return CompletableFuture.supplyAsync(
        () -> system.systemActorOf(waiter, key, Props.empty()), cluster.on(1).process());
  }

  private static List<RejectCause> causes(WaitingCluster cluster) {
    return cluster.waits.stream()
        .filter(it -> it.isDone() && !it.isCancelled())
        .map(CompletableFuture::join)
        .filter(it -> !(it instanceof ReadResult.Answered))
        .map(it -> ((Rejection) it).cause())
        .toList();
  }

  @Test
  void waitsBeyondTheirShare_areRejected_whileTheOthersGoOn() {
    try (var cluster = new WaitingCluster(Map.of("raft-actors.heap.memory", "16 MiB"))) {
      cluster.awaitPayments(cluster.on(1), 4_000);
      cluster.readsAfter(5);
      long admitted = cluster.open();
      assertThat(admitted).isBetween(2_000L, 3_000L);
      assertThat(causes(cluster)).containsOnly(RejectCause.TOO_MANY_WAITS);
      assertThat(cluster.readsAfter(10)).isZero();

      cluster.pay(2, 4_000);
      cluster.nodes.pass(2);

      assertThat(cluster.answered()).isEqualTo(admitted);
    }
  }

  @Test
  void waits_areRejected_whenTheirNodeStops() {
    try (var cluster = new WaitingCluster(Map.of())) {
      cluster.awaitPayments(cluster.on(1), SOME);
      cluster.nodes.pass(1);

      cluster.nodes.node(1).stop();
      cluster.nodes.pass(30);

      assertThat(causes(cluster)).hasSize(SOME).containsOnly(RejectCause.NODE_STOPPED);
    }
  }
}
