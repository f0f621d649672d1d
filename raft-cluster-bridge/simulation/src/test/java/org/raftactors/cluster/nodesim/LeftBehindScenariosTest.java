package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.Rejection;
import org.raftactors.cluster.NodeStatus;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Endpoint;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.network.SimulatedMembership;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Guests;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Clients that keep running while the nodes restart, in virtual time. */
@Tag("long")
class LeftBehindScenariosTest {

  private static final String SEEDS = "pekko.cluster.seed-nodes";
  private static final String ROLES = "pekko.cluster.roles";
  private static final String MODE = "raft-actors.persistence.replicated.mode";
  private static final String FIRST_NODE = "pekko://simulated@10.0.0.1:2551";
  private static final String FIRST_CLIENT = "pekko://simulated@10.2.0.1:2551";

  private final World world = new World(1);
  private Site site;
  private int clients;
  private int writes;

  @BeforeEach
  void startNodesThatFormThePekkoCluster() {
    var three = new Shape(3, 0, 1_000_000, Map.of("raft-actors.node.partitions", 1));
    site = new Site(world, Guests.of(three, false), new Chronicle(world, "first")::observer);
    site.addFounders();
    formFrom(List.of());
    startStoppedNodes();
  }

  @AfterEach
  void closeWorld() {
    world.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop", "kill", "kill during a pause"})
  void clientOfTheJournal_getsNoAnswerAndEnds_afterAllNodesHaveRestarted(String how) {
    RemoteProcess client = member(FIRST_NODE, "client");
    if (how.endsWith("pause")) {
      client.process().pause();
    }
    site.machines().forEach(how.equals("stop") ? Machine::stop : Machine::kill);
    await("all have ended", () -> site.machines().stream().allMatch(at -> at.process() == null));
    world.runFor(Duration.ofSeconds(4));
    List<Object> answers = new ArrayList<>();
    client.process().execute(() -> keepReading(client, answers));

    startStoppedNodes();
    client.process().resume();

    await("the client has ended", () -> !client.process().isAlive());
    assertThat(client.shutdownReason()).containsInstanceOf(RaftRemote.OtherCluster.class);
    assertThat(answers).isNotEmpty().hasOnlyElementsOfType(Rejection.class);
    assertServed(member(FIRST_NODE, "client"));
  }

  @Test
  void otherClients_areServed_afterAllNodesHaveRestarted() {
    RemoteProcess separate = member(FIRST_CLIENT, "client");
    RemoteProcess tool = client(Map.of(MODE, "client"));
    RemoteProcess withoutJournal = member(FIRST_NODE, "alone");

    site.machines().forEach(Machine::kill);
    startStoppedNodes();

    List.of(separate, tool, withoutJournal).forEach(this::assertServed);
    assertThat(world.trace().lines())
        .filteredOn(line -> line.contains("left this client behind"))
        .isNotEmpty()
        .allMatch(line -> line.contains("client3"));
  }

  @Test
  void clientOfTheJournal_isServed_duringARollingRestart() {
    RemoteProcess client = member(FIRST_NODE, "client");

    for (Machine machine : site.machines()) {
      machine.stop();
      await("it has ended", () -> machine.process() == null);
      assertServed(client);
      startStoppedNodes();
      assertServed(client);
    }
  }

  @Test
  void clientOfTheJournal_isServed_ifTheNodesReturnToItsPekkoCluster() {
    RemoteProcess client = member(FIRST_NODE, "client");
    site.machines().forEach(Machine::stop);
    await("all have ended", () -> site.machines().stream().allMatch(at -> at.process() == null));

    formFrom(List.of(FIRST_CLIENT));
    startStoppedNodes();

    assertServed(client);
  }

  @Test
  void clientOfTheJournal_isServed_ifOnlyOneNodeFormsAnotherPekkoCluster() {
    RemoteProcess client = member(FIRST_NODE, "client");
    site.machines().get(0).kill();
    formFrom(List.of(FIRST_NODE));

    site.machines().get(0).start();
    world.runFor(Duration.ofSeconds(20));

    assertThat(site.machines().get(0).process().node().nodes())
        .filteredOn(NodeStatus::member)
        .hasSize(1);
    assertServed(client);

    Set<String> others = Set.of(site.machines().get(1).name(), site.machines().get(2).name());
    site.network().add(Network.Fault.cut(others, Set.of(client.host())));
    world.runFor(Duration.ofSeconds(6));
    site.network().heal();
    world.runFor(Duration.ofSeconds(3));

    assertThat(client.shutdownReason()).as("after hearing only that node").isEmpty();
    assertServed(client);
  }

  @Test
  void clientOfTheJournal_isServed_afterAPauseAndWhileItLeaves() {
    RemoteProcess client = member(FIRST_NODE, "client");
    client.process().pause();
    world.runFor(Duration.ofSeconds(6));
    client.process().resume();
    assertServed(client);
    world.runFor(Duration.ofSeconds(5));
    var hasLeft = new CompletableFuture<Done>();
    CoordinatedShutdown.get(client.system())
        .addTask(
            CoordinatedShutdown.PhaseClusterShutdown(),
            "last-writes",
            () -> {
              hasLeft.complete(Done.done());
              return new CompletableFuture<>();
            });

    client.shutDown();
    await("the client has left", hasLeft::isDone);
    world.runFor(Duration.ofSeconds(4));

    assertServed(client);
  }

  /** Remoting does so after a pause of six hours. Without a resolver, nobody is downed for it. */
  @ParameterizedTest
  @CsvSource({"client, client", "client, nodes", "alone, client", "alone, nodes"})
  void member_ends_onceAQuarantineSeparatesItFromMostNodes(String mode, String by) {
    RemoteProcess client = member(FIRST_NODE, mode);
    quarantine(client, 0, by);
    world.runFor(Duration.ofSeconds(20));
    assertServed(client);

    quarantine(client, 1, by);
    world.runFor(Duration.ofSeconds(20));

    assertThat(client.shutdownReason()).containsInstanceOf(RaftRemote.OtherCluster.class);
  }

  @Test
  void clientThatWasLeftBehind_ends_onceItHasQuarantinedMostNodes() {
    RemoteProcess client = member(FIRST_NODE, "alone");
    site.machines().forEach(Machine::kill);
    startStoppedNodes();
    assertServed(client);

    quarantine(client, 0, "client");
    quarantine(client, 1, "client");
    world.runFor(Duration.ofSeconds(20));

    assertThat(client.shutdownReason()).containsInstanceOf(RaftRemote.OtherCluster.class);
  }

  @Test
  void member_waitsForMostNodes_whenItHasQuarantinedThemAfterTheirRemoval() {
    RemoteProcess client = member(FIRST_NODE, "client");
    List<Machine> lost = site.machines().subList(1, 3);
    List<Endpoint> processes = lost.stream().map(at -> at.process().endpoint()).toList();
    lost.forEach(Machine::kill);
    var operator = SimulatedMembership.of(client.endpoint());
    client.process().execute(() -> processes.forEach(it -> operator.down(it.address())));
    await(
        "both are quarantined",
        () -> processes.stream().allMatch(client.endpoint()::hasQuarantined));
    world.runFor(Duration.ofSeconds(20));

    assertThat(client.shutdownReason()).isEmpty();
  }

  private void quarantine(RemoteProcess client, int node, String by) {
    Endpoint ofNode = site.machines().get(node).process().endpoint();
    if (by.equals("client")) {
      client.endpoint().quarantine(ofNode.address(), ofNode.uid(), false);
    } else {
      ofNode.quarantine(client.endpoint().address(), client.endpoint().uid(), false);
    }
  }

  private void formFrom(List<String> seeds) {
    for (Machine machine : site.machines()) {
      machine.settings().put(SEEDS, seeds);
      machine.settings().put("raft-actors.node.form-cluster", seeds.isEmpty());
    }
  }

  private void startStoppedNodes() {
    site.machines().stream().filter(at -> at.process() == null).forEach(Machine::start);
    await("all have started", () -> site.serving().size() == 3);
    for (Machine at : site.machines()) {
      await(
          "all are members",
          () -> at.process().node().nodes().stream().allMatch(NodeStatus::member));
    }
    world.runFor(Duration.ofSeconds(6));
  }

  private RemoteProcess member(String seed, String mode) {
    return client(Map.of(ROLES, List.of(), SEEDS, List.of(seed), MODE, mode));
  }

  private RemoteProcess client(Map<String, Object> own) {
    Map<String, Object> settings = new HashMap<>(own);
    settings.put(
        "raft-actors.remote.nodes", site.machines().stream().map(Machine::rosterEntry).toList());
    clients++;
    var client =
        new RemoteProcess(site.network(), "client" + clients, "10.2.0." + clients, settings);
    world.runFor(Duration.ofSeconds(6));
    assertServed(client);
    return client;
  }

  private static void keepReading(RemoteProcess client, List<Object> answers) {
    if (client.isUp()) {
      var unused =
          client.client("a").read("a", "a", ReadLevel.LINEARIZABLE).thenAccept(answers::add);
      client.process().after(100_000_000, () -> keepReading(client, answers));
    }
  }

  private void assertServed(RemoteProcess client) {
    var answer = new CompletableFuture<ProposalResult<String>>();
    String command = "a " + writes++;
    client
        .process()
        .execute(() -> client.client("a").propose("a", command).thenAccept(answer::complete));
    await("the write is answered", answer::isDone);
    assertThat(answer.join()).isInstanceOf(ProposalResult.Committed.class);
  }

  private void await(String what, BooleanSupplier condition) {
    assertThat(world.runUntil(condition, Duration.ofMinutes(2)))
        .as(() -> what + "\n" + String.join("\n", world.trace().lines()))
        .isTrue();
  }
}
