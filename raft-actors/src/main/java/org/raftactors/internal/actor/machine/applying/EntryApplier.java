package org.raftactors.internal.actor.machine.applying;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.StateMachine;
import org.raftactors.internal.actor.machine.answering.ExactlyOnceRequest;
import org.raftactors.internal.commands.apply.Applied;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.apply.RecordedStep;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.post.IdGrowth;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.EntryRefused;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.NotOwned;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.Refusal;
import org.raftactors.internal.core.once.ResultList;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.IdRows;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.codec.bounded.Replaying;

/**
 * The rules by which entries with commands change a state. Replicas and replays share them, so both
 * reach the same state.
 *
 * <p>The table decides on an exactly-once entry, and the state machine gets what the table lets
 * through. The {@link ExactlyOnceState} notes what each command has written, or that the state
 * machine has refused it. An entry with a record calls no code of the application.
 *
 * @param <C> commands
 * @param <R> results
 * @param <X> the failure to decode a command
 */
public abstract class EntryApplier<C, R, X extends Exception> {

  /** Applies the command at a place in an entry. */
  private interface Step<R> {
    R apply(int place);
  }

  final long partition;
  private final Supplier<@Nullable Post> posts;
  private final Supplier<@Nullable Recorder> recorders;
  private final Supplier<Optional<KeyRange>> initialRange;

  /**
   * Makes the applier of one partition.
   *
   * @param posts gives the messages between keys, or null if the state machine has none
   * @param recorders gives the recorder, or null if the state machine has none
   * @param initialRange gives the range that the partition was created with, which is empty for all
   *     keys
   */
  protected EntryApplier(
      PartitionId partition,
      Supplier<@Nullable Post> posts,
      Supplier<@Nullable Recorder> recorders,
      Supplier<Optional<KeyRange>> initialRange) {
    this.posts = posts;
    this.recorders = recorders;
    this.initialRange = initialRange;
    this.partition = partition.value();
  }

  protected abstract ExactlyOnceState state();

  protected abstract C decode(LogEntry entry, Command command) throws X;

  /** Calls the state machine, and passes its refusals on unchanged. */
  protected abstract R call(
      StateMachine<C, ?, R> machine, ApplyContext context, LogEntry entry, C command);

  /** Encodes a result to keep, after so many bytes of others. Returns null if it is lost. */
  protected abstract byte @Nullable [] encode(R result, long bytesBefore, LogEntry entry);

  /** Tells a replica that an entry had no effect, and has left no record in the table. */
  void declined() {}

  /** Tells a replica that the state machine has refused a key. */
  void refused(LogEntry entry, NotOwned reason, KeyNotOwnedException refusal, boolean ofTimer) {}

  /** Tells a replica that an entry with a record has been applied. */
  void recorded(LogEntry entry, boolean isVoid) {}

  /** Returns the forecast of a running replica's node, and otherwise null. */
  @Nullable IdGrowth idGrowth() {
    return null;
  }

  /** Returns the failure of a state machine that has no rows to write a record to. */
  protected abstract RuntimeException cannotRedo(String problem);

  /** Tells a replica that a timer has ended without effect. */
  void droppedTimer(LogEntry entry, Declined cause) {}

  /** Applies a plain command. */
  public final Applied<R> applyPlain(
      StateMachine<C, ?, R> machine, EntryContext at, LogEntry entry, C command) {
    try {
      R result = call(machine, at, entry, command);
      noteWrites(at, entry);
      return new Applied.Returned<>(result);
    } catch (KeyNotOwnedException e) {
      return new Applied.Rejected<>(refuse(entry, e, false));
    } catch (Declined e) {
      decline(entry);
      return new Applied.Rejected<>(e);
    }
  }

  private void decline(LogEntry entry) {
    state().declined(entry);
    declined();
  }

  private void noteWrites(EntryContext at, LogEntry entry) {
    if (at.hasReported()) {
      state().wrote(entry, at.written());
    }
  }

  public final NotOwned notOwned(KeyNotOwnedException refusal) {
    return state().notOwned(refusal.key(), initialRange);
  }

  private NotOwned refuse(LogEntry entry, KeyNotOwnedException refusal, boolean ofTimer) {
    NotOwned reason = notOwned(refusal);
    state().refused(entry, reason);
    refused(entry, reason, refusal, ofTimer);
    return reason;
  }

  /** Applies an exactly-once entry. */
  protected final Applied<R> applyExactlyOnceEntry(
      StateMachine<C, ?, R> machine, EntryContext at, LogEntry entry, @Nullable Object waiter)
      throws X {
    Recorded record = Recorded.of(entry);
    Applied<R> answer = record == null ? null : applyRecorded(at, entry, record);
    if (answer != null) {
      return answer;
    }
    try {
      return Applied.of(
          state().<X>apply(entry, hosted -> applyAdmitted(machine, at, entry, hosted, waiter)));
    } catch (Declined e) {
      decline(entry);
      return new Applied.Rejected<>(e);
    }
  }

  private @Nullable Applied<R> applyRecorded(EntryContext at, LogEntry entry, Recorded record) {
    Recorder recorder = recorders.get();
    if (recorder == null) {
      throw cannotRedo(
          "entry "
              + entry.position()
              + " has a recorded outcome, which needs a factory of StateStore. A wrapper of that"
              + " factory must pass the ReplicaContext on unchanged");
    }
    Redo redo = new Redo(recorder, Objects.requireNonNull(posts.get()), at, idGrowth());
    Applied<R> answer;
    at.beginRecord(record.placeInRound());
    try {
      answer = state().applyRecorded(entry, record, redo);
    } finally {
      at.endRecord();
    }
    noteWrites(at, entry);
    recorded(entry, state().writes().lastRefused() == entry.index());
    return answer;
  }

  /** Writes the changes of a record's direct messages, after those of its commands. */
  public static void redoDirect(
      Recorder recorder, Post post, EntryContext at, @Nullable Packet packet, Verdict.Done done) {
    if (packet != null) {
      post.apply(at, packet, done.direct());
    }
    int place = done.runs().size();
    for (Verdict.Direct each : done.direct()) {
      ApplyContext context = at.of(each.message(), place++);
      recorder.redo(context, each.run().changes());
      if (each.wasLetter()) {
        post.apply(context, new Packet(Packet.Kind.DELIVER, List.of(each.message().mark())));
      }
    }
  }

  /** Writes the changes of a record to the rows. */
  private record Redo(Recorder recorder, Post post, EntryContext at, @Nullable IdGrowth growth)
      implements RecordedStep.Rows {
    @Override
    public boolean admits(Body delivery) {
      return post.admits(at, Objects.requireNonNull(delivery.packet()));
    }

    @Override
    public void redo(Body body, Verdict.Done done) {
      for (int i = 0; i < body.commands().size(); i++) {
        recorder.redo(at.of(body, i), done.runs().get(i).changes());
      }
      if (!done.direct().isEmpty()) {
        redoDirect(recorder, post, at, body.packet(), done);
      } else if (body.packet() != null) {
        post.apply(at, body.packet());
      }
    }

    @Override
    public void changeIds(Consumer<IdRows> change) {
      recorder.changeIds(at, change);
    }

    @Override
    public void storedId(long resultBytes, long oldestMillis) {
      if (growth != null) {
        growth.stored(at.entryMillis(), resultBytes, oldestMillis);
      }
    }
  }

  private byte @Nullable [] applyAdmitted(
      StateMachine<C, ?, R> machine,
      EntryContext at,
      LogEntry entry,
      ExactlyOnceEntry hosted,
      @Nullable Object waiter)
      throws X {
    Post post = posts.get();
    Body body = hosted.body();
    List<C> commands = commands(entry, body, waiter);
    Step<R> command = i -> call(machine, at.of(body, i), entry, commands.get(i));
    Packet packet = body.packet();
    if (packet != null) {
      int verdict = Post.take(post, at, packet, command::apply);
      if (verdict == Post.DONE) {
        noteWrites(at, entry);
      } else if (!commands.isEmpty()) {
        decline(entry);
      }
      return Post.answer(verdict, false);
    }
    boolean ofTimer = hosted instanceof ExactlyOnceEntry.Fire;
    if (ofTimer && post != null) {
      post.withoutCaller(entry.index());
    }
    boolean wanted = hosted instanceof ExactlyOnceEntry.Plain ? waiter != null : !ofTimer;
    try {
      byte[] encoded = applyCommands(entry, body, command, wanted);
      noteWrites(at, entry);
      return encoded;
    } catch (KeyNotOwnedException e) {
      throw new EntryRefused(refuse(entry, e, ofTimer));
    } catch (Declined e) {
      if (!Declined.usesUp(hosted)) {
        throw e;
      } else if (ofTimer) {
        droppedTimer(entry, e);
      }
      Refusal reason = new Refusal.Failed(partition, e.recorded());
      state().refused(entry, reason);
      throw new EntryRefused(reason);
    }
  }

  /** Encodes each result at once: the next command may change the object. */
  private byte @Nullable [] applyCommands(
      LogEntry entry, Body body, Step<R> command, boolean wanted) {
    List<byte[]> results = new ArrayList<>(body.commands().size());
    long bytes = 0;
    for (int i = 0; i < body.commands().size(); i++) {
      R result = command.apply(i);
      byte[] encoded = wanted ? encode(result, bytes, entry) : null;
      wanted = encoded != null;
      if (encoded != null) {
        results.add(encoded);
        bytes += Integer.BYTES + encoded.length;
      }
    }
    if (!wanted) {
      return null;
    }
    return body.list() ? ResultList.encode(results) : results.get(0);
  }

  /** Decodes all before any is applied, so that a replica never stops within an entry. */
  @SuppressWarnings("unchecked") // by the same codec
  private List<C> commands(LogEntry entry, Body body, @Nullable Object waiter) throws X {
    if (waiter instanceof ExactlyOnceRequest request
        && request.decoded() != null
        && Replaying.readsSameValues()) {
      return (List<C>) request.decoded();
    }
    List<C> commands = new ArrayList<>(body.commands().size());
    for (Command command : body.commands()) {
      commands.add(decode(entry, command));
    }
    return commands;
  }
}
