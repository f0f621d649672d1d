package org.raftactors.journal.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.journal.internal.reading.ModelPartitions;
import org.raftactors.journal.query.javadsl.RaftReadJournal;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;

/** The read journal on three real nodes in the mode beside, and in a client of those nodes. */
@Tag("release")
@Tag("nodes")
class QueriesOnNodesTest {

  private static final Offset START = Offset.noOffset();

  private static JournalNodes nodes;
  private static ActorSystem<?> client;

  @BeforeAll
  static void start() {
    nodes = JournalNodes.beside(3, "");
    client = nodes.client("");
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  @Test
  void currentQueries_seeEachAcknowledgedWrite_inEveryProcess() {
    List<String> ids = idsInAllPartitions("Now");
    List<Entity> entities = ids.stream().map(id -> new Entity(nodes.system(1), id)).toList();
    for (int i = 0; i < 12; i++) {
      ActorSystem<?> reader = i % 4 == 0 ? client : nodes.system(i % 4);
      Offset before = await(queries(nodes.system(2)).currentOffset());
      await(entities.get(i % ids.size()).persist(tagged("e" + i, "now")));

      assertThat(all(queries(reader).currentEventsByTag("now", before)))
          .extracting(EventEnvelope::event)
          .containsExactly("e" + i);
      assertThat(all(queries(reader).currentEventsBySlices("Now", 0, 1023, START))).hasSize(i + 1);
    }
    assertThat(all(queries(client).currentPersistenceIds())).containsAll(ids);
  }

  @Test
  void queries_emitEventsThatFillACommand_inAClient() {
    List<String> ids = idsInAllPartitions("Large");
    String large = "x".repeat(900_000);
    for (String id : ids) {
      await(
          new Entity(client, id)
              .persistEach(List.of(tagged(large, "large"), tagged(large, "large"))));
    }

    assertThat(
            all(
                queries(client)
                    .currentEventsByTag("large", START)
                    .map(e -> e.event().equals(large))))
        .hasSize(2 * ids.size())
        .containsOnly(true);
    assertThat(
            all(
                queries(client)
                    .currentEventsByPersistenceId(ids.get(0), 0, 9)
                    .map(EventEnvelope::sequenceNr)))
        .containsExactly(1L, 2L);
  }

  @Test
  void liveQueries_waitAndGoOn_whileNoMajorityRuns() {
    List<String> ids = idsInAllPartitions("Live");
    var byTag = pulled(queries(client).eventsByTag("live", START));
    var byId = pulled(queries(nodes.system(1)).eventsByPersistenceId(ids.get(0), 0, 9));
    await(new Entity(nodes.system(2), ids.get(0)).persist(tagged("before", "live")));
    assertThat(List.of(next(byTag), next(byId))).containsOnly("before");

    nodes.kill(2);
    nodes.kill(3);
    Awaitility.await().atMost(JournalNodes.PATIENCE).until(() -> !await(nodes.node(1).ready()));
    nodes.start(2);
    nodes.start(3);
    nodes.awaitReady();

    await(new Entity(nodes.system(3), ids.get(0)).persist(tagged("after", "live")));
    assertThat(List.of(next(byTag), next(byId))).containsOnly("after");
    List.of(byTag, byId).forEach(SinkQueueWithCancel::cancel);
  }

  @Test
  void queries_refuseOffsetsOfOtherJournals() {
    for (long offset : List.of(17L, Long.MAX_VALUE / 2)) {
      assertThatThrownBy(() -> all(queries(client).eventsByTag("any", Offset.sequence(offset))))
          .hasCauseInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("another journal");
    }
  }

  private static List<String> idsInAllPartitions(String type) {
    List<String> ids =
        IntStream.range(0, 4).mapToObj(i -> ModelPartitions.idIn(type, 320 * i + 9, 0)).toList();
    assertThat(ids.stream().map(nodes::partitionOf).distinct()).hasSize(2);
    return ids;
  }

  private static Tagged tagged(String event, String tag) {
    return new Tagged(event, Set.of(tag));
  }

  private static RaftReadJournal queries(ActorSystem<?> system) {
    return PersistenceQuery.get(system)
        .getReadJournalFor(RaftReadJournal.class, RaftReadJournal.IDENTIFIER);
  }

  private static <T> List<T> all(Source<T, ?> source) {
    return await(source.runWith(Sink.seq(), client));
  }

  private static SinkQueueWithCancel<EventEnvelope> pulled(Source<EventEnvelope, ?> source) {
    return source.runWith(Sink.queue(), client);
  }

  private static Object next(SinkQueueWithCancel<EventEnvelope> queue) {
    return await(queue.pull()).orElseThrow().event();
  }
}
