package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NodeLogsTest {

  private static final int ALL = Integer.MAX_VALUE;
  private static final String CRASH =
      "WARN o.r.actor.PartitionParent - partition=p1 replica=r2 crashed and will be started again"
          + " in 200 ms";

  @Test
  void failedReplica_isAnAlarm() {
    String failed =
        "ERROR o.r.actor.PartitionParent - partition=p1 replica=r2 has FAILED and stays stopped,"
            + " its files are kept: why";
    assertThat(NodeLogs.alarms("n1", List.of("started", failed), ALL))
        .singleElement()
        .asString()
        .contains("n1", "p1", "why");
  }

  @Test
  void missingMap_isExcusedOnlyByADamagedSystemPartition() {
    String damaged =
        " is FAILED: the journal is damaged, or of a version that this one cannot read";
    String noMap = "the node has not replayed the cluster's map from p0 since its start";

    assertThat(NodeLogs.areDamage(List.of("p0" + damaged, noMap))).isTrue();
    assertThat(NodeLogs.areDamage(List.of("p1" + damaged, noMap))).isFalse();
    assertThat(NodeLogs.areDamage(List.of(noMap))).isFalse();
    assertThat(NodeLogs.areDamage(List.of("p0" + damaged, "p1 knows no leader"))).isFalse();
  }

  @Test
  void unexplainedCrash_isAnAlarm() {
    assertThat(
            NodeLogs.alarms(
                "n1", List.of(CRASH, "java.lang.NullPointerException: here", "at"), ALL))
        .singleElement()
        .asString()
        .contains("NullPointerException");
    assertThat(NodeLogs.alarms("n1", List.of(CRASH), ALL)).hasSize(1);
  }

  @Test
  void crash_isNoAlarm_whenTheDiskStalled() {
    assertThat(
            NodeLogs.alarms(
                "n1",
                List.of("started", CRASH, "org.raftactors.internal.actor.StorageStalled: 12 s"),
                ALL))
        .isEmpty();
  }

  @Test
  void failureOfTheStateStore_isAnAlarm_unlessTheNodeWasStruck() {
    List<String> lines = List.of(CRASH, "org.raftactors.StorageFailure: a file is damaged");
    assertThat(NodeLogs.alarms("n1", lines, ALL, false)).hasSize(1);
    assertThat(NodeLogs.alarms("n1", lines, ALL, true)).isEmpty();
    assertThat(NodeLogs.alarms("n1", List.of(CRASH, "java.lang.Error"), ALL, true)).hasSize(1);
  }

  @Test
  void damagedReplica_isNoAlarm_onceFilesWereDamaged() {
    String failed =
        "ERROR o.r.actor.PartitionParent - partition=p1 replica=r2 has FAILED and stays stopped,"
            + " its files are kept: the journal is damaged, or of a version";
    assertThat(NodeLogs.alarms("n1", List.of("started", failed), 1)).isEmpty();
    assertThat(NodeLogs.alarms("n1", List.of("started", failed), 2)).hasSize(1);
    String diverged =
        failed.replace("the journal is damaged", "its state is not that of the others");
    assertThat(NodeLogs.alarms("n1", List.of("started", diverged), 1)).hasSize(1);
  }

  @Test
  void refusal_isFound_whenTheLastErrorConcernsTheStore() {
    String refusal = "kv-node: The RocksDB store at /data is damaged (Corruption: checksum)";
    assertThat(NodeLogs.refusal(List.of("kv-node: stopping failed", "x", refusal, "y")))
        .contains(refusal);
    assertThat(NodeLogs.refusal(List.of(refusal, "kv-node: cannot bind"))).isEmpty();
    assertThat(NodeLogs.refusal(List.of("x"))).isEmpty();
  }

  @Test
  void nodeThatWasLetGo_isFound_byItsLastWord() {
    String left = "kv-node: the node was refused: node n1 has left cluster 7 for good, and others";
    assertThat(NodeLogs.hasLeft(List.of("x", left, "y"))).isTrue();
    assertThat(NodeLogs.hasLeft(List.of(left, "kv-node: cannot bind"))).isFalse();
    assertThat(NodeLogs.hasLeft(List.of("x"))).isFalse();
  }
}
