package org.raftactors.state.internal.rows;

import static org.raftactors.state.internal.rows.Section.RECEIVED;
import static org.raftactors.state.internal.rows.Section.SENT;
import static org.raftactors.state.internal.rows.Section.STALLED;
import static org.raftactors.state.internal.rows.Section.WAITING;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.RejectCause;
import org.raftactors.ReplicaContext;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.core.step.StepBound;

/**
 * The rules by which a partition sends, receives and settles letters. Everything durable is in
 * {@link LetterRows}, and is written with the batch. Belongs to the {@link RowsMachine}.
 */
final class RowsPost implements Post {

  interface Reads {
    <T extends @Nullable Object> T read(Function<Call, T> query);
  }

  interface Writes {
    <T> T write(ApplyContext context, Function<Call, T> command);
  }

  static final StepBound MOST_SCANNED = new StepBound("letters that a scan passes", 2_000, 4);
  private static final StepBound HEAVIEST_DUE =
      new StepBound("bytes of the letters of a batch", 1 << 20, 1);

  private static final int HEAVIEST_FORWARDED = 1 << 20;

  /**
   * The due commands of stalled keys are looked at again so rarely that the work stays constant.
   */
  private static final long MILLIS_FOR_EACH_STALL = 10;

  final OwnCommands commands;
  private final Reads reads;
  private final Writes writes;
  private final boolean records;
  private final Timetable timetable;
  private final StoredLetters stored;
  final SuspendedRows suspended;
  private final Forgetting forgetting;
  private final LeaderReads leader;
  private final RowsCalls calls;

  /** Lacks the letters of the open entry. Null until it is needed. */
  private @Nullable BacklogCounter counter;

  private final ArrayList<BacklogCounter.Addition> ofEntry = new ArrayList<>(0);

  /** The letters for {@link #takeDue}; null if they were too many, or the rows were replaced. */
  private @Nullable List<Letter> due = new ArrayList<>(0);

  private List<Letter> forwarded = new ArrayList<>(0);

  /** False only if no key has a scheduled command. Null until it is needed. */
  private @Nullable Boolean hasSchedules;

  private Predicate<Letter> admitsOfCaller = letter -> true;
  private int dueBeforeEntry;
  private long dueWeight;
  private long withoutCaller;

  RowsPost(
      ReplicaContext replica,
      Reads reads,
      Writes writes,
      boolean records,
      Forgetting forgetting,
      LeaderReads leader,
      RowsCalls calls) {
    this.calls = calls;
    this.leader = leader;
    this.forgetting = forgetting;
    this.records = records;
    this.commands = new OwnCommands(replica);
    this.reads = reads;
    this.writes = writes;
    this.timetable = new Timetable(this, reads);
    this.stored = new StoredLetters(reads);
    this.suspended = new SuspendedRows(reads);
  }

  @Override
  public Timetable timetable() {
    return timetable;
  }

  @Override
  public StoredLetters stored() {
    return stored;
  }

  @Override
  public RowsCalls calls() {
    return calls;
  }

  @Override
  public boolean records() {
    return records;
  }

  boolean mayWriteNewestFormats() {
    return commands.replica() instanceof Post.Context host && host.mayWriteNewestFormats();
  }

  /** A draft only notes the change, because an earlier entry of its round may send the command. */
  void schedule(Call call, String key, byte[] name, byte[] timed) {
    if (call.isOnDraft()) {
      call.note(Changes.Kind.SCHEDULE, key, name, timed);
      return;
    } else if (timed.length > 0) {
      timetable.note(call.keySpace.position(key), ByteBuffer.wrap(timed).getLong());
      stored.noteAddition();
      hasSchedules = true;
    } else {
      calls.end(call, key, name);
    }
    new ScheduledRows(call, key).set(name, timed);
  }

  /** Spares the reads for the deadlines of calls. Do not ask within an entry that can be undone. */
  boolean mayHaveSchedules(Call call) {
    if (hasSchedules == null) {
      hasSchedules = call.access.get(() -> Section.TIMES.hasRows(call.reader, call.spaces));
    }
    return hasSchedules;
  }

  /**
   * Counts a key's letter to itself as forwarded if it schedules a command that is already due. A
   * key that keeps doing so is then reported as a cycle.
   */
  void watchForLoop(Call call, ApplyContext context, String key, byte[] timed) {
    if (timed.length > 0
        && ByteBuffer.wrap(timed).getLong() <= context.timestamp().toEpochMilli()
        && context.sender().filter(key::equals).isPresent()
        && dueWeight <= HEAVIEST_FORWARDED) {
      Letter last = new LetterRows(call).mark(SENT, Letter.none(key, key));
      dueWeight += last.weight();
      forwarded.add(last);
    }
  }

  /** Returns 0 if a key may send its due commands, or else the milliseconds until the next look. */
  long pauseOf(Call call, String key) {
    LetterRows rows = new LetterRows(call);
    BacklogCount.Item item = counter(rows).itemOf(rows, Letter.none(key, key));
    if (item.ofStalledPair()) {
      return Math.max(10_000, MILLIS_FOR_EACH_STALL * count(rows).stalledPairs);
    }
    return count(rows).hasRoomFor(item, false, true, 2) ? 0 : Timetable.PAUSE_MILLIS;
  }

  boolean isStalled(Call call, Letter pair) {
    LetterRows rows = new LetterRows(call);
    return counter(rows).stallOf(rows, pair) != null;
  }

  boolean holdsBackDue(long now) {
    return counter != null && counter.sums.holdsBackDue(now);
  }

  /** Sends a key's first due command, and further commands within its part of the entry. */
  private void sendDue(Call call, ApplyContext context, String key, int keys) {
    ScheduledRows rows = new ScheduledRows(call, key);
    long[] weight = {0};
    Predicate<byte[]> sends =
        body -> {
          boolean fits =
              weight[0] == 0 || weight[0] + rows.weightOf(body) <= Letter.MAX_WEIGHT / keys;
          if (fits) {
            weight[0] += rows.weightOf(body);
            send(call, context, key, key, body, false);
          }
          return fits;
        };
    call.access.run(() -> rows.takeDue(context.timestamp().toEpochMilli(), sends));
  }

  /** Ends a call that is still pending, and sends its outcome from the key to itself. */
  private void takeOutcome(LetterRows rows, ApplyContext context, Letter outcome) {
    String key = outcome.from();
    byte[] id = Text.encode(outcome.to());
    byte[] command = CallOutcome.commandOf(outcome);
    String kind = calls.end(rows.call(), key, id);
    if (kind != null) {
      if (mayHaveSchedules(rows.call())) {
        new ScheduledRows(rows.call(), key).set(id, new byte[0]);
      }
      if (command != null) {
        Letter last = rows.mark(SENT, Letter.none(key, key));
        sendAfter(rows, context, last, command, false, CallOutcome.traceOf(outcome));
        calls.outcomes.sent(kind, last.unsent(), isStalled(rows.call(), last));
      } else {
        calls.outcomes.accepted(kind);
      }
    }
  }

  /** Sends the message of a bare command. */
  void send(Call call, ApplyContext context, String from, String to, Object command) {
    boolean bounded =
        context.index() != withoutCaller
            && !(context instanceof BatchContext batch && !batch.boundsMessages());
    LetterRows rows = new LetterRows(call);
    counter(rows).step(rows, Long.MAX_VALUE); // All replicas must find the same weights.
    send(call, context, from, to, commands.encodeMessage(call, to, command), bounded);
  }

  /**
   * The bound leaves out the open entry, so that a command can send any number of messages. On a
   * draft, it leaves out the whole round, and the letter's number matters only for a stall.
   */
  void send(Call call, ApplyContext context, String from, String to, byte[] body, boolean bounded) {
    LetterRows rows = new LetterRows(call);
    Letter none = Letter.none(from, to);
    boolean needsMark = !call.isOnDraft() || call.notesMark(to) || counter(rows).mayHaveStalls();
    sendAfter(rows, context, needsMark ? rows.mark(SENT, none) : none, body, bounded, null);
  }

  /** Sends a recorded message, whose record may have the mark of its pair. */
  void redoSend(Call call, ApplyContext context, Letter pair, byte[] mark, byte[] body) {
    LetterRows rows = new LetterRows(call);
    sendAfter(rows, context, leader.lastSent(rows, context, pair, mark), body, false, call.trace);
  }

  private void sendAfter(
      LetterRows rows,
      ApplyContext context,
      Letter last,
      byte[] body,
      boolean bounded,
      @Nullable Trace trace) {
    Call call = rows.call();
    long now =
        context instanceof BatchContext own
            ? own.entryMillis()
            : context.timestamp().toEpochMilli();
    long millis = forgetting.timeAfter(last, now);
    Letter letter = last.followedBy(millis, body).traced(trace);
    Letter stall = counter(rows).stallOf(rows, letter);
    BacklogCount.Item item = BacklogCount.Item.of(letter, call.keySpace, stall != null);
    long placeInStall = stall == null ? -1 : letter.number() - stall.number();
    boolean heldBack = placeInStall >= 0;
    if (letter.weight() > Letter.MAX_WEIGHT) {
      throw new Declined(RejectCause.MESSAGE_TOO_LARGE);
    } else if (bounded
        && !(call.isOnDraft()
            ? count(rows).admitsCaller(item, placeInStall)
            : count(rows).hasRoomFor(item, heldBack, false, 1))) {
      throw new Declined(RejectCause.MESSAGE_BACKLOG_FULL);
    } else if (call.isOnDraft()) {
      // A due command or an outcome is bounded on the direct path, but it has no caller to slow.
      boolean isOwn = context.sender().filter(last.from()::equals).isPresent();
      boolean counts = bounded && !isOwn && !heldBack && !call.expectsDirect(last.to());
      if (counts && !admitsOfCaller.test(letter)) {
        throw new Declined(RejectCause.MESSAGE_BACKLOG_FULL);
      }
      byte[] mark = call.notesMark(last.to()) ? LetterRows.recorded(last) : new byte[0];
      call.note(Changes.Kind.SEND, last.from(), Text.encode(last.to()), body, mark);
      return;
    }
    rows.put(SENT, letter);
    rows.addWaiting(letter);
    if (trace != null) {
      calls.markNewFormat();
    }
    if (context.sender().filter(last.from()::equals).isPresent()) {
      count(rows).sentByScheduled(item);
    }
    if (counter(rows).covers(rows, WAITING, letter)) {
      ofEntry.add(BacklogCounter.Addition.of(rows, letter, item));
    }
    stored.noteAddition();
    dueWeight += letter.weight();
    // If a direct message of a caller counted, an ordinary request and reply could look like a
    // cycle.
    boolean followsCaller =
        context instanceof BatchContext own && own.isDirect() && !own.sender().equals(own.target());
    if (context.sender().isPresent() && !followsCaller && dueWeight <= HEAVIEST_FORWARDED) {
      forwarded.add(letter.mark());
    }
    if (dueWeight > HEAVIEST_DUE.get()) {
      due = null;
    } else if (due != null && !heldBack) {
      due.add(letter);
    }
  }

  @Override
  public void withoutCaller(long index) {
    withoutCaller = index;
  }

  @Override
  public void missedDirectPath(Letter ofCaller) {
    if (!counter().mayHaveStalls() || !reads.read(call -> isStalled(call, ofCaller))) {
      var unusedWithinThePartition = admitsOfCaller.test(ofCaller);
    }
  }

  @Override
  public void watchCallers(Predicate<Letter> admits) {
    admitsOfCaller = admits;
  }

  /** Makes the letters of the entry before final. */
  void endEntry() {
    if (counter != null) {
      ofEntry.forEach(counter::add);
    }
    ofEntry.clear();
    dueBeforeEntry = due == null ? 0 : due.size();
  }

  void undoEntry() {
    ofEntry.clear();
    if (due != null) {
      due.subList(dueBeforeEntry, due.size()).clear();
    }
  }

  /** Notes a restore, a split or a merge. */
  void rowsReplaced() {
    timetable.forget();
    suspended.rowsReplaced();
    calls.rowsReplaced();
    counter = null;
    hasSchedules = null;
    due = null;
    ofEntry.clear();
  }

  private BacklogCounter counter(LetterRows rows) {
    if (counter == null) {
      Call call = rows.call();
      BacklogCounter begun =
          new BacklogCounter(
              forgetting.hasBegun()
                  || call.access.get(() -> LetterRows.hasMarks(call.reader, call.spaces)));
      begun.step(rows, MOST_SCANNED.get());
      counter = begun;
    }
    return counter;
  }

  private BacklogCounter counter() {
    return counter != null ? counter : reads.read(call -> counter(new LetterRows(call)));
  }

  private BacklogCount count(LetterRows rows) {
    return counter(rows).sums;
  }

  @Override
  public boolean isCounted() {
    return counter().isComplete() && calls.areCounted();
  }

  @Override
  public void countMore() {
    endEntry();
    BacklogCounter begun = counter();
    reads.read(
        call -> {
          if (begun.isComplete()) {
            calls.countMore(call);
          } else {
            begun.step(new LetterRows(call), MOST_SCANNED.get());
          }
          return begun;
        });
  }

  private boolean isHeldBack(LetterRows rows, Letter letter) {
    Letter stall = counter(rows).stallOf(rows, letter);
    return stall != null && stall.number() <= letter.number();
  }

  @Override
  public boolean admits(ApplyContext context, Packet command) {
    List<Letter> letters = command.letters();
    boolean atTarget = command.kind().isForTargets();
    if (!letters.stream()
        .filter(each -> each.stage() != Letter.Stage.PROPOSER)
        .allMatch(each -> context.owns(atTarget ? each.to() : each.from()))) {
      return false;
    } else if (command.kind() == Packet.Kind.HOLD_FORGOTTEN) {
      return reads.read(
          call -> letters.stream().allMatch(each -> forgetting.mayHaveSent(call, each)));
    } else if (command.kind() == Packet.Kind.HOLD_DIRECT) {
      return reads.read(
          call -> letters.stream().allMatch(each -> new LetterRows(call).mayHaveSent(each)));
    } else if (command.kind() == Packet.Kind.HOLD) {
      return reads.read(
          call -> letters.stream().allMatch(each -> new LetterRows(call).get(SENT, each) != null));
    }
    return !atTarget
        || command.kind().forgets()
        || reads.read(
            call -> {
              LetterRows rows = new LetterRows(call);
              Map<List<String>, Letter> marks = new HashMap<>();
              Predicate<Letter> isNext =
                  letter -> {
                    Letter last = marks.put(letter.pair(), letter);
                    return last != null
                        ? letter.follows(last)
                        : leader.hasAdmitted(rows, context, letter)
                            || letter.follows(forgetting.received(rows, letter));
                  };
              return command.kind() == Packet.Kind.RESET
                  ? IntStream.range(0, letters.size() / 2)
                      .mapToObj(pair -> letters.get(2 * pair))
                      .allMatch(read -> forgetting.received(rows, read).isUnchangedFrom(read))
                  : letters.stream().allMatch(isNext);
            });
  }

  @Override
  public void apply(ApplyContext context, Packet command) {
    writes.write(
        context,
        call -> {
          LetterRows rows = new LetterRows(call);
          count(rows).used = true;
          long millis = context.timestamp().toEpochMilli();
          if (command.kind().forgets()) {
            leader.floorMayChange(context.index());
            Forgetting.Marks marks =
                (section, named) -> leader.markOf(rows, context, section, named);
            forgetting.apply(rows, marks, counter(rows), command, millis);
            return command;
          }
          for (Letter letter : command.letters()) {
            switch (command.kind()) {
              case DELIVER -> rows.put(RECEIVED, letter);
              case RESET -> rows.put(RECEIVED, letter.inStage(letter.stage(), millis));
              case STALL -> stall(rows, letter);
              case DUE -> sendDue(call, context, letter.from(), command.letters().size());
              case OUTCOME -> takeOutcome(rows, context, letter);
              case HOLD, HOLD_FORGOTTEN, HOLD_DIRECT -> hold(rows, letter);
              case SUSPEND -> {
                suspended.change(rows, letter, millis);
                calls.keyChanged(letter.from());
              }
              default -> settle(rows, letter, command.kind() == Packet.Kind.RESUME);
            }
          }
          return command;
        });
  }

  @Override
  public void apply(ApplyContext context, Packet command, List<Verdict.Direct> direct) {
    writes.write(
        context,
        call -> {
          LetterRows rows = new LetterRows(call);
          boolean isDue = command.kind() == Packet.Kind.DUE;
          Set<String> served = new HashSet<>();
          for (Verdict.Direct each : direct) {
            if (!each.wasLetter()) {
              String key = each.message().to();
              String kind = end(call, key, Text.encode(each.name()));
              served.add(key);
              if (kind != null && !isDue) {
                calls.outcomes.accepted(kind);
              }
            }
          }
          for (Letter letter : command.letters()) {
            if (!isDue) {
              takeOutcome(rows, context, letter);
            } else if (!served.contains(letter.from())) {
              sendDue(call, context, letter.from(), command.letters().size());
            }
          }
          return command;
        });
  }

  /** Deletes a scheduled command, and the call of that name. Returns its kind, if it existed. */
  private @Nullable String end(Call call, String key, byte[] name) {
    if (mayHaveSchedules(call)) {
      new ScheduledRows(call, key).set(name, new byte[0]);
    }
    return calls.end(call, key, name);
  }

  @Override
  public @Nullable List<Letter> undelivered(Letter pair, long weight) {
    if (!counter().sums.used && ofEntry.isEmpty()) {
      return List.of();
    }
    return reads.<@Nullable List<Letter>>read(
        call -> {
          LetterRows rows = new LetterRows(call);
          return isStalled(call, pair)
              ? null
              : PostQueries.after(rows, forgetting.received(rows, pair), weight);
        });
  }

  @Override
  public boolean hasMarksOf(Packet step) {
    return reads.read(call -> Forgetting.hasMarksOf(new LetterRows(call), step));
  }

  private void stall(LetterRows rows, Letter mark) {
    if (rows.waiting(mark) != null && !isHeldBack(rows, mark)) {
      changeStall(rows, mark, true);
      rows.put(STALLED, isOnHold(rows, mark) ? mark.before().unsent() : mark);
    }
  }

  private void changeStall(LetterRows rows, Letter pair, boolean stalls) {
    counter(rows).changeStall(rows, pair, stalls);
    if (pair.from().equals(pair.to())) {
      calls.keyChanged(pair.from());
      if (stalls) {
        calls.outcomes.stalled(pair.from());
      }
    }
  }

  private static boolean isOnHold(LetterRows rows, Letter pair) {
    Letter stall = rows.get(STALLED, pair);
    return stall != null && stall.hash() == 0;
  }

  /** A hold is a stall that only an operator ends. Its mark has the hash 0. */
  private void hold(LetterRows rows, Letter pair) {
    Letter stall = rows.get(STALLED, pair);
    changeStall(rows, pair, true);
    rows.put(STALLED, (stall == null ? rows.mark(SENT, pair) : stall.before()).unsent());
  }

  /** A mark that matches a letter proves that the target has all letters before it, too. */
  private void settle(LetterRows rows, Letter mark, boolean resumes) {
    Letter letter = rows.waiting(mark);
    boolean endsStall = resumes || (letter != null && isHeldBack(rows, letter));
    while (letter != null) {
      rows.delete(WAITING, letter);
      counter(rows).remove(rows, letter);
      calls.outcomes.settled(letter);
      letter = counter(rows).waitingBefore(rows, letter);
    }
    if (endsStall && !resumes && isOnHold(rows, mark)) {
      rows.put(STALLED, mark.unsent()); // A retry was under way when the hold began.
    } else if (endsStall) {
      changeStall(rows, mark, false);
      rows.delete(STALLED, mark);
      handOver(rows, mark);
    }
  }

  /** Makes the waiting letters of a pair that goes on due, and its key's scheduled commands. */
  private void handOver(LetterRows rows, Letter pair) {
    if (pair.from().equals(pair.to())) {
      timetable.note(rows.call().keySpace.position(pair.from()), 0);
    }
    if (due == null) {
      return;
    }
    ArrayDeque<Letter> letters = new ArrayDeque<>();
    long before = dueWeight;
    Letter letter = rows.get(WAITING, rows.mark(SENT, pair));
    for (; letter != null; letter = rows.get(WAITING, letter.before())) {
      letters.addFirst(letter);
      dueWeight += letter.weight();
      if (dueWeight > HEAVIEST_DUE.get()) {
        due = null;
        return;
      } else if (dueWeight - before > Letter.MAX_WEIGHT) {
        due.add(pair.none()); // The relay reads a long pair in pages.
        return;
      }
    }
    due.addAll(letters);
  }

  @Override
  public List<Stall> stalls(@Nullable Letter after, int limit, long weight) {
    return reads.read(call -> PostQueries.stalls(new LetterRows(call), after, limit, weight));
  }

  @Override
  public List<Letter> query(Packet query) {
    return reads.read(call -> PostQueries.answer(call, query, forgetting));
  }

  @Override
  public Page scan(KeyRange targets, @Nullable Letter after, int limit, long weight) {
    return reads.read(
        call -> {
          LetterRows rows = new LetterRows(call);
          count(rows);
          Predicate<Letter> wanted = it -> targets.contains(it.to()) && !isHeldBack(rows, it);
          return PostQueries.scan(rows, wanted, after, limit, weight);
        });
  }

  @Override
  public List<Letter> forwarded() {
    return forwarded;
  }

  @Override
  public @Nullable List<Letter> takeDue() {
    List<Letter> taken = due;
    due = new ArrayList<>(0);
    forwarded = new ArrayList<>(0);
    dueWeight = 0;
    endEntry();
    ofEntry.trimToSize();
    return taken;
  }

  @Override
  public @Nullable Backlog backlog() {
    endEntry();
    BacklogCount sums = counter().sums;
    if (!sums.used && !calls.mayExist()) {
      return null;
    }
    Backlog counted = sums.backlog();
    return counted.messages() > 0 || counter().isComplete()
        ? counted
        : new Backlog(1, counted.stalledPairs(), counted.oldestMillis());
  }
}
