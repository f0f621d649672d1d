package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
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
import org.raftactors.cluster.Finding;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.Application.Defect;
import org.raftactors.cluster.nodesim.machine.Application.Symptom;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.state.OpenBatches;
import org.raftactors.cluster.nodesim.state.StateDisk;

/** All nodes lose their newest rows in a crash, and start with another {@code apply}. */
@Tag("long")
class ChangedReplaysTest {

  private static final String MODE = "raft-actors.determinism.mode";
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
    start(
        nodes, bulky ? Map.of(MODE, "strict", OpenBatches.SETTING, true) : Map.of(MODE, "strict"));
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
  void acceptedOutcome_stays_whenTheModeIsSetBack() {
    start(3, Map.of(MODE, "strict", OpenBatches.SETTING, true));
    confirm(20);
    cluster.pass(2);
    crashAndChange();

    cluster.site.machines().forEach(each -> each.settings().put(MODE, "accept"));
    restartAll();
    assertServes();
    assertThat(cluster.warnings("mode is accept")).isPositive();

    cluster.site.machines().forEach(each -> each.settings().put(MODE, "strict"));
    crashAndChange();
    assertServes();
  }

  @ParameterizedTest
  @CsvSource({"strict, true", "standard, false"})
  void replicasThatAllDiffer_rejectWritesIfStrictAndStartWithCorrectedCode(
      String mode, boolean rejects) {
    start(3, Map.of(MODE, mode));
    Machine first = cluster.node(1);
    cluster.ask(first, node -> first.process().client().requestLevel(5, Duration.ofSeconds(10)));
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
        .isEqualTo(rejects);
    assertThat(read().resultOrThrow()).startsWith(confirmed.toString());

    cluster.site.machines().forEach(each -> each.state().killBeforeFlush());
    cluster.start();
    assertThat(cluster.findings("replica-failed")).isEmpty();
    propose(KEY, KEY + " corrected").resultOrThrow();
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
