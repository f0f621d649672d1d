package org.raftactors.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.commands.snapshot.FileOperations;
import org.raftactors.internal.commands.snapshot.RealFiles;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Snapshots as files of one directory per replica. A draft has the ending {@code .draft}; to
 * publish it is to sync it, to rename it, and to sync the directory.
 *
 * <p>An incarnation of a replica that has ended may still have a draft open, in a thread that has
 * not noticed yet. It is kept from harming a later one: an open draft is locked, and each opening
 * gives the file another name, so that nobody publishes or removes what is another's now.
 */
public final class LocalSnapshotStore implements SnapshotStore {

  /** The default of {@code raft-actors.partition.snapshot-store}. */
  public static final class Factory implements SnapshotStoreFactory {

    /** Makes the factory. The library calls this, because the setting names the class. */
    public Factory() {}

    @Override
    public SnapshotStore open(ActorSystem<?> system, PartitionSettings settings, ReplicaSpec spec)
        throws IOException {
      String directory = settings.snapshots().directory();
      if (directory.isBlank()) {
        throw new IllegalArgumentException(
            "raft-actors.partition.snapshot-directory = \"\": must be set: it has no default");
      }
      long minFreeDisk = settings.snapshots().minFreeDisk();
      ProcessEnvironment process = ProcessEnvironment.of(system);
      return LocalSnapshotStore.open(
          process, process.path(directory), spec, new RealFiles(), minFreeDisk);
    }
  }

  private static final String SNAPSHOT = ".snapshot";
  private static final String DRAFT = ".draft";

  /** Tells the openings of a draft apart; no name contains one. */
  private static final char OPENING = '_';

  /** With less free space, a file system may be unable to create a directory. */
  private static final long ROOM_FOR_DIRECTORIES = 1 << 20;

  private final ProcessEnvironment process;
  private final Path directory;
  private final FileOperations files;
  private final long minFreeDisk;

  /** The disk had no room for the directory. A new replica needs it only for its first snapshot. */
  private volatile boolean mayLackDirectory;

  private LocalSnapshotStore(
      ProcessEnvironment process, Path directory, FileOperations files, long minFreeDisk) {
    this.process = process;
    this.directory = directory;
    this.files = files;
    this.minFreeDisk = minFreeDisk;
  }

  /**
   * Opens the store of a replica.
   *
   * @param process supplies the numbers for the names of drafts
   * @param root the directory of all snapshots
   * @param spec the replica
   * @param files the operations on files
   * @param minFreeDisk the bytes that must stay free
   * @return the store
   * @throws IOException if its directory cannot be made
   */
  @InternalApi
  public static LocalSnapshotStore open(
      ProcessEnvironment process,
      Path root,
      ReplicaSpec spec,
      FileOperations files,
      long minFreeDisk)
      throws IOException {
    LocalSnapshotStore store = at(process, root, spec, files, minFreeDisk);
    try {
      // The directory must exist before the first snapshot. After a crash, a node uses these
      // directories to find the replicas that had not yet written a journal.
      files.createDirectories(store.directory);
    } catch (IOException e) {
      if (!store.isDiskFull()) {
        throw e;
      }
      store.mayLackDirectory = true;
    }
    if (!store.names().isEmpty()) {
      // A killed process may have left a name unsynced, and the log may soon rely on that snapshot.
      files.syncDirectory(store.directory);
    }
    return store;
  }

  /**
   * Opens a directory that belongs to no replica, and makes it if it is missing.
   *
   * @param directory holds the files
   * @param minFreeDisk bytes on its disk that must stay free
   * @return the store
   * @throws IOException if the directory cannot be made
   */
  public static SnapshotStore in(Path directory, long minFreeDisk) throws IOException {
    return in(ProcessEnvironment.real(), directory, minFreeDisk);
  }

  /**
   * Opens such a directory for a given process.
   *
   * @param process numbers the drafts
   * @param directory holds the files
   * @param minFreeDisk bytes on its disk that must stay free
   * @return the store
   * @throws IOException if the directory cannot be made
   */
  @InternalApi
  public static SnapshotStore in(ProcessEnvironment process, Path directory, long minFreeDisk)
      throws IOException {
    FileOperations files = new RealFiles();
    files.createDirectories(directory);
    return new LocalSnapshotStore(process, directory, files, minFreeDisk);
  }

  /**
   * Touches no file: the directory may be missing.
   *
   * @param process supplies the numbers for the names of drafts
   * @param root the directory of all snapshots
   * @param spec the replica
   * @param files the operations on files
   * @param minFreeDisk the bytes that must stay free
   * @return the store
   */
  @InternalApi
  public static LocalSnapshotStore at(
      ProcessEnvironment process,
      Path root,
      ReplicaSpec spec,
      FileOperations files,
      long minFreeDisk) {
    Path directory =
        root.resolve(directoryName(spec.clusterId()))
            .resolve(Long.toString(spec.partition().value()))
            .resolve(Long.toString(spec.self().value()));
    return new LocalSnapshotStore(process, directory, files, minFreeDisk);
  }

  /**
   * Makes the name of a directory that leads nowhere else.
   *
   * @param text any text
   * @return a name that differs for different texts
   */
  @InternalApi
  public static String directoryName(String text) {
    StringBuilder name = new StringBuilder("c-");
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      boolean plain = (b >= 'a' && b <= 'z') || (b >= '0' && b <= '9') || b == '-';
      // Capitals too, since some file systems do not tell them apart.
      name.append(plain ? String.valueOf((char) b) : String.format("_%02x", b & 0xff));
    }
    return name.toString();
  }

  private static boolean isName(String text) {
    return text.matches("[0-9][0-9a-z.-]{0,99}");
  }

  private static String checked(String name) {
    if (!isName(name)) {
      throw new IllegalArgumentException("'" + name + "' is no name of a snapshot");
    }
    return name;
  }

  private boolean isDiskFull() {
    Path existing = directory.toAbsolutePath();
    while (Files.notExists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    try {
      return files.usableBytes(existing) < ROOM_FOR_DIRECTORIES;
    } catch (IOException unknown) {
      return false;
    }
  }

  private List<String> list() throws IOException {
    return mayLackDirectory && Files.notExists(directory) ? List.of() : files.list(directory);
  }

  /** {@return the directory of the replica} */
  @InternalApi
  public Path directory() {
    return directory;
  }

  /**
   * Finds the file of a snapshot.
   *
   * @param name of the snapshot
   * @return the file, which may be missing
   */
  @InternalApi
  public Path snapshot(String name) {
    return directory.resolve(checked(name) + SNAPSHOT);
  }

  @Override
  public List<String> names() throws IOException {
    return list().stream()
        .filter(file -> file.endsWith(SNAPSHOT))
        .map(file -> file.substring(0, file.length() - SNAPSHOT.length()))
        .filter(LocalSnapshotStore::isName)
        .toList();
  }

  @Override
  public List<String> drafts() throws IOException {
    return draftFiles().stream().map(LocalSnapshotStore::draftOf).distinct().toList();
  }

  private List<String> draftFiles() throws IOException {
    return list().stream().filter(file -> file.endsWith(DRAFT) && isName(draftOf(file))).toList();
  }

  private static String draftOf(String file) {
    int end = file.indexOf(OPENING);
    return end < 0 ? "" : file.substring(0, end);
  }

  @Override
  public Content open(String name) throws IOException {
    return new FileContent(files.open(snapshot(name)));
  }

  @Override
  public void delete(String name) throws IOException {
    files.delete(snapshot(name));
  }

  @Override
  public Draft draft(String name) throws IOException {
    if (mayLackDirectory) {
      files.createDirectories(directory);
      mayLackDirectory = false;
    }
    String opening = Long.toString(process.nextNumber());
    Path file = directory.resolve(checked(name) + OPENING + opening + DRAFT);
    FileOperations.Handle handle = null;
    for (String left : draftFiles()) {
      if (draftOf(left).equals(name)) {
        Path found = directory.resolve(left);
        handle = files.openOrCreate(found); // fails if it is open elsewhere
        files.rename(found, file);
        break;
      }
    }
    return new FileDraft(file, handle != null ? handle : files.openOrCreate(file));
  }

  @Override
  public void deleteDraft(String name) throws IOException {
    for (String file : draftFiles()) {
      if (draftOf(file).equals(name)) {
        files.delete(directory.resolve(file));
      }
    }
  }

  /**
   * Makes the deletions so far durable.
   *
   * @throws IOException also if somebody has set a snapshot aside here
   */
  @InternalApi
  public void confirmDeletions() throws IOException {
    files.syncDirectory(directory);
    for (String file : list()) {
      if (file.contains(SNAPSHOT + ".")) {
        throw new IOException("delete " + directory.resolve(file) + ", which no replica uses");
      }
    }
  }

  /**
   * Durably removes the directories of the replica and its partition, if they are empty.
   *
   * @throws IOException if the disk fails
   */
  @InternalApi
  public void deleteDirectories() throws IOException {
    if (mayLackDirectory && Files.notExists(directory)) {
      return;
    }
    Path lowest = directory;
    try {
      for (int level = 0; level < 2; level++) {
        files.delete(lowest);
        lowest = Objects.requireNonNull(lowest.getParent());
      }
    } catch (DirectoryNotEmptyException e) {
      // It holds another replica of the partition, or files that are not the library's.
    }
    files.syncDirectory(lowest);
  }

  /** The log may be on the same disk: a snapshot can wait for room, votes and entries cannot. */
  private void checkRoom(long moreBytes) throws IOException {
    if (minFreeDisk == 0) {
      return;
    }
    long free = files.usableBytes(directory);
    if (free - moreBytes < minFreeDisk) {
      throw new IOException(
          "no room for "
              + moreBytes
              + " bytes of a snapshot in "
              + directory
              + ": "
              + free
              + " bytes are free, raft-actors.partition.snapshot-min-free-disk = "
              + minFreeDisk);
    }
  }

  @Override
  public String toString() {
    return directory.toString();
  }

  private record FileContent(FileOperations.Handle handle) implements Content {
    @Override
    public long size() throws IOException {
      return handle.size();
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      return handle.read(position, into);
    }

    @Override
    public void close() throws IOException {
      handle.close();
    }
  }

  private final class FileDraft implements Draft {

    private final Path file;
    private final FileOperations.Handle handle;
    private long size;

    private FileDraft(Path file, FileOperations.Handle handle) throws IOException {
      this.file = file;
      this.handle = handle;
      this.size = handle.size();
    }

    @Override
    public long size() {
      return size;
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      return handle.read(position, into);
    }

    @Override
    public void expect(long finalSize) throws IOException {
      checkRoom(Math.max(0, finalSize - size));
    }

    @Override
    public void append(ByteBuffer bytes) throws IOException {
      int length = bytes.remaining();
      checkRoom(length);
      handle.write(size, bytes);
      size += length;
    }

    @Override
    public void truncate(long newSize) throws IOException {
      handle.truncate(newSize);
      size = newSize;
    }

    @Override
    public void sync() throws IOException {
      handle.sync();
    }

    @Override
    public void publish(String name) throws IOException {
      handle.sync();
      handle.close();
      files.rename(file, snapshot(name));
      files.syncDirectory(directory);
    }

    @Override
    public void discard() throws IOException {
      handle.close();
      files.delete(file);
    }

    @Override
    public void close() throws IOException {
      handle.close();
    }
  }
}
