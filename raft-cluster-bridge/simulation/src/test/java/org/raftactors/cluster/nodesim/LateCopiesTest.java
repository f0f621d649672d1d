package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.WaitingCluster.Caller;
import org.raftactors.cluster.nodesim.faults.HeldCopies;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.internal.commands.post.IdLifetime;

/** The log refuses a copy that comes after its end, and callers with right clocks never notice. */
@Tag("long")
class LateCopiesTest {

  private static final Map<String, Object> SETTINGS = Map.of(IdLifetime.SETTING, "1m");
  private static final RequestId ID = RequestId.forCommand("old");

  private final WaitingCluster cluster = new WaitingCluster(SETTINGS);
  private final HeldCopies proxy = new HeldCopies(cluster.nodes.site, Duration.ofMinutes(1));
  private final int leader = cluster.leaderOf("a");
  private final Machine follower = cluster.nodes.node(leader % 3 + 1);
  private final Caller onFollower = cluster.on(leader % 3 + 1);
  private int writes;

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "remote", "relayed"})
  void heldCopy_isRefused_afterItsIdHasExpired(String way) {
    Caller caller = way.equals("node") ? onFollower : cluster.remote(SETTINGS);
    if (way.equals("relayed")) {
      cluster.nodes.site.network().add(Network.Fault.cut(Set.of("10.2.0.1"), Set.of("n" + leader)));
      cluster.nodes.pass(5);
    }
    cluster.propose(caller, "a set none");
    proxy.holdOneAfter(way.equals("relayed") ? 1 : 0); // The first message goes to the relay.

    write(caller, "a set old", ID).resultOrThrow();
    cluster.propose(caller, "a set new");

    assertThat(proxy.releaseLate()).isOne();
    assertThat(state()).isEqualTo("new");
  }

  @Test
  void heldCopyOfATimer_isRefused_afterTheTimerWasCancelled() {
    cluster.propose(onFollower, "a set new");
    proxy.holdOneAfter(0);
    Instant due = now().plusSeconds(60);

    cluster
        .nodes
        .answer(onFollower.call(it -> it.setTimer("a", "t", due, "a set old")))
        .resultOrThrow();
    cluster.nodes.answer(onFollower.call(it -> it.cancelTimer("a", "t"))).resultOrThrow();

    assertThat(proxy.releaseLate()).isOne();
    assertThat(state()).isEqualTo("new");
  }

  @Test
  void retry_isRefusedForGood_afterTheEndOfItsCaller() {
    RequestId id = ID.until(now().plusSeconds(50));
    write(onFollower, "a set old", id).resultOrThrow();
    cluster.propose(onFollower, "a set new");
    cluster.nodes.pass(45);
    write(cluster.on(leader), "a set old", id).resultOrThrow();
    cluster.nodes.pass(130);

    var late = (Rejection) write(onFollower, "a set old", id);
    var far = (Rejection) write(onFollower, "a set old", ID.until(now().plusSeconds(70)));

    assertThat(List.of(late, far))
        .allMatch(it -> it.cause().equals(RejectCause.REQUEST_EXPIRED))
        .noneMatch(Rejection::retryCanHelp);
    assertThat(late.detail()).contains("has passed");
    assertThat(far.detail()).contains("more than id-time-to-live");
    assertThat(state()).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(ints = {-3_600, 3_600})
  void wrongClock_costsOneCall_forAllPartitions(int seconds) {
    follower.clock().jump(Duration.ofSeconds(seconds));
    cluster.nodes.pass(70);

    var refusal = (Rejection) write(onFollower, "a set old", ID);

    assertThat(refusal.cause()).isEqualTo(RejectCause.REQUEST_EXPIRED);
    assertThat(refusal.retryCanHelp()).isTrue();
    assertThat(refusal.detail()).contains("clock is wrong");
    assertThat(state()).isEqualTo("none");
    writeEverywhere(onFollower);
    follower.clock().jump(Duration.ofSeconds(-seconds));
    writeEverywhere(onFollower);
  }

  @Test
  void logsThatAreAheadOfTheirClocks_refuseNoCaller() {
    Caller remote = cluster.remote(SETTINGS);
    cluster.nodes.site.machines().forEach(each -> each.clock().jump(Duration.ofDays(1)));
    writeEverywhere(onFollower);
    cluster.nodes.pass(70);
    cluster.propose(onFollower, "a set ahead");
    cluster.nodes.site.machines().forEach(each -> each.clock().jump(Duration.ofDays(-1)));

    for (int round = 0; round < 3; round++) {
      cluster.nodes.pass(70);
      writeEverywhere(onFollower);
      writeEverywhere(remote);
    }

    assertThat(cluster.nodes.findings("log-time-ahead")).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void suspension_refusesNoLaterCall(boolean ofAllNodes) {
    Caller remote = cluster.remote(SETTINGS);
    List<Machine> suspended = ofAllNodes ? cluster.nodes.site.machines() : List.of(follower);
    suspended.forEach(each -> each.process().process().pause());
    suspended.forEach(each -> each.clock().standStill(true));
    cluster.nodes.pass(100);
    suspended.forEach(each -> each.clock().standStill(false));
    suspended.forEach(each -> each.process().process().resume());

    for (int round = 0; round < 2; round++) {
      writeEverywhere(onFollower);
      writeEverywhere(remote);
      cluster.nodes.pass(70);
    }

    assertThat(writes).isEqualTo(48);
  }

  private void writeEverywhere(Caller at) {
    assertThat(
            IntStream.range(0, 12)
                .mapToObj(
                    key -> write(at, "k" + key + " set x", RequestId.forCommand("w" + ++writes))))
        .hasOnlyElementsOfType(ProposalResult.Committed.class);
  }

  private ProposalResult<String> write(Caller at, String command, RequestId id) {
    return cluster.nodes.answer(
        at.call(it -> it.proposeOnce(command.split(" ", 2)[0], command, id)));
  }

  private Instant now() {
    return Instant.ofEpochMilli(cluster.nodes.node(leader).clock().millis());
  }

  private String state() {
    var read = cluster.on(leader).call(it -> it.read("a", ReadLevel.LINEARIZABLE));
    return cluster.nodes.answer(read).resultOrThrow();
  }
}
