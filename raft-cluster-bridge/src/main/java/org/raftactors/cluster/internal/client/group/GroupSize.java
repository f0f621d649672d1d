package org.raftactors.cluster.internal.client.group;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.internal.support.util.PosixFiles;

/**
 * Keeps a {@link RaftGroup}'s number of replicas in the name of an empty file. The log does not
 * state its first voters, so a replica would otherwise count its majorities by the new number.
 */
public final class GroupSize {

  private GroupSize() {}

  /** Records the number durably, or throws if the directory has been used with another number. */
  public static void record(Path directory, String group, int replicas) {
    for (int other = 1; other <= GroupDirectory.MOST_REPLICAS; other++) {
      Path file = file(directory, group, other);
      if (other != replicas && Files.exists(file)) {
        throw new IllegalArgumentException(
            ("replicas = %d: group '%s' was started with %d in this directory, and another number"
                    + " could lose its writes. If the group has no data yet, delete %s")
                .formatted(replicas, group, other, file));
      }
    }
    Path own = file(directory, group, replicas);
    try {
      if (!Files.exists(own)) {
        NodeDirectory.create(directory.toAbsolutePath());
        Files.write(own, new byte[0]);
        PosixFiles.syncDirectory(directory);
      }
      PosixFiles.restrict(own);
    } catch (IOException e) {
      throw new UncheckedIOException("group '" + group + "' cannot write to " + directory, e);
    }
  }

  private static Path file(Path directory, String group, int replicas) {
    return directory.resolve("group-" + group + "." + replicas + "-replicas");
  }
}
