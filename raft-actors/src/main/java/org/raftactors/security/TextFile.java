package org.raftactors.security;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The content of a small file that a setting names.
 *
 * @param setting its name, for messages
 * @param path of the file
 * @param text without a byte order mark
 */
public record TextFile(String setting, String path, String text) {

  private static final int MAX_BYTES = 16 << 20;

  /**
   * Reads a file in UTF-8, or in UTF-16 with a byte order mark.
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
    } catch (NoSuchFileException e) {
      throw unread.bad("there is no such file");
    } catch (AccessDeniedException e) {
      throw unread.bad("this user may not read it");
    } catch (IOException | InvalidPathException e) {
      throw unread.bad("it cannot be read: " + e.getMessage());
    }
    if (bytes.length > MAX_BYTES) {
      throw unread.bad("it may have at most 16 MiB");
    }
    boolean wide = bytes.length > 0 && Byte.toUnsignedInt(bytes[0]) >= 0xfe;
    String text = new String(bytes, wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    return new TextFile(setting, path, text.replace("\uFEFF", ""));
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
