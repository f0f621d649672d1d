package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.internal.operations.status.ClusterReadiness;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Booking;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.state.StateDisk;

/** A node has lost its replica of the system partition, and so runs by another node's map. */
@Tag("long")
class BorrowedMapTest {

  private static final List<String> PAYERS = Bank.SECOND_ACCOUNTS.subList(1, 4);

  private final SteeredCluster cluster =
      new SteeredCluster(
          3,
          Map.of(SecondLedger.SETTING, true, Bank.SETTING, true, StateDisk.SETTING, true),
          false);

  private int orders;

  /** Lets node 1 lead both partitions of the named application, which its own map lacks. */
  @BeforeEach
  void start() {
    cluster.start();
    for (String payer : PAYERS) {
      order(payer, Order.Kind.DEPOSIT, 100, "-");
      order(payer, Order.Kind.PAY, 1, payer);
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
    assertThat(state.map().lastPartition()).isEqualTo(3);
    cluster.transfer(2, 4, "n1");
    cluster.transfer(2, 5, "n1");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Returns the balance of the account after the order. */
  private long order(String account, Order.Kind kind, int cents, String to) {
    String order = new Order(account, kind, "a" + ++orders, cents, to).toString();
    NodeProcess at = cluster.node(2).process();
    ProposalResult<String> result =
        cluster.ask(cluster.node(2), node -> at.client(account).propose(account, order));
    return Booking.parse(result.resultOrThrow()).balance();
  }

  private List<String> namedLeadersSeenBy(int node) {
    ClusterReadiness seen = cluster.ask(cluster.node(node), at -> at.cluster().readiness(Set.of()));
    return Stream.of(4, 5)
        .flatMap(id -> Stream.ofNullable(seen.leaders().get(new PartitionId(id))))
        .map(NodeId::value)
        .toList();
  }

  @Test
  void messagesOfANamedApplication_stayInThatApplication() {
    for (int i = 0; i < PAYERS.size(); i++) {
      order(PAYERS.get(i), Order.Kind.PAY, 1, PAYERS.get((i + 1) % PAYERS.size()));
    }
    assertThat(namedLeadersSeenBy(2)).containsExactly("n1", "n1");
    cluster.pass(5);

    assertThat(PAYERS).map(each -> order(each, Order.Kind.DEPOSIT, 0, "-")).containsOnly(100L);
  }

  @Test
  void readiness_coversTheBorrowedPartitions() {
    assertThat(namedLeadersSeenBy(1)).hasSize(2);
  }

  @Test
  void stalledPair_isListedAndRepaired_inABorrowedPartition() {
    stallAPair();
    Machine first = cluster.node(1);

    List<StalledPair> pairs = cluster.ask(first, at -> at.cluster().auditPairs());

    assertThat(pairs).extracting(StalledPair::from).containsExactly(PAYERS.get(0));
    boolean isDropped = cluster.ask(first, at -> at.cluster().dropMessage(pairs.get(0)));
    assertThat(isDropped).isTrue();
  }

  @Test
  void stalledPair_isListed_whileTheNodeHasYetToBorrowTheMap() {
    stallAPair();
    Machine first = cluster.node(1);
    first.kill();
    first.start();
    cluster.pass(2);
    assertThat(first.process().state().routingMap().lastPartition()).isEqualTo(3);

    List<StalledPair> pairs = cluster.ask(first, at -> at.cluster().stalledPairs());

    assertThat(pairs).extracting(StalledPair::from).containsExactly(PAYERS.get(0));
  }

  private void stallAPair() {
    String from = PAYERS.get(0);
    String order = new Order(from, Order.Kind.PAY, Order.REFUSED, 1, PAYERS.get(1)).toString();
    NodeProcess at = cluster.node(2).process();
    cluster.ask(cluster.node(2), node -> at.client(from).propose(from, order)).resultOrThrow();
    cluster.pass(5);
  }

  @Test
  void refusal_namesTheOldMap_whenTheMapIsBorrowed() {
    ClusterChange outcome = cluster.ask(cluster.node(1), at -> at.cluster().data().put("a", "b"));

    assertThat(outcome).isInstanceOf(ClusterChange.Refused.class).asString().contains("map lags");
  }

  /** The node runs no leader work for these partitions, such as the delivery of an outbox. */
  @Test
  void node_handsOver_whenItsOwnMapLacksThePartition() {
    cluster.pass(10);

    assertThat(namedLeadersSeenBy(2)).hasSize(2).doesNotContain("n1");
  }
}
