package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.examples.released.ReleasedShop.AUDITED;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.Restore;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.testkit.internal.ports.FreePorts;

/** The events, tags, snapshots, deletions, durable states and leases of a release remain. */
@Tag("long")
class ReleasedJournalTest {

  /** A snapshot with this item is stored in several parts. */
  private static final String LARGE = "x".repeat(700_000);

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void journal_continuesFromTheDataOfARelease(String release) throws Exception {
    unpack("journal-data", release);
    assertContinues(directory);
  }

  @Tag("release")
  @Tag("upgrades")
  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void journal_continues_afterAKillDuringTheRaise(String release, @TempDir Path images)
      throws Exception {
    unpack("journal-data", release);

    for (Path image :
        Raise.crashImages(directory, images, () -> start(directory, false, Raise.WATCHED))) {
      assertContinues(image);
    }
  }

  private void assertContinues(Path sample) throws IOException {
    try (ReleasedShop shop = start(sample, false, "")) {
      assertThat(shop.tagged("alice")).isEqualTo("i,");
      assertThat(shop.add("alice", "z")).isEqualTo("a,b,c,d,e,f,g,h,i,z,");
      assertThat(shop.exchangePrice("9")).isEqualTo("6 at 2");
      assertCommonContents(shop);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void journal_continuesFromTheBackupOfARelease(String release) throws Exception {
    unpack("journal-backup", release);
    Restore.restore(directory.resolve("backup"), directory.resolve("n1"));
    try (ReleasedShop shop = start(directory, true, "")) {
      assertThat(shop.tagged("alice")).isEqualTo("e,f,");
      assertThat(shop.add("alice", "z")).isEqualTo("a,b,c,d,e,f,z,");
      assertThat(shop.exchangePrice("9")).isEqualTo("5 at 1");
      assertCommonContents(shop);
    }
  }

  private void assertCommonContents(ReleasedShop shop) throws IOException {
    assertThat(shop.add("bob", "z").replace(LARGE, "L")).isEqualTo("L,L,L,L,z,");
    assertThat(shop.add(AUDITED, "z")).isEqualTo("a,b,c,d,e,f,z,").isEqualTo(shop.tagged(AUDITED));
    assertThat(grant(shop))
        .isGreaterThan(Long.parseLong(Files.readString(directory.resolve("grant"))));
    Raise.assertHappens(shop);
  }

  /** Writes the files of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded(@TempDir Path saved) throws Exception {
    String version = System.getProperty("released.write");
    try (ReleasedShop shop = start(directory, true, "")) {
      for (String item : List.of("a", "b", "c", "d", "e", "f")) {
        shop.add("alice", item);
        shop.add(AUDITED, item);
      }
      List.of(LARGE, LARGE, LARGE, LARGE).forEach(item -> shop.add("bob", item));
      shop.exchangePrice("5");
      Files.copy(
          Files.writeString(saved.resolve("grant"), "" + grant(shop)), directory.resolve("grant"));
      try (InputStream backup =
          RaftNode.get(Adapter.toTyped(shop.system)).backup(Duration.ofSeconds(30))) {
        BackupFile.write(backup, saved.resolve("backup"));
      }
      List.of("g", "h", "i").forEach(item -> shop.add("alice", item));
      shop.exchangePrice("6");
    }
    Zip.pack(saved, Released.file("journal-backup-" + version + ".zip"));
    Zip.pack(directory, Released.file("journal-data-" + version + ".zip"));
  }

  /** The partition of the leases may get its leader later than the journal's partitions. */
  private static long grant(ReleasedShop shop) {
    return await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .until(shop::takeLease, any -> true);
  }

  private void unpack(String name, String release) throws IOException {
    Zip.unpack(Files.newInputStream(Released.file(name + "-" + release + ".zip")), directory);
  }

  private static ReleasedShop start(Path sample, boolean bootstrap, String settings) {
    return new ReleasedShop(FreePorts.find(1), 1, sample.resolve("n1"), bootstrap, settings);
  }
}
