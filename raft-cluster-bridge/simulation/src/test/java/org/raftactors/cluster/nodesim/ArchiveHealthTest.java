package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.ArchivedCluster.SETTINGS;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.internal.operations.archive.Pointer;

/** A store that takes all uploads, and fails in another way. */
class ArchiveHealthTest {

  @SuppressWarnings("NullAway.Init") // JUnit sets it.
  @TempDir
  Path scratch;

  private ArchivedCluster start(Map<String, Object> settings) {
    ArchivedCluster archived = new ArchivedCluster(scratch, settings);
    archived.cluster.start();
    archived.write("a");
    archived.demandPoint(false);
    return archived;
  }

  @ParameterizedTest
  @CsvSource({
    "lost, .segment.",
    "emptied, .segment.",
    "refused, .segment.",
    "cut, .base.",
    "refused, .base.",
    "lost, ."
  })
  @Tag("long")
  void neededObject_isReportedAndReplaced(String harm, String kind) throws IOException {
    try (var archived = start(Map.of(SETTINGS + "every", "1s"))) {
      archived.demandPoint(true);
      archived.write("b");
      archived.awaitPoint();
      List<String> all = archived.store.named(kind);
      String last = all.get(all.size() - 1);
      archived.awaitPoint();
      switch (harm) {
        case "lost" -> all.forEach(archived.store.objects::remove);
        case "emptied" -> archived.store.objects.put(last, new byte[0]);
        case "cut" ->
            archived.store.objects.computeIfPresent(
                last, (name, bytes) -> Arrays.copyOf(bytes, bytes.length - 1));
        default -> archived.store.refuses = ("get " + last)::equals;
      }

      archived.cluster.pass(harm.equals("refused") ? 36 : 18);

      assertThat(archived.alarms()).singleElement().asString().startsWith("log-archive-gap");
      archived.assertLatest("a b ");
    }
  }

  @Test
  void lostPoint_raisesTheAlarmAndFailsTheCheapCheck_untilItIsReplaced() throws IOException {
    try (var archived = start(Map.of(SETTINGS + "every", "1s"))) {
      String id = archived.cluster.any().clusterId();
      assertThat(Pointer.newestPoint(archived.store, id)).isPresent();
      archived.store.refuses = call -> call.matches("get .*base.*");
      archived.store.objects.clear();
      archived.cluster.pass(18);

      assertThat(archived.alarms())
          .anyMatch(it -> it.matches("log-archive-behind.*cannot be restored.*"));
      assertThat(Pointer.newestPoint(archived.store, id)).isEmpty();
      assertThat(archived.store.named(".base.")).isEmpty();

      archived.store.refuses = call -> false;
      archived.awaitPoint();
      assertThat(archived.alarms()).noneMatch(it -> it.startsWith("log-archive-behind"));
      int listings = archived.store.listings;
      assertThat(Pointer.newestPoint(archived.store, id)).isPresent();
      assertThat(archived.store.listings).isEqualTo(listings);
    }
  }

  @Test
  @Tag("long")
  void audits_raiseTheAlarm_whileTheyKeepFailing() {
    try (var archived = start(Map.of(SETTINGS + "every", "10s"))) {
      archived.store.unlisted = name -> true;

      archived.cluster.pass(8 * 60);

      assertThat(archived.alarms()).anyMatch(it -> it.contains("its objects cannot be checked"));
    }
  }

  @Test
  void failedAttempts_leaveOneObjectForEachSegment() throws IOException {
    try (var archived = start(Map.of())) {
      archived.store.tears = 2;
      archived.awaitPoint();
      archived.store.refuses = call -> call.startsWith("get");
      archived.cluster.pass(12);
      archived.store.refuses = call -> false;
      archived.store.losesAnswers = true;
      archived.awaitPoint();

      assertThat(archived.store.named(".segment."))
          .map(name -> name.split("\\.", -1)[3])
          .doesNotHaveDuplicates();
      archived.assertLatest("a ");
    }
  }

  @Test
  void pruning_goesOnAndIsReported_whenOneObjectCannotBeDeleted() {
    try (var archived =
        start(
            Map.of(
                SETTINGS + "every",
                "1s",
                SETTINGS + "keep",
                "10s",
                SETTINGS + "base-every",
                "2s"))) {
      archived.awaitPoint();
      List<String> old = archived.store.named(".segment.");
      archived.store.refuses = ("delete " + old.get(0))::equals;
      archived.cluster.pass(30);

      assertThat(archived.store.named(".segment."))
          .filteredOn(old::contains)
          .containsExactly(old.get(0));
      assertThat(archived.alarms())
          .anyMatch(it -> it.contains("pruning keeps failing") && it.contains(old.get(0)));

      archived.store.refuses = call -> false;
      archived.cluster.pass(5);
      assertThat(archived.alarms()).noneMatch(it -> it.contains("pruning keeps failing"));
    }
  }
}
