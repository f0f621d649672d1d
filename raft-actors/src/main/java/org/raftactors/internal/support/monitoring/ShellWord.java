package org.raftactors.internal.support.monitoring;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The one rule by which keys, names and ids are printed. A customer may have chosen them, and an
 * operator pastes them into a shell.
 *
 * <p>A word is printable ASCII without blanks and backticks, so that no log, terminal, page or
 * wrapping of lines changes it. Its escapes stand for bytes of UTF-8, which bash and zsh read alike
 * in every locale.
 *
 * <p>No argument of a process can hold U+0000 or half of a surrogate pair. Such a text gets the
 * <em>escaped form</em>, as in {@code escaped:a%u0000b}, which the operators' tools decode.
 */
public final class ShellWord {

  private static final String ESCAPED = "escaped:";
  private static final Pattern UNIT = Pattern.compile("%u([0-9a-f]{4})");
  private static final Pattern HARMLESS = Pattern.compile("\\w[\\w./:@-]*");
  private static final HexFormat HEX = HexFormat.of();

  private ShellWord() {}

  /** Gives the word for a sentence, which always has quotation marks. */
  public static String quoted(String text) {
    boolean isPassable = !isEscaped(text) && text.codePoints().noneMatch(ShellWord::isLost);
    return isPassable ? inQuotes(text) : quotedEscaped(text);
  }

  private static String inQuotes(String argument) {
    if (argument.chars().allMatch(ShellWord::standsForItself)) {
      return "'" + argument + "'";
    }
    StringBuilder word = new StringBuilder("$'");
    for (byte each : argument.getBytes(StandardCharsets.UTF_8)) {
      // Old versions of bash expand the history within this kind of quotation marks.
      if (standsForItself(each) && each != '!') {
        word.append((char) each);
      } else {
        word.append("\\x").append(HEX.toHexDigits(each));
      }
    }
    return word.append('\'').toString();
  }

  /** Gives the word for a table or a list, which has quotation marks only if it needs them. */
  public static String of(String text) {
    return HARMLESS.matcher(text).matches() ? text : quoted(text);
  }

  /** Gives the word as the operand of a command, which must not take it for an option. */
  public static String operand(String text) {
    return (text.startsWith("-") ? "-- " : "") + of(text);
  }

  /**
   * Gives the words that follow a noun, as in "the key 'a'". A text that is too long is described,
   * because its shortened word would name another key.
   */
  public static String upTo(int mostCharacters, String text) {
    if (text.length() <= mostCharacters) {
      return quoted(text);
    }
    boolean splitsAPair = Character.isLowSurrogate(text.charAt(mostCharacters));
    return "that begins with " + quoted(text.substring(0, mostCharacters - (splitsAPair ? 1 : 0)));
  }

  /** Gives the escaped form of a text that has a control character or needs that form. */
  public static String quotedEscaped(String text) {
    IntPredicate needsEscape = c -> c == '%' || Character.isISOControl(c) || isLost(c);
    StringBuilder form = new StringBuilder(ESCAPED);
    for (int c : text.codePoints().toArray()) {
      form.append(needsEscape.test(c) ? "%u" + HEX.toHexDigits((char) c) : Character.toString(c));
    }
    return inQuotes(form.toString());
  }

  /** Gives the text that an argument names, after the shell has removed its quotation marks. */
  public static String read(String argument) {
    if (!isEscaped(argument)) {
      return argument;
    }
    return UNIT.matcher(argument.substring(ESCAPED.length()))
        .replaceAll(
            unit ->
                Matcher.quoteReplacement(
                    String.valueOf((char) HexFormat.fromHexDigits(unit.group(1)))));
  }

  private static boolean isEscaped(String text) {
    return text.startsWith(ESCAPED) && UNIT.matcher(text).find();
  }

  private static boolean isLost(int codePoint) {
    return codePoint == 0 || Character.getType(codePoint) == Character.SURROGATE;
  }

  private static boolean standsForItself(int c) {
    return c > ' ' && c <= '~' && c != '\'' && c != '\\' && c != '`';
  }
}
