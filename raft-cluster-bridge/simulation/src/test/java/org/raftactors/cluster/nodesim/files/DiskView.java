package org.raftactors.cluster.nodesim.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.ReadOnlyFileSystemException;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.raftactors.cluster.nodesim.files.SimulatedDisk.Operation;

/** A simulated disk as one process sees it. The view owns the channels and locks of the process. */
final class DiskView extends FileSystem {
  private static final Set<String> ATTRIBUTE_VIEWS =
      Collections.unmodifiableSet(new TreeSet<>(List.of("basic", "owner", "posix")));
  private static final Pattern RANDOM_NUMBER = Pattern.compile("\\d{8,}");

  private final SimulatedDisk disk;
  private final boolean readOnly;
  private final List<DiskChannel> channels = new ArrayList<>();
  private boolean open = true;

  DiskView(SimulatedDisk disk, boolean readOnly) {
    this.disk = disk;
    this.readOnly = readOnly;
  }

  SimulatedDisk disk() {
    return disk;
  }

  List<DiskChannel> channels() {
    return channels;
  }

  void checkAlive(Path path) throws IOException {
    if (!open) {
      throw new FileSystemException(path.toString(), null, "the simulated process has ended");
    }
  }

  /** Runs the interceptor, and fails if the process has ended or the volume has a fault. */
  void admit(Operation operation, DiskPath path) throws IOException {
    if (readOnly) {
      if (operation != Operation.READ) {
        throw new ReadOnlyFileSystemException();
      }
      return;
    }
    checkAlive(path);
    DiskPath absolute = path.absolute();
    disk.interceptor().before(operation, absolute.toString());
    checkAlive(path);
    Volume volume = disk.volumeOf(absolute);
    if (operation == Operation.READ ? volume.readsFail() : volume.writesFail()) {
      throw new FileSystemException(path.toString(), null, Volume.IO_ERROR);
    }
  }

  void closeChannels() {
    for (DiskChannel channel : List.copyOf(channels)) {
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void close() {
    open = false;
    closeChannels();
  }

  @Override
  public Path getPath(String first, String... more) {
    String text = first;
    for (String name : more) {
      text = text.isEmpty() ? name : text + "/" + name;
    }
    // The JDK draws the name of a temporary file from a generator that cannot be seeded.
    if (RANDOM_NUMBER.matcher(text).find() && calledForTemporaryFile()) {
      text = RANDOM_NUMBER.matcher(text).replaceAll(Long.toString(disk.nextNumber()));
    }
    return DiskPath.parse(this, text);
  }

  private static boolean calledForTemporaryFile() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .limit(3)
                    .anyMatch(each -> each.getClassName().equals("java.nio.file.TempFileHelper")));
  }

  @Override
  public FileSystemProvider provider() {
    return DiskProvider.INSTANCE;
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public boolean isReadOnly() {
    return readOnly;
  }

  @Override
  public String getSeparator() {
    return "/";
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return List.of(getPath("/"));
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    return disk.stores();
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return ATTRIBUTE_VIEWS;
  }

  @Override
  public PathMatcher getPathMatcher(String pattern) {
    throw new UnsupportedOperationException("a simulated disk matches no patterns");
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    throw new UnsupportedOperationException("a simulated disk has only one user");
  }

  @Override
  public WatchService newWatchService() {
    throw new UnsupportedOperationException("a simulated disk cannot be watched");
  }

  @Override
  public String toString() {
    return disk.toString();
  }
}
