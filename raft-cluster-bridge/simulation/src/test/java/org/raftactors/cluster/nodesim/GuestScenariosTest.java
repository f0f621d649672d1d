package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.Role;
import org.raftactors.TransferLeadership;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.NodeStatus;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.network.SimulatedMembership;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Guests;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.monitoring.Monitor;

/** Nodes in and beside the Pekko cluster of an application, in virtual time. */
@Tag("long")
class GuestScenariosTest {

  private static final Shape THREE =
      new Shape(3, 0, 1_000_000, Map.of("raft-actors.node.partitions", 1));

  private final World world = new World(1);
  private Site site;

  @AfterEach
  void closeWorld() {
    world.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void guest_servesWhileShardsAndSingletonsHandOver(boolean formsTheCluster) {
    found(Guests.of(THREE, true));
    if (formsTheCluster) {
      letTheNodesForm();
    }
    startAll();
    Machine leaving = site.machines().get(1);
    awaitOneCluster();
    List<ProposalResult<String>> lastWrites = new ArrayList<>();
    NodeProcess process = leaving.process();
    for (String phase : List.of("cluster-sharding-shutdown-region", "cluster-exiting")) {
      CoordinatedShutdown.get(process.system())
          .addTask(
              phase,
              "last-write",
              () ->
                  process
                      .client()
                      .propose("a", "a " + phase)
                      .thenApply(lastWrites::add)
                      .thenApply(added -> Done.getInstance()));
    }

    leaving.stop();

    await("it has ended", () -> leaving.process() == null);
    assertThat(lastWrites).hasSize(2).hasOnlyElementsOfType(ProposalResult.Committed.class);
  }

  @Test
  void readiness_doesNotCountAGuest_whileItShutsDown() {
    found(Guests.of(THREE, true));
    startAll();
    awaitOneCluster();
    world.runFor(Duration.ofSeconds(5));
    Machine asked = site.machines().get(0);
    Machine leaving = site.machines().get(1);
    Set<NodeId> third = Set.of(new NodeId("n3"));
    assertThat(call(asked, at -> at.node().cluster().readiness(third)).problems()).isEmpty();
    CompletionStage<Done> never = new CompletableFuture<>();
    CoordinatedShutdown.get(leaving.process().system())
        .addTask("before-cluster-shutdown", "slow", () -> never);

    leaving.stop();
    world.runFor(Duration.ofSeconds(2));

    assertThat(call(asked, at -> at.node().cluster().readiness(third)).problems())
        .contains("p1 needs 2 of its 3 voters and has 1: n2 is stopping, n3 is to stop");
    assertThat(call(asked, at -> at.node().cluster().readiness(Set.of())).problems()).isEmpty();
  }

  @Test
  void guest_handsOverAgain_ifItWasElectedDuringItsShutdown() {
    found(Guests.of(THREE, true));
    startAll();
    awaitOneCluster();
    Machine leaving = site.machines().get(1);
    ReplicaId own = status(leaving).replica();
    CompletableFuture<Done> elected = new CompletableFuture<>();
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(leaving.process().system());
    shutdown.addTask("before-cluster-shutdown", "elected", () -> elected);
    leaving.stop();
    world.runFor(Duration.ofSeconds(2));
    for (Machine machine : site.serving()) {
      NodeProcess at = machine.process();
      var transfer = new TransferLeadership(Optional.of(own), at.system().ignoreRef());
      at.process()
          .execute(() -> at.node().partition(new PartitionId(1)).orElseThrow().tell(transfer));
    }
    world.runFor(Duration.ofSeconds(1));
    assertThat(status(leaving).role()).isEqualTo(Role.LEADER);
    List<Role> othersAtTheEnd = new ArrayList<>();
    leaving.onExit(
        exit ->
            site.serving().stream()
                .flatMap(
                    other ->
                        Monitor.get(other.process().system()).replica(new PartitionId(1)).stream())
                .forEach(sample -> othersAtTheEnd.add(sample.status().role())));

    leaving.process().process().execute(() -> elected.complete(Done.getInstance()));

    await("it has ended", () -> leaving.process() == null);
    // A transfer is done when the next term begins, so the successor may still count its votes.
    assertThat(othersAtTheEnd).containsAnyOf(Role.CANDIDATE, Role.LEADER);
    world.runFor(Duration.ofMillis(200)); // This is less than any election timeout.
    assertThat(site.serving()).anyMatch(other -> status(other).role() == Role.LEADER);
  }

  @Test
  void guestThatIsCutOff_isDownedAndRestarted_whileTheOthersServe() {
    found(Guests.of(THREE, true));
    startAll();
    Machine first = site.machines().get(0);
    Machine second = site.machines().get(1);
    awaitOneCluster();
    List<Machine.Exit> exits = new ArrayList<>();
    site.machines().forEach(machine -> machine.onExit(exits::add));

    cutOffTheFirst();

    await("the others remove it", () -> !exits.isEmpty() && members(second) == 2);
    site.network().heal();
    ProposalResult<String> write = call(second, at -> at.client().propose("a", "a 1"));
    assertThat(write).isInstanceOf(ProposalResult.Committed.class);
    await("it is a member again", () -> members(second) == 3);
    assertThat(exits)
        .singleElement()
        .matches(exit -> exit.machine() == first && exit.code() == Machine.RESTART_CODE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneBrokenLink_endsOnlyItsTwoEnds_howeverLongTheyStayDown(boolean formsTheCluster) {
    found(Guests.of(THREE, true));
    if (formsTheCluster) {
      letTheNodesForm();
    }
    startAll();
    awaitOneCluster();
    world.runFor(Duration.ofSeconds(5));
    List<Machine> ends = site.machines().subList(0, 2);
    Machine third = site.machines().get(2);
    NodeProcess survivor = third.process();
    List<Machine> exited = new ArrayList<>();
    site.machines().forEach(machine -> machine.onExit(exit -> exited.add(machine)));
    ends.forEach(end -> end.onExit(exit -> world.after(Duration.ofMillis(1), end::hold)));

    site.network().add(Network.Fault.cut(Set.of("n1"), Set.of("n2")));
    site.network().add(Network.Fault.cut(Set.of("n2"), Set.of("n1")));
    await("both ends are downed", () -> exited.containsAll(ends));
    world.runFor(Duration.ofMinutes(4));
    site.network().heal();
    ends.forEach(Machine::release);
    awaitOneCluster();

    assertThat(exited).containsExactlyInAnyOrderElementsOf(ends);
    assertThat(third.process()).isSameAs(survivor);
    ProposalResult<String> write = call(third, at -> at.client().propose("a", "a 1"));
    assertThat(write).isInstanceOf(ProposalResult.Committed.class);
  }

  /** Both sides hear each other until the cut, so each expects the other side to end. */
  @Test
  void sidesThatDownEachOtherAsACutBegins_becomeOneClusterAgain() {
    found(THREE);
    startAll();
    awaitOneCluster();
    world.runFor(Duration.ofSeconds(10));
    Machine first = site.machines().get(0);
    List<Machine> exited = new ArrayList<>();
    site.machines().forEach(machine -> machine.onExit(exit -> exited.add(machine)));

    cutOffTheFirst();
    for (Machine other : site.machines().subList(1, 3)) {
      down(first, other);
      down(other, first);
    }
    world.runFor(Duration.ofSeconds(30));
    assertThat(members(first)).isOne();
    site.network().heal();
    world.runFor(Duration.ofSeconds(130));

    awaitOneCluster();
    assertThat(exited).containsExactly(first);
  }

  /** Remoting keeps its silent connections to a downed process, but a new connection passes. */
  @Test
  void sidesThatDownEachOtherAsAFirewallForgetsThem_becomeOneClusterAgain() {
    Map<String, Object> settings = Map.of("raft-actors.node.partitions", 1, Network.TCP, true);
    found(new Shape(3, 0, 1_000_000, settings));
    startAll();
    awaitOneCluster();
    world.runFor(Duration.ofSeconds(10));
    Machine third = site.machines().get(2);
    List<Machine> exited = new ArrayList<>();
    site.machines().forEach(machine -> machine.onExit(exit -> exited.add(machine)));

    site.network().forget(Set.of("n3"), Set.of("n1", "n2", "n3"));
    for (Machine other : site.machines().subList(0, 2)) {
      down(third, other);
      down(other, third);
    }
    world.runFor(Duration.ofSeconds(30));
    assertThat(members(third)).isOne();
    world.runFor(Duration.ofSeconds(110));

    assertThat(exited).containsExactly(third);
    awaitOneCluster();
  }

  @Test
  void blockedLinkPort_hasAFindingAndAMetric_whileItLasts() {
    found(THREE);
    startAll();
    awaitOneCluster();
    Machine first = site.machines().get(0);
    Set<String> all = Set.of("n1", "n2", "n3");

    site.network().add(new Network.Fault(all, all, Set.of(Network.Port.LINKS), 1, 0));
    world.runFor(Duration.ofSeconds(20));
    assertThat(findings(first)).containsOnly("link-blocked");
    assertThat(site.machines())
        .anyMatch(at -> Monitor.get(at.process().system()).blockedLinks() > 0);

    site.network().heal();
    world.runFor(Duration.ofSeconds(5));
    assertThat(findings(first)).isEmpty();
    assertThat(site.machines())
        .allMatch(at -> Monitor.get(at.process().system()).blockedLinks() == 0);
  }

  private static void down(Machine member, Machine by) {
    SimulatedMembership.of(by.process().endpoint()).down(member.process().endpoint().address());
  }

  @Test
  void guestsInTwoPekkoClusters_saySo_untilTheSmallerOneIsRestarted() {
    found(Guests.of(THREE, false));
    startAll();
    Machine first = site.machines().get(0);
    Machine second = site.machines().get(1);
    awaitOneCluster();
    cutOffTheFirst();
    first.kill();
    first.start(); // The first seed node hears no other seed node, and forms a cluster.
    await("it has formed a cluster", () -> members(first) == 1);

    site.network().heal();
    world.runFor(Duration.ofSeconds(30));

    assertThat(findings(second)).contains("two-pekko-clusters");
    assertThat(call(first, at -> at.node().health()).problems())
        .containsExactly(
            "the node is in a smaller Pekko cluster than [n2, n3]: check its seed nodes, and"
                + " restart it");
    assertThat(call(second, at -> at.node().health()).ready()).isTrue();
    assertThat(Monitor.get(second.process().system()).nodesApart()).isOne();
    assertThat(world.trace().lines())
        .filteredOn(line -> line.contains("Node n1 is in another Pekko cluster than"))
        .isNotEmpty()
        .hasSizeLessThan(3);
    first.kill();
    first.start();
    world.runFor(Duration.ofSeconds(30));
    assertThat(findings(second)).isEmpty();
    assertThat(call(first, at -> at.node().health()).ready()).isTrue();
    assertThat(Monitor.get(second.process().system()).nodesApart()).isZero();
  }

  @Test
  void guestsThatFormTheCluster_stayInOneCluster_withoutTheFirstNode() {
    found(Guests.of(THREE, true));
    letTheNodesForm();
    startAll();
    awaitOneCluster();
    Machine first = site.machines().get(0);
    cutOffTheFirst();
    first.kill();
    first.start();
    world.runFor(Duration.ofSeconds(90));
    assertThat(members(first)).isZero();
    site.network().heal();
    awaitOneCluster();

    site.machines().forEach(Machine::kill);
    site.machines().subList(1, 3).forEach(Machine::start);
    await("two have formed a cluster", () -> members(site.machines().get(1)) == 2);
    first.start();
    awaitOneCluster();
  }

  /** Gives the nodes the settings of examples/deploy/kubernetes. */
  private void letTheNodesForm() {
    for (Machine machine : site.machines()) {
      machine.settings().put("pekko.cluster.seed-nodes", List.of());
      machine.settings().put("raft-actors.node.form-cluster", true);
    }
  }

  @Test
  void nodeThatWouldFormAClusterBesideAResolver_isRefused() {
    found(new Shape(1, 0, 1_000_000, Map.of("pekko.cluster.downing-provider-class", "a.Resolver")));
    Machine refused = site.machines().get(0);
    refused.settings().put("raft-actors.node.terminate-when-refused", false);

    refused.start();
    world.runFor(Duration.ofSeconds(30));

    assertThat(call(refused, at -> at.node().health()).problems())
        .singleElement()
        .asString()
        .contains("the node was refused", "downing-provider-class", "raft-guest.conf");
  }

  @Test
  void refusedNode_leavesTheActorSystemRunning_ifItsOwnerSaysSo() {
    found(Guests.of(THREE, false));
    Machine refused = site.machines().get(0);
    refused.settings().put("pekko.cluster.roles", List.of("web"));
    refused.settings().put("raft-actors.node.terminate-when-refused", false);

    refused.start();
    world.runFor(Duration.ofSeconds(30));

    assertThat(refused.isUp()).isTrue();
    assertThat(call(refused, at -> at.node().health()).problems())
        .singleElement()
        .asString()
        .contains("the node was refused", "pekko.cluster.roles = [web]");
  }

  @Test
  void nodeThatHasLeft_leavesTheActorSystemRunning_ifItsOwnerSaysSo() {
    found(Guests.of(new Shape(4, 0, 1_000_000, THREE.settings()), false));
    Machine leaving = site.machines().get(3);
    leaving.settings().put("raft-actors.node.terminate-when-refused", false);
    startAll();
    world.runFor(Duration.ofSeconds(10));

    ClusterChange change =
        call(site.machines().get(0), at -> at.node().cluster().leaveAnyway(new NodeId("n4")));
    assertThat(change).isInstanceOf(ClusterChange.Accepted.class);
    world.runFor(Duration.ofSeconds(60));

    assertThat(leaving.isUp()).isTrue();
    assertThat(call(leaving, at -> at.node().health()).live()).isFalse();
  }

  private PartitionStatus status(Machine at) {
    return call(at, process -> process.node().partitions()).get(0);
  }

  private void found(Shape shape) {
    site = new Site(world, shape, new Chronicle(world, "first")::observer);
    site.addFounders();
  }

  private void startAll() {
    site.machines().forEach(Machine::start);
    await("all have started", () -> site.serving().size() == site.machines().size());
  }

  private void awaitOneCluster() {
    await("all are members", () -> site.machines().stream().allMatch(at -> members(at) == 3));
  }

  private void cutOffTheFirst() {
    site.network().add(Network.Fault.cut(Set.of("n1"), Set.of("n2", "n3")));
    site.network().add(Network.Fault.cut(Set.of("n2", "n3"), Set.of("n1")));
  }

  private static long members(Machine at) {
    return at.isUp() && at.process().hasNode()
        ? at.process().node().nodes().stream().filter(NodeStatus::member).count()
        : 0;
  }

  private List<String> findings(Machine at) {
    return call(at, process -> process.node().cluster().explain()).findings().stream()
        .map(Finding::code)
        .toList();
  }

  private <T> T call(Machine at, Function<NodeProcess, CompletionStage<T>> call) {
    NodeProcess process = at.process();
    CompletableFuture<T> answer = new CompletableFuture<>();
    process.process().execute(() -> call.apply(process).thenAccept(answer::complete));
    await("the call is answered", answer::isDone);
    return answer.join();
  }

  private void await(String what, BooleanSupplier condition) {
    assertThat(world.runUntil(condition, Duration.ofMinutes(2)))
        .as(() -> what + "\n" + String.join("\n", world.trace().lines()))
        .isTrue();
  }
}
