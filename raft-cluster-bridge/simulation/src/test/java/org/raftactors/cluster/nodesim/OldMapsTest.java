package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.status.ClusterReadiness;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.internal.commands.backup.BackupFile;

/** The requests of an operator meet a node whose own map lacks a partition. */
@Tag("long")
class OldMapsTest {

  private final SteeredCluster cluster =
      new SteeredCluster(5, Map.of(Bank.SETTING, true, StateDisk.SETTING, true), false).start();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void restartedNode_allowsNoStop_whileItsMapLacksAPartition() {
    Set<NodeId> holder = Set.of(new NodeId(createAlone().nodeId()));
    Machine asked = cluster.node(3);
    asked.kill();
    cluster.pass(5);
    asked.start();
    cluster.world.runUntil(
        () -> asked.process().hasNode() && asked.process().state().started().isDone(),
        Duration.ofMinutes(1));
    assertThat(asked.process().state().routingMap().partitions().named("lone")).isEmpty();

    ClusterReadiness answer = cluster.ask(asked, at -> at.cluster().readiness(holder));

    assertThat(answer.problems()).singleElement().asString().contains("n3 cannot judge");
  }

  @Test
  void backup_getsAPartition_whenItsOnlyNodeHasABorrowedMap(@TempDir Path scratch)
      throws IOException {
    Machine holder = createAlone();
    String journal = holder.process().clusterId() + "|0|1";
    holder.kill();
    holder.device().forget(holder.disk().path(NodeConfiguration.DIRECTORY), journal);
    holder.start();
    cluster.pass(15);
    NodeState state = holder.process().state();
    assertThat(state.partitions().keySet()).filteredOn(state::isBorrowed).hasSize(1);

    NodeProcess at = cluster.node(2).process();
    byte[] backup = cluster.answer(at.process().callBlocking(() -> backupAt(at)));

    var contents = BackupFile.write(new ByteArrayInputStream(backup), scratch.resolve("backup"));
    assertThat(contents.parts()).hasSize(4);
  }

  private static byte[] backupAt(NodeProcess at) {
    try (InputStream stream = at.node().backup(Duration.ofSeconds(10))) {
      return stream.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates a partition with one replica, and returns the node of that replica. */
  private Machine createAlone() {
    cluster.ask(
        cluster.node(2),
        at -> {
          ClusterPartitions partitions = at.cluster().partitions();
          return partitions.create("lone", 1).thenCompose(partitions::whenDone);
        });
    cluster.pass(3);
    assertThat(cluster.node(1).process().state().partitions()).hasSize(4);
    return cluster.node(1);
  }
}
