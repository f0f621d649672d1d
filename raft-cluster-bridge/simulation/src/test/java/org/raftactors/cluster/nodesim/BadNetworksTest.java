package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.pekko.dispatch.Mailbox;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.Bystanders;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.judges.Promptness;
import org.raftactors.cluster.nodesim.judges.VoterChanges;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.monitoring.Monitor;

/** Some connections are cut or slow, while every partition has a working majority. */
@Tag("long")
class BadNetworksTest {

  private static final Map<String, Object> EAGER_BALANCING =
      Map.of(
          "raft-actors.leader-balancing.stability", "1s",
          "raft-actors.leader-balancing.cool-down", "2s");

  private static void cut(Site site, String one, String other) {
    site.network().add(Network.Fault.cut(Set.of(one), Set.of(other)));
    site.network().add(Network.Fault.cut(Set.of(other), Set.of(one)));
  }

  private static void spoil(Site site, Set<String> one, Set<String> other, double loss) {
    long delay = loss > 0 ? 0 : Duration.ofSeconds(3).toNanos();
    Set<Network.Port> ports = Set.of(Network.Port.values());
    site.network().add(new Network.Fault(one, other, ports, loss, delay));
    site.network().add(new Network.Fault(other, one, ports, loss, delay));
  }

  private static List<String> leadersSeenBy(SteeredCluster cluster, int node) {
    return cluster.ask(cluster.node(node), at -> at.cluster().explain()).partitions().stream()
        .map(each -> each.leader().map(NodeId::value).orElse("none"))
        .toList();
  }

  private static void assertPrompt(SteeredCluster cluster, List<Caller> callers) {
    Promptness judge = new Promptness(cluster.site, cluster.clients);
    var kinds = cluster.clients.kinds();
    kinds.put("writes in a session", cluster.clients::writeInSession);
    for (String key : Clients.KEYS.subList(0, 4)) {
      assertThat(judge.slowRequests(callers, key, kinds)).as(key).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leaders_moveToTheNodeThatReachesAll_whileTheCutLasts(boolean isOneWay) {
    try (SteeredCluster cluster = new SteeredCluster(3, EAGER_BALANCING).start()) {
      if (isOneWay) {
        cluster.site.network().add(Network.Fault.cut(Set.of("n1"), Set.of("n2")));
      } else {
        cut(cluster.site, "n1", "n2");
      }

      cluster.pass(20);

      assertThat(leadersSeenBy(cluster, 3)).containsExactly("n3", "n3", "n3", "n3");
      List<Long> terms = cluster.terms();
      cluster.pass(20);
      assertThat(cluster.terms()).isEqualTo(terms);
      cluster.site.network().heal();
      cluster.pass(20);
      assertThat(cluster.leaders()).containsExactlyInAnyOrder("n1", "n2", "n3");
    }
  }

  /** Node 1 knows only from node 3 that node 2 runs, and so that node 3 has a majority. */
  @Test
  void leader_handsOver_whenItIsCutFromOneVoterAndSlowToTheOther() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      for (PartitionId id : SteeredCluster.PARTITIONS) {
        cluster.transfer(1, id.value(), "n1");
      }
      cluster.writing(true);
      long delay = Duration.ofMillis(600).toNanos();
      Set<Network.Port> ports = Set.of(Network.Port.REMOTING);
      cluster.site.network().add(new Network.Fault(Set.of("n1"), Set.of("n3"), ports, 0, delay));
      cluster.site.network().add(new Network.Fault(Set.of("n3"), Set.of("n1"), ports, 0, delay));
      cluster.pass(5);
      cut(cluster.site, "n1", "n2");
      cluster.pass(40);

      assertThat(leadersSeenBy(cluster, 3)).isSubsetOf("n2", "n3");
    }
  }

  /**
   * The hellos of the four other nodes still arrive, so they seem to be as good as the new node.
   */
  @Test
  void node_usesANewNodeAsRelay_whenItHearsTheOthersButCannotReachThem() {
    // With one append in flight, the log of the system partition does not bring the new map.
    Map<String, Object> settings = Map.of("raft-actors.partition.max-inflight-appends", 1);
    try (SteeredCluster cluster = new SteeredCluster(5, settings).start()) {
      cluster.site.network().add(Network.Fault.cut(Set.of("n5"), Set.of("n1", "n2", "n3", "n4")));
      cluster.ask(cluster.node(1), at -> at.cluster().replicate(3));
      cluster.world.runFor(Duration.ofMillis(15_250));
      Machine joiner = NodeCall.join(cluster.site, null);
      cluster.pass(40);

      assertThat(cluster.site.serving()).contains(joiner);
      assertThat(cluster.answer(cluster.clients.writeAndRead(cluster.node(5).process(), "k0")))
          .isTrue();
    }
  }

  @Test
  void nodes_useARelay_whenTheOnlyNodeThatReachesAllIsDrained() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      cluster.ask(cluster.node(3), at -> at.cluster().drain(new NodeId("n3")));
      assertThat(cluster.answer(cluster.clients.writeInSession(cluster.node(1).process(), "k0")))
          .isTrue();
      cluster.pass(10);
      cut(cluster.site, "n1", "n2");
      cluster.pass(15);

      new Progress(cluster.site, Clients.KEYS, cluster.clients::writeAndRead).demand();

      assertPrompt(cluster, List.of(cluster.node(1).process(), cluster.node(2).process()));
      assertThat(leadersSeenBy(cluster, 3)).doesNotContain("n3");
    }
  }

  @Test
  void nodeWithoutAReplica_usesARelay_whenItIsCutFromTheOnlyVoter() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      cluster.ask(cluster.node(3), at -> at.cluster().replicate(1));
      cluster.writing(true);
      cluster.pass(20);
      cut(cluster.site, "n1", "n2");

      new Bystanders(cluster.site, cluster.clients).demand();

      assertThat(cluster.world.counters()).containsEntry("bystander served", 6L);
    }
  }

  @Test
  void remoteClient_usesARelay_whenItReachesOnlyOneNode() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      List<String> nodes = cluster.site.machines().stream().map(Machine::rosterEntry).toList();
      RemoteProcess at =
          new RemoteProcess(
              cluster.site.network(),
              "client",
              "10.2.0.1",
              Map.of("raft-actors.remote.nodes", nodes));
      cluster.pass(2);
      assertThat(cluster.answer(cluster.clients.writeInSession(at, "k0"))).isTrue();
      cut(cluster.site, at.host(), "n1");
      cut(cluster.site, at.host(), "n2");
      cluster.pass(4);

      assertPrompt(cluster, List.of(at));
    }
  }

  /** The relay's way is slower, so the first writes on the direct way could overtake. */
  @Test
  void writes_keepTheirOrder_whenTheDirectWayIsBack() {
    try (CountingCluster cluster =
        new CountingCluster(2, Map.of("raft-actors.node.partitions", 1))) {
      RemoteProcess at = cluster.remote();
      cluster.pass(2);
      boolean firstLeads =
          cluster
              .await(CountingCluster.in(at, () -> cluster.first().process().node().partitions()), 5)
              .stream()
              .anyMatch(each -> each.leader().equals(Optional.of(each.replica())));
      var cut = Network.Fault.cut(Set.of(firstLeads ? "n1" : "n2"), Set.of(at.host()));
      Set<String> relay = Set.of(firstLeads ? "n2" : "n1");
      cluster.site.network().add(cut);
      cluster
          .site
          .network()
          .add(
              new Network.Fault(
                  Set.of(at.host()), relay, Set.of(Network.Port.REMOTING), 0, 300_000_000));
      cluster.pass(25);

      List<CompletableFuture<ProposalResult<String>>> writes = new ArrayList<>();
      for (int i = 0; i < 400; i++) {
        String command = "k" + i + " x";
        writes.add(
            CountingCluster.in(
                at, () -> at.client("k0").propose(command.split(" ", -1)[0], command)));
        if (i == 200) {
          cluster.site.network().remove(cut);
        }
        cluster.world.runFor(Duration.ofMillis(10));
      }
      cluster.pass(5);

      assertThat(
              writes.stream()
                  .map(each -> ((ProposalResult.Committed<String>) each.join()).token().index()))
          .isSorted();
    }
  }

  /** The leaders are busy, so that their followers never have the whole log by chance. */
  @ParameterizedTest
  @ValueSource(doubles = {0, 0.4})
  void leaders_leaveANodeWhoseNetworkDelaysOrLosesMessages(double loss) {
    try (SteeredCluster cluster = new SteeredCluster(3, EAGER_BALANCING).start()) {
      Caller busy = cluster.node(1).process();
      // The delay grows, so that no follower misses its heartbeats for an election timeout.
      for (long millis = 300; loss == 0 && millis <= 1_500; millis += 300) {
        Set<Network.Port> ports = Set.of(Network.Port.values());
        cluster
            .site
            .network()
            .add(new Network.Fault(Set.of("n1"), Set.of("n2", "n3"), ports, 0, 300_000_000));
        cluster
            .site
            .network()
            .add(new Network.Fault(Set.of("n2", "n3"), Set.of("n1"), ports, 0, 300_000_000));
        cluster.pass(1);
      }
      if (loss > 0) {
        spoil(cluster.site, Set.of("n1"), Set.of("n2", "n3"), loss);
      }
      for (int i = 0; i < 120; i++) {
        for (String key : Clients.KEYS.subList(0, 5)) {
          var unused = cluster.clients.write(busy, key);
        }
        cluster.world.runFor(Duration.ofMillis(250));
      }

      assertThat(leadersSeenBy(cluster, 3)).doesNotContain("n1", "none");
      assertPrompt(cluster, List.of(cluster.node(2).process(), cluster.node(3).process()));
    }
  }

  /** The writes never pause, so they would get in between two chained transfers. */
  @Test
  void leaders_leaveABusyNode_whenARoundTripOutlastsAnElectionTimeout() {
    try (CountingCluster cluster =
        new CountingCluster(3, Map.of("raft-actors.node.partitions", 1))) {
      cluster.pass(60); // A younger node would blame its late hellos on its own busy threads.
      PartitionId id = new PartitionId(1);
      Predicate<Machine> leads =
          each ->
              Monitor.get(each.process().system()).replica(id).orElseThrow().status().role()
                  == Role.LEADER;
      Machine busy = cluster.site.machines().stream().filter(leads).findFirst().orElseThrow();
      List<Machine> others = cluster.site.machines().stream().filter(each -> each != busy).toList();
      var delay =
          new Network.Fault(
              Set.of(busy.nodeId()),
              Set.of(others.get(0).nodeId(), others.get(1).nodeId()),
              Set.of(Network.Port.values()),
              0,
              100_000_000);
      var node = busy.process();
      var replica = node.state().replica(id).orElseThrow();
      var write =
          new Propose(
              Payload.of(Ledger.CODECS.command().encode("k a")), false, node.system().ignoreRef());
      node.process().delayTasks(task -> task instanceof Mailbox ? 0 : 100_000_000);

      for (int i = 0; i < 600; i++) {
        if (i < 100) { // The delay grows slowly, so that no follower starts an election.
          cluster.site.network().add(delay);
        }
        replica.tell(write);
        cluster.world.runFor(Duration.ofMillis(50));
      }

      assertThat(cluster.appliedTo("k")).isGreaterThan(100);
      assertThat(others).anyMatch(leads);
    }
  }

  @Test
  void drainedNode_keepsItsLeaders_whileTheOtherVotersHaveNoGoodMajority() {
    try (SteeredCluster cluster = new SteeredCluster(5, Map.of()).start()) {
      for (int node = 4; node <= 5; node++) {
        NodeId id = new NodeId("n" + node);
        cluster.ask(cluster.node(1), at -> at.cluster().drain(id));
      }
      spoil(cluster.site, Set.of("n2", "n3"), Set.of("n1", "n4", "n5"), 0);
      cluster.pass(40);

      cluster.ask(cluster.node(1), at -> at.cluster().drain(new NodeId("n1")));

      List<Long> terms = cluster.terms();
      cluster.pass(20);
      assertThat(cluster.terms()).isEqualTo(terms);
      assertThat(leadersSeenBy(cluster, 1)).doesNotContain("n2", "n3", "none");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shrink_keepsNoTwoVotersWithABadConnection(boolean isSlow) {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      var unused = new VoterChanges(cluster.site);
      if (isSlow) {
        spoil(cluster.site, Set.of("n1"), Set.of("n2"), 0);
      } else {
        cut(cluster.site, "n1", "n2");
      }
      cluster.pass(25);

      cluster.ask(cluster.node(3), at -> at.cluster().replicate(2));

      cluster.pass(25);
      for (PartitionId id : SteeredCluster.PARTITIONS) {
        assertThat(cluster.node(3).process().state().map().partition(id).replicas())
            .extracting(replica -> replica.node().value())
            .hasSize(2)
            .contains("n3");
      }
    }
  }

  @Test
  void leavingNode_keepsItsVoters_whileTheOtherTwoAreCutFromEachOther() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      var unused = new VoterChanges(cluster.site);
      cut(cluster.site, "n1", "n2");
      cluster.pass(20);

      cluster.ask(cluster.node(3), at -> at.cluster().leaveAnyway(new NodeId("n3")));

      cluster.pass(30);
      for (String key : Clients.KEYS) {
        assertThat(cluster.answer(cluster.clients.writeAndRead(cluster.node(1).process(), key)))
            .isTrue();
      }
      cluster.site.network().heal();
      cluster.pass(30);
      assertThat(cluster.site.serving()).containsExactly(cluster.node(1), cluster.node(2));
    }
  }
}
