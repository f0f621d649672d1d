package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.WaitingCluster.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.internal.support.codec.MessagePart;
import org.raftactors.internal.support.requests.Expired;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * Remoting keeps its queue during a cut, and that cut may outlast the request ids. A leader of
 * release 0.8.0 would apply a late copy, so none may reach the leader.
 */
@Tag("long")
class QueuedWritesTest {

  private static final String LIFE = "raft-actors.node.client.exactly-once.id-time-to-live";
  private static final String CLIENT = "10.2.0.1";
  private static final RequestId ID = RequestId.forCommand("old");
  private static final Duration SHORT = Duration.ofSeconds(5);
  private static final Duration LONG = Duration.ofMinutes(2);

  private final WaitingCluster cluster = new WaitingCluster(Map.of(LIFE, "1m"));
  private final Caller caller = remoteWithoutLinks();
  private final String leader = "n" + cluster.leaderOf("a");

  private final List<Expired> lateCopies = cluster.watchLateCopies();

  @AfterEach
  void close() {
    cluster.close();
    assertThat(lateCopies).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 300_000})
  void writeThatHasEnded_isNotAppliedAgain_whenRemotingSendsItsQueue(int padding) {
    cluster.propose(caller, "a set none");

    assertAppliedOnce(padding, queue(CLIENT::equals, message -> true));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 300_000})
  void writeThatHasEnded_isNotAppliedAgain_whenARelaySendsItsQueue(int padding) {
    assertAppliedOnce(padding, queueAtTheRelays());
  }

  @Test
  void writeThatHasEnded_isNotAppliedAgain_afterAPauseOfItsRelay() {
    Caller relay = cluster.on((cluster.leaderOf("a") + 1) % 3 + 1);
    cutFromTheLeader();
    relay.process().pause();
    cluster.nodes.answer(caller.call(it -> it.proposeOnce("a", "a set old", ID))).resultOrThrow();
    cluster.nodes.answer(caller.call(it -> it.propose("a", "a set new"))).resultOrThrow();
    cluster.nodes.pass(1000);

    relay.process().resume();
    cluster.nodes.pass(20);

    assertThat(state()).isEqualTo("new");
  }

  @Test
  void awaitedWrite_getsItsOwnResult_afterARelayHasDroppedItsCopies() {
    Runnable endOfTheCut = queueAtTheRelays();
    var write = caller.call(it -> it.proposeOnce("a", "a set old", ID, Duration.ofMinutes(2)));
    cluster.nodes.pass(1);
    Runnable laterCopies = queue(CLIENT::equals, ProposeExactlyOnce.class::isInstance);
    cluster.nodes.pass(25);

    endOfTheCut.run();
    cluster.nodes.pass(2);

    assertThat(write).isNotDone();
    laterCopies.run();
    assertThat(cluster.nodes.answer(write).resultOrThrow()).isEqualTo("done");
    assertThat(state()).isEqualTo("old");
  }

  @Test
  void retryThatHasEnded_isNotAppliedAgain_whileAnotherCallInItsBatchWaits() {
    cluster.nodes.answer(caller.call(it -> it.proposeOnce("a", "a set old", ID))).resultOrThrow();
    cluster.nodes.pass(585); // The client asks for ids that last for 600 s.
    cluster.nodes.answer(caller.call(it -> it.propose("a", "a set new"))).resultOrThrow();
    cluster.propose(caller, "a set new"); // A client sends batches only to a known leader.
    Runnable endOfTheCut = queue(CLIENT::equals, ProposeExactlyOnce.class::isInstance);
    var retry =
        caller.call(
            it -> {
              // The first call leaves alone, and the others leave together.
              var unusedFirst = it.proposeOnce("a", "a pay 0 0", RequestId.forCommand("1"), LONG);
              var unusedLast = it.proposeOnce("a", "a pay 0 0", RequestId.forCommand("2"), LONG);
              return it.proposeOnce("a", "a set old", ID, SHORT);
            });
    cluster.nodes.pass(55);
    assertThat(retry.getNow(null)).isInstanceOf(ProposalResult.Unknown.class);

    endOfTheCut.run();
    cluster.nodes.pass(10);

    assertThat(state()).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void queuedWrite_isNotAppliedAgain_whenItLeavesBeforeItsPausedClientEndsIt(boolean suspended) {
    Machine machine = cluster.nodes.node(cluster.leaderOf("a") % 3 + 1);
    Caller paused = cluster.on(cluster.leaderOf("a") % 3 + 1);
    String command = "a set old " + "x".repeat(200_000); // too large for a client link
    cluster.propose(paused, "a set none");
    Runnable endOfTheCut = queue(machine.name()::equals, ProposeExactlyOnce.class::isInstance);
    var write = paused.call(it -> it.proposeOnce(command, ID));
    cluster.nodes.site.world().runFor(Duration.ofMillis(10));
    paused.process().pause();
    machine.clock().standStill(suspended);
    endOfTheCut.run();
    cluster.nodes.answer(caller.call(it -> it.proposeOnce("a", command, ID))).resultOrThrow();
    cluster.propose(caller, "a set new");
    cluster.nodes.pass(900);

    machine.clock().standStill(false);
    paused.process().resume();
    cluster.nodes.pass(20);

    assertThat(write.getNow(null)).isInstanceOf(ProposalResult.Unknown.class);
    assertThat(state()).isEqualTo("new");
  }

  private void assertAppliedOnce(int padding, Runnable endOfTheCut) {
    Caller other = cluster.on(cluster.leaderOf("a"));
    String command = "a set old " + "x".repeat(padding);
    var write = caller.call(it -> it.proposeOnce("a", command, ID));
    cluster.nodes.pass(31);
    assertThat(write.getNow(null)).isInstanceOf(ProposalResult.Unknown.class);
    cluster.nodes.answer(other.call(it -> it.proposeOnce(command, ID))).resultOrThrow();
    cluster.propose(other, "a set new");
    cluster.nodes.pass(900);

    endOfTheCut.run();
    cluster.nodes.pass(10);

    assertThat(state()).isEqualTo("new");
    cluster.propose(caller, "a set later " + "x".repeat(padding));
  }

  private Caller remoteWithoutLinks() {
    var links = Set.of(Network.Port.LINKS);
    cluster
        .nodes
        .site
        .network()
        .add(new Network.Fault(Set.of(CLIENT), Set.of("n1", "n2", "n3"), links, 1, 0));
    return cluster.remote();
  }

  private void cutFromTheLeader() {
    cluster.nodes.site.network().add(Network.Fault.cut(Set.of(CLIENT), Set.of(leader)));
    cluster.nodes.pass(5);
    cluster.propose(caller, "a set none");
  }

  private Runnable queueAtTheRelays() {
    cutFromTheLeader();
    return queue(
        machine -> !machine.equals(CLIENT) && !machine.equals(leader),
        message -> message instanceof ProposeExactlyOnce || message instanceof MessagePart);
  }

  private Runnable queue(Predicate<String> machines, Predicate<Object> messages) {
    List<Runnable> ends =
        cluster.nodes.site.network().endpoints().stream()
            .filter(each -> machines.test(each.machine()))
            .map(each -> each.queueMessages(messages))
            .toList();
    return () -> ends.forEach(Runnable::run);
  }

  private String state() {
    var read = caller.call(it -> it.read("a", "a", ReadLevel.LINEARIZABLE));
    return cluster.nodes.answer(read).resultOrThrow();
  }
}
