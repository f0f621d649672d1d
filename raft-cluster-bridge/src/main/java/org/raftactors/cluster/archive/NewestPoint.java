package org.raftactors.cluster.archive;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.raftactors.backup.BackupStore;

/** The cheap check for monitoring. It takes three reads, and no listing. */
public final class NewestPoint {

  private NewestPoint() {}

  /** Returns a cluster's newest point, unless the archiver has found a loss since that point. */
  public static Optional<Instant> of(BackupStore store, String cluster) throws IOException {
    Archive archive = new Archive(store, cluster);
    Pointer pointer = Pointer.read(archive).orElse(null);
    if (pointer == null) {
      return Optional.empty();
    }
    Table table = archive.table(pointer.segment());
    return table.name().isPoint() || table.gapMillis() < pointer.pointMillis()
        ? Optional.of(Instant.ofEpochMilli(pointer.pointMillis()))
        : Optional.empty();
  }
}
