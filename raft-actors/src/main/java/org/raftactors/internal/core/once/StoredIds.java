package org.raftactors.internal.core.once;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.post.IdRows;

/**
 * The request ids in rows, as a leader sees them during one round. Only leaders read these rows.
 *
 * <pre>
 * name:  id (16 bytes), and the owner (16) if another owner has that name in the section
 * value: owner (16), fingerprint (8), log (8), {@link Outcome}
 * </pre>
 *
 * <p>The <i>log</i> stands for the partition and generation whose entry the outcome names. A
 * record's <i>slot</i> is the number of the section, plus four for the longer name.
 */
public final class StoredIds {

  static final int SLOTS = 2 * IdSections.COUNT;
  private static final int ID_BYTES = 2 * Long.BYTES;
  private static final int OUTCOME = ID_BYTES + 2 * Long.BYTES;

  private final IdSections sections = new IdSections();
  private final IdRows rows;
  private final long log;
  private final int dropped;

  /** One bit for each section in which the last search has met the id under another owner. */
  private int shared;

  /** Begins a round by dropping the expired sections from its draft of the rows. */
  StoredIds(TableState table, IdRows draft, long log) {
    table.sections.rows(table.clock()).forEach(sections::add);
    this.rows = draft;
    this.log = log;
    this.dropped = sections.expired(0);
    sections.drop(dropped);
    draft.drop(dropped);
  }

  /** Tells whether the id of a request may be in rows. Those of an operator's packets never are. */
  public static boolean covers(ExactlyOnceEntry request) {
    return request instanceof Once && request.body().packet() == null;
  }

  /** Returns the sections that the first record of the round must drop. */
  public int dropped() {
    return dropped;
  }

  /** Returns the answer to a repeated request, or null if no section has its id. */
  public @Nullable Outcome find(Envelope request) {
    Once once = (Once) request.entry();
    Outcome found = null;
    shared = 0;
    for (int section = 0; section < IdSections.COUNT; section++) {
      byte[] value = sections.holdsIds(section) ? find(section, request) : null;
      if (value != null && (found == null || found.kind() == Outcome.Kind.MISMATCH)) {
        ByteBuffer in = ByteBuffer.wrap(value).position(ID_BYTES);
        long stored = in.getLong();
        found = Outcome.decode(Arrays.copyOfRange(value, OUTCOME, value.length));
        found = in.getLong() == log ? found : found.withoutEntry();
        found = stored == once.fingerprint() ? found : Fingerprints.mismatch(stored);
      }
    }
    return found;
  }

  /** {@link Envelope#NO_OWNER} matches every owner, as it does on the heap. */
  private byte @Nullable [] find(int section, Envelope request) {
    long position = request.entry().position();
    byte[] value = rows.get(section, position, name(request, false));
    if (value == null) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(value);
    Id owner = new Id(in.getLong(), in.getLong());
    if (owner.equals(request.owner())) {
      return value;
    }
    shared |= 1 << section;
    return owner.equals(Envelope.NO_OWNER) || request.owner().equals(Envelope.NO_OWNER)
        ? value
        : rows.get(section, position, name(request, true));
  }

  /** Stores or renews the id that {@link #find} has just looked for, and returns its slot. */
  public int keep(Envelope request, Outcome outcome) {
    long ttlMillis = ((Once) request.entry()).ttlMillis();
    int section = sections.choose(0, ttlMillis);
    int slot = (shared & (1 << section)) == 0 ? section : section + IdSections.COUNT;
    sections.keep(section, 0, ttlMillis);
    write(rows, slot, request, log, outcome);
    return slot;
  }

  /** Tells whether a request asks to {@linkplain Fingerprints#RESERVED reserve} its id. */
  public static boolean reserves(Envelope request) {
    return ((Once) request.entry()).fingerprint() == Fingerprints.RESERVED && request.renews();
  }

  /** Answers a request whose id is kept. A renewal without commands has no use for the result. */
  public static Outcome answerTo(Envelope request, LogEntry entry, Outcome first) {
    return request.entry().body().isEmpty() ? Outcome.at(Outcome.Kind.DONE, entry) : first;
  }

  /** Writes the row that a leader has decided on. */
  public static void write(IdRows rows, int slot, Envelope request, long log, Outcome outcome) {
    Once once = (Once) request.entry();
    ByteBuffer value = ByteBuffer.allocate(OUTCOME + Outcome.HEADER_BYTES + outcome.resultBytes());
    outcome.writeTo(put(request.owner(), value).putLong(once.fingerprint()).putLong(log));
    byte[] name = name(request, slot >= IdSections.COUNT);
    rows.put(slot % IdSections.COUNT, once.position(), name, value.array());
  }

  private static byte[] name(Envelope request, boolean withOwner) {
    ByteBuffer name = ByteBuffer.allocate(withOwner ? 2 * ID_BYTES : ID_BYTES);
    put(((Once) request.entry()).id(), name);
    return (withOwner ? put(request.owner(), name) : name).array();
  }

  private static ByteBuffer put(Id id, ByteBuffer out) {
    return out.putLong(id.high()).putLong(id.low());
  }
}
