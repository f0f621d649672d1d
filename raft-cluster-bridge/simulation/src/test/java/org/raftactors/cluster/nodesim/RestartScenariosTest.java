package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Recovering;
import org.raftactors.cluster.nodesim.state.DiskLedger;
import org.raftactors.cluster.nodesim.state.LeftRows;
import org.raftactors.cluster.nodesim.state.StateDisk;

/** What nodes with state on disk must still know after a restart. */
@Tag("long")
class RestartScenariosTest {

  private static final String KEY = "k0";

  private SteeredCluster cluster;

  private void create(int nodes) {
    cluster = new SteeredCluster(nodes, Map.of(StateDisk.SETTING, true));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void outvotedReplica_staysStoppedAfterRollback_untilItIsReplaced() {
    Machine odd = outvoteFirstNode();
    stop(cluster.node(3));
    restart(odd);

    assertFailed(odd);
    assertThat(read(odd)).isNotInstanceOf(ReadResult.Answered.class);
    assertThat(cluster.findings("replica-failed"))
        .singleElement()
        .asString()
        .contains("The first entry that differs is", "keep the other voters running");

    cluster.node(3).start();
    cluster.pass(330);

    assertThat(cluster.ask(odd, node -> node.health()).ready()).isTrue();
    assertThat(verdicts(odd)).isEmpty();
    lead(1);
    assertThat(write(odd, "b").resultOrThrow()).isEqualTo("a b ");
    LeftRows.demandNone(cluster.site);
    cluster.site.machines().forEach(this::restart);
    assertThat(cluster.explain().findings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void differingReplica_waitsAndThenServes_untilItIsOutvoted(boolean allRestart) {
    Machine odd = killBeforeTheVerdict();
    if (allRestart) {
      cluster.node(2).kill();
      cluster.node(2).start();
    }
    odd.start();
    cluster.world.runUntil(() -> cluster.site.serving().contains(odd), Duration.ofMinutes(1));
    cluster.pass(5);

    assertThat(cluster.ask(odd, node -> node.health()).ready()).isFalse();
    assertThat(cluster.findings("replica-starting"))
        .anyMatch(finding -> finding.remedy().startsWith("Start the other voters"));
    assertNoWrongRead(odd);

    cluster.pass(25);

    assertThat(cluster.findings("replica-starting")).isEmpty();
    assertThat(cluster.findings("states-differ")).isNotEmpty();
    assertThat(read(odd, ReadLevel.LINEARIZABLE)).isInstanceOf(ReadResult.Answered.class);

    cluster.node(3).start();
    cluster.pass(20);

    assertFailed(odd);
    assertThat(write(odd, "b").resultOrThrow()).isEqualTo("a b ");
  }

  @Test
  void differingReplica_neverServes_whenItRestartsBesideAllVoters() {
    Machine odd = killBeforeTheVerdict();
    cluster.node(3).start();
    odd.start();
    cluster.world.runUntil(() -> cluster.site.serving().contains(odd), Duration.ofMinutes(1));

    for (int attempt = 0; attempt < 4; attempt++) {
      assertNoWrongRead(odd);
      var unused = cluster.transfer(1, partition().value(), "n1");
      assertThat(read(odd, ReadLevel.LINEARIZABLE).resultOrThrow()).isEqualTo("a ");
      cluster.pass(4);
    }

    assertFailed(odd);
    assertThat(write(odd, "b").resultOrThrow()).isEqualTo("a b ");
  }

  /** Kills the third node, and the first node, whose replica differs. Returns the first node. */
  private Machine killBeforeTheVerdict() {
    create(3);
    Machine odd = cluster.node(1);
    writeWithBadRelease(odd);
    cluster.node(3).kill();
    odd.kill();
    assertThat(verdicts(odd)).isEmpty();
    return odd;
  }

  private ReadResult<String> read(Machine at, ReadLevel level) {
    return cluster.ask(at, node -> at.process().client().read(KEY, KEY, level));
  }

  private void assertNoWrongRead(Machine at) {
    var read = read(at, ReadLevel.stale(Duration.ofDays(1)));
    if (read instanceof ReadResult.Answered) {
      assertThat(read.resultOrThrow()).isEqualTo("a ");
    }
  }

  @Test
  void verdict_isStoredLater_whenTheDiskFailsAtFirst() {
    create(3);
    AtomicBoolean fails = new AtomicBoolean(true);
    cluster
        .node(1)
        .disk()
        .intercept(
            (operation, path) -> {
              if (fails.get() && path.contains("outvoted")) {
                throw new IOException("Input/output error");
              }
            });
    Machine odd = outvote(cluster.node(1));
    assertThat(verdicts(odd)).isEmpty();

    fails.set(false);
    cluster.pass(60);
    stop(cluster.node(3));
    odd.kill();
    odd.start();
    cluster.pass(30);

    assertFailed(odd);
  }

  @Test
  void recovery_usesNoWrongSnapshot_whenTheSurvivorIsOutvoted() throws IOException {
    Machine odd = outvoteFirstNode();
    cluster.site.machines().forEach(this::stop);

    var plan =
        new Recovering(cluster.site, List.of(odd), cluster.world.random("recovery")).recover();
    odd.start();
    cluster.pass(30);

    assertThat(plan.describe()).anyMatch(line -> line.contains("a majority has outvoted"));
    assertThat(read(odd).resultOrThrow()).isEqualTo("a ");
  }

  @Test
  void rowsOfAnotherHistory_areRebuilt_whenTheirTermFits() {
    Machine only = stoppedAfterFirstEntry();
    var copy = only.state().addTo(only.disk().copy());
    runWith(only, "b", "c");
    var otherRows = only.state().addTo(only.disk().copy());
    only.putBack(copy);
    runWith(only, "x", "y", "z");
    assertThat(cluster.warnings("discards its state")).isZero();

    only.state().putBack(otherRows);
    only.start();
    cluster.pass(10);

    assertThat(read(only).resultOrThrow()).isEqualTo("A X Y Z ");
  }

  @Test
  void results_answerRetries_afterStopsCrashesSnapshotsSplitsAndMerges() {
    create(1);
    Machine only = cluster.start().node(1);
    Runnable crash =
        () -> {
          only.kill();
          only.start();
          cluster.pass(10);
        };
    Map<Supplier<Object>, Object> results = new LinkedHashMap<>();
    List<Runnable> events =
        List.of(() -> {}, crash, () -> snapshot(only), this::split, crash, this::merge);
    for (Runnable event : events) {
      request(only, results);
      event.run();
      request(only, results);
      restart(only);

      results.forEach((retry, first) -> assertThat(retry.get()).isEqualTo(first));
    }
    LeftRows.demandNone(cluster.site);
  }

  @Test
  void results_answerRetries_whenTheSnapshotIsLostThatWasJustRestored() throws IOException {
    create(3);
    Machine restored = cluster.start().node(1);
    lead(2);
    Supplier<String> byId =
        () -> call(restored, client -> client.proposeOnce(KEY, KEY + " a", RequestId.of("a", "")));
    String first = byId.get();
    cluster.pass(1);
    snapshot(restored);
    String file = snapshotFile(restored);
    stop(restored);
    restored.state().wipe();
    runWith(restored);
    Files.delete(restored.disk().path(file));

    restored.start();
    cluster.pass(10);
    lead(1);

    assertThat(byId.get()).isEqualTo(first);
  }

  private String snapshotFile(Machine at) {
    String folder = "/" + partition().value() + "/1/";
    return at.disk().files("/data").stream()
        .filter(each -> each.contains(folder))
        .findAny()
        .orElseThrow();
  }

  /** Sends a request with an id and commits a ticket for each key, and notes how to retry them. */
  private void request(Machine at, Map<Supplier<Object>, Object> results) {
    for (String key : Clients.KEYS) {
      String command = key + " e" + results.size();
      Ticket ticket = call(at, client -> client.prepare(key, command + "t", Duration.ofHours(1)));
      Supplier<Object> byId =
          () -> call(at, client -> client.proposeOnce(key, command, RequestId.of(command, "")));
      Supplier<Object> byTicket = () -> call(at, client -> client.commit(ticket));
      results.put(byId, byId.get());
      results.put(byTicket, byTicket.get());
    }
  }

  private <T> T call(
      Machine at,
      Function<RaftClient<String, String, String>, CompletionStage<ProposalResult<T>>> request) {
    return cluster.ask(at, node -> request.apply(at.process().client())).resultOrThrow();
  }

  private void split() {
    cluster.ask(cluster.node(1), node -> node.cluster().partitions().split(new PartitionId(1)));
    awaitPartitions(4);
  }

  private void merge() {
    cluster.ask(
        cluster.node(1),
        node -> node.cluster().partitions().merge(new PartitionId(2), new PartitionId(3)));
    awaitPartitions(3);
  }

  private void awaitPartitions(int count) {
    cluster.pass(20);
    assertThat(cluster.leaders()).hasSize(count);
  }

  @Test
  void snapshotOfAnotherHistory_isNotRestored_whenItsTermFits() throws IOException {
    Machine only = stoppedAfterFirstEntry();
    var copy = only.state().addTo(only.disk().copy());
    only.start();
    cluster.pass(10);
    write(only, "b").resultOrThrow();
    snapshot(only);
    String file = snapshotFile(only);
    stop(only);
    byte[] otherSnapshot = only.disk().read(file);
    only.putBack(copy);
    Files.write(only.disk().path(file), otherSnapshot);
    runWith(only, "x", "y");

    only.state().wipe();
    only.start();
    cluster.pass(10);

    assertThat(read(only).resultOrThrow()).isEqualTo("A X Y ");
  }

  /** The judges know only one history, and do not watch the changed ledger. */
  private Machine stoppedAfterFirstEntry() {
    cluster =
        new SteeredCluster(1, Map.of(StateDisk.SETTING, true, DiskLedger.CHANGED, true), false);
    runWith(cluster.node(1), "a");
    return cluster.node(1);
  }

  private void runWith(Machine machine, String... entries) {
    machine.start();
    cluster.pass(10);
    List.of(entries).forEach(entry -> write(machine, entry).resultOrThrow());
    stop(machine);
  }

  private Machine outvoteFirstNode() {
    create(3);
    return outvote(cluster.node(1));
  }

  /**
   * Lets a bad release write a row and a snapshot. The machine's next start has the good release.
   */
  private Machine outvote(Machine odd) {
    writeWithBadRelease(odd);
    cluster.pass(20);
    assertFailed(odd);
    return odd;
  }

  private void writeWithBadRelease(Machine odd) {
    odd.settings().put(DiskLedger.CHANGED, true);
    cluster.start();
    odd.settings().remove(DiskLedger.CHANGED);
    lead(2);
    write(cluster.node(2), "a").resultOrThrow();
    cluster.pass(1);
    snapshot(odd);
  }

  private void assertFailed(Machine at) {
    var health = cluster.ask(at, node -> node.health());
    assertThat(health.ready()).isFalse();
    assertThat(health.problems().toString()).contains("FAILED");
  }

  private static List<String> verdicts(Machine at) {
    return at.disk().files("/data").stream().filter(file -> file.contains("outvoted")).toList();
  }

  private PartitionId partition() {
    return cluster.site.serving().get(0).process().node().partitionFor(KEY);
  }

  private void lead(int node) {
    cluster.transfer(node, partition().value(), "n" + node);
    assertThat(cluster.leaders().get((int) partition().value() - 1)).isEqualTo("n" + node);
  }

  private void snapshot(Machine at) {
    SnapshotResult result =
        cluster.ask(at, node -> node.takeSnapshot(partition(), Duration.ofSeconds(10)));
    assertThat(result).isInstanceOf(SnapshotResult.Taken.class);
  }

  private ProposalResult<String> write(Machine at, String entry) {
    return cluster.ask(at, node -> at.process().client().propose(KEY, KEY + " " + entry));
  }

  private ReadResult<String> read(Machine at) {
    return cluster.ask(at, node -> at.process().client().read(KEY, KEY, ReadLevel.LINEARIZABLE));
  }

  private void stop(Machine machine) {
    machine.stop();
    assertThat(cluster.world.runUntil(() -> machine.process() == null, Duration.ofMinutes(2)))
        .isTrue();
  }

  private void restart(Machine machine) {
    stop(machine);
    machine.start();
    cluster.pass(30);
  }
}
