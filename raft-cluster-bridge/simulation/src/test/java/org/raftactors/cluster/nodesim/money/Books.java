package org.raftactors.cluster.nodesim.money;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.raftactors.SnapshotView;
import org.raftactors.cluster.nodesim.state.DiskLedger;

/**
 * The accounts and the stored messages in the snapshots of all partitions. They are read by the
 * layouts in the comments of {@code SnapshotWriter} and {@code LetterRows}, without the product's
 * code for rows or messages.
 */
public final class Books {

  private static final int VERSION_AT = 8;
  private static final int FIRST_VERSION_WITH_FLOOR = 4;
  private static final int FIRST_VERSION_WITH_INHERITED_FLOOR = 5;
  private static final int SEED_FLAG_WITHOUT_FLOOR = 21;
  private static final int FIRST_SECTION_OF_IDS = 5;
  private static final int SECTION_OF_SCHEDULED = 9;
  private static final int SECTION_OF_CALLS = 12;
  private static final int BYTES_OF_TRACE = 25;

  /** A stored message, or without a command its mark. */
  record Mark(long number, long millis, long previous, long hash, String command) {
    static final Mark NONE = new Mark(0, Long.MIN_VALUE, 0, 0, "");
  }

  /** What the two keys of a pair have stored about its messages. */
  static final class Numbers {
    final List<Mark> waiting = new ArrayList<>();
    Mark sent = Mark.NONE;
    Mark received = Mark.NONE;
    boolean isStalled;

    /** The log time at which the target has retired its mark, or found it alone. */
    OptionalLong retiredAt = OptionalLong.empty();

    /** Tells whether the target's mark is retired, and the sender has forgotten or begun again. */
    boolean isMarkOutlived() {
      return retiredAt.isPresent()
          && (sent.number == 0 || (settled() == 0 && waiting.get(0).millis > received.millis));
    }

    /** Tells whether the target keeps a mark that it has not begun to forget. */
    boolean hasLiveMark() {
      return received.number > 0 && retiredAt.isEmpty();
    }

    long settled() {
      return sent.number - waiting.size();
    }

    /** The target's last message must be the sender's last, or come just before a waiting one. */
    boolean fit() {
      return isMarkOutlived()
          || (received.number == sent.number && received.hash == sent.hash)
          || waiting.stream()
              .anyMatch(
                  each -> each.number == received.number + 1 && each.previous == received.hash);
    }
  }

  final Map<String, List<Booking>> bookings = new TreeMap<>();

  /** The numbers by {@link Money#nameOf the name} of their pair. */
  final Map<String, Numbers> pairs = new TreeMap<>();

  final Set<Order> scheduled = new HashSet<>();

  /** The values of the rows of calls. Each has the text of its order among its bytes. */
  final List<String> calls = new ArrayList<>();

  private boolean hasIds;
  private long highestFloor = Long.MIN_VALUE;

  /** Adds the state of one partition, and closes the view. */
  public void add(SnapshotView view) throws IOException {
    try (view) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      view.writeTo(bytes);
      add(bytes.toByteArray());
    }
  }

  /** Adds the state of one partition. A state on the heap has no accounts. */
  public void add(byte[] state) {
    ByteBuffer in = ByteBuffer.wrap(state);
    if (in.getInt(0) != DiskLedger.SNAPSHOT_BEGINNING) {
      return;
    }
    int seedFlag = SEED_FLAG_WITHOUT_FLOOR;
    if (in.get(VERSION_AT) >= FIRST_VERSION_WITH_FLOOR) {
      highestFloor = Math.max(highestFloor, in.getLong(seedFlag));
      seedFlag += (in.get(VERSION_AT) >= FIRST_VERSION_WITH_INHERITED_FLOOR ? 3 : 1) * Long.BYTES;
    }
    in.position(seedFlag + 1 + (in.get(seedFlag) == 0 ? 0 : 16) + Integer.BYTES);
    int section = 0;
    String key = "";
    for (int tag = in.get(); tag != 0; tag = in.get()) {
      switch (tag) {
        case 1 -> key = text(item(in));
        case 2 -> addRow(section, key, item(in), item(in));
        case 4 -> in.position(in.position() + Long.BYTES);
        default -> section = in.get();
      }
    }
  }

  private void addRow(int section, String key, ByteBuffer name, ByteBuffer value) {
    if (section == 0) {
      if (Bank.has(key) && text(name).startsWith(Bank.BOOKING)) {
        Booking booking = Booking.parse(text(value));
        bookings.computeIfAbsent(booking.account(), any -> new ArrayList<>()).add(booking);
      }
      return;
    } else if (section >= FIRST_SECTION_OF_IDS) {
      hasIds |= section < SECTION_OF_SCHEDULED;
      if (section == SECTION_OF_SCHEDULED) {
        scheduled.add(Order.parse(text(value)));
      } else if (section == SECTION_OF_CALLS) {
        calls.add(text(value));
      }
      return;
    }
    String other = text(name.slice(Integer.BYTES, name.getInt(0)));
    long number = value.getLong();
    int traceBytes = section == 1 && number < 0 ? BYTES_OF_TRACE : 0;
    Mark mark =
        new Mark(
            traceBytes > 0 ? -number : number,
            value.getLong(),
            value.getLong(),
            value.getLong(),
            section == 1 ? text(value.position(value.position() + traceBytes)).strip() : "");
    String pair = section == 3 ? Money.nameOf(other, key) : Money.nameOf(key, other);
    Numbers numbers = pairs.computeIfAbsent(pair, any -> new Numbers());
    switch (section) {
      case 1 -> numbers.waiting.add(mark);
      case 2 -> numbers.sent = mark;
      case 3 -> {
        numbers.received = mark;
        if (value.hasRemaining()) {
          numbers.retiredAt = OptionalLong.of(value.getLong(value.position() + 1));
        }
      }
      default -> numbers.isStalled = true;
    }
  }

  private static ByteBuffer item(ByteBuffer in) {
    int length = 0;
    int part = 0x80;
    for (int shift = 0; part >= 0x80; shift += 7) {
      part = in.get() & 0xff;
      length |= (part & 0x7f) << shift;
    }
    ByteBuffer item = in.slice(in.position(), length);
    in.position(in.position() + length);
    return item;
  }

  private static String text(ByteBuffer bytes) {
    return UTF_8.decode(bytes).toString();
  }

  /** Returns the last booking of an account as a text, which is empty without a booking. */
  public String lastBooking(String account) {
    List<Booking> all = bookings.getOrDefault(account, List.of());
    return all.isEmpty() ? "" : all.get(all.size() - 1).toString();
  }

  /** Returns the names of the pairs whose numbers do not fit. */
  public List<String> misfits() {
    return pairs.keySet().stream().filter(name -> !pairs.get(name).fit()).toList();
  }

  public boolean hasWaitingMessages() {
    return pairs.values().stream().anyMatch(numbers -> !numbers.waiting.isEmpty());
  }

  boolean hasCall(Order call) {
    return calls.stream().anyMatch(each -> each.contains(call.toString()));
  }

  long highestFloor() {
    return highestFloor;
  }

  /** Returns the pairs that must be forgotten, except those with times after some log time. */
  public List<String> pairsUpTo(long millis) {
    return pairs.keySet().stream()
        .filter(name -> pairs.get(name).retiredAt.orElse(pairs.get(name).received.millis) <= millis)
        .toList();
  }

  /** Tells whether any request id is stored as a row. */
  public boolean hasIds() {
    return hasIds;
  }

  /** Returns the sum of all balances. */
  long cents() {
    return bookings.values().stream().mapToLong(all -> all.get(all.size() - 1).balance()).sum();
  }
}
