package org.raftactors.state.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.KeySpace;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.ResultStore;

class ResultRowsTest {

  private record Context(ReplicaSpec spec, KeySpace keySpace, List<ResultStore> stores)
      implements ReplicaContext {
    @Override
    public void restart(Throwable cause) {
      throw new AssertionError(cause);
    }

    @Override
    public void keepResultsIn(ResultStore results) {
      stores.add(0, results);
    }
  }

  private final TestNode node = new TestNode();
  private final List<ResultStore> stores = new ArrayList<>();

  private TestReplica start(long partition) {
    return node.start(new Context(TestNode.context(partition).spec(), TestNode.KEYS, stores));
  }

  /** Ends a batch whose command has a result, but writes no row. */
  private TestReplica answer(TestReplica replica) {
    replica.apply(state -> {});
    stores.get(0).put(replica.index, new byte[] {(byte) replica.index});
    return replica.end();
  }

  @Test
  void results_areAsFarAsTheIndex_afterACrash() {
    TestReplica replica = answer(answer(start(1)));
    node.catalog.flush();
    stores.get(0).delete(1);
    answer(answer(replica));

    node.crash(1);

    assertThat(start(1).index).isEqualTo(3);
    assertThat(stores.get(0).indexes()).containsExactly(2, 3);
    assertThat(stores.get(0).get(3)).containsExactly(3);
  }

  @Test
  void results_areDeleted_withTheirRecordOrAtTheNextOpening() {
    for (long partition = 1; partition <= 3; partition++) {
      answer(start(partition)).close();
    }

    node.factory.discard(TestNode.context(3));
    assertThat(addresses()).hasSize(2);
    node.catalog.write(write -> write.delete(Layout.record("c|2|1"))); // as release 0.3.0 does
    node.crash(1);

    assertThat(addresses()).containsExactly("00" + "637c317c31" + "ff" + "0000000000000001");
  }

  private List<String> addresses() {
    return node.disk.entries().headMap(Layout.recordsStart()).keySet().stream()
        .map(HexFormat.of()::formatHex)
        .toList();
  }
}
