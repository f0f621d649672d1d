package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.Rejection;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.commands.calls.attempts.KindStatus;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Cause;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/**
 * Attempts of calls on real nodes, beside the features that were built without them. A command is a
 * key and a verb, and each key counts the outcomes that it gets.
 */
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
@Tag("long")
class AttemptScenariosTest {

  private static final RequestId ID = RequestId.forCommand("batch");

  private final Map<String, Object> settings = new HashMap<>(Map.of(StateDisk.SETTING, true));
  private final Map<Machine, RaftClient<String, String, String>> clients = new HashMap<>();
  private final List<String> evaluated = new ArrayList<>();
  private final List<String> tried = new ArrayList<>();
  private Function<String, CompletionStage<String>> provider = AttemptScenariosTest::pay;
  private boolean refusesOutcomes;
  private SteeredCluster cluster;

  /** The optional keeps the store from warning of each field of the test. */
  private record Invoices(Optional<AttemptScenariosTest> test)
      implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String[] words = command.split(" ", 2);
      Rows rows = state.of(words[0]);
      test.orElseThrow().evaluated.add(command);
      if (words[1].equals("cancel")) {
        rows.cancel(rows.get("call", String.class).orElseThrow());
        rows.send(words[0] + " note cancelled");
      } else if (!words[1].equals("paid") && !words[1].startsWith("note ")) {
        rows.put("call", String.class, rows.call(words[0]));
      }
      if (words[1].equals("throw")
          || (words[1].equals("paid") && test.orElseThrow().refusesOutcomes)) {
        throw new IllegalStateException("a bug");
      } else if (words[1].equals("paid")) {
        rows.put("paid", Long.class, Long.parseLong(query(words[0], state)) + 1);
      }
      return "done";
    }

    @Override
    public String query(String key, DiskState state) {
      return state.of(key).get("paid", Long.class).orElse(0L).toString();
    }
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void commandThatIsUndone_callsNobody() {
    start(1);

    var alone = ask(at -> at.propose("a throw"));
    var together = ask(at -> at.proposeAll("b", List.of("b charge", "b throw"), ID));
    assertThat(List.of(alone, together)).allMatch(Rejection.class::isInstance);
    charge("c");
    cluster.pass(10);

    assertThat(tried).containsExactly("c");
    assertThat(paid("c")).isEqualTo(1);
  }

  @Test
  void cancellationThatIsUndone_leavesItsCallPending() {
    start(1);
    provider = AttemptScenariosTest::refuse;
    charge("a");

    var undone = ask(at -> at.proposeAll("a", List.of("a cancel", "a throw"), ID));
    assertThat(undone).isInstanceOf(Rejection.class);
    assertThat(evaluated).contains("a cancel");
    provider = AttemptScenariosTest::pay;
    cluster.pass(5);

    assertThat(paid("a")).isEqualTo(1);
  }

  /** The leader evaluates some cancellations while the outcome before them is not yet applied. */
  @Test
  void outcomeThatRacesWithACancellation_voidsNoEntry() {
    start(3);
    lead("a", 1);
    List<String> keys = keysBeside("a", 16);
    for (int i = 0; i < keys.size(); i++) {
      String key = keys.get(i);
      CompletableFuture<String> answer = new CompletableFuture<>();
      provider = any -> answer;
      charge(key);
      cluster.world.runFor(Duration.ofMillis(100));

      Duration lead = Duration.ofNanos(250_000L * Math.abs(i - 4));
      if (i >= 4) {
        answer.complete(key + " paid");
        cluster.world.runFor(lead);
      }
      var cancelled = cluster.send(cluster.node(1), at -> client().propose(key + " cancel"));
      cluster.world.runFor(lead);
      answer.complete(key + " paid");
      cluster.answer(cancelled).resultOrThrow();
    }
    cluster.pass(1);

    assertThat(tried).isEqualTo(keys);
    assertThat(keys).map(this::paid).containsOnly(0, 1);
    keys.forEach(
        key -> assertThat(evaluated).containsOnlyOnce(key + " cancel", key + " note cancelled"));
    assertThat(cluster.findings("outcomes-void")).isEmpty();
  }

  @Test
  void commandThatIsEvaluatedButNeverCommitted_callsNobody() {
    start(3);
    lead("a", 1);
    String other = keysBeside("a", 1).get(0);
    charge(other); // The partition is now awake.
    cluster.world.runFor(Duration.ofMillis(200));
    cluster.site.network().add(Network.Fault.cut(Set.of("n1"), Set.of("n2", "n3")));
    cluster.site.network().add(Network.Fault.cut(Set.of("n2", "n3"), Set.of("n1")));
    var unused = cluster.send(cluster.node(1), at -> client().propose("a charge"));
    cluster.pass(10);
    assertThat(evaluated).contains("a charge");
    cluster.node(1).kill();
    cluster.site.network().heal();
    cluster.start();

    assertThat(paid("a")).isZero();
    assertThat(tried).doesNotContain("a");
  }

  @Test
  void deploymentThatRefusesOutcomes_chargesOnceASecond_untilItIsMended() {
    start(1);
    List<String> keys = keysBeside("a", 300);
    refusesOutcomes = true;
    chargeAll(keys);
    cluster.pass(20);
    assertThat(tried).hasSizeBetween(257, 256 + 20);
    assertThat(causes()).containsExactly(Cause.OUTCOMES_WAIT);

    refusesOutcomes = false;
    cluster.pass(90);
    assertThat(tried).containsExactlyInAnyOrderElementsOf(keys);
    assertThat(causes()).isEmpty();
  }

  @Test
  void stalledKey_getsNoFurtherAttempt_untilItsOutcomeHasArrived() {
    start(1);
    provider = key -> tried.size() == 1 ? refuse(key) : pay(key);
    refusesOutcomes = true;
    ask(at -> at.proposeAll("a", List.of("a charge", "a charge"), ID)).resultOrThrow();
    cluster.pass(20);
    assertThat(tried).hasSize(2);
    assertThat(causes()).containsExactly(Cause.KEY_HELD_BACK);

    refusesOutcomes = false;
    cluster.pass(60);
    assertThat(paid("a")).isEqualTo(2);
  }

  @Test
  void runningAttempts_surviveASplitAMergeAndAHandOver() {
    start(3);
    List<String> keys = keysBeside("a", 12);
    PartitionId first = partitionOf("a");
    var partitions = cluster.node(1).process().node().cluster().partitions();

    whileRunning(keys, () -> finish(ask(at -> partitions.split(first))));
    List<PartitionId> halves = keys.stream().map(this::partitionOf).distinct().sorted().toList();
    assertThat(halves).hasSize(2);
    whileRunning(keys, () -> finish(ask(at -> partitions.merge(halves.get(0), halves.get(1)))));
    lead("a", 1);
    whileRunning(keys, () -> lead("a", 2));

    assertThat(keys).allMatch(key -> paid(key) == 3);
  }

  /** Only the first attempts succeed, so each outcome has to find its key's new leader. */
  private void whileRunning(List<String> keys, Runnable change) {
    CompletableFuture<Boolean> answered = new CompletableFuture<>();
    tried.clear();
    provider = key -> answered.thenApply(any -> key + " paid");
    chargeAll(keys);
    cluster.pass(1);
    assertThat(tried).hasSameSizeAs(keys);
    provider = AttemptScenariosTest::refuse;
    change.run();
    answered.complete(true);
    cluster.pass(3);
    assertThat(causes()).isEmpty();
  }

  @Test
  void attemptOfThreeSeconds_isNotRepeatedBesideItself_whenItsLeaderHandsOverOrStops() {
    start(3);
    for (Runnable handOver : List.<Runnable>of(() -> lead("a", 2), () -> cluster.node(3).stop())) {
      lead("a", 3);
      CompletableFuture<String> answer = new CompletableFuture<>();
      provider = key -> answer;
      tried.clear();
      charge("a");
      cluster.world.runFor(Duration.ofMillis(100));

      handOver.run();
      cluster.world.runFor(Duration.ofMillis(2_800));
      answer.complete("a paid");
      cluster.pass(10);

      assertThat(tried).containsExactly("a");
    }
    assertThat(paid("a")).isEqualTo(2);
  }

  @Test
  void retries_letThePartitionSleepAndTheOutcomeWakesIt() {
    start(3);
    provider = AttemptScenariosTest::refuse;
    charge("a");
    cluster.pass(70);
    tried.clear();
    for (int i = 0; i < 15; i++) {
      cluster.pass(1);
      var sample = Monitor.get(cluster.node(1).process().system()).replica(partitionOf("a"));
      assertThat(sample.orElseThrow().status().asleep()).isTrue();
    }
    assertThat(tried).isNotEmpty();

    provider = AttemptScenariosTest::pay;
    cluster.pass(6);
    assertThat(causes()).isEmpty();
    assertThat(paid("a")).isEqualTo(1);
  }

  @Test
  void sleepingLeaderThatIsCutOff_leavesItsCallsToItsSuccessor() {
    start(3);
    lead("a", 3);
    provider = AttemptScenariosTest::refuse;
    charge("a");
    cluster.pass(10);
    cluster.site.network().add(Network.Fault.cut(Set.of("n3"), Set.of("n1", "n2")));
    cluster.site.network().add(Network.Fault.cut(Set.of("n1", "n2"), Set.of("n3")));
    cluster.pass(15);

    tried.clear();
    provider = AttemptScenariosTest::pay;
    cluster.pass(70);

    assertThat(tried).containsExactly("a");
    assertThat(paid("a")).isEqualTo(1);
  }

  @Test
  void partitionsWithDeferredStartsAndWithoutMarks_call_withoutARequest() {
    settings.put("raft-actors.node.eager-partitions", 1);
    start(1);
    provider = AttemptScenariosTest::refuse;
    List<String> keys = IntStream.range(0, 12).mapToObj(i -> "k" + i).toList();
    assertThat(keys.stream().map(this::partitionOf).distinct()).hasSize(3);
    chargeAll(keys);
    cluster.pass(1);
    cluster.node(1).kill();
    provider = AttemptScenariosTest::pay;
    tried.clear();

    cluster.start();

    assertThat(tried).containsExactlyInAnyOrderElementsOf(keys);
  }

  @Test
  void replicaThatGetsCallsOnlyInASnapshot_attemptsThem_whenItLeads() {
    for (String bytes : List.of("log-kept-bytes", "log-kept-for-followers-bytes")) {
      settings.put("raft-actors.partition." + bytes, "1 KiB");
    }
    settings.put("raft-actors.partition.log-kept-entries", 1);
    settings.put("raft-actors.partition.snapshots-kept", 1);
    start(3);
    lead("a", 1);
    cluster.site.network().add(Network.Fault.cut(Set.of("n3"), Set.of("n1", "n2")));
    cluster.site.network().add(Network.Fault.cut(Set.of("n1", "n2"), Set.of("n3")));
    provider = AttemptScenariosTest::refuse;
    List<String> keys = keysBeside("a", 4);
    chargeAll(keys);
    for (int i = 0; i < 8; i++) {
      ask(at -> at.propose("a note " + "x".repeat(200_000))).resultOrThrow();
    }
    cluster.ask(cluster.node(1), at -> at.takeSnapshot(partitionOf("a"), Duration.ofMinutes(1)));
    cluster.pass(3); // After a shorter cut, the link may still deliver the entries.
    cluster.site.network().heal();
    cluster.pass(10);
    var monitor = Monitor.get(cluster.node(3).process().system());
    assertThat(monitor.total(Counter.SNAPSHOTS_RECEIVED)).isPositive();

    lead("a", 3);
    provider = AttemptScenariosTest::pay;
    cluster.pass(5);

    assertThat(keys).map(this::paid).containsOnly(1);
    assertThat(Attempts.get(cluster.node(3).process().system()).status())
        .map(KindStatus::succeeded)
        .containsExactly(4L);
  }

  @Test
  void longWait_isNoProblemAndEndsWithTheOutcome() {
    start(3);
    List<String> before = cluster.explain().findings().stream().map(Finding::code).toList();
    long warnings = cluster.warnings("");
    var waiting =
        cluster.send(
            cluster.node(1), at -> client().readWhen("a", "1"::equals, Duration.ofHours(1)));
    cluster.pass(70);
    assertThat(waiting).isNotDone();
    assertThat(cluster.explain().findings()).map(Finding::code).isSubsetOf(before);
    assertThat(cluster.warnings("")).isEqualTo(warnings);

    charge("a");
    cluster.pass(1);

    assertThat(waiting).isCompletedWithValueMatching(it -> it.resultOrThrow().equals("1"));
  }

  @Test
  void restart_repeatsNoCallThatHasEnded() {
    start(1);
    chargeAll(keysBeside("a", 20));
    cluster.pass(1);
    cluster.node(1).kill();
    cluster.start();

    assertThat(tried).hasSize(20);
  }

  @Test
  void stoppingNode_sendsTheOutcomeOfItsRunningAttempt() {
    start(3);
    lead("a", 3);
    CompletableFuture<String> answer = new CompletableFuture<>();
    provider = key -> answer;
    charge("a");
    cluster.pass(1);

    cluster.node(3).stop();
    cluster.world.runFor(Duration.ofMillis(1_500));
    answer.complete("a paid");
    provider = AttemptScenariosTest::refuse;
    cluster.pass(10);

    assertThat(tried).containsExactly("a");
    assertThat(paid("a")).isEqualTo(1);
  }

  @Test
  void setting_stopsAttempts() {
    settings.put("raft-actors.background-work.calls", false);
    start(1);
    charge("a");
    cluster.pass(10);
    assertThat(tried).isEmpty();
    assertThat(causes()).containsExactly(Cause.SWITCHED_OFF);
  }

  private static CompletionStage<String> pay(String key) {
    return CompletableFuture.completedStage(key + " paid");
  }

  private static CompletionStage<String> refuse(String key) {
    return CompletableFuture.failedStage(new IOException(key));
  }

  private void start(int nodes) {
    if (cluster != null) {
      cluster.close();
    }
    cluster = new SteeredCluster(nodes, settings, false);
    cluster.site.machines().forEach(this::install);
    cluster.start();
  }

  private void install(Machine machine) {
    Calls<String> calls =
        Calls.of(String.class)
            .onAsync(
                "charge",
                String.class,
                (call, key) -> {
                  tried.add(key);
                  return provider.apply(key);
                });
    machine.install(
        process -> {
          var application =
              RaftApplication.of(
                  Ledger.CODECS.withKeys(command -> command.split(" ", 2)[0], key -> key),
                  StateStore.get(process.system())
                      .recording(new Invoices(Optional.of(this)), calls));
          var started = process.node().start(application);
          clients.put(machine, process.node().client(application));
          return started;
        });
  }

  private RaftClient<String, String, String> client() {
    return Objects.requireNonNull(clients.get(cluster.node(1)));
  }

  private <T> T ask(Function<RaftClient<String, String, String>, CompletionStage<T>> request) {
    return cluster.ask(cluster.node(1), at -> request.apply(client()));
  }

  private void charge(String key) {
    chargeAll(List.of(key));
  }

  private void chargeAll(List<String> keys) {
    keys.stream()
        .map(key -> cluster.send(cluster.node(1), at -> client().propose(key + " charge")))
        .toList()
        .forEach(sent -> cluster.answer(sent).resultOrThrow());
  }

  private int paid(String key) {
    return Integer.parseInt(ask(at -> at.read(key, ReadLevel.LINEARIZABLE)).resultOrThrow());
  }

  private PartitionId partitionOf(String key) {
    return cluster.node(1).process().node().partitionFor(key);
  }

  private List<String> keysBeside(String key, int count) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "k" + i)
        .filter(each -> partitionOf(each).equals(partitionOf(key)))
        .limit(count)
        .toList();
  }

  private void lead(String key, int node) {
    cluster.transfer(1, partitionOf(key).value(), "n" + node);
  }

  private void finish(PartitionChange change) {
    var end = cluster.ask(cluster.node(1), at -> at.cluster().partitions().whenDone(change));
    assertThat(end).isInstanceOf(PartitionChange.Done.class);
  }

  private List<Cause> causes() {
    return cluster.site.serving().stream()
        .flatMap(node -> Attempts.get(node.process().system()).status().stream())
        .flatMap(kind -> kind.waiting().stream())
        .map(KindStatus.Waiting::cause)
        .toList();
  }
}
