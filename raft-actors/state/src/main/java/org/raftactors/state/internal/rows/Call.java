package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.RunningCommand;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.internal.storage.Reader;

/** The state as one command or query sees it, for the time of that call. */
final class Call implements DiskState {

  /** Stores a message. */
  interface Sender {
    void send(String from, String to, Object command);
  }

  /** Listing keys steps over this many rows of a key before it seeks the next key. */
  static final StepBound ROWS_BEFORE_SEEK = new StepBound("rows before a seek", 16, 1);

  final RowsPost post;
  final Access access;
  final Reader reader;
  final KeySpace keySpace;
  final Spaces spaces;

  /** The trace that messages and calls inherit while a recorded command is redone. */
  @Nullable Trace trace;

  private final Predicate<String> owned;
  private final @Nullable Overlay writes;
  private long clock;
  private @Nullable RuntimeException refusal;
  private Sender sender = (from, to, command) -> {};
  private Supplier<OptionalLong> earliestSchedule = OptionalLong::empty;

  /** Null unless the call runs on a draft. */
  private @Nullable Changes changes;

  /** Null for a bare command, whose replays must accept whatever was committed. */
  private @Nullable ValueCheck check;

  /** Null unless the call runs on a draft. */
  private @Nullable ApplyContext context;

  /** Null unless the call runs on the draft of a state machine that records. */
  private @Nullable NewCalls newCalls;

  /** The thread of the call, or null after the call. No other thread can find itself here. */
  private @Nullable Thread thread;

  /**
   * Prepares a call.
   *
   * @param writes takes the changes of a command; null for a query
   */
  Call(
      RowsPost post,
      Access access,
      Reader reader,
      KeySpace keySpace,
      Spaces spaces,
      long clock,
      Predicate<String> owned,
      @Nullable Overlay writes) {
    this.post = post;
    this.access = access;
    this.reader = reader;
    this.keySpace = keySpace;
    this.spaces = spaces;
    this.clock = clock;
    this.owned = owned;
    this.writes = writes;
  }

  /**
   * Calls the application. A failure of the storage, and after it a wrong key or a declined
   * message, decides the outcome, whatever the application has made of those exceptions.
   */
  <R extends @Nullable Object> R run(Function<DiskState, R> application) {
    access.check();
    thread = Thread.currentThread();
    R result;
    try {
      result = application.apply(this);
    } catch (Exception e) {
      throwIfSpoiled();
      throw e;
    } finally {
      thread = null;
    }
    throwIfSpoiled();
    return result;
  }

  /** Gives the clock as the call has left it. */
  long finalClock() {
    return clock;
  }

  private void throwIfSpoiled() {
    access.check();
    if (refusal != null) {
      throw refusal;
    }
  }

  void checkOpen() {
    if (!Thread.currentThread().equals(thread)) {
      throw new IllegalStateException(
          "a DiskState and its Rows are valid only during the call of apply or query that"
              + " received them, and only on the thread of that call");
    }
    RunningCommand command = access.running();
    if (command != null) {
      command.throwIfAborted();
    }
  }

  Overlay writes() {
    checkOpen();
    if (writes == null) {
      throw new IllegalStateException("a query can only read: change the state with a command");
    }
    return writes;
  }

  @Override
  public Rows of(String key) {
    if (!owns(key)) {
      KeyNotOwnedException refused = new KeyNotOwnedException(key);
      refusal = Objects.requireNonNullElse(refusal, refused);
      throw refused;
    }
    return new KeyRows(this, key, prefixOf(key));
  }

  void recordIn(Changes record, @Nullable ValueCheck values, ApplyContext ofCommand) {
    changes = record;
    check = values;
    context = ofCommand;
  }

  /** False for a bare command, because each replica runs that, and all must write the same. */
  boolean mayWriteNewestFormats() {
    return isOnDraft() && post.mayWriteNewestFormats();
  }

  /** Encodes a row or message. Settings count only where one leader decides for all replicas. */
  <T> byte[] encode(Codec<T> codec, T value, int maxBytes) {
    return check == null
        ? CodecCalls.encode(codec, value, maxBytes)
        : check.encode(codec, value, maxBytes);
  }

  /** Fails a recorded command that writes to a key which is too long and has no rows yet. */
  void checkOwnKey(String key) {
    String excess = excessOfKey(key);
    if (excess != null && !new LetterRows(this).hasAny(Section.ROWS, key)) {
      throw fail(new CodecException("the key that the command changes " + excess));
    }
  }

  /** The keys of an arriving message pass, so that a lowered limit stalls no message or reply. */
  private @Nullable String excessOfKey(String key) {
    String excess = check == null ? null : check.excessOfKey(key);
    boolean isOfMessage =
        excess != null
            && context != null
            && (context.target().filter(key::equals).isPresent()
                || context.sender().filter(key::equals).isPresent());
    return isOfMessage ? null : excess;
  }

  /** Returns the exception, after which the command fails even if it catches that. */
  RuntimeException fail(RuntimeException reason) {
    refusal = Objects.requireNonNullElse(refusal, reason);
    return reason;
  }

  /** Checks what a recorded command writes. A failure fails the command, even if it is caught. */
  void verify(Consumer<ValueCheck> test) {
    try {
      if (check != null) {
        test.accept(check);
      }
    } catch (RuntimeException e) {
      refusal = Objects.requireNonNullElse(refusal, e);
      throw e;
    }
  }

  boolean isOnDraft() {
    return changes != null;
  }

  void note(Changes.Kind kind, String key, byte[] first) {
    note(kind, key, first, new byte[0]);
  }

  /** Records a change of a draft. Too many changes fail the command, even if it catches that. */
  void note(Changes.Kind kind, String key, byte[] first, byte[] second) {
    note(kind, key, first, second, new byte[0]);
  }

  /** Tells whether the record of a draft takes the mark of the next message, and may need it. */
  boolean notesMark(String to) {
    return changes != null && changes.takesMark() && !expectsDirect(to);
  }

  /** Tells whether the direct path will decide if a message of a draft becomes a letter. */
  boolean expectsDirect(String to) {
    return changes != null && changes.expectsDirect() && owned.test(to);
  }

  /** The same for a message, with the mark of its pair if {@link #notesMark}. */
  void note(Changes.Kind kind, String key, byte[] first, byte[] second, byte[] mark) {
    if (changes != null && !changes.add(kind, Text.encode(key), first, second, mark)) {
      refusal = Objects.requireNonNullElse(refusal, new Changes.OutcomeTooLargeException());
      throw refusal;
    }
  }

  void scheduleFrom(Supplier<OptionalLong> millis) {
    earliestSchedule = millis;
  }

  /** Throws unless this call may schedule. A bare command could not wait for the format level. */
  long earliestSchedule() {
    writes();
    String rule =
        "Rows.schedule and Rows.cancel need a recording leader, but this is a bare command";
    return earliestSchedule.get().orElseThrow(() -> new IllegalStateException(rule));
  }

  void callBy(NewCalls calls) {
    newCalls = calls;
  }

  @Nullable NewCalls newCallsIfAllowed() {
    return newCalls;
  }

  /** Throws unless this command may call other systems. */
  NewCalls newCalls() {
    writes();
    if (newCalls == null) {
      throw new IllegalStateException(
          "Rows.call needs StateStore.recording or DiskSimulation.recording, because only a"
              + " recording leader can give a call its id");
    }
    return newCalls;
  }

  void sendBy(Sender post) {
    sender = post;
  }

  void send(String from, String to, Object command) {
    writes();
    checkOwnKey(from);
    String excess = to.equals(from) ? null : excessOfKey(to);
    if (excess != null) {
      throw fail(new CodecException("the target key of a message " + excess));
    }
    try {
      sender.send(from, to, command);
    } catch (Declined e) {
      refusal = Objects.requireNonNullElse(refusal, e);
      throw e;
    }
  }

  @Override
  public boolean owns(String key) {
    checkOpen();
    return owned.test(Objects.requireNonNull(key, "key"));
  }

  byte[] prefixOf(String key) {
    long position = keySpace.position(key);
    return Layout.prefix(spaces.spaceOf(position), position, Text.encode(key));
  }

  @Override
  public List<String> keys(int limit) {
    return keysFrom(Layout.start(spaces.spaceOf(0), 0), limit);
  }

  @Override
  public List<String> keysAfter(String key, int limit) {
    return keysFrom(Layout.afterKey(prefixOf(key)), limit);
  }

  private List<String> keysFrom(byte[] start, int limit) {
    checkOpen();
    if (limit < 1) {
      throw new IllegalArgumentException("limit = " + limit + ": must be at least 1");
    }
    return access.get(
        () -> {
          List<String> keys = new ArrayList<>();
          List<Extent> extents = spaces.within(Layout.positionOf(start), -1);
          for (int i = 0; i < extents.size(); i++) {
            byte[] from = i == 0 ? start : extents.get(i).start();
            while (from != null && keys.size() < limit) {
              from = addKeys(from, extents.get(i).end(), keys, limit);
            }
          }
          return keys;
        });
  }

  /** Adds keys until one has many rows. Gives the address after that key, or null at the end. */
  private byte @Nullable [] addKeys(byte[] start, byte[] end, List<String> keys, int limit) {
    byte[] nextKey = start;
    int steps = 0;
    try (Reader.Cursor rows = reader.cursor(start, end, false)) {
      while (keys.size() < limit && rows.next()) {
        byte[] address = rows.key();
        if (!Layout.isBefore(address, nextKey)) {
          keys.add(Layout.keyOf(address));
          nextKey = Layout.afterKey(address);
          steps = 0;
        } else if (++steps == ROWS_BEFORE_SEEK.get()) {
          return nextKey;
        }
      }
    }
    return null;
  }

  @Override
  public long clock() {
    checkOpen();
    return clock;
  }

  @Override
  public void raiseClock(long value) {
    writes();
    clock = Math.max(clock, value);
  }
}
