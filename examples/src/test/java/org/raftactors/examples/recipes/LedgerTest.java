package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.StateMachine;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.recipes.Ledger.Order;
import org.raftactors.fixtures.Retry;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskSimulation;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;
import org.raftactors.testkit.Feature;
import org.raftactors.testkit.LoadGenerator;
import org.raftactors.testkit.Operation;
import org.raftactors.testkit.SimulationFailure;
import org.raftactors.testkit.StateMachineSimulation;

class LedgerTest {

  static final Codecs<Order, String, Long> CODECS =
      Codecs.of(Order.class, String.class, Long.class).withKeys(Order::account, account -> account);

  static RaftApplication<Order, String, Long> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Ledger()));
  }

  private static final List<String> ACCOUNTS = List.of("a", "b", "c", "d", "e");

  /** One deposit opens each account but the last, and all later commands are transfers. */
  private static final LoadGenerator<Order, String> LOAD =
      (random, number) -> {
        String from = ACCOUNTS.get(random.nextInt(5));
        String to = ACCOUNTS.get(random.nextInt(5));
        if (number < 4) {
          return new Operation.Command<>(new Order(ACCOUNTS.get(number), 100, Optional.empty()));
        }
        return random.nextInt(5) == 0
            ? new Operation.Query<>(from)
            : new Operation.Command<>(new Order(from, 1 + random.nextInt(30), Optional.of(to)));
      };

  private static StateMachineSimulation<Order, String, Long, StateMachine<Order, String, Long>>
      simulation(DiskMachine<Order, String, Long> machine) {
    return DiskSimulation.recording(CODECS, machine, LOAD)
        .splitsAndMerges()
        .atRest(
            (ledger, orders) ->
                assertThat(ACCOUNTS.stream().mapToLong(ledger::query).sum())
                    .isEqualTo(
                        orders.stream()
                            .filter(o -> o.to().isEmpty())
                            .mapToLong(Order::cents)
                            .sum()));
  }

  @Test
  void money_staysExact_despiteAllFaults() {
    assertThat(simulation(new Ledger()).seeds(1, 2).run().committed()).isPositive();
  }

  @Test
  @Tag("long")
  void money_staysExact_withAllChecksAndFeatures() {
    var report =
        simulation(new Ledger())
            .using(Feature.values())
            .deterministicApply()
            .snapshotRoundTrip()
            .seeds(100, Integer.getInteger("ledger.seeds", 10))
            .run();

    assertThat(report.committed()).isPositive();
  }

  @Test
  @Tag("long")
  void simulation_findsALedgerThatForgetsToRefund() {
    var forgetful =
        new DiskMachine<Order, String, Long>() {
          @Override
          public Long apply(ApplyContext context, Order order, DiskState state) {
            return order.account().equals("e") ? -1 : new Ledger().apply(context, order, state);
          }

          @Override
          public Long query(String account, DiskState state) {
            return new Ledger().query(account, state);
          }
        };

    assertThatThrownBy(() -> simulation(forgetful).faults().seed(1).run())
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("atRest");
  }

  @Test
  void ledger_hasAtMostThirtyLines() throws IOException {
    List<String> lines =
        Files.readAllLines(Path.of("src/main/java/org/raftactors/examples/recipes/Ledger.java"));

    assertThat(lines.lastIndexOf("// #ledger") - lines.indexOf("// #ledger") - 1).isBetween(1, 30);
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void transfers_areCreditedOrRefunded_acrossARestartOfAllNodes() {
    try (TestCluster cluster =
        TestCluster.builderPerSystem(LedgerTest::application)
            .settings(Faults.PATIENT_CLIENTS)
            .start()) {
      var client = cluster.remote().client(CODECS);
      for (String account : List.of("alice", "bob")) {
        var deposit = new Order(account, 100, Optional.empty());
        Retry.commit(id -> client.proposeOnce(deposit, RequestId.forCommand(id)));
      }
      var id = RequestId.of("pay-17", "30 to bob");
      var sent = client.proposeOnce(new Order("alice", 30, Optional.of("bob")), id);
      assertThat(cluster.await(sent).resultOrThrow()).isEqualTo(70);
      IntStream.range(0, 20)
          .mapToObj(
              i ->
                  client.proposeOnce(
                      new Order("bob", 1, Optional.of(i < 5 ? "alice" : "x" + i)),
                      RequestId.forCommand("transfer-" + i)))
          .toList()
          .forEach(transfer -> cluster.await(transfer).resultOrThrow());

      cluster.nodes().forEach(cluster::kill);
      cluster.nodes().forEach(cluster::start);

      await()
          .atMost(Duration.ofSeconds(60))
          .ignoreExceptions()
          .untilAsserted(
              () ->
                  assertThat(List.of("alice", "bob"))
                      .map(
                          key ->
                              cluster
                                  .await(client.read(key, ReadLevel.LINEARIZABLE))
                                  .resultOrThrow())
                      .containsExactly(75L, 125L));
    }
  }
}
