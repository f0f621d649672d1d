package org.raftactors.cluster.internal.operations.archive;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.cluster.internal.operations.archive.History.P1;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A restore that finds no point says what the store holds, and what to do. */
class MissingPointsTest {

  private final History history = new History();

  private void assertRefusal(Optional<Instant> at, String... words) throws IOException {
    LogArchive archive =
        Objects.requireNonNull(LogArchive.in(history.store, any -> true, text -> {}).get("c"));
    var means = new LogArchive.Means(name -> Optional.empty(), Path.of("unused"));
    assertThatThrownBy(
            () -> archive.restore(at, false, means, Path.of("unused"), new Verification(false)))
        .hasMessageContainingAll(words);
  }

  @Test
  void segmentsWithoutAPoint_areNamed_withWhatAPointNeeds() throws IOException {
    history.lines.skip(P1, History.at(5), 0);
    history.stretch(2, P1);

    assertRefusal(
        Optional.empty(),
        "2 segments of its logs, from 1970-01-01T00:00:10Z to 1970-01-01T00:00:20Z",
        "answers in time",
        "explain",
        "periodic backup");
  }

  @Test
  void pointsWithoutTheirObjects_areNotBlamedOnTheCluster() throws IOException {
    history.stretch(2, P1);
    history.store.objects.remove("c." + history.written.get(0));

    assertRefusal(Optional.empty(), "lost or damaged", "periodic backup");
  }

  @Test
  void timeOutsideThePoints_asksForItsZone() throws IOException {
    history.stretch(2, P1);

    assertRefusal(Optional.of(Instant.EPOCH), "before the first point", "zone", "00:00:10Z");
    assertRefusal(
        Optional.of(Instant.ofEpochSecond(3_600)), "after the last point", "zone", "00:00:20Z");
  }
}
