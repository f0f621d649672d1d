package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.SnapshotReader;

/**
 * The state in a snapshot as a stream. Each byte is checked before it is handed out; the end is
 * reported only if the whole snapshot is good.
 */
final class SnapshotInput extends InputStream implements SnapshotReader {

  private final FrameReader frames;
  private final LongConsumer progress;
  private final BooleanSupplier abandoned;
  private ByteBuffer rest = ByteBuffer.allocate(0);
  private boolean atEnd;
  private @Nullable IOException failure;

  /**
   * A stream at the beginning of the state.
   *
   * @param frames of the snapshot
   * @param progress told of the bytes that were read, part by part
   * @param abandoned asked for each part; once true, reading fails
   */
  SnapshotInput(FrameReader frames, LongConsumer progress, BooleanSupplier abandoned) {
    this.frames = frames;
    this.progress = progress;
    this.abandoned = abandoned;
  }

  @Override
  public long index() {
    return frames.header().base().position().index();
  }

  @Override
  public long term() {
    return frames.header().base().position().term();
  }

  @Override
  public InputStream state() {
    return this;
  }

  /** Tells whether a {@code DiskMachine} wrote the state. Nothing must have been read before. */
  boolean holdsRows() throws IOException {
    return more() && SnapshotOfDiskMachineException.appliesTo(rest.slice(), frames.writes());
  }

  /** The failure that ended reading, also if the reader has caught it; null if there was none. */
  @Nullable IOException failure() {
    return failure;
  }

  @Override
  public int read() throws IOException {
    return more() ? rest.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, into.length);
    if (length == 0) {
      return 0;
    }
    if (!more()) {
      return -1;
    }
    int part = Math.min(length, rest.remaining());
    rest.get(into, offset, part);
    return part;
  }

  @Override
  public int available() {
    return rest.remaining();
  }

  private boolean more() throws IOException {
    if (rest.hasRemaining()) {
      return true;
    }
    if (failure != null) {
      throw failure; // a reader that goes on after a failure gets no further
    }
    if (atEnd) {
      return false;
    }
    try {
      if (abandoned.getAsBoolean()) {
        throw new InterruptedIOException("the replica that restores this snapshot has ended");
      }
      do {
        atEnd = !frames.next();
      } while (!atEnd && !frames.isInState());
    } catch (IOException e) {
      failure = e;
      throw e;
    }
    if (!atEnd) {
      rest = frames.data();
      progress.accept(rest.remaining());
    }
    return !atEnd;
  }

  /** Reads what is left and so checks all of it. */
  void drain() throws IOException {
    rest = ByteBuffer.allocate(0);
    while (more()) {
      rest = ByteBuffer.allocate(0);
    }
  }
}
