package org.raftactors.cluster.internal.runtime.hosting;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.LogStore;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.internal.support.storage.SnapshotOwners;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.support.monitoring.EndedIds;
import org.raftactors.internal.support.util.PosixFiles;
import org.raftactors.snapshot.LocalSnapshotStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the replicas of a node, and lists each completed end in a file beside the store, so that
 * later starts neither run nor delete that replica again. The file is only a hint: it is not
 * synced, and a line that is lost or torn costs one more deletion. The mark in the journal is what
 * keeps an ended replica from voting. Releases 0.1.0 and 0.2.0 ignore the file.
 *
 * <p>A node that lacks the replica's named application cannot call its {@code discard}. It deletes
 * everything else, but does not list the end, so that a start with the application completes it.
 */
public final class EndedReplicas implements ReplicaEnding {

  private static final Logger LOG = LoggerFactory.getLogger(EndedReplicas.class);

  /** Keeps a torn line from being taken for the id of another replica. */
  private static final String LAST_WORD = " ended";

  private final ActorSystem<?> system;
  private final PartitionSettings settings;
  private final LogStore logStore;
  private final Function<PartitionId, Optional<StateMachineFactory<?, ?, ?>>> factories;
  private final NodeId self;
  private final Path file;
  private final Set<String> earlier;

  /** Reads the file in the directory of the store. Blocks. */
  public EndedReplicas(
      ActorSystem<?> system,
      PartitionSettings settings,
      LogStore logStore,
      Function<PartitionId, Optional<StateMachineFactory<?, ?, ?>>> factories,
      NodeId self,
      Path store) {
    this.system = system;
    this.settings = settings;
    this.logStore = logStore;
    this.factories = factories;
    this.self = self;
    this.file = store.resolve("ended-replicas");
    this.earlier = read(file);
    PosixFiles.restrict(file);
    earlier.forEach(EndedIds.get(system)::add);
  }

  private static Set<String> read(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.endsWith(LAST_WORD))
          .map(line -> line.substring(0, line.length() - LAST_WORD.length()))
          .collect(Collectors.toUnmodifiableSet());
    } catch (NoSuchFileException e) {
      return Set.of();
    } catch (IOException e) {
      LOG.warn(
          "{} cannot be read, so the replicas that have ended are deleted once more: {}",
          file,
          NodeDirectory.describe(e));
      return Set.of();
    }
  }

  @Override
  public boolean endedEarlier(String persistenceId) {
    return earlier.contains(persistenceId);
  }

  /** The system partition's replica is never listed: its mark tells a node that it has left. */
  @Override
  public CompletionStage<Done> end(ReplicaSpec replica, boolean last) {
    if (replica.partition().equals(ClusterMap.SYSTEM)) {
      return RaftPartition.end(system, settings, replica, logStore);
    }
    Optional<StateMachineFactory<?, ?, ?>> factory = factories.apply(replica.partition());
    CompletionStage<Done> deleted =
        last && factory.isPresent()
            ? RaftPartition.end(
                system, settings, replica, logStore, factory.get(), Optional.of(self.value()))
            : RaftPartition.end(system, settings, replica, logStore);
    boolean owesDiscard = last && factory.isEmpty();
    return deleted.thenApplyAsync(
        done -> {
          EndedIds.get(system).add(replica.persistenceId());
          return owesDiscard ? done : note(replica);
        },
        SnapshotLimits.get(system).blocking());
  }

  @Override
  public CompletionStage<List<ReplicaSpec>> traces(String cluster) {
    return CompletableFuture.supplyAsync(
        () -> withSnapshotDirectory(cluster), SnapshotLimits.get(system).blocking());
  }

  private List<ReplicaSpec> withSnapshotDirectory(String cluster) {
    if (!settings.snapshots().store().equals(LocalSnapshotStore.Factory.class.getName())) {
      return List.of();
    }
    Path root = file.getFileSystem().getPath(settings.snapshots().directory());
    try {
      return SnapshotOwners.in(root, cluster);
    } catch (IOException e) {
      LOG.warn(
          "{} cannot be listed, so a replica that has ended without a journal is not deleted: {}",
          root,
          NodeDirectory.describe(e));
      return List.of();
    }
  }

  private Done note(ReplicaSpec replica) {
    try {
      Files.writeString(
          file,
          replica.persistenceId() + LAST_WORD + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
      PosixFiles.restrict(file);
    } catch (IOException e) {
      LOG.warn(
          "{} cannot be written, so the next start deletes {}/{} once more: {}",
          file,
          replica.partition(),
          replica.self(),
          NodeDirectory.describe(e));
    }
    return Done.getInstance();
  }
}
