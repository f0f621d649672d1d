package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.operations.archive.ArchiveMessage.Kept;
import org.raftactors.cluster.internal.operations.archive.ArchiveMessage.Request;
import org.raftactors.cluster.internal.operations.backup.LendingMessage;
import org.raftactors.cluster.internal.operations.backup.OwnSnapshots;
import org.raftactors.cluster.internal.operations.backup.Restoration;
import org.raftactors.cluster.internal.operations.backup.SnapshotLender;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.network.remoting.LargeMessages;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Has this node's replicas take the snapshots that {@link BackupCut} asks for, and keeps them open,
 * even if the replicas delete them. Belongs to the {@link ArchiveAgent}, except for {@link #open}.
 * Nothing is durable, and the snapshots of a backup that is silent for {@link #SILENCE} are given
 * up.
 */
final class BackupKeeper {

  static final Duration SILENCE = Duration.ofSeconds(30);

  static final String BUSY = "another backup is beginning";

  private record Stored(SnapshotStore.Content content, ArchiveMessage.Head head) {}

  private record Part(OwnSnapshots.Reserved reserved, CompletableFuture<Stored> stored) {}

  private record Backup(Map<PartitionId, Part> parts, ActorRef<LendingMessage> lender) {

    boolean awaitsItsCut() {
      return parts.values().stream().anyMatch(part -> !part.reserved.index().isDone());
    }
  }

  private final Surroundings node;
  private final Map<Long, Backup> backups = new ConcurrentHashMap<>();

  BackupKeeper(Surroundings node) {
    this.node = node;
  }

  void keep(
      ArchiveMessage.Keep request, ActorContext<Request> agent, TimerScheduler<Request> timers) {
    long id = request.backup();
    if (!node.state().started().isDone()) {
      request.replyTo().tell(Kept.failed(0, "it has not started", false));
      return;
    } else if (!backups.containsKey(id)) {
      // Two backups that reserve the replicas of several nodes could wait for each other.
      boolean isBusy = backups.values().stream().anyMatch(Backup::awaitsItsCut);
      if (request.partitions().isEmpty() || isBusy) {
        String problem = request.partitions().isEmpty() ? "it has given the snapshots up" : BUSY;
        request.replyTo().tell(Kept.failed(0, problem, false));
        return;
      }
      Map<PartitionId, Part> parts = new LinkedHashMap<>();
      request.partitions().stream().map(PartitionId::new).forEach(it -> parts.put(it, reserve(it)));
      var lender =
          SnapshotLender.create(
              (partition, within) -> open(id, partition), node.snapshots().get().settings());
      backups.put(id, new Backup(parts, agent.spawnAnonymous(lender, OwnActors.CHILD)));
    }
    timers.startSingleTimer(id, new ArchiveMessage.Release(id), SILENCE);
    Kept kept = describe(Objects.requireNonNull(backups.get(id)));
    long bytes = kept.heads().stream().mapToLong(ArchiveMessage.Head::mostBytes).sum();
    LargeMessages.get(node.system())
        .answerCommand(request.replyTo(), kept, bytes, Kept.failed(0, "it is overloaded", false));
  }

  private Part reserve(PartitionId partition) {
    OwnSnapshots.Reserved reserved = node.ownSnapshots().reserve(partition);
    return new Part(reserved, reserved.snapshot().thenApply(BackupKeeper::withHead));
  }

  private static Stored withHead(SnapshotStore.Content content) {
    try {
      var header = ForeignSnapshot.open("for the backup", content).header();
      return new Stored(content, ArchiveMessage.Head.of(header.base()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Kept describe(Backup backup) {
    boolean isCut = !backup.awaitsItsCut();
    int pending = 0;
    for (Map.Entry<PartitionId, Part> each : backup.parts.entrySet()) {
      Part part = each.getValue();
      if (part.stored.isCompletedExceptionally()) {
        Throwable cause = part.stored.exceptionNow();
        boolean isLasting = cause instanceof UnsupportedOperationException;
        return Kept.failed(each.getKey().value(), Restoration.reason(cause), isLasting);
      }
      pending += (isCut ? part.stored : part.reserved.granted()).isDone() ? 0 : 1;
    }
    List<ArchiveMessage.Head> heads =
        isCut && pending == 0
            ? backup.parts.values().stream().map(part -> part.stored.join().head).toList()
            : List.of();
    return new Kept(pending, heads, Optional.of(backup.lender), 0, "", false);
  }

  /** Names the indexes of the snapshots, in the order of their partitions. The gate is closed. */
  void cut(long id, List<Long> indexes) {
    Backup backup = backups.get(id);
    if (backup != null && backup.parts.size() == indexes.size()) {
      var index = indexes.iterator();
      backup.parts.values().forEach(part -> part.reserved.index().complete(index.next()));
    }
  }

  /** Gives a stored snapshot, which can be opened again after its closing. For any thread. */
  CompletionStage<SnapshotStore.Content> open(long id, PartitionId partition) {
    Part part =
        Optional.ofNullable(backups.get(id)).map(it -> it.parts.get(partition)).orElse(null);
    return part == null
        ? CompletableFuture.failedStage(new IOException("it has given the snapshots up"))
        : part.stored.thenApply(stored -> new Shared(stored.content));
  }

  private record Shared(SnapshotStore.Content content) implements SnapshotStore.Content {

    @Override
    public long size() throws IOException {
      return content.size();
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      synchronized (content) {
        return content.read(position, into);
      }
    }

    @Override
    public void close() {}
  }

  void release(long id, ActorContext<Request> agent) {
    Backup backup = backups.remove(id);
    if (backup != null) {
      agent.stop(backup.lender);
      backup.parts.values().forEach(part -> part.reserved.released().complete(true));
    }
  }

  void releaseAll(ActorContext<Request> agent) {
    List.copyOf(backups.keySet()).forEach(id -> release(id, agent));
  }
}
