package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;

/** A drop has a step at each key of its pair, and a crash or another call can come between. */
@Tag("long")
class InterruptedDropTest {

  private static final String FROM = Bank.ACCOUNTS.get(1);
  private static final String TO = Bank.ACCOUNTS.get(2);

  private final SteeredCluster cluster =
      new SteeredCluster(1, Map.of(StateDisk.SETTING, true, Bank.SETTING, true), false);
  private final Machine node = cluster.node(1);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void laterMessage_isNotDropped_whileAnEarlierDropIsUnfinished() {
    cluster.start();
    order(Order.Kind.DEPOSIT, "deposit", 1_000);
    StalledPair interrupted = interruptADrop();
    long later = interrupted.next() + 1;

    assertThat(
            drop(
                new StalledPair(
                    interrupted.partition(), FROM, TO, true, 0, 0, 0, later, Optional.empty())))
        .isFalse();

    assertThat(drop(interrupted)).isTrue();
    assertThat(stalledPair().next()).isEqualTo(later);
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 1_000, 2_000, 4_000, 8_000, 1_000_000})
  void dropOfAReusedNumber_isConfirmedByARetry_afterAKill(int microsUntilTheKill) {
    StalledPair pair = pairWithAReusedNumber();
    String before = targetAccount();
    var unused = cluster.send(node, at -> at.cluster().dropMessage(pair));
    cluster.world.runFor(Duration.ofNanos(microsUntilTheKill * 1_000L));
    node.kill();
    cluster.start();

    assertThat(drop(pair)).isTrue();
    cluster.ask(node, at -> at.cluster().redeliver(pair));
    cluster.pass(5);
    List<StalledPair> left = cluster.ask(node, at -> at.cluster().auditPairs());
    assertThat(left).isEmpty();
    assertThat(targetAccount()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(ints = {-4_000, -1_000, -200, -50, 0, 50, 200, 1_000, 4_000})
  void pair_isRepaired_whenADropAndARedeliveryOverlap(int microsUntilTheDrop) {
    StalledPair pair = pairWithAReusedNumber();
    String before = targetAccount();

    var drop = after(microsUntilTheDrop, at -> at.cluster().dropMessage(pair));
    var redelivery = after(-microsUntilTheDrop, at -> at.cluster().redeliverOld(pair));
    cluster.pass(10);

    assertThat(redelivery).isCompleted();
    List<StalledPair> left = cluster.ask(node, at -> at.cluster().auditPairs());
    assertThat(left).isEmpty();
    assertThat(drop).isCompletedWithValue(targetAccount().equals(before));
  }

  @Test
  void reusedNumber_isDroppedByTwoCalls_whileThePairKeepsItsNumbers() {
    StalledPair pair = pairWithAReusedNumber();

    var other = cluster.send(node, at -> at.cluster().dropMessage(pair));

    assertThat(drop(pair)).isTrue();
    assertThat(cluster.answer(other)).isTrue();
    List<StalledPair> left = cluster.ask(node, at -> at.cluster().auditPairs());
    assertThat(left)
        .extracting(StalledPair::received, StalledPair::next)
        .containsExactly(tuple(1L, 2L));
  }

  @Test
  void reusedNumbers_areDeliveredOnlyIfAllAreConfirmed() {
    StalledPair seen = pairWithAReusedNumber(2);
    String before = targetAccount();
    assertThatThrownBy(() -> cluster.ask(node, at -> at.cluster().redeliver(seen)))
        .hasMessageContainingAll("message 1 waits", "redeliverOld");
    order(Order.Kind.PAY, "unseen", 1);

    assertThatThrownBy(() -> cluster.ask(node, at -> at.cluster().redeliverOld(seen)))
        .hasMessageContaining("message 2 waits");
    StalledPair both = stalledPair();
    assertThat(targetAccount()).isEqualTo(before);

    order(Order.Kind.PAY, "new", 1); // Its number is not in doubt.
    cluster.ask(node, at -> at.cluster().redeliverOld(both));
    cluster.pass(5);
    assertThat(targetAccount()).isNotEqualTo(before);
    List<StalledPair> left = cluster.ask(node, at -> at.cluster().auditPairs());
    assertThat(left).isEmpty();
  }

  private StalledPair pairWithAReusedNumber() {
    return pairWithAReusedNumber(1);
  }

  /** Gives the target the mark of messages that the sender has lost, as a restore can. */
  private StalledPair pairWithAReusedNumber(int lost) {
    cluster.start();
    order(Order.Kind.DEPOSIT, "deposit", 1_000);
    Letter none = Letter.none(FROM, TO);
    Letter last = none;
    while (last.number() < lost) {
      last = last.followedBy(0, new byte[1]);
    }
    Body reset = Body.carrying(Packet.Kind.RESET, List.of(none, last.mark()));
    ReplicaId any = new ReplicaId(1);
    int verdict =
        cluster.ask(
            node,
            at -> {
              var spec =
                  new ReplicaSpec(
                      at.cluster().id().orElseThrow(), new PartitionId(1), any, List.of(any));
              return Objects.requireNonNull(Posts.get(node.process().system()).carrierOf(spec))
                  .propose(TO, reset);
            });
    assertThat(verdict).isEqualTo(Post.DONE);
    order(Order.Kind.PAY, "again", 1);
    return stalledPair();
  }

  private <T> CompletableFuture<T> after(int micros, Function<RaftNode, CompletionStage<T>> call) {
    var timer = node.process().process().timer(Math.max(0, micros) * 1_000L);
    return timer.thenCompose(due -> cluster.send(node, call));
  }

  private String targetAccount() {
    return cluster
        .ask(node, at -> node.process().client().read(TO, TO, ReadLevel.LINEARIZABLE))
        .resultOrThrow();
  }

  /** Kills the node later and later during a drop, until a kill comes between the two steps. */
  private StalledPair interruptADrop() {
    order(Order.Kind.PAY, "first" + Order.REFUSED, 1);
    StalledPair pair = stalledPair();
    for (int attempt = 1; pair.received() < pair.next(); attempt++) {
      assertThat(attempt).isLessThan(100);
      StalledPair listed = pair;
      var unused = cluster.send(node, at -> at.cluster().dropMessage(listed));
      cluster.world.runFor(Duration.ofNanos(attempt * 250_000L));
      node.kill();
      cluster.start();
      order(Order.Kind.PAY, attempt + Order.REFUSED, 1); // The drop may have been finished.
      pair = stalledPair();
    }
    return pair;
  }

  private void order(Order.Kind kind, String id, long cents) {
    String command = new Order(FROM, kind, id, cents, TO).toString();
    cluster.ask(node, at -> node.process().client().propose(FROM, command)).resultOrThrow();
  }

  private StalledPair stalledPair() {
    cluster.pass(5);
    List<StalledPair> pairs = cluster.ask(node, at -> at.cluster().stalledPairs());
    assertThat(pairs).hasSize(1);
    return pairs.get(0);
  }

  private boolean drop(StalledPair pair) {
    return cluster.ask(node, at -> at.cluster().dropMessage(pair));
  }
}
