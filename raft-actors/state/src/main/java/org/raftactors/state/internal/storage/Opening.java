package org.raftactors.state.internal.storage;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;
import org.rocksdb.Env;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/**
 * The native objects of one opening of RocksDB. A call on a closed native object would crash the
 * process, so this counts their users, and the last user frees them.
 */
final class Opening {

  /** A call into RocksDB. */
  @FunctionalInterface
  interface Call<T extends @Nullable Object> {
    T on(RocksDB rocks) throws RocksDBException;
  }

  /** A call into RocksDB without a result. */
  @FunctionalInterface
  interface Step {
    void on(RocksDB rocks) throws RocksDBException;
  }

  /** A cursor or a view, which may stay open during a call of the application. */
  interface Handle {
    /** Frees the native objects from any thread, unless a call into RocksDB is using them. */
    void revoke();
  }

  /** Set in {@link #users} once no new user is admitted. */
  private static final long CLOSED = Long.MIN_VALUE;

  private final Path directory;
  private final Options options;
  private final SstFileManager files;
  private final RocksDB rocks;
  private final AtomicLong users = new AtomicLong();
  private final Set<Handle> handles = ConcurrentHashMap.newKeySet();
  private volatile boolean revoked;
  private volatile boolean freed;

  private Opening(Path directory, Options options, SstFileManager files, RocksDB rocks) {
    this.directory = directory;
    this.options = options;
    this.files = files;
    this.rocks = rocks;
  }

  /** Opens the database in a folder, and takes over the options. */
  static Opening of(RocksSettings settings, Path folder, Options options, long freeBytes) {
    SstFileManager files = null;
    try {
      files = new SstFileManager(Env.getDefault());
      files.setCompactionBufferSize(settings.reserve());
      // Until the size of the files is known, this limit is too low rather than too high.
      files.setMaxAllowedSpaceUsage(Math.max(1, freeBytes));
      RocksDB rocks = RocksDB.open(options.setSstFileManager(files), folder.toString());
      return new Opening(settings.directory(), options, files, rocks);
    } catch (RocksDBException e) {
      options.close();
      if (files != null) {
        files.close();
      }
      throw RocksErrors.opening(settings.directory(), e);
    }
  }

  /** Gives the options, which are valid between {@link #enter} and {@link #leave}. */
  Options options() {
    return options;
  }

  /** Gives the account of the data files, which is valid as long as the options. */
  SstFileManager files() {
    return files;
  }

  /** Keeps the native objects alive until {@link #leave}. */
  RocksDB enter() {
    long before = users.getAndUpdate(count -> count < 0 ? count : count + 1);
    if (before < 0) {
      throw closed();
    }
    return rocks;
  }

  StorageFailure closed() {
    return Fault.OTHER.failure("The state store in " + directory + " is closed", null);
  }

  /** Makes a user that has entered revocable, until {@link #leave(Handle)}. */
  void register(Handle handle) {
    handles.add(handle);
  }

  /** Takes the cursors and views away from the users of a closed opening. */
  void revoke() {
    revoked = true;
    handles.forEach(Handle::revoke);
  }

  /** Gives the exception for the use of a cursor or view that is closed. */
  RuntimeException misuse(String handle) {
    return revoked ? closed() : new IllegalStateException("The " + handle + " is closed");
  }

  void leave(Handle handle) {
    handles.remove(handle);
    leave();
  }

  void leave() {
    if (users.decrementAndGet() == CLOSED) {
      free();
    }
  }

  <T extends @Nullable Object> T call(String action, Call<T> call) {
    RocksDB entered = enter();
    try {
      return call.on(entered);
    } catch (RocksDBException e) {
      throw failure(action, e);
    } finally {
      leave();
    }
  }

  void run(String action, Step step) {
    call(
        action,
        entered -> {
          step.on(entered);
          return true;
        });
  }

  StorageFailure failure(String action, RocksDBException cause) {
    return RocksErrors.failure(directory, action, cause);
  }

  /** Also retries the handles that were busy when they were revoked. */
  boolean isFreed() {
    if (revoked) {
      revoke();
    }
    return freed;
  }

  /** Admits no more users, and ends the background work that present users may wait for. */
  void close() {
    if (users.getAndUpdate(count -> count < 0 ? count : (count + 1) | CLOSED) >= 0) {
      rocks.cancelAllBackgroundWork(false);
      leave();
    }
  }

  private void free() {
    rocks.close();
    options.close();
    files.close();
    freed = true;
  }
}
