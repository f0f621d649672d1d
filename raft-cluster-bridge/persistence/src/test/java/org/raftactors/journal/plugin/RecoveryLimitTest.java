package org.raftactors.journal.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.RejectCause;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.internal.reading.ModelPartitions;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.journal.testing.TypedEntities;
import scala.jdk.javaapi.FutureConverters;

/** Pekko's limit on concurrent recoveries holds for entities, but not for the node's actors. */
@Tag("long")
class RecoveryLimitTest {

  private static final String LIMIT = "pekko.persistence.max-concurrent-recoveries = ";

  private final CompletableFuture<Done> handlersGoOn = new CompletableFuture<>();
  private final AtomicInteger begun = new AtomicInteger();
  private final AtomicInteger recovered = new AtomicInteger();

  @Test
  void entitiesWithUnhandledEvents_areBoundedByPekkosDefault() {
    try (var journal = new ScriptedJournal()) {
      IntStream.range(0, 80).forEach(i -> journal.entity("cart" + i, "event").stop());
      try {
        IntStream.range(0, 80).forEach(i -> start(journal, "cart" + i));

        until(() -> begun.get() >= 50 && begun.get() + journal.sample().waitingRecoveries() == 80);
        assertThat(begun).hasValue(50);
      } finally {
        handlersGoOn.complete(Done.done());
      }
      until(() -> recovered.get() == 80);
    }
  }

  @Test
  void actorsOfTheNodeAndOfSharding_recover_whileEntitiesWaitForAPermit() {
    // A classic persistent actor stands for the replica, and needs a mailbox with a deque.
    String mailbox =
        "\nraft-actors.mailbox.mailbox-type = org.apache.pekko.dispatch.UnboundedDequeBasedMailbox";
    try (var journal = new ScriptedJournal(LIMIT + 1 + mailbox)) {
      journal.entity("holder", "event").stop();
      start(journal, "holder");
      until(() -> begun.get() == 1);
      var waiting = new Entity(journal.system, "waiting").state();
      until(() -> journal.sample().waitingRecoveries() == 1);

      start(journal, "raft-replica", "raft-actors.mailbox");
      start(journal, "RememberEntitiesStore");
      until(() -> recovered.get() == 2);
      assertThat(waiting).isNotDone();

      handlersGoOn.complete(Done.done());
      assertThat(await(waiting)).isEmpty();
    }
  }

  @Test
  void durableStatesOfASilentPartition_leavePermitsForOtherPartitions() {
    try (var journal = new ScriptedJournal(LIMIT + 10)) {
      var reads = IntStream.range(0, 8).mapToObj(i -> journal.cluster.hold(Query.class)).toList();
      var entities =
          IntStream.range(0, 30)
              .mapToObj(i -> TypedEntities.durable(journal.system, ModelPartitions.idIn("a", i, 0)))
              .toList();
      reads.forEach(ScriptedCluster.Held::request);
      until(() -> journal.sample().waitingRecoveries() == 22);

      assertThat(journal.recover(ModelPartitions.idIn("other", 1000, 0))).isEmpty();

      reads.forEach(ScriptedCluster.Held::deliver);
      entities.forEach(each -> assertThat(TypedEntities.add(journal.system, each, "")).isEmpty());
    }
  }

  @Test
  void entitiesOfASilentPartition_leavePermits_whenTheyLoadNoSnapshot() {
    String store =
        ", pekko.persistence.snapshot-store.plugin = pekko.persistence.no-snapshot-store";
    try (var journal = new ScriptedJournal(LIMIT + 10 + store)) {
      var reads = IntStream.range(0, 8).mapToObj(i -> journal.cluster.hold(Query.class)).toList();
      var recoveries =
          IntStream.range(0, 30)
              .mapToObj(i -> new Entity(journal.system, ModelPartitions.idIn("a", i, 0)).state())
              .toList();
      reads.forEach(ScriptedCluster.Held::request);
      until(() -> journal.sample().waitingRecoveries() == 22);

      assertThat(journal.recover(ModelPartitions.idIn("other", 1000, 0))).isEmpty();

      reads.forEach(ScriptedCluster.Held::deliver);
      recoveries.forEach(each -> assertThat(await(each)).isEmpty());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unansweredReads_holdNoPermit(boolean followAFailedLoad) {
    String optional = ", " + RaftPersistence.SNAPSHOT_STORE + ".snapshot-is-optional = on";
    try (var journal = new ScriptedJournal(LIMIT + 1 + optional)) {
      var first = journal.cluster.hold(Query.class);
      var silent = followAFailedLoad ? journal.cluster.hold(Query.class) : first;
      var recovery = new Entity(journal.system, ModelPartitions.idIn("a", 0, 0)).state();
      first.request();
      if (followAFailedLoad) {
        first.reject(RejectCause.NODE_STOPPED);
        silent.request();
      }

      assertThat(journal.recover(ModelPartitions.idIn("other", 1000, 0))).isEmpty();

      silent.deliver();
      assertThat(await(recovery)).isEmpty();
    }
  }

  @Test
  void lateAnswer_waitsForAPermit() {
    try (var journal = new ScriptedJournal(LIMIT + 1)) {
      journal.entity("holder", "event").stop();
      var read = journal.cluster.hold(Query.class);
      var late = TypedEntities.durable(journal.system, "late");
      read.request();
      try {
        start(journal, "holder");
        until(() -> begun.get() == 1);

        read.deliver();
        until(() -> journal.sample().waitingRecoveries() == 1);
      } finally {
        handlersGoOn.complete(Done.done());
      }
      assertThat(TypedEntities.add(journal.system, late, "")).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void limit_holds_whileReadsWithoutAPermitWait(boolean fromScala) {
    try (var journal = new ScriptedJournal(LIMIT + 5)) {
      var ids =
          IntStream.range(0, 9999)
              .mapToObj(i -> "b" + i)
              .filter(id -> Slices.of(id) >= 512)
              .limit(20)
              .toList();
      ids.forEach(id -> journal.entity(id, "event").stop());
      var reads = IntStream.range(0, 8).mapToObj(i -> journal.cluster.hold(Query.class)).toList();
      var states = new RaftStateStoreProvider((ExtendedActorSystem) journal.system.classicSystem());
      Function<String, CompletionStage<?>> get =
          fromScala
              ? id -> FutureConverters.asJava(states.scaladslDurableStateStore().getObject(id))
              : states.javadslDurableStateStore()::getObject;
      var direct =
          IntStream.range(0, 40).mapToObj(i -> ModelPartitions.idIn("a", i, 0)).map(get).toList();
      reads.forEach(ScriptedCluster.Held::request);
      try {
        ids.forEach(id -> start(journal, id));

        until(() -> begun.get() >= 5 && begun.get() + journal.sample().waitingRecoveries() == 52);
        assertThat(begun).hasValue(5);
        reads.forEach(ScriptedCluster.Held::deliver);
        direct.forEach(JournalNodes::await);
      } finally {
        handlersGoOn.complete(Done.done());
      }
    }
  }

  private void start(ScriptedJournal journal, String name) {
    start(journal, name, Deploy.NoMailboxGiven());
  }

  private void start(ScriptedJournal journal, String name, String mailbox) {
    Props props =
        Props.create(Slow.class, Slow::new)
            .withDispatcher("pekko.io.pinned-dispatcher")
            .withMailbox(mailbox);
    ((ExtendedActorSystem) journal.system.classicSystem()).systemActorOf(props, name);
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().atMost(JournalNodes.PATIENCE).until(condition);
  }

  private final class Slow extends AbstractPersistentActor {
    @Override
    public String persistenceId() {
      // The exempt actors stand for actors whose reads do not queue with those of entities.
      String name = getSelf().path().name();
      return name.matches("raft-.*|Remember.*") ? "/sharding/" + name : name;
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(RecoveryCompleted.class, done -> recovered.incrementAndGet())
          .matchAny(
              event -> {
                begun.incrementAndGet();
                await(handlersGoOn);
              })
          .build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().build();
    }
  }
}
