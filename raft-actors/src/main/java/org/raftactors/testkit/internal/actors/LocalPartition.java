package org.raftactors.testkit.internal.actors;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.ReadBack;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.internal.actor.machine.applying.EntryApplier;
import org.raftactors.internal.actor.machine.applying.EntryContext;
import org.raftactors.internal.actor.machine.host.DecodingFailure;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCall;
import org.raftactors.internal.commands.calls.StoredCalls;
import org.raftactors.internal.commands.post.DirectPath;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.commands.post.StoredCommands;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.codec.bounded.ValueTooLargeException;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.monitoring.ApplicationFailures;

/**
 * Drives a recording state machine on disk as a leader does, but without Raft, actors or a log. Its
 * caller decides when messages arrive and when time passes. One thread uses it, and nothing is
 * durable.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class LocalPartition<C, Q, R> {

  private static final int MOST_MESSAGES = 100_000;

  private final Codecs<C, Q, R> codecs;
  private final StateMachine<C, Q, R> machine;
  private final Post post;
  private final Recorder recorder;
  private final ValueCheck limits;
  private final HeapShare memory = HeapShare.of(4 << 20);
  private long millis;
  private long index;

  /**
   * Counts the deliveries since a caller's command or a step in time, to notice an endless
   * exchange.
   */
  private int delivered;

  private @Nullable Letter lastDelivered;
  private Consumer<byte[]> onChanges = changes -> {};
  private Predicate<Letter> isDirect = message -> false;
  private BiConsumer<Letter, @Nullable R> onDirect = (message, result) -> {};

  /** Drives an empty instance that an {@link OfflineStorage} has made, from a log time on. */
  public LocalPartition(Codecs<C, Q, R> codecs, StateMachine<C, Q, R> machine, long millis) {
    this(codecs, machine, millis, ValueCheck.REFUSE);
  }

  /** The same with an application's limits of depth and keys. */
  public LocalPartition(
      Codecs<C, Q, R> codecs, StateMachine<C, Q, R> machine, long millis, ValueCheck limits) {
    this.limits = limits;
    this.codecs = codecs;
    this.machine = machine;
    this.post = OfflineStorage.postOf(machine);
    this.recorder = OfflineStorage.recorderOf(machine);
    this.millis = millis;
    machine.onKeyRange(States.ALL_KEYS);
  }

  /** Copies the state, the index and the time into an empty instance of another build. */
  public <C2, Q2, R2> LocalPartition<C2, Q2, R2> copyTo(
      Codecs<C2, Q2, R2> otherCodecs, StateMachine<C2, Q2, R2> empty) {
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    try (SnapshotView view = machine.snapshot()) {
      view.writeTo(state);
      empty.restore(new RoundTrip.Kept(index, 1, new ByteArrayInputStream(state.toByteArray())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var copy = new LocalPartition<>(otherCodecs, empty, millis, limits);
    copy.index = index;
    return copy;
  }

  /** Throws a {@link Mistake} if a node would report that it cannot read a command that waits. */
  public void checkWaitingCommands() {
    StoredCommands stored = post.stored();
    List<StoredCommands.Item> page = stored.after(StoredCommands.start());
    for (; !page.isEmpty(); page = stored.after(page.get(page.size() - 1).place())) {
      for (StoredCommands.Item item : page) {
        Optional<String> cause =
            DecodingFailure.of(codecs.command(), item).map(DecodingFailure::inFull);
        if (cause.isPresent()) {
          throw new Mistake(
              "the new build cannot read " + item.description().get() + ": " + cause.get(), null);
        }
      }
    }
  }

  /** Shows the message or scheduled command that has run last. */
  public String lastDelivered() {
    return lastDelivered == null ? "none" : CodecCalls.show(commandOf(lastDelivered));
  }

  public long millis() {
    return millis;
  }

  public void advanceTo(long later) {
    delivered = later > millis ? 0 : delivered;
    millis = Math.max(millis, later);
  }

  /** Returns a time before which no scheduled command is due. */
  public long nextDue() {
    return post.timetable().nextMillis();
  }

  /** Runs the command of a caller, which changes nothing if it throws. */
  public R run(C command) {
    delivered = 0;
    String excess = limits.excessOfKey(codecs.keyOfCommand(command).orElse(""));
    if (excess != null) {
      throw new CodecException("the key of the command " + excess);
    }
    var unused = limits.encode(codecs.command(), command, CodecCalls.MAX_LOCAL_BYTES);
    EntryContext entry = nextEntry();
    Recorder.Draft draft = recorder.draft(limits);
    Verdict.Run run =
        evaluate(draft, entry, ReadBack.encodeExactly(codecs.command(), command), true);
    applyWithMessages(entry, draft, null, List.of(run));
    return resultOf(run);
  }

  public R query(Q query) {
    Q asked =
        decode(codecs.query(), encode(codecs.query(), query, limits, CodecCalls.MAX_LOCAL_BYTES));
    return copy(codecs.result(), machine.query(asked));
  }

  /** Returns the rows of all keys whose names have a prefix. */
  public List<RowPage.Row> rows(byte[] prefix) {
    List<RowPage.Row> rows = new ArrayList<>();
    for (byte[] cursor = RowPage.cursorAt(0); cursor.length > 0; ) {
      byte[] query = new RowPage.Query(prefix, cursor, -1).encode();
      RowPage page = RowPage.of(post.query(Packet.decode(query, 0, query.length)));
      rows.addAll(page.rows());
      cursor = page.next();
    }
    return rows;
  }

  /** Returns the waiting messages. Those of one pair of keys are in their order. */
  public List<Letter> waiting() {
    List<Letter> letters = new ArrayList<>();
    Letter after = null;
    do {
      Post.Page page = post.scan(States.ALL_KEYS, after, Integer.MAX_VALUE, Long.MAX_VALUE);
      letters.addAll(page.letters());
      after = page.last();
    } while (after != null);
    return letters;
  }

  /** Tells whether all earlier messages of the same pair of keys have arrived. */
  public boolean isNext(Letter letter) {
    return post.admits(nextEntry(), new Packet(Packet.Kind.DELIVER, List.of(letter)));
  }

  /** Runs a message that {@link #isNext}. It goes on waiting if it throws. */
  public R deliver(Letter letter) {
    if (++delivered > MOST_MESSAGES) {
      throw new Mistake(
          "keys send or schedule commands without end: "
              + MOST_MESSAGES
              + " have arrived at one instant, and the next is "
              + CodecCalls.show(commandOf(letter))
              + ". If it is scheduled for later, compute that time from context.timestamp(). If it"
              + " is an outcome that calls again, schedule that call for later",
          null);
    }
    lastDelivered = letter;
    EntryContext entry = nextEntry();
    BatchContext context = entry.of(letter, 0);
    Verdict.Run run = evaluate(recorder.draft(limits), context, letter.body(), false);
    recorder.redo(context, run.changes());
    onChanges.accept(run.changes());
    post.apply(entry, new Packet(Packet.Kind.DELIVER, List.of(letter.mark())));
    post.apply(entry, new Packet(Packet.Kind.SETTLE, List.of(letter.mark())));
    endBatch();
    return resultOf(run);
  }

  /** Runs the scheduled commands that are due, or turns them into waiting messages. */
  public void sendDue() {
    while (nextDue() <= millis) {
      for (Letter key : post.timetable().findDue(millis, memory)) {
        take(new Packet(Packet.Kind.DUE, List.of(key)));
      }
    }
  }

  /** Sets who tells whether a message, a due command or an outcome may take the direct path. */
  public void chooseDirect(Predicate<Letter> choice) {
    isDirect = choice;
  }

  /** Shows each direct message with its result, once its entry is applied. */
  void onDirect(BiConsumer<Letter, @Nullable R> listener) {
    onDirect = listener;
  }

  /** Shows the changes of each command that succeeds from now on. */
  void onChanges(Consumer<byte[]> listener) {
    onChanges = listener;
  }

  /** Shows each call that is made from now on. */
  void onCall(Consumer<PendingCall> listener) {
    post.calls()
        .listen(
            new StoredCalls.Listener() {
              @Override
              public void made(PendingCall call) {
                listener.accept(call);
              }

              @Override
              public void ended(String kind, String id) {}

              @Override
              public void keyChanged(String key) {}

              @Override
              public void replaced() {}
            });
  }

  /** Returns null if a call has ended. */
  @Nullable StoredCall find(PendingCall call) {
    return post.calls().find(call.key(), call.id());
  }

  TestedCall attemptAt(StoredCall stored) {
    return TestedCall.of(post.calls().kinds(), stored);
  }

  TestedCall.Answer run(TestedCall attempt) {
    return attempt.run(codecs.command());
  }

  TestedCall.Answer answerOf(
      TestedCall attempt, @Nullable Object command, @Nullable Throwable failure) {
    return attempt.answerOf(command, failure, codecs.command(), limits);
  }

  /**
   * Ends a call by its outcome, which runs or becomes a waiting message, unless the call has ended.
   */
  void store(Letter outcome) {
    take(new Packet(Packet.Kind.OUTCOME, List.of(outcome)));
  }

  private void take(Packet packet) {
    applyWithMessages(nextEntry(), recorder.draft(limits), packet, List.of());
  }

  /** Applies an entry, together with those of its messages that take the direct path. */
  private void applyWithMessages(
      EntryContext entry, Recorder.Draft draft, @Nullable Packet packet, List<Verdict.Run> runs) {
    List<Verdict.Direct> direct =
        new DirectPath(post, draft, new HashSet<>(), false)
            .run(entry, packet, runs, Changes.MAX_BYTES, new Messages(entry, draft));
    for (Verdict.Run run : runs) {
      recorder.redo(entry, run.changes());
      onChanges.accept(run.changes());
    }
    EntryApplier.redoDirect(recorder, post, entry, packet, new Verdict.Done(runs, direct));
    index += direct.size(); // Each command is shown at a place of its own.
    endBatch();
    for (Verdict.Direct each : direct) {
      delivered++;
      lastDelivered = each.message();
      onChanges.accept(each.run().changes());
      onDirect.accept(each.message(), resultOf(each.run()));
    }
  }

  /** Leaves each failure to the delivery of the letter. */
  private final class Messages implements DirectPath.Runner {
    private final EntryContext entry;
    private final Recorder.Draft draft;

    Messages(EntryContext entry, Recorder.Draft draft) {
      this.entry = entry;
      this.draft = draft;
    }

    @Override
    public boolean takes(Letter message) {
      return delivered < MOST_MESSAGES && isDirect.test(message);
    }

    @Override
    public Verdict.@Nullable Run run(Letter message, int place) {
      try {
        return evaluate(draft, entry.of(message, place), message.body(), false);
      } catch (Throwable e) {
        ApplicationFailures.rethrowIfFatal(e);
        return null;
      }
    }
  }

  C commandOf(Letter letter) {
    return decode(codecs.command(), letter.body());
  }

  @SuppressWarnings("unchecked") // The draft runs the state machine of these types.
  private Verdict.Run evaluate(
      Recorder.Draft draft, BatchContext context, byte[] bytes, boolean hasCaller) {
    C command = decode(codecs.command(), bytes);
    Changes changes = new Changes();
    draft.beginEntry();
    var shown =
        ObservedRecorder.sharingItsIndex(
            ObservedRecorder.repeatable(context), index + context.placeInEntry());
    R result = (R) draft.run(shown, command, hasCaller, changes);
    byte[] encoded =
        result != null || hasCaller
            ? encode(codecs.result(), result, limits, Changes.MAX_BYTES)
            : null;
    return new Verdict.Run(encoded, changes.endCommand());
  }

  @SuppressWarnings("NullAway") // The result of a message may be null.
  private R resultOf(Verdict.Run run) {
    return run.result() == null ? null : decode(codecs.result(), run.result());
  }

  private EntryContext nextEntry() {
    var entry = new LogEntry(index + 1, 1, millis, EntryKind.COMMAND, Payload.of(new byte[0]));
    return new EntryContext(States.PARTITION, entry);
  }

  private void endBatch() {
    machine.endBatch(++index);
    post.takeDue(); // This makes the letters of the batch count as waiting.
  }

  /** Encodes the result of a command. Nobody gets the result of a message, so that may be null. */
  static <R> byte[] encode(Codec<R> codec, R result, ApplyContext context) {
    return result == null && context.sender().isPresent() ? new byte[0] : encode(codec, result);
  }

  private static <T> byte[] encode(Codec<T> codec, T value) {
    return encode(codec, value, ValueCheck.REFUSE, CodecCalls.MAX_LOCAL_BYTES);
  }

  private static <T> byte[] encode(Codec<T> codec, T value, ValueCheck limits, int maxBytes) {
    try {
      byte[] bytes = limits.encode(codec, value, maxBytes);
      decode(codec, bytes);
      if (value != null) {
        ValueCheck.REFUSE.verifyResult(codec, value, bytes);
      }
      return bytes;
    } catch (ValueTooLargeException e) {
      throw new Mistake(String.valueOf(e.getMessage()), e); // Its text could exhaust the heap.
    } catch (RuntimeException e) {
      if (value == null) {
        throw new Mistake(
            "null does not come back from its codec. For a missing value, use a record that is"
                + " empty or holds an Optional",
            e);
      }
      throw new Mistake(
          CodecCalls.show(value) + " does not come back from its codec: " + e.getMessage(), e);
    }
  }

  private static <T> T copy(Codec<T> codec, T value) {
    return decode(codec, encode(codec, value));
  }

  private static <T> T decode(Codec<T> codec, byte[] bytes) {
    return CodecCalls.decode(codec, bytes);
  }
}
