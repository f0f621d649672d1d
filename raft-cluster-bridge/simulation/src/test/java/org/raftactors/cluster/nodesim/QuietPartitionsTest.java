package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.judges.Expiries;

/** No client writes, so whatever is due must happen by itself. */
@Tag("long")
class QuietPartitionsTest {

  @Test
  void ticket_expiresWithoutAWrite() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      assertThat(cluster.answer(cluster.clients.writeInSession(cluster.node(1).process(), "k0")))
          .isTrue();

      new Expiries(cluster.site).demand("k0");

      assertThat(cluster.world.counters()).containsKey("expiry of a ticket demanded");
    }
  }
}
