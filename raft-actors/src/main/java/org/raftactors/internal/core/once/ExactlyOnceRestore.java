package org.raftactors.internal.core.once;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.once.Outcome.Kind;

/**
 * Makes one table from the sections of an {@link ExactlyOnceImage}. Without any, the table is
 * empty.
 */
public final class ExactlyOnceRestore {
  /** The results may exceed their bound by one part in so many, so that they are seldom sorted. */
  private static final int SLACK_PART = 4;

  private final long partition;
  private final long keptResultBytes;
  private final ResultMemory memory;

  /** The records that were read since the results were last sorted by their age. */
  private final List<KeptResults.Holder> holders = new ArrayList<>();

  private long heldBytes;

  private Ranges skipped = Ranges.EMPTY;
  private @Nullable TableState state;
  private @Nullable LaneState lane;

  /**
   * Begins a table.
   *
   * @param partition the partition, as the ids of its lanes name it
   * @param keptResultBytes memory for results, beyond which large and old results are lost
   * @param memory bounds the results too, even before the last section
   */
  public ExactlyOnceRestore(long partition, long keptResultBytes, ResultMemory memory) {
    this.memory = memory;
    this.partition = partition;
    this.keptResultBytes = keptResultBytes;
  }

  /**
   * Reads the next section.
   *
   * @param id its id
   * @param bytes its content
   * @throws IllegalArgumentException if it is unknown or malformed
   */
  public void section(int id, byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      do {
        read(RowKind.of(id, in.get()), in);
      } while (in.hasRemaining());
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("section " + id + " is cut off", e);
    }
    long allowance = Math.min(keptResultBytes, memory.allowance());
    if (heldBytes - allowance > allowance / SLACK_PART) {
      keepNewestResults();
    }
    memory.hold(Math.min(heldBytes, allowance)); // the slack must not displace others' results
  }

  /** Returns the encoded size of the results that were read and not dropped. */
  long heldBytes() {
    return heldBytes;
  }

  /** Sections are not ordered by age, so the results that were kept before are sorted in again. */
  private void keepNewestResults() {
    if (state != null) {
      state.results.moveTo(holders);
      holders.sort(Comparator.comparingLong(holder -> holder.outcome().index()));
      holders.forEach(state.results::add);
      holders.clear();
      heldBytes = state.results.trim(memory.allowance());
    }
  }

  private void hold(KeptResults.Holder holder) {
    holders.add(holder);
    heldBytes += holder.outcome().resultBytes();
  }

  /** {@return the table, after the last section} */
  public ExactlyOnceTable finish() {
    keepNewestResults();
    memory.hold(heldBytes);
    return new ExactlyOnceTable(partition, keptResultBytes, state, new Skipped(skipped));
  }

  private void read(RowKind kind, ByteBuffer in) {
    switch (kind) {
      case TIME -> {
        require(state == null, "the time is there twice");
        state = new TableState(partition, keptResultBytes, in.getLong());
      }
      case LANE, CLOSED_LANE -> readLane(in, kind == RowKind.CLOSED_LANE);
      case RECORD -> readRecord(in);
      case ID -> state().ids.add(receipt(Envelope.NO_OWNER, in));
      case OWNED_ID -> state().ids.add(receipt(owner(in), in));
      case ID_SECTION -> {
        long number = in.getLong();
        require(number >= 0 && number < IdSections.COUNT, "a section of ids is unknown");
        state().sections.add(new IdSections.Row((int) number, duration(in), duration(in)));
      }
      case OPEN_TICKET -> {
        Deferred ticket = deferred(Envelope.NO_OWNER, in);
        require(state().tickets.outcomeOf(ticket.key()) == null, "a settled ticket is open");
        state().tickets.open.put(ticket);
      }
      case SETTLED_TICKET -> {
        Receipts.Receipt receipt = receipt(Envelope.NO_OWNER, in);
        require(state().tickets.open.get(receipt.key) == null, "an open ticket is settled");
        state().tickets.settled.add(receipt);
      }
      case TIMER -> state().timers.pending.put(deferred(Envelope.NO_OWNER, in));
      case OWNED_TIMER -> state().timers.pending.put(deferred(owner(in), in));
      case SKIPPED -> skipped = skipped.plus(in.getLong(), in.getLong());
      default -> throw new AssertionError(kind);
    }
  }

  private void readLane(ByteBuffer in, boolean closed) {
    LaneId id = new LaneId(in.getLong(), in.getLong());
    long ttlMillis = duration(in);
    long leftMillis = duration(in);
    long head = in.getLong();
    long floor = in.getLong();
    Ranges lost = Ranges.EMPTY;
    for (int left = in.getInt(); left > 0; left--) {
      lost = lost.plus(in.getLong(), in.getLong());
    }
    require(floor >= 0 && lost.highest() <= head, "a lane's head or floor is too low");
    LaneState read = new LaneState(id, closed, ttlMillis, leftMillis, head, floor, lost);
    state().lanes.add(read);
    lane = read;
  }

  private void readRecord(ByteBuffer in) {
    long number = in.getLong();
    long position = in.getLong();
    Outcome outcome = outcome(in);
    if (lane == null || !lane.fitsNext(number, outcome)) {
      throw new IllegalArgumentException("the record " + number + " does not fit into a lane");
    }
    hold(lane.record(number, position, outcome));
  }

  private Receipts.Receipt receipt(Id owner, ByteBuffer in) {
    Receipts.Receipt receipt =
        new Receipts.Receipt(key(in), owner, in.getLong(), duration(in), outcome(in));
    if (receipt.outcome().kind() == Kind.RESULT) {
      hold(receipt);
    }
    return receipt;
  }

  private Outcome outcome(ByteBuffer in) {
    return Outcome.decode(tail(in));
  }

  private static Deferred deferred(Id owner, ByteBuffer in) {
    Deferred deferred =
        new Deferred(key(in), owner, in.getLong(), in.getLong(), duration(in), tail(in));
    require(!deferred.body().isEmpty(), "a ticket or timer has no command");
    return deferred;
  }

  private static Id owner(ByteBuffer in) {
    return new Id(in.getLong(), in.getLong());
  }

  private static Key key(ByteBuffer in) {
    return new Key(in.getLong(), in.getLong(), in.getLong());
  }

  private static byte[] tail(ByteBuffer in) {
    return Buffers.take(in, in.getInt());
  }

  private static long duration(ByteBuffer in) {
    long millis = in.getLong();
    if (millis < 0 || millis > ExactlyOnceEntry.MAX_DURATION_MILLIS) {
      throw new IllegalArgumentException(millis + " ms is no duration up to a hundred years");
    }
    return millis;
  }

  private TableState state() {
    if (state == null) {
      throw new IllegalArgumentException("a row comes before the time");
    }
    return state;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
