package org.raftactors.cluster.internal.operations.backup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BackupFailureTest {

  @Test
  void markers_areThoseThatReleasedNodesLookFor() {
    assertThat(BackupFailure.values())
        .extracting(BackupFailure::marker)
        .startsWith(
            "its state machine has not returned from a call for"
                + " raft-actors.partition.apply-stall-timeout",
            "its state machine is stuck: ",
            "most of its state machines do not work; see 'explain': ",
            "the cluster's format level has risen");
  }
}
