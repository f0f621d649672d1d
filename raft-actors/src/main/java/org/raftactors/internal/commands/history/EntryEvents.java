package org.raftactors.internal.commands.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.RejectCause;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.calls.CallValue;
import org.raftactors.internal.commands.history.KeyEvent.Ending;
import org.raftactors.internal.commands.history.KeyEvent.Outcome;
import org.raftactors.internal.commands.history.KeyEvent.Source;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.post.KeyItems;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Failure;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LoggedIds;

/** Tells what one applied entry has meant for one key. Used by one thread. */
final class EntryEvents {

  private static final byte[] NONE = new byte[0];
  private static final int MOST_EFFECTS = 100;

  private final ReadHistory asked;
  private final Codec<?> codec;
  private final LogEntry entry;
  private final boolean isApplied;
  private final Envelope read;
  private final Body body;
  private final @Nullable Verdict verdict;
  private final List<Verdict.Direct> direct;
  private final String idHash;
  private int keyless;

  /** Reads an entry of the kind {@code COMMAND} or {@code HOSTED}. */
  EntryEvents(ReadHistory asked, Codec<?> codec, LogEntry entry, boolean isApplied) {
    this.asked = asked;
    this.codec = codec;
    this.entry = entry;
    this.isApplied = isApplied;
    Payload bytes = entry.payload();
    if (entry.kind() == EntryKind.COMMAND) {
      Body plain = Body.of(new Command("", bytes.bytes(), bytes.offset(), bytes.length()));
      this.read = new Envelope(new ExactlyOnceEntry.Plain(0, plain), Envelope.NO_OWNER, 0);
    } else {
      this.read = Envelope.decode(bytes);
    }
    Recorded record = Recorded.of(entry);
    this.verdict = record == null ? null : record.verdict();
    this.direct =
        isApplied && asked.idHashes().isEmpty() && verdict instanceof Verdict.Done done
            ? done.direct()
            : List.of();
    this.body = read.entry().body();
    this.idHash = LoggedIds.of(read.entry());
  }

  /**
   * Returns the number of its commands, answers or marks, and of its direct messages. It is 0 if
   * the entry has another request id.
   */
  int places() {
    boolean hasOtherId = !asked.idHashes().isEmpty() && !asked.idHashes().contains(idHash);
    return hasOtherId ? 0 : placesOfBody() + direct.size();
  }

  private int placesOfBody() {
    Packet packet = body.packet();
    return packet != null
            && (packet.kind() == Packet.Kind.OUTCOME || packet.kind() == Packet.Kind.RESET)
        ? packet.letters().size()
        : body.commands().size();
  }

  /** Returns the number of commands so far whose key could not be told. */
  int keyless() {
    return keyless;
  }

  /** Returns null unless the place concerns the key. */
  @Nullable KeyEvent at(int place) {
    if (place >= placesOfBody()) {
      Verdict.Direct it = direct.get(place - placesOfBody());
      return eventOf(
          Command.of(it.message().body()), it.message(), it.run(), Ending.of(Outcome.APPLIED));
    }
    Packet packet = body.packet();
    Letter letter = packet == null ? null : packet.letters().get(place);
    if (packet != null && packet.kind() == Packet.Kind.RESET) {
      // Each pair has its present mark, and then its new mark.
      return place % 2 == 1 ? drop(packet.letters().get(place)) : null;
    } else if (letter != null && body.commands().isEmpty()) {
      return letter.from().equals(asked.key()) ? answer(letter) : null;
    }
    Ending ending = endingAt(place);
    if (ending == null) {
      return null;
    }
    Verdict.Run run = verdict instanceof Verdict.Done done ? done.runs().get(place) : null;
    return eventOf(body.commands().get(place), letter, run, ending);
  }

  private @Nullable KeyEvent eventOf(
      Command command, @Nullable Letter letter, Verdict.@Nullable Run run, Ending ending) {
    Effects effects = new Effects();
    Changes.read(run == null ? NONE : run.changes(), effects);
    if (letter == null ? !isOwn(command, effects) : !letter.to().equals(asked.key())) {
      return effects.items.isEmpty() || !asked.idHashes().isEmpty()
          ? null
          : event(Source.OTHER_KEY, "", 0, ending, effects.items, effects.tooMany);
    }
    List<Letter> items = new ArrayList<>();
    items.add(KeyItems.of("command", NONE, 0, 0, command.toArray()));
    byte[] result = run == null ? null : run.result();
    if (verdict instanceof Verdict.Answered first && !body.list()) {
      result = first.outcome().result();
    }
    if (result != null) {
      items.add(KeyItems.of("result", NONE, 0, 0, result));
    }
    items.addAll(effects.items);
    int omitted = effects.tooMany + effects.ofOthers;
    return letter == null
        ? event(source(), "", 0, ending, items, omitted)
        : event(Source.MESSAGE, letter.from(), letter.number(), ending, items, omitted);
  }

  private KeyEvent answer(Letter outcome) {
    byte[] command = CallOutcome.commandOf(outcome);
    List<Letter> items =
        command == null ? List.of() : List.of(KeyItems.of("command", NONE, 0, 0, command));
    return event(Source.CALL, outcome.to(), 0, Ending.of(Outcome.ANSWERED), items, 0);
  }

  private @Nullable KeyEvent drop(Letter mark) {
    long number = mark.isDropped() ? mark.number() : mark.notedDrop();
    return number > 0 && mark.to().equals(asked.key())
        ? event(Source.MESSAGE, mark.from(), number, Ending.of(Outcome.DROPPED), List.of(), 0)
        : null;
  }

  private KeyEvent event(
      Source source, String from, long number, Ending ending, List<Letter> items, int omitted) {
    byte[] packet = new Packet(Packet.Kind.ANSWER, items).encode();
    String id = source == Source.REQUEST ? idHash : "";
    long millis = entry.timestampMillis();
    return new KeyEvent(
        entry.index(), millis, source, from, number, id, ending, 1, packet, omitted);
  }

  private Source source() {
    if (read.entry() instanceof ExactlyOnceEntry.Fire) {
      return Source.TIMER;
    }
    return read.entry() instanceof ExactlyOnceEntry.Decide ? Source.TICKET : Source.REQUEST;
  }

  /** Returns null for a second copy, and for a command that has only been put off. */
  private @Nullable Ending endingAt(int place) {
    if (isApplied) {
      return Ending.of(Outcome.APPLIED);
    } else if (verdict instanceof Verdict.Failed failed && place == failed.place()) {
      return failure(failed);
    } else if (body.packet() != null) {
      return null; // The relay delivers it again.
    } else if (verdict instanceof Verdict.Failed) {
      return Ending.of(Outcome.UNDONE);
    } else if (verdict instanceof Verdict.Answered answered) {
      return switch (answered.outcome().kind()) {
        case RESULT, LOST -> asked.idHashes().isEmpty() ? null : Ending.of(Outcome.REPEATED);
        case MISMATCH -> new Ending(Outcome.FAILED, "request-id-reused", "");
        default -> null;
      };
    }
    // A plain command has no copies, so the state machine has refused it.
    boolean isRefused = verdict == null && read.entry() instanceof ExactlyOnceEntry.Plain;
    return isRefused ? Ending.of(Outcome.FAILED) : null;
  }

  private @Nullable Ending failure(Verdict.Failed failed) {
    if (failed.failure() instanceof Failure.Caused caused) {
      String thrown = caused.exception();
      String cause = Declined.of(caused.cause(), thrown).rejection().code();
      boolean isDivided =
          body.packet() != null
              && failed.place() > 0
              && thrown.startsWith(Changes.OutcomeTooLargeException.STORED_NAME);
      return isDivided
          ? null
          : new Ending(Outcome.FAILED, cause, thrown.equals(cause) ? "" : thrown);
    }
    return failed.failure() instanceof Failure.ForeignKey
        ? new Ending(Outcome.FAILED, RejectCause.KEY_NOT_OWNED.code(), "")
        : null;
  }

  /**
   * Tells whether a caller's command belongs to the key. The position comes last, because two keys
   * can share it, and a batch has only that of its first key. A plain command has the position 0.
   */
  private boolean isOwn(Command command, Effects effects) {
    boolean hasOwner = !read.owner().equals(Envelope.NO_OWNER);
    boolean hasAddress = hasOwner || read.entry().position() != 0;
    boolean isAddressed =
        hasOwner ? read.owner().equals(asked.owner()) : read.entry().position() == asked.position();
    if (!body.list() && hasAddress && (hasOwner || !isAddressed)) {
      return isAddressed;
    }
    Optional<String> named = keyOf(codec, command);
    if (named.isPresent()) {
      return named.get().equals(asked.key());
    } else if (effects.ofOthers > 0 || !effects.items.isEmpty()) {
      // Only an address can tell to which of several changed keys a command belongs.
      return effects.ofOthers == 0 || (!effects.items.isEmpty() && (isAddressed || !hasAddress));
    }
    keyless += hasAddress ? 0 : 1;
    return hasAddress && isAddressed;
  }

  private static <C> Optional<String> keyOf(Codec<C> codec, Command command) {
    try {
      return codec instanceof KeyedCodec<C>
          ? KeyedCodec.keyOf(codec, CodecCalls.decode(codec, command.toArray()))
          : Optional.empty();
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      return Optional.empty(); // An earlier build may have written the command.
    }
  }

  /** Collects the first changes that one command has made to the key. */
  private final class Effects implements Changes.Visitor {
    final List<Letter> items = new ArrayList<>(0);
    int tooMany;
    int ofOthers;
    private final byte[] own = asked.key().getBytes(UTF_8);
    private byte[] lastCall = NONE;
    private long weight;

    @Override
    public void visit(Changes.Kind kind, byte[] key, byte[] first, byte[] second) {
      if (kind == Changes.Kind.CLOCK) {
        return;
      } else if (!Arrays.equals(key, own)) {
        ofOthers++;
      } else if (items.size() == MOST_EFFECTS || weight >= Letter.MAX_WEIGHT) {
        tooMany++;
      } else {
        Letter item = describe(kind, first, second);
        weight += item.weight();
        items.add(item);
      }
    }

    private Letter describe(Changes.Kind kind, byte[] name, byte[] value) {
      return switch (kind) {
        case PUT -> KeyItems.of("row", name, 0, 0, value);
        case DELETE -> KeyItems.of("row-deleted", name, 0, 0, NONE);
        case DELETE_RANGE -> KeyItems.of("rows-deleted", name, 0, 0, value);
        case SEND -> KeyItems.of("message", name, 0, 0, value);
        case SCHEDULE -> schedule(name, value);
        case CALL -> {
          lastCall = name;
          String words = "call " + CallValue.kindOf(value);
          yield KeyItems.of(words, name, 0, 0, CallValue.requestOf(value));
        }
        default -> throw new IllegalArgumentException(kind + " changes no key");
      };
    }

    private Letter schedule(byte[] name, byte[] timed) {
      if (timed.length == 0) {
        return KeyItems.of("cancelled", name, 0, 0, NONE);
      }
      String kind = name.length > 0 && Arrays.equals(name, lastCall) ? "deadline" : "scheduled";
      byte[] command = Arrays.copyOfRange(timed, Long.BYTES, timed.length);
      return KeyItems.of(kind, name, 0, ByteBuffer.wrap(timed).getLong(), command);
    }
  }
}
