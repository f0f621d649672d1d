package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.nodesim.judges.Promptness;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.store.StoreDevice;

/** Clients beside a follower with a bad disk, and at the end of a slow line. */
@Tag("long")
class ClientScenariosTest {

  private static final String KEY = "k1";

  enum BadDisk {
    FAILS,
    HANGS,
    LAGS
  }

  private static RemoteProcess remote(SteeredCluster cluster, int number) {
    return new RemoteProcess(
        cluster.site.network(),
        "client" + number,
        "10.2.0." + number,
        Map.of("raft-actors.remote.nodes", List.of(cluster.node(1).rosterEntry())));
  }

  /** Returns the follower that a node without a replica asks first. */
  private static Machine firstFollower(SteeredCluster cluster) {
    PartitionId id = cluster.node(1).process().node().partitionFor(KEY);
    var replicas = cluster.node(1).process().state().map().partition(id).replicas();
    String leader = replicas.get(1).node().value();
    cluster.transfer(1, id.value(), leader);
    assertThat(cluster.leaders().get((int) id.value() - 1)).isEqualTo(leader);
    return cluster.site.machines().stream()
        .filter(each -> each.nodeId().equals(replicas.get(0).node().value()))
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @EnumSource
  void allClients_areServedPromptly_whileAFollowerHasABadDisk(BadDisk disk) {
    try (SteeredCluster cluster = new SteeredCluster(4, Map.of()).start()) {
      List<Caller> callers = new ArrayList<>();
      cluster.site.machines().forEach(each -> callers.add(each.process()));
      IntStream.rangeClosed(1, 4).forEach(number -> callers.add(remote(cluster, number)));
      assertThat(cluster.answer(cluster.clients.writeInSession(callers.get(0), KEY))).isTrue();
      StoreDevice device = firstFollower(cluster).device();
      cluster.pass(2);
      switch (disk) {
        case FAILS -> device.fail();
        case HANGS -> device.hang();
        default -> device.syncTime(Duration.ofMillis(1500), Duration.ofSeconds(2));
      }
      var kinds = cluster.clients.kinds();
      kinds.put("writes in a session", cluster.clients::writeInSession);
      Promptness judge = new Promptness(cluster.site, cluster.clients);
      for (int series = 0; series < 3; series++) {
        assertThat(judge.slowRequests(callers, KEY, kinds)).as("series %d", series).isEmpty();
        cluster.pass(5);
      }
    }
  }

  /** The replica on n3 cannot restart, so it names no leader. The map lists n4 right after it. */
  @Test
  void requests_avoidADeadNode_whileTheLocalReplicaRejectsThem() {
    try (SteeredCluster cluster = new SteeredCluster(5, Map.of()).start()) {
      assertThat(cluster.answer(cluster.clients.writeInSession(cluster.node(1).process(), KEY)))
          .isTrue();
      cluster.pass(2);
      cluster.writing(true);
      cluster.node(3).device().hang();
      cluster.node(4).kill();
      cluster.pass(30);
      var kinds = cluster.clients.kinds();
      kinds.put("writes in a session", cluster.clients::writeInSession);
      Promptness judge = new Promptness(cluster.site, cluster.clients);

      assertThat(judge.slowRequests(List.of(cluster.node(3).process()), KEY, kinds)).isEmpty();
    }
  }

  /** The follower's node answers its clients and reports a good disk, so only requests can tell. */
  @Test
  void remoteClients_areServedPromptly_whileAFollowerIsCutFromTheOtherNodes() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      List<Caller> callers =
          IntStream.rangeClosed(1, 5).<Caller>mapToObj(number -> remote(cluster, number)).toList();
      assertThat(cluster.answer(cluster.clients.writeInSession(cluster.node(1).process(), KEY)))
          .isTrue();
      Machine follower = firstFollower(cluster);
      cluster.pass(2);
      for (Machine other : cluster.site.machines()) {
        if (other != follower) {
          cluster
              .site
              .network()
              .add(Network.Fault.cut(Set.of(other.name()), Set.of(follower.name())));
        }
      }
      var kinds = cluster.clients.kinds();
      kinds.put("writes in a session", cluster.clients::writeInSession);
      Promptness judge = new Promptness(cluster.site, cluster.clients);
      kinds.forEach(
          (name, kind) -> {
            assertThat(judge.slowRequests(callers, KEY, Map.of(name, kind))).isEmpty();
            cluster.pass(10);
          });
    }
  }

  @Test
  void lateAnswer_isTaken_whenItsPartsNeedHalfAMinute() {
    try (SteeredCluster cluster = new SteeredCluster(1, Map.of()).start()) {
      RemoteProcess at = readerOf(cluster, 1_000_000);
      cluster.site.network().limit(at.host(), 30_000);
      var read = read(at, Duration.ofSeconds(40));
      cluster.pass(41);
      assertThat(read).isCompletedWithValueMatching(ReadResult.Answered.class::isInstance);
    }
  }

  /**
   * After many short answers, the client expects no long answers, so only the node can bound them.
   */
  @Test
  void node_boundsTheQueuedAnswersThatFitAFrame() {
    try (SteeredCluster cluster = new SteeredCluster(1, Map.of()).start()) {
      RemoteProcess at = readerOf(cluster, 1);
      for (int i = 0; i < 100; i++) {
        cluster.answer(read(at, Duration.ofSeconds(5)));
      }
      cluster.answer(cluster.clients.writePadded(at, KEY, 200_000));
      Network.Line line = cluster.site.network().limit(at.host(), 5_000_000);
      var reads = IntStream.range(0, 300).mapToObj(i -> read(at, Duration.ofSeconds(30))).toList();
      cluster.pass(1);
      assertThat(line.carried()).isLessThan(45_000_000);
      reads.forEach(
          read -> assertThat(cluster.answer(read)).isInstanceOf(ReadResult.Answered.class));
      assertThat(line.carried()).isLessThan(70_000_000);
    }
  }

  private static RemoteProcess readerOf(SteeredCluster cluster, int bytes) {
    RemoteProcess at = remote(cluster, 1);
    cluster.pass(2);
    assertThat(cluster.answer(cluster.clients.writePadded(at, KEY, bytes))).isTrue();
    cluster.pass(1);
    return at;
  }

  private static CompletableFuture<ReadResult<String>> read(Caller at, Duration within) {
    return CompletableFuture.supplyAsync(
            () -> at.client(KEY).read(KEY, KEY, ReadLevel.LINEARIZABLE, within), at.process())
        .thenCompose(stage -> stage);
  }

  /** The line needs 12 seconds for all answers, and each caller retries after 5 seconds. */
  @ParameterizedTest
  @ValueSource(ints = {20_000, 400_000})
  void manyLargeReads_doNotCongestASlowLine(int bytes) {
    int readers = 100;
    long needed = (long) readers * bytes;
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      RemoteProcess at = readerOf(cluster, bytes);
      Network.Line line = cluster.site.network().limit(at.host(), needed / 12);
      AtomicInteger open = new AtomicInteger(readers);
      for (int i = 0; i < readers; i++) {
        readUntilAnswered(cluster, at, open);
      }
      cluster.world.runUntil(
          () -> open.get() == 0 || line.carried() > 2 * needed, Duration.ofMinutes(1));
      assertThat(line.carried()).isBetween(needed, 2 * needed);
      assertThat(open).hasValue(0);
    }
  }

  private static void readUntilAnswered(SteeredCluster cluster, Caller at, AtomicInteger open) {
    var unused =
        cluster
            .clients
            .read(at, KEY, ReadLevel.stale(Duration.ofMinutes(1)))
            .thenAccept(
                answered -> {
                  if (answered) {
                    open.decrementAndGet();
                  } else {
                    readUntilAnswered(cluster, at, open);
                  }
                });
  }
}
