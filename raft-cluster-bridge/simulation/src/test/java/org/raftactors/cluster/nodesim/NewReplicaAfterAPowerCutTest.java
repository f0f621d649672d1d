package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.store.LastBatch;
import org.raftactors.internal.support.monitoring.Monitor;

/** A replica that has never written cannot have lost an entry, whatever its store has lost. */
@Tag("long")
class NewReplicaAfterAPowerCutTest {

  private final SteeredCluster cluster = new SteeredCluster(5, Map.of(), false);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void newReplica_isNotCautious_whileAnOlderReplicaCannotCatchUp() {
    cluster.start().ask(cluster.node(1), at -> at.cluster().partitions().create("old", 2));
    cluster.pass(5);
    List<Machine> holders =
        cluster.site.machines().stream().filter(each -> caution(each, "old").isPresent()).toList();
    Machine victim = holders.get(0);
    holders.get(1).kill();
    victim.cutPower(LastBatch.TORN);
    victim.start();
    cluster.pass(20);

    var unused = cluster.send(victim, at -> at.cluster().partitions().create("new", 4));
    cluster.world.runUntil(() -> caution(victim, "new").isPresent(), Duration.ofSeconds(30));

    assertThat(caution(victim, "new")).contains(false);
    cluster.pass(10);
    assertThat(caution(victim, "old")).contains(true);
    assertThat(doubtsItsStore(victim)).isTrue();
    cluster.start();
    assertThat(doubtsItsStore(victim)).isFalse();
  }

  private static boolean doubtsItsStore(Machine at) {
    return at.disk().files("/data").stream().anyMatch(file -> file.endsWith(".log.unreadable"));
  }

  /** The result is empty unless a replica of the named partition runs on the machine. */
  private static Optional<Boolean> caution(Machine at, String name) {
    return at.process()
        .node()
        .cluster()
        .partitions()
        .named(name)
        .flatMap(partition -> Monitor.get(at.process().system()).replica(partition.id()))
        .filter(sample -> sample.status().state() == PartitionStatus.State.RUNNING)
        .map(sample -> sample.vitals().cautious());
  }
}
