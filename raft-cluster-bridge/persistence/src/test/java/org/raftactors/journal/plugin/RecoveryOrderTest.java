package org.raftactors.journal.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.reading.ModelPartitions;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;

/** The order in which the recoveries of a large start get their turns. */
@Tag("long")
class RecoveryOrderTest {

  @AutoClose final ScriptedJournal journal = new ScriptedJournal();
  private final ScriptedCluster cluster = journal.cluster;

  // A shard stops if the store of its remembered entities has not recovered within two seconds.
  @Test
  void storeOfRememberedEntities_doesNotWaitForEntities() {
    fillTheQueue();
    String id =
        IntStream.range(0, 1000)
            .mapToObj(shard -> "/sharding/CartShard/" + shard)
            .filter(each -> cluster.partitionOf(each).equals(cluster.partitionOf(cart(0))))
            .findFirst()
            .orElseThrow();

    var store = new Entity(journal.system, id).state().toCompletableFuture();

    Awaitility.await().atMost(JournalNodes.PATIENCE).until(() -> store.isDone() || waiting() > 12);
    assertThat(store).isCompleted();
  }

  @Test
  void recoveryThatHasBegun_endsBeforeOthersBegin() {
    cluster.withholdEvents();
    var running = fillTheQueue();
    var next = cluster.hold(Query.class);
    var afterNext = cluster.hold(Query.class);

    running.get(0).deliver();
    next.request();
    awaitWaiting(12);
    next.deliver();

    String first = ((Query.OfEntity) running.get(0).request()).id();
    assertThat(afterNext.request())
        .isInstanceOfSatisfying(Query.Replay.class, read -> assertThat(read.id()).isEqualTo(first));
  }

  /** Lets eight entities of one partition read, and twelve more wait. */
  private List<ScriptedCluster.Held> fillTheQueue() {
    var running = IntStream.range(0, 8).mapToObj(i -> cluster.hold(Query.class)).toList();
    IntStream.range(0, 20).forEach(i -> new Entity(journal.system, cart(i)));
    awaitWaiting(12);
    running.forEach(ScriptedCluster.Held::request);
    return running;
  }

  private void awaitWaiting(int count) {
    Awaitility.await().atMost(JournalNodes.PATIENCE).until(() -> waiting() == count);
  }

  private long waiting() {
    return journal.sample().waitingRecoveries();
  }

  private static String cart(int slice) {
    return ModelPartitions.idIn("cart", slice, 0);
  }
}
