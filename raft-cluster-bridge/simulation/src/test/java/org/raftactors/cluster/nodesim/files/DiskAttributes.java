package org.raftactors.cluster.nodesim.files;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads and changes the attributes of a simulated file. */
record DiskAttributes(Path path) implements PosixFileAttributeView {
  static final int USER_ID = 1000;
  private static final User USER = new User("raft");

  private record User(String name) implements GroupPrincipal {
    @Override
    public String getName() {
      return name;
    }
  }

  private record Values(
      Object fileKey, boolean isDirectory, long size, FileTime lastModifiedTime, String mode)
      implements PosixFileAttributes {
    @Override
    public Set<PosixFilePermission> permissions() {
      return PosixFilePermissions.fromString(mode);
    }

    @Override
    public UserPrincipal owner() {
      return USER;
    }

    @Override
    public GroupPrincipal group() {
      return USER;
    }

    @Override
    public FileTime lastAccessTime() {
      return lastModifiedTime;
    }

    @Override
    public FileTime creationTime() {
      return lastModifiedTime;
    }

    @Override
    public boolean isRegularFile() {
      return !isDirectory;
    }

    @Override
    public boolean isSymbolicLink() {
      return false;
    }

    @Override
    public boolean isOther() {
      return false;
    }
  }

  @Override
  public String name() {
    return "posix";
  }

  @Override
  public PosixFileAttributes readAttributes() throws IOException {
    Inode inode = Place.of(path).existing();
    return new Values(
        inode.number,
        inode.directory,
        inode.content.size(),
        FileTime.fromMillis(inode.modifiedMillis),
        inode.permissions);
  }

  @Override
  public void setTimes(
      @Nullable FileTime modified, @Nullable FileTime accessed, @Nullable FileTime created)
      throws IOException {
    Inode inode = toChange();
    if (modified != null) {
      inode.modifiedMillis = modified.toMillis();
    }
  }

  @Override
  public void setPermissions(Set<PosixFilePermission> permissions) throws IOException {
    toChange().permissions = PosixFilePermissions.toString(permissions);
  }

  @Override
  public UserPrincipal getOwner() throws IOException {
    return readAttributes().owner();
  }

  @Override
  public void setOwner(UserPrincipal owner) throws IOException {
    toChange();
    if (!USER.equals(owner)) {
      throw Place.of(path).failure("Operation not permitted");
    }
  }

  @Override
  public void setGroup(GroupPrincipal group) throws IOException {
    setOwner(group);
  }

  private Inode toChange() throws IOException {
    DiskPath file = DiskPath.of(path);
    file.getFileSystem().admit(SimulatedDisk.Operation.WRITE, file);
    return Place.of(file).existing();
  }
}
