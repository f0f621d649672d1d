package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.apply.ExactlyOnceView;
import org.raftactors.internal.core.once.ExactlyOnceRestore;
import org.raftactors.internal.core.once.ResultMemory;
import org.raftactors.internal.core.reshape.Span;

/**
 * The bytes in the chunks of kind 2, all numbers little-endian: the index above which entries
 * without effect are known, and that of the last exactly-once entry (longs); the {@link Shape}, if
 * any, and the sections of the table (int id, int length, bytes); and the id 0 with the length 0. A
 * section may span chunks.
 */
final class ExactlyOnceSections {
  private static final int END = 0;
  private static final int INDEXES_BYTES = 8 + 8;
  private static final int SECTION_HEADER_BYTES = 4 + 4;

  private final FrameReader frames;
  private ByteBuffer rest = ByteBuffer.allocate(0);

  private ExactlyOnceSections(FrameReader frames) {
    this.frames = frames;
  }

  static void write(ExactlyOnceView view, OutputStream out) throws IOException {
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
   * Reads the exactly-once state of a snapshot of any version.
   *
   * @param frames stand behind the header, and afterwards before the state of the state machine
   */
  static ExactlyOnceState read(FrameReader frames, long keptResultsBytes, ResultMemory memory)
      throws IOException {
    SnapshotHeader header = frames.header();
    if (!frames.hasExactlyOnceState()) {
      return ExactlyOnceState.empty(
              header.partition(), keptResultsBytes, header.base().position().index())
          .shaped(header.base().configuration().fence(), null)
          .startingWith(frames.writes());
    }
    try {
      return new ExactlyOnceSections(frames)
          .readInto(new ExactlyOnceRestore(header.partition().value(), keptResultsBytes, memory));
    } catch (IllegalArgumentException e) {
      throw frames.unusable("its exactly-once state cannot be read: " + e.getMessage());
    }
  }

  private ExactlyOnceState readInto(ExactlyOnceRestore restore) throws IOException {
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
    return new ExactlyOnceState(
            header.partition(), restore.finish(), indexes.getLong(0), indexes.getLong(8))
        .shaped(header.base().configuration().fence(), range)
        .startingWith(frames.writes());
  }

  private ByteBuffer take(int length) throws IOException {
    if (length < 0 || length > rest.remaining() + frames.remaining()) {
      throw frames.unusable("a section of its exactly-once state cannot have " + length + " bytes");
    }
    byte[] taken = new byte[length];
    for (int filled = 0; filled < length; ) {
      if (!rest.hasRemaining()) {
        if (!frames.next() || frames.isInState()) {
          throw frames.unusable("its exactly-once state has no end");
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
