package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.RaftNode;
import org.raftactors.internal.commands.backup.BackupFile;

/** Backups, splits and merges of a node's cluster, with the slowest write during each. */
final class Operations {

  static final int WRITERS = 4;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** Keys may still wait when an operation has ended. */
  private static final int AFTERWARDS_MILLIS = 200;

  private final RaftNode node;
  private final Supplier<Callers.Request> writes;

  Operations(RaftNode node, Supplier<Callers.Request> writes) {
    this.node = node;
    this.writes = writes;
  }

  ObjectNode backup(Path file) throws Exception {
    return whileWriting(
        () -> {
          try (InputStream in = node.backup(PATIENCE)) {
            BackupFile.write(in, file);
            return Files.size(file);
          }
        });
  }

  /** Writes and syncs a file, and returns its size. */
  static long store(InputStream in, Path file) throws IOException {
    try (var out = new FileOutputStream(file.toFile())) {
      long bytes = in.transferTo(out);
      out.getFD().sync();
      return bytes;
    }
  }

  /** Splits the only partition of the main application, or merges its two partitions. */
  ObjectNode splitOrMerge() throws Exception {
    ClusterPartitions partitions = node.cluster().partitions();
    List<PartitionId> ids =
        partitions.latest().toCompletableFuture().join().stream()
            .filter(each -> each.range().isPresent())
            .map(ClusterPartition::id)
            .toList();
    return whileWriting(
        () -> {
          StateServer.change(
              partitions,
              () ->
                  ids.size() == 1
                      ? partitions.split(ids.get(0))
                      : partitions.merge(ids.get(0), ids.get(1)));
          return ids;
        });
  }

  private ObjectNode whileWriting(Callable<?> operation) throws Exception {
    AtomicBoolean goesOn = new AtomicBoolean(true);
    var writing =
        FeatureServer.inThread(
            () -> new Callers(_ -> goesOn.get(), _ -> writes.get()).run(WRITERS));
    long nanos;
    try {
      long began = System.nanoTime();
      operation.call();
      nanos = System.nanoTime() - began;
      TimeUnit.MILLISECONDS.sleep(AFTERWARDS_MILLIS);
    } finally {
      goesOn.set(false);
    }
    return writing.join().put("ms", nanos / 1_000_000);
  }
}
