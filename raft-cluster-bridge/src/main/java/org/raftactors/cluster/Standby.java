package org.raftactors.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.raftactors.backup.BackupContents;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.internal.operations.backup.StandbyDirectory;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.internal.support.storage.RestoreMark;
import org.raftactors.internal.commands.backup.BackupArchive;
import org.raftactors.internal.commands.backup.BackupLabel;
import org.raftactors.internal.commands.backup.BackupName;
import org.raftactors.internal.commands.backup.BackupRefusedException;
import org.raftactors.internal.commands.backup.UnusableBackupException;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * One machine of a cold standby: keeps verified copies of the newest backups of one cluster, so
 * that it can take over when both the cluster and its archive are gone.
 *
 * <p>States, all durable in its directory: new; following, bound to one cluster for good; promoted,
 * bound to one backup. Each method may be called again after a crash. All block, and none waits for
 * another: a store that hangs holds up no promotion.
 *
 * <p>On each machine, run {@code raft-admin standby follow DIR --from PLACE --every 1m} as a
 * service. It keeps three backups, and needs room for four. Set up an alert on {@code standby
 * status DIR --max-age 150m}, whose age suits hourly backups. That command verifies the newest
 * copy, and exits with 1 if there is none, or if it is too old or more than a minute in the future.
 * If root runs these commands, first create both directories for the service's user.
 *
 * <p>To promote the standby, keep clients away from the old cluster, and follow once more if you
 * can. Run {@code standby promote DIR --data-dir DATA} on the machine that lags the most, and then
 * on each other machine with {@code --backup} and the printed id. Then follow the checklist in
 * restore.md. Machines that were promoted with different backups form no cluster, so empty their
 * data directories and promote them again.
 *
 * <p>A promoted standby stops following until you delete its file {@code PROMOTED}. To rehearse,
 * restore a file from its subdirectory {@code backups} instead.
 */
public final class Standby {

  /** Good copies that stay: machines that are a backup or two apart still have one in common. */
  private static final int KEPT = 3;

  /** Time for which a copy that was found good is not read again. */
  private static final Duration TRUSTED = Duration.ofHours(1);

  private record Verified(BackupLabel label, long atNanos) {}

  private final ProcessEnvironment process = ProcessEnvironment.ofCaller();
  private final StandbyDirectory directory;
  private final Map<BackupName, Verified> verified = new ConcurrentHashMap<>();

  /**
   * Touches nothing yet.
   *
   * @param directory of the standby, with room for four backups; not that of a node
   */
  public Standby(Path directory) {
    this.directory = new StandbyDirectory(directory.toAbsolutePath().normalize());
  }

  /**
   * Binds it to a cluster for good. Without this, the first backup that it sees does so.
   *
   * @param clusterId id of the cluster
   * @throws BackupRefusedException if it follows another one
   * @throws IOException if its directory fails
   */
  public void bind(String clusterId) throws IOException {
    Optional<String> bound = directory.note(StandbyDirectory.CLUSTER);
    if (bound.isEmpty()) {
      directory.setNote(StandbyDirectory.CLUSTER, Optional.of(clusterId));
    } else if (!bound.get().equals(clusterId)) {
      throw new BackupRefusedException(
          "the standby at %s follows cluster %s, and takes nothing of cluster %s: name the right archive, or a new directory for the standby"
              .formatted(directory.root(), bound.get(), clusterId));
    } else {
      directory.sync();
    }
  }

  /**
   * Copies and verifies the newest backups that it lacks, then deletes the oldest copies. Only
   * reads the store. To be called again and again; does nothing once it is promoted.
   *
   * @param store that a {@link BackupArchive} writes to
   * @return its status afterwards
   * @throws BackupRefusedException if the store holds backups of another cluster
   * @throws IOException if the store cannot be listed, or the directory fails
   */
  public StandbyStatus follow(BackupStore store) throws IOException {
    if (isPromoted()) {
      return status();
    }
    directory.sync(); // The status reports copies, and older copies are deleted in their favor.
    List<BackupName> offered = BackupArchive.list(store);
    bindTo(store, offered);
    SortedSet<BackupName> all = new TreeSet<>(Comparator.reverseOrder());
    all.addAll(offered);
    all.addAll(copies());
    List<BackupLabel> good = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    if (!offered.isEmpty() && !offered.get(0).equals(all.first())) {
      problems.add(
          "the copy %s counts as newer than %s, the newest backup in %s. If a wrong clock has named it, give the standby a new directory"
              .formatted(all.first(), offered.get(0), store));
    }
    for (BackupName name : all) {
      try {
        good.add(offered.contains(name) ? obtain(store, name) : check(name));
      } catch (IOException e) {
        problems.add(problem(name, e));
      }
      if (good.size() == KEPT) {
        directory.deleteBefore(name);
        verified.keySet().removeIf(each -> each.compareTo(name) < 0);
        break;
      }
    }
    return new StandbyStatus(good.stream().findFirst(), isPromoted(), problems);
  }

  private void bindTo(BackupStore store, List<BackupName> offered) throws IOException {
    List<String> clusters = offered.stream().map(BackupName::clusterId).distinct().toList();
    if (clusters.size() > 1) {
      throw new BackupRefusedException(
          "%s holds backups of the clusters %s: give each cluster a place of its own"
              .formatted(store, clusters));
    }
    if (!clusters.isEmpty()) {
      bind(clusters.get(0));
    }
  }

  /** The copies of its own cluster, the newest first. */
  private List<BackupName> copies() throws IOException {
    String cluster = directory.note(StandbyDirectory.CLUSTER).orElse("");
    return directory.names().stream().filter(name -> name.clusterId().equals(cluster)).toList();
  }

  /**
   * Only a copy that is missing or proved bad is replaced, not one that could not be read just now.
   */
  private BackupLabel obtain(BackupStore store, BackupName name) throws IOException {
    try {
      return check(name);
    } catch (NoSuchFileException | UnusableBackupException | BackupRefusedException e) {
      return remember(name, directory.fetch(store, name));
    }
  }

  private BackupLabel check(BackupName name) throws IOException {
    Verified known = verified.get(name);
    boolean trusted = known != null && process.nanoTime() - known.atNanos() < TRUSTED.toNanos();
    return known != null && trusted && Files.size(directory.file(name)) == known.label().sizeBytes()
        ? known.label()
        : remember(name, directory.verify(name));
  }

  private BackupLabel remember(BackupName name, BackupLabel label) {
    verified.put(name, new Verified(label, process.nanoTime()));
    return label;
  }

  private static String problem(BackupName name, IOException cause) {
    return name + " is passed over: " + NodeDirectory.describe(cause);
  }

  private boolean isPromoted() throws IOException {
    return directory.note(StandbyDirectory.PROMOTED).isPresent();
  }

  /**
   * Finds its newest good copy. Reads it in full, unless this object has done so within the last
   * hour. Changes nothing.
   *
   * @return its status
   * @throws IOException if the directory cannot be read
   */
  public StandbyStatus status() throws IOException {
    List<String> problems = new ArrayList<>();
    for (BackupName name : copies()) {
      try {
        return new StandbyStatus(Optional.of(check(name)), isPromoted(), problems);
      } catch (IOException e) {
        problems.add(problem(name, e));
      }
    }
    return new StandbyStatus(Optional.empty(), isPromoted(), problems);
  }

  /**
   * Ends the following, and {@linkplain Restore restores} the newest good copy for a node of a new
   * cluster. Later calls restore the same backup. After a failure, the node refuses to begin empty,
   * as it does after a failed restore.
   *
   * @param storeDirectory of the node; must hold no data of a node, and need not exist
   * @return the contents of the backup, whose id the other machines are promoted with
   * @throws IOException if there is no good copy, or it cannot be restored there; the standby is
   *     then as before
   */
  public BackupContents promote(Path storeDirectory) throws IOException {
    return RestoreMark.around(storeDirectory, () -> restoreNewest(storeDirectory));
  }

  private BackupContents restoreNewest(Path storeDirectory) throws IOException {
    Optional<BackupName> chosen =
        directory.note(StandbyDirectory.PROMOTED).flatMap(BackupName::parse);
    if (chosen.isPresent()) {
      return restore(chosen.get(), storeDirectory);
    }
    verified.clear();
    StandbyStatus status = status();
    if (status.newest().isEmpty()) {
      throw new BackupRefusedException(
          "the standby at "
              + directory.root()
              + " has no good backup"
              + status.problems().stream().map(each -> "; " + each).collect(Collectors.joining()));
    }
    return restoreCopy(status.newest().get().id(), storeDirectory);
  }

  /**
   * Does the same with a certain backup. All nodes of the new cluster need the same one.
   *
   * @param storeDirectory of the node; must hold no data of a node, and need not exist
   * @param backupId the id of the backup, of which the first 16 digits count
   * @return the contents of the backup
   * @throws IOException if there is no good copy of it, or it cannot be restored there; the standby
   *     is then as before
   */
  public BackupContents promote(Path storeDirectory, String backupId) throws IOException {
    return RestoreMark.around(storeDirectory, () -> restoreCopy(backupId, storeDirectory));
  }

  private BackupContents restoreCopy(String backupId, Path storeDirectory) throws IOException {
    List<BackupName> copies = copies();
    for (BackupName name : copies) {
      if (backupId.startsWith(name.shortId())) {
        return restore(name, storeDirectory);
      }
    }
    throw new BackupRefusedException(
        "the standby at %s has no backup %s; it has %s, the newest first"
            .formatted(
                directory.root(), backupId, copies.stream().map(BackupName::shortId).toList()));
  }

  /** The choice is durable first, so that the attempt after a crash makes the same one. */
  private BackupContents restore(BackupName name, Path storeDirectory) throws IOException {
    check(name);
    directory.sync();
    Optional<String> before = directory.note(StandbyDirectory.PROMOTED);
    directory.setNote(StandbyDirectory.PROMOTED, Optional.of(name.toString()));
    try {
      return Restore.restore(directory.file(name), storeDirectory);
    } catch (IOException e) {
      try {
        directory.setNote(StandbyDirectory.PROMOTED, before);
      } catch (IOException undoing) {
        e.addSuppressed(undoing);
      }
      throw e;
    }
  }
}
