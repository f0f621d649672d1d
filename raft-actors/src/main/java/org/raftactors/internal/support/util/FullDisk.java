package org.raftactors.internal.support.util;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Recognizes failures for lack of room. Java reports a full disk only in the language of the
 * system, so the free space decides, as in the journal and the state store. It must be measured
 * where the write fails, because the cleanup after the failure frees space. The result travels as
 * English text, since other nodes get only the text, and look for these words.
 *
 * <p>An exhausted quota leaves free space, so it counts as a full disk only if the operating system
 * reports its errors in English.
 */
public final class FullDisk {

  /** With less free space than this, an unspecific error counts as a full disk. */
  private static final long NO_ROOM = 1 << 20;

  private static final String WORDS = "No space left on device";

  private static final Pattern SIGNS =
      Pattern.compile("snapshot-min-free-disk|Disk quota exceeded|" + WORDS);

  private FullDisk() {}

  /** Tells whether the message of a failure says that there was no room. */
  public static boolean isNamedIn(String message) {
    return SIGNS.matcher(message).find();
  }

  /**
   * Returns the failure of a write, in words that {@link #isNamedIn} knows if the disk is full.
   *
   * @param file the file or directory that was written, which need not exist
   */
  public static IOException named(IOException failure, Path file) {
    boolean isUnspecific =
        failure.getClass() == IOException.class || failure.getClass() == FileSystemException.class;
    return isUnspecific && !isNamedIn(String.valueOf(failure.getMessage())) && isFull(file)
        ? new IOException("%s: %s (%s)".formatted(file, WORDS, failure.getMessage()), failure)
        : failure;
  }

  private static boolean isFull(Path file) {
    Path existing = file.toAbsolutePath();
    while (Files.notExists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    try {
      return Files.getFileStore(existing).getUsableSpace() < NO_ROOM;
    } catch (IOException unknown) {
      return false;
    }
  }
}
