package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchException;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.PartitionId;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.operations.backup.NodeBackup;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.faults.ApplicationFault;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.Application.Defect;
import org.raftactors.cluster.nodesim.machine.Application.Symptom;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Advice;
import org.raftactors.internal.commands.backup.BackupFile;

/** The state machines of one partition break on most nodes, and an operator deploys the fix. */
class SharedFailuresTest {
  private static final String KEY = Clients.KEYS.get(0);

  @TempDir Path scratch;
  private SteeredCluster cluster;
  private PartitionId broken;

  private void start(int nodes) {
    Map<String, Object> settings = new TreeMap<>(ApplicationFault.THREADS_THAT_MAY_HANG);
    settings.put(Application.SETTING, true);
    settings.put(Application.CODEC_SETTING, true);
    cluster = new SteeredCluster(nodes, settings).start();
    broken = cluster.node(1).process().node().partitionFor(KEY);
    cluster.site.machines().forEach(each -> each.application().confineTo(broken));
    assertThat(servedKeys()).isEqualTo(Clients.KEYS);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({"THROWS, 3, 0", "THROWS, 3, 1", "THROWS, 5, 0", "HANGS, 3, 0"})
  void fix_isDeployed_whenMostStateMachinesBreak(Symptom symptom, int nodes, int spared) {
    start(nodes);
    spoil(cluster.site.machines().subList(spared, nodes), symptom, "apply");

    assertThat(cluster.explain().findings())
        .isNotEmpty()
        .noneMatch(each -> new Advice(each).risksData());
    assertThat(cluster.findings("replica-failed"))
        .allMatch(each -> each.remedy().contains("--payloads"));
    assertAllAreReady();
    deployTheFix();
  }

  @Test
  @Tag("long")
  void deployment_goesOn_whenOnlyTheLeaderCanReadACommand() {
    start(3);
    cluster.transfer(1, broken.value(), "n1");
    cluster.node(2).application().cannotRead(KEY);
    cluster.node(3).application().cannotRead(KEY);
    assertThat(servedKeys()).contains(KEY);
    cluster.pass(2);

    assertThat(cluster.findings("state-machine-blocked")).hasSize(2);
    assertThat(cluster.site.machines()).map(this::mayStop).containsExactly(false, true, true);
    assertAllAreReady();
    deployTheFix();
  }

  @Test
  @Tag("long")
  void fix_isDeployed_whenAllStateMachinesHangAtTheirStart() {
    start(3);
    for (Machine each : cluster.site.machines()) {
      each.kill();
      each.application().spoil(new Defect(Symptom.HANGS, "create"::equals, false));
    }
    cluster.start();
    cluster.pass(20);
    assertThat(cluster.site.machines()).noneMatch(this::isReady);

    cluster.pass(60);

    assertAllAreReady();
    deployTheFix();
  }

  @Test
  void badDeployment_ends_atItsFirstNode() {
    start(3);
    spoil(List.of(cluster.node(1)), Symptom.THROWS, "apply");

    assertThat(cluster.site.machines()).map(this::isReady).containsExactly(false, true, true);
    assertThat(cluster.site.machines()).map(this::mayStop).containsExactly(true, false, false);
  }

  @Test
  @Tag("long")
  void badDeployment_ends_whileItsFirstNodeHasNotHeardAllOthers() {
    start(3);
    Machine first = cluster.node(1);
    cluster.transfer(1, broken.value(), "n2");
    first.kill();
    cluster.pass(12);
    assertThat(servedKeys()).contains(KEY);
    cluster.node(3).kill(); // The first node cannot tell this from an outdated name server.
    cluster.pass(5);
    first.application().cannotRead(KEY);
    first.start();
    cluster.pass(30);

    assertThat(cluster.ask(first, RaftNode::health).problems())
        .singleElement()
        .asString()
        .contains("is blocked");
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({
    "THROWS, apply, 3, 65",
    "HANGS, apply, 3, 125",
    "HANGS, snapshot, 3, 190",
    "HANGS, query, 1, 125"
  })
  void backup_fails_whenNoStateMachineWorks(Symptom symptom, String call, int nodes, int seconds)
      throws IOException {
    start(nodes);
    spoil(cluster.site.machines(), symptom, call);

    Path file = backUpWithin(seconds);

    assertThat(catchException(() -> BackupFile.verify(file)))
        .hasMessageContaining(broken + ": ")
        .matches(NodeBackup::failsEverywhere);
  }

  @Test
  void backup_usesAnotherReplica_whenASnapshotHangs() throws IOException {
    start(3);
    spoil(List.of(cluster.node(1)), Symptom.HANGS, "snapshot");

    assertThat(BackupFile.verify(backUpWithin(70)).parts()).hasSize(3);
  }

  @Test
  @Tag("long")
  void purge_ends_whenASnapshotHangs() {
    start(1);
    spoil(cluster.site.machines(), Symptom.HANGS, "snapshot");

    var purge =
        cluster.ask(
            cluster.node(1), node -> CompletableFuture.completedStage(node.purge(Duration.ZERO)));
    cluster.pass(90);

    assertThat(purge.status().step()).isEmpty();
    assertThat(purge.status().left()).singleElement().asString().contains("no progress for 60 s");
  }

  private Path backUpWithin(int seconds) throws IOException {
    var at = cluster.node(1).process();
    var backup =
        at.process()
            .callBlocking(
                () -> {
                  try (InputStream in = at.node().backup(Duration.ofHours(1))) {
                    return in.readAllBytes();
                  } catch (IOException e) {
                    throw new UncheckedIOException(e);
                  }
                });
    assertThat(cluster.world.runUntil(backup::isDone, Duration.ofSeconds(seconds))).isTrue();
    return Files.write(scratch.resolve("backup"), backup.join());
  }

  private void spoil(List<Machine> machines, Symptom symptom, String call) {
    machines.forEach(each -> each.application().spoil(new Defect(symptom, call::equals, false)));
    var unused = cluster.clients.writeAndRead(cluster.node(1).process(), KEY);
    cluster.pass(30);
  }

  /**
   * Does what the script rolling-restart does. No stop may cost a key or another node's readiness.
   */
  private void deployTheFix() {
    Deque<Machine> left = new ArrayDeque<>(cluster.site.machines());
    for (int turn = 0; turn < 10 && !left.isEmpty(); turn++) {
      Machine next = left.remove();
      if (!mayStop(next)) {
        left.add(next);
        continue;
      }
      List<String> served = servedKeys();
      List<Machine> ready =
          cluster.site.serving().stream().filter(each -> each != next && isReady(each)).toList();
      next.kill();
      cluster.pass(12);
      assertThat(servedKeys()).as("without " + next).containsAll(served);
      assertThat(ready).isNotEmpty().allMatch(this::isReady);
      next.application().correct();
      cluster.start();
      assertThat(cluster.ask(next, RaftNode::health).problems()).isEmpty();
    }
    assertThat(left).isEmpty();
    assertThat(servedKeys()).isEqualTo(Clients.KEYS);
    assertAllAreReady();
  }

  private List<String> servedKeys() {
    var at = cluster.site.serving().get(0).process();
    return Clients.KEYS.stream()
        .filter(
            key -> {
              var write = cluster.clients.write(at, key);
              return cluster.world.runUntil(write::isDone, Duration.ofSeconds(5)) && write.join();
            })
        .toList();
  }

  private boolean mayStop(Machine machine) {
    return cluster.ask(machine, node -> node.cluster().readiness(Set.of(node.id()))).ready();
  }

  private boolean isReady(Machine machine) {
    return cluster.ask(machine, RaftNode::ready);
  }

  private void assertAllAreReady() {
    assertThat(cluster.site.serving())
        .flatMap(each -> cluster.ask(each, RaftNode::health).problems())
        .isEmpty();
  }
}
