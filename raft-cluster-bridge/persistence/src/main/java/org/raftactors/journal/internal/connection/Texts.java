package org.raftactors.journal.internal.connection;

import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ShellWord;
import org.raftactors.journal.JournalException;

/** Refuses ids and tags that cannot be a part of a row's name, before they reach the log. */
public final class Texts {

  private static final int MAX_LENGTH = 4096;

  private Texts() {}

  /** Gives the text, or throws a {@link JournalException} that calls the text {@code what}. */
  public static String checked(String what, String text) {
    if (text.length() > MAX_LENGTH) {
      throw new JournalException(
          "the %s %s has %d characters, but may have only %d"
              .formatted(what, ShellWord.upTo(40, text), text.length(), MAX_LENGTH),
          null);
    }
    // UTF-8 would turn such a character into a question mark, and so into another entity's id.
    if (text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
      throw new JournalException(
          "the %s %s has half of a surrogate pair, but must be valid Unicode"
              .formatted(what, LogText.key(text)),
          null);
    }
    return text;
  }
}
