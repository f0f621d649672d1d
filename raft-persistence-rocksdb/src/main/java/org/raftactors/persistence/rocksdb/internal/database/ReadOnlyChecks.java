package org.raftactors.persistence.rocksdb.internal.database;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.files.BatchEnd;
import org.raftactors.persistence.rocksdb.internal.files.DamageFlag;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;
import org.raftactors.persistence.rocksdb.internal.files.LogScan;
import org.raftactors.persistence.rocksdb.internal.files.MarkCheck;
import org.raftactors.persistence.rocksdb.internal.files.MarkFile;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.raftactors.persistence.rocksdb.internal.files.TornEnds;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.StoreIdentity;

/** The checks of a start, with their findings collected: nothing is mended, nothing refused. */
public final class ReadOnlyChecks {

  private final Path directory;
  private final Path markFile;
  private final List<FileProblem> problems = new ArrayList<>();
  private @Nullable Path tornLog;
  private long tornAt;
  private boolean unreadableLog;
  private boolean mayLackItsEnd;

  public ReadOnlyChecks(Path directory, Path markDirectory) {
    this.directory = directory;
    this.markFile = markDirectory.resolve(MarkFile.FILE);
  }

  public List<FileProblem> problems() {
    return List.copyOf(problems);
  }

  public boolean mayLackItsEnd() {
    return mayLackItsEnd;
  }

  /** Tells whether RocksDB has to stop at a place in its logs that is reported here. */
  public boolean hasUnreadableLog() {
    return unreadableLog;
  }

  /** Looks at the write-ahead logs, as {@link LogCheck} does. */
  public void beforeOpening() throws IOException {
    noteRefusal(directory.resolve(DamageFlag.FILE), () -> DamageFlag.refuseIfRaised(directory));
    Path last = null;
    LogScan lastScan = null;
    for (Path log : LogCheck.logs(directory)) {
      LogScan scan = LogScan.of(log);
      if (LogCheck.followsFailedWrite(log)) {
        unreadableLog = true;
        mayLackItsEnd = true;
        problems.add(tornEnd(log, 0, false));
      }
      if (scan.isDamaged()) {
        unreadableLog = true;
        problems.add(new FileProblem(log, true, LogCheck.gap(log, scan)));
      }
      if (scan.hasBatches()) {
        last = log;
        lastScan = scan;
      }
    }
    if (last != null && lastScan != null && lastScan.isTorn()) {
      noteTornEnd(last, lastScan);
    }
    for (Path end : OwnFiles.UNREADABLE_ENDS.in(directory)) {
      mayLackItsEnd = true;
      problems.add(
          new FileProblem(
              end,
              false,
              "a start has cut this unreadable end off the log; it may have been acknowledged"));
    }
  }

  private void noteTornEnd(Path log, LogScan scan) {
    unreadableLog = true;
    tornLog = log;
    tornAt = scan.unreadableFrom();
    mayLackItsEnd |= !scan.isShort();
    problems.add(tornEnd(log, tornAt, scan.isShort()));
  }

  static FileProblem tornEnd(Path log, long at, boolean isShort) {
    String kind =
        isShort
            ? "incomplete, as a crash leaves it"
            : "unreadable, as a power cut leaves it, and may have been acknowledged";
    return new FileProblem(
        log,
        false,
        "the last write, from byte %d on, is %s; a start cuts it off".formatted(at, kind));
  }

  /** Compares the database with the ends of its logs and with its mark. */
  public void afterOpening(StoreIdentity store, ReadOnlySegments segments) throws IOException {
    problems.addAll(segments.problems());
    mayLackItsEnd |= segments.mayLackItsEnd();
    HistoryEntry history = segments.end();
    long batch = history.position().batch();
    if (tornLog != null) {
      try (FileChannel log = FileChannel.open(tornLog, StandardOpenOption.READ)) {
        BatchEnd beyond = BatchEnd.latest(log, tornAt, log.size());
        if (beyond.provesLoss(batch, log.size())) {
          problems.add(
              new FileProblem(
                  tornLog,
                  true,
                  "it can be read up to batch %d, but batch %d was written"
                      .formatted(batch, beyond.batch())));
        }
      }
    }
    noteRefusal(directory, () -> TornEnds.refuseLoss(directory, batch));
    StoreVerdict verdict =
        Files.exists(markFile) ? checkMark(store, history) : MarkCheck.withoutFile(history);
    if (verdict.damaged()) {
      problems.add(
          new FileProblem(markFile, true, "the store cannot be trusted: " + verdict.detail()));
    }
  }

  private StoreVerdict checkMark(StoreIdentity store, HistoryEntry history) throws IOException {
    MarkFile.Content content = MarkFile.read(markFile);
    HighWaterMark.refuseUnknown(markFile, directory, content);
    if (content.newest() != null && content.otherDamaged()) {
      problems.add(new FileProblem(markFile, false, "one of its two slots cannot be read"));
    }
    return MarkCheck.withFile(store, history, content);
  }

  private void noteRefusal(Path file, Runnable check) {
    try {
      check.run();
    } catch (RocksDbStoreException e) {
      problems.add(new FileProblem(file, true, e.verdict().orElseThrow(() -> e).detail()));
    }
  }
}
