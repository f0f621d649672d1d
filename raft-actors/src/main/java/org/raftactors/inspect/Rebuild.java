package org.raftactors.inspect;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.StateMachine;
import org.raftactors.actor.BatchBudget;
import org.raftactors.actor.EntryContext;
import org.raftactors.actor.MachineTraits;
import org.raftactors.core.hosted.Body;
import org.raftactors.core.hosted.Command;
import org.raftactors.core.hosted.HostedEntry;
import org.raftactors.core.log.EntryKind;
import org.raftactors.core.log.LogEntry;
import org.raftactors.core.log.LogPosition;
import org.raftactors.core.log.Payload;
import org.raftactors.core.reshape.Attachment;
import org.raftactors.monitoring.ApplicationFailures;
import org.raftactors.post.Declined;
import org.raftactors.post.Post;
import org.raftactors.reshape.Birth;
import org.raftactors.snapshot.HostedState;
import org.raftactors.snapshot.ReadOnlySnapshots;
import org.raftactors.snapshot.RestoreFailedException;
import org.raftactors.snapshot.SnapshotInfo;

/**
 * Feeds one state machine with a snapshot and entries, by the rules of a replica: commands get the
 * time and the random numbers of their entry, and none is ever skipped. Closes the state machine if
 * that fails.
 */
final class Rebuild<C, Q, R> {

  /** The most bytes of entries in a batch. A batch that produces much ends earlier. */
  private static final long BATCH_BYTES = 1 << 20;

  private final ReplicaData replica;
  private final ReadOnlySnapshots files;
  private final Codec<C> commands;
  private final StateMachine<C, Q, R> machine;
  private final @Nullable Post post;
  private final BatchBudget.Share batch = BatchBudget.withoutNode();
  private HostedState hosted;
  private LogPosition position = LogPosition.ZERO;
  private long timestampMillis;
  private long batchBytes;

  Rebuild(
      ReplicaData replica,
      ReadOnlySnapshots files,
      Codec<C> commands,
      StateMachine<C, Q, R> machine,
      @Nullable Post post) {
    this.post = post;
    this.replica = replica;
    this.files = files;
    this.commands = commands;
    this.machine = machine;
    this.hosted = HostedState.empty(replica.partition(), 0, 0);
  }

  PastState<Q, R> run(Optional<SnapshotInfo> start, long index) throws IOException {
    try {
      feed(start, index);
      return new PastState<>(
          machine,
          position,
          Instant.ofEpochMilli(timestampMillis),
          index <= replica.commitIndex(),
          hosted.range().map(KeyRange::of));
    } catch (Throwable e) {
      try {
        machine.close();
      } catch (Throwable closing) {
        ApplicationFailures.rethrowIfFatal(closing);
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
        hosted = files.restore(start.get(), machine);
        position = start.get().position();
        timestampMillis = start.get().header().timestampMillis();
      }
      tellRange();
      replica.entries(position.index() + 1, index, entry -> apply(entry, entry.index() == index));
    } catch (RestoreFailedException e) {
      throw failure(String.valueOf(e.getMessage()), e);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private void apply(LogEntry entry, boolean isLast) {
    if (entry.kind() == EntryKind.HOSTED) {
      if (HostedEntry.isNewer(entry.payload())) {
        throw new UncheckedIOException(
            failure("a later release wrote the entry at index " + entry.index(), null));
      }
    } else {
      hosted.pass(entry);
      reshape(entry);
    }
    applyCommands(entry);
    position = entry.position();
    timestampMillis = entry.timestampMillis();
    batchBytes += entry.sizeBytes();
    if (isLast || batchBytes >= BATCH_BYTES || batch.isFull()) {
      batch.end();
      batchBytes = 0;
      call(
          "the state machine cannot end the batch with",
          entry,
          () -> {
            machine.endBatch(entry.index());
            return entry;
          });
    }
  }

  private void applyCommands(LogEntry entry) {
    try {
      if (entry.kind() == EntryKind.COMMAND) {
        Payload bytes = entry.payload();
        Command command = new Command("", bytes.bytes(), bytes.offset(), bytes.length());
        apply(entry, Body.of(command), null);
      } else if (entry.kind() == EntryKind.HOSTED) {
        hosted.apply(
            entry,
            admitted -> {
              apply(entry, admitted.body(), admitted);
              return null;
            });
      }
    } catch (Declined e) {
      // The state machine has undone the whole entry, and the table has no record of it.
    }
  }

  private void apply(LogEntry entry, Body body, @Nullable HostedEntry admitted) {
    EntryContext at =
        new EntryContext(
            replica.partition(),
            hosted.fence().generation(),
            hosted.ownedKeys(replica::initialRange),
            entry,
            batch);
    IntConsumer apply =
        place -> {
          Command bytes = body.commands().get(place);
          C command =
              call(
                  "the codec cannot read",
                  entry,
                  () -> commands.decode(bytes.bytes(), bytes.offset(), bytes.length()));
          ApplyContext context = at.of(body, place);
          call("the state machine cannot apply", entry, () -> machine.apply(context, command));
        };
    if (admitted instanceof HostedEntry.Fire && post != null) {
      post.withoutCaller(entry.index());
    }
    try {
      if (body.packet() != null) {
        Post.take(post, at, body.packet(), apply);
      } else {
        IntStream.range(0, body.commands().size()).forEach(apply);
      }
    } catch (KeyNotOwnedException e) {
      // The state machine has undone the whole entry.
    } catch (Declined e) {
      if (admitted == null || !Declined.usesUp(admitted)) {
        throw e;
      }
    }
  }

  /** The initial range may be unreadable, which must not hinder a state machine without it. */
  private void tellRange() {
    if (MachineTraits.takesKeyRange(machine)) {
      machine.onKeyRange(
          hosted
              .range()
              .map(KeyRange::of)
              .or(replica::initialRange)
              .orElseGet(() -> new KeyRange(replica.keySpace(), 0, -1)));
    }
  }

  private void reshape(LogEntry entry) {
    Attachment attachment = Attachment.of(entry);
    if (attachment instanceof Attachment.Split split) {
      hosted.split(split, Birth.SEED.index());
      try {
        machine.split(KeyRange.of(split.moved())).close();
        tellRange();
      } catch (Throwable e) {
        ApplicationFailures.rethrowIfFatal(e);
        throw new UncheckedIOException(
            failure(
                "the state machine cannot split at index %d (%s)".formatted(entry.index(), e), e));
      }
    } else if (attachment instanceof Attachment.Absorb absorb) {
      throw new UncheckedIOException(
          failure(
              ("partition %d was merged into it at index %d, and that state is not in the log: name"
                      + " an earlier index, or one from the next snapshot on")
                  .formatted(absorb.source(), entry.index()),
              null));
    }
  }

  private <T> T call(String problem, LogEntry entry, Supplier<T> application) {
    try {
      return application.get();
    } catch (KeyNotOwnedException | Declined e) {
      throw e;
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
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
