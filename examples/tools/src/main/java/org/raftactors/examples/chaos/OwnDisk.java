package org.raftactors.examples.chaos;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A file system for one node alone, which can be full or can hang for a while. */
final class OwnDisk implements AutoCloseable {

  private static final int SMALL_MEBIBYTES = 256;
  private static final int LARGE_MEBIBYTES = 256 * 1024;
  private static final int BLOCK = 4096;

  /** So that a node on a small disk has room enough, and notices in time that it has not. */
  static final List<String> SMALL_SETTINGS =
      List.of(
          "raft-actors.persistence.rocksdb.store.min-free-disk=32MiB",
          "raft-actors.persistence.rocksdb.store.write-buffer-budget=8MiB",
          "raft-actors.persistence.rocksdb.store.write-buffer-size=4MiB",
          "raft-actors.persistence.rocksdb.store.block-cache-size=16MiB",
          "raft-actors.persistence.rocksdb.store.max-wal-size=16MiB",
          "raft-actors.state.write-buffer-size=4MiB");

  private final Path root;
  private final Path ballast;
  private int hangs;

  private OwnDisk(Path root) {
    this.root = root;
    this.ballast = root.resolve("ballast");
  }

  /**
   * Mounts a small file system in memory.
   *
   * @param at an empty directory, made if it is missing
   * @return to be closed
   * @throws IOException if that is not permitted
   */
  static OwnDisk mount(Path at) throws IOException {
    Files.createDirectories(at);
    String size = "size=" + SMALL_MEBIBYTES + "m";
    if (!run("mount", "-t", "tmpfs", "-o", size, "tmpfs", at.toString())) {
      throw new IOException("cannot mount a file system at " + at + ", which 'full' needs");
    }
    return new OwnDisk(at);
  }

  /**
   * Mounts a file system that can hang. It lives in a sparse file without a name, so it takes only
   * the room of its files, and leaves nothing when it is unmounted.
   *
   * @param at an empty directory, made if it is missing
   * @param small true if the disk is to be filled, too
   * @return to be closed
   * @throws IOException if that is not permitted
   */
  static OwnDisk mountImage(Path at, boolean small) throws IOException {
    Files.createDirectories(at);
    Path file = at.resolveSibling(at.getFileName() + ".image");
    String image = file.toString();
    try {
      if (!run("truncate", "-s", (small ? SMALL_MEBIBYTES : LARGE_MEBIBYTES) + "M", image)
          || !run("mkfs.ext4", "-q", "-m", "0", "-N", "20000", "-J", "size=16", image)
          || !run("mount", "-o", "loop,discard,noinit_itable", image, at.toString())) {
        throw new IOException(
            "cannot make and mount an ext4 file system at " + at + ", which 'hang' needs");
      }
    } finally {
      Files.deleteIfExists(file);
    }
    return new OwnDisk(at);
  }

  /** Lets every write wait until {@link #goOn}. Faults may overlap. */
  synchronized void hang() throws IOException {
    if (hangs++ == 0 && !run("fsfreeze", "--freeze", root.toString())) {
      throw new IOException("fsfreeze cannot freeze " + root);
    }
  }

  /** Ends one fault that made the disk hang. */
  synchronized void goOn() throws IOException {
    if (hangs > 0 && --hangs == 0 && !run("fsfreeze", "--unfreeze", root.toString())) {
      throw new IOException("fsfreeze cannot thaw " + root);
    }
  }

  /** Ends all such faults. A process that waits for the disk cannot even be killed before. */
  synchronized void stopHanging() throws IOException {
    hangs = Math.min(hangs, 1);
    goOn();
  }

  /**
   * Fills it up.
   *
   * @param leave approximate number of bytes to leave free
   * @return number of bytes that are free now
   * @throws IOException if the file system is gone
   */
  long fill(long leave) throws IOException {
    FileStore disk = Files.getFileStore(root);
    byte[] piece = new byte[256 * BLOCK];
    try (OutputStream out =
        Files.newOutputStream(ballast, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      for (long room = disk.getUsableSpace(); room > leave; room = disk.getUsableSpace()) {
        out.write(piece, 0, room - leave > 2L * piece.length ? piece.length : BLOCK);
      }
    } catch (IOException e) {
      if (disk.getUsableSpace() > BLOCK) {
        throw e; // it is not full, so this is something else
      }
    }
    return disk.getUsableSpace();
  }

  /** Makes room again. */
  void free() throws IOException {
    Files.deleteIfExists(ballast);
  }

  /** Moves a node's files to an ordinary directory, so that they never take room twice. */
  void moveTo(Path directory) throws IOException {
    free();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted().toList()) {
        Path copy = directory.resolve(root.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(copy);
        } else {
          Files.move(file, copy, StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }

  private static boolean run(String... command) throws IOException {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      return process.waitFor(60, TimeUnit.SECONDS) && process.exitValue() == 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    if (!run("umount", root.toString()) && !run("umount", "-l", root.toString())) {
      throw new IOException(root + " is still mounted");
    }
  }
}
