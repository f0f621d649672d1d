package org.raftactors.state.internal.rows;

import org.jspecify.annotations.Nullable;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.Fault;

/** Counts the work that the adapter gives to a database. */
final class CountedDatabase implements Database {

  private final Database database;
  int steps;
  int writes;
  int gets;
  int puts;
  int deletes;
  int tombstones;
  int loaded;
  int flushes;
  int reclaims;
  int cursors;
  long deletions;

  /** The deleted rows that each step pretends to have passed over. */
  long pretendedDeletions;

  /** The number of rows after which loads find no room. */
  int roomForLoads = Integer.MAX_VALUE;

  CountedDatabase(Database database) {
    this.database = database;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    gets++;
    return database.get(key);
  }

  @Override
  public Cursor cursor(byte[] start, byte[] end, boolean descending) {
    cursors++;
    Cursor cursor = database.cursor(start, end, descending);
    return new Cursor() {
      @Override
      public boolean next() {
        steps++;
        long before = cursor.deletionsPassed();
        boolean found = cursor.next();
        deletions += cursor.deletionsPassed() - before + pretendedDeletions;
        return found;
      }

      @Override
      public long deletionsPassed() {
        return deletions;
      }

      @Override
      public byte[] key() {
        return cursor.key();
      }

      @Override
      public byte[] value() {
        return cursor.value();
      }

      @Override
      public void close() {
        cursor.close();
      }
    };
  }

  @Override
  public Batch batch() {
    Batch batch = database.batch();
    return new Batch() {
      @Override
      public void put(byte[] key, byte[] value) {
        puts++;
        batch.put(key, value);
      }

      @Override
      public void delete(byte[] key) {
        deletes++;
        batch.delete(key);
      }

      @Override
      public void deleteRange(byte[] start, byte[] end) {
        tombstones++;
        batch.deleteRange(start, end);
      }

      @Override
      public void write() {
        writes++;
        batch.write();
      }

      @Override
      public void close() {
        batch.close();
      }
    };
  }

  @Override
  public boolean hasRoomForOptional(int changes, int bytesOfEach) {
    return database.hasRoomForOptional(changes, bytesOfEach);
  }

  @Override
  public View view() {
    return database.view();
  }

  @Override
  public Load load() {
    Load load = database.load();
    return new Load() {
      @Override
      public void add(byte[] key, byte[] value) {
        if (++loaded > roomForLoads) {
          throw Fault.FULL.failure("no room to restore a snapshot", null);
        }
        load.add(key, value);
      }

      @Override
      public void finish() {
        load.finish();
      }

      @Override
      public void close() {
        load.close();
      }
    };
  }

  @Override
  public void flush() {
    flushes++;
    database.flush();
  }

  @Override
  public long approximateBytes(byte[] start, byte[] end) {
    return database.approximateBytes(start, end);
  }

  @Override
  public void reclaim(byte[] start, byte[] end) {
    reclaims++;
    database.reclaim(start, end);
  }

  /** Fails if a batch, view, load or cursor is still open. */
  @Override
  public void close() {
    database.close();
  }

  @Override
  public void verify(byte[] key, byte @Nullable [] cached) {
    database.verify(key, cached);
  }
}
