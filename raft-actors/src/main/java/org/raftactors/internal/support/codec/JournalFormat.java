package org.raftactors.internal.support.codec;

import java.util.List;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.log.TermRanges;
import org.raftactors.internal.core.membership.Configurations;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.SequenceIndex;
import org.raftactors.internal.core.write.WriteMark;
import org.raftactors.internal.core.write.Written;

/**
 * The formats on disk. The event {@link Written}: version, hard state, base, previous position,
 * commit hint, number of entries, CRC32C of all that, and the entries as {@link EntryFrames}. The
 * state {@link DurableState}: version, hard state, base, term ranges, sequence index with byte
 * counts, commit hint, last timestamp, written bytes, CRC32C of all that.
 *
 * <p>The first versions name the members at the base as voters and learners. The next ones have a
 * whole configuration there; the event has flags (byte, 1 = ended, 2 = exactly-once base) behind
 * its version, and the state ends with the configurations above the base (int count; index and
 * configuration each). They are written only if a first version could not say it. The state of a
 * log that has had exactly-once entries has version 4, and ends with the indexes of the first and
 * the last one.
 *
 * <p>Version 3 of the event is version 2 with a {@link WriteMark} (three longs) after the commit
 * hint. Version 5 of the state is version 4 with such a mark at its end.
 */
final class JournalFormat {

  static final int VERSION = 1;
  static final int VERSION_OF_MEMBERS = 2;
  static final int VERSION_OF_MARK = 3;
  static final int STATE_VERSION = 2;
  static final int STATE_VERSION_OF_MEMBERS = 3;
  static final int STATE_VERSION_OF_EXACTLY_ONCE = 4;
  static final int STATE_VERSION_OF_MARK = 5;

  private static final int NO_FLAGS = 0;
  private static final int ENDED = 1;
  private static final int EXACTLY_ONCE_BASE = 2;

  private static final String EVENT = "journal event";
  private static final String STATE = "snapshot of the durable state";

  private JournalFormat() {}

  static int sizeHint(Written event) {
    return 1
        + (isPlain(event) ? 0 : 1)
        + 16
        + Fields.sizeOfBase(event.base(), isPlain(event))
        + 16
        + 8
        + (event.writeMark() == null ? 0 : 3 * Long.BYTES)
        + 4
        + 4
        + EntryFrames.sizeOf(event.entries());
  }

  private static boolean isPlain(Written event) {
    return event.base().configuration().isPlain()
        && !event.ended()
        && !event.exactlyOnceBase()
        && event.writeMark() == null;
  }

  static void write(Written event, ByteWriter out) {
    WriteMark mark = event.writeMark();
    if (isPlain(event)) {
      out.putByte(VERSION);
      Fields.putHardState(out, event.hardState());
      Fields.putPlainBase(out, event.base());
    } else {
      out.putByte(mark == null ? VERSION_OF_MEMBERS : VERSION_OF_MARK);
      out.putByte(
          (event.ended() ? ENDED : NO_FLAGS)
              | (event.exactlyOnceBase() ? EXACTLY_ONCE_BASE : NO_FLAGS));
      Fields.putHardState(out, event.hardState());
      Fields.putBase(out, event.base());
    }
    Fields.putPosition(out, event.previous());
    out.putLong(event.commitHint());
    if (mark != null) {
      putMark(out, mark);
    }
    out.putInt(event.entries().size());
    out.putHeaderChecksum();
    EntryFrames.write(event.entries(), out);
  }

  static Written readEvent(byte[] bytes) {
    ByteReader in = new ByteReader(EVENT, bytes, VERSION, VERSION_OF_MARK);
    boolean plain = in.version() == VERSION;
    int flags = plain ? NO_FLAGS : in.getByte();
    if (flags != NO_FLAGS && flags != ENDED && flags != EXACTLY_ONCE_BASE) {
      throw in.malformed("it has flags " + flags + ", which only a later release knows");
    }
    HardState hardState = Fields.getHardState(in);
    SnapshotBase base = plain ? Fields.getPlainBase(in) : Fields.getBase(in);
    LogPosition previous = Fields.getPosition(in);
    long commitHint = in.getLongAtLeast(0, "commit hint");
    WriteMark mark = in.version() == VERSION_OF_MARK ? getMark(in) : null;
    int count = in.getInt();
    in.checkHeader();
    Fields.checkEntryCount(in, count);
    List<LogEntry> entries = EntryFrames.read(in, previous, count);
    return new Written(
        hardState,
        base,
        previous,
        entries,
        commitHint,
        flags == ENDED,
        flags == EXACTLY_ONCE_BASE,
        mark);
  }

  private static void putMark(ByteWriter out, WriteMark mark) {
    out.putLong(mark.index());
    out.putLong(mark.origin());
    out.putLong(mark.value());
  }

  private static WriteMark getMark(ByteReader in) {
    return new WriteMark(in.getLongAtLeast(0, "index of the mark"), in.getLong(), in.getLong());
  }

  static void write(DurableState state, ByteWriter out) {
    long[] changes = state.configurations().indexesAboveBase();
    boolean marked = !state.writeMark().equals(WriteMark.NONE);
    boolean hosted =
        marked || state.firstExactlyOnceIndex() > 0 || state.lastExactlyOnceIndex() > 0;
    boolean plain = !hosted && changes.length == 0 && state.base().configuration().isPlain();
    int version = plain ? STATE_VERSION : STATE_VERSION_OF_MEMBERS;
    out.putByte(marked ? STATE_VERSION_OF_MARK : hosted ? STATE_VERSION_OF_EXACTLY_ONCE : version);
    Fields.putHardState(out, state.hardState());
    if (plain) {
      Fields.putPlainBase(out, state.base());
    } else {
      Fields.putBase(out, state.base());
    }
    out.putLongs(state.terms().firstIndexes());
    out.putLongs(state.terms().terms());
    out.putLong(state.terms().lastIndex());
    out.putLongs(state.sequence().indexes());
    out.putLongs(state.sequence().sequenceNumbers());
    out.putLongs(state.sequence().bytesBefore());
    out.putLong(state.commitHint());
    out.putLong(state.lastTimestampMillis());
    out.putLong(state.writtenBytes());
    if (!plain) {
      out.putInt(changes.length);
      for (long index : changes) {
        out.putLong(index);
        Fields.putConfiguration(out, state.configurations().at(index));
      }
    }
    if (hosted) {
      out.putLong(state.firstExactlyOnceIndex());
      out.putLong(state.lastExactlyOnceIndex());
    }
    if (marked) {
      putMark(out, state.writeMark());
    }
    out.putHeaderChecksum();
  }

  static DurableState readState(byte[] bytes) {
    ByteReader in = new ByteReader(STATE, bytes, STATE_VERSION, STATE_VERSION_OF_MARK);
    boolean plain = in.version() == STATE_VERSION;
    HardState hardState = Fields.getHardState(in);
    SnapshotBase base = plain ? Fields.getPlainBase(in) : Fields.getBase(in);
    long[] firstIndexes = in.getLongs("term ranges");
    long[] terms = in.getLongs("terms");
    long lastIndex = in.getLongAtLeast(0, "last index");
    long[] indexes = in.getLongs("indexes");
    long[] sequenceNumbers = in.getLongs("sequence numbers");
    long[] bytesBefore = in.getLongs("byte counts");
    long commitHint = in.getLongAtLeast(0, "commit hint");
    long lastTimestamp = in.getLong();
    long writtenBytes = in.getLongAtLeast(0, "written bytes");
    Configurations configurations = base.configurations();
    int changes = plain ? 0 : in.getCount("configurations", Long.BYTES);
    for (int i = 0; i < changes; i++) {
      configurations = configurations.with(in.getLong(), Fields.getConfiguration(in));
    }
    boolean hosted = in.version() >= STATE_VERSION_OF_EXACTLY_ONCE;
    long firstExactlyOnce = hosted ? in.getLongAtLeast(0, "first exactly-once entry") : 0;
    long lastExactlyOnce = hosted ? in.getLongAtLeast(0, "last exactly-once entry") : 0;
    WriteMark mark = in.version() == STATE_VERSION_OF_MARK ? getMark(in) : WriteMark.NONE;
    in.checkHeader();
    return new DurableState(
        hardState,
        base,
        TermRanges.of(firstIndexes, terms, lastIndex),
        configurations,
        SequenceIndex.of(indexes, sequenceNumbers, bytesBefore),
        commitHint,
        lastTimestamp,
        writtenBytes,
        firstExactlyOnce,
        lastExactlyOnce,
        mark);
  }
}
