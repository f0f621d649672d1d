package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.faults.ApplicationFault;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.Application.Defect;
import org.raftactors.cluster.nodesim.machine.Application.Symptom;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.operator.Recovering;
import org.raftactors.cluster.nodesim.state.OpenBatches;
import org.raftactors.cluster.nodesim.state.StateDisk;

/** All nodes lose their newest rows in a crash, and start with another {@code apply}. */
@Tag("long")
class ChangedReplaysTest {

  private static final String KEY = "k0";
  private static final Defect CHANGE = new Defect(Symptom.DIFFERS, any -> false, false);

  private SteeredCluster cluster;
  private final StringBuilder confirmed = new StringBuilder();

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Bulky commands need several batches, so the replay stores wrong rows before it is checked. */
  @ParameterizedTest
  @CsvSource({"1, false", "3, false", "3, true"})
  void changedApply_stopsEachReplica_untilTheEarlierCodeIsBack(int nodes, boolean bulky) {
    start(nodes, bulky ? Map.of(OpenBatches.SETTING, true) : Map.of());
    confirm(20);
    cluster.pass(2);

    crashAndChange();
    assertAllHaveStopped();
    restartAll();
    assertAllHaveStopped();

    cluster.site.machines().forEach(each -> each.application().correct());
    long correctedAt = cluster.world.now();
    restartAll();
    assertServes();
    assertThat(cluster.site.machines())
        .noneMatch(each -> each.application().hasUsedWrongRowsSince(correctedAt));

    cluster.site.machines().forEach(each -> each.application().spoil(CHANGE));
    restartAll();
    assertServes();
  }

  @Test
  void changeOfTheLastCommand_isNoticedSooner_whenThePartitionSendsMessages() {
    start(1, Map.of(Bank.SETTING, true));
    for (String account : Bank.ACCOUNTS) {
      propose(account, new Order(account, Order.Kind.DEPOSIT, "d" + account, 5, "-").toString());
      propose(account, new Order(account, Order.Kind.PAY, "p" + account, 1, account).toString());
    }
    cluster.pass(10);
    confirm(1);
    cluster.world.runFor(Duration.ofMillis(250));

    crashAndChange();

    assertAllHaveStopped();
  }

  @Test
  void mark_isStored_whenTheDiskHasRoomAgain() {
    start(3, Map.of());
    cluster.node(3).room().ofTheStore().setFreeSpace(Room.RESERVE * 3 / 4);
    cluster.pass(10);
    confirm(1);
    cluster.pass(10);
    cluster.node(3).room().ofTheStore().setFreeSpace(4 * Room.RESERVE);
    cluster.pass(5);

    crashAndChange();

    assertAllHaveStopped();
  }

  @Test
  void earlierCode_recovers_afterAnInterruptedReplay() {
    start(1, Map.of(OpenBatches.SETTING, true));
    confirm(20);
    cluster.pass(2);
    Machine only = cluster.node(1);
    only.state().killBeforeFlush();
    changeAndInterrupt(only, Symptom.THROWS);
    cluster.start();
    assertThat(cluster.findings("replica-failed"))
        .singleElement()
        .matches(finding -> finding.text().contains("cannot apply entry"));

    only.application().correct();
    restartAll();

    assertServes();
  }

  /** The leader is one of the two changed replicas, so it asks for the digests of its replay. */
  @Test
  void uncheckedReplays_outvoteNobody() {
    Map<String, Object> settings = new TreeMap<>(ApplicationFault.THREADS_THAT_MAY_HANG);
    settings.put(OpenBatches.SETTING, true);
    settings.put("raft-actors.leader-balancing.enabled", false);
    settings.put("raft-actors.partition.apply-stall-timeout", "10m");
    start(3, settings);
    confirm(20);
    cluster.pass(2);
    cluster.site.machines().forEach(each -> each.state().killBeforeFlush());
    List<Machine> changed = List.of(cluster.node(2), cluster.node(3));
    changed.forEach(each -> changeAndInterrupt(each, Symptom.HANGS));
    changed.forEach(Machine::start);
    cluster.pass(20);
    cluster.node(1).start();
    cluster.pass(30);
    assertThat(changed)
        .allMatch(each -> each.application().symptoms().containsValue(Symptom.HANGS));
    assertThat(cluster.findings("replica-failed")).isEmpty();

    changed.forEach(each -> each.application().correct());
    restartAll();
    assertServes();
  }

  @Test
  void recovery_acceptsTheNewOutcome_whenTheEarlierCodeIsLost() throws IOException {
    start(3, Map.of(OpenBatches.SETTING, true));
    confirm(20);
    cluster.pass(2);
    crashAndChange();
    assertAllHaveStopped();

    cluster.site.machines().forEach(Machine::kill);
    new Recovering(cluster.site, cluster.site.machines(), cluster.world.random("operator"))
        .recover();
    cluster.start();

    assertServes();
    propose(KEY, KEY + " later").resultOrThrow();
  }

  @Test
  void replicasThatAllDiffer_rejectWritesAndStartWithCorrectedCode() {
    start(3, Map.of());
    Machine first = cluster.node(1);
    Instant due = Instant.ofEpochMilli(first.clock().millis()).plusSeconds(15);
    cluster
        .ask(first, node -> first.process().client().setTimer(KEY, "t", due, KEY + " timer"))
        .resultOrThrow();
    for (Machine odd : cluster.site.machines()) {
      odd.application().spoil(CHANGE);
      confirm(1);
      cluster.world.runFor(Duration.ofMillis(400));
      odd.application().correct();
    }
    cluster.pass(20);

    ProposalResult<String> late = propose(KEY, KEY + " late");
    assertThat(late instanceof Rejection no && no.cause().equals(RejectCause.STATES_DIFFER))
        .as(late.toString())
        .isTrue();
    assertThat(read().resultOrThrow()).startsWith(confirmed.toString());
    assertThat(read().resultOrThrow()).doesNotContain("timer");

    cluster.site.machines().forEach(each -> each.state().killBeforeFlush());
    cluster.start();
    assertThat(cluster.findings("replica-failed")).isEmpty();
    assertThat(propose(KEY, KEY + " corrected").resultOrThrow()).contains("timer");
  }

  private void start(int nodes, Map<String, Object> more) {
    Map<String, Object> settings = new TreeMap<>(more);
    settings.put(StateDisk.SETTING, true);
    settings.put(Application.SETTING, true);
    cluster = new SteeredCluster(nodes, settings, false).start();
  }

  private void confirm(int commands) {
    for (int i = 0; i < commands; i++) {
      String entry = "e" + confirmed.length();
      propose(KEY, KEY + " " + entry).resultOrThrow();
      confirmed.append(entry).append(' ');
    }
  }

  private void crashAndChange() {
    for (Machine each : cluster.site.machines()) {
      each.state().killBeforeFlush();
      each.application().spoil(CHANGE);
    }
    cluster.start();
  }

  /** The changed code stores two batches of bulky commands, and then has another defect. */
  private static void changeAndInterrupt(Machine machine, Symptom then) {
    AtomicInteger applied = new AtomicInteger();
    Predicate<String> counts =
        call -> {
          if (call.equals("apply") && applied.incrementAndGet() == 18) {
            machine.application().spoil(new Defect(then, "apply"::equals, false));
          }
          return false;
        };
    machine.application().spoil(new Defect(Symptom.DIFFERS, counts, false));
  }

  private void restartAll() {
    cluster.site.machines().forEach(Machine::stop);
    cluster.world.runUntil(
        () -> cluster.site.machines().stream().allMatch(each -> each.process() == null),
        Duration.ofMinutes(2));
    cluster.start();
  }

  private void assertAllHaveStopped() {
    assertThat(cluster.findings("replica-failed"))
        .extracting(Finding::remedy)
        .hasSameSizeAs(cluster.site.machines())
        .allMatch(remedy -> remedy.contains("Start the version of the state machine that ran"));
    assertThat(read()).isInstanceOf(Rejection.class);
  }

  private void assertServes() {
    assertThat(cluster.findings("replica-failed")).isEmpty();
    assertThat(read().resultOrThrow()).isEqualTo(confirmed.toString());
  }

  private ProposalResult<String> propose(String key, String command) {
    Machine at = cluster.node(1);
    return cluster.ask(at, node -> at.process().client().propose(key, command));
  }

  private ReadResult<String> read() {
    Machine at = cluster.node(1);
    return cluster.ask(at, node -> at.process().client().read(KEY, KEY, ReadLevel.LINEARIZABLE));
  }
}
