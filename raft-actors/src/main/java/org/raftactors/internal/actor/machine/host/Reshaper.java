package org.raftactors.internal.actor.machine.host;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.StateMachine;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.SeedHeader;
import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.actor.machine.starting.StagedSource;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.reshape.SourceStaged;
import org.raftactors.internal.commands.reshape.SplitHolds;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.support.codec.bounded.Replaying;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.FailureCode;

/**
 * Applies splits and merges to the state machine and the exactly-once state, and tells the node.
 * Belongs to the {@link StateMachineHost}. Nothing here is durable: the log keeps a split until
 * {@link SplitHolds} lets a snapshot pass it, and the node keeps a source until a snapshot includes
 * it.
 */
final class Reshaper<C, Q, R> {

  private final ActorSystem<?> system;
  private final ReplicaBlueprint<C, Q, R> blueprint;
  private final Tenancy tenancy;
  private final boolean ownStorage;
  private final boolean rebuildable;
  private final HostTasks tasks;
  private final BooleanSupplier leads;
  private final Runnable holdEnded;
  private final SplitHolds holds = new SplitHolds();
  private final WaitingSource<C, Q, R> waiting;

  /** The applied fence, while the node has not been told of it. */
  private @Nullable Fence untold;

  private @Nullable MergeSource lastAbsorbed;

  Reshaper(
      ActorSystem<?> system,
      RecoveredStateMachine<C, Q, R> start,
      HostTasks tasks,
      BooleanSupplier leads,
      Runnable holdEnded) {
    this.system = system;
    this.blueprint = start.blueprint();
    this.tenancy = start.tenancy();
    this.ownStorage = start.traits().ownStorage();
    this.rebuildable = start.traits().rebuildable();
    this.tasks = tasks;
    this.leads = leads;
    this.holdEnded = holdEnded;
    this.waiting = new WaitingSource<>(tenancy, tasks, this::restore);
  }

  boolean allowsSnapshot() {
    return holds.allowsSnapshot();
  }

  /** Notes the applied fence. The node hears of it after all births up to there. */
  void passed(Fence fence) {
    untold = fence;
    tellPassed();
  }

  private void tellPassed() {
    if (untold != null && !holds.isSeeding()) {
      blueprint.reshapeWatch().passed(untold);
      untold = null;
    }
  }

  /**
   * Gives keys to a child. Storage of its own forgets them for good with the end of the batch, so
   * that waits for the seed. A rebuildable state does not wait, since a start discards it and
   * splits again until a snapshot includes the split.
   *
   * @param next ends the batch
   */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  void split(
      StateMachine<C, Q, R> machine,
      ExactlyOnceState hosted,
      LogEntry entry,
      Attachment.Split split,
      Runnable next) {
    StateMachine<C, Q, R> moved =
        call("split", entry, () -> machine.split(KeyRange.of(split.moved())));
    if (moved == null || moved == machine) {
      throw new StateMachineFailure(
          FailureCode.RESHAPE_FAILED,
          blueprint.label()
              + " cannot split at entry "
              + entry.position()
              + ": StateMachine.split must return another instance");
    }
    tenancy.admit(moved);
    CompletionStage<Done> seeded =
        found(
            SeedHeader.of(blueprint.spec(), entry, split),
            new Seeding.Part(moved, hosted.split(split, Birth.SEED.index()), ownStorage));
    if (ownStorage && !rebuildable) {
      tasks.pauseFor(seeded, done -> next.run());
    } else {
      next.run();
    }
  }

  /** Takes up a split that storage of its own had applied before this start. */
  void takeUp(SnapshotHeader seed) {
    found(seed, null);
  }

  private CompletionStage<Done> found(SnapshotHeader seed, Seeding.@Nullable Part part) {
    PartitionId child = seed.partition();
    holds.split(child);
    CompletionStage<Done> seeded =
        new Seeding(system, blueprint, tenancy, tasks, leads, seed).run(part);
    tasks.when(
        seeded,
        done -> {
          holds.seeded(child);
          tellPassed();
          holdEnded.run();
        });
    tasks.when(
        blueprint.reshapeWatch().settled(child),
        done -> {
          holds.settled(child);
          holdEnded.run();
        });
    return seeded;
  }

  /** Follows a notice of the node. The action runs if its source can be absorbed. */
  void staged(SourceStaged notice, Runnable whenReady) {
    MergeSource source = notice.source();
    if (!notice.present()) {
      waiting.drop(source);
    } else if (source.equals(lastAbsorbed)) {
      blueprint.reshapeWatch().ready(source);
    } else {
      waiting.prepare(
          source,
          () -> {
            blueprint.reshapeWatch().ready(source);
            whenReady.run();
          });
    }
  }

  /** Drops a source that waits: the snapshot that is being installed may include it. */
  void installing() {
    waiting.drop();
  }

  CompletionStage<StagedSource<C, Q, R>> take(MergeSource source) {
    return waiting.take(source);
  }

  private CompletionStage<StagedSource<C, Q, R>> restore(MergeSource source) {
    return CompletableFuture.supplyAsync(
        () -> tenancy.start(() -> StagedSource.restore(blueprint, tenancy, source, ownStorage)),
        blueprint.limits(system).blocking());
  }

  /** Takes over the keys of a source that was restored. */
  void absorb(
      StateMachine<C, Q, R> machine,
      ExactlyOnceState hosted,
      LogEntry entry,
      Attachment.Absorb absorb,
      StagedSource<C, Q, R> source) {
    StateMachine<C, Q, R> other = Objects.requireNonNull(source.machine());
    call(
        "merge",
        entry,
        () -> {
          machine.merge(other, KeyRange.of(absorb.absorbed()));
          return Done.done();
        });
    tenancy.dismiss(other);
    hosted.absorb(entry, absorb, Objects.requireNonNull(source.hosted()));
    hosted.tookOver(source.hosted());
    lastAbsorbed = MergeSource.of(absorb);
  }

  private <T> T call(String method, LogEntry entry, Supplier<T> application) {
    Replaying.begin();
    try {
      return application.get();
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw StateMachineFailure.redacted(
          FailureCode.RESHAPE_FAILED,
          "%s cannot %s at entry %s: deploy a state machine that can, and start again. It threw"
              .formatted(blueprint.label(), method, entry.position()),
          e);
    } finally {
      Replaying.end();
    }
  }
}
