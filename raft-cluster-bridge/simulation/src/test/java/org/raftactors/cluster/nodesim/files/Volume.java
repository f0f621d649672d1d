package org.raftactors.cluster.nodesim.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileStore;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One mounted file system of a {@link SimulatedDisk}, with its own space and its own faults. */
public final class Volume extends FileStore {
  /** The capacity of a new volume, 1 TiB. */
  public static final long DEFAULT_CAPACITY = 1L << 40;

  static final String NO_SPACE = "No space left on device";
  static final String IO_ERROR = "Input/output error";

  /** An immutable copy of the files of a volume. It can be put back any number of times. */
  public static final class Copy {
    private final Inode root;

    private Copy(Inode root) {
      this.root = root;
    }
  }

  private final SimulatedDisk disk;
  private final DiskPath mountPoint;
  private final long device;
  private final NameJournal names = new NameJournal();
  private Inode root;
  private long capacity = DEFAULT_CAPACITY;
  private long fileBytes;
  private long ballast;
  private LongSupplier externalBytes = () -> 0;
  private boolean readsFail;
  private boolean writesFail;
  private boolean readOnly;

  Volume(SimulatedDisk disk, String mountPoint) {
    this.disk = disk;
    this.mountPoint = DiskPath.of(disk.path(mountPoint));
    this.device = disk.nextNumber();
    this.root = newInode(true);
  }

  /** Sets the total space. */
  public void setCapacity(long bytes) {
    capacity = bytes;
  }

  /**
   * Lets other programs occupy so much space that these bytes are free now, or as many as the
   * capacity allows. Later writes and deletions change the free space as usual.
   */
  public void setFreeSpace(long bytes) {
    ballast = Math.max(0, capacity - usedBytes() - bytes);
  }

  /** Counts bytes that another model, such as that of the store, keeps on this volume. */
  public void setExternalBytes(LongSupplier bytes) {
    externalBytes = bytes;
  }

  /** Returns the bytes of all files, including deleted files that are open, and external bytes. */
  public long usedBytes() {
    return fileBytes + externalBytes.getAsLong();
  }

  /** Lets all reads of content and all listings fail with an I/O error, or succeed again. */
  public void failReads(boolean fail) {
    readsFail = fail;
  }

  /** Lets all changes and syncs fail with an I/O error, or succeed again. */
  public void failWrites(boolean fail) {
    writesFail = fail;
  }

  /** Sets what {@link #isReadOnly} reports. Use {@link #failWrites} to let changes fail, too. */
  public void setReadOnly(boolean reported) {
    readOnly = reported;
  }

  /** True while reads fail. */
  public boolean readsFail() {
    return readsFail;
  }

  /** True while changes and syncs fail. */
  public boolean writesFail() {
    return writesFail;
  }

  /** Ends the processes of the machine and removes all files of this volume. */
  public void wipe() {
    replaceRoot(newInode(true));
  }

  /** Copies the files of this volume as they are now, including unsynced changes. */
  public Copy copy() {
    return new Copy(root.copy(new IdentityHashMap<>(), () -> 0));
  }

  /** Ends the processes of the machine and replaces the files of this volume, durably. */
  public void putBack(Copy copy) {
    replaceRoot(copy.root.copy(new IdentityHashMap<>(), disk::nextNumber));
  }

  private void replaceRoot(Inode replacement) {
    disk.endProcesses();
    names.clear();
    root = replacement;
    recount(file -> {});
    disk.createMountPoints();
  }

  void powerCut(RandomGenerator random) {
    names.powerCut(random);
    recount(file -> file.content.powerCut(random));
  }

  /** Goes back to the durable names, and counts the references and bytes of their files. */
  private void recount(Consumer<Inode> eachFile) {
    fileBytes = 0;
    recount(root, new HashSet<>(), eachFile);
  }

  private void recount(Inode directory, Set<Long> seen, Consumer<Inode> eachFile) {
    directory.entries.clear();
    directory.entries.putAll(directory.durableEntries);
    for (Inode child : directory.entries.values()) {
      if (!seen.add(child.number)) {
        child.references++;
        continue;
      }
      child.references = 1;
      if (child.directory) {
        recount(child, seen, eachFile);
      } else {
        eachFile.accept(child);
        fileBytes += child.content.size();
      }
    }
  }

  void createDurably(DiskPath directory) {
    Inode at = root;
    for (String name : below(directory)) {
      Inode child = at.entries.get(name);
      if (child == null) {
        child = newInode(true);
        change(new NameJournal.Entry(at, name, child));
      }
      names.sync(at);
      at = child;
    }
  }

  List<String> below(DiskPath absolute) {
    return absolute.names().subList(mountPoint.getNameCount(), absolute.getNameCount());
  }

  /** Changes entries of directories in one atomic step. */
  void change(NameJournal.Entry... entries) {
    for (NameJournal.Entry entry : entries) {
      Inode added = entry.inode();
      if (added != null) {
        added.references++;
      }
      Inode replaced = entry.applyTo(entry.directory().entries);
      if (replaced != null) {
        release(replaced);
      }
      entry.directory().modifiedMillis = disk.now();
    }
    names.add(List.of(entries));
  }

  /** Drops a name or a channel of a file. The last reference frees its space. */
  void release(Inode inode) {
    if (--inode.references == 0) {
      fileBytes -= inode.content.size();
    }
  }

  /** Writes as many bytes as fit, and fails only if none fits. */
  int write(Inode file, long position, ByteBuffer bytes) throws IOException {
    if (!bytes.hasRemaining()) {
      return 0;
    }
    int before = file.content.size();
    long fitting = Math.min(bytes.remaining(), before + getUsableSpace() - position);
    if (fitting <= 0) {
      throw new IOException(NO_SPACE);
    }
    byte[] written = new byte[(int) fitting];
    bytes.get(written);
    file.content.write(Math.toIntExact(position), written);
    changed(file, before);
    return written.length;
  }

  void truncate(Inode file, long size) {
    int before = file.content.size();
    if (size < before) {
      file.content.truncate((int) size);
      changed(file, before);
    }
  }

  private void changed(Inode file, int sizeBefore) {
    fileBytes += file.content.size() - sizeBefore;
    file.modifiedMillis = disk.now();
  }

  void sync(Inode inode) {
    if (inode.directory) {
      names.sync(inode);
    } else {
      inode.content.sync();
    }
  }

  Inode newInode(boolean directory) {
    return new Inode(disk.nextNumber(), directory, disk.now());
  }

  Inode root() {
    return root;
  }

  DiskPath mountPoint() {
    return mountPoint;
  }

  long device() {
    return device;
  }

  @Override
  public long getTotalSpace() {
    return capacity;
  }

  @Override
  public long getUsableSpace() {
    return Math.max(0, capacity - ballast - usedBytes());
  }

  @Override
  public long getUnallocatedSpace() {
    return getUsableSpace();
  }

  @Override
  public String name() {
    return disk + ":" + mountPoint;
  }

  @Override
  public String type() {
    return DiskProvider.SCHEME;
  }

  @Override
  public boolean isReadOnly() {
    return readOnly;
  }

  @Override
  public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
    return type.isAssignableFrom(PosixFileAttributeView.class);
  }

  @Override
  public boolean supportsFileAttributeView(String name) {
    return mountPoint.getFileSystem().supportedFileAttributeViews().contains(name);
  }

  @Override
  public <V extends FileStoreAttributeView> @Nullable V getFileStoreAttributeView(Class<V> type) {
    return null;
  }

  @Override
  public Object getAttribute(String attribute) {
    throw new UnsupportedOperationException("a simulated volume has no attribute " + attribute);
  }

  @Override
  public String toString() {
    return name();
  }
}
