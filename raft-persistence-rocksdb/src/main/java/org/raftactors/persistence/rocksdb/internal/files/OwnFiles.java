package org.raftactors.persistence.rocksdb.internal.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names that a store and its RocksDB database give to their files. A file with another name
 * belongs to somebody else, so it is never read, changed or deleted.
 */
public enum OwnFiles {
  LOGS("#\\.log"),
  TABLES("#\\.sst"),
  SEGMENTS("[0-9]{12}\\.segment"),
  DATA(LOGS, TABLES, SEGMENTS),
  OPTIONS("OPTIONS-#"),
  OLD_INFO_LOGS("LOG\\.old\\.[0-9]+"),
  SHORT_ENDS("[0-9]{6,}\\.log\\.torn"),
  UNREADABLE_ENDS("[0-9]{6,}\\.log\\.unreadable"),
  ENDS(SHORT_ENDS, UNREADABLE_ENDS),
  FREED_SEGMENTS("[0-9]{12}\\.segment\\.trash"),
  /** RocksDB inserts a number if the name is taken. */
  TRASH("([0-9]{6,}\\.(log|sst|segment)|(MANIFEST|OPTIONS)-#)([0-9]*\\.trash)+"),
  MARKS("HIGH-WATER-MARK(\\.new)?"),
  OTHERS("CURRENT|IDENTITY|LOCK|LOG|DAMAGED|MANIFEST-#|(OPTIONS-)?#\\.dbtmp|next\\.segment\\.new"),
  ALL(DATA, OPTIONS, OLD_INFO_LOGS, ENDS, TRASH, MARKS, OTHERS);

  private final Pattern names;

  /** The sign # stands for a number of RocksDB, which zeros fill up to six digits. */
  OwnFiles(String names) {
    this.names = Pattern.compile(names.replace("#", "([0-9]{6}|[1-9][0-9]{6,17})"));
  }

  OwnFiles(OwnFiles... kinds) {
    this(String.join("|", Stream.of(kinds).map(kind -> kind.names.pattern()).toList()));
  }

  public boolean includes(String name) {
    return names.matcher(name).matches();
  }

  /** Lists these files of a directory, sorted by name. */
  public List<Path> in(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> includes(String.valueOf(file.getFileName()))).sorted().toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }
}
