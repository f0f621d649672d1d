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
      cluster.node(2).settings().put("raft-actors.log-archive.keep", "300s");
      cluster.start();

      assertThat(cluster.warnings("log-archive.keep = 300s")).isOne();
      assertThat(cluster.explain().findings())
          .singleElement()
          .asString()
          .contains("setting-doubtful", "n2 has", "keep = 300s", "m means minutes");
    }
  }
}
