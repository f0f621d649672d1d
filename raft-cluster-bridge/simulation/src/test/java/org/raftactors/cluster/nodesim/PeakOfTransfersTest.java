package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ApplyContext;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.levels.LowLevel;
import org.raftactors.cluster.nodesim.machine.Costs;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.state.Paths;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/**
 * Callers keep 768 transfers in flight, whose commands take time. The cluster is at the base level,
 * where every message is a letter.
 */
@Tag("long")
class PeakOfTransfersTest {

  private static final int IN_FLIGHT = 768;
  private static final Duration SECOND = Duration.ofSeconds(1);

  /** A command is a key, a verb, a number and an argument. */
  private record Accounts(Optional<Bank> bank, Optional<Costs> costs)
      implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      Bank books = bank.orElseThrow();
      String[] words = command.split(" ", 4);
      String key = words[0];
      costs.orElseThrow().set(books.costOf(key, words[1]), Duration.ZERO);
      costs.orElseThrow().runCommand();
      long now = books.world.now();
      switch (words[1]) {
        case "pay" -> state.of(key).send(words[3] + " credit " + words[2] + " " + now);
        case "remind" ->
            state
                .of(key)
                .schedule(
                    words[2],
                    context.timestamp().plus(SECOND),
                    key + " due " + words[2] + " " + (now + SECOND.toNanos()));
        default -> {
          books.arrived.add(words[2]);
          books.delays.merge(words[1], now - Long.parseLong(words[3]), Math::max);
        }
      }
      return "";
    }

    @Override
    public String query(String key, DiskState state) {
      return "";
    }
  }

  private static final class Bank implements AutoCloseable {
    final SteeredCluster nodes;
    final World world;
    final Map<Machine, RaftClient<String, String, String>> clients = new HashMap<>();

    /** The numbers of the committed commands, and of those whose credit or due command has run. */
    final Set<String> promised = new HashSet<>();

    final Set<String> arrived = new HashSet<>();

    /** The longest delay of each verb. */
    final Map<String, Long> delays = new HashMap<>();

    final Set<Object> failures = new HashSet<>();
    Duration ofDebit = Duration.ofMillis(1);
    Function<String, Duration> ofCredit = key -> ofDebit;

    /** The commands that count for the failures and for the longest answer. */
    Predicate<String> isJudged = command -> true;

    long longestAnswer;
    long numbers;

    Bank(int partitions) {
      Map<String, Object> settings = new HashMap<>(Costs.SETTINGS);
      settings.put(StateDisk.SETTING, true);
      settings.put("raft-actors.node.partitions", partitions);
      settings.put(
          Paths.PERCENT, partitions == 1 ? 0 : 100); // One partition would have no letters.
      nodes = new SteeredCluster(3, settings, false);
      world = nodes.world;
      nodes.site.machines().forEach(this::install);
      LowLevel.found(nodes.site);
      nodes.start();
      assertThat(nodes.node(1).process().state().map().level()).isEqualTo(FormatLevel.BASE);
    }

    private void install(Machine machine) {
      machine.install(
          process -> {
            var accounts = new Accounts(Optional.of(this), Optional.of(machine.costs()));
            var application =
                RaftApplication.of(
                    Ledger.CODECS.withKeys(command -> command.split(" ", 2)[0], key -> key),
                    StateStore.get(process.system()).recording(accounts));
            var started = process.node().start(application);
            clients.put(machine, process.node().client(application));
            return started;
          });
    }

    Duration costOf(String key, String verb) {
      return verb.equals("credit") ? ofCredit.apply(key) : ofDebit;
    }

    boolean isInFirstPartition(String key) {
      var state = nodes.node(1).process().state();
      return state.map().partitions().at(state.keys().position(key)).id().value() == 1;
    }

    List<String> keys(String prefix, boolean ofFirstPartition) {
      return CallingCluster.keys(prefix, 300).stream()
          .filter(key -> isInFirstPartition(key) == ofFirstPartition)
          .toList();
    }

    /** Keeps commands in flight at all nodes for some time. Each caller obeys its rejections. */
    void load(int callers, Duration time, Duration pause, LongFunction<String> command) {
      long end = world.now() + time.toNanos();
      for (int i = 0; i < callers; i++) {
        call(nodes.node(1 + i % 3), end, pause, command);
      }
    }

    private void call(Machine at, long end, Duration pause, LongFunction<String> command) {
      long began = world.now();
      if (began >= end) {
        return;
      }
      long number = numbers++;
      var id = RequestId.of("id " + number, "");
      var unused =
          nodes
              .send(at, node -> clients.get(at).proposeOnce(command.apply(number), id))
              .thenAccept(
                  result -> {
                    boolean counts = isJudged.test(command.apply(number));
                    longestAnswer = Math.max(longestAnswer, counts ? world.now() - began : 0);
                    if (result instanceof ProposalResult.Committed) {
                      promised.add(Long.toString(number));
                    } else if (counts) {
                      failures.add(result instanceof Rejection no ? no.cause() : result);
                    }
                    Duration wait = result instanceof Rejection no ? no.retryAfter() : pause;
                    world.after(wait, () -> call(at, end, pause, command));
                  });
    }

    void assertAllArriveWithin(Duration limit) {
      assertThat(delays).containsOnlyKeys("credit", "due");
      delays.forEach(
          (verb, nanos) -> assertThat(Duration.ofNanos(nanos)).as(verb).isLessThan(limit));
      assertThat(arrived).isEqualTo(promised);
    }

    @Override
    public void close() {
      nodes.close();
    }
  }

  private static String transfer(long number) {
    return "payer%s pay %s payee%s".formatted(number % 1_000, number, number * 7 % 997);
  }

  private static LongFunction<String> transfers(List<String> payers, List<String> payees) {
    return it ->
        "%s pay %s %s"
            .formatted(
                payers.get((int) it % payers.size()), it, payees.get((int) it % payees.size()));
  }

  private static String reminder(long number) {
    return "timer%s remind %s".formatted(number % 1_000, number);
  }

  @ParameterizedTest
  @CsvSource({"1, 6", "3, 12", "8, 6"})
  void promisedWork_staysWithinASecond_duringAndAfterAPeak(
      int partitions, int millisOfFirstPartition) {
    try (Bank bank = new Bank(partitions)) {
      bank.ofDebit = Duration.ofMillis(2);
      bank.ofCredit =
          key -> Duration.ofMillis(bank.isInFirstPartition(key) ? millisOfFirstPartition : 2);
      Duration peak = Duration.ofSeconds(8);
      bank.load(9, peak, Duration.ofMillis(200), PeakOfTransfersTest::reminder);
      bank.nodes.pass(1);
      bank.load(IN_FLIGHT, peak, Duration.ZERO, PeakOfTransfersTest::transfer);
      bank.nodes.pass(9);
      int duringThePeak = bank.promised.size();
      bank.nodes.pass(7);

      bank.assertAllArriveWithin(SECOND);
      assertThat(bank.failures).isSubsetOf(RejectCause.OVERLOADED);
      // The first partition needs this time for its share of a transfer.
      double millis = (2.0 + millisOfFirstPartition) / partitions;
      assertThat(duringThePeak * millis).as("useful work").isGreaterThan(0.6 * 9_000);

      bank.failures.clear();
      bank.delays.clear();
      bank.longestAnswer = 0;
      bank.load(2, Duration.ofMinutes(1), SECOND, PeakOfTransfersTest::transfer);
      bank.load(1, Duration.ofMinutes(1), SECOND, PeakOfTransfersTest::reminder);
      bank.nodes.pass(62);
      bank.assertAllArriveWithin(Duration.ofMillis(200));
      assertThat(bank.failures).isEmpty();
      assertThat(Duration.ofNanos(bank.longestAnswer)).isLessThan(Duration.ofMillis(200));
    }
  }

  @Test
  void callers_goOn_whileATargetTakesNothing() {
    try (Bank bank = new Bank(3)) {
      bank.ofCredit = key -> bank.isInFirstPartition(key) ? Duration.ofSeconds(8) : bank.ofDebit;
      List<String> others = bank.keys("k", false);
      bank.load(
          16,
          Duration.ofSeconds(7),
          Duration.ofMillis(30),
          it -> "%s pay %s payee%s".formatted(others.get((int) it % others.size()), it, it % 997));
      bank.nodes.pass(7);

      assertThat(bank.failures).isEmpty();
      assertThat(bank.promised).hasSizeGreaterThan(2_000);
      assertThat(bank.arrived).hasSizeGreaterThan(bank.promised.size() / 2);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {25, 100, 500})
  void keysThatSendElsewhere_goOn_whileATargetIsSlow(int millis) {
    try (Bank bank = new Bank(3)) {
      bank.ofCredit = key -> key.startsWith("slow") ? Duration.ofMillis(millis) : bank.ofDebit;
      List<String> others = bank.keys("k", false);
      Duration time = Duration.ofSeconds(18);
      bank.load(96, time, Duration.ofMillis(30), transfers(others, bank.keys("slow", true)));
      bank.nodes.pass(3);
      // A target whose first delivery takes a second counts as down, and limits nobody meanwhile.
      int whileDown = millis < 500 ? 0 : bank.promised.size() - bank.arrived.size();
      bank.nodes.pass(9);

      bank.isJudged = command -> !command.contains("slow");
      bank.failures.clear();
      bank.longestAnswer = 0;
      bank.load(6, Duration.ofSeconds(5), Duration.ofMillis(100), transfers(others, others));
      bank.nodes.pass(6);

      assertThat(Duration.ofNanos(bank.longestAnswer)).isLessThan(Duration.ofMillis(200));
      assertThat(bank.failures).isEmpty();
      assertThat(bank.promised.size() - bank.arrived.size())
          .as("the backlog")
          .isLessThan(whileDown + 50);
    }
  }
}
