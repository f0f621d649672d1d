package org.raftactors.cluster.internal.operations.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.commands.backup.BackupLabel;
import org.raftactors.internal.commands.backup.BackupName;
import org.raftactors.internal.commands.backup.BackupRefusedException;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a standby: copies of backups, and notes of one line. Each gets its name when it is
 * whole and durable, so a crash leaves the old state or the new one.
 *
 * @param root the directory of the standby
 */
public record StandbyDirectory(Path root) {

  /** Note with the id of the cluster that is followed. */
  public static final String CLUSTER = "CLUSTER";

  /** Note with the name of the backup that the standby was promoted with. */
  public static final String PROMOTED = "PROMOTED";

  private static final Logger LOG = LoggerFactory.getLogger(StandbyDirectory.class);

  private Path copies() {
    return root.resolve("backups");
  }

  public Path file(BackupName name) {
    return copies().resolve(name.toString());
  }

  /** The copies, the newest first. */
  public List<BackupName> names() throws IOException {
    return NodeDirectory.entries(copies()).stream()
        .flatMap(name -> BackupName.parse(name).stream())
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  /**
   * Makes the names of the notes and copies durable. A process that was killed may have left a name
   * that the next process can see, and that a power cut would still take away.
   */
  public void sync() throws IOException {
    for (Path each : List.of(root, copies())) {
      if (Files.isDirectory(each)) {
        BackupFile.syncDirectory(each);
      }
    }
  }

  /** Reads and checks all of a copy. */
  public BackupLabel verify(BackupName name) throws IOException {
    return fitting(name, BackupFile.verify(file(name)).label());
  }

  /** Copies a backup in place of a damaged copy, or of none, and checks it. */
  public BackupLabel fetch(BackupStore store, BackupName name) throws IOException {
    NodeDirectory.create(copies());
    giveToOwner(copies());
    try (InputStream stream = store.get(name.toString())) {
      Files.deleteIfExists(file(name));
      BackupLabel label = BackupFile.write(stream, file(name)).label();
      giveToOwner(file(name));
      return fitting(name, label);
    }
  }

  /**
   * Gives a new file to the owner of the standby, since only the owner of a file may read it. If
   * root kept a copy for itself, a promotion by the user of the service would take an older copy.
   */
  private void giveToOwner(Path file) {
    try {
      UserPrincipal owner = Files.getOwner(root);
      if (!Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).equals(owner)) {
        Files.getFileAttributeView(file, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
            .setOwner(owner);
      }
    } catch (IOException e) {
      LOG.debug("{} stays with this user, who may not give files away", file, e);
    }
  }

  private static BackupLabel fitting(BackupName name, BackupLabel label)
      throws BackupRefusedException {
    if (!name.fits(label)) {
      throw new BackupRefusedException(
          "it holds backup %s of cluster %s, which is not what its name says"
              .formatted(label.id(), label.clusterId()));
    }
    return label;
  }

  /** Deletes older copies, and what crashes have left of them; never the promoted one. */
  public void deleteBefore(BackupName oldestKept) throws IOException {
    String promoted = note(PROMOTED).orElse("");
    for (String file : NodeDirectory.entries(copies())) {
      Optional<BackupName> name = BackupName.parse(file.replace(BackupFile.UNFINISHED, ""));
      if (name.isPresent() && name.get().compareTo(oldestKept) < 0 && !file.equals(promoted)) {
        Files.deleteIfExists(copies().resolve(file));
      }
    }
  }

  public Optional<String> note(String name) throws IOException {
    try {
      return Optional.of(Files.readString(root.resolve(name)).strip());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Writes a note durably, or removes it. */
  public void setNote(String name, Optional<String> text) throws IOException {
    NodeDirectory.create(root);
    if (text.isPresent()) {
      Path draft = ProcessEnvironment.ofCaller().createTempFile(root, name, BackupFile.UNFINISHED);
      try {
        Files.writeString(
            draft, text.get() + "\n", StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        giveToOwner(draft);
        Files.move(draft, root.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(draft);
      }
    } else {
      Files.deleteIfExists(root.resolve(name));
    }
    BackupFile.syncDirectory(root);
  }
}
