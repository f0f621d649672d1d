package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.recipes.Reservations.Capture;
import org.raftactors.examples.recipes.Reservations.Command;
import org.raftactors.examples.recipes.Reservations.Deposit;
import org.raftactors.examples.recipes.Reservations.Expire;
import org.raftactors.examples.recipes.Reservations.Reserve;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskSimulation;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;
import org.raftactors.testkit.Feature;
import org.raftactors.testkit.LoadGenerator;
import org.raftactors.testkit.Operation;

@Tag("release")
@Tag("nodes")
class ReservationsTest {

  static final Codecs<Command, String, Long> CODECS =
      Codecs.of(Command.class, String.class, Long.class)
          .withKeys(Command::account, account -> account);

  static RaftApplication<Command, String, Long> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Reservations()));
  }

  private static final List<String> ACCOUNTS =
      IntStream.range(0, 8).mapToObj(i -> "a" + i).toList();

  private static final LoadGenerator<Command, String> LOAD =
      (random, number) -> {
        String account = ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
        int seconds = random.nextInt(4) == 0 ? 86_400 : random.nextInt(5);
        return new Operation.Command<>(
            number % 3 == 0
                ? new Deposit(account, 100)
                : new Reserve(account, "r" + number, 7, seconds));
      };

  /** Fails at an expiry that is early or comes twice, and adds a command that recurs for ever. */
  private static final class Strict implements DiskMachine<Command, String, Long> {
    @Override
    public Long apply(ApplyContext context, Command command, DiskState state) {
      Long result = new Reservations().apply(context, command, state);
      if (command instanceof Expire) {
        assertThat(result).as("the result of %s", command).isNotNegative();
      } else if (command.account().equals("a0")) {
        Instant soon = context.timestamp().plusMillis(400);
        state.of("a0").schedule("again", soon, new Deposit("a0", 0));
      }
      return result;
    }

    @Override
    public Long query(String account, DiskState state) {
      return new Reservations().query(account, state);
    }
  }

  @Test
  void reservations_expireOnceAndNeverEarly_despiteAllFaults() {
    var report =
        DiskSimulation.recording(CODECS, new Strict(), LOAD)
            .using(Feature.values())
            .splitsAndMerges()
            .snapshotRoundTrip()
            .deterministicApply()
            .atRest(
                (accounts, commands) ->
                    assertThat(ACCOUNTS.stream().mapToLong(accounts::query).sum())
                        .isEqualTo(
                            100 * commands.stream().filter(Deposit.class::isInstance).count()))
            .seeds(1, Integer.getInteger("reservations.seeds", 2))
            .run();

    assertThat(report.committed()).isPositive();
  }

  @Test
  void reservations_expire_unlessTheyAreCaptured() {
    try (TestCluster cluster =
        TestCluster.builderPerSystem(ReservationsTest::application).nodes(1).start()) {
      var client = cluster.remote().client(CODECS);
      for (String account : ACCOUNTS) {
        for (Command command :
            List.of(
                new Deposit(account, 100),
                new Reserve(account, "at once", 1, 0),
                new Reserve(account, "open", 10, 86_400),
                new Reserve(account, "captured", 20, 86_400),
                new Capture(account, "captured"))) {
          assertThat(cluster.await(client.propose(command)).resultOrThrow()).isPositive();
        }
      }
      var first = cluster.nodes().get(0);

      await()
          .atMost(Duration.ofSeconds(60))
          .ignoreExceptions()
          .untilAsserted(
              () ->
                  assertThat(ACCOUNTS)
                      .map(key -> cluster.await(client.read(key, ReadLevel.LINEARIZABLE)))
                      .allMatch(balance -> balance.resultOrThrow() == 70));
      var page = cluster.await(cluster.node(first).cluster().rows("a0", Optional.empty(), ""));
      assertThat(page.resultOrThrow())
          .filteredOn(item -> item.from().equals("scheduled"))
          .map(item -> item.to())
          .containsExactly("open");
    }
  }
}
