package org.raftactors.testkit.internal.actors;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.StateMachine;
import org.raftactors.StorageFailure;
import org.raftactors.Token;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.internal.actor.machine.applying.EntryContext;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.commands.stream.LogFeed;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.codec.bounded.Replaying;
import org.raftactors.internal.support.util.KeySpace;

/** Applies what the replicas have applied in other instances, and compares instances. */
final class States<C, Q, R, M extends StateMachine<C, Q, R>> {

  static final PartitionId PARTITION = new PartitionId(1);
  static final KeyRange ALL_KEYS = new KeyRange(new KeySpace(1), 0, -1);

  private final Plan<C, Q, R, M> plan;
  private final Collection<Q> questions;
  private final AppliedLog log;
  private final Findings findings;
  private final List<M> made = new ArrayList<>();

  /**
   * Of a run.
   *
   * @param questions every query of its load, once
   */
  States(Plan<C, Q, R, M> plan, Collection<Q> questions, AppliedLog log, Findings findings) {
    this.plan = plan;
    this.questions = questions;
    this.log = log;
    this.findings = findings;
  }

  static Token token(long term, long index) {
    return new Token(PARTITION, LogFeed.start(PARTITION).generation(), term, index);
  }

  /** An instance that has nothing, owns all keys, and shares nothing with the replicas. */
  M fresh() {
    M fresh = blank();
    fresh.onKeyRange(ALL_KEYS);
    return fresh;
  }

  /** The same before it is told its keys, when it may still restore a snapshot. */
  M blank() {
    M fresh = plan.machines().get().get();
    made.add(fresh);
    return fresh;
  }

  /** The run is over. */
  void closeAll() {
    made.forEach(States::close);
    made.clear();
  }

  /** Lets go what an instance holds that nobody looks at any more. */
  static void close(StateMachine<?, ?, ?> machine) {
    try {
      machine.close();
    } catch (Exception e) {
      // It had nothing to do with what was checked.
    }
  }

  byte[] answer(StateMachine<C, Q, R> machine, Q query) {
    try {
      return plan.codecs().result().encode(machine.query(query));
    } catch (KeyNotOwnedException e) {
      return refusal(e);
    }
  }

  /** Stands for the answer to a query that touches a key of another partition. */
  static byte[] refusal(KeyNotOwnedException e) {
    return ("a refusal of the key " + e.key()).getBytes(StandardCharsets.UTF_8);
  }

  /** Two instances have applied the same commands. */
  void compare(String check, M machine, String name, M other, String otherName) {
    for (Q query : questions) {
      byte[] one = answer(machine, query);
      byte[] two = answer(other, query);
      if (!Arrays.equals(one, two)) {
        byte[] question = plan.codecs().query().encode(query);
        findings.violated(
            check,
            "the query %s has the answer %s at %s, and %s at %s: after the same commands"
                .formatted(
                    ReadableBytes.text(question),
                    ReadableBytes.text(one),
                    name,
                    ReadableBytes.text(two),
                    otherName));
      }
    }
    Function<? super M, ?> digest = plan.digest();
    if (digest != null) {
      Object one = digest.apply(machine);
      Object two = digest.apply(other);
      if (!Objects.equals(one, two)) {
        findings.violated(
            check, "the digest is " + one + " at " + name + ", and " + two + " at " + otherName);
      }
    }
  }

  /** Applies an entry, and returns its encoded result. */
  byte[] resultOf(StateMachine<C, Q, R> machine, AppliedLog.Entry entry) {
    return resultOf(machine, key -> true, entry);
  }

  /** Applies an entry in a partition that owns only some keys, and returns its encoded result. */
  byte[] resultOf(StateMachine<C, Q, R> machine, Predicate<String> owned, AppliedLog.Entry entry) {
    if (entry.changes() != null) {
      return run(machine, owned, entry);
    }
    Replaying.begin(); // as the replicas have applied it
    try {
      return run(machine, owned, entry);
    } finally {
      Replaying.end();
    }
  }

  private byte[] run(
      StateMachine<C, Q, R> machine, Predicate<String> owned, AppliedLog.Entry entry) {
    byte[] bytes = entry.command();
    LogEntry logEntry =
        new LogEntry(
            entry.index(),
            entry.term(),
            entry.timestampMillis(),
            EntryKind.COMMAND,
            Payload.of(bytes));
    C command = plan.codecs().command().decode(bytes, 0, bytes.length);
    EntryContext context = new EntryContext(PARTITION, Fence.INITIAL.generation(), owned, logEntry);
    Letter message = entry.message();
    var shown =
        new ObservedMachine.Unnamed(
            message == null ? context : context.of(message, entry.place()), log);
    if (entry.changes() == null) {
      return plan.codecs().result().encode(machine.apply(shown, command));
    } else if (plan.deterministicApply()) {
      return LocalPartition.encode(plan.codecs().result(), record(machine, shown, command), shown);
    }
    OfflineStorage.recorderOf(machine).redo(shown, entry.changes());
    machine.endBatch(entry.index());
    return entry.result();
  }

  /** Runs a command again as a recording leader does, but without bounds on what waits. */
  @SuppressWarnings("unchecked") // The draft runs the state machine of these types.
  private R record(StateMachine<C, Q, R> machine, BatchContext context, C command) {
    Recorder recorder = OfflineStorage.recorderOf(machine);
    Recorder.Draft draft = recorder.draft();
    Changes changes = new Changes();
    draft.beginEntry();

    R result = (R) draft.run(ObservedRecorder.repeatable(context), command, false, changes);
    recorder.redo(context, changes.endCommand());
    machine.endBatch(context.index());
    return result;
  }

  /** Applies an entry, whose result must be what it was. */
  void apply(String check, M machine, AppliedLog.Entry entry) {
    byte[] encoded = resultOf(machine, entry);
    if (!Arrays.equals(encoded, entry.result())) {
      findings.violated(
          check,
          "the command %s at index %d had the result %s at %s, and has %s in a fresh instance"
              .formatted(
                  ReadableBytes.text(entry.command()),
                  entry.index(),
                  ReadableBytes.text(entry.result()),
                  entry.by(),
                  ReadableBytes.text(encoded)));
    }
  }

  /**
   * A replica has taken over a state: it must be the one that the commands up to there make.
   *
   * @param who the replica
   * @param machine has the state
   * @param index of the last command in it, or a later one
   */
  void restored(String who, M machine, long index) {
    if (plan.snapshotRoundTrip()) {
      M fresh = fresh();
      for (AppliedLog.Entry entry : log.upToIndex(index)) {
        apply(Checks.SNAPSHOT_ROUND_TRIP, fresh, entry);
      }
      try {
        compare(
            Checks.SNAPSHOT_ROUND_TRIP,
            fresh,
            "an instance that has applied everything up to index " + index,
            machine,
            who + ", which restored the snapshot of that index");
      } catch (StorageFailure e) {
        // The check has met a fault of the replica's storage, so there is nothing to compare.
      }
    }
  }
}
