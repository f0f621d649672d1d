package org.raftactors.internal.actor.machine.starting;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.commands.snapshot.RestoreFailedException;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.UnusableSnapshotException;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.snapshot.SnapshotStore;

/**
 * The outcome of reading the snapshot that the node has staged for a merge.
 *
 * @param machine has restored it, and is a guest of the tenancy; null if none has
 * @param hosted its exactly-once state; null if the snapshot is of no use
 * @param problem reason for that, which the node was told; else empty
 */
public record StagedSource<C, Q, R>(
    @Nullable StateMachine<C, Q, R> machine, @Nullable ExactlyOnceState hosted, String problem) {

  private interface Reader<C, Q, R> {
    StagedSource<C, Q, R> read(ForeignSnapshot snapshot, ExactlyOnceState hosted)
        throws IOException;
  }

  /** Reads the exactly-once state only. Blocks. */
  static <C, Q, R> StagedSource<C, Q, R> exactlyOnceStateOf(
      ReplicaBlueprint<C, Q, R> survivor, Tenancy tenancy, MergeSource source) {
    return read(
        survivor, tenancy, source, (snapshot, hosted) -> new StagedSource<>(null, hosted, ""));
  }

  /** Restores all of it into a temporary state machine. Blocks, within a use of the tenancy. */
  public static <C, Q, R> StagedSource<C, Q, R> restore(
      ReplicaBlueprint<C, Q, R> survivor, Tenancy tenancy, MergeSource source, boolean ownStorage) {
    return read(
        survivor,
        tenancy,
        source,
        (snapshot, hosted) -> {
          StateMachine<C, Q, R> machine;
          try {
            machine =
                temporary(
                    survivor.factory(),
                    new TenantContext(survivor, tenancy),
                    source.partition(),
                    ownStorage);
            tenancy.admit(machine);
          } catch (Throwable e) {
            ApplicationFailures.rethrowIfFatal(e);
            ApplicationFailures.rethrowIfOfStorage(e);
            return refused(
                survivor, source, "no state machine can be made for it: " + LogText.redact(e));
          }
          try {
            snapshot.restore(machine, tenancy::isLeft);
            return new StagedSource<>(machine, hosted, "");
          } catch (RestoreFailedException e) {
            tenancy.dismiss(machine);
            ApplicationFailures.rethrowIfOfStorage(e);
            return refused(
                survivor, source, "the state machine cannot restore it: " + LogText.rootClass(e));
          } catch (IOException e) {
            tenancy.dismiss(machine);
            throw e;
          }
        });
  }

  private static <C, Q, R> StateMachine<C, Q, R> temporary(
      StateMachineFactory<C, Q, R> factory,
      ReplicaContext survivor,
      PartitionId source,
      boolean ownStorage) {
    Optional<StateMachine<C, Q, R>> made = factory.createTemporary(survivor, source);
    if (made.isEmpty() && ownStorage) {
      throw new UnsupportedOperationException(
          "one with storage of its own needs StateMachineFactory.createTemporary");
    }
    ReplicaSpec own = survivor.spec();
    ReplicaSpec stranger = ReplicaSpec.ofChild(own.clusterId(), source, own.self());
    return made.orElseGet(() -> factory.create(ReplicaContext.of(stranger, survivor.keySpace())));
  }

  /**
   * A disk that fails says nothing about the file: the replica starts again, and the node keeps it.
   */
  private static <C, Q, R> StagedSource<C, Q, R> read(
      ReplicaBlueprint<C, Q, R> survivor,
      Tenancy tenancy,
      MergeSource source,
      Reader<C, Q, R> reader) {
    try (SnapshotStore.Content content = survivor.reshapeWatch().openStaged(source).orElse(null)) {
      if (content == null) {
        return lacking(survivor, source, "it is not staged on this node");
      }
      ForeignSnapshot snapshot = ForeignSnapshot.open("of " + source, content);
      SnapshotHeader header = snapshot.header();
      if (!source.isIn(header) || !header.clusterId().equals(survivor.spec().clusterId())) {
        return lacking(survivor, source, "the staged snapshot is another one: " + header);
      }
      long kept = survivor.settings().keptResultsBytes();
      return reader.read(
          snapshot, snapshot.exactlyOnceState(kept, tenancy.resultMemory().forSource()));
    } catch (UnusableSnapshotException e) {
      return lacking(survivor, source, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new UncheckedIOException(
          survivor.label() + " cannot read the snapshot of " + source, e);
    }
  }

  private static <C, Q, R> StagedSource<C, Q, R> lacking(
      ReplicaBlueprint<C, Q, R> survivor, MergeSource source, String reason) {
    survivor.reshapeWatch().lacks(source, reason);
    return new StagedSource<>(null, null, reason);
  }

  private static <C, Q, R> StagedSource<C, Q, R> refused(
      ReplicaBlueprint<C, Q, R> survivor, MergeSource source, String reason) {
    survivor.reshapeWatch().refuses(source, reason);
    return new StagedSource<>(null, null, reason);
  }
}
