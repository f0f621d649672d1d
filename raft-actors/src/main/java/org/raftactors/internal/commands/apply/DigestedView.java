package org.raftactors.internal.commands.apply;

import java.io.IOException;
import java.io.OutputStream;
import org.raftactors.SnapshotView;

/**
 * A view together with the digest of the writes that led to it, which goes into the header.
 *
 * @param writes the digest at the index of the view
 * @param content the view of the state machine, or an {@link ExactlyOnceView}
 */
public record DigestedView(WriteDigest writes, SnapshotView content) implements SnapshotView {

  /** Returns any view in this form. */
  public static DigestedView of(SnapshotView view) {
    return view instanceof DigestedView known ? known : new DigestedView(WriteDigest.NONE, view);
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    content.writeTo(out);
  }

  @Override
  public void close() {
    content.close();
  }
}
