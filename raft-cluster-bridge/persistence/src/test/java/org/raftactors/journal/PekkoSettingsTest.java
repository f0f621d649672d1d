package org.raftactors.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.journal.query.javadsl.RaftReadJournal;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.journal.testing.TypedEntities;

/** The journal works with the settings of Pekko that applications and their tests change. */
@Tag("release")
@Tag("nodes")
class PekkoSettingsTest {

  private static final String OF_TESTS =
      """
      pekko.actor { serialize-messages = on, serialize-creators = on, allow-java-serialization = on }
      pekko.coordinated-shutdown.terminate-actor-system = off
      pekko.cluster.run-coordinated-shutdown-when-down = off
      pekko.stream.materializer { debug.fuzzing-mode = on, initial-input-buffer-size = 1, max-input-buffer-size = 1 }
      pekko.extensions = ["org.apache.pekko.persistence.Persistence"]
      pekko.persistence {
        journal.auto-start-journals = [raft-actors.persistence.replicated.journal]
        snapshot-store.auto-start-snapshot-stores = [raft-actors.persistence.replicated.snapshot]
        journal-plugin-fallback { recovery-event-timeout = 10ms, circuit-breaker.call-timeout = 10ms }
        snapshot-store-plugin-fallback { snapshot-is-optional = on, circuit-breaker.call-timeout = 10ms }
        state-plugin-fallback.recovery-timeout = 10ms
      }
      """;
  private static final String SMALL_LIMITS =
      """
      pekko.persistence.max-concurrent-recoveries = 1
      pekko.persistence.typed { stash-capacity = 1, stash-overflow-strategy = fail }
      pekko.actor {
        typed.restart-stash-capacity = 1
        default-dispatcher { executor = thread-pool-executor, thread-pool-executor.fixed-pool-size = 2 }
        default-mailbox.stash-capacity = 10
      }
      """;
  private static final String OF_REMOTING =
      """
      pekko.daemonic = on
      pekko.scheduler.tick-duration = 100ms
      pekko.remote { protocol-name = akka, accept-protocol-names = [akka, pekko] }
      pekko.remote.artery { untrusted-mode = on, advanced.outbound-lanes = 2, advanced.maximum-frame-size = 1 MiB }
      pekko.serialization.jackson {
        deserialization-features.FAIL_ON_UNKNOWN_PROPERTIES = on
        compression { algorithm = gzip, compress-larger-than = 0 }
      }
      """;

  @ParameterizedTest(name = "{index}")
  @ValueSource(strings = {OF_TESTS, SMALL_LIMITS, OF_REMOTING})
  void entitiesQueriesAndLeases_work_acrossARestart(String settings) {
    String patient =
        "raft-actors.persistence.replicated.deadline = 80s,"
            + " raft-actors.lease.lease-operation-timeout = 60s";
    try (JournalNodes nodes = JournalNodes.alone(2, settings + patient)) {
      use(nodes.system(1), "node");
      use(nodes.client(""), "client");

      nodes.start(1);

      // These entities ask for their permits before the node's replicas do.
      var recoveries =
          Stream.of("node", "client").map(id -> new Entity(nodes.system(1), id).state()).toList();
      recoveries.forEach(each -> assertThat(await(each)).containsExactly("up to 1", "2"));
    }
  }

  private static void use(ActorSystem<Void> system, String id) {
    Entity entity = new Entity(system, id);
    await(entity.persist("1".repeat(500_000)));
    await(entity.snapshot("up to 1"));
    await(entity.deleteTo(1));
    await(entity.persist(new Tagged("2", Set.of(id))));
    assertThat(TypedEntities.add(system, TypedEntities.durable(system, id + "-state"), "a"))
        .isEqualTo("a");
    var queries =
        PersistenceQuery.get(system)
            .getReadJournalFor(RaftReadJournal.class, RaftReadJournal.IDENTIFIER);
    assertThat(
            await(queries.eventsByTag(id, Offset.noOffset()).runWith(Sink.head(), system)).event())
        .isEqualTo("2");
    assertThat(await(LeaseProvider.get(system).getLease(id, "raft-actors.lease", id).acquire()))
        .isTrue();
  }
}
