package org.raftactors.internal.actor.machine.starting;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;
import org.raftactors.internal.actor.machine.LogDamaged;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.SeedHeader;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.SnapshotSource;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.commands.snapshot.UnusableSnapshotException;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.support.process.Stages;

/**
 * Brings the {@link ExactlyOnceState} to the index of a state machine with storage of its own,
 * which is ahead of its snapshots: the table goes over the entries in between once more, without
 * the state machine. {@link Checkpoints} keep that distance short. Part of a start; holds one page
 * of entries, on one thread at a time.
 */
public final class ExactlyOnceReplay<C, Q, R> {
  private static final StepBound PAGE_BYTES =
      new StepBound("bytes in a page of a replay of requests", 4 << 20, 1);

  /**
   * A state to begin with.
   *
   * @param state the state
   * @param index of the last entry that it includes
   * @param snapshot that the state or its key range was read from, or null
   */
  record Origin(ExactlyOnceState state, long index, @Nullable SnapshotInfo snapshot) {}

  /**
   * Splits and merges that storage of its own has applied behind the snapshots.
   *
   * @param savedGeneration of the state that the replay began with
   * @param seeds of the splits, whose children may not have started
   * @param missing a merge whose exactly-once state is lost, or null. The replay has ended before
   *     it, and the state machine, which is further, must not be used
   * @param unsaved what a rebuildable state has applied after its newest snapshot; else null
   * @param unsavedSinceMillis the time of the newest snapshot's last entry, or 0 without a
   *     snapshot. It is empty if that snapshot includes the whole state
   * @param replayedBytes the size of the entries that the replay has read
   */
  public record Ahead(
      long savedGeneration,
      List<SnapshotHeader> seeds,
      ShellMessage.@Nullable SourceMissing missing,
      SnapshotSource.@Nullable Unsaved unsaved,
      OptionalLong unsavedSinceMillis,
      long replayedBytes) {}

  private final StartingIncarnation<C, Q, R> incarnation;
  private final DurableState durable;
  private final RecoveredStateMachine.Outcome<C, Q, R> outcome;
  private final Executor blocking;
  private final long savedGeneration;
  private final StoredResults results;
  private final List<SnapshotHeader> seeds = new ArrayList<>();
  private final CompletableFuture<RecoveredStateMachine.Outcome<C, Q, R>> done =
      new CompletableFuture<>();
  private long replayedBytes;

  private ExactlyOnceReplay(
      StartingIncarnation<C, Q, R> incarnation,
      DurableState durable,
      RecoveredStateMachine.Outcome<C, Q, R> outcome,
      Executor blocking) {
    this.incarnation = incarnation;
    this.durable = durable;
    this.outcome = outcome;
    this.blocking = blocking;
    this.results = new StoredResults(incarnation.blueprint().label(), incarnation.tenancy());
    this.savedGeneration = outcome.start().hosted().fence().generation();
  }

  /**
   * Finds the newest state that is not ahead of the state machine. Blocks.
   *
   * @param own the state machine, with an empty exactly-once state
   * @param withinLog the snapshots that the log goes on from, the newest first
   * @param damaged gets those that cannot be read
   * @return null if there is none
   */
  static @Nullable Origin origin(
      RecoveredStateMachine<?, ?, ?> own,
      DurableState durable,
      Snapshots snapshots,
      List<SnapshotInfo> withinLog,
      List<UnusableSnapshotException> damaged)
      throws IOException {
    long goal = own.position().index();
    boolean emptyAtBase =
        !durable.mayHaveExactlyOnceState(durable.base())
            && !mayHaveBegunWithExactlyOnceState(own.blueprint())
            && durable.base().configuration().fence().equals(Fence.INITIAL);
    long base = durable.base().position().index();
    if (durable.lastExactlyOnceIndex() == 0
        && own.hosted().writes().lastRefused() <= base
        && own.origin().configuration().fence().equals(Fence.INITIAL)
        && (emptyAtBase || withinLog.stream().anyMatch(info -> !info.hosted()))) {
      // The table is empty somewhere in a log in which nothing fills or asks it.
      return new Origin(own.hosted(), goal, null);
    }
    for (SnapshotInfo info : withinLog) {
      if (info.position().index() <= goal
          && own.hosted().knowsRefusalsAfter(info.position().index())) {
        try {
          ExactlyOnceState state = snapshots.exactlyOnceState(info);
          boolean staysAsItIs =
              durable.lastExactlyOnceIndex() <= info.position().index()
                  && own.hosted().writes().lastRefused() <= info.position().index()
                  && state.fence().equals(own.origin().configuration().fence())
                  && state.holdsNothing();
          return new Origin(state, staysAsItIs ? goal : info.position().index(), info);
        } catch (UnusableSnapshotException e) {
          damaged.add(e);
        }
      }
    }
    return emptyAtBase && own.hosted().knowsRefusalsAfter(base)
        ? new Origin(own.hosted(), base, null)
        : null;
  }

  /** The journal knows nothing of the snapshot that a founder was given before its first start. */
  private static boolean mayHaveBegunWithExactlyOnceState(ReplicaBlueprint<?, ?, ?> blueprint) {
    return blueprint.spec().founding()
        && blueprint.spec().beginning().index() > 0
        && blueprint.node().beganWithExactlyOnceState();
  }

  /** Completes with the outcome once its exactly-once state is as far as its state machine. */
  static <C, Q, R> CompletionStage<RecoveredStateMachine.Outcome<C, Q, R>> run(
      StartingIncarnation<C, Q, R> incarnation,
      DurableState durable,
      RecoveredStateMachine.Outcome<C, Q, R> outcome,
      Executor blocking) {
    ExactlyOnceReplay<C, Q, R> replay =
        new ExactlyOnceReplay<>(incarnation, durable, outcome, blocking);
    replay.readFrom(outcome.exactlyOnceIndex() + 1);
    return replay.done;
  }

  private void readFrom(long index) {
    long goal = outcome.start().position().index();
    if (index > goal) {
      finish(outcome.start().position(), null);
      return;
    }
    var unused =
        incarnation
            .journalReader()
            .read(new Effect.Fetch(null, index, goal, PAGE_BYTES.get()), durable)
            .thenAcceptAsync(entries -> replay(index, entries), blocking)
            .whenComplete(
                (none, failure) -> {
                  if (failure != null) {
                    done.completeExceptionally(failed(index, failure));
                  }
                });
  }

  private void replay(long from, List<LogEntry> entries) {
    incarnation.tenancy().checkStorage();
    if (incarnation.tenancy().isLeft()) {
      throw new IllegalStateException("the replica has ended");
    }
    if (entries.isEmpty()) {
      throw new IllegalStateException("the journal does not have them");
    }
    long bytes = 0;
    for (LogEntry entry : entries) {
      if (entry.kind() == EntryKind.HOSTED && ExactlyOnceEntry.isNewer(entry.payload())) {
        throw new LogDamaged("a later release wrote entry " + entry.position());
      }
      if (!replay(entry)) {
        return;
      }
      bytes += entry.sizeBytes();
    }
    replayedBytes += bytes;
    incarnation.start().read(entries.size(), bytes);
    readFrom(from + entries.size());
  }

  /** Returns false if the replay has ended before this entry. */
  private boolean replay(LogEntry entry) {
    ExactlyOnceState hosted = outcome.start().hosted();
    Attachment attachment = Attachment.of(entry);
    hosted.replay(entry, results.of(entry));
    hosted.trimResults(incarnation.tenancy().resultMemory());
    if (attachment instanceof Attachment.Split split) {
      hosted.split(split, Birth.SEED.index());
      seeds.add(SeedHeader.of(incarnation.blueprint().spec(), entry, split));
    } else if (attachment instanceof Attachment.Absorb absorb) {
      MergeSource source = MergeSource.of(absorb);
      StagedSource<C, Q, R> staged =
          StagedSource.exactlyOnceStateOf(incarnation.blueprint(), incarnation.tenancy(), source);
      if (staged.hosted() == null) {
        long before = entry.index() - 1;
        finish(
            new LogPosition(before, durable.terms().termAt(before)),
            new ShellMessage.SourceMissing(entry.index(), source, staged.problem()));
        return false;
      }
      hosted.absorb(entry, absorb, staged.hosted());
    }
    return true;
  }

  private void finish(LogPosition position, ShellMessage.@Nullable SourceMissing missing) {
    RecoveredStateMachine<C, Q, R> start = outcome.start();
    start.hosted().compactedTo(durable.base().position().index());
    boolean isOwnState = position.index() > 0 && !start.origin().isSnapshot();
    SnapshotSource.Unsaved unsaved =
        start.traits().rebuildable()
            ? SnapshotSource.Unsaved.of(outcome.newest(), position.index(), durable)
            : null;
    SnapshotInfo newest = outcome.newest();
    OptionalLong since =
        newest != null && newest.position().index() >= position.index()
            ? OptionalLong.empty()
            : OptionalLong.of(outcome.timestampMillis());
    done.complete(
        isOwnState
            ? outcome.ahead(
                position,
                new Ahead(
                    savedGeneration, List.copyOf(seeds), missing, unsaved, since, replayedBytes))
            : outcome);
  }

  /** The replica starts again, unless the cause is damage. */
  private RuntimeException failed(long index, Throwable cause) {
    if (Stages.cause(cause) instanceof StorageFailure ofStateMachine) {
      return ofStateMachine;
    }
    return new IllegalStateException(
        incarnation.blueprint().label() + " cannot read entries from " + index + " back", cause);
  }
}
