package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.SnapshotResult;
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
    cluster = new SteeredCluster(1, Map.of(StateDisk.SETTING, true), false);
    Machine only = cluster.node(1);
    only.settings().put(DiskLedger.CHANGED, true); // The judges know only one history.
    cluster.start();
    write(only, "a").resultOrThrow();
    stop(only);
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
    odd.settings().put(DiskLedger.CHANGED, true);
    cluster.start();
    odd.settings().remove(DiskLedger.CHANGED);
    lead(2);
    write(cluster.node(2), "a").resultOrThrow();
    cluster.pass(1);
    snapshot(odd);
    cluster.pass(20);
    assertFailed(odd);
    return odd;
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
