package org.raftactors.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.monitoring.JournalSample;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.journal.testing.JournalNodes;

/** Cluster Sharding starts all its entities at once, and keeps their ids in the journal, too. */
@Tag("release")
@Tag("nodes")
class RememberedEntitiesTest {

  private static final int ENTITIES = 10_000;
  private static final EntityTypeKey<String> CARTS = EntityTypeKey.create(String.class, "Cart");

  // The longer times let the test pass on a busy machine.
  private static final String SETTINGS =
      """
      raft-actors.persistence.replicated.deadline = 80s
      pekko.cluster.sharding {
        remember-entities = on
        remember-entities-store = eventsourced
        number-of-shards = 10
        retry-interval = 500ms
        waiting-for-state-timeout = 80s
        updating-state-timeout = 80s
      }
      """;

  @Test
  void start_recoversAllEntities_withoutAFailure() {
    try (JournalNodes nodes = JournalNodes.alone(3, SETTINGS)) {
      Tally written = new Tally();
      var region = startSharding(nodes.system(1), written);
      IntStream.range(0, ENTITIES)
          .mapToObj(Integer::toString)
          .forEach(id -> region.tell(new ShardingEnvelope<>(id, id)));
      written.awaitAll();
      IntStream.rangeClosed(1, 3).forEach(nodes::kill);

      Tally recovered = new Tally();
      nodes.start(1);
      var unused = startSharding(nodes.system(1), recovered);
      nodes.start(2);
      nodes.start(3);

      recovered.awaitAll();
      JournalSample sample = Monitor.get(nodes.system(1)).journal().orElseThrow();
      assertThat(sample.failedRequests()).isZero();
      assertThat(sample.eventsReplayed()).isGreaterThanOrEqualTo(ENTITIES);
    }
  }

  private static ActorRef<ShardingEnvelope<String>> startSharding(
      ActorSystem<?> system, Tally tally) {
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    return ClusterSharding.get(system)
        .init(Entity.of(CARTS, entity -> new Cart(entity.getEntityId(), tally)));
  }

  /** Collects the entities whose state is their own id, and fails at a failed recovery. */
  private static final class Tally {
    private final Set<String> ids = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Done> all = new CompletableFuture<>();

    void note(String id, String state) {
      if (state.equals(id) && ids.add(id) && ids.size() == ENTITIES) {
        all.complete(Done.done());
      }
    }

    // The wait goes on for as long as more entities arrive.
    void awaitAll() {
      for (int before = -1; !all.isDone(); ) {
        assertThat(ids.size()).as("the entities with their state").isGreaterThan(before);
        before = ids.size();
        await(all.copy().completeOnTimeout(Done.done(), 80, TimeUnit.SECONDS));
      }
      await(all);
    }
  }

  private static final class Cart extends EventSourcedBehavior<String, String, String> {
    private final String id;
    private final Tally tally;

    Cart(String id, Tally tally) {
      super(PersistenceId.of(CARTS.name(), id));
      this.id = id;
      this.tally = tally;
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<String, String, String> commandHandler() {
      return (state, text) ->
          Effect().persist(text).thenRun((String after) -> tally.note(id, after));
    }

    @Override
    public EventHandler<String, String> eventHandler() {
      return String::concat;
    }

    @Override
    public SignalHandler<String> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(RecoveryCompleted.instance(), state -> tally.note(id, state))
          .onSignal(
              RecoveryFailed.class,
              (state, failed) -> tally.all.completeExceptionally(failed.failure()))
          .build();
    }
  }
}
