package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.faults.ApplicationFault;
import org.raftactors.cluster.nodesim.judges.Applications;
import org.raftactors.cluster.nodesim.judges.Promptness;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.Application.Defect;
import org.raftactors.cluster.nodesim.machine.Application.Symptom;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.internal.commands.backup.BackupFile;

/** The application throws, hangs or is changed on one node, and works on all other nodes. */
class BadApplicationsTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);

  @TempDir Path scratch;

  private SteeredCluster cluster;
  private Applications judge;

  private void start(Map<String, Object> more) {
    Map<String, Object> settings = new TreeMap<>(more);
    settings.put(Application.SETTING, true);
    settings.put("raft-actors.node.repair-after", "40s");
    settings.putAll(ApplicationFault.THREADS_THAT_MAY_HANG);
    cluster = new SteeredCluster(3, settings);
    judge = new Applications(cluster.site);
    cluster.start();
    assertAllKeysAreWritten();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({
    "THROWS, apply, replica-failed",
    "THROWS, create, replica-failed",
    "HANGS, apply, state-machine-hung",
    "HANGS, query, state-machine-hung",
    "HANGS, create, replica-starting"
  })
  void otherReplicas_servePromptly_untilTheApplicationIsCorrected(
      Symptom symptom, String call, String code) {
    start(Map.of());
    Machine bad = cluster.node(1);
    spoil(bad, symptom, call);
    if (call.equals("create")) {
      restart(bad);
    }
    cluster.pass(5);
    touchAllKeys();
    cluster.pass(15);
    // This comes before the repair, which makes a replica silent while it replaces it.
    assertThat(cluster.findings(code))
        .isNotEmpty()
        .allMatch(finding -> finding.node().equals(Optional.of(new NodeId("n1"))));

    List<Caller> all = cluster.site.serving().stream().<Caller>map(Machine::process).toList();
    Promptness promptness = new Promptness(cluster.site, cluster.clients);
    assertThat(all).hasSize(3);
    for (String key : List.of("k0", "k1", "k2", "k3")) {
      assertThat(promptness.slowRequests(all, key, cluster.clients.kinds())).as(key).isEmpty();
    }

    bad.application().correct();
    restart(bad);
    judge.demandHealing(cluster.clients);
  }

  @ParameterizedTest
  @EnumSource(names = {"THROWS", "HANGS"})
  @Tag("long")
  void onlyVoter_staysWhereItIs_whenItsTargetCannotApplyTheLog(Symptom symptom) {
    start(Map.of());
    cluster.ask(cluster.node(1), node -> node.cluster().partitions().replicate(P1, 1));
    cluster.pass(5);
    NodeId from = votersOf(P1).get(0);
    Machine bad = cluster.node(from.value().equals("n1") ? 3 : 1);
    spoil(bad, symptom, "apply");
    touchAllKeys();

    PartitionChange move =
        cluster.ask(
            bad, node -> node.cluster().partitions().move(P1, from, new NodeId(bad.nodeId())));
    cluster.pass(20);

    assertThat(move).isInstanceOf(PartitionChange.Begun.class);
    assertAllKeysAreWritten();
    cluster.pass(60);
    assertThat(votersOf(P1)).containsExactly(from);
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(ints = {10, 70})
  void backup_usesOtherReplicas_whenTheApplicationOfItsNodeHangs(int stallSeconds) {
    start(Map.of("raft-actors.partition.apply-stall-timeout", stallSeconds + "s"));
    spoil(cluster.node(1), Symptom.HANGS, "apply");
    touchAllKeys();
    cluster.pass(3);

    var backup = backUp(cluster.node(1));
    cluster.pass(stallSeconds);

    assertIsWhole(cluster.answer(backup));
  }

  @Test
  @Tag("long")
  void backup_waitsForALongCall_whenThereIsNoOtherVoter() {
    start(Map.of());
    cluster.ask(cluster.node(1), node -> node.cluster().partitions().replicate(P1, 1));
    cluster.pass(5);
    Machine slow = cluster.node(Integer.parseInt(votersOf(P1).get(0).value().substring(1)));
    spoil(slow, Symptom.HANGS, "apply");
    touchAllKeys();
    cluster.pass(3);

    var backup = backUp(slow);
    cluster.pass(90);
    slow.application().correct();

    assertIsWhole(cluster.answer(backup));
  }

  @Test
  @Tag("long")
  void lastVoter_isNotLeftToAHangingApplication_whenTheFactorIsLowered() {
    start(Map.of());
    spoil(cluster.node(3), Symptom.HANGS, "apply");
    touchAllKeys();
    cluster.pass(15);

    cluster.ask(cluster.node(2), node -> node.cluster().replicate(1));
    cluster.pass(20);
    assertAllKeysAreWritten();

    cluster.pass(100);
    assertAllKeysAreWritten();
    for (PartitionId each : SteeredCluster.PARTITIONS) {
      assertThat(votersOf(each)).hasSize(1).doesNotContain(new NodeId("n3"));
    }
  }

  @Test
  @Tag("long")
  void merge_spreadsNoWrongRows_whenTheChangedNodeLeadsItsSource() {
    start(Map.of(StateDisk.SETTING, true));
    Machine changed = cluster.node(1);
    cluster.transfer(1, P2.value(), "n1");
    judge.change(changed);
    changed.application().spoil(new Defect(Symptom.DIFFERS, any -> false, false));
    assertAllKeysAreWritten();

    cluster.ask(cluster.node(2), node -> node.cluster().partitions().merge(P1, P2));
    cluster.pass(40);

    assertAllKeysAreWritten();
    assertThat(cluster.site.machines())
        .filteredOn(each -> each.application().hasUsedWrongRowsSince(0))
        .containsExactly(changed);
    assertThat(cluster.findings("states-differ")).isNotEmpty();
    changed.application().correct();
    restart(changed);
    judge.demandHealing(cluster.clients);
  }

  @Test
  void remedy_blamesTheNode_whenTheLeaderHasAppliedTheEntry() {
    start(Map.of());
    spoil(cluster.node(1), Symptom.THROWS, "apply");
    touchAllKeys();
    cluster.pass(5);
    assertThat(cluster.findings("replica-failed"))
        .extracting(Finding::remedy)
        .isNotEmpty()
        .allMatch(remedy -> remedy.contains("The leader has applied that entry"));

    spoil(cluster.node(2), Symptom.THROWS, "apply");
    spoil(cluster.node(3), Symptom.THROWS, "apply");
    touchAllKeys();
    cluster.pass(5);
    assertThat(cluster.findings("replica-failed"))
        .extracting(Finding::remedy)
        .isNotEmpty()
        .noneMatch(remedy -> remedy.contains("The leader has applied that entry"));
  }

  private static CompletableFuture<byte[]> backUp(Machine machine) {
    var at = machine.process();
    return at.process()
        .callBlocking(
            () -> {
              try (InputStream in = at.node().backup(Duration.ofHours(1))) {
                return in.readAllBytes();
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
  }

  /** A backup that fails ends with its reason, so reading it throws nothing. */
  private void assertIsWhole(byte[] backup) {
    assertThatCode(() -> BackupFile.verify(Files.write(scratch.resolve("backup"), backup)))
        .doesNotThrowAnyException();
  }

  private static void spoil(Machine machine, Symptom symptom, String call) {
    machine.application().spoil(new Defect(symptom, call::equals, false));
  }

  private static void restart(Machine machine) {
    machine.kill();
    machine.start();
  }

  private List<NodeId> votersOf(PartitionId partition) {
    return cluster.node(2).process().partitions().stream()
        .filter(each -> each.id().equals(partition))
        .flatMap(each -> each.replicas().stream())
        .map(ClusterPartition.Replica::node)
        .toList();
  }

  private void touchAllKeys() {
    for (String key : Clients.KEYS) {
      var unused = cluster.clients.writeAndRead(cluster.node(2).process(), key);
      var unusedRead =
          cluster.clients.read(
              cluster.node(1).process(), key, ReadLevel.stale(Duration.ofSeconds(2)));
    }
  }

  private void assertAllKeysAreWritten() {
    for (String key : Clients.KEYS) {
      assertThat(cluster.answer(cluster.clients.write(cluster.node(2).process(), key)))
          .as(key + " is written")
          .isTrue();
    }
  }
}
