package org.raftactors.internal.actor.machine.host;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.actor.machine.starting.StagedSource;
import org.raftactors.internal.commands.reshape.MergeSource;

/**
 * The source of a merge, restored ahead of the entry that absorbs it, so that the survivor's keys
 * do not wait for that. Belongs to the host, and holds one at most. Only the node's staged file is
 * durable: after a crash it is restored again.
 */
final class WaitingSource<C, Q, R> {

  private static final class Slot<C, Q, R> {
    final MergeSource source;
    final CompletionStage<StagedSource<C, Q, R>> restored;
    boolean ready;

    Slot(MergeSource source, CompletionStage<StagedSource<C, Q, R>> restored) {
      this.source = source;
      this.restored = restored;
    }
  }

  private final Tenancy tenancy;
  private final HostTasks tasks;
  private final Function<MergeSource, CompletionStage<StagedSource<C, Q, R>>> restore;
  private @Nullable Slot<C, Q, R> slot;

  WaitingSource(
      Tenancy tenancy,
      HostTasks tasks,
      Function<MergeSource, CompletionStage<StagedSource<C, Q, R>>> restore) {
    this.tenancy = tenancy;
    this.tasks = tasks;
    this.restore = restore;
  }

  /** Restores a source, unless that is done or under way. The action runs if it is good. */
  void prepare(MergeSource source, Runnable whenReady) {
    if (slot != null && slot.source.equals(source)) {
      if (slot.ready) {
        whenReady.run();
      }
      return;
    }
    drop();
    Slot<C, Q, R> begun = new Slot<>(source, restore.apply(source));
    slot = begun;
    tasks.when(
        begun.restored,
        outcome -> {
          if (slot == begun && outcome.machine() == null) {
            slot = null;
          } else if (slot == begun) {
            begun.ready = true;
            whenReady.run();
          }
        });
  }

  /** Hands a source to the caller, who dismisses its state machine. Restores it if need be. */
  CompletionStage<StagedSource<C, Q, R>> take(MergeSource source) {
    Slot<C, Q, R> present = slot;
    if (present == null || !present.source.equals(source)) {
      return restore.apply(source);
    }
    slot = null;
    return present.restored;
  }

  void drop(MergeSource source) {
    if (slot != null && slot.source.equals(source)) {
      drop();
    }
  }

  void drop() {
    if (slot != null) {
      tasks.when(
          slot.restored,
          outcome -> Optional.ofNullable(outcome.machine()).ifPresent(tenancy::dismiss));
      slot = null;
    }
  }
}
