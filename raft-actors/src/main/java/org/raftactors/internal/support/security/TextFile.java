package org.raftactors.internal.support.security;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The content of a small text file that a person has saved, and that a setting names.
 *
 * @param setting its name, for messages
 * @param path of the file
 * @param text without a byte order mark
 */
public record TextFile(String setting, String path, String text) {

  private static final int MAX_BYTES = 16 << 20;

  /**
   * Reads a file in UTF-8 or UTF-16, with or without a byte order mark. Parts that were appended in
   * another of these encodings are read, too.
   *
   * @param setting its name, for messages
   * @param path of the file
   * @return the content
   * @throws IllegalArgumentException if it cannot be read
   */
  public static TextFile read(String setting, String path) {
    TextFile unread = new TextFile(setting, path, "");
    byte[] bytes;
    try (InputStream in = Files.newInputStream(Path.of(path))) {
      bytes = in.readNBytes(MAX_BYTES + 1);
    } catch (IOException | InvalidPathException e) {
      if (!new File(path).exists()) { // The text of the exception repeats the value, too.
        throw new IllegalArgumentException(
            setting
                + " must name a file, but there is no such file where this user may look. The value"
                + " is not shown, because it may be the secret itself: write that into a file");
      }
      throw unread.bad(
          e instanceof AccessDeniedException
              ? "this user may not read it"
              : "it cannot be read: " + e.getMessage());
    }
    if (bytes.length > MAX_BYTES) {
      throw unread.bad("it may have at most 16 MiB");
    }
    return new TextFile(setting, path, SavedText.decode(bytes));
  }

  /**
   * Describes the first character that is not ASCII text, for an error about text that looks right
   * in an editor.
   *
   * @param part of a text, in which only ASCII is expected
   * @return a phrase such as "the character U+00A0 (NO-BREAK SPACE)"; empty if all is ASCII text
   */
  public static Optional<String> oddCharacter(String part) {
    return part.codePoints()
        .filter(c -> c > '~' || (c < ' ' && c != '\t' && c != '\n' && c != '\r'))
        .mapToObj(
            c ->
                c == 0 || c == 0xfffd
                    ? "bytes that are not text in the encoding UTF-8 or UTF-16"
                    : "the character U+%04X (%s)".formatted(c, Character.getName(c)))
        .findFirst();
  }

  /**
   * Makes an error that names the setting and the file.
   *
   * @param problem with the content
   * @return to be thrown
   */
  public IllegalArgumentException bad(String problem) {
    return new IllegalArgumentException(this + ": " + problem);
  }

  /** Leaves out the text, which may be a secret. */
  @Override
  public String toString() {
    return setting + " = " + path;
  }
}
