package org.raftactors.internal.actor.machine.starting;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.StateMachine;
import org.raftactors.internal.actor.machine.MachineTraits;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.SnapshotSource;
import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.commands.apply.AppliedDigest;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.apply.StoredDigest;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.snapshot.RestoreFailedException;
import org.raftactors.internal.commands.snapshot.RestoreOutcome;
import org.raftactors.internal.commands.snapshot.Restoring;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.commands.snapshot.UnusableSnapshotException;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.process.Stages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A state machine that is about to get its host.
 *
 * @param blueprint of the replica
 * @param tenancy of the incarnation, which owns the state machine
 * @param stateMachine fresh, restored from a snapshot, or with storage of its own
 * @param position position of the last entry that it has applied
 * @param origin configuration, time and digest at that position
 * @param hosted sessions, request ids, tickets and timers
 * @param traits of the state machine
 * @param ahead null unless storage of its own is ahead of the snapshots
 */
public record RecoveredStateMachine<C, Q, R>(
    ReplicaBlueprint<C, Q, R> blueprint,
    Tenancy tenancy,
    StateMachine<C, Q, R> stateMachine,
    LogPosition position,
    SnapshotSource.Origin origin,
    ExactlyOnceState hosted,
    MachineTraits traits,
    ExactlyOnceReplay.@Nullable Ahead ahead) {

  private static final Logger logger = LoggerFactory.getLogger(RecoveredStateMachine.class);

  /**
   * Result of a start from snapshot and log.
   *
   * @param start the state machine; at position zero below the log's base if there is no snapshot
   *     that can be used and the log does not reach back to the beginning: then the replica needs
   *     one from its leader
   * @param snapshot the one that was restored, or that has the key range for storage of its own;
   *     else null
   * @param oldestKept the index of the oldest snapshot that is kept beside it
   * @param newest the newest snapshot within the log, null without one
   * @param damaged snapshots that cannot be used, to be reported by name
   * @param exactlyOnceIndex of the last entry in the exactly-once state; {@link ExactlyOnceReplay}
   *     adds the rest
   */
  public record Outcome<C, Q, R>(
      RecoveredStateMachine<C, Q, R> start,
      @Nullable SnapshotInfo snapshot,
      long oldestKept,
      @Nullable SnapshotInfo newest,
      List<UnusableSnapshotException> damaged,
      long exactlyOnceIndex) {

    /** Of the last entry in the newest snapshot: after a restored backup, no entry has it. */
    public long timestampMillis() {
      return newest == null ? 0 : newest.header().timestampMillis();
    }

    /**
     * Tells whether a rebuildable state has changed its key range after the snapshot that its
     * exactly-once state comes from. It may have given away keys whose seed was never written.
     */
    private boolean mustReshapeAgain() {
      return start.traits.rebuildable()
          && !start.origin.configuration().fence().equals(start.hosted.fence());
    }

    /** Returns this start at position zero, where it waits for a snapshot of the leader. */
    Outcome<C, Q, R> withoutState() {
      return new Outcome<>(start.withoutState(), null, 0, null, damaged, 0);
    }

    Outcome<C, Q, R> ahead(LogPosition position, ExactlyOnceReplay.Ahead ahead) {
      return new Outcome<>(
          new RecoveredStateMachine<>(
              start.blueprint,
              start.tenancy,
              start.stateMachine,
              position,
              start.origin,
              start.hosted,
              start.traits,
              ahead),
          snapshot,
          oldestKept,
          newest,
          damaged,
          position.index());
    }
  }

  /**
   * Makes the state machine, and checks what it claims to have applied.
   *
   * @throws StateMachineFailure if it claims more than the log holds, or cannot be made
   */
  public static <C, Q, R> RecoveredStateMachine<C, Q, R> of(
      ReplicaBlueprint<C, Q, R> blueprint, Tenancy tenancy, DurableState durable) {
    return tenancy.start(() -> withOwnState(blueprint, tenancy, durable));
  }

  /**
   * Makes the state machine and gives it the newest good snapshot that lies within the log, unless
   * its own storage is as far as the log's base and the exactly-once state there can be made again.
   * Blocks.
   *
   * @param tenancy of the incarnation
   * @param durable durable state of the log
   * @param snapshots of the replica
   * @param restored told of the bytes that were read of a snapshot, again and again
   * @param replay finds a stored state that an unchecked replay has left
   * @throws StateMachineFailure if it claims more than the log holds, or cannot be made or restored
   * @throws org.raftactors.StorageFailure if the storage of the state machine fails
   * @throws UncheckedIOException if the store fails; a fresh start may do better
   */
  public static <C, Q, R> Outcome<C, Q, R> of(
      ReplicaBlueprint<C, Q, R> blueprint,
      Tenancy tenancy,
      DurableState durable,
      Snapshots snapshots,
      LongConsumer restored,
      ReplayCheck replay) {
    return tenancy.attempt(() -> start(blueprint, tenancy, durable, snapshots, restored, replay));
  }

  private static <C, Q, R> Outcome<C, Q, R> start(
      ReplicaBlueprint<C, Q, R> blueprint,
      Tenancy tenancy,
      DurableState durable,
      Snapshots snapshots,
      LongConsumer restored,
      ReplayCheck replay) {
    Outcome<C, Q, R> born = inherited(blueprint, tenancy, durable);
    if (born != null) {
      return born;
    }
    RecoveredStateMachine<C, Q, R> own =
        withOwnState(blueprint, tenancy, durable).checked(replay, durable, snapshots);
    long base = durable.base().position().index();
    if (StateFit.isContradicted(own, base, snapshots)) {
      own = own.discarded(durable, "comes from entries that the log does not have");
    }
    if (own.position().index() > 0 && own.position().index() >= base) {
      Outcome<C, Q, R> kept = own.keepingOwnState(durable, snapshots);
      if (kept != null
          && own.lacksResultsAfter(kept.exactlyOnceIndex())
          && own.canBeRebuilt(durable, snapshots)) {
        own = own.discarded(durable, "was just restored from a snapshot that is lost");
      } else if (kept != null
          && !(kept.mustReshapeAgain() && own.canBeRebuilt(durable, snapshots))) {
        return kept;
      } else if (kept != null) {
        own = own.discarded(durable, "has applied a split or merge that no snapshot includes");
      }
    }
    RestoreOutcome<StateMachine<C, Q, R>> outcome =
        restore(
            blueprint, tenancy, snapshots, info -> isWithin(durable, info.position()), restored);
    if (outcome instanceof RestoreOutcome.Restored<StateMachine<C, Q, R>> usable) {
      SnapshotInfo snapshot = usable.snapshot();
      return new Outcome<>(
          new RecoveredStateMachine<>(
              blueprint,
              tenancy,
              usable.machine(),
              snapshot.position(),
              SnapshotSource.Origin.of(snapshot),
              usable.hosted(),
              own.traits(),
              null),
          snapshot,
          oldestKept(blueprint, snapshots, snapshot),
          snapshot,
          outcome.damaged(),
          snapshot.position().index());
    }
    // The first instance was closed if another one has tried to restore.
    RecoveredStateMachine<C, Q, R> without =
        outcome.damaged().isEmpty() ? own : withOwnState(blueprint, tenancy, durable);
    if (base == 0 && without.traits.rebuildable() && !without.hosted.knowsRefusalsAfter(0)) {
      discard(blueprint, tenancy); // only applying the log again tells which entries are refused
      without = withOwnState(blueprint, tenancy, durable);
    }
    // Storage of its own is of no use without the exactly-once state that belongs to it.
    return new Outcome<>(
        base == 0 ? without : without.withoutState(), null, 0, null, outcome.damaged(), 0);
  }

  /** Rebuilds a state that was stored by a replay which has not passed its check. */
  private RecoveredStateMachine<C, Q, R> checked(
      ReplayCheck replay, DurableState durable, Snapshots snapshots) {
    if (position.index() == 0 || !traits.rebuildable() || !replay.distrusts(position.index())) {
      return this;
    }
    byte[] digest = ask(blueprint, stateMachine::durableDigest);
    return digest.length > 0
            && StoredDigest.decode(digest).uncheckedUntil() == replay.mark().index()
            && canBeRebuilt(durable, snapshots)
        ? discarded(durable, "comes from a replay that has not passed its check")
        : this;
  }

  /** A restored state gets the results and refusals of its snapshot only with its next batch. */
  private boolean lacksResultsAfter(long index) {
    boolean hasDigest = origin.digest().value().isPresent() || hosted.storedMark().isPresent();
    return traits.rebuildable()
        && tenancy.results() != null
        && !hasDigest
        && index < position.index();
  }

  /** Reads a whole snapshot, since the state that is about to be deleted may be the last copy. */
  private boolean canBeRebuilt(DurableState durable, Snapshots snapshots) {
    try {
      if (durable.base().position().index() == 0) {
        return true;
      }
      for (SnapshotInfo info : snapshots.list().usable()) {
        try {
          if (isWithin(durable, info.position())) {
            snapshots.verify(info);
            return true;
          }
        } catch (UnusableSnapshotException e) {
          logger.error("{}: {}", blueprint.label(), e.getMessage());
        }
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(blueprint.label() + " cannot read its snapshots", e);
    }
  }

  private RecoveredStateMachine<C, Q, R> discarded(DurableState durable, String reason) {
    logger.info("{} discards its state, which {}, and rebuilds it", blueprint.label(), reason);
    discard(blueprint, tenancy);
    return withOwnState(blueprint, tenancy, durable);
  }

  /**
   * Deletes a state whose last entry is not the entry of the log. Blocks.
   *
   * @throws StateMachineFailure if that state cannot be rebuilt
   */
  void discardForeignState(DurableState durable) {
    String misfit =
        "the state machine claims to have applied index "
            + position.index()
            + ", but the log has another entry there";
    if (traits.rebuildable()) {
      logger.warn("{} discards its state and rebuilds it: {}", blueprint.label(), misfit);
      RecoveredStateMachine<C, Q, R> fresh =
          tenancy.start(
              () -> {
                discard(blueprint, tenancy);
                return withOwnState(blueprint, tenancy, durable);
              });
      if (fresh.position.index() == 0) {
        return;
      }
    }
    throw StateFit.failure(blueprint.label(), misfit);
  }

  private RecoveredStateMachine<C, Q, R> withoutState() {
    return new RecoveredStateMachine<>(
        blueprint, tenancy, stateMachine, LogPosition.ZERO, origin, hosted, traits, null);
  }

  public boolean takesBatches() {
    return traits.takesBatches();
  }

  /** Begins with the state machine that the parent has split off; null if there is none at hand. */
  @SuppressWarnings("unchecked") // parent and child belong to one application
  private static <C, Q, R> @Nullable Outcome<C, Q, R> inherited(
      ReplicaBlueprint<C, Q, R> blueprint, Tenancy tenancy, DurableState durable) {
    Birth birth = blueprint.birth().orElse(null);
    Birth.State state = birth == null ? null : birth.take();
    if (birth == null || state == null) {
      return null;
    }
    StateMachine<C, Q, R> machine = (StateMachine<C, Q, R>) state.machine();
    tenancy.inherit(machine);
    SnapshotInfo seed = birth.seed();
    if (!isWithin(durable, seed.position())) {
      return null;
    }
    long index = seed.position().index();
    return new Outcome<>(
        new RecoveredStateMachine<>(
            blueprint,
            tenancy,
            machine,
            seed.position(),
            SnapshotSource.Origin.of(seed),
            state.hosted(),
            ask(blueprint, () -> MachineTraits.of(machine)),
            null),
        seed,
        index,
        seed,
        List.of(),
        index);
  }

  /** Goes on with storage of its own; null if no exactly-once state leads up to that. */
  private @Nullable Outcome<C, Q, R> keepingOwnState(DurableState durable, Snapshots snapshots) {
    try {
      List<SnapshotInfo> within =
          snapshots.list().usable().stream()
              .filter(info -> isWithin(durable, info.position()))
              .toList();
      List<UnusableSnapshotException> damaged = new ArrayList<>();
      SnapshotSource.Origin digested = KeptDigest.orFromSnapshot(this, snapshots, within);
      ExactlyOnceReplay.Origin saved =
          ExactlyOnceReplay.origin(this, durable, snapshots, within, damaged);
      if (saved == null || within.stream().anyMatch(info -> isReshapedAhead(info, saved))) {
        return null;
      }
      ExactlyOnceReplay.Origin from = Checkpoints.shorten(saved, this, durable);
      from.state().adopt(hosted);
      long timestamp =
          within.stream().mapToLong(info -> info.header().timestampMillis()).max().orElse(0);
      RecoveredStateMachine<C, Q, R> start =
          new RecoveredStateMachine<>(
              blueprint,
              tenancy,
              stateMachine,
              position,
              digested.notBefore(timestamp),
              from.state(),
              traits,
              null);
      SnapshotInfo reshaped = from.state().fence().equals(Fence.INITIAL) ? null : from.snapshot();
      long oldest = reshaped == null ? 0 : oldestKept(blueprint, snapshots, reshaped);
      return new Outcome<>(
          start, reshaped, oldest, within.isEmpty() ? null : within.get(0), damaged, from.index());
    } catch (IOException e) {
      throw new UncheckedIOException(blueprint.label() + " cannot read its snapshots", e);
    }
  }

  /** Such a snapshot may include a merge whose source is not staged any more. */
  private boolean isReshapedAhead(SnapshotInfo info, ExactlyOnceReplay.Origin from) {
    return info.position().index() > position.index()
        && !info.header().base().configuration().fence().equals(from.state().fence());
  }

  private static long oldestKept(
      ReplicaBlueprint<?, ?, ?> blueprint, Snapshots snapshots, SnapshotInfo newest) {
    try {
      int kept = blueprint.settings().snapshots().kept();
      return snapshots.oldestKept(kept, newest.position().index());
    } catch (IOException e) {
      throw new UncheckedIOException(blueprint.label() + " cannot read its snapshots", e);
    }
  }

  /** A snapshot ahead of the log was received for an installation that did not come about. */
  private static boolean isWithin(DurableState durable, LogPosition position) {
    return position.index() >= durable.base().position().index()
        && position.index() <= durable.last().index()
        && position.term() == durable.terms().termAt(position.index());
  }

  /** Restores the snapshot at a position into a fresh state machine. Blocks. */
  public static <C, Q, R> RestoreOutcome<StateMachine<C, Q, R>> restore(
      ReplicaBlueprint<C, Q, R> blueprint,
      Tenancy tenancy,
      Snapshots snapshots,
      LogPosition position) {
    return tenancy.start(
        () ->
            restore(
                blueprint,
                tenancy,
                snapshots,
                info -> info.position().equals(position),
                bytes -> {}));
  }

  private static <C, Q, R> RestoreOutcome<StateMachine<C, Q, R>> restore(
      ReplicaBlueprint<C, Q, R> blueprint,
      Tenancy tenancy,
      Snapshots snapshots,
      Predicate<SnapshotInfo> wanted,
      LongConsumer restored) {
    try {
      return Restoring.restore(
          snapshots, wanted, () -> make(blueprint, tenancy), restored, tenancy::isLeftOrFailed);
    } catch (RestoreFailedException e) {
      throw StateMachineFailure.redacted(
          FailureCode.RESTORE_FAILED, blueprint.label() + " cannot restore a snapshot", e);
    } catch (IOException e) {
      throw new UncheckedIOException(blueprint.label() + " cannot read its snapshots", e);
    }
  }

  /** Turns the failure of a future into the exception that ends this replica. */
  public static RuntimeException failureOf(String label, @Nullable Throwable failure) {
    Throwable cause =
        Objects.requireNonNullElseGet(
            Stages.cause(failure), () -> new IllegalStateException("no outcome"));
    return cause instanceof RuntimeException known
        ? known
        : StateMachineFailure.redacted(
            FailureCode.RESTORE_FAILED, label + " cannot restore its state machine", cause);
  }

  private static <C, Q, R> StateMachine<C, Q, R> make(
      ReplicaBlueprint<C, Q, R> blueprint, Tenancy tenancy) {
    return tenancy.next(
        () ->
            ask(
                blueprint,
                () ->
                    Objects.requireNonNull(
                        blueprint.factory().create(new TenantContext(blueprint, tenancy, true)),
                        "the factory returned null")));
  }

  private static <T> T ask(ReplicaBlueprint<?, ?, ?> blueprint, Supplier<T> application) {
    try {
      return application.get();
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw StateMachineFailure.redacted(
          FailureCode.CREATE_FAILED, blueprint.label() + " cannot make its state machine", e);
    }
  }

  /** Tells whether a start from this log deletes the storage of the state machine first. */
  public static boolean discards(ReplicaBlueprint<?, ?, ?> blueprint, DurableState durable) {
    return !blueprint.spec().founding() && durable.last().index() == 0;
  }

  /** Closes the present instance, and has the factory delete its storage. */
  private static void discard(ReplicaBlueprint<?, ?, ?> blueprint, Tenancy tenancy) {
    tenancy.clear();
    try {
      blueprint.factory().discard(new TenantContext(blueprint, tenancy));
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw StateMachineFailure.redacted(
          FailureCode.DISCARD_FAILED,
          blueprint.label() + " cannot delete what a state machine has left",
          e);
    }
  }

  /**
   * One that starts from its own storage, or from nothing. If that is behind the log's base, it is
   * at position zero: it waits for a snapshot of the leader, and is given nothing before.
   */
  private static <C, Q, R> RecoveredStateMachine<C, Q, R> withOwnState(
      ReplicaBlueprint<C, Q, R> blueprint, Tenancy tenancy, DurableState durable) {
    if (discards(blueprint, durable)) {
      discard(blueprint, tenancy);
    }
    StateMachine<C, Q, R> stateMachine = make(blueprint, tenancy);
    String misfit = misfitOf(blueprint, stateMachine, durable);
    if (misfit != null
        && ask(blueprint, stateMachine::isRebuildable)
        && ask(blueprint, stateMachine::hasOwnStorage)) {
      logger.warn("{} discards its state and rebuilds it: {}", blueprint.label(), misfit);
      discard(blueprint, tenancy);
      stateMachine = make(blueprint, tenancy);
      misfit = misfitOf(blueprint, stateMachine, durable);
    }
    if (misfit != null) {
      throw StateFit.failure(blueprint.label(), misfit);
    }
    return startingWith(blueprint, tenancy, durable, stateMachine);
  }

  private static @Nullable String misfitOf(
      ReplicaBlueprint<?, ?, ?> blueprint, StateMachine<?, ?, ?> machine, DurableState durable) {
    return ask(blueprint, () -> StateFit.misfit(machine, durable)).orElse(null);
  }

  private static <C, Q, R> RecoveredStateMachine<C, Q, R> startingWith(
      ReplicaBlueprint<C, Q, R> blueprint,
      Tenancy tenancy,
      DurableState durable,
      StateMachine<C, Q, R> stateMachine) {
    long claimed = ask(blueprint, stateMachine::durableIndex);
    boolean usable = claimed >= durable.base().position().index();
    LogPosition position =
        usable && claimed > 0
            ? new LogPosition(claimed, durable.terms().termAt(claimed))
            : LogPosition.ZERO;
    boolean fresh = position.index() == 0;
    // The entry there is not at hand, but none is later than the last one.
    long timestamp = fresh ? 0 : durable.lastTimestampMillis();
    ExactlyOnceState hosted =
        ExactlyOnceState.empty(
            blueprint.spec().partition(), blueprint.settings().keptResultsBytes(), 0);
    AppliedDigest digest = usable ? AppliedDigest.empty() : AppliedDigest.unknown();
    if (!fresh) {
      digest = ask(blueprint, () -> KeptDigest.fromStorage(stateMachine.durableDigest(), hosted));
    }
    Configuration configuration =
        usable ? durable.configurations().at(claimed) : durable.base().configuration();
    return new RecoveredStateMachine<>(
        blueprint,
        tenancy,
        stateMachine,
        position,
        new SnapshotSource.Origin(configuration, timestamp, digest, 0),
        hosted,
        ask(blueprint, () -> MachineTraits.of(stateMachine)),
        null);
  }

  /** Tells whether the application has asked for its outcomes to be recorded. */
  public boolean records() {
    Recorder recorder = tenancy.recorder();
    return recorder != null && recorder.records();
  }
}
