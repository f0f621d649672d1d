package org.raftactors.journal.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.plugin.ScriptedJournal.assertFailure;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.RejectCause;
import org.raftactors.journal.StaleWriterException;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.reading.ModelPartitions;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;

/** Trouble with some entities, or with one partition, does not spread to the other entities. */
@Tag("long")
class ChangedDefaultsTest {

  private static final String ELSEWHERE = ModelPartitions.idIn("other", 1000, 0);

  @AutoClose final ScriptedJournal journal = new ScriptedJournal();
  private final ScriptedCluster cluster = journal.cluster;

  @Test
  void recoveries_waitInTheQueueOfTheirPartition_withoutADeadline() {
    var running = IntStream.range(0, 8).mapToObj(i -> cluster.hold(Query.class)).toList();
    var recoveries =
        IntStream.range(0, 100)
            .mapToObj(i -> new Entity(journal.system, ModelPartitions.idIn("cart", i, 0)).state())
            .toList();
    Awaitility.await()
        .atMost(JournalNodes.PATIENCE)
        .until(() -> journal.sample().waitingRecoveries() == 92);
    assertThat(cluster.sent(Query.class)).hasSize(8);

    assertThat(journal.recover(ELSEWHERE)).isEmpty();
    cluster.passDeadline();
    var next = cluster.hold(Query.class);
    running.forEach(ScriptedCluster.Held::deliver);
    next.reject(RejectCause.NOT_LEADER);

    recoveries.forEach(recovery -> assertThat(await(recovery)).isEmpty());
    assertThat(journal.sample().waitingRecoveries()).isZero();
  }

  @Test
  void failures_neverOpenTheCircuitBreakers() {
    List<Entity> stale = IntStream.range(0, 15).mapToObj(i -> journal.entity("a")).toList();
    Entity current = journal.entity("a", "1");

    for (Entity entity : stale) {
      assertFailure(entity.persist("stale")).isInstanceOf(StaleWriterException.class);
    }
    List<String> tooLong = IntStream.range(0, 15).mapToObj(i -> i + "x".repeat(5000)).toList();
    for (String id : tooLong) {
      assertFailure(new Entity(journal.system, id).state()).hasMessageContaining("only 4096");
    }

    await(current.persist("2"));
    await(current.snapshot("up to 2"));
    assertThat(journal.recover("a")).containsExactly("up to 2");
  }

  @Test
  void answers_doNotWaitForAnotherPartition() {
    var slow = cluster.hold(Command.Append.class);
    var waiting = journal.entity("a").persist("1");
    slow.request();

    assertThat(await(journal.entity(ELSEWHERE).persist("1"))).containsExactly("1");

    slow.deliver();
    assertThat(await(waiting)).containsExactly("1");
  }

  @Test
  void answersToOneActor_keepTheirOrder() {
    Entity entity = journal.entity("a");
    List<Integer> numbers = IntStream.range(0, 500).boxed().toList();

    numbers.forEach(
        number -> {
          var unused = entity.persistEach(List.of(number));
        });

    assertThat(await(entity.persistEach(List.of()))).isEqualTo(numbers);
  }
}
