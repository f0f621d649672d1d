package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class SlipsTest {
  @Test
  void slipOnAnotherNode_isLoggedAndExplained() {
    try (var cluster = new SteeredCluster(3, Map.of())) {
      cluster.node(2).settings().put("raft-actors.partition.log-kept-for-readers-bytes", "1MiB");
      cluster.start();

      assertThat(cluster.warnings("log-kept-for-readers-bytes = 1MiB")).isOne();
      assertThat(cluster.explain().findings())
          .singleElement()
          .asString()
          .contains("setting-doubtful", "n2 has", "unread entries are deleted");
    }
  }
}
