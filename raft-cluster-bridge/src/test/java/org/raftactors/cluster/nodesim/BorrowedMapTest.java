package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Booking;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.cluster.state.NodeState;

/** A node has lost its replica of the system partition, and so runs by another node's map. */
@Tag("long")
class BorrowedMapTest {

  private static final List<String> PAYERS = Bank.SECOND_ACCOUNTS.subList(1, 4);

  private int orders;

  /** Returns the balance of the account after the order. */
  private long order(
      SteeredCluster cluster, String account, Order.Kind kind, int cents, String to) {
    String order = new Order(account, kind, "a" + ++orders, cents, to).toString();
    NodeProcess at = cluster.node(2).process();
    ProposalResult<String> result =
        cluster.ask(cluster.node(2), node -> at.client(account).propose(account, order));
    return Booking.parse(result.resultOrThrow()).balance();
  }

  @Test
  void messagesOfANamedApplication_stayInThatApplication() {
    Map<String, Object> settings =
        Map.of(SecondLedger.SETTING, true, Bank.SETTING, true, StateDisk.SETTING, true);
    try (SteeredCluster cluster = new SteeredCluster(3, settings, false).start()) {
      for (String payer : PAYERS) {
        order(cluster, payer, Order.Kind.DEPOSIT, 100, "-");
        order(cluster, payer, Order.Kind.PAY, 1, payer);
      }
      cluster.pass(5);
      Machine first = cluster.node(1);
      String journal = first.process().clusterId() + "|0|1";
      first.kill();
      first.device().forget(first.disk().path(NodeConfiguration.DIRECTORY), journal);
      first.start();
      cluster.pass(15);
      NodeState state = first.process().state();
      assertThat(state.partitions()).hasSize(5);
      assertThat(state.map().lastPartition()).as("its own map lacks two partitions").isEqualTo(3);
      cluster.transfer(2, 4, "n1");
      cluster.transfer(2, 5, "n1");

      for (int i = 0; i < PAYERS.size(); i++) {
        order(cluster, PAYERS.get(i), Order.Kind.PAY, 1, PAYERS.get((i + 1) % PAYERS.size()));
      }
      cluster.pass(5);

      assertThat(PAYERS)
          .map(each -> order(cluster, each, Order.Kind.DEPOSIT, 0, "-"))
          .containsOnly(100L);
    }
  }
}
