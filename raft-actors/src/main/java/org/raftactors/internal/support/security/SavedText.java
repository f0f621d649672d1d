package org.raftactors.internal.support.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes text in UTF-8 or UTF-16, with or without a byte order mark. The encoding may change
 * within a file, because PowerShell appends UTF-16 to any file, and other shells append UTF-8.
 * Unmarked UTF-16 is recognized by its zero bytes, which text in UTF-8 never contains.
 */
final class SavedText {

  private static final String LINE_START = "(?:\\A|(?<=\\n))";

  /** At the start of a line, one character or a mark is enough; elsewhere it takes more. */
  private static final Pattern UTF_16_BEGINS =
      bytes(
          "(?<little>%1$s(?:\\xff\\xfe|@\\x00)|\\xff\\xfe@\\x00|(?!\\n)(?:@\\x00){4})"
                  .formatted(LINE_START)
              + "|%1$s(?:\\xfe\\xff|\\x00@)|\\xfe\\xff\\x00@|(?:\\x00@){4}".formatted(LINE_START));

  private static final String MARK_OR_UTF_8 = "@?(?:\\xef\\xbb\\xbf|\\xff\\xfe|\\xfe\\xff)|@{16}";
  private static final String LINE_OF_UTF_8 = "@{2}(?:[^\\x00]{14}|[^\\x00]{0,13}\\z)";
  private static final Pattern LITTLE_ENDIAN_ENDS =
      bytes(MARK_OR_UTF_8 + "|(?:\\x00@){4}|(?<=\\n\\x00)" + LINE_OF_UTF_8);
  private static final Pattern BIG_ENDIAN_ENDS =
      bytes(MARK_OR_UTF_8 + "|(?:@\\x00){4}|(?<=\\x00\\n)" + LINE_OF_UTF_8);

  private SavedText() {}

  /** Compiles a pattern for one character per byte, in which {@code @} is a byte of ASCII text. */
  private static Pattern bytes(String pattern) {
    return Pattern.compile(pattern.replace("@", "[\\t\\n\\r -~]"));
  }

  /** Returns the text without byte order marks, and with U+FFFD for bytes that are not text. */
  static String decode(byte[] bytes) {
    String view = new String(bytes, ISO_8859_1);
    Matcher wide = UTF_16_BEGINS.matcher(view);
    StringBuilder text = new StringBuilder();
    int start = 0;
    boolean mayBeWide = view.indexOf(0) >= 0 || wide.lookingAt();
    while (mayBeWide && wide.find(start)) {
      text.append(new String(bytes, start, wide.start() - start, UTF_8));
      boolean little = wide.group("little") != null;
      start = endOfUtf16(view, wide.start(), little ? LITTLE_ENDIAN_ENDS : BIG_ENDIAN_ENDS);
      text.append(
          new String(bytes, wide.start(), start - wide.start(), little ? UTF_16LE : UTF_16BE));
    }
    text.append(new String(bytes, start, bytes.length - start, UTF_8));
    return text.toString().replace("\uFEFF", "");
  }

  private static int endOfUtf16(String view, int start, Pattern ends) {
    Matcher change = ends.matcher(view).useTransparentBounds(true);
    int end = start + 2;
    while (end + 1 < view.length() && !change.region(end, view.length()).lookingAt()) {
      end += 2;
    }
    return end;
  }
}
