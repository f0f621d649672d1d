package org.raftactors.cluster.scenarios.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.Association;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeStatus;
import org.raftactors.cluster.fixtures.Cut;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.internal.support.monitoring.Monitor;

/**
 * Nodes that are cut off for longer than a split brain resolver waits: without one, as {@code
 * raft-node.conf} has it, and with one. With real processes and their exit codes: the examples'
 * {@code DownedNodesIT}.
 */
@Tag("release")
@Tag("nodes")
class RaftNodeDowningTest {

  private static final List<String> ALL = List.of("n1", "n2", "n3");

  /**
   * Also given where no resolver runs, and must make no difference there. All nodes share a JVM, so
   * one long pause of it could look like a network that is never stable.
   */
  private static final String SOON =
      "pekko.cluster.split-brain-resolver { stable-after = 3s, down-all-when-unstable = off }";

  private static final String RESOLVER =
      "raft-actors.node.form-cluster = on, pekko.cluster.downing-provider-class ="
          + " org.apache.pekko.cluster.sbr.SplitBrainResolverProvider";

  @TempDir Path directory;

  private RealCluster cluster;
  private String cutOff = "";
  private List<String> others = List.of();

  @BeforeEach
  void create() {
    cluster = new RealCluster(directory, "n1", "n2", "n3");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Starts all, then cuts off the leader of the key's partition. */
  private Cut cutOffTheLeader(String... config) {
    ALL.forEach(id -> cluster.up(id, config));
    cluster.awaitReady();
    cluster.put("n1", "a", "1");
    awaitOnePekkoCluster();
    PartitionId partition = cluster.get("n1").node().partitionFor("a");
    cutOff = cluster.awaitLeader(partition);
    others = ALL.stream().filter(id -> !id.equals(cutOff)).toList();
    return Cut.off(cluster.get(cutOff).system(), cluster.roster);
  }

  /** Members must be up, everywhere: a resolver does not count those that are joining. */
  private void awaitOnePekkoCluster() {
    await().atMost(LONG).until(() -> cluster.all().stream().allMatch(this::seesAllUpAndReachable));
  }

  private boolean seesAllUpAndReachable(RealCluster.Running by) {
    List<Member> members = new ArrayList<>();
    Cluster.get(by.system()).state().getMembers().forEach(members::add);
    return members.size() == ALL.size()
        && members.stream().allMatch(member -> member.status().equals(MemberStatus.up()))
        && by.node().nodes().stream().allMatch(NodeStatus::reachable);
  }

  /** The node that was cut off, as another one sees it. */
  private NodeStatus seenBy(String id) {
    return cluster.get(id).node().nodes().stream()
        .filter(each -> each.node().value().equals(cutOff))
        .findFirst()
        .orElseThrow();
  }

  private void othersServe(String text) {
    cluster.awaitReady(others.toArray(String[]::new));
    cluster.put(others.get(0), "a", text);
    assertThat(cluster.read(others.get(1), "a", ReadLevel.LINEARIZABLE)).isEqualTo(text);
  }

  @Test
  @DisplayName("80: unreachable and reachable again changes no quorum")
  void unreachableNode_comesBack_ifNobodyDownsIt() {
    Cut cut = cutOffTheLeader(Cut.ENABLED, SOON);
    othersServe("2");
    await().atMost(LONG).until(() -> others.stream().noneMatch(id -> seenBy(id).reachable()));
    await()
        .during(Duration.ofSeconds(6))
        .atMost(LONG)
        .until(
            () -> others.stream().allMatch(id -> seenBy(id).member() && !seenBy(id).reachable()));
    othersServe("3");
    cluster.assertRejectsWrites(cutOff, "a");
    cut.heal();
    takesPartAgain("3");
  }

  @Test
  @DisplayName("80: downing changes no quorum")
  void downedNode_takesPartAgain_inItsNextRun() {
    cutOffTheLeader(Cut.ENABLED, SOON, RESOLVER);
    CompletionStage<ProposalResult<String>> underWay =
        cluster.get(cutOff).client().propose("a", "a=x", Duration.ofSeconds(60));
    await().atMost(LONG).until(() -> others.stream().noneMatch(id -> seenBy(id).member()));
    othersServe("2");
    awaitDowned();
    assertThat(done(underWay)).isNotInstanceOf(ProposalResult.Committed.class);
    startAgain("2", Cut.ENABLED, SOON, RESOLVER);
  }

  /**
   * A busy machine makes the detector patient for a while, so the cut may need repeating. With
   * Pekko's own timing, the hellos would come first each time.
   */
  @Test
  void sleepingPartition_wakesOnPekkosVerdict_withTheShippedSettings() {
    String hellos = "raft-actors.node.hello-interval"; // The other tests shorten it.
    String shipped = hellos + " = " + ConfigFactory.defaultReference().getString(hellos);
    ALL.forEach(id -> cluster.up(id, Cut.ENABLED, shipped));
    cluster.awaitReady();
    PartitionId partition = cluster.get("n1").node().partitionFor("a");
    await().atMost(LONG).until(() -> wakesOnAVerdict(partition));
  }

  private boolean wakesOnAVerdict(PartitionId partition) {
    awaitOnePekkoCluster();
    await()
        .during(Duration.ofSeconds(3))
        .atMost(LONG)
        .until(() -> ALL.stream().allMatch(id -> cluster.status(id, partition).asleep()));
    cutOff = cluster.awaitLeader(partition);
    others = ALL.stream().filter(id -> !id.equals(cutOff)).toList();
    long before = verdictsThatWokeFollowers();
    Cut cut = Cut.off(cluster.get(cutOff).system(), cluster.roster);
    await().atMost(LONG).until(() -> others.stream().noneMatch(id -> seenBy(id).reachable()));
    othersServe("1");
    cut.heal();
    return verdictsThatWokeFollowers() > before;
  }

  private long verdictsThatWokeFollowers() {
    return others.stream()
        .flatMap(id -> Monitor.get(cluster.get(id).system()).events().stream())
        .filter(event -> event.text().contains("sleeping followers of node " + cutOff))
        .filter(event -> event.text().contains(Presence.Sign.VERDICT.text()))
        .count();
  }

  /** Without a resolver, it takes a message of those that have removed the node to tell it. */
  @Test
  void nodeDownedByAnOperator_ends_whenTheNetworkHeals() {
    Cut cut = cutOffTheLeader(Cut.ENABLED);
    await().atMost(LONG).until(() -> others.stream().noneMatch(id -> seenBy(id).reachable()));
    Cluster.get(cluster.get(others.get(0)).system())
        .manager()
        .tell(new Down(cluster.get(cutOff).system().address()));
    await().atMost(LONG).until(() -> others.stream().noneMatch(id -> seenBy(id).member()));
    othersServe("2");
    cut.heal();
    awaitDowned();
    startAgain("2", Cut.ENABLED);
  }

  /** Each side drops all messages of the other, also those that would tell it so. */
  @Test
  void splitBrain_endsAsOneCluster_afterEachSideDownedTheOther() {
    cutOffTheLeader(Cut.ENABLED, "raft-actors.node.split-grace = 3s");
    Cluster minority = Cluster.get(cluster.get(cutOff).system());
    await().atMost(LONG).until(() -> minority.state().getUnreachable().size() == 2);
    Cluster.get(cluster.get(others.get(0)).system())
        .manager()
        .tell(new Down(cluster.get(cutOff).system().address()));
    await().atMost(LONG).until(() -> others.stream().noneMatch(id -> seenBy(id).member()));
    others.forEach(id -> minority.manager().tell(new Down(cluster.get(id).system().address())));
    othersServe("2");
    awaitDowned();
    startAgain("2", Cut.ENABLED);
  }

  @Test
  void crashedMember_isRemoved_onceItsNodeIsBackAtAnotherAddress() {
    ALL.forEach(
        id -> cluster.up(id, RealCluster.ABRUPT, "pekko.cluster.allow-weakly-up-members = 1s"));
    cluster.awaitReady();
    awaitOnePekkoCluster();
    Address old = cluster.get("n3").system().address();
    cluster.kill("n3");
    String moved = Ports.roster("n3").get(0);
    cluster.up(
        "n3",
        "raft-actors.node.initial-nodes = [\"%s\", \"%s\", \"%s\"]"
            .formatted(cluster.roster.get(0), cluster.roster.get(1), moved),
        "pekko.remote.artery.canonical.port = " + moved.substring(moved.lastIndexOf(':') + 1));
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(Cluster.get(cluster.get("n1").system()).state().getMembers())
                    .hasSize(3)
                    .allMatch(
                        each ->
                            each.status().equals(MemberStatus.up())
                                && !each.address().equals(old)));
  }

  /** Remoting forgets a stopped node after an hour, and references from before stay dead. */
  @Test
  void stoppedNode_takesPartAgain_afterRemotingHasForgottenIt() {
    ALL.forEach(
        id ->
            cluster.up(
                id, "pekko.remote.artery.advanced.remove-quarantined-association-after = 2s"));
    cluster.awaitReady();
    cluster.awaitIntroduced();
    cluster.put("n1", "a", "1");
    cutOff = "n3";
    others = List.of("n1", "n2");
    List<Association> associations = others.stream().map(this::associationToTheCutOff).toList();
    cluster.down(cutOff);
    await()
        .atMost(LONG)
        .until(() -> associations.stream().allMatch(Association::isRemovedAfterQuarantined));
    startAgain("1");
  }

  private Association associationToTheCutOff(String from) {
    var provider = ((ExtendedActorSystem) cluster.get(from).system().classicSystem()).provider();
    return ((ArteryTransport) ((RemoteActorRefProvider) provider).transport())
        .association(cluster.get(cutOff).system().address());
  }

  private void awaitDowned() {
    RealCluster.Running downed = cluster.get(cutOff);
    await()
        .atMost(LONG)
        .until(() -> downed.system().getWhenTerminated().toCompletableFuture().isDone());
    assertThat(CoordinatedShutdown.get(downed.system()).getShutdownReason())
        .contains(CoordinatedShutdown.clusterDowningReason());
  }

  /** As a supervisor would; what the others have written meanwhile is there. */
  private void startAgain(String text, String... config) {
    cluster.down(cutOff);
    cluster.up(cutOff, config);
    takesPartAgain(text);
  }

  private void takesPartAgain(String text) {
    cluster.awaitReady();
    awaitOnePekkoCluster();
    assertThat(cluster.read(cutOff, "a", ReadLevel.LINEARIZABLE)).isEqualTo(text);
    cluster.put(cutOff, "a", "by " + cutOff);
    othersServe("by " + others);
  }
}
