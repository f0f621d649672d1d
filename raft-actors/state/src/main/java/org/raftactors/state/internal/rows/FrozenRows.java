package org.raftactors.state.internal.rows;

import java.io.IOException;
import java.io.OutputStream;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.Reader;

/** The rows of a partition as they were at one moment, to be written on another thread. */
final class FrozenRows implements AutoCloseable {

  /** A cursor keeps all data files of the node on the disk, also after they have been compacted. */
  static final StepBound BYTES_OF_A_CURSOR =
      new StepBound("bytes that a cursor of a snapshot reads", 8 << 20, 1);

  private final Access access;
  private final Database.View view;
  private final Overlay overlay;
  private final int keySpace;
  private final long clock;
  private final Floor floor;
  private final Spaces spaces;
  private final boolean mayHaveTraces;

  FrozenRows(
      Access access,
      @Nullable Overlay overlay,
      int keySpace,
      long clock,
      Floor floor,
      Spaces spaces,
      boolean mayHaveTraces) {
    this.mayHaveTraces = mayHaveTraces;
    this.access = access;
    this.overlay = overlay == null ? new Overlay() : overlay.copy();
    this.keySpace = keySpace;
    this.clock = clock;
    this.floor = floor;
    this.spaces = spaces;
    this.view = access.get(() -> access.catalog().database().view());
  }

  void writeTo(OutputStream out, @Nullable UUID seed) throws IOException {
    access.check();
    SnapshotWriter writer = new SnapshotWriter(out);
    Reader reader = new OverlayReader(view, overlay);
    try {
      int version = lowestVersion(reader);
      writer.header(keySpace, clock, floor, seed, version);
      for (Extent extent :
          version > SnapshotWriter.VERSION ? Section.ofAll(spaces.extents()) : spaces.extents()) {
        byte[] from = extent.start();
        while (from != null) {
          from = writeSome(reader, from, extent.end(), writer);
        }
      }
    } catch (StorageFailure e) {
      throw access.failed(e);
    }
    writer.end();
  }

  private int lowestVersion(Reader reader) {
    if (floor.namesCluster()
        || Section.CALLS.hasRows(reader, spaces)
        || (mayHaveTraces && LetterRows.hasTraces(reader, spaces))) {
      return SnapshotWriter.WITH_INHERITED_FLOOR;
    } else if (floor.exists() || Section.SUSPENDED.hasRows(reader, spaces)) {
      return SnapshotWriter.WITH_FLOOR;
    } else if (Section.OF_IDS.stream().anyMatch(section -> section.hasRows(reader, spaces))
        || Section.SCHEDULED.hasRows(reader, spaces)) {
      return SnapshotWriter.WITH_IDS;
    }
    return LetterRows.hasMarks(reader, spaces)
        ? SnapshotWriter.WITH_MESSAGES
        : SnapshotWriter.VERSION;
  }

  /** Gives the address to continue at, or null at the end. */
  private static byte @Nullable [] writeSome(
      Reader reader, byte[] start, byte[] end, SnapshotWriter writer) throws IOException {
    long bytes = 0;
    try (Reader.Cursor rows = reader.cursor(start, end, false)) {
      while (rows.next()) {
        if (bytes >= BYTES_OF_A_CURSOR.get()) {
          return rows.key();
        }
        byte[] value = rows.value();
        writer.row(rows.key(), value);
        bytes += (long) rows.key().length + value.length;
      }
    }
    return null;
  }

  @Override
  public void close() {
    view.close();
  }
}
