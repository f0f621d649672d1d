package org.raftactors.examples.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * All that the warehouse stores, as a backup shows it. That includes the library's marks, messages,
 * scheduled commands and request ids, but no logs and no rows that only wait for a compaction.
 *
 * @param bytes the size of the backup
 * @param orders the number of different orders whose keys occur anywhere in it
 */
record LiveState(long bytes, long orders) {

  private static final Pattern ORDER = Pattern.compile(WarehouseLoad.ORDER_PREFIX + "\\d{9}");

  /** This allows for the request ids of the last few writes. */
  private static final int SPARE_BYTES = 16 << 10;

  /** Takes a backup. Returns nothing if that fails, because a part of it would look small. */
  static Optional<LiveState> at(Place place) {
    return place.backup().map(LiveState::read);
  }

  private static LiveState read(Path backup) {
    try {
      return of(Files.readString(backup, ISO_8859_1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static LiveState of(String backup) {
    return new LiveState(
        backup.length(),
        ORDER.matcher(backup).results().map(MatchResult::group).distinct().count());
  }

  boolean isBackAt(LiveState beforeTheLoad) {
    return orders == 0 && bytes <= beforeTheLoad.bytes + SPARE_BYTES;
  }
}
