package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.raftactors.examples.embedding.Invoices.CODECS;
import static org.raftactors.examples.embedding.Invoices.calls;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.StateMachine;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.Invoices.Bill;
import org.raftactors.examples.embedding.Invoices.Charge;
import org.raftactors.examples.embedding.Invoices.Command;
import org.raftactors.examples.embedding.Invoices.Payments;
import org.raftactors.examples.embedding.Invoices.Status;
import org.raftactors.state.DiskSimulation;
import org.raftactors.state.MachineTestKit;
import org.raftactors.state.StateStore;
import org.raftactors.testkit.Operation;
import org.raftactors.testkit.SimulationFailure;

/** Runs the machine and the handler of src-docs/calls.md in all four ways. */
class InvoicesTest {

  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** The time of a simulation begins some weeks earlier, and can leap beyond this date. */
  private static final Instant DUE = Instant.parse("2024-01-01T00:00:00Z");

  @Test
  void invoice_isInDoubt_afterADayWithoutAnAnswer() {
    // #kit
    Payments down =
        (reference, cents) -> {
          throw new IOException("no answer");
        };
    var kit = MachineTestKit.of(CODECS, new Invoices()).with(calls(down));
    kit.run(new Bill("ann/2027-01", 999, kit.now()));
    assertEquals(List.of(new Charge("ann/2027-01", 999)), kit.pendingCalls());

    kit.advance(Duration.ofDays(1));
    assertEquals(Status.IN_DOUBT, kit.query("ann/2027-01"));
    // #kit
  }

  @Test
  void invoice_isNotChargedAgain_ifItsBillIsRepeatedAfterAnOldRestore() {
    var provider = new LosesItsFirstAnswer();
    Instant later = DUE.plus(Duration.ofDays(1));
    var restored = MachineTestKit.of(CODECS, new Invoices(), later).with(calls(provider));
    restored.run(new Bill("ann/2027-01", 999, DUE));

    assertThat(provider.attempts).hasValue(0);
    assertEquals(Status.IN_DOUBT, restored.query("ann/2027-01"));
  }

  @Test
  @Tag("long")
  void simulation_passes_ifTheProviderKnowsTheReference() {
    // #simulation
    Map<String, Long> charged = new HashMap<>();
    DiskSimulation.recording(
            CODECS,
            new Invoices(),
            (random, number) -> Operation.command(new Bill("c" + random.nextInt(50), 999, DUE)),
            () -> {
              charged.clear();
              return calls(
                  (reference, cents) -> {
                    charged.putIfAbsent(reference, cents); // With merge, the simulation fails.
                    return true;
                  });
            })
        .atRest((invoices, commands) -> checkCharges(charged, invoices, commands))
        .seeds(1, 3)
        .run();
    // #simulation
  }

  @Test
  void simulation_fails_ifTheProviderChargesEachAttempt() {
    Map<String, Long> charged = new HashMap<>();
    var simulation =
        DiskSimulation.recording(
                CODECS,
                new Invoices(),
                (random, number) -> Operation.command(new Bill("c" + random.nextInt(50), 999, DUE)),
                () -> {
                  charged.clear();
                  return calls(
                      (reference, cents) -> charged.merge(reference, cents, Long::sum) > 0);
                })
            .atRest((invoices, commands) -> checkCharges(charged, invoices, commands))
            .seed(1);

    assertThatThrownBy(simulation::run)
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("violates atRest")
        .hasMessageContaining("1998")
        .satisfies(failure -> assertThat(failure.getMessage()).containsOnlyOnce("Bill["));
  }

  /** An invoice in doubt may be charged or not, but nothing is charged twice. */
  private static void checkCharges(
      Map<String, Long> charged,
      StateMachine<Command, String, Status> invoices,
      List<Command> all) {
    Map<String, Status> statuses =
        all.stream()
            .map(Command::key)
            .distinct()
            .collect(Collectors.toMap(Function.identity(), invoices::query));
    charged.forEach((reference, cents) -> assertEquals(999, cents, reference));
    assertThat(statuses.keySet()).containsAll(charged.keySet());
    statuses.forEach(
        (key, status) -> {
          if (status != Status.IN_DOUBT) {
            assertEquals(Status.PAID, status, key);
            assertThat(charged).containsKey(key);
          }
        });
  }

  private static RaftApplication<Command, String, Status> application(
      ActorSystem<?> system, Payments provider) {
    // #start
    var factory = StateStore.get(system).recording(new Invoices(), calls(provider));
    var application = RaftApplication.of(CODECS, factory);
    // #start
    return application;
  }

  @Test
  @Tag("long")
  void invoice_isPaid_inAGroup(@TempDir Path data) {
    var settings = Map.of("raft-actors.persistence.rocksdb.store.directory", data.toString());
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "invoices", ConfigFactory.load(ConfigFactory.parseMap(settings)));
    try {
      var provider = new LosesItsFirstAnswer();
      var group = RaftGroup.of(system, "invoices", 3, application(system, provider));
      for (int number = 1; number <= 3; number++) {
        system.systemActorOf(group.replica(number), "replica-" + number, Props.empty());
      }
      billAndAwaitPayment(group.client(), provider);
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void invoice_isPaid_onNodes() {
    var provider = new LosesItsFirstAnswer();
    try (var cluster =
        TestCluster.builderPerSystem(system -> application(system, provider)).start()) {
      billAndAwaitPayment(cluster.remote().client(CODECS), provider);
    }
  }

  private static void billAndAwaitPayment(
      RaftClient<Command, String, Status> client, LosesItsFirstAnswer provider) {
    var bill =
        client.proposeOnce(new Bill("ann/2027-01", 999, Instant.now()), RequestId.of("1", "bill"));
    assertEquals(Status.OPEN, bill.toCompletableFuture().join().resultOrThrow());
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(
            () -> client.read("ann/2027-01", ReadLevel.LINEARIZABLE).toCompletableFuture().join(),
            read -> read.resultOrThrow() == Status.PAID);
    assertThat(provider.attempts).hasValueGreaterThan(1);
    assertEquals(Map.of("ann/2027-01", 999L), provider.charged);
  }

  private static final class LosesItsFirstAnswer implements Payments {
    final Map<String, Long> charged = new ConcurrentHashMap<>();
    final AtomicInteger attempts = new AtomicInteger();

    @Override
    public boolean charge(String idempotencyKey, long cents) throws IOException {
      charged.putIfAbsent(idempotencyKey, cents);
      if (attempts.incrementAndGet() == 1) {
        throw new IOException("the answer is lost");
      }
      return true;
    }
  }
}
