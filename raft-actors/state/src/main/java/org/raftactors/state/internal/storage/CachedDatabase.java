package org.raftactors.state.internal.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.memory.HeapShare;

/**
 * Puts a {@link RowCache} in front of {@link #get}. Every change reaches the database first, and
 * the cache before its call returns. Until then, another thread may get the old or the new value of
 * each row. Cursors and views neither read nor fill the cache, which ends with its opening.
 */
public final class CachedDatabase implements Database {

  private final Database database;
  private final Predicate<byte[]> wanted;
  private final RowCache cache;

  /** Caches the wanted keys in so many bytes. Nobody else may change the database. */
  public CachedDatabase(Database database, Predicate<byte[]> wanted, HeapShare share, long bytes) {
    this.database = database;
    this.wanted = key -> key.length <= RowCache.LARGEST_ROW && wanted.test(key);
    this.cache = new RowCache(share, bytes);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return wanted.test(key) ? cache.get(key, database) : database.get(key);
  }

  @Override
  public void verify(byte[] key, byte @Nullable [] cached) {
    database.verify(key, cached);
  }

  @Override
  public Batch batch() {
    return new CachedBatch();
  }

  @Override
  public Load load() {
    return new CachedLoad();
  }

  @Override
  public void dropFiles(List<byte[]> bounds) {
    change(() -> database.dropFiles(bounds), cache::clear);
  }

  @Override
  public void revoke() {
    change(database::revoke, cache::clear);
  }

  @Override
  public void close() {
    change(database::close, cache::clear);
  }

  /** A change that fails may have taken effect all the same. */
  private void change(Runnable inDatabase, Runnable inCache) {
    try {
      inDatabase.run();
      inCache.run();
    } catch (RuntimeException | Error e) {
      cache.clear();
      throw e;
    }
  }

  @Override
  public Cursor cursor(byte[] start, byte[] end, boolean descending) {
    return database.cursor(start, end, descending);
  }

  @Override
  public View view() {
    return database.view();
  }

  @Override
  public boolean hasRoomForOptional(int changes, int bytesOfEach) {
    return database.hasRoomForOptional(changes, bytesOfEach);
  }

  @Override
  public void flush() {
    database.flush();
  }

  @Override
  public long approximateBytes(byte[] start, byte[] end) {
    return database.approximateBytes(start, end);
  }

  @Override
  public void reclaim(byte[] start, byte[] end) {
    database.reclaim(start, end);
  }

  private final class CachedBatch implements Batch {
    private final Batch batch = database.batch();
    private final List<LongConsumer> changes = new ArrayList<>();

    @Override
    public void put(byte[] key, byte[] value) {
      batch.put(key, value);
      note(key, value);
    }

    @Override
    public void delete(byte[] key) {
      batch.delete(key);
      note(key, null);
    }

    private void note(byte[] key, byte @Nullable [] value) {
      if (wanted.test(key)) {
        changes.add(write -> cache.written(key, value, write));
      }
    }

    @Override
    public void deleteRange(byte[] start, byte[] end) {
      batch.deleteRange(start, end);
      changes.add(write -> cache.forget(start, end));
    }

    @Override
    public void write() {
      long write = cache.beginWrite();
      change(batch::write, () -> changes.forEach(each -> each.accept(write)));
    }

    @Override
    public void close() {
      batch.close();
    }
  }

  /** The range of a load had no rows, but the cache may have noted their absence. */
  private final class CachedLoad implements Load {
    private final Load load = database.load();
    private byte[] start = {};
    private byte[] end = {};

    @Override
    public void add(byte[] key, byte[] value) {
      start = end.length == 0 ? key.clone() : start;
      end = Arrays.copyOf(key, key.length + 1);
      load.add(key, value);
    }

    @Override
    public void finish() {
      change(load::finish, () -> cache.forget(start, end));
    }

    @Override
    public void close() {
      change(load::close, () -> cache.forget(start, end));
    }
  }
}
