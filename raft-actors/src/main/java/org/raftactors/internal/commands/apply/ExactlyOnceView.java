package org.raftactors.internal.commands.apply;

import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.SnapshotView;
import org.raftactors.internal.core.once.ExactlyOnceImage;
import org.raftactors.internal.core.reshape.Span;

/**
 * A view of a state machine together with the {@link ExactlyOnceState} at the same index.
 *
 * @param image of the table
 * @param knownAfter the index above which it knows the entries without effect
 * @param lastIndex of the last exactly-once entry
 * @param range of the partition, null if it has never changed
 * @param machine the view of the state machine
 */
public record ExactlyOnceView(
    ExactlyOnceImage image,
    long knownAfter,
    long lastIndex,
    @Nullable Span range,
    SnapshotView machine)
    implements SnapshotView {

  @Override
  public void writeTo(OutputStream out) throws IOException {
    machine.writeTo(out);
  }

  @Override
  public void close() {
    machine.close();
  }
}
