package org.raftactors.cluster.nodesim.files;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of looking up a path.
 *
 * @param parent the directory of the last name; the root of a volume is its own parent
 * @param inode the file or directory, or null if the last name does not exist
 */
record Place(DiskPath path, Volume volume, Inode parent, String name, @Nullable Inode inode) {
  static final String NOT_A_DIRECTORY = "Not a directory";

  /** Looks a path up, and fails unless its parent is a directory. */
  static Place of(Path given) throws IOException {
    DiskPath path = DiskPath.of(given);
    path.getFileSystem().checkAlive(path);
    DiskPath absolute = path.absolute();
    Volume volume = path.getFileSystem().disk().volumeOf(absolute);
    Place place = new Place(path, volume, volume.root(), "", volume.root());
    for (String name : volume.below(absolute)) {
      Inode parent = place.existing();
      if (!parent.directory) {
        throw place.failure(NOT_A_DIRECTORY);
      }
      place = new Place(path, volume, parent, name, parent.entries.get(name));
    }
    return place;
  }

  Inode existing() throws NoSuchFileException {
    if (inode == null) {
      throw new NoSuchFileException(path.toString());
    }
    return inode;
  }

  void checkFree() throws FileAlreadyExistsException {
    if (inode != null) {
      throw new FileAlreadyExistsException(path.toString());
    }
  }

  void checkNotMounted() throws FileSystemException {
    if (path.getFileSystem().disk().holdsMountPoint(path.absolute())) {
      throw failure("Device or resource busy");
    }
  }

  /** Creates a file or a directory here. Only a directory needs space while it is empty. */
  Inode create(boolean directory, FileAttribute<?>... attributes) throws IOException {
    checkFree();
    if (directory && volume.getUsableSpace() == 0) {
      throw failure(Volume.NO_SPACE);
    }
    Inode created = volume.newInode(directory);
    for (FileAttribute<?> attribute : attributes) {
      if (!attribute.name().equals("posix:permissions")) {
        throw new UnsupportedOperationException(attribute.name() + " cannot be set at creation");
      }
      Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
      ((Set<?>) attribute.value()).forEach(each -> permissions.add((PosixFilePermission) each));
      created.permissions = PosixFilePermissions.toString(permissions);
    }
    volume.change(entry(created));
    return created;
  }

  NameJournal.Entry entry(@Nullable Inode target) {
    return new NameJournal.Entry(parent, name, target);
  }

  FileSystemException failure(String reason) {
    return new FileSystemException(path.toString(), null, reason);
  }
}
