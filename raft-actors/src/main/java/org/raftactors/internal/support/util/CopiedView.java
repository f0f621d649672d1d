package org.raftactors.internal.support.util;

import java.io.IOException;
import java.io.OutputStream;
import org.raftactors.SnapshotView;

/** A view that is known to keep some bytes on the heap until it is closed. */
public record CopiedView(SnapshotView view, long bytes) implements SnapshotView {

  /** Returns 0 for any other view, which may share all its memory with the state. */
  public static long bytesOf(SnapshotView view) {
    return view instanceof CopiedView copied ? copied.bytes : 0;
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    view.writeTo(out);
  }

  @Override
  public void close() {
    view.close();
  }
}
