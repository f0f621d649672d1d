package org.raftactors.internal.commands.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.Hashes;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Produces a backup as it is read, with no more than one buffer in memory. The snapshot of a
 * partition is asked for when its turn comes, after all bytes of the one before.
 *
 * <p>States: header; for each partition waiting for its snapshot (a byte that means nothing is
 * handed out every few seconds, for connections that must not be silent) and copying it; trailer;
 * end. What goes wrong is written into the stream, as its end: whoever receives it can say why. Who
 * has a stream without a trailer has no backup. Nothing here is durable.
 *
 * <p>Read by one thread, which may block; closed once.
 */
public final class BackupStream extends InputStream {

  /** Longest silence on the stream while a snapshot is being taken. */
  private static final long SILENCE_MILLIS = 2_000;

  private final ProcessEnvironment process = ProcessEnvironment.ofCaller();
  private final BackupSelection source;
  private final long silenceMillis;
  private final Map<PartitionId, Long> lastSections = new HashMap<>();
  private final MessageDigest hash = Hashes.sha256();
  private final int headerCheck;
  private ByteBuffer frame;
  private @Nullable CompletableFuture<Optional<BackupSelection.Taken>> awaited;
  private @Nullable PartitionId partition;
  private SnapshotStore.@Nullable Content content;
  private long contentSize;
  private long contentAt;
  private long sections;
  private long written;
  private boolean atEnd;

  BackupStream(BackupSelection source, long createdAtMillis, long silenceMillis) {

    this.source = source;
    this.silenceMillis = silenceMillis;
    int version =
        !source.ofApplications().isEmpty()
            ? BackupFormat.APPLICATIONS_VERSION
            : source.isReshaped() ? BackupFormat.RESHAPED_VERSION : BackupFormat.VERSION;
    this.frame =
        BackupFormat.header(
            Math.max(version, BackupFormat.versionOf(source.level())),
            source.clusterId(),
            createdAtMillis,
            source.initialPartitions(),
            source.isEven());
    this.headerCheck = frame.getInt(frame.limit() - BackupFormat.CHECK_BYTES);
    account(frame);
  }

  /**
   * Begins a backup of a cluster whose partitions may change meanwhile. Internal.
   *
   * @param selection chooses the snapshots
   * @param createdAtMillis the time
   * @return the backup
   */
  public static BackupStream of(BackupSelection selection, long createdAtMillis) {
    return new BackupStream(selection, createdAtMillis, SILENCE_MILLIS);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  /** Gives what there is: at least one byte, if that was not the end. */
  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, into.length);
    if (length == 0) {
      return 0;
    }
    while (!frame.hasRemaining()) {
      if (content != null) {
        int read = copy(content, into, offset, length);
        if (read > 0) {
          return read;
        }
      } else if (atEnd) {
        return -1;
      } else {
        next();
      }
    }
    int part = Math.min(length, frame.remaining());
    frame.get(into, offset, part);
    return part;
  }

  /** The next bytes of a snapshot; none if it has ended, whether it should have or not. */
  private int copy(SnapshotStore.Content from, byte[] into, int offset, int length) {
    long left = contentSize - contentAt;
    try {
      if (left == 0) {
        from.close();
        content = null;
        return 0;
      }
      ByteBuffer target = ByteBuffer.wrap(into, offset, (int) Math.min(length, left));
      int read = from.read(contentAt, target);
      if (read < 0) {
        giveUp(partition + ": its snapshot has become shorter");
        return 0;
      }
      contentAt += read;
      written += read;
      hash.update(into, offset, read);
      return read;
    } catch (IOException e) {
      giveUp(partition + ": " + e);
      return 0;
    }
  }

  private void next() throws IOException {
    if (awaited != null) {
      await(awaited);
    } else {
      awaited = source.next().toCompletableFuture();
    }
  }

  private void await(CompletableFuture<Optional<BackupSelection.Taken>> future) throws IOException {
    try {
      Optional<BackupSelection.Taken> taken = process.get(future, Duration.ofMillis(silenceMillis));
      awaited = null;
      taken.ifPresentOrElse(this::begin, this::finish);
    } catch (TimeoutException e) {
      show(BackupFormat.allocate(1).put(BackupFormat.NOTHING).flip());
    } catch (ExecutionException e) {
      giveUp(reason(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** Puts the failure of a stage into words, without what the stage has put around it. */
  private static String reason(Throwable wrapped) {
    Throwable cause = wrapped.getCause() == null ? wrapped : wrapped.getCause();
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  private void begin(BackupSelection.Taken taken) {
    SnapshotStore.Content snapshot = taken.content();
    partition = taken.partition();
    content = snapshot;
    contentAt = 0;
    try {
      contentSize = snapshot.size();
    } catch (IOException e) {
      giveUp(partition + ": " + e);
      return;
    }
    byte kind = source.isReshaped() ? BackupFormat.RESHAPED_SECTION : BackupFormat.SECTION;
    show(BackupFormat.section(kind, headerCheck, sections, taken.partition().value(), contentSize));
    lastSections.put(taken.partition(), sections++);
  }

  private void finish() {
    Optional<LayoutFrame> last =
        source.layout().map(each -> new LayoutFrame(each, lastSections, source.ofApplications()));
    ByteBuffer layout =
        last.map(each -> each.encode(headerCheck, sections)).orElse(BackupFormat.allocate(0));
    account(layout);
    byte kind = last.map(LayoutFrame::trailerKind).orElse(BackupFormat.TRAILER);
    ByteBuffer counts = BackupFormat.counts(kind, sections, written + BackupFormat.TRAILER_BYTES);
    hash.update(counts.duplicate());
    ByteBuffer seal = BackupFormat.seal(headerCheck, sections, counts, hash.digest());
    frame =
        BackupFormat.allocate(layout.remaining() + BackupFormat.TRAILER_BYTES)
            .put(layout)
            .put(counts)
            .put(seal)
            .flip();

    atEnd = true;
  }

  private void giveUp(String reason) {
    closeContent();
    awaited = null;
    frame = BackupFormat.givenUp(reason);
    atEnd = true;
  }

  private void show(ByteBuffer bytes) {
    frame = bytes;
    account(bytes);
  }

  private void account(ByteBuffer bytes) {
    hash.update(bytes.duplicate());
    written += bytes.remaining();
  }

  private void closeContent() {
    SnapshotStore.Content open = content;
    content = null;
    close(open);
  }

  private static void close(SnapshotStore.@Nullable Content open) {
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        // It was read only: nothing can be lost by that.
      }
    }
  }

  /** Nothing more is wanted: a snapshot that is still being taken is closed when it comes. */
  @Override
  public void close() {
    closeContent();
    CompletableFuture<Optional<BackupSelection.Taken>> coming = awaited;
    awaited = null;
    atEnd = true;
    frame = BackupFormat.allocate(0);
    if (coming != null) {
      var unused = coming.thenAccept(taken -> taken.ifPresent(each -> close(each.content())));
    }
  }
}
