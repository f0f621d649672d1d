package org.raftactors.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.RealStoreFaults;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** The store of a node that does not run, as a disk sees it: bytes, which may be changed. */
public final class StoppedStore implements AutoCloseable {

  static {
    RocksDB.loadLibrary();
  }

  /**
   * A record of the journal.
   *
   * @param segment its file; null if the record is a row of RocksDB
   * @param places the position of each of its bytes in that file
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Found(byte[] key, byte[] value, @Nullable Path segment, long[] places) {
    long sequenceNumber() {
      return ByteBuffer.wrap(key).getLong(Long.BYTES);
    }
  }

  private final DBOptions options;
  private final ColumnFamilyOptions familyOptions = new ColumnFamilyOptions();
  private final List<ColumnFamilyHandle> families = new ArrayList<>();
  private final RocksDB db;
  private final Path directory;

  public StoppedStore(Path directory) throws RocksDBException {
    this.directory = directory;
    // As the plugin has them: otherwise opening would forget which log files there must be.
    Properties verifyLogs = new Properties();
    verifyLogs.setProperty("track_and_verify_wals_in_manifest", "true");
    verifyLogs.setProperty("track_and_verify_wals", "true");
    this.options = DBOptions.getDBOptionsFromProps(verifyLogs);
    List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
    for (String name : List.of("default", "journal", "snapshots", "meta")) {
      descriptors.add(new ColumnFamilyDescriptor(name.getBytes(US_ASCII), familyOptions));
    }
    this.db = RocksDB.open(options, directory.toString(), descriptors, families);
  }

  /** The first record of the journal that holds a text. */
  public Found journalRecord(String text) throws RocksDBException {
    try (RocksIterator iterator = db.newIterator(families.get(1))) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        if (new String(iterator.value(), ISO_8859_1).contains(text)) {
          return new Found(iterator.key(), iterator.value(), null, new long[0]);
        }
      }
      iterator.status();
    }
    try (RocksIterator index = db.newIterator(families.get(0))) {
      for (index.seek(key(1, 0)); index.isValid(); index.next()) {
        Path segment = directory.resolve(RealStoreFaults.segment(index.key(), index.value()));
        byte[] file = Files.readAllBytes(segment);
        for (var event : RealStoreFaults.places(index.key(), index.value()).entrySet()) {
          long[] places = event.getValue();
          byte[] value = new byte[places.length];
          for (int i = 0; i < value.length; i++) {
            value[i] = file[(int) places[i]];
          }
          if (new String(value, ISO_8859_1).contains(text)) {
            return new Found(
                key(ByteBuffer.wrap(index.key()).getLong(), event.getKey()),
                value,
                segment,
                places);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    throw new AssertionError("no record of the journal holds " + text);
  }

  private static byte[] key(long id, long sequenceNumber) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(id).putLong(sequenceNumber).array();
  }

  /** Changes one bit of a text in the first record of the journal that holds it. */
  public Found damage(String text) throws RocksDBException {
    Found found = journalRecord(text);
    int at = new String(found.value(), ISO_8859_1).indexOf(text);
    found.value()[at] ^= 1;
    Path segment = found.segment();
    if (segment == null) {
      db.put(families.get(1), found.key(), found.value());
      return found;
    }
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(found.places()[at]);
      file.write(found.value()[at]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return found;
  }

  /** Tells whether a snapshot stands behind a record of the same persistence id. */
  public boolean hasSnapshotBehind(Found record) {
    try (RocksIterator iterator = db.newIterator(families.get(2))) {
      iterator.seekForPrev(
          ByteBuffer.allocate(2 * Long.BYTES)
              .putLong(ByteBuffer.wrap(record.key()).getLong())
              .putLong(Long.MAX_VALUE)
              .array());
      return iterator.isValid()
          && ByteBuffer.wrap(iterator.key()).getLong() == ByteBuffer.wrap(record.key()).getLong()
          && ByteBuffer.wrap(iterator.key()).getLong(Long.BYTES) > record.sequenceNumber();
    }
  }

  @Override
  public void close() {
    families.forEach(ColumnFamilyHandle::close);
    db.close();
    familyOptions.close();
    options.close();
  }
}
