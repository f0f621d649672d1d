package org.raftactors.cluster.nodesim.files;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.ReadOnlyFileSystemException;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.files.SimulatedDisk.Operation;

/** The operations of {@link Files} on simulated disks, with the errors that Linux gives. */
final class DiskProvider extends FileSystemProvider {
  static final String SCHEME = "simulated";
  static final DiskProvider INSTANCE = new DiskProvider();

  private DiskProvider() {}

  /** Looks the path up after the interceptor has run, since that may have changed the disk. */
  private static Place admitted(Operation operation, Path given) throws IOException {
    DiskPath path = DiskPath.of(given);
    path.getFileSystem().admit(operation, path);
    return Place.of(path);
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    boolean writes = options.contains(WRITE) || options.contains(APPEND);
    if (path.getFileSystem().isReadOnly() && (writes || options.contains(DELETE_ON_CLOSE))) {
      throw new ReadOnlyFileSystemException();
    }
    Place place = Place.of(path);
    if (writes && options.contains(CREATE_NEW)) {
      admitted(Operation.CREATE, path).create(false, attributes);
    } else if (writes && options.contains(CREATE) && place.inode() == null) {
      place = admitted(Operation.CREATE, path);
      if (place.inode() == null) {
        place.create(false, attributes);
      }
    } else if (writes && place.existing().directory) {
      throw place.failure("Is a directory");
    } else if (writes && options.contains(TRUNCATE_EXISTING)) {
      place = admitted(Operation.WRITE, path);
      place.volume().truncate(place.existing(), 0);
    }
    place = Place.of(path);
    FileChannel channel = new DiskChannel(place, writes, options);
    if (options.contains(DELETE_ON_CLOSE)) {
      // On Unix, the JDK removes the name at once.
      place.volume().change(place.entry(null));
    }
    return channel;
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return newFileChannel(path, options, attributes);
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    Inode inode;
    try {
      inode = admitted(Operation.READ, directory).existing();
    } catch (FileSystemException e) {
      throw Place.NOT_A_DIRECTORY.equals(e.getReason())
          ? new NotDirectoryException(directory.toString())
          : e;
    }
    if (!inode.directory) {
      throw new NotDirectoryException(directory.toString());
    }
    List<Path> accepted = new ArrayList<>();
    for (String name : inode.entries.keySet()) {
      Path entry = directory.resolve(name);
      if (filter.accept(entry)) {
        accepted.add(entry);
      }
    }
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        return accepted.iterator();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
    Place.of(directory).checkFree();
    admitted(Operation.CREATE, directory).create(true, attributes);
  }

  @Override
  public void createLink(Path link, Path existing) throws IOException {
    Place.of(existing).existing();
    Place to = admitted(Operation.CREATE, link);
    Place from = Place.of(existing);
    Inode file = from.existing();
    to.checkFree();
    if (from.volume() != to.volume()) {
      throw to.failure("Invalid cross-device link");
    }
    if (file.directory) {
      throw to.failure("Operation not permitted");
    }
    to.volume().change(to.entry(file));
  }

  @Override
  public void delete(Path path) throws IOException {
    Place.of(path).existing();
    Place place = admitted(Operation.DELETE, path);
    checkEmpty(place);
    place.checkNotMounted();
    place.volume().change(place.entry(null));
  }

  private static void checkEmpty(Place place) throws IOException {
    if (!place.existing().entries.isEmpty()) {
      throw new DirectoryNotEmptyException(place.path().toString());
    }
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) throws IOException {
    Inode inode = admitted(Operation.READ, source).existing();
    if (Place.of(target).inode() == inode) {
      return;
    }
    if (List.of(options).contains(REPLACE_EXISTING)) {
      Files.deleteIfExists(target);
    }
    if (inode.directory) {
      createDirectory(target);
    } else {
      Files.write(target, inode.content.bytes(), CREATE_NEW);
    }
    Place.of(target).existing().permissions = inode.permissions;
  }

  @Override
  public void move(Path source, Path target, CopyOption... options) throws IOException {
    boolean atomic = List.of(options).contains(ATOMIC_MOVE);
    Place from = admitted(Operation.MOVE, source);
    if (!atomic) {
      from.existing();
    }
    Place to = Place.of(target);
    if (from.volume() != to.volume()) {
      if (atomic) {
        throw new AtomicMoveNotSupportedException(
            source.toString(), target.toString(), "Invalid cross-device link");
      }
      checkEmpty(from);
      copy(source, target, options);
      delete(source);
      return;
    }
    Inode moved = from.existing();
    Inode replaced = to.inode();
    if (replaced == moved) {
      return;
    }
    from.checkNotMounted();
    to.checkNotMounted();
    if (to.path().absolute().startsWith(from.path().absolute())) {
      throw from.failure("Invalid argument");
    }
    if (replaced != null && atomic) {
      if (replaced.directory != moved.directory) {
        throw from.failure(replaced.directory ? "Is a directory" : Place.NOT_A_DIRECTORY);
      }
      if (!replaced.entries.isEmpty()) {
        throw from.failure("Directory not empty");
      }
    } else if (replaced != null) {
      if (!List.of(options).contains(REPLACE_EXISTING)) {
        to.checkFree();
      }
      // The JDK deletes the target first, so a power cut can leave no file under that name.
      checkEmpty(to);
      to.volume().change(to.entry(null));
    }
    from.volume().change(to.entry(moved), from.entry(null));
  }

  @Override
  public boolean isSameFile(Path one, Path other) throws IOException {
    return one.equals(other)
        || (other instanceof DiskPath && Place.of(one).existing() == Place.of(other).existing());
  }

  @Override
  public boolean isHidden(Path path) {
    return String.valueOf(path.getFileName()).startsWith(".");
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    Place place = Place.of(path);
    place.existing();
    return place.volume();
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    Place.of(path).existing();
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return type.isAssignableFrom(DiskAttributes.class) ? type.cast(new DiskAttributes(path)) : null;
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    if (!type.isAssignableFrom(PosixFileAttributes.class)) {
      throw new UnsupportedOperationException("a simulated file has no " + type.getSimpleName());
    }
    return type.cast(new DiskAttributes(path).readAttributes());
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String attribute, LinkOption... options)
      throws IOException {
    Place place = Place.of(path);
    place.existing();
    return switch (attribute) {
      case "unix:dev" -> Map.of("dev", place.volume().device());
      case "unix:uid" -> Map.of("uid", DiskAttributes.USER_ID);
      default -> throw new UnsupportedOperationException("a simulated file has no " + attribute);
    };
  }

  @Override
  public void setAttribute(Path path, String attribute, Object value, LinkOption... options) {
    throw new UnsupportedOperationException("use an attribute view to set " + attribute);
  }

  @Override
  public String getScheme() {
    return SCHEME;
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> settings) {
    return getFileSystem(uri);
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    throw new UnsupportedOperationException("a simulated disk cannot be found by its URI " + uri);
  }

  @Override
  public Path getPath(URI uri) {
    return getFileSystem(uri).getPath(uri.getPath());
  }
}
