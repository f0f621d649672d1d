package org.raftactors.cluster.internal.support.storage;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.util.FullDisk;
import org.raftactors.internal.support.util.PosixFiles;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;

/**
 * The layout of a node's files. All of them are below one directory, that of the store: the store's
 * own files, the state on disk, the snapshots of the replicas, and a restored backup until it is
 * taken over. Version 0.1 kept the last two in siblings of that directory; they are still found
 * there.
 *
 * <p>The state on disk is in the subdirectory {@code state}, and the snapshots are in {@code
 * snapshots}, unless {@code raft-actors.partition.snapshot-directory} names another place. The
 * store notices within about a second if its directory is deleted, moved or unmounted. It notices
 * single deleted files only when it next reads them, which may be as late as its next start.
 *
 * <p>The store's files are those of RocksDB, the segments {@code GENERATION.segment}, a freed
 * segment {@code *.segment.trash}, a new one {@code next.segment.new}, the {@code HIGH-WATER-MARK},
 * the unreadable end of a log {@code *.log.unreadable}, and the marker {@code DAMAGED}, which keeps
 * a damaged store closed.
 *
 * <p>A replica's snapshots are {@code snapshots/c-CLUSTER/PARTITION/REPLICA/INDEX-TERM.snapshot},
 * beside the empty file of {@code Outvoted}. The sources of merges are in {@code
 * snapshots/staged-STORE}. A backup waits in {@code restored/backup}, and a failed restore leaves
 * {@code restored/pending}, which keeps the node from beginning empty. The empty file {@code
 * LEVEL-8} spares a start the wait for all nodes.
 *
 * @param store the directory of the store
 */
public record NodeDirectory(Path store) {

  private static final String SNAPSHOTS = "snapshots";
  private static final String STATE = "state";
  private static final String RESTORED = "restored";
  private static final String EARLIER_SNAPSHOTS = "-snapshots";

  /** Stands at the top of a file system of its own; may belong to another user. */
  private static final String OF_THE_FILE_SYSTEM = "lost+found";

  /** Takes any form of the path. */
  public NodeDirectory {
    store = store.toAbsolutePath().normalize();
  }

  /** The snapshots of the node's replicas, unless they are configured to be elsewhere. */
  public Path snapshots() {
    return store.resolve(SNAPSHOTS);
  }

  /**
   * The place of the snapshots in version 0.1, which put an ending behind the path of the store as
   * it was configured: beside the store, unless that was the working directory or above it.
   */
  public Path earlierSnapshots() {
    return earlierSnapshots(store.getFileSystem().getPath("").toAbsolutePath());
  }

  /** The same for a process with another working directory. */
  Path earlierSnapshots(Path working) {
    Path inside = store.resolve(EARLIER_SNAPSHOTS);
    if (Files.isDirectory(inside)) {
      return inside;
    }
    if (working.startsWith(store)) {
      Path configured = working.resolve(working.relativize(store) + EARLIER_SNAPSHOTS).normalize();
      if (Files.isDirectory(configured)) {
        return configured;
      }
    }
    return store.getFileSystem().getPath(store + EARLIER_SNAPSHOTS);
  }

  /** The empty file which shows that all nodes were found to read the level of this release. */
  public Path levelMark() {
    return store.resolve("LEVEL-" + FormatLevel.BASE);
  }

  /** Makes the {@link #levelMark} durably, unless it exists. */
  public void markLevel() throws IOException {
    if (!Files.exists(levelMark())) {
      Files.createFile(levelMark(), PosixFiles.permissions("rw-------"));
      PosixFiles.syncDirectory(store);
    }
  }

  /** The state on disk. */
  public Path state() {
    return store.resolve(STATE);
  }

  /** The place of a restored backup. */
  public RestoreArea restored() {
    return new RestoreArea(store.resolve(RESTORED));
  }

  /** The place of a restored backup in version 0.1. */
  public RestoreArea earlierRestored() {
    return new RestoreArea(store.getFileSystem().getPath(store + "-restored"));
  }

  /**
   * Names of what the directory holds of a node that was started.
   *
   * @return empty for a directory that is missing, or in which a node may begin
   * @throws IOException if it cannot be listed
   */
  public List<String> data() throws IOException {
    List<String> found = new ArrayList<>();
    for (String name : entries(store)) {
      Path entry = store.resolve(name);
      // A store one level down shows that the node has another directory than this one.
      if (OwnFiles.ALL.includes(name)
          || (name.equals(SNAPSHOTS) && !clusters(entry).isEmpty())
          || (name.equals(STATE) && hasState())
          || Files.exists(entry.resolve("CURRENT"))) {
        found.add(name);
      }
    }
    return found;
  }

  /** Tells whether the state on disk has a database, which may be damaged. */
  public boolean hasState() throws IOException {
    return entries(state()).stream().anyMatch(List.of("current", "damaged")::contains);
  }

  /** Lists the directories of clusters in a directory of snapshots. */
  public static List<String> clusters(Path snapshots) throws IOException {
    return entries(snapshots).stream()
        .filter(name -> name.startsWith("c-") && !Files.isRegularFile(snapshots.resolve(name)))
        .toList();
  }

  /**
   * Names of the entries of a directory, sorted; none if there is no such directory. It may be a
   * file system of its own.
   */
  public static List<String> entries(Path directory) throws IOException {
    if (!FileLookup.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(Path::getFileName)
          .map(String::valueOf)
          .filter(name -> !name.equals(OF_THE_FILE_SYSTEM))
          .sorted()
          .toList();
    }
  }

  /** Tells whether a directory shows that it is the top of a file system of its own. */
  public static boolean isVolume(Path directory) {
    return Files.exists(directory.resolve(OF_THE_FILE_SYSTEM), LinkOption.NOFOLLOW_LINKS);
  }

  /** Makes a directory and those above it, durably and for the owner alone. */
  public static void create(Path directory) throws IOException {
    Deque<Path> missing = new ArrayDeque<>();
    @Nullable Path existing = directory;
    while (existing != null && !Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
      missing.push(existing);
      existing = existing.getParent();
    }
    if (existing != null) {
      PosixFiles.syncNameOfExisting(existing);
    }
    for (Path each : missing) {
      try {
        Files.createDirectories(each, PosixFiles.permissions("rwx------"));
        PosixFiles.syncDirectory(each.getParent());
      } catch (IOException e) {
        throw FullDisk.named(e, each);
      }
    }
  }

  /** A failure of the file system in words that name the file. */
  public static String describe(IOException failure) {
    if (failure instanceof AccessDeniedException denied) {
      return "the user of this process has no access to " + denied.getFile();
    }
    return failure instanceof FileSystemException || failure.getMessage() == null
        ? failure.toString()
        : failure.getMessage();
  }
}
