package org.raftactors.cluster.internal.operations.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.internal.operations.archive.History.P1;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** The audits of an archive with more segments than one audit reads. */
class AuditorTest {

  private final History history = new History();

  private Table storeSegments() throws IOException {
    history.stretch(150, P1);
    return history.listing().newestTable().orElseThrow();
  }

  private static Auditor auditorOf(BackupStore store) {
    var tenure = new Tenure(ProcessEnvironment.real(), 1, new AtomicBoolean());
    return new Auditor(
        new Archive(store, "c"),
        tenure,
        ArchiveSettings.read(ConfigFactory.load()),
        HeapShare.of(1 << 20));
  }

  private static long unbrokenFrom(Auditor auditor, Table stored) throws InterruptedException {
    auditor.run(stored);
    return auditor.take().orElseThrow().unbrokenFrom();
  }

  @Test
  void damagedSegment_isFoundInItsTurn_withFewReadsInEachAudit() throws Exception {
    Table stored = storeSegments();
    history.store.objects.put("c." + history.written.get(4), new byte[9]);
    Auditor auditor = auditorOf(history.store);

    for (long expected : new long[] {1, 1, 6}) {
      history.store.reads = 0;
      assertThat(unbrokenFrom(auditor, stored)).isEqualTo(expected);
      assertThat(history.store.reads).isLessThan(70);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"emptied", "flipped", "copied"})
  void changedFile_isJudgedByTheNextAudit(String change, @TempDir Path directory) throws Exception {
    Table stored = storeSegments();
    for (var object : history.store.objects.entrySet()) {
      Path file = Files.write(directory.resolve(object.getKey()), object.getValue());
      Files.setLastModifiedTime(file, FileTime.fromMillis(1000));
    }
    Auditor auditor = auditorOf(BackupStore.inDirectory(directory));
    assertThat(unbrokenFrom(auditor, stored)).isOne();

    Path file = directory.resolve("c." + history.written.get(4));
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 33] ^= (byte) (change.equals("flipped") ? 1 : 0);
    Files.write(file, change.equals("emptied") ? new byte[0] : bytes);

    assertThat(unbrokenFrom(auditor, stored)).isEqualTo(change.equals("copied") ? 1 : 6);
  }

  @Test
  void storeThatRefusesAllReads_hasLostNothing() throws Exception {
    Table stored = storeSegments();
    history.store.reads = 0;
    history.store.refuses = call -> history.store.reads > 10;
    Auditor auditor = auditorOf(history.store);

    auditor.run(stored);

    assertThat(auditor.take()).isEmpty();
  }
}
