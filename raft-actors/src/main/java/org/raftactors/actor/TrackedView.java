package org.raftactors.actor;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.raftactors.SnapshotView;
import org.raftactors.snapshot.SnapshotPostponed;

/** A view of the application's state that can be revoked, and tells when it is closed. */
final class TrackedView implements SnapshotView {

  private final SnapshotView view;
  private final Runnable whenClosed;
  private final AtomicBoolean closing = new AtomicBoolean();
  private final CompletableFuture<@Nullable Void> closed = new CompletableFuture<>();
  private volatile boolean revoked;

  TrackedView(SnapshotView view, Runnable whenClosed) {
    this.view = view;
    this.whenClosed = whenClosed;
  }

  /** Takes what the view writes, until it is revoked. */
  private final class Revocable extends FilterOutputStream {
    private Revocable(OutputStream out) {
      super(out);
    }

    @Override
    public void write(int b) throws IOException {
      check();
      out.write(b);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      check();
      out.write(bytes, offset, length);
    }

    private void check() throws IOException {
      if (revoked) {
        String reason =
            "the snapshot is given up: the replica ends, splits, merges, or takes over that of its"
                + " leader";
        throw new IOException(reason, new SnapshotPostponed(reason));
      }
    }
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    view.writeTo(new Revocable(out));
  }

  /** Whoever writes it gets an exception. {@return completed when it is closed} */
  CompletionStage<@Nullable Void> revoke() {
    revoked = true;
    return closed;
  }

  @Override
  public void close() {
    if (closing.compareAndSet(false, true)) {
      try {
        view.close();
      } finally {
        whenClosed.run();
        closed.complete(null);
      }
    }
  }
}
