package org.raftactors.internal.core.once;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;

/**
 * The part of a {@linkplain Recorded record} that stands in for the application.
 *
 * <pre>
 * passed:   0
 * not run:  1
 * done:     2, and for each command the length of its result or -1 (4 bytes), the result, the
 *           length of its changes (4), and the changes
 * failed:   3, place of the command (4), position of a key or {@link FailureCause} (8), text in UTF-8
 * answered: 4, {@link Outcome}
 * direct:   5, the number of {@link Direct} messages (4), for each its letter and its name as in a
 *           {@link Packet} and its result and changes as above, and then the commands as above
 * </pre>
 *
 * <p>The text of a failure names the exception's class, and the library's advice if a codec has
 * failed. It can also be {@code too-slow}, {@code key-not-owned:} with a position, {@code
 * level-not-raised}, {@code call-backlog-full} or {@code messages-differ}. These change only the
 * leader's answer, so earlier releases apply them as ordinary failures.
 *
 * <p>Verdict 5 needs format level 9, or peer level 8 in a group. For the packets {@code DUE} and
 * {@code OUTCOME}, it names the scheduled command or the call that ends. One of its messages has a
 * number only if it was a waiting letter, and then moves its target's mark. Streams get verdict 2
 * with further commands instead, and without calls and traces, so that older clients keep reading
 * them.
 */
public sealed interface Verdict {

  int size();

  void writeTo(ByteBuffer out);

  /** Reads up to the end of the buffer. */
  static Verdict read(ByteBuffer in) {
    byte code = in.get();
    return switch (code) {
      case 0 -> Empty.PASSED;
      case 1 -> Empty.NOT_RUN;
      case 2 -> Done.read(in, 0);
      case 3 -> Failed.read(in);
      case 4 -> new Answered(Outcome.decode(Buffers.take(in, in.remaining())));
      case Done.WITH_DIRECT -> Done.read(in, in.getInt());
      default -> throw new IllegalArgumentException("the verdict " + code + " is unknown");
    };
  }

  /** Tells by its first byte whether a verdict is "not run", "failed" or "answered". */
  static boolean appliesNothing(byte code) {
    return code == 1 || code == 3 || code == 4;
  }

  /** The verdicts without content. */
  enum Empty implements Verdict {
    /** The request needs no application. Its record only lets ids expire. */
    PASSED,
    /** The table might not have admitted the request. It answers, or else asks for a retry. */
    NOT_RUN;

    @Override
    public int size() {
      return 1;
    }

    @Override
    public void writeTo(ByteBuffer out) {
      out.put((byte) (this == PASSED ? 0 : 1));
    }
  }

  /**
   * What one command has done.
   *
   * @param result null if the codec could not encode it
   * @param changes as {@code Changes} has written them
   */
  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  record Run(byte @Nullable [] result, byte[] changes) {
    private static Run read(ByteBuffer in) {
      int length = in.getInt();
      byte[] result = length == -1 ? null : Buffers.take(in, length);
      return new Run(result, Buffers.take(in, in.getInt()));
    }

    private void writeTo(ByteBuffer out) {
      if (result == null) {
        out.putInt(-1);
      } else {
        out.putInt(result.length).put(result);
      }
      out.putInt(changes.length).put(changes);
    }

    public int size() {
      return 2 * Integer.BYTES + (result == null ? 0 : result.length) + changes.length;
    }
  }

  /**
   * A message that was applied after the commands of an entry. Needs format level 9.
   *
   * @param message has a number only if it was a waiting letter, which moves its target's mark
   * @param name of the scheduled command or the call that ends with this message, or else empty
   */
  record Direct(Letter message, String name, Run run) {
    private static Direct read(ByteBuffer in) {
      try {
        return new Direct(Packet.letter(in), Packet.key(in), Run.read(in));
      } catch (IndexOutOfBoundsException e) {
        throw new IllegalArgumentException("a direct message is malformed", e);
      }
    }

    public boolean wasLetter() {
      return message.number() != 0;
    }

    public int size() {
      return Packet.sizeOf(message) + Integer.BYTES + 2 * name.length() + run.size();
    }
  }

  /** All commands have returned. A packet with direct messages may have no command. */
  record Done(List<Run> runs, List<Direct> direct) implements Verdict {
    static final byte WITH_DIRECT = 5;

    public Done(List<Run> runs) {
      this(runs, List.of());
    }

    private static Done read(ByteBuffer in, int messages) {
      List<Direct> direct = messages > 0 ? new ArrayList<>(1) : List.of();
      while (direct.size() < messages) {
        direct.add(Direct.read(in));
      }
      List<Run> runs = new ArrayList<>(1);
      while (in.hasRemaining() || (runs.isEmpty() && direct.isEmpty())) {
        runs.add(Run.read(in));
      }
      return new Done(runs, direct);
    }

    /** Returns the answer to the proposer of these commands. */
    public Outcome outcome(LogEntry entry, Body body) {
      List<byte[]> results = new ArrayList<>(runs.size());
      for (Run run : runs) {
        if (run.result == null) {
          return Outcome.at(Outcome.Kind.LOST, entry);
        }
        results.add(run.result);
      }
      byte[] result = body.list() ? ResultList.encode(results) : results.get(0);
      return new Outcome(Outcome.Kind.RESULT, result, entry.index(), entry.term());
    }

    @Override
    public int size() {
      int size = direct.isEmpty() ? 1 : 1 + Integer.BYTES;
      for (Direct each : direct) {
        size += each.size();
      }
      for (Run run : runs) {
        size += run.size();
      }
      return size;
    }

    @Override
    public void writeTo(ByteBuffer out) {
      if (direct.isEmpty()) {
        out.put((byte) 2);
      } else {
        out.put(WITH_DIRECT).putInt(direct.size());
      }
      for (Direct each : direct) {
        Packet.putLetter(out, each.message);
        Packet.putKey(out, each.name);
        each.run.writeTo(out);
      }
      runs.forEach(run -> run.writeTo(out));
    }
  }

  /**
   * The command at a place has failed, so no command of the entry has any effect.
   *
   * @param place for a delivery that is too slow, the number of commands that fit into one delivery
   */
  record Failed(int place, Failure failure) implements Verdict {
    /** The text of a {@link Failure.TooSlow}. */
    private static final String TOO_SLOW = "too-slow";

    /**
     * The text of a foreign key whose refusal is not kept. The position follows as a decimal
     * number. In the field for the reason, it would use up the request's id or ticket.
     */
    private static final String FOREIGN_KEY = "key-not-owned:";

    private static Failed read(ByteBuffer in) {
      int place = in.getInt();
      long reason = in.getLong();
      String text = new String(Buffers.take(in, in.remaining()), UTF_8);
      if (text.equals(TOO_SLOW)) {
        return new Failed(place, new Failure.TooSlow());
      } else if (text.startsWith(FOREIGN_KEY)) {
        long position = Long.parseLong(text.substring(FOREIGN_KEY.length()));
        return new Failed(place, new Failure.ForeignKey(position, false));
      }
      FailureCause cause = FailureCause.of(reason);
      return new Failed(
          place,
          cause == null ? new Failure.ForeignKey(reason, true) : new Failure.Caused(cause, text));
    }

    private long reason() {
      if (failure instanceof Failure.Caused caused) {
        return caused.cause().code;
      }
      return failure instanceof Failure.ForeignKey foreign && foreign.isKept()
          ? foreign.position()
          : FailureCause.COMMAND_FAILED.code;
    }

    private String text() {
      if (failure instanceof Failure.Caused caused) {
        return caused.exception();
      } else if (failure instanceof Failure.ForeignKey foreign) {
        return foreign.isKept() ? "" : FOREIGN_KEY + foreign.position();
      }
      return TOO_SLOW;
    }

    @Override
    public int size() {
      return 1 + Integer.BYTES + Long.BYTES + text().getBytes(UTF_8).length;
    }

    @Override
    public void writeTo(ByteBuffer out) {
      out.put((byte) 3).putInt(place).putLong(reason()).put(text().getBytes(UTF_8));
    }
  }

  /** The leader has answered a request by its id, without running a command. */
  record Answered(Outcome outcome) implements Verdict {
    @Override
    public int size() {
      return 1 + Outcome.HEADER_BYTES + outcome.resultBytes();
    }

    @Override
    public void writeTo(ByteBuffer out) {
      out.put((byte) 4).put(outcome.encode());
    }
  }
}
