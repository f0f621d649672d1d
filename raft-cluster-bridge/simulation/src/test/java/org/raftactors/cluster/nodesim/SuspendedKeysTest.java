package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.Rejection;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.faults.ApplicationFault;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.state.DiskState;
import org.raftactors.state.internal.rows.SlowReads;
import org.raftactors.testkit.internal.actors.SlicedTask;

/** The commands "add" of the key "shop" are slow or hang, in virtual time. */
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
@Tag("long")
class SuspendedKeysTest {

  private static final int ENDLESS = 100_000;

  private final Map<String, Object> settings =
      new TreeMap<>(ApplicationFault.THREADS_THAT_MAY_HANG);
  private RecordingNode node;
  private int runs;

  private void start(int nodes, String timeout, Consumer<DiskState> slow) {
    settings.put("raft-actors.recording.command-timeout", timeout);
    node = new RecordingNode(nodes, settings);
    node.code =
        (context, key, verb, state) -> {
          if (verb.equals("pay")) {
            state.of(key).send("shop add");
          } else if (key.equals("shop") && verb.equals("add")) {
            runs++;
            slow.accept(state);
          }
        };
  }

  @AfterEach
  void close() {
    node.close();
  }

  /** Takes some time, and does a step every 100 ms. */
  private void work(int seconds, Runnable step) {
    for (int i = 0; i < 10 * seconds; i++) {
      pause(Duration.ofMillis(100));
      step.run();
    }
  }

  private void pause(Duration time) {
    Objects.requireNonNull(SlicedTask.current())
        .pause(self -> node.cluster.world.after(time, self::goOnLater));
  }

  private static void heedInterrupt() {
    if (Thread.interrupted()) {
      throw new IllegalStateException("interrupted");
    }
  }

  private PartitionId partitionOf(String key) {
    return node.machine.process().node().partitionFor(key);
  }

  private String neighbour() {
    return IntStream.range(0, 100)
        .mapToObj(i -> "k" + i)
        .filter(key -> partitionOf(key).equals(partitionOf("shop")))
        .findFirst()
        .orElseThrow();
  }

  private String outcome(String key, String verb) {
    ProposalResult<String> result = node.propose(key, verb);
    return result instanceof Rejection no ? no.cause().code() : result.resultOrThrow();
  }

  private List<String> suspended() {
    return node.cluster.findings("key-suspended").stream().map(Finding::text).toList();
  }

  private boolean resume(String key, int seconds) {
    return node.cluster.ask(
        node.machine,
        at -> at.cluster().resumeKey(partitionOf(key), key, Duration.ofSeconds(seconds)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "2s"})
  void slowMessage_harmsOnlyItsKeyAndArrivesOnceWithMoreTime(String timeout) {
    start(3, timeout, state -> work(12, SuspendedKeysTest::heedInterrupt));
    assertThat(outcome("shop", "earlier")).isEqualTo("done");
    List<Long> terms = node.cluster.terms();

    node.propose("bank", "pay").resultOrThrow();
    node.cluster.pass(1);

    assertThat(outcome(neighbour(), "add")).isEqualTo("done");
    assertThat(outcome("shop", "later")).isEqualTo("key-suspended");
    assertThat(outcome("shop", "earlier")).isEqualTo("done");
    assertThat(node.countOf("shop")).isZero();
    assertThat(suspended()).singleElement().asString().contains("shop", "java.lang.String");
    assertThat(resume("bank", 0)).isFalse();

    assertThat(resume("shop", 20)).isTrue();
    node.cluster.pass(150);

    assertThat(node.countOf("shop")).isOne();
    assertThat(runs).isEqualTo(2);
    assertThat(outcome("shop", "later")).isEqualTo("done");
    assertThat(suspended()).isEmpty();
    assertThat(node.cluster.findings("messages-stalled")).isEmpty();
    assertThat(node.cluster.terms()).isEqualTo(terms);
  }

  @ParameterizedTest
  @CsvSource({"3, 9900", "1, 9900"})
  void slowCommand_isCommittedByDefault_withinTheStallTimeout(int nodes, int millis) {
    start(nodes, "auto", state -> pause(Duration.ofMillis(millis)));

    assertThat(outcome("shop", "add")).isEqualTo("done");
    assertThat(runs).isOne();
  }

  @Test
  void slowCommand_isAbortedByDefault_atTheOnlyVoter() {
    start(1, "auto", state -> work(12, SuspendedKeysTest::heedInterrupt));

    assertThat(outcome("shop", "add")).isEqualTo("key-suspended");
    assertThat(outcome(neighbour(), "add")).isEqualTo("done");
  }

  @Test
  void endlessLoop_hitsOneLeaderAndItsKeyWaitsForAnOperator() {
    start(3, "auto", state -> pause(Duration.ofSeconds(runs == 1 ? ENDLESS : 0)));
    node.propose("bank", "pay").resultOrThrow();
    node.cluster.pass(15);
    assertThat(outcome(neighbour(), "add")).isEqualTo("done");

    node.cluster.site.machines().forEach(Machine::kill);
    node.cluster.start().pass(130);

    assertThat(runs).isOne();
    assertThat(suspended()).singleElement().asString().contains("until you resume it");
    assertThat(resume("shop", 0)).isTrue();
    node.cluster.pass(65);
    assertThat(node.countOf("shop")).isOne();
  }

  @ParameterizedTest
  @CsvSource({"3, true", "3, false", "1, true"})
  void hangingDirectMessage_suspendsOnlyItsTargetAndArrivesOnce(int nodes, boolean heeds) {
    Runnable step = heeds ? SuspendedKeysTest::heedInterrupt : () -> {};
    start(nodes, "auto", state -> work(runs == 1 ? ENDLESS : 0, step));

    assertThat(outcome(neighbour(), "pay")).isEqualTo("done");
    assertThat(outcome(neighbour(), "add")).isEqualTo("done");
    assertThat(suspended()).singleElement().asString().contains("shop");
    assertThat(runs).isOne();

    assertThat(resume("shop", 0)).isTrue();
    node.cluster.pass(65);
    assertThat(node.countOf("shop")).isOne();
  }

  @Test
  void endlessLoop_isNotPassedToAnotherLeaderByTheBalancing() {
    settings.put("raft-actors.leader-balancing.preferred-zone", "z2");
    settings.put("raft-actors.leader-balancing.stability", "1s");
    settings.put("raft-actors.leader-balancing.cool-down", "3s");
    start(3, "auto", state -> pause(Duration.ofSeconds(ENDLESS)));
    node.cluster.node(2).kill();
    node.cluster.pass(15);

    node.propose("bank", "pay").resultOrThrow();
    node.cluster.node(2).start();
    node.cluster.pass(9);
    assertThat(node.cluster.leaders()).as("the balancing is at work").contains("n2");
    node.cluster.pass(20);

    assertThat(runs).isOne();
    assertThat(outcome(neighbour(), "add")).isEqualTo("done");
  }

  @Test
  void waitingMessage_arrivesAfterAResume_whileItsSendersLeaderKeepsChanging() {
    start(3, "1s", state -> work(runs == 1 ? ENDLESS : 0, SuspendedKeysTest::heedInterrupt));
    node.propose("bank", "pay").resultOrThrow();
    node.cluster.pass(5);
    assertThat(resume("shop", 0)).isTrue();

    for (String leader : List.of("n1", "n2", "n3")) {
      node.cluster.transfer(1, partitionOf("bank").value(), leader);
      node.cluster.pass(21);
    }

    assertThat(node.countOf("shop")).isOne();
  }

  @Test
  void suspensionAndOldMessage_followTheirKeyThroughSplitsAndMerges() {
    settings.put("raft-actors.background-work.forget-pairs-after", "1s");
    start(1, "1s", state -> work(runs == 1 ? ENDLESS : 0, SuspendedKeysTest::heedInterrupt));
    node.propose("bank", "pay").resultOrThrow();
    node.cluster.pass(3);
    RecordingNode.Code usual = node.code;
    String other = neighbour();
    node.code =
        (context, key, verb, state) -> {
          if (verb.equals("order")) {
            state.of(key).send(other + " add");
          }
        };
    node.propose("order", "order").resultOrThrow();
    node.cluster.pass(6); // The order is forgotten, so the floor has passed the waiting message.
    node.code = usual;

    var partitions = node.machine.process().node().cluster().partitions();
    PartitionId first = partitionOf("shop");
    while (partitionOf("shop").equals(first)) {
      finish(node.cluster.ask(node.machine, at -> partitions.split(first)));
    }
    assertThat(outcome("shop", "after the split")).isEqualTo("key-suspended");
    assertThat(suspended()).hasSize(1);
    finish(node.cluster.ask(node.machine, at -> partitions.merge(first, partitionOf("shop"))));
    assertThat(outcome("shop", "after the merge")).isEqualTo("key-suspended");
    assertThat(suspended()).hasSize(1);

    node.cluster.pass(125);
    assertThat(suspended()).isEmpty();
    assertThat(node.countOf("shop")).isOne();
  }

  private void finish(PartitionChange change) {
    PartitionChange end =
        node.cluster.ask(node.machine, at -> at.cluster().partitions().whenDone(change));
    assertThat(end).isInstanceOf(PartitionChange.Done.class);
  }

  @Test
  void suspension_endsAfterAMinuteThatDoubles_ifTheCommandReturns() {
    start(1, "1s", state -> work(ENDLESS, () -> state.of("shop")));

    for (int seconds : List.of(60, 120)) {
      assertThat(outcome("shop", "add")).isEqualTo("key-suspended");
      node.cluster.pass(seconds - 5);
      assertThat(outcome("shop", "after " + seconds)).isEqualTo("key-suspended");
      node.cluster.pass(10);
      assertThat(outcome("shop", "after " + seconds)).isEqualTo("done");
    }
  }

  @Test
  void formerLeader_limitsTheSuspension_whenItsCommandReturnsLate() {
    start(3, "auto", state -> pause(Duration.ofSeconds(runs == 1 ? 15 : 0)));
    node.propose("bank", "pay").resultOrThrow();
    node.cluster.pass(20);
    assertThat(suspended()).singleElement().asString().contains("for another");

    node.cluster.pass(120);

    assertThat(node.countOf("shop")).isOne();
  }

  @ParameterizedTest
  @CsvSource({"3, auto", "1, 3s"})
  void pauseOfTheProcess_suspendsNoKey(int nodes, String timeout) {
    start(nodes, timeout, state -> work(2, SuspendedKeysTest::heedInterrupt));
    node.propose("bank", "pay").resultOrThrow();
    node.cluster.pass(1);

    node.cluster.site.machines().forEach(each -> each.process().process().pause());
    node.cluster.pass(12);
    node.cluster.site.machines().forEach(each -> each.process().process().resume());
    node.cluster.pass(20);

    assertThat(node.cluster.findings("commands-failing")).isEmpty();
    assertThat(suspended()).isEmpty();
    assertThat(node.countOf("shop")).isOne();
  }

  @ParameterizedTest
  @CsvSource({"3, auto, 15000", "1, 3s, 50"})
  void slowDisk_suspendsNoKey(int nodes, String timeout, int millisOfARead) {
    start(
        nodes,
        timeout,
        state -> {
          for (int left = runs == 1 ? 15_000 : 0; left > 0; left -= millisOfARead) {
            SlowReads.read(state, () -> pause(Duration.ofMillis(millisOfARead)));
          }
        });

    assertThat(outcome("shop", "add")).isEqualTo("done");
    assertThat(node.countOf("shop")).isOne();
  }

  @ParameterizedTest
  @CsvSource({"9, done", "12, key-suspended"})
  void command_isJudgedByItsOwnTime_afterAShortWaitForTheDisk(int seconds, String expected) {
    start(
        3,
        "auto",
        state -> {
          SlowReads.read(state, () -> pause(Duration.ofSeconds(2)));
          work(seconds, SuspendedKeysTest::heedInterrupt);
        });

    assertThat(outcome("shop", "add")).isEqualTo(expected);
    assertThat(runs).isOne();
  }

  @Test
  void messageThatThrowsLate_stallsItsPair_whenItsRelayHasStoppedWaiting() {
    start(
        1,
        "auto",
        state -> {
          pause(Duration.ofSeconds(7));
          throw new ArithmeticException();
        });
    node.propose("bank", "pay").resultOrThrow();
    node.cluster.pass(30);

    assertThat(node.cluster.findings("messages-stalled")).hasSize(1);
    assertThat(runs).isOne();
  }

  @Test
  void abortedCommand_hasNoEffect_whenItReturnsNormally() {
    start(1, "1s", state -> {});
    node.code = (context, key, verb, state) -> pause(Duration.ofMillis(1_500));

    assertThat(outcome("shop", "wait")).isEqualTo("key-suspended");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void hangingCommand_hardlyDelaysAStop(boolean heeds) {
    start(1, "auto", state -> work(ENDLESS, heeds ? SuspendedKeysTest::heedInterrupt : () -> {}));
    node.propose("bank", "pay").resultOrThrow();
    node.cluster.pass(1);

    var system = node.machine.process().system();
    node.machine.stop();
    node.cluster.pass(10);

    assertThat(system.whenTerminated().isCompleted()).isTrue();
    assertThat(node.cluster.warnings("hangs in a call")).isEqualTo(heeds ? 0 : 1);
  }
}
