package org.raftactors.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.raftactors.internal.commands.backup.DirectoryStore;
import org.raftactors.internal.commands.backup.StoreProvider;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * A place for backups away from the cluster: a directory, or a bucket of an object store. Holds
 * bytes under names, and does not interpret them.
 *
 * <p>It needs no rename, no conditional write and no atomic upload. Only a few small objects with
 * {@code newest} in their names are written again, each time after their deletion. Names consist of
 * letters, digits, {@code .}, {@code -} and {@code _}. All methods block, and should fail when the
 * store stays silent. Its {@code toString} names it in messages.
 *
 * <p>The log archive calls one store from several threads at once. It closes a store that is {@link
 * AutoCloseable} when the node stops.
 */
public interface BackupStore {

  /**
   * Makes the store of a directory, such as a mounted share.
   *
   * @param directory which has to exist, so that a missing mount is noticed
   * @return the store
   */
  static BackupStore inDirectory(Path directory) {
    return new DirectoryStore(directory.toAbsolutePath().normalize());
  }

  /**
   * Makes the store at a location, as settings and commands name it.
   *
   * @param location a directory, or {@code s3://bucket/prefix} if {@code raft-cluster-s3} is on the
   *     class path; options may follow the prefix, as in {@code ?region=eu-central-1&timeout=60s}
   * @return the store, which has not been contacted yet
   * @throws IllegalArgumentException if the location names no store
   */
  static BackupStore at(String location) {
    if (!location.contains("://")) {
      return inDirectory(ProcessEnvironment.ofCaller().path(location));
    }
    try {
      return StoreProvider.of(location.strip());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "The location is '" + LogText.withoutSecrets(location) + "', but " + e.getMessage(), e);
    }
  }

  /**
   * Stores an object. It is durable and can be read when this returns.
   *
   * @param name of the object
   * @param content its bytes; the caller's to close
   * @param size their number, perhaps 0
   * @throws IOException if it fails, which may leave nothing, a part or all of the object
   */
  void put(String name, InputStream content, long size) throws IOException;

  /**
   * Reads an object.
   *
   * @param name of the object
   * @return its bytes, to be closed, perhaps before their end. The stream must throw if its
   *     connection breaks, because an early end counts as damage of the object
   * @throws IOException if there is none, or it cannot be read; the stores of {@link #at} throw a
   *     {@link java.nio.file.NoSuchFileException} if there is none
   */
  InputStream get(String name) throws IOException;

  /**
   * Lists all objects that were stored before this call, and not deleted. The log archive takes an
   * object that is missing here for lost.
   *
   * @return their names, in any order
   * @throws IOException if not all can be listed
   */
  List<String> list() throws IOException;

  /**
   * Lists the same objects as {@link #list}, one at a time. The default calls that method. Override
   * it for a large log archive, so that a node never holds all names in memory.
   *
   * @param action gets each name, and may delete that object
   * @throws IOException if not all can be listed
   */
  default void forEachName(Consumer<String> action) throws IOException {
    list().forEach(action);
  }

  /**
   * Deletes an object.
   *
   * @param name of an object, or of none
   * @throws IOException if it fails
   */
  void delete(String name) throws IOException;
}
