package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.released.DepotNode.get;
import static org.raftactors.examples.released.LetterNode.PATIENTLY;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.StalledPair;
import org.raftactors.examples.released.Depots.Note;
import org.raftactors.examples.released.Depots.Open;
import org.raftactors.examples.released.Depots.Shelf;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.post.Letter.Stage;

/**
 * The pairs, messages, suspended keys, checkpoint and read model of a release remain and go on. All
 * values have the default codecs. Each depot is named after what the data holds about it, and the
 * snapshots and the backup hold the same.
 *
 * <p>A test first looks at the data while no pair is forgotten. Every time in the data is long
 * past, so the age of the files makes no difference.
 */
@Tag("long")
class ReleasedPairsTest {

  private static final String STILL = forgettingAfter("off");
  private static final String HUB = "hub";
  private static final List<String> ENDED = List.of("forgotten", "alone", "retired");

  /** The log has this much after its snapshots. A start with a checkpoint reads only its end. */
  private static final int NOTED_BYTES = 4 << 20;

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest
  @ValueSource(strings = {"0.6.0", "0.7.0", "0.8.0"})
  void nodeAndReadModel_continueWithTheDataOfARelease(String release) throws Exception {
    unpack(release);
    try (DepotNode node = new DepotNode(directory, STILL)) {
      assertHoldsEverything(node);
      assertThat(node.start().readBytes()).isBetween(1L, NOTED_BYTES / 2L);
    }
    ShelfFile model = model();
    int cleared = model.timesCleared();
    assertThat(model.parcelsOf(HUB)).isEqualTo("f1 a1 r1 l1");
    assertThat(model.parcelsOf("late")).isEqualTo("closed");
    try (DepotNode node = new DepotNode(directory, forgettingAfter("100ms"))) {
      node.follow(model);
      assertGoesOn(node);
      assertCaughtUp(model);
      assertThat(model.timesCleared()).as("it continues from its offset").isEqualTo(cleared);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.6.0", "0.7.0", "0.8.0"})
  void node_rebuildsItsRowsFromTheSnapshotsAndLogsOfARelease(String release) throws Exception {
    unpack(release);
    Files.move(directory.resolve("store/state"), directory.resolve("unused"));
    try (DepotNode node = new DepotNode(directory, STILL)) {
      assertHoldsEverything(node);
      assertThat(node.start().readBytes() + node.start().appliedBytes()).isGreaterThan(NOTED_BYTES);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.6.0", "0.7.0", "0.8.0"})
  void newCluster_continuesFromTheBackupOfARelease(String release) throws Exception {
    unpack(release);
    Path restored = directory.resolve("restored");
    Restore.restore(directory.resolve("backup"), restored.resolve("store"));
    try (DepotNode node = new DepotNode(restored, STILL)) {
      assertHoldsEverything(node);
    }
    ShelfFile model = model();
    int cleared = model.timesCleared();
    try (DepotNode node = new DepotNode(restored, forgettingAfter("100ms"))) {
      node.follow(model);
      get(node.cluster.resume());
      assertGoesOn(node);
      assertCaughtUp(model);
      assertThat(model.timesCleared()).as("it notices the restore").isGreaterThan(cleared);
    }
  }

  @Tag("release")
  @Tag("upgrades")
  @ParameterizedTest
  @ValueSource(strings = {"0.6.0", "0.7.0", "0.8.0"})
  void node_holdsEverything_afterAKillDuringTheRaise(String release, @TempDir Path images)
      throws Exception {
    unpack(release);

    for (Path image :
        Raise.crashImages(
            directory, images, () -> new DepotNode(directory, STILL + ", " + Raise.WATCHED))) {
      try (DepotNode node = new DepotNode(image, STILL)) {
        assertHoldsEverything(node);
      }
    }
  }

  private static void assertHoldsEverything(DepotNode node) {
    Raise.assertHappens(node);
    assertThat(node.shelf(HUB)).isEqualTo(Shelf.with("f1", "a1", "r1", "l1"));
    assertMarks(node, "live", 1, Stage.LIVE);
    assertMarks(node, "retired", 1, Stage.RETIRED);
    assertMarks(node, "alone", 0, Stage.ALONE);
    assertMarks(node, "forgotten", 0, Stage.ABSENT);
    for (String sender : List.of("held", "stalled")) {
      assertThat(node.waiting(sender)).as(sender).isEqualTo(2);
    }
    assertThat(get(node.cluster.heldPairs())).map(StalledPair::from).containsExactly("held");
    assertThat(get(node.cluster.stalledPairs()))
        .map(StalledPair::to)
        .containsExactlyInAnyOrder("closed", "hanging");
    assertThat(node.suspension("hanging")).contains(Suspension.Stage.HANGING);
    assertThat(node.propose(new Open("hanging")))
        .isInstanceOfSatisfying(
            Rejection.class, no -> assertThat(no.cause()).isEqualTo(RejectCause.KEY_SUSPENDED));
    assertThat(node.suspension("aborted")).isPresent();
    awaitShelf(node, "late", "w1", "w2");
  }

  private static void assertMarks(DepotNode node, String from, long sent, Stage stage) {
    assertThat(node.sent(from, HUB)).as(from).isEqualTo(sent);
    assertThat(node.stage(from, HUB)).as(from).isEqualTo(stage);
  }

  private static void assertGoesOn(DepotNode node) {
    PATIENTLY.untilAsserted(() -> node.run(new Open("aborted")));
    for (String sender : ENDED) {
      PATIENTLY.untilAsserted(() -> assertMarks(node, sender, 0, Stage.ABSENT));
    }
    PATIENTLY.untilAsserted(() -> assertMarks(node, "live", 0, Stage.ABSENT));
    List<String> arrived = new ArrayList<>(List.of("f1", "a1", "r1", "l1"));
    for (String sender : List.of("forgotten", "alone", "retired", "live")) {
      node.ship(sender, HUB, sender.charAt(0) + "1"); // a retry, which sends nothing
      node.ship(sender, HUB, sender.charAt(0) + "2");
      arrived.add(sender.charAt(0) + "2");
      awaitShelf(node, HUB, arrived.toArray(String[]::new));
    }

    assertThat(node.waiting("held")).isEqualTo(2);
    assertThat(node.shelf("hanging")).isEqualTo(Shelf.with());
    get(node.cluster.heldPairs()).forEach(pair -> get(node.cluster.redeliver(pair)));
    node.run(new Open("closed"));
    assertThat(node.resume("hanging")).isTrue();
    PATIENTLY.untilAsserted(
        () -> {
          // A refusal from before the two remedies may stall its pair only now. After a restore,
          // these messages need a confirmation, because later pairs have been forgotten.
          get(node.cluster.stalledPairs()).forEach(pair -> get(node.cluster.redeliverOld(pair)));
          assertThat(node.waiting("held") + node.waiting("stalled") + node.waiting("live"))
              .isZero();
        });
    assertThat(node.shelf(HUB)).isEqualTo(Shelf.with(arrived.toArray(String[]::new)));
    assertThat(node.shelf("kept")).isEqualTo(Shelf.with("h0", "h1", "h2"));
    assertThat(node.shelf("closed")).isEqualTo(Shelf.with("s1", "s2"));
    assertThat(node.shelf("hanging")).isEqualTo(Shelf.with("x1"));
    assertThat(node.shelf("late")).isEqualTo(Shelf.with("w1", "w2"));
  }

  private static void assertCaughtUp(ShelfFile model) {
    Map.of(HUB, "f1 a1 r1 l1 f2 a2 r2 l2", "late", "w1 w2", "kept", "h0 h1 h2", "closed", "s1 s2")
        .forEach((depot, names) -> PATIENTLY.until(() -> model.parcelsOf(depot), names::equals));
  }

  /** Writes the file of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded() throws Exception {
    try (DepotNode node = new DepotNode(directory, forgettingAfter("10s"))) {
      node.follow(model());
      recordPairs(node);
    }
    String impatient = forgettingAfter("off") + ", recording.command-timeout = 1s";
    try (DepotNode node = new DepotNode(directory, impatient)) {
      node.hang("hanging", false);
    }
    try (DepotNode node = new DepotNode(directory, impatient)) {
      recordStalls(node);
      node.hang("aborted", true);
      PATIENTLY.until(() -> node.suspension("aborted").orElseThrow() == Suspension.Stage.RETURNED);
    }
    try (DepotNode node = new DepotNode(directory, STILL)) {
      node.run(new Open("late"));
      node.ship("waiting", "late", "w1");
      node.ship("waiting", "late", "w2");
      node.backUp(directory.resolve("backup"));
      String text = "n".repeat(16 << 10);
      for (int bytes = 0; bytes < NOTED_BYTES; bytes += text.length()) {
        node.run(new Note(HUB, text));
      }
      assertHoldsEverything(node);
      assertThat(node.suspension("aborted")).contains(Suspension.Stage.RETURNED);
    }
    Zip.pack(directory, file(System.getProperty("released.write")));
  }

  /** Each pair begins so much later than the one before it that all are in different stages. */
  private void recordPairs(DepotNode node) {
    List.of(HUB, "live", "alone", "retired", "kept", "hanging")
        .forEach(depot -> node.run(new Open(depot)));
    shipFirstParcel(node, "forgotten");
    PATIENTLY.until(() -> node.stage("forgotten", HUB) == Stage.ABSENT);
    shipFirstParcel(node, "alone");
    PATIENTLY.until(() -> node.stage("alone", HUB) == Stage.RETIRED);
    shipFirstParcel(node, "retired");
    PATIENTLY.until(() -> node.stage("alone", HUB) == Stage.ALONE);
    PATIENTLY.until(() -> node.stage("retired", HUB) == Stage.RETIRED);
    shipFirstParcel(node, "live");
    PATIENTLY.until(() -> model().parcelsOf(HUB).endsWith("l1"));
  }

  private static void shipFirstParcel(DepotNode node, String sender) {
    node.ship(sender, HUB, sender.charAt(0) + "1");
    PATIENTLY.until(() -> node.waiting(sender) == 0);
  }

  private static void recordStalls(DepotNode node) {
    node.ship("held", "kept", "h0");
    PATIENTLY.until(() -> node.waiting("held") == 0);
    node.hold("held", "kept");
    node.ship("held", "kept", "h1");
    node.ship("held", "kept", "h2");
    node.ship("stalled", "closed", "s1");
    node.ship("stalled", "closed", "s2");
    node.ship("live", "hanging", "x1");
    PATIENTLY.until(() -> get(node.cluster.stalledPairs()).size() == 2);
  }

  private static void awaitShelf(DepotNode node, String depot, String... names) {
    PATIENTLY.untilAsserted(() -> assertThat(node.shelf(depot)).isEqualTo(Shelf.with(names)));
  }

  private static String forgettingAfter(String time) {
    return "background-work.forget-pairs-after = " + time;
  }

  private ShelfFile model() {
    return new ShelfFile(directory.resolve("read-model"));
  }

  private void unpack(String release) throws IOException {
    Zip.unpack(Files.newInputStream(file(release)), directory);
  }

  private static Path file(String release) {
    return Released.file("depots-" + release + ".zip");
  }
}
