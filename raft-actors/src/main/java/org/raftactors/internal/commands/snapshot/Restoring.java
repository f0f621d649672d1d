package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.StateMachine;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.support.codec.bounded.Replaying;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Feeds a state machine with the newest snapshot that is good. Blocks; the state passes through one
 * chunk of memory. Where a snapshot turns out to be damaged on the way, the state machine that has
 * half of it is dropped, and a fresh one gets the next older.
 */
public final class Restoring {

  private Restoring() {}

  /**
   * Restores.
   *
   * @param snapshots of the replica
   * @param wanted which of them may be used: those within the log, or the one to be installed
   * @param machines makes fresh state machines; the one before is not used any more
   * @param progress told of the bytes of state that were read, part by part
   * @param abandoned asked for each part; once true, reading fails
   * @param <M> the state machine
   * @return the restored state machine, or the reasons why there is none
   * @throws IOException if the store fails or it is abandoned, which says nothing about the
   *     snapshots
   * @throws RestoreFailedException if the state machine fails with a snapshot that is good
   */
  public static <M extends StateMachine<?, ?, ?>> RestoreOutcome<M> restore(
      Snapshots snapshots,
      Predicate<SnapshotInfo> wanted,
      Supplier<M> machines,
      LongConsumer progress,
      BooleanSupplier abandoned)
      throws IOException {
    Snapshots.Listing listing = snapshots.list();
    List<UnusableSnapshotException> damaged = new ArrayList<>(listing.damaged());
    for (SnapshotInfo info : listing.usable()) {
      if (wanted.test(info)) {
        M machine = machines.get();
        try {
          ExactlyOnceState hosted = feed(snapshots, info, machine, progress, abandoned);
          return new RestoreOutcome.Restored<>(machine, hosted, info, List.copyOf(damaged));
        } catch (UnusableSnapshotException e) {
          snapshots.foundDamaged(info, e);
          damaged.add(e);
        } catch (NoSuchFileException e) {
          damaged.add(new UnusableSnapshotException(info.name(), "it is gone"));
        }
      }
    }
    return new RestoreOutcome.NoneUsable<>(List.copyOf(damaged));
  }

  static ExactlyOnceState feed(
      Snapshots snapshots,
      SnapshotInfo info,
      StateMachine<?, ?, ?> machine,
      LongConsumer progress,
      BooleanSupplier abandoned)
      throws IOException {
    try (SnapshotStore.Content content = snapshots.content(info)) {
      FrameReader frames = new FrameReader(info.name(), content);
      ExactlyOnceState hosted = snapshots.exactlyOnceState(frames);
      snapshots.effort().begin();
      LongConsumer counted = progress.andThen(bytes -> snapshots.effort().advance());
      feed(info.name(), new SnapshotInput(frames, counted, abandoned), machine);
      return hosted;
    }
  }

  static void feed(String name, SnapshotInput input, StateMachine<?, ?, ?> machine)
      throws IOException {
    Throwable thrown = null;
    Replaying.beginRestoring();
    try {
      if (input.holdsRows() && !machine.isRebuildable()) {
        throw new SnapshotOfDiskMachineException();
      }
      machine.restore(input);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      thrown = e;
    } finally {
      Replaying.endRestoring();
    }
    throwFailure(input.failure()); // whatever the state machine made of it
    if (ApplicationFailures.storageFailureIn(thrown) == null) {
      input.drain(); // it need not have read to the end; what it has not read counts too
    }
    if (thrown != null) {
      throw new RestoreFailedException(name, thrown);
    }
  }

  private static void throwFailure(@Nullable IOException failure) throws IOException {
    if (failure != null) {
      throw failure;
    }
  }
}
