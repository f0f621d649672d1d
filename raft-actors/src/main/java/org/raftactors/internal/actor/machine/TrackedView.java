package org.raftactors.internal.actor.machine;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.SnapshotView;
import org.raftactors.StorageFailure;
import org.raftactors.internal.commands.snapshot.SnapshotPostponed;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ReturnedNull;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A view of the application's state that can be revoked, and tells when it is closed. A failure to
 * close it is logged and harms nothing.
 */
public final class TrackedView implements SnapshotView {

  private static final Logger logger = LoggerFactory.getLogger(TrackedView.class);

  private final String label;
  private final SnapshotView view;
  private final Runnable whenClosed;
  private final Consumer<StorageFailure> storageFailed;
  private final AtomicBoolean closing = new AtomicBoolean();
  private final CompletableFuture<@Nullable Void> closed = new CompletableFuture<>();
  private volatile boolean revoked;

  public TrackedView(
      String label,
      SnapshotView view,
      Runnable whenClosed,
      Consumer<StorageFailure> storageFailed) {
    this.label = label;
    this.view = ReturnedNull.checkView(view);
    this.whenClosed = whenClosed;
    this.storageFailed = storageFailed;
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
    try {
      view.writeTo(new Revocable(out));
    } catch (IOException | RuntimeException e) {
      Optional.ofNullable(ApplicationFailures.storageFailureIn(e)).ifPresent(storageFailed);
      throw e;
    }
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
      } catch (Throwable e) {
        ApplicationFailures.rethrowIfFatal(e);
        logger.error("{}: closing the view of a snapshot failed", label, LogText.redact(e));
      } finally {
        whenClosed.run();
        closed.complete(null);
      }
    }
  }
}
