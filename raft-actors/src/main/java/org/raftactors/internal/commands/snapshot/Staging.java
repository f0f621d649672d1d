package org.raftactors.internal.commands.snapshot;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.raftactors.internal.support.monitoring.SnapshotEffort;
import org.raftactors.snapshot.SnapshotStore;

/**
 * A snapshot that is being received: a draft that grows from its beginning. What is in it counts
 * for nothing before {@link #complete}. Closed, it stays in the store, to be taken up again.
 */
final class Staging implements Closeable {

  /** Checks that a header is that of this replica's cluster and partition. */
  @FunctionalInterface
  interface OwnerCheck {
    void check(String name, SnapshotHeader header) throws UnusableSnapshotException;
  }

  private final SnapshotStore.Draft draft;
  private final String name;
  private final long sizeBytes;
  private final String hash;
  private final OwnerCheck owner;
  private final SnapshotEffort effort;
  private final Runnable published;
  private long syncedAt;

  private Staging(
      SnapshotStore.Draft draft,
      String name,
      long sizeBytes,
      String hash,
      OwnerCheck owner,
      SnapshotEffort effort,
      Runnable published) {
    this.draft = draft;
    this.name = name;
    this.sizeBytes = sizeBytes;
    this.hash = hash;
    this.owner = owner;
    this.effort = effort;
    this.published = published;
  }

  /**
   * Takes a draft up again. What a crash may have damaged in it is cut off: only whole frames stay.
   */
  static Staging resume(
      SnapshotStore.Draft draft,
      String name,
      long sizeBytes,
      String hash,
      OwnerCheck owner,
      SnapshotEffort effort,
      Runnable published)
      throws IOException {
    try {
      long good = draft.size() == 0 ? 0 : goodPrefix(draft, name, effort);
      if (good < draft.size()) {
        draft.truncate(good);
      }
      draft.expect(sizeBytes);
      Staging staging = new Staging(draft, name, sizeBytes, hash, owner, effort, published);
      staging.syncedAt = good;
      return staging;
    } catch (IOException | RuntimeException e) {
      draft.close();
      throw e;
    }
  }

  private static long goodPrefix(SnapshotStore.Draft draft, String name, SnapshotEffort effort)
      throws IOException {
    FrameReader frames;
    try {
      frames = new FrameReader(name, draft);
    } catch (UnusableSnapshotException e) {
      return 0;
    }
    try {
      frames.checkRest(effort);
    } catch (UnusableSnapshotException e) {
      // That is where the draft ends, or where it is damaged.
    }
    return frames.position();
  }

  /** Number of bytes in the draft, where the next part begins. */
  long offset() throws IOException {
    return draft.size();
  }

  void append(byte[] bytes, int offset, int length) throws IOException {
    draft.append(ByteBuffer.wrap(bytes, offset, length));
    if (draft.size() - syncedAt >= SnapshotOutput.SYNC_EVERY_BYTES.get()) {
      draft.sync();
      syncedAt = draft.size();
    }
  }

  /**
   * Checks all of it, as it stands in the store, and makes it a snapshot, durably. If it is not
   * what was announced, nothing is left of it.
   */
  SnapshotInfo complete() throws IOException {
    try {
      FrameReader frames = new FrameReader(name, draft);
      owner.check(name, frames.header());
      frames.checkRest(effort);
      if (!frames.hash().equals(hash) || draft.size() != sizeBytes) {
        throw new UnusableSnapshotException(name, "it is not the one that was announced");
      }
      SnapshotInfo info =
          new SnapshotInfo(name, frames.header(), sizeBytes, hash, frames.hasExactlyOnceState());
      if (!Snapshots.nameOf(info.position()).equals(name)) {
        throw new UnusableSnapshotException(name, "it is the one at " + info.position());
      }
      draft.publish(name);
      published.run();
      return info;
    } catch (UnusableSnapshotException e) {
      draft.discard();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    draft.close();
  }
}
