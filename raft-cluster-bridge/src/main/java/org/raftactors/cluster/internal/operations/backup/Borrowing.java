package org.raftactors.cluster.internal.operations.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.settings.SnapshotSettings;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Copies a snapshot that another node lends into a {@link NamelessFile}. Whoever gets the copy
 * depends on the other node no more. Nothing is durable: a crash deletes the file.
 */
final class Borrowing {

  /** The other node has lent a snapshot, but not all of it came, or not as it was written. */
  static final class BrokenOff extends IOException {
    private static final long serialVersionUID = 1;

    BrokenOff(Throwable cause) {
      super("its snapshot did not come whole: " + Restoration.reason(cause), cause);
    }
  }

  private final ProcessEnvironment process;
  private final SnapshotSettings settings;
  private final String clusterId;
  private final PartitionId partition;
  private final Loan<SnapshotStore.Content> loan;
  private volatile @Nullable NamelessFile file;

  /**
   * Does not begin yet.
   *
   * @param settings of the snapshots on this node
   * @param lender of the other node
   * @param clusterId of the cluster
   * @param partition that the other node has a replica of
   * @param within longest time for writing the snapshot
   * @param cancelled true once nobody needs it any more
   */
  Borrowing(
      ActorSystem<?> system,
      SnapshotSettings settings,
      ActorRef<LendingMessage> lender,
      String clusterId,
      PartitionId partition,
      Duration within,
      BooleanSupplier cancelled) {
    this.process = ProcessEnvironment.of(system);
    this.settings = settings;
    this.clusterId = clusterId;
    this.partition = partition;
    this.loan =
        new Loan<>(system, settings.timeout(), lender, partition, within, new Copy(), cancelled);
  }

  /**
   * Begins, once.
   *
   * @return the whole snapshot; fails with {@link BrokenOff} if some of it came, with an {@link
   *     UnsupportedOperationException} if there never will be one, and else with the reason
   */
  CompletionStage<SnapshotStore.Content> begin() {
    return loan.begin()
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedStage(
                    file == null
                        ? failure
                        : new BrokenOff(Objects.requireNonNull(Stages.cause(failure)))));
  }

  private final class Copy implements Loan.Destination<SnapshotStore.Content> {

    /** Without room on this node, no other one need be asked. */
    @Override
    public long open(long sizeBytes, ByteBuffer end) {
      try {
        file =
            NamelessFile.create(process, settings.directory(), settings.minFreeDisk(), sizeBytes);
        return 0;
      } catch (IOException e) {
        throw new UnsupportedOperationException(NodeDirectory.describe(e), e);
      }
    }

    @Override
    public void append(ByteBuffer bytes) throws IOException {
      Objects.requireNonNull(file).append(bytes);
    }

    /** Damage is found here, while there may be another replica to ask. */
    @Override
    public SnapshotStore.Content complete() throws IOException {
      NamelessFile copy = Objects.requireNonNull(file);
      ForeignSnapshot snapshot = ForeignSnapshot.open("from another node", copy);
      SnapshotHeader header = snapshot.header();
      if (!header.clusterId().equals(clusterId) || !header.partition().equals(partition)) {
        throw new IOException(
            "it is of " + header.partition() + " of cluster " + header.clusterId());
      }
      snapshot.verify();
      return copy;
    }

    @Override
    public void close() throws IOException {
      NamelessFile copy = file;
      if (copy != null) {
        copy.close();
      }
    }
  }
}
