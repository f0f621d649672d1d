package org.raftactors.cluster.nodesim.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The files of one simulated machine, in memory and behind the API of {@code java.nio.file}.
 *
 * <p>Durability is as weak as POSIX allows. The content of a file is durable after a sync of the
 * file, and a name is durable after a sync of its directory. {@link #powerCut} drops the rest, in
 * part or in whole. There are no symbolic links, and all files have the same owner. Permissions are
 * stored but not enforced. The working directory is the root.
 *
 * <p>Everything is deterministic, including the names of temporary files. The disk is not
 * thread-safe, because only one thread of a simulation runs at a time.
 */
public final class SimulatedDisk {
  /** The kinds of access that an {@link Interceptor} sees. */
  public enum Operation {
    READ,
    /** A write to a file, or its truncation. */
    WRITE,
    /** A sync of a file or of a directory. */
    SYNC,
    /** The creation of a file, a directory or a hard link. */
    CREATE,
    MOVE,
    DELETE
  }

  /** Lets a schedule count accesses, delay or fail them, or cut the power at a chosen access. */
  @FunctionalInterface
  public interface Interceptor {
    /** Runs before the access to an absolute path, which fails if this method throws. */
    void before(Operation operation, String path) throws IOException;
  }

  /** An immutable copy of all volumes of a disk, by their mount points. */
  public record Copy(SortedMap<String, Volume.Copy> volumes) {}

  private final String name;
  private final LongSupplier wallMillis;
  private final NavigableMap<String, Volume> volumes = new TreeMap<>();
  private final List<DiskView> processes = new ArrayList<>();
  private final DiskView lasting = new DiskView(this, false);
  private final DiskView readOnly = new DiskView(this, true);
  private Interceptor interceptor = (operation, path) -> {};
  private long numbers;

  /**
   * Creates an empty disk with one volume.
   *
   * @param name the name of the machine; paths of different disks are never equal
   * @param wallMillis the clock for the times of files
   */
  public SimulatedDisk(String name, LongSupplier wallMillis) {
    this.name = name;
    this.wallMillis = wallMillis;
    volumes.put("/", new Volume(this, "/"));
  }

  /**
   * Returns the file system for a new process of this machine. Closing it ends the process: its
   * locks are released, its channels are closed, and every further access through its paths fails.
   * Unsynced changes stay, since the operating system holds them.
   */
  public FileSystem newProcess() {
    DiskView process = new DiskView(this, false);
    processes.removeIf(each -> !each.isOpen());
    processes.add(process);
    return process;
  }

  /** Returns a path that belongs to no process, and so stays usable after crashes. */
  public Path path(String path) {
    return lasting.getPath(path);
  }

  /** Returns a path for judges. It cannot write, meets no fault and bypasses the interceptor. */
  public Path readOnlyPath(String path) {
    return readOnly.getPath(path);
  }

  /** Returns the absolute paths of all regular files below a directory, in order. */
  public List<String> files(String directory) {
    if (!Files.isDirectory(readOnlyPath(directory))) {
      return List.of();
    }
    try (Stream<Path> all = Files.walk(readOnlyPath(directory).toAbsolutePath())) {
      return all.filter(Files::isRegularFile).map(Path::toString).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the content of a file, including unsynced changes, without any side effect. */
  public byte[] read(String file) {
    try {
      return Files.readAllBytes(readOnlyPath(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Mounts a new, empty volume at a directory, which is created durably if it is missing. */
  public Volume mount(String directory) {
    String point = DiskPath.of(path(directory)).absolute().toString();
    Volume volume = new Volume(this, point);
    if (volumes.putIfAbsent(point, volume) != null) {
      throw new IllegalArgumentException("a volume is already mounted at " + point);
    }
    createMountPoints();
    return volume;
  }

  /** Returns the volume that holds a path, which need not exist. */
  public Volume volume(String path) {
    return volumeOf(DiskPath.of(path(path)).absolute());
  }

  /** Replaces the interceptor. */
  public void intercept(Interceptor interceptor) {
    this.interceptor = interceptor;
  }

  /** Ends all processes of the machine, as closing their file systems does. */
  public void endProcesses() {
    processes.forEach(DiskView::close);
    processes.clear();
    lasting.closeChannels();
  }

  /**
   * Ends all processes and drops what was not synced. For the content of each file and for the
   * names of each volume, the generator decides if no change, a prefix or all changes survive.
   */
  public void powerCut(RandomGenerator random) {
    endProcesses();
    volumes.values().forEach(volume -> volume.powerCut(random));
  }

  /** Ends all processes and empties all volumes. Capacities and faults stay as they are. */
  public void wipe() {
    volumes.values().forEach(Volume::wipe);
  }

  /** Copies all volumes as they are now, including unsynced changes. */
  public Copy copy() {
    SortedMap<String, Volume.Copy> copies = new TreeMap<>();
    volumes.forEach((point, volume) -> copies.put(point, volume.copy()));
    return new Copy(Collections.unmodifiableSortedMap(copies));
  }

  /** Ends all processes and replaces all files by a copy of a disk with the same mount points. */
  public void putBack(Copy copy) {
    if (!copy.volumes().keySet().equals(volumes.keySet())) {
      throw new IllegalArgumentException(
          "the copy has the volumes %s, but %s has %s"
              .formatted(copy.volumes().keySet(), name, volumes.keySet()));
    }
    copy.volumes().forEach((point, files) -> volume(point).putBack(files));
  }

  Volume volumeOf(DiskPath absolute) {
    // A mount point sorts after the mount points above it.
    for (Volume volume : volumes.descendingMap().values()) {
      if (absolute.startsWith(volume.mountPoint())) {
        return volume;
      }
    }
    throw new IllegalArgumentException(absolute + " is not absolute");
  }

  /** True if a volume is mounted at this path or below it. */
  boolean holdsMountPoint(DiskPath absolute) {
    return volumes.values().stream().anyMatch(each -> each.mountPoint().startsWith(absolute));
  }

  void createMountPoints() {
    for (Volume volume : volumes.values()) {
      DiskPath parent = volume.mountPoint().getParent();
      if (parent != null) {
        volumeOf(parent).createDurably(volume.mountPoint());
      }
    }
  }

  List<FileStore> stores() {
    return List.<FileStore>copyOf(volumes.values());
  }

  Interceptor interceptor() {
    return interceptor;
  }

  long now() {
    return wallMillis.getAsLong();
  }

  long nextNumber() {
    return ++numbers;
  }

  @Override
  public String toString() {
    return name;
  }
}
