package org.raftactors.snapshot;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.raftactors.core.hosted.HostedRestore;
import org.raftactors.core.hosted.ResultMemory;
import org.raftactors.core.reshape.Span;
import org.raftactors.internal.commands.apply.HostedState;
import org.raftactors.internal.commands.apply.HostedView;

/**
 * The bytes in the chunks of kind 2, all numbers little-endian: the index above which entries
 * without effect are known, and that of the last hosted entry (longs); the {@link Shape}, if any,
 * and the sections of the table (int id, int length, bytes); and the id 0 with the length 0. A
 * section may span chunks.
 */
final class HostedSections {
  private static final int END = 0;
  private static final int INDEXES_BYTES = 8 + 8;
  private static final int SECTION_HEADER_BYTES = 4 + 4;

  private final FrameReader frames;
  private ByteBuffer rest = ByteBuffer.allocate(0);

  private HostedSections(FrameReader frames) {
    this.frames = frames;
  }

  static void write(HostedView view, OutputStream out) throws IOException {
    out.write(
        SnapshotFormat.allocate(INDEXES_BYTES)
            .putLong(view.knownAfter())
            .putLong(view.lastIndex())
            .array());
    if (view.range() != null) {
      writeSection(Shape.SECTION, Shape.write(view.range()), out);
    }
    view.image().writeTo((id, bytes) -> writeSection(id, bytes, out));
    writeSection(END, new byte[0], out);
  }

  private static void writeSection(int id, byte[] bytes, OutputStream out) throws IOException {
    out.write(
        SnapshotFormat.allocate(SECTION_HEADER_BYTES).putInt(id).putInt(bytes.length).array());
    out.write(bytes);
  }

  /**
   * Reads the hosted state of a snapshot of any version.
   *
   * @param frames stand behind the header, and afterwards before the state of the state machine
   */
  static HostedState read(FrameReader frames, long keptResultsBytes, ResultMemory memory)
      throws IOException {
    SnapshotHeader header = frames.header();
    if (!frames.hasHostedState()) {
      return HostedState.empty(
              header.partition(), keptResultsBytes, header.base().position().index())
          .shaped(header.base().configuration().fence(), null)
          .startingWith(frames.writes());
    }
    try {
      return new HostedSections(frames)
          .readInto(new HostedRestore(header.partition().value(), keptResultsBytes, memory));
    } catch (IllegalArgumentException e) {
      throw frames.unusable("its hosted state cannot be read: " + e.getMessage());
    }
  }

  private HostedState readInto(HostedRestore restore) throws IOException {
    ByteBuffer indexes = take(INDEXES_BYTES);
    ByteBuffer section = take(SECTION_HEADER_BYTES);
    Span range = null;
    if (section.getInt(0) == Shape.SECTION) {
      range = Shape.read(take(section.getInt(4)));
      section = take(SECTION_HEADER_BYTES);
    }
    while (section.getInt(0) != END) {
      restore.section(section.getInt(0), take(section.getInt(4)).array());
      section = take(SECTION_HEADER_BYTES);
    }
    SnapshotHeader header = frames.header();
    return new HostedState(
            header.partition(), restore.finish(), indexes.getLong(0), indexes.getLong(8))
        .shaped(header.base().configuration().fence(), range)
        .startingWith(frames.writes());
  }

  private ByteBuffer take(int length) throws IOException {
    if (length < 0 || length > rest.remaining() + frames.remaining()) {
      throw frames.unusable("a section of its hosted state cannot have " + length + " bytes");
    }
    byte[] taken = new byte[length];
    for (int filled = 0; filled < length; ) {
      if (!rest.hasRemaining()) {
        if (!frames.next() || frames.isInState()) {
          throw frames.unusable("its hosted state has no end");
        }
        rest = frames.data();
      }
      int part = Math.min(length - filled, rest.remaining());
      rest.get(taken, filled, part);
      filled += part;
    }
    return ByteBuffer.wrap(taken).order(ByteOrder.LITTLE_ENDIAN);
  }
}
