package org.raftactors.cluster.internal.operations.archive;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.cluster.internal.operations.archive.History.P1;
import static org.raftactors.cluster.internal.operations.archive.History.P2;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;

/** The chain, the restorable points and the pruning of archives that are written by hand. */
class ChainTest {

  /** Keeps ten points. */
  private static final ArchiveSettings SETTINGS =
      new ArchiveSettings(
          "d",
          "",
          Duration.ofSeconds(10),
          Duration.ofSeconds(100),
          Duration.ofDays(1),
          Duration.ofMillis(100),
          Duration.ofMillis(500),
          Duration.ZERO);

  private final History history = new History();

  private static List<Long> numbers(long first, long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }

  private void prune(long nowMillis) throws IOException {
    Pruning.forEachUnneeded(
        new Inventory(history.archive, 3), SETTINGS, nowMillis, history.archive::delete);
  }

  @Test
  void chain_ignoresTornAndRepeatedUploadsAndADeposedArchiver() throws IOException {
    history.stretch(2, P1);
    history.archive.write(history.segment(false));
    history.store(false);
    History successor =
        new History(history.store, 2, history.listing().newestTable().orElseThrow());
    List<SegmentName> expected = new ArrayList<>(history.written);
    history.stretch(3, P1);
    expected.add(successor.write(P2).store(true));
    history.store.tears = 1;
    assertThatThrownBy(() -> successor.store(false)).isInstanceOf(DamagedObjectException.class);

    assertThat(history.listing().chain()).isEqualTo(expected);
    assertThat(history.listing().newestTable().orElseThrow().lines().values())
        .extracting(Line::lastIndex)
        .containsExactly(2L, 1L);
  }

  @Test
  void chain_isTheSameWithAnyLimit_despiteStrayAndLostSegments() throws IOException {
    for (int seed = 0; seed < 30; seed++) {
      Random random = new Random(seed);
      History writer = new History();
      for (int term = 2; term < 5; term++) {
        writer.stretch(1 + random.nextInt(4), P1);
        for (int i = random.nextInt(4); i > 0; i--) {
          writer.archive.write(writer.segment(false));
        }
        writer.store(false);
        History deposed = writer;
        writer = new History(writer.store, term, writer.listing().newestTable().orElseThrow());
        deposed.stretch(random.nextInt(6), P1);
      }
      writer.stretch(3, P1);
      writer.store.objects.keySet().removeIf(any -> random.nextInt(8) == 0);

      for (int limit = 1; limit < 6; limit++) {
        Chain chain = new Chain(new Inventory(writer.archive, limit));
        List<SegmentName> found = new ArrayList<>();
        for (SegmentName each = chain.next(); each != null; each = chain.next()) {
          found.add(0, each);
        }
        assertThat(found).as("seed %d, limit %d", seed, limit).isEqualTo(writer.listing().chain());
      }
    }
  }

  @Test
  void lostBaseOfAnEndedLine_isReportedOnce_unlessItMayHaveBeenDeletedOnPurpose()
      throws IOException {
    history.stretch(2, P2);
    BaseName base = history.base(P2);
    history.stretch(2, P1);
    Table last = history.listing().newestTable().orElseThrow();
    Table next = new Table(last.name(), 5, 2, 2, 0, "", 0, new TreeMap<>(last.lines()), false);
    next.lines().remove(P2);
    long now = last.name().millis();
    EndedLines ended = new EndedLines();
    ended.note(last, next);
    assertThat(lossOf(ended, now)).isEmpty();

    history.archive.delete(base);
    assertThat(lossOf(ended, now)).contains(P2);
    assertThat(lossOf(ended, now)).as("the second audit").isEmpty();

    ended.note(last, next);
    assertThat(lossOf(ended, now + SETTINGS.keep().toMillis())).as("pruned").isEmpty();
    ended.note(last, next);
    history.archive.delete(last.name());
    assertThat(lossOf(ended, now)).as("purged").isEmpty();
  }

  private Optional<PartitionId> lossOf(EndedLines ended, long now) throws IOException {
    return ended.audit(new Inventory(history.archive, 4), SETTINGS.keep(), now);
  }

  @Test
  void audit_findsLossesBeyondItsLimit_byListingAgain() throws IOException {
    history.stretch(2, P2);
    BaseName base = history.base(P2);
    history.stretch(12, P1);
    history.stretch(4, P1);
    Table stored = history.listing().newestTable().orElseThrow();
    Inventory inventory = new Inventory(history.archive, 4);
    history.store.listings = 0;

    assertThat(Auditor.Audit.of(inventory, stored, any -> {}))
        .isEqualTo(new Auditor.Audit(Set.of(), 3, true));
    assertThat(history.store.listings).as("one for the bases, and four windows").isEqualTo(5);

    history.archive.delete(base);
    history.archive.delete(history.written.get(4));
    assertThat(Auditor.Audit.of(inventory, stored, any -> {}))
        .isEqualTo(new Auditor.Audit(Set.of(base), 6, true));

    history.archive.delete(history.written.get(15));
    assertThat(Auditor.Audit.of(inventory, stored, any -> {}))
        .isEqualTo(new Auditor.Audit(Set.of(base), 17, false));
  }

  @Test
  void failingStore_isNotTakenForDamage() throws IOException {
    history.stretch(2, P1);
    Listing listing = history.listing();
    history.store.isAway = true;

    assertThatThrownBy(listing::newestTable).hasMessage("the bucket is away");
    assertThatThrownBy(() -> Listing.of(history.archive, history.store.named("")))
        .hasMessage("the bucket is away");
  }

  @Test
  void brokenDownload_isNotTakenForDamage() throws IOException {
    history.stretch(2, P1);

    history.store.streamFailure = new EOFException("the connection has broken");

    assertThatThrownBy(history::listing).hasMessageContaining("the connection has broken");
  }

  @Test
  void newestPoint_isUsable_whenItsBaseWasStoredDuringTheListing() throws IOException {
    history.stretch(2, P1);
    BaseName late = history.base(P1);
    history.store(false);
    byte[] bytes = history.store.objects.remove("c." + late);
    LogArchive archive =
        requireNonNull(LogArchive.in(history.store, any -> true, any -> {}).get("c"));
    var means = new LogArchive.Means(any -> Optional.empty(), Path.of("unused"));
    assertThatThrownBy(() -> archive.compare(means)).hasMessageContaining("lacks objects");

    history.store.objects.put("c." + late, bytes);

    // Only a usable point gets as far as the replay.
    assertThatThrownBy(() -> archive.compare(means)).hasMessageContaining("withApplications");
  }

  @Test
  void lostSegment_costsThePointsThatNeedIt() throws IOException {
    history.stretch(4, P1);
    history.stretch(2, P1);
    history.base(P1);
    history.store(false);
    history.archive.delete(history.written.get(2));

    assertThat(history.restorable()).containsExactly(1L, 2L, 7L);

    history.archive.delete(history.written.get(5));
    assertThat(history.listing().newestTable().orElseThrow().name().number()).isEqualTo(5);
  }

  @Test
  void lostBase_costsItsPoints_whenNoFullTableNamesIt() throws IOException {
    history.stretch(2, P1);
    BaseName brief = history.base(P1);
    history.store(false);
    history.write(P1).store(false);
    history.base(P1);
    history.store(false);
    history.stretch(2, P1);
    history.archive.delete(brief);

    assertThat(history.restorable()).containsExactly(1L, 2L, 5L, 6L, 7L);
  }

  @Test
  void status_readsFewTables() throws IOException {
    for (int i = 0; i < 10; i++) {
      history.stretch(20, P1);
    }
    history.store.reads = 0;

    assertThat(history.restorable()).isEqualTo(numbers(1, 200));
    assertThat(history.store.reads).isLessThan(35);
  }

  @Test
  void pruning_keepsAllThatThePointsFromTheHorizonOnNeed() throws IOException {
    history.write(P2).stretch(4, P1);
    BaseName replaced = history.base(P1);
    BaseName idle = history.base(P2);
    history.stretch(3, P1);
    BaseName needed = history.base(P1);
    history.write(P1).store(false);
    history.stretch(4, P1);
    BaseName newest = history.base(P1);
    history.stretch(10, P1);

    prune(215_000); // Point 11 is the newest old one, so segment 9 is the horizon.

    assertThat(history.listing().bases())
        .containsExactlyInAnyOrder(idle, needed, newest)
        .doesNotContain(replaced);
    assertThat(history.listing().chain()).extracting(SegmentName::number).isEqualTo(numbers(8, 22));
    assertThat(history.restorable()).isEqualTo(numbers(9, 22));
  }

  @Test
  void pruning_keepsHalfOfThePoints_whenTheClockLeaps() throws IOException {
    history.write(P1).store(true);
    history.base(P1);
    for (int i = 0; i < 19; i++) {
      history.store(true);
    }

    prune(Long.MAX_VALUE / 2);

    assertThat(history.restorable()).isEqualTo(numbers(15, 20));
  }

  @Test
  void pruning_goesOn_whenThePointsWereRarerThanTheSettingSays() throws IOException {
    history.write(P1).store(true);
    history.base(P1);
    for (int i = 0; i < 19; i++) {
      history.store(true);
    }
    var often =
        new ArchiveSettings(
            "d",
            "",
            Duration.ofSeconds(1),
            SETTINGS.keep(),
            SETTINGS.baseEvery(),
            SETTINGS.maxPause(),
            SETTINGS.maxPauseWhenSlow(),
            Duration.ZERO);

    List<Object> unneeded = new ArrayList<>();

    Pruning.forEachUnneeded(new Inventory(history.archive, 100), often, 205_000, unneeded::add);

    assertThat(unneeded).isEqualTo(history.written.subList(0, 9));
    assertThat(history.store.listings).isOne();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void fullWorkDirectory_isNamed(@TempDir Path work) throws IOException {
    Segment segment = history.write(P1).segment(true);
    Spool spool = new Spool(work);
    spool.add(segment, any -> true);
    Files.delete(work.resolve("p1.log"));
    Files.createSymbolicLink(work.resolve("p1.log"), Path.of("/dev/full"));

    assertThatThrownBy(() -> spool.add(segment, any -> true)).hasMessageContaining(work.toString());
  }

  @Test
  void filesOfOtherPrograms_areNoClusters() throws IOException {
    history.stretch(1, P1);
    String name = "c." + history.written.get(0);
    for (String other :
        List.of("._" + name, "." + name + ".Xy3aB9", "Copy of " + name, "notes.segment.txt")) {
      history.store.objects.put(other, new byte[1]);
    }

    assertThat(LogArchive.in(history.store, any -> true, progress -> {})).containsOnlyKeys("c");
  }

  @Test
  void pruning_tellsAnEndedPartitionFromALaterOne() throws IOException {
    PartitionId later = new PartitionId(3);
    history.stretch(1, P2);
    history.base(P2);
    history.store(false);
    history.layout(P1);
    history.stretch(3, P1);
    history.layout(P1, later);
    history.write(later).store(false);
    BaseName kept = history.base(later);
    history.store(false);
    history.layout(P1);
    history.stretch(10, P1);

    prune(145_000);

    assertThat(history.listing().bases()).containsExactly(kept);
  }

  @Test
  void base_isNamedOnlyIfTheArchivedLogContinuesIt() throws IOException {
    history.stretch(2, P1);
    BaseName ahead = history.upload(history.ask(P1), 4);
    history.write(P1).store(false);
    assertThat(history.lines.get(P1).start().base()).isNull();
    history.write(P1).write(P1).store(false);
    assertThat(history.lines.get(P1).start()).isEqualTo(new Start(ahead, 1, 3, 30_000));

    history.upload(history.ask(P1), 6);
    history.lines.skip(P1, History.at(7), history.millis());

    assertThat(history.store(false).isPoint()).isFalse();
    assertThat(history.lines.recentGap(history.millis())).contains("p1 had the entries after 5/1");
    assertThat(history.lines.recentGap(Duration.ofHours(25).toMillis())).isEmpty();
  }

  @Test
  void base_isOverdueADayAfterItWasDue() throws IOException {
    history.stretch(1, P1);
    history.ask(P1).problem = "no snapshots";

    assertThat(history.lines.overdueBase(Duration.ofHours(2), Duration.ofHours(26).toMillis()))
        .isEmpty();
    assertThat(history.lines.overdueBase(Duration.ofHours(2), Duration.ofHours(27).toMillis()))
        .contains("the base of p1 is more than a day overdue: no snapshots");
  }
}
