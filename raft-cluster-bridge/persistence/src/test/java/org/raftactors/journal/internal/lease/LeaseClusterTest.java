package org.raftactors.journal.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.raftactors.fixtures.CutDetector;
import org.raftactors.journal.RaftLease;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Pekko's singleton, shards and resolver with leases from three nodes in the journal's mode alone.
 * The members are clients of these nodes, and form Pekko clusters of their own.
 */
@Tag("release")
@Tag("nodes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LeaseClusterTest {

  private static final String LONG_LEASE = "raft-actors.lease.heartbeat-timeout = 10m";

  /** A request of a node then outlasts an election on a busy machine. */
  private static final String PATIENT = "raft-actors.lease.lease-operation-timeout = 60s";

  private final JournalNodes nodes = JournalNodes.alone(3, PATIENT);
  private final List<Member> members = new ArrayList<>();
  private OverlapJudge judge = new OverlapJudge();

  @AfterEach
  void endMembers() {
    members.forEach(Member::kill);
    members.clear();
    CutDetector.cutOff(Set.of());
    OverlapJudge finished = judge;
    judge = new OverlapJudge();
    finished.close();
  }

  @AfterAll
  void endNodes() {
    nodes.close();
    judge.close();
  }

  @Test
  void singletonAndShards_runOnOneSideOfASplitBrain_throughACutAPauseAndARestart() {
    Member first = startAlone("split", FreePorts.one(), "");
    awaitAllActorsOn(List.of(first));
    Member second = startAlone("split", FreePorts.one(), "");
    until("the second Pekko cluster is up", () -> second.sees(1));

    blockNodes(first, true);
    awaitAllActorsOn(List.of(second));
    until("the actors beyond the cut have stopped", () -> first.poke().isEmpty());
    blockNodes(first, false);

    PausableExecutor.pause(second.port);
    awaitAllActorsOn(List.of(first));
    assertThat(second.held()).as("although no timer of the paused member has run").isEmpty();
    PausableExecutor.resume(second.port);
    until("the paused actors have stopped", () -> second.poke().isEmpty());
    second.kill();

    awaitAllActorsOn(List.of(first));
    blockNodes(first, true);
    first.kill();
    awaitAllActorsOn(List.of(startAlone("split", first.port, "")));
  }

  @Test
  void everyMember_reachesTheSingletonAndTheEntities_afterAnOutageOfTheLease() {
    List<Member> all = startCluster("outage", 2, "");
    all.forEach(each -> until("all are reached", () -> each.reaches(all, "before" + each.port)));

    all.forEach(each -> blockNodes(each, true));
    until("all have stopped", () -> all.stream().allMatch(each -> each.running().isEmpty()));
    all.forEach(each -> blockNodes(each, false));

    all.forEach(
        each -> until("all are reached again", () -> each.reaches(all, "after" + each.port)));
  }

  @Test
  void replacementAtTheSameAddress_isRefused_whileItsPredecessorTrustsTheLease() {
    Member first = start("address", FreePorts.one(), LONG_LEASE);
    RaftLease old = Member.lease(first.system, "printer");
    awaitGrant(old);
    first.kill();

    RaftLease replacement =
        Member.lease(start("address", first.port, LONG_LEASE).system, "printer");

    assertThat(replacement.getSettings().ownerName()).isEqualTo(old.getSettings().ownerName());
    assertThat(answerTo(replacement)).isFalse();
    assertThat(old.checkLease()).isTrue();
  }

  @Test
  void leavingMember_handsOver_withoutWaitingForTheExpiry() {
    List<Member> all = startCluster("leave", 2, LONG_LEASE);

    var unused =
        CoordinatedShutdown.get(all.get(0).system).runAll(CoordinatedShutdown.unknownReason());

    awaitAllActorsOn(all.subList(1, 2));
  }

  @Test
  void resolver_keepsOneSideOfACut_untilTheOtherSideRestarts() {
    List<Member> all = startCluster("cut", 3, "");

    cutOff(all.get(0), all.subList(1, 3));

    until("a side has ended", () -> all.get(0).hasEnded() || haveEnded(all.subList(1, 3)));
    List<Member> side = all.get(0).hasEnded() ? all.subList(1, 3) : all.subList(0, 1);
    List<Member> rest = all.stream().filter(each -> !side.contains(each)).toList();
    awaitOnlySurvivors(side, rest);

    CutDetector.cutOff(Set.of());
    List<Member> again = new ArrayList<>(side);
    for (Member ended : rest) {
      side.forEach(each -> each.block(ended.system.address(), false));
      again.add(start("cut", ended.port, ""));
      again.get(again.size() - 1).join(side.get(0));
    }
    until("all have joined", () -> again.stream().allMatch(each -> each.sees(3)));
    awaitAllActorsOn(again);
  }

  @Test
  void resolver_keepsTheMinority_ifTheMajorityCannotReachTheLease() {
    List<Member> all = startCluster("minority", 3, "");

    all.subList(0, 2).forEach(each -> blockNodes(each, true));
    cutOff(all.get(2), all.subList(0, 2));

    awaitOnlySurvivors(all.subList(2, 3), all.subList(0, 2));
  }

  @Test
  void resolver_downsAMember_whileItIsPaused() {
    List<Member> all = startCluster("pause", 3, "");
    Member oldest = all.get(0);

    PausableExecutor.pause(oldest.port);
    CutDetector.cutOff(Set.of(oldest.port));
    awaitAllActorsOn(all.subList(1, 3));
    PausableExecutor.resume(oldest.port);

    awaitOnlySurvivors(all.subList(1, 3), List.of(oldest));
  }

  @Test
  void leaseOfANode_isLostInACutButNotInARestartOfAllNodes() {
    String settings =
        """
        short-lease = ${raft-actors.lease} { heartbeat-timeout = 6s, heartbeat-interval = 1s }
        short-lease.lease-operation-timeout = 3s
        """;
    Member client = start("nodes", FreePorts.one(), LONG_LEASE);
    RaftLease lasting = Member.lease(client.system, "lasting");
    awaitGrant(lasting);
    IntStream.rangeClosed(1, 3).forEach(nodes::kill);
    IntStream.rangeClosed(1, 3).forEach(node -> nodes.start(node, settings));
    nodes.awaitReady();
    assertThat(answerTo(Member.lease(nodes.system(1), "lasting"))).isFalse();
    assertThat(lasting.checkLease()).isTrue();

    RaftLease one = Member.lease(nodes.system(1), "short", "short-lease");
    RaftLease other = Member.lease(nodes.system(2), "short", "short-lease");
    judge.watch(List.of(one, other));
    CompletableFuture<Throwable> loss = new CompletableFuture<>();
    awaitGrant(one);
    assertThat(await(one.acquire(reason -> loss.complete(reason.orElseThrow())))).isTrue();
    nodes.cut(1);
    try {
      assertThat(await(loss)).isInstanceOf(LeaseException.class).hasMessageContaining("is lost");
      var inScala =
          org.apache.pekko.coordination.lease.scaladsl.LeaseProvider.get(nodes.system(1))
              .getLease("scala", "short-lease", "n1")
              .acquire();
      until("the acquisition has failed", inScala::isCompleted);
      assertThatThrownBy(() -> inScala.value().get().get())
          .isInstanceOf(LeaseTimeoutException.class)
          .hasMessageContaining("lease-operation-timeout of 3000ms");
      awaitGrant(other);
    } finally {
      nodes.heal();
    }
  }

  @Test
  void grantNumber_rises_withEachHolder() {
    RaftLease first = Member.lease(nodes.system(1), "reports");
    awaitGrant(first);
    long earlier = first.grantNumber().orElseThrow();
    assertThat(await(first.release())).isTrue();
    assertThat(first.grantNumber()).isEmpty();
    ActorSystem<Void> system = nodes.system(2);
    CompletableFuture<Throwable> loss = new CompletableFuture<>();

    // #own
    RaftLease lease =
        (RaftLease) LeaseProvider.get(system).getLease("reports", "raft-actors.lease", "billing");
    CompletionStage<OptionalLong> token =
        lease
            .acquire(reason -> loss.complete(reason.orElseThrow()))
            .thenApply(isAcquired -> lease.grantNumber()); // empty if it is not held
    // #own

    assertThat(await(token).orElseThrow()).isGreaterThan(earlier);
    assertThat(loss).isNotDone();
  }

  private Member start(String name, int port, String settings) {
    String own =
        """
        include required(classpath("lease-member.conf"))
        pekko.remote.artery.canonical.port = %d
        pekko.cluster.split-brain-resolver.lease-majority.lease-name = "%s-resolver"
        %s
        """;
    Member member = new Member(nodes.client(own.formatted(port, name, settings)), name);
    members.add(member);
    judge.watch(member.leases());
    judge.watch(List.of(Member.lease(member.system, name + "-resolver", "resolver-lease")));
    return member;
  }

  private Member startAlone(String name, int port, String settings) {
    Member member = start(name, port, settings);
    Cluster.get(member.system).join(member.system.address());
    return member;
  }

  /** Starts a Pekko cluster whose first member is the oldest, and runs all actors. */
  private List<Member> startCluster(String name, int size, String settings) {
    List<Member> all = new ArrayList<>(List.of(startAlone(name, FreePorts.one(), settings)));
    awaitAllActorsOn(all);
    while (all.size() < size) {
      all.add(start(name, FreePorts.one(), settings));
      all.get(all.size() - 1).join(all.get(0));
    }
    until("all have joined", () -> all.stream().allMatch(each -> each.sees(size)));
    return all;
  }

  private void blockNodes(Member member, boolean isBlocked) {
    IntStream.rangeClosed(1, 3).forEach(n -> member.block(nodes.system(n).address(), isBlocked));
  }

  private static void cutOff(Member one, List<Member> others) {
    for (Member other : others) {
      one.block(other.system.address(), true);
      other.block(one.system.address(), true);
    }
    CutDetector.cutOff(Set.of(one.port));
  }

  private void awaitOnlySurvivors(List<Member> side, List<Member> downed) {
    until("the other side has ended", () -> haveEnded(downed));
    until("the side is alone", () -> side.stream().allMatch(each -> each.sees(side.size())));
    awaitAllActorsOn(side);
    assertThat(side).allMatch(each -> each.shutdownReason().isEmpty());
    assertThat(downed)
        .allSatisfy(
            each ->
                assertThat(each.shutdownReason())
                    .contains(CoordinatedShutdown.clusterDowningReason()));
  }

  private static boolean haveEnded(List<Member> side) {
    return side.stream().allMatch(Member::hasEnded);
  }

  /** Waits until each actor runs once on this side, on the member that holds its lease. */
  private void awaitAllActorsOn(List<Member> side) {
    Awaitility.await("all actors run with their leases")
        .atMost(JournalNodes.PATIENCE)
        .pollInSameThread()
        .untilAsserted(
            () -> {
              side.forEach(Member::poke);
              assertThat(side)
                  .flatMap(Member::running)
                  .containsExactlyInAnyOrderElementsOf(Member.ACTORS);
              for (Member each : side) {
                assertThat(each.held()).containsExactlyInAnyOrderElementsOf(each.running());
              }
            });
  }

  private static void awaitGrant(RaftLease lease) {
    until("the lease is granted", () -> answerTo(lease));
  }

  /** Acquires a lease until the cluster has answered. */
  private static boolean answerTo(RaftLease lease) {
    return Awaitility.await("an answer")
        .atMost(JournalNodes.PATIENCE)
        .pollInSameThread()
        .ignoreExceptions()
        .until(() -> await(lease.acquire()), answer -> true);
  }

  private static void until(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(JournalNodes.PATIENCE)
        .pollInterval(Duration.ofMillis(100))
        .pollInSameThread()
        .until(condition);
  }
}
