package org.raftactors.state.rows;

import java.io.IOException;
import java.io.OutputStream;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;
import org.raftactors.state.storage.Database;
import org.raftactors.state.storage.Reader;

/** The rows of a partition as they were at one moment, to be written on another thread. */
final class FrozenRows implements AutoCloseable {

  private final Access access;
  private final Database.View view;
  private final Overlay overlay;
  private final int keySpace;
  private final long clock;
  private final Spaces spaces;

  FrozenRows(Access access, @Nullable Overlay overlay, int keySpace, long clock, Spaces spaces) {
    this.access = access;
    this.overlay = overlay == null ? new Overlay() : overlay.copy();
    this.keySpace = keySpace;
    this.clock = clock;
    this.spaces = spaces;
    this.view = access.get(() -> access.catalog().database().view());
  }

  void writeTo(OutputStream out, @Nullable UUID seed) throws IOException {
    access.check();
    SnapshotWriter writer = new SnapshotWriter(out);
    writer.header(keySpace, clock, seed);
    Reader reader = new OverlayReader(view, overlay);
    for (Extent extent : spaces.extents()) {
      try (Reader.Cursor rows = reader.cursor(extent.start(), extent.end(), false)) {
        while (rows.next()) {
          writer.row(rows.key(), rows.value());
        }
      } catch (StorageFailure e) {
        throw access.failed(e);
      }
    }
    writer.end();
  }

  @Override
  public void close() {
    view.close();
  }
}
