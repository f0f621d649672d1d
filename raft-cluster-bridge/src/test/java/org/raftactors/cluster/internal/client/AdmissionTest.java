package org.raftactors.cluster.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;

/** Requests that wait for some partitions leave room for the requests to others. */
class AdmissionTest {
  private static final PartitionId STOPPED = new PartitionId(1);
  private static final PartitionId HEALTHY = new PartitionId(1000);

  private final List<Rejection> logged = new ArrayList<>();
  private Admission admission =
      new Admission(1000, 1 << 20, HeapShare.of(1 << 20), () -> 0, logged::add);

  private int fill(Object partition, int size) {
    int admitted = 0;
    while (admission.admit(partition, size)) {
      admitted++;
    }
    return admitted;
  }

  @Test
  void onePartition_getsTheWholeBoundButNoReserve() {
    assertThat(fill(STOPPED, 1)).isEqualTo(1000);
    assertThat(admission.refusal(STOPPED).cause()).isEqualTo(RejectCause.PARTITION_BACKLOG);

    assertThat(fill(HEALTHY, 1)).isEqualTo(125);
    assertThat(admission.refusal(HEALTHY).cause()).isEqualTo(RejectCause.CLIENT_FULL);
  }

  @Test
  void slowReads_leaveRoomForTheWritesOfTheirPartition() {
    assertThat(fill(new Admission.Reads(STOPPED), 1)).isEqualTo(1000);
    assertThat(fill(STOPPED, 1)).isEqualTo(125);
  }

  @Test
  void largeRequestsOfOnePartition_leaveBytesForOthers() {
    assertThat(fill(STOPPED, 1 << 14)).isEqualTo(64);
    assertThat(admission.refusal(STOPPED).cause()).isEqualTo(RejectCause.PARTITION_BACKLOG);
    assertThat(fill(HEALTHY, 1 << 14)).isEqualTo(8);
  }

  @ParameterizedTest
  @CsvSource({"0, 64", "256, 32"})
  void burst_getsTheReleasedBound_untilTheTablesAreFull(long inTables, int mebibytes) {
    var plan = new MemoryPlan(ConfigFactory.defaultReference(), 1 << 30);
    plan.share(HeapUse.TABLES).add(inTables << 20);
    admission = new Admission(1000, 32 << 20, plan.share(HeapUse.CLIENT), () -> 0, logged::add);

    assertThat(fill(STOPPED, 1 << 20)).isEqualTo(mebibytes);
    assertThat(fill(HEALTHY, 1 << 20)).isEqualTo(mebibytes / 8);
  }

  @Test
  void oversizedRequest_leavesTheReserveToOthers() {
    assertThat(fill(STOPPED, 4 << 20)).isEqualTo(1);
    assertThat(fill(HEALTHY, 4 << 20)).isZero();
    assertThat(fill(HEALTHY, 1 << 14)).isEqualTo(8);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 10, 100})
  void manyStoppedPartitions_leaveRoom_withinTheReserve(int stopped) {
    for (int i = 0; i < 10_000; i++) {
      admission.admit(new PartitionId(1 + i % stopped), 1);
    }

    assertThat(fill(HEALTHY, 1)).isGreaterThanOrEqualTo(3);
    assertThat(admission.underWay()).hasValueLessThanOrEqualTo(1250);
  }

  @Test
  void releasedRequests_giveTheirShareBack() {
    fill(STOPPED, 1);
    for (int round = 0; round < 2; round++) {
      int admitted = fill(HEALTHY, 100);
      assertThat(admitted).isEqualTo(125);
      for (int i = 0; i < admitted; i++) {
        admission.release(HEALTHY, 100);
      }
    }
  }

  @Test
  void flood_sharesOneRejection() {
    fill(STOPPED, 1);

    assertThat(admission.refusal(STOPPED)).isSameAs(admission.refusal(STOPPED));
    assertThat(logged).hasSize(1);
  }
}
