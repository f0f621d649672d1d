package org.raftactors.internal.commands.backup;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.raftactors.backup.BackupStore;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups of one cluster in a {@link BackupStore}. Keeps nothing in memory; all methods block.
 *
 * <p>A backup is checked here, uploaded, read back, and then marked by an empty object with {@code
 * .ok} behind its name. Only marked ones count. A crash leaves at most an unmarked one, which goes
 * with the next backup. The object {@code 0-newest} names the last backup, which is therefore found
 * even if a listing ends too early.
 *
 * <p>A writer deletes only what is older than the backup that it has just read back and marked. So
 * the last good backup stays, whatever fails, also with several writers at once.
 *
 * <p>Each backup is an ordinary, full backup file, and the store needs room for one backup more
 * than the archive keeps. A new backup gets a name that sorts after all earlier names, even if a
 * clock is wrong. To keep daily backups as well as frequent backups, use a second archive.
 */
public final class BackupArchive {

  /** Begins a backup of the cluster. */
  @FunctionalInterface
  public interface Source {

    /**
     * Begins one.
     *
     * @return its bytes, which the caller closes
     * @throws IOException if it cannot begin
     */
    InputStream open() throws IOException;
  }

  private static final Logger logger = LoggerFactory.getLogger(BackupArchive.class);
  private static final String MARK = ".ok";
  private static final String NEWEST = "0-newest";
  private static final int BUFFER_BYTES = 256 << 10;

  private final ProcessEnvironment process = ProcessEnvironment.ofCaller();
  private final BackupStore store;
  private final int keep;
  private final Path workDirectory;
  private volatile @Nullable Exception deletionFailure;

  /**
   * Touches nothing yet.
   *
   * @param store for this cluster alone; objects with other names than those of backups stay
   *     untouched
   * @param keep number of backups that stay, at least 1
   * @param workDirectory a local directory with room for one backup
   */
  public BackupArchive(BackupStore store, int keep, Path workDirectory) {
    if (keep < 1) {
      throw new IllegalArgumentException("keep = " + keep + ": must be at least 1");
    }
    this.store = store;
    this.keep = keep;
    this.workDirectory = workDirectory;
  }

  /**
   * Lists the complete backups in a store.
   *
   * @param store that an archive writes to
   * @return their names, the newest first
   * @throws IOException if the store fails
   */
  public static List<BackupName> list(BackupStore store) throws IOException {
    List<String> objects = new ArrayList<>(store.list());
    try {
      Optional<BackupName> newest = new FixedKey(store, NEWEST).read().flatMap(BackupName::parse);
      for (String name : newest.map(it -> List.of(it.toString(), it + MARK)).orElse(List.of())) {
        if (!objects.contains(name) && new FixedKey(store, name).beginning().isPresent()) {
          objects.add(name);
        }
      }
    } catch (IOException | RuntimeException e) {
      // Only the next backup replaces that object, so it must not prevent that backup.
      logger.warn(
          "The listing of {} cannot be checked against {}: {}", store, NEWEST, e.toString());
    }
    return complete(objects);
  }

  Optional<BackupName> newest(Predicate<BackupName> counts) throws IOException {
    return list(store).stream().filter(counts).findFirst();
  }

  private static List<BackupName> complete(List<String> objects) {
    Set<String> all = Set.copyOf(objects);
    return begun(objects).stream()
        .filter(name -> all.contains(name.toString()) && all.contains(name + MARK))
        .toList();
  }

  /** Backups of which anything is there, the newest first. */
  private static List<BackupName> begun(List<String> objects) {
    return objects.stream()
        .map(name -> name.endsWith(MARK) ? name.substring(0, name.length() - MARK.length()) : name)
        .flatMap(name -> BackupName.parse(name).stream())
        .distinct()
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  /**
   * Makes a backup, stores it, and deletes the oldest ones. A deletion that fails is logged, and
   * repeated with the next backup.
   *
   * @param source of the backup, such as {@code () -> node.backup(timeout)}
   * @return its name in the store
   * @throws BackupRefusedException if the store holds backups of another cluster, or gives back
   *     other bytes than it got
   * @throws IOException if the source or the store fails; no earlier backup was deleted then
   */
  public BackupName add(Source source) throws IOException {
    // Listed before the backup begins: it then has all that these have, whatever the clocks say.
    List<String> before = store.list();
    Instant notBefore =
        begun(before).stream()
            .findFirst()
            .map(last -> last.time().plusMillis(1))
            .orElse(Instant.EPOCH);
    Path file = process.createTempFile(workDirectory, "backup", BackupFile.UNFINISHED);
    BackupName name;
    try (FileChannel copy = openUntilClosed(file)) {
      UnfinishedBackup backup = new UnfinishedBackup(file, copy);
      try (InputStream stream = source.open()) {
        backup.fill(stream);
      }
      name = BackupName.of(backup.verify().label(), notBefore, process.randomUuid());
      refuseOtherCluster(name, list(store));
      upload(store, name.toString(), copy);
    }
    try {
      store.put(name + MARK, InputStream.nullInputStream(), 0);
    } catch (IOException | RuntimeException e) {
      delete(name); // Each retry would leave another whole backup.
      throw e;
    }
    try {
      new FixedKey(store, NEWEST).write(name.toString());
    } catch (IOException | RuntimeException e) {
      logger.warn("Only a listing of {} shows the backup {}: {}", store, name, e.toString());
    }
    prune(name);
    return name;
  }

  /**
   * A cluster that was begun anew by mistake would otherwise push out the backups of the real one.
   */
  private void refuseOtherCluster(BackupName name, List<BackupName> present)
      throws BackupRefusedException {
    for (BackupName other : present) {
      if (!other.clusterId().equals(name.clusterId())) {
        throw new BackupRefusedException(
            "%s holds backups of cluster %s, but this one is of cluster %s: give each cluster a place of its own. A restored or recovered cluster has a new id, so keep the backups that are there, and name an empty directory or prefix, for example in raft-actors.periodic-backups.directory on every node"
                .formatted(store, other.clusterId(), name.clusterId()));
      }
    }
  }

  /** On Unix the file loses its name at once, so a crash leaves nothing of it. */
  static FileChannel openUntilClosed(Path file) throws IOException {
    return FileChannel.open(
        file,
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }

  /** Stores a file and reads it back. After a failure, it tries to delete the object. */
  static void upload(BackupStore store, String name, FileChannel copy) throws IOException {
    try {
      store.put(name, fromStart(copy), copy.size());
      try (InputStream stored = store.get(name)) {
        if (!isSame(fromStart(copy), stored)) {
          throw new BackupRefusedException(
              "%s gives back other bytes than it got for %s".formatted(store, name));
        }
      }
    } catch (IOException | RuntimeException e) {
      try {
        store.delete(name);
      } catch (IOException | RuntimeException deletion) {
        e.addSuppressed(deletion);
      }
      throw e;
    }
  }

  private static InputStream fromStart(FileChannel copy) throws IOException {
    return new FilterInputStream(Channels.newInputStream(copy.position(0))) {
      @Override
      public void close() {
        // Clients of object stores close what they have sent; the file is still needed.
      }
    };
  }

  private static boolean isSame(InputStream one, InputStream other) throws IOException {
    byte[] part;
    do {
      part = one.readNBytes(BUFFER_BYTES);
      if (!Arrays.equals(part, other.readNBytes(BUFFER_BYTES))) {
        return false;
      }
    } while (part.length > 0);
    return true;
  }

  private void delete(BackupName name) {
    try {
      store.delete(name + MARK);
      store.delete(name.toString());
    } catch (IOException | RuntimeException e) {
      deletionFailure = e;
      logger.warn(
          "The backup {} in {} cannot be deleted, which is tried again after the next one: {}",
          name,
          store,
          e.toString());
    }
  }

  /**
   * {@return the reason why backups that should have gone after the last backup are still there}
   */
  public Optional<Exception> deletionFailure() {
    return Optional.ofNullable(deletionFailure);
  }

  private void prune(BackupName good) {
    deletionFailure = null;
    Predicate<BackupName> isOlder =
        name -> name.clusterId().equals(good.clusterId()) && name.compareTo(good) < 0;
    try {
      List<String> objects = store.list();
      Set<BackupName> kept =
          complete(objects).stream().filter(isOlder).limit(keep - 1L).collect(Collectors.toSet());
      for (BackupName name : begun(objects)) {
        if (isOlder.test(name) && !kept.contains(name)) {
          delete(name);
        }
      }
    } catch (IOException e) {
      deletionFailure = e;
      logger.warn(
          "Old backups in {} cannot be deleted, which is tried again after the next one: {}",
          store,
          e.toString());
    }
  }
}
