package org.raftactors.persistence.rocksdb.internal.database;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Reads the data files of a database one by one, so that damage is told by file. */
public final class DataFiles {

  private DataFiles() {}

  public static List<FileProblem> verify(Database database) throws RocksDBException {
    List<FileProblem> problems = new ArrayList<>();
    for (LiveFileMetaData file : database.rocks().getLiveFilesMetaData()) {
      try (Options options = new Options();
          SstFileReader reader = new SstFileReader(options)) {
        reader.open(path(file).toString());
        reader.verifyChecksum();
      } catch (RocksDBException e) {
        if (!StoreErrors.isCorruption(e)) {
          throw e;
        }
        problems.add(new FileProblem(path(file), true, String.valueOf(e.getMessage())));
      }
    }
    return problems;
  }

  /** Finds the newest file that has a key, or is damaged where it would have it. */
  public static Optional<Path> holding(Database database, ColumnFamilyHandle family, byte[] key)
      throws RocksDBException {
    List<LiveFileMetaData> files = new ArrayList<>(database.rocks().getLiveFilesMetaData());
    files.sort(Comparator.comparingLong(LiveFileMetaData::largestSeqno).reversed());
    for (LiveFileMetaData file : files) {
      if (Arrays.equals(file.columnFamilyName(), family.getName())
          && Arrays.compareUnsigned(file.smallestKey(), key) <= 0
          && Arrays.compareUnsigned(key, file.largestKey()) <= 0
          && holds(path(file), key)) {
        return Optional.of(path(file));
      }
    }
    return Optional.empty();
  }

  private static boolean holds(Path file, byte[] key) throws RocksDBException {
    try (Options options = new Options();
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(file.toString());
      return RangeReader.contains(reader, key);
    } catch (RocksDBException e) {
      if (StoreErrors.isCorruption(e)) {
        return true;
      }
      throw e;
    }
  }

  private static Path path(LiveFileMetaData file) {
    return Path.of(file.path(), file.fileName());
  }
}
