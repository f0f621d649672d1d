package org.raftactors.journal.internal.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.journal.internal.machine.Index;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.reading.SlicesCursor.Extent;

/** What the poll costs and how fast it is, in virtual time, on a network without delays. */
@Tag("long")
class SharedPollTest {

  private static final int PARTITIONS = 4;
  private static final int BUFFER = 1 << 20;
  private static final String FIRST = ModelPartitions.idIn("A", 3, 0);
  private static final String LAST = ModelPartitions.idIn("A", 1000, 0);

  private final ModelPartitions partitions = new ModelPartitions(PARTITIONS);
  private final ModelWriter writer = new ModelWriter(partitions);
  private final ModelProcess process =
      new ModelProcess(partitions, new SplittableRandom(1), BUFFER);
  private final List<ModelReader> readers = new ArrayList<>();

  @BeforeEach
  void calm() {
    process.isCalm = true;
  }

  @Test
  void poll_sendsOnePollAndOneAdvanceARound_withManyQueriesAndWrites() {
    for (int i = 0; i < 20; i++) {
      live();
    }
    for (int i = 0; i < 200; i++) {
      writer.append(i % 3 == 0 ? FIRST : LAST, 1, true, 0).ifPresent(process.poll::wrote);
      run(5);
    }

    int rounds = 1000 / 50 + 1;
    assertThat(count(Query.Poll.class)).isBetween(PARTITIONS * (rounds - 2), PARTITIONS * rounds);
    assertThat(process.commands.size()).isBetween(rounds, PARTITIONS * rounds);
    run(100);
    assertThat(readers).allSatisfy(reader -> assertThat(reader.taken).hasSize(200));
  }

  @Test
  void write_reachesAQueryAtOnce_fromTheSameProcess() {
    ModelReader reader = live();
    run(510);

    writer.append(FIRST, 1, true, 0).ifPresent(process.poll::wrote);
    run(0);

    assertThat(reader.taken).hasSize(1);
  }

  @Test
  void write_reachesAQueryWithinOneInterval_fromAnotherProcess() {
    ModelReader reader = live();
    run(510);

    writer.append(FIRST, 1, true, 0);
    run(50);

    assertThat(reader.taken).hasSize(1);
  }

  @Test
  void write_waitsForNoFurtherRound_whenAnotherPartitionIsWrittenBeforeItsAdvance() {
    ModelReader reader = live();
    run(510);
    writer.append(FIRST, 1, true, 0).ifPresent(process.poll::wrote);
    for (int step = 0; step < 100 && process.commands.isEmpty(); step++) {
      process.deliverOne();
    }
    assertThat(process.commands).isNotEmpty();

    for (int slice = 300; slice < 1024; slice += 256) {
      writer.append(ModelPartitions.idIn("A", slice, 0), 1, false, 0);
    }
    run(0);

    assertThat(reader.taken).hasSize(1);
  }

  @Test
  void query_readsOnlyTheSlicesThatHaveChanged() {
    live();
    run(200);
    assertThat(count(Query.ReadPage.class)).isZero();
    assertThat(process.commands).isEmpty();

    writer.append(FIRST, 1, false, 0);
    run(200);

    assertThat(process.queries)
        .filteredOn(Query.ReadPage.class::isInstance)
        .singleElement()
        .satisfies(
            page -> assertThat(((Query.ReadPage) page).slices().stream()).containsExactly(3));
    assertThat(process.commands).as("an event without the tag holds nothing back").isEmpty();
  }

  @Test
  void poll_slowsToOneSecondAndSpeedsUpAgain_whenWritesPauseAndResume() {
    live();
    run(25_000);
    process.queries.clear();
    run(5_000);
    assertThat(count(Query.Poll.class)).isEqualTo(5 * PARTITIONS);

    writer.append(FIRST, 1, true, 0);
    run(1_000);
    process.queries.clear();
    run(500);

    assertThat(count(Query.Poll.class)).isGreaterThanOrEqualTo(9 * PARTITIONS);
  }

  @Test
  void poll_sendsNothing_afterTheLastQueryHasClosed() {
    live();
    run(200);

    readers.remove(0).close();
    process.queries.clear();
    writer.append(FIRST, 1, true, 0).ifPresent(process.poll::wrote);
    run(2_000);

    assertThat(process.queries).isEmpty();
  }

  @Test
  void entityQuery_pollsOnlyItsPartitionAndWritesNothing() {
    var reader = new ModelReader();
    readers.add(reader.open(to -> new EntityCursor(process.poll, LAST, 0, 9, true, to)));
    run(200);

    writer.append(LAST, 2, false, 0);
    run(50);

    assertThat(reader.taken).hasSize(2);
    assertThat(process.queries).allMatch(query -> query.slice() >= 768);
    assertThat(process.commands).isEmpty();
  }

  @Test
  void buffer_staysWithinItsSizeAndStarvesNoQuery_whileOtherConsumersStall() {
    for (int i = 0; i < 10; i++) {
      writer.append(i % 2 == 0 ? FIRST : LAST, 10, true, 30_000);
    }
    for (int i = 0; i < 40; i++) {
      live();
      readers.clear();
      run(50);
      assertThat(process.poll.bufferedBytes()).isLessThanOrEqualTo(BUFFER);
    }

    ModelReader reader = live();
    run(200);

    assertThat(reader.taken).hasSize(100);
  }

  @ParameterizedTest
  @ValueSource(strings = {"tag", "entity", "ended"})
  void batches_countInTheBuffer_untilTheyAreTakenOrClosed(String kind) {
    for (int i = 0; i < 400; i++) {
      writer.append(ModelPartitions.idIn("A", 3 + 256 * (i % PARTITIONS), 0), 1, true, 1_000);
    }
    List<ModelReader> stalled = Stream.generate(() -> stalled(kind)).limit(100).toList();

    long inBatches =
        stalled.stream().flatMap(it -> it.batch.stream()).mapToLong(Stored::size).sum();
    assertThat(inBatches + process.poll.bufferedBytes()).isLessThan(BUFFER + 100 * (4096 + 1_000));
    assertThat(stalled).allSatisfy(reader -> assertThat(reader.taken).hasSize(1));

    stalled.subList(0, 20).forEach(ModelReader::close);
    readers.addAll(stalled.subList(20, 100));
    run(200);
    assertThat(stalled("entity").batch).hasSizeGreaterThan(50);
  }

  /** Opens a query whose consumer takes only the first event. */
  private ModelReader stalled(String kind) {
    var selection = new Selection(Index.EVENTS_BY_TAG, ModelWriter.TAG);
    var reader =
        new ModelReader()
            .open(
                to ->
                    switch (kind) {
                      case "tag" -> new SlicesCursor(process.poll, selection, 0, Extent.LIVE, to);
                      case "entity" -> new EntityCursor(process.poll, FIRST, 0, 200, true, to);
                      default -> new EntityCursor(process.poll, FIRST, 0, 50, false, to);
                    });
    reader.take(1);
    run(200);
    reader.take(1);
    return reader;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3_000})
  void liveQuery_emitsStates_whenTheyAreReplacedBetweenAnyTwoMessages(int bytes) {
    var states = new Selection(Index.STATES_BY_TAG, ModelWriter.TAG);
    var tight = new ModelProcess(partitions, new SplittableRandom(1), 2_000);
    tight.isCalm = true;
    var reader =
        new ModelReader().open(to -> new SlicesCursor(tight.poll, states, 0, Extent.LIVE, to));

    for (int step = 0; step < 1000; step++) {
      writer.put(FIRST, true, bytes);
      writer.put(LAST, true, bytes);
      partitions.pass(2);
      tight.pass(2);
      tight.deliverOne();
      reader.take(10);
    }

    for (String id : List.of(FIRST, LAST)) {
      assertThat(reader.taken).filteredOn(state -> state.id().equals(id)).hasSizeGreaterThan(5);
    }
    assertThat(reader.taken).map(Stored::offset).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void liveQuery_emitsNothingThatWasErasedBeforeItBegan_whenTheNearestReplicaLags() {
    live();
    writer.append(FIRST, 1, true, 0);
    run(200);
    writer.erase(FIRST);
    process.lagInACalm = 1;

    ModelReader reader = live();
    run(200);

    assertThat(reader.taken).isEmpty();
  }

  @Test
  void currentQuery_emitsNothingThatWasErasedBeforeItBegan_whenAPollComesBetweenItsPages() {
    String kept = ModelPartitions.idIn("A", 4, 0);
    writer.append(kept, 1200, true, 0);
    writer.append(FIRST, 1, true, 0);
    writer.erase(FIRST);
    process.lagInACalm = 1;
    ModelReader reader = open(Extent.CURRENT);
    readers.clear();
    run(200);

    readers.add(reader);
    run(200);

    assertThat(reader.taken.stream().map(Stored::id).distinct()).containsExactly(kept);
  }

  private ModelReader live() {
    return open(Extent.LIVE);
  }

  private ModelReader open(Extent extent) {
    var selection = new Selection(Index.EVENTS_BY_TAG, ModelWriter.TAG);
    var reader =
        new ModelReader().open(to -> new SlicesCursor(process.poll, selection, 0, extent, to));
    readers.add(reader);
    return reader;
  }

  private void run(int millis) {
    takeAll();
    for (int passed = 0; passed < millis; passed += 5) {
      partitions.pass(5);
      process.pass(5);
      takeAll();
    }
  }

  private void takeAll() {
    do {
      readers.forEach(reader -> reader.take(1000));
      process.deliverAll();
    } while (readers.stream().anyMatch(reader -> !reader.batch.isEmpty()));
  }

  private int count(Class<?> kind) {
    return (int) process.queries.stream().filter(kind::isInstance).count();
  }
}
