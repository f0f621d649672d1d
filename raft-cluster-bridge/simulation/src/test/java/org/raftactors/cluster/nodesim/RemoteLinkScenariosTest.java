package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.CountingCluster.in;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Endpoint;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.network.SimulatedLinks;

/** A client without a replica uses links, and remoting where a link has a fault. */
class RemoteLinkScenariosTest {

  private static final Duration LONG = Duration.ofSeconds(60);

  private final CountingCluster cluster =
      new CountingCluster(3, Map.of("raft-actors.node.partitions", 1));
  private final RemoteProcess client =
      cluster.remote(Map.of("raft-actors.remote.probe-interval", "10s"));
  private int ids;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void link_carriesWritesReadsAndTheirAnswers() {
    warm();
    Map<String, Long> before = Map.copyOf(cluster.world.counters());

    requestEachKind();

    for (String kind : List.of("write", "exactly-once write", "read")) {
      assertThat(frames(kind)).isGreaterThan(before.get(SimulatedLinks.CLIENT_FRAMES + kind));
    }
    assertThat(frames("answer"))
        .isGreaterThanOrEqualTo(before.get(SimulatedLinks.CLIENT_FRAMES + "answer") + 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void link_neitherFailsNorDelaysARequest_whileItIsUnreachable(boolean isOfNodes) {
    Network.Fault dropped = dropLinks(isOfNodes, 1);
    warm();
    for (int i = 0; i < 30; i++) {
      requestEachKind();
      cluster.pass(1);
    }
    assertThat(frames("answer")).isZero();

    cluster.site.network().remove(dropped);
    cluster.pass(10);
    warm();

    assertThat(frames("answer")).isPositive();
  }

  /**
   * The client's own connection stays open if only the answer is lost. Each case has one write,
   * because a second one would find the link closed, and use remoting.
   */
  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void brokenLink_endsItsWritesLongBeforeTheNextProbe(boolean losesTheRequests, boolean hasId) {
    warm();
    long applied = cluster.appliedTo("k");
    Network.Fault loss = dropLinks(losesTheRequests, 0.999_999);
    var write = hasId ? writeOnce() : write();
    cluster.world.runFor(Duration.ofMillis(100));
    cluster.site.network().remove(loss);

    assertThat(cluster.await(write, 2))
        .isInstanceOf(hasId ? ProposalResult.Committed.class : ProposalResult.Unknown.class);
    assertThat(cluster.appliedTo("k")).isEqualTo(applied + (losesTheRequests && !hasId ? 0 : 1));
    requestEachKind();
  }

  @Test
  void nodesThatStopInOrder_loseNoWriteAndNoAnswer() {
    warm();
    long applied = cluster.appliedTo("k");
    List<CompletableFuture<ProposalResult<String>>> writes = new ArrayList<>();
    for (Machine node : cluster.site.machines()) {
      for (int i = 0; i < 60; i++) {
        writes.add(write());
        cluster.world.runFor(Duration.ofMillis(5));
        if (i == 20) {
          node.stop();
        }
      }
      cluster.pass(5);
      node.start();
      cluster.pass(20);
      warm();
    }

    assertThat(writes).allMatch(it -> it.getNow(null) instanceof ProposalResult.Committed);
    assertThat(cluster.appliedTo("k")).isEqualTo(applied + writes.size() + 3 * 8);
  }

  /** Remoting quarantines a process after six hours of silence, on either side or on both. */
  @ParameterizedTest
  @ValueSource(strings = {"node", "client", "both"})
  void client_ends_onceAQuarantineSeparatesItFromMostNodes(String by) {
    warm();
    quarantine(0, by);
    cluster.pass(60);
    assertThat(client.shutdownReason()).isEmpty();
    assertThat(cluster.await(writeOnce(), 60)).isInstanceOf(ProposalResult.Committed.class);

    // The next process of a node is not affected.
    Machine first = cluster.site.machines().getFirst();
    first.stop();
    cluster.pass(20);
    first.start();
    cluster.pass(60);
    quarantine(1, by);
    cluster.pass(60);
    assertThat(client.shutdownReason()).isEmpty();

    quarantine(2, by);
    cluster.pass(60);
    assertThat(client.shutdownReason()).containsInstanceOf(RaftRemote.OtherCluster.class);
  }

  private void quarantine(int node, String by) {
    Endpoint ofNode = cluster.site.machines().get(node).process().endpoint();
    if (!by.equals("client")) {
      ofNode.quarantine(client.endpoint().address(), client.endpoint().uid(), false);
    }
    if (!by.equals("node")) {
      client.endpoint().quarantine(ofNode.address(), ofNode.uid(), false);
    }
  }

  private void warm() {
    cluster.pass(1);
    for (int i = 0; i < 4; i++) {
      requestEachKind();
    }
  }

  private void requestEachKind() {
    assertThat(promptly(write())).isInstanceOf(ProposalResult.Committed.class);
    assertThat(promptly(writeOnce())).isInstanceOf(ProposalResult.Committed.class);
    var read = in(client, () -> client.client("k").read("k", "k", ReadLevel.LINEARIZABLE, LONG));
    assertThat(promptly(read)).isInstanceOf(ReadResult.Answered.class);
  }

  private <T> T promptly(CompletableFuture<T> request) {
    cluster.world.runUntil(request::isDone, Duration.ofMillis(200));
    assertThat(request).isDone();
    return request.join();
  }

  private Network.Fault dropLinks(boolean toTheNodes, double loss) {
    Set<String> nodes =
        cluster.site.machines().stream().map(Machine::name).collect(Collectors.toSet());
    Set<String> own = Set.of(client.host());
    var fault =
        new Network.Fault(
            toTheNodes ? own : nodes,
            toTheNodes ? nodes : own,
            Set.of(Network.Port.LINKS),
            loss,
            0);
    cluster.site.network().add(fault);
    return fault;
  }

  private long frames(String kind) {
    return cluster.world.counters().getOrDefault(SimulatedLinks.CLIENT_FRAMES + kind, 0L);
  }

  private CompletableFuture<ProposalResult<String>> write() {
    return in(client, () -> client.client("k").propose("k", "k plain", LONG));
  }

  private CompletableFuture<ProposalResult<String>> writeOnce() {
    RequestId id = RequestId.of("id" + ++ids, "");
    return in(client, () -> client.client("k").proposeOnce("k", "k once", id, LONG));
  }
}
