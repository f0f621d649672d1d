package org.raftactors.persistence.rocksdb.internal.segments;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;

/**
 * Names, creates and opens the segment files of a store. The name of a segment is its generation,
 * which is one more than that of the previous segment. A recycled file gets a new name.
 */
public record SegmentDirectory(SegmentFiles files, UUID storeId) {

  public static final String SUFFIX = ".segment";

  static final String UNFINISHED = "next" + SUFFIX + ".new";

  private static final int BLOCKS_PER_WRITE = 16;

  /** Spreads the writing of a new file, so that the writer's sync never waits for all of it. */
  private static final int BLOCKS_PER_SYNC = 256;

  /** Returns the digits of a name. A formatter would use the digits of the default locale. */
  static String number(long generation) {
    return Long.toString(1_000_000_000_000L + generation).substring(1);
  }

  public static String name(long generation) {
    return number(generation) + SUFFIX;
  }

  public Path path(long generation) {
    return files.directory().resolve(name(generation));
  }

  public NavigableSet<Long> generations() {
    return files.names().stream()
        .filter(OwnFiles.SEGMENTS::includes)
        .map(name -> Long.valueOf(name.substring(0, name.indexOf('.'))))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  long size(long generation) {
    try (SegmentFiles.Open file = files.open(name(generation), SegmentFiles.Mode.READ)) {
      return file.size();
    }
  }

  /**
   * Creates a segment durably. Its blocks are blank but have stamps, so that a block which was
   * never written differs from a block which the disk has zeroed.
   */
  void create(long generation, long bytes) {
    int blocks = (int) (bytes / Stamp.BLOCK);
    Stamp blank = new Stamp(0, 0, 0, 0, blocks, 0);
    ByteBuffer piece = ByteBuffer.allocate(BLOCKS_PER_WRITE * Stamp.BLOCK);
    try (SegmentFiles.Open file = files.open(UNFINISHED, SegmentFiles.Mode.CREATE)) {
      for (int first = 0; first < blocks; first += BLOCKS_PER_WRITE) {
        int count = Math.min(BLOCKS_PER_WRITE, blocks - first);
        piece.clear().limit(count * Stamp.BLOCK);
        for (int i = 0; i < count; i++) {
          blank.write(piece.slice(i * Stamp.BLOCK, Stamp.BLOCK), storeId, (long) first + i);
        }
        file.write(piece, (long) first * Stamp.BLOCK);
        if (first + count == blocks || (first + count) % BLOCKS_PER_SYNC == 0) {
          file.sync();
        }
      }
    }
    adopt(UNFINISHED, generation);
  }

  /** Makes a file the segment of a generation, durably. */
  void adopt(String file, long generation) {
    files.rename(file, name(generation));
    files.syncNames();
  }

  /** Deletes the files that are not yet, or no longer, segments. */
  void deleteUnused() {
    files.names().stream()
        .filter(name -> OwnFiles.FREED_SEGMENTS.includes(name) || name.equals(UNFINISHED))
        .forEach(files::delete);
  }
}
