package org.raftactors.cluster.internal.operations.reshape;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.operations.backup.LendingMessage;
import org.raftactors.cluster.internal.operations.backup.Loan;
import org.raftactors.cluster.internal.operations.backup.SnapshotLender;
import org.raftactors.cluster.internal.support.storage.StagedCopy;
import org.raftactors.cluster.internal.support.storage.StagedFiles;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.support.settings.SnapshotSettings;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Copies sealed snapshots into the {@link StagedFiles} of this node, on threads that may block. A
 * copy goes on where an earlier one of the same snapshot broke off, also before a crash.
 */
final class SourceCopier {

  private final ActorSystem<?> system;
  private final SnapshotSettings settings;
  private final StagedFiles files;
  private final Supplier<String> clusterId;
  private final Executor blocking;

  SourceCopier(
      ActorSystem<?> system,
      SnapshotSettings settings,
      StagedFiles files,
      Supplier<String> clusterId) {
    this.system = system;
    this.settings = settings;
    this.files = files;
    this.clusterId = clusterId;
    this.blocking = SnapshotLimits.get(system).blocking();
  }

  /** Verifies the copy that is here already; empty if there is none. */
  CompletionStage<Optional<SnapshotHeader>> verify(StagedCopy copy) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return files.verify(copy, clusterId.get());
          } catch (IOException e) {
            throw new CompletionException(e);
          }
        },
        blocking);
  }

  /** Copies from a replica on this node. The rate of sending does not apply. */
  CompletionStage<SnapshotHeader> fromHere(StagedCopy copy, SnapshotLender.Snapshots own) {
    return own.take(copy.source().partition(), settings.timeout())
        .thenApplyAsync(content -> transfer(content, new Draft(copy)), blocking);
  }

  private SnapshotHeader transfer(SnapshotStore.Content content, Draft draft) {
    try (content;
        draft) {
      long size = content.size();
      for (long at = draft.open(size, Loan.end(content)); at < size; at += settings.chunkBytes()) {
        draft.append(Loan.read(content, at, settings.chunkBytes()));
      }
      return draft.complete();
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /** Prepares a copy from another node, which sends at its rate for snapshots. */
  Loan<SnapshotHeader> from(StagedCopy copy, ActorRef<LendingMessage> lender) {
    Duration timeout = settings.timeout();
    return new Loan<>(
        system, timeout, lender, copy.source().partition(), timeout, new Draft(copy), () -> false);
  }

  private final class Draft implements Loan.Destination<SnapshotHeader> {
    private final StagedCopy copy;
    private SnapshotStore.@Nullable Draft file;

    Draft(StagedCopy copy) {
      this.copy = copy;
    }

    @Override
    public long open(long sizeBytes, ByteBuffer end) throws IOException {
      byte[] fingerprint = new byte[end.remaining()];
      end.get(fingerprint);
      file = files.draft(copy, HexFormat.of().formatHex(fingerprint), sizeBytes);
      return file.size();
    }

    @Override
    public void append(ByteBuffer bytes) throws IOException {
      Objects.requireNonNull(file).append(bytes);
    }

    @Override
    public SnapshotHeader complete() throws IOException {
      return files.publish(copy, clusterId.get(), Objects.requireNonNull(file));
    }

    @Override
    public void close() throws IOException {
      if (file != null) {
        file.close();
      }
    }
  }
}
