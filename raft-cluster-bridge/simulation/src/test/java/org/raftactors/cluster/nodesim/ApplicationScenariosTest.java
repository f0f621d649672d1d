package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.cluster.nodesim.ApplicationCluster.KEYS;
import static org.raftactors.cluster.nodesim.ApplicationCluster.LONG;
import static org.raftactors.cluster.nodesim.ApplicationCluster.send;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.ProjectionGapException;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.operator.Recovering;
import org.raftactors.cluster.nodesim.operator.Restoring;
import org.raftactors.cluster.nodesim.state.LeftRows;
import org.raftactors.cluster.nodesim.state.StateDisk;

/** Named applications, projections and clients without a replica while operators change things. */
@Tag("long")
class ApplicationScenariosTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);

  /** A projection that lists the commands, and whose handler can be made to fail. */
  private static final class Listing implements OffsetStore<List<String>> {
    final AtomicBoolean failing = new AtomicBoolean();
    final List<String> commands = new ArrayList<>();
    Optional<Duration> hold = Optional.empty();
    private String offset = "";

    RaftProjection.Running start(ApplicationCluster cluster, Caller at, String key) {
      RaftProjection.Handler<List<String>, String> handler =
          (added, entries) -> entries.forEach(entry -> added.addAll(entry.commands()));
      return cluster.call(
          at,
          () -> {
            var usual = RaftProjection.of("listing", at.client(key), this, handler);
            return hold.map(usual::withHold).orElse(usual).start(at.system());
          });
    }

    @Override
    public String load(String projection) {
      return offset;
    }

    @Override
    public boolean commit(String projection, String expected, String next, Work<List<String>> work)
        throws Exception {
      if (failing.get()) {
        throw new IOException("the offset store is down");
      } else if (!offset.equals(expected)) {
        return false;
      }
      work.run(commands);
      offset = next;
      return true;
    }
  }

  static void recover(ApplicationCluster cluster, Machine... survivors) throws IOException {
    cluster.site.machines().forEach(Machine::kill);
    cluster.site.machines().stream()
        .filter(each -> !List.of(survivors).contains(each))
        .forEach(Machine::retire);
    new Recovering(cluster.site, List.of(survivors), cluster.world.random("operator")).recover();
  }

  private static void assertDone(ApplicationCluster cluster, PartitionChange change) {
    PartitionChange end = cluster.ask(node -> node.cluster().partitions().whenDone(change));
    assertThat(end).isInstanceOf(PartitionChange.Done.class);
  }

  @Test
  void application_isNotCalledMissing_whileItsNodeWaitsToStart() {
    try (var cluster = new ApplicationCluster(3, Map.of()).start()) {
      cluster.write(cluster.any(), KEYS, "a");
      cluster.site.machines().forEach(Machine::kill);
      cluster.node(1).start();
      cluster.pass(10);
      Caller at = cluster.node(1).process();

      var result = cluster.answer(send(at, () -> at.client("m0").propose("m0", "m0 x")));

      assertThat(result)
          .isInstanceOfSatisfying(
              ProposalResult.Rejected.class,
              rejected -> assertThat(rejected.cause()).isEqualTo(RejectCause.NODE_NOT_STARTED));
    }
  }

  @Test
  void recovery_keepsTheApplication_whenTheFirstStartLacksIt() throws IOException {
    try (var cluster = new ApplicationCluster(3, Map.of()).start()) {
      RemoteProcess remote = cluster.remote(cluster.node(1));
      cluster.write(remote, KEYS, "a");
      assertDone(cluster, cluster.ask(node -> node.cluster().partitions().split(P1)));
      cluster.write(remote, KEYS, "b");
      cluster.pass(2);

      recover(cluster, cluster.node(2));
      cluster.restart(cluster.node(2), 0);
      cluster.until("the client of the old cluster ends", () -> !remote.isUp());
      cluster.pass(15);
      cluster.restart(cluster.node(2), 5);

      cluster.write(cluster.remote(cluster.node(2)), KEYS, "b");
      cluster.write(cluster.any(), KEYS, "c");
      cluster.assertValues(cluster.any(), KEYS, "a b c ");
    }
  }

  @Test
  void recovery_keepsTheApplication_whenTheSystemPartitionIsLost() throws IOException {
    try (var cluster = new ApplicationCluster(3, Map.of()).start()) {
      cluster.write(cluster.any(), KEYS, "a");
      byte[] backup = cluster.backup();
      // The system partition of a restored cluster begins with a snapshot, which can be lost.
      Machine survivor = replaceByRestored(cluster, backup, 1).get(0);
      cluster.start();
      cluster.write(cluster.any(), KEYS, "b");
      survivor.kill();
      List<String> map =
          survivor.disk().files("/").stream()
              .filter(file -> file.matches(".*/c-[^/]*/0/.*"))
              .toList();
      assertThat(map).as("among %s", survivor.disk().files("/")).isNotEmpty();
      for (String file : map) {
        Files.delete(survivor.disk().path(file));
      }

      recover(cluster, survivor);
      assertThat(cluster.world.trace().lines())
          .anyMatch(line -> line.contains("no survivor has it"));
      cluster.start();

      cluster.write(cluster.any(), KEYS, "c");
      cluster.assertValues(cluster.any(), KEYS, "a b c ");
      assertThat(cluster.partitions()).hasSize(4);
    }
  }

  static List<Machine> replaceByRestored(ApplicationCluster cluster, byte[] backup, int nodes)
      throws IOException {
    List<Machine> old = List.copyOf(cluster.site.machines());
    old.forEach(Machine::kill);
    old.forEach(Machine::retire);
    List<Machine> fresh = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      fresh.add(cluster.site.addMachine());
      fresh.get(i).moveTo(old.get(i).host());
    }
    List<String> roster = fresh.stream().map(Machine::rosterEntry).toList();
    fresh.forEach(each -> each.settings().put("raft-actors.node.initial-nodes", roster));
    Restoring.throughStandby(fresh, List.of(backup), cluster.world.random("operator"));
    return fresh;
  }

  @Test
  void standby_keepsTheApplication_whenTheFirstStartLacksIt() throws IOException {
    try (var cluster = new ApplicationCluster(3, Map.of()).start()) {
      RemoteProcess remote = cluster.remote(cluster.node(1));
      cluster.write(remote, KEYS, "a");
      List<Machine> fresh = replaceByRestored(cluster, cluster.backup(), 3);
      var late =
          send(remote, () -> remote.client("m0").proposeOnce("m0", "m0 x", RequestId.of("x", "")));
      fresh.forEach(each -> each.settings().remove(SecondLedger.SETTING));
      cluster.start();
      cluster.until("the client of the old cluster ends", () -> !remote.isUp());
      assertThat(cluster.answer(late)).isNotInstanceOf(ProposalResult.Committed.class);
      cluster.write(cluster.any(), Clients.KEYS, "b");
      cluster.pass(15);

      fresh.forEach(each -> cluster.restart(each, 2));

      cluster.write(cluster.any(), KEYS, "a");
      cluster.write(cluster.any(), KEYS, "b");
      cluster.assertValues(cluster.any(), KEYS, "a b ");
    }
  }

  @Test
  void nodesThatLackTheApplication_delayALeaveButLoseNothing() {
    try (var cluster = new ApplicationCluster(3, Map.of()).start()) {
      RemoteProcess remote = cluster.remote(cluster.node(1));
      Listing listing = new Listing();
      listing.start(cluster, remote, "m0");
      cluster.write(remote, KEYS, "a");
      Machine joiner = NodeCall.join(cluster.site, null);
      cluster.until("n4 has joined", () -> cluster.site.serving().contains(joiner));
      cluster.pass(5);
      NodeId first = new NodeId("n1");
      ClusterChange leave = cluster.ask(node -> node.cluster().leave(first));
      assertThat(leave).isInstanceOf(ClusterChange.Accepted.class);

      cluster.restart(joiner, 0);
      cluster.write(remote, KEYS, "b");
      cluster.pass(30);
      assertThat(cluster.node(1).isUp()).as("n1 still has replicas").isTrue();
      cluster.restart(cluster.node(2), 0);
      cluster.restart(joiner, 7);
      cluster.write(remote, KEYS, "c");
      cluster.pass(30);
      cluster.restart(cluster.node(2), 2);

      cluster.until("n1 has left", () -> !cluster.node(1).isUp());
      cluster.write(remote, KEYS, "d");
      cluster.assertValues(remote, KEYS, "a b c d ");
      cluster.until("the projection has all commands", () -> listing.commands.size() == 16);
      assertThat(listing.commands).doesNotHaveDuplicates();
    }
  }

  @Test
  void rowsOfAMovedReplica_areDeleted_whenTheNodeLacksTheApplication() {
    try (var cluster = new ApplicationCluster(3, Map.of(StateDisk.SETTING, true)).start()) {
      cluster.write(cluster.any(), KEYS, "a");
      cluster.pass(70); // The state store flushes once a minute.
      moveTheApplicationFromTheFirstNode(cluster);

      LeftRows.demandNone(cluster.site);
      cluster.assertValues(cluster.any(), KEYS, "a ");
    }
  }

  @Test
  void storageOfAMovedReplica_isDiscardedOnce_whenTheNodeHasTheApplicationAgain() {
    try (var cluster = new ApplicationCluster(3, Map.of()).start()) {
      Machine first = cluster.node(1);
      cluster.write(cluster.any(), KEYS, "a");
      moveTheApplicationFromTheFirstNode(cluster);
      cluster.restart(first, 0);
      cluster.pass(5);
      assertThat(first.discarded())
          .doesNotContainAnyElementsOf(namedPartitionsWithoutTheFirstNode(cluster));

      cluster.restart(first, 2);
      cluster.pass(5);
      // Balancing may have brought a partition back, whose new replica has storage again.
      List<PartitionId> gone = namedPartitionsWithoutTheFirstNode(cluster);
      assertThat(gone).isNotEmpty().isSubsetOf(first.discarded());

      first.discarded().clear();
      first.stop();
      cluster.until("n1 has stopped", () -> !first.isUp());
      cluster.start();
      assertThat(first.discarded()).doesNotContainAnyElementsOf(gone);
      cluster.assertValues(first.process(), KEYS, "a ");
    }
  }

  /** Restarts n1 without the named application, and adds a node that takes over its replicas. */
  private static void moveTheApplicationFromTheFirstNode(ApplicationCluster cluster) {
    cluster.restart(cluster.node(1), 0);
    NodeCall.join(cluster.site, null);
    cluster.until(
        "the replicas have left n1", () -> namedPartitionsWithoutTheFirstNode(cluster).size() == 2);
    cluster.pass(10);
  }

  private static List<PartitionId> namedPartitionsWithoutTheFirstNode(ApplicationCluster cluster) {
    NodeId first = new NodeId("n1");
    return cluster.node(2).process().partitions().stream()
        .filter(each -> each.name().isPresent())
        .filter(each -> each.replicas().stream().noneMatch(replica -> replica.node().equals(first)))
        .map(ClusterPartition::id)
        .toList();
  }

  @Test
  void successorOfARemovedApplication_beginsEmptyAndServesTheOldClients() {
    try (var cluster = new ApplicationCluster(3, Map.of()).start()) {
      RemoteProcess remote = cluster.remote(cluster.node(1));
      var runner = new Listing().start(cluster, remote, "m0");
      var session = cluster.call(remote, () -> remote.client("m0").renewingSession());
      cluster.write(remote, KEYS, "a");
      assertThat(cluster.answer(send(remote, () -> session.propose("m0", "m0 s"))))
          .isInstanceOf(ProposalResult.Committed.class);
      cluster.restart(cluster.node(1), 0);
      cluster.restart(cluster.node(2), 0);
      cluster.node(3).kill(); // It misses the removal.
      List<CompletableFuture<ProposalResult<String>>> open =
          List.of(
              send(remote, () -> session.propose("m0", "m0 x")),
              send(remote, () -> remote.client("m1").propose("m1", "m1 x")),
              send(
                  remote,
                  () -> remote.client("m2").proposeOnce("m2", "m2 x", RequestId.of("x", ""))));
      cluster.pass(10);

      assertDone(
          cluster,
          cluster.ask(node -> node.cluster().partitions().remove("raft-actors.app/second")));
      open.forEach(
          each -> assertThat(cluster.answer(each)).isNotInstanceOf(ProposalResult.Committed.class));
      var ended = runner.whenEnded().toCompletableFuture();
      cluster.until("the projection ends", ended::isDone);
      assertThatThrownBy(ended::join).hasCauseInstanceOf(ProjectionGapException.class);
      cluster.site.machines().forEach(each -> cluster.restart(each, 3));

      cluster.assertValues(remote, SecondLedger.KEYS, "");
      for (String key : SecondLedger.KEYS) {
        assertThat(cluster.answer(send(remote, () -> session.propose(key, key + " n", LONG))))
            .isInstanceOf(ProposalResult.Committed.class);
      }
      cluster.write(remote, KEYS, "a");
      cluster.assertValues(cluster.node(3).process(), SecondLedger.KEYS, "n a ");
      cluster.assertValues(remote, Clients.KEYS, "a ");
      assertThat(cluster.partitions()).hasSize(5);
    }
  }

  @Test
  void stoppedProjection_findsNoGap_afterNineMinutes() {
    try (var cluster = new ApplicationCluster(3, Map.of()).start()) {
      Listing listing = new Listing();
      RemoteProcess remote = cluster.remote(cluster.node(1));
      RaftProjection.Running first = listing.start(cluster, remote, Clients.KEYS.get(0));
      cluster.write(remote, Clients.KEYS, "a");
      cluster.until("the first commands", () -> listing.commands.size() == Clients.KEYS.size());
      cluster.until("the stop", cluster.call(remote, first::stop).toCompletableFuture()::isDone);
      cluster.write(remote, Clients.KEYS, "b");
      PartitionChange merge = cluster.ask(node -> node.cluster().partitions().merge(P1, P2));
      cluster.pass(9 * 60);

      listing.start(cluster, remote, Clients.KEYS.get(0));

      cluster.until("all commands", () -> listing.commands.size() == 2 * Clients.KEYS.size());
      assertDone(cluster, merge);
    }
  }

  /** Opens a merge that waits for the projection of a client without a replica. */
  private static PartitionChange mergeBesideStuckProjection(
      ApplicationCluster cluster, RemoteProcess remote, Listing listing) {
    listing.start(cluster, remote, Clients.KEYS.get(0));
    cluster.write(remote, Clients.KEYS, "a");
    cluster.until("the first commands", () -> listing.commands.size() == Clients.KEYS.size());
    listing.failing.set(true);
    cluster.write(remote, Clients.KEYS, "b");
    PartitionChange merge = cluster.ask(node -> node.cluster().partitions().merge(P1, P2));
    cluster.pass(45);
    assertThat(merge).isInstanceOf(PartitionChange.Begun.class);
    return merge;
  }

  @Test
  void merge_waitsForALaggingProjection_ifTheLostNodeHasNoSuccessor() {
    try (var cluster = new ApplicationCluster(3, Map.of()).start()) {
      Listing listing = new Listing();
      PartitionChange merge =
          mergeBesideStuckProjection(cluster, cluster.remote(cluster.node(1)), listing);
      cluster.node(3).kill();
      cluster.pass(60);

      listing.failing.set(false);

      assertDone(cluster, merge);
      cluster.until("all commands", () -> listing.commands.size() == 2 * Clients.KEYS.size());
      assertThat(listing.commands).doesNotHaveDuplicates();
    }
  }

  @Test
  void merge_doesNotWaitForADeadProjection_whenItsHoldHasEnded() {
    try (var cluster = new ApplicationCluster(3, Map.of()).start()) {
      RemoteProcess remote = cluster.remote(cluster.node(1));
      Listing listing = new Listing();
      listing.hold = Optional.of(Duration.ofSeconds(30));
      PartitionChange merge = mergeBesideStuckProjection(cluster, remote, listing);

      remote.process().kill();

      assertDone(cluster, merge);
    }
  }

  @Test
  void merge_stopsWaitingForALaggingProjection_whenItsSurvivorCanBeRepaired() {
    try (var cluster = new ApplicationCluster(3, Map.of()).start()) {
      PartitionChange merge =
          mergeBesideStuckProjection(cluster, cluster.remote(cluster.node(1)), new Listing());
      cluster.node(3).kill();

      NodeCall.join(cluster.site, null);

      assertDone(cluster, merge);
    }
  }
}
