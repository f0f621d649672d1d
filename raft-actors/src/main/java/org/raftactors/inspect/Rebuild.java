package org.raftactors.inspect;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.StateMachine;
import org.raftactors.actor.EntryContext;
import org.raftactors.core.log.EntryKind;
import org.raftactors.core.log.LogEntry;
import org.raftactors.core.log.LogPosition;
import org.raftactors.core.log.Payload;
import org.raftactors.snapshot.ReadOnlySnapshots;
import org.raftactors.snapshot.RestoreFailedException;
import org.raftactors.snapshot.SnapshotInfo;

/**
 * Feeds one state machine with a snapshot and entries, by the rules of a replica: commands get the
 * time and the random numbers of their entry, and none is ever skipped. Closes the state machine if
 * that fails.
 */
final class Rebuild<C, Q, R> {

  /** Bytes of entries in a batch: bounds what a state machine holds back until its end. */
  private static final long BATCH_BYTES = 1 << 20;

  private final ReplicaData replica;
  private final ReadOnlySnapshots files;
  private final Codec<C> commands;
  private final StateMachine<C, Q, R> machine;
  private LogPosition position = LogPosition.ZERO;
  private long timestampMillis;
  private long batchBytes;

  Rebuild(
      ReplicaData replica,
      ReadOnlySnapshots files,
      Codec<C> commands,
      StateMachine<C, Q, R> machine) {
    this.replica = replica;
    this.files = files;
    this.commands = commands;
    this.machine = machine;
  }

  PastState<Q, R> run(Optional<SnapshotInfo> start, long index) throws IOException {
    try {
      feed(start, index);
      return new PastState<>(
          machine, position, Instant.ofEpochMilli(timestampMillis), index <= replica.commitIndex());
    } catch (IOException | RuntimeException | Error e) {
      try {
        machine.close();
      } catch (Exception closing) {
        e.addSuppressed(closing);
      }
      throw e;
    }
  }

  private void feed(Optional<SnapshotInfo> start, long index) throws IOException {
    long own = machine.durableIndex();
    if (own != 0) {
      throw failure(
          "the state machine has storage of its own at index "
              + own
              + ", which would be written over: give it an empty place",
          null);
    }
    try {
      if (start.isPresent()) {
        files.restore(start.get(), machine);
        position = start.get().position();
        timestampMillis = start.get().header().timestampMillis();
      }
      replica.entries(position.index() + 1, index, entry -> apply(entry, entry.index() == index));
    } catch (RestoreFailedException e) {
      throw failure(String.valueOf(e.getMessage()), e);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private void apply(LogEntry entry, boolean isLast) {
    if (entry.kind() == EntryKind.COMMAND) {
      Payload payload = entry.payload();
      C command =
          call(
              "the codec cannot read",
              entry,
              () -> commands.decode(payload.bytes(), payload.offset(), payload.length()));
      call(
          "the state machine cannot apply",
          entry,
          () -> machine.apply(new EntryContext(replica.partition(), entry), command));
    }
    position = entry.position();
    timestampMillis = entry.timestampMillis();
    batchBytes += entry.sizeBytes();
    if (isLast || batchBytes >= BATCH_BYTES) {
      batchBytes = 0;
      machine.endBatch(entry.index());
    }
  }

  private <T> T call(String problem, LogEntry entry, Supplier<T> application) {
    try {
      return application.get();
    } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError e) {
      throw new UncheckedIOException(
          failure(
              "%s the command at index %d (%s). A replica stops there, too; index %d can be opened"
                  .formatted(problem, entry.index(), e, entry.index() - 1),
              e));
    }
  }

  private UnreadableDataException failure(String problem, @Nullable Throwable cause) {
    return new UnreadableDataException(
        "partition " + replica.partition().value() + ": " + problem, cause);
  }
}
