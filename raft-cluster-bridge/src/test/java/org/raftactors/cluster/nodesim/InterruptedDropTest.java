package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.state.StateDisk;

/** A drop first moves the target's mark, and then ends the sender's stall. */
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
