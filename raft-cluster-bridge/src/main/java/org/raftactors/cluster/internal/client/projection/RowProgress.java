package org.raftactors.cluster.internal.client.projection;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.Token;

/**
 * The part of an offset that only a projection of rows has. Both components are hexadecimal.
 *
 * @param prefix the beginning of the names of its rows
 * @param cursor where the copy goes on, as {@code RowPage} defines it; empty once it is complete
 */
record RowProgress(String prefix, String cursor) {
  private static final int DIGITS = 14;

  static RowProgress of(byte[] prefix, byte[] cursor) {
    return new RowProgress(HexFormat.of().formatHex(prefix), HexFormat.of().formatHex(cursor));
  }

  /** Returns the words {@code ID.0.1.N} of the prefix, and {@code ID.0.2.N} of the cursor. */
  String asText(PartitionId first) {
    return words(first, 1, prefix) + words(first, 2, cursor);
  }

  /** In hexadecimal, each number is a 1 and up to 14 further digits. */
  private static String words(PartitionId first, int kind, String hex) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i <= hex.length(); i += DIGITS) {
      long number = Long.parseLong("1" + hex.substring(i, Math.min(hex.length(), i + DIGITS)), 16);
      text.append(' ').append(new Token(first, 0, kind, number).asText());
    }
    return text.toString();
  }

  /** Reads one word, and returns it joined to the words before. */
  static RowProgress read(@Nullable RowProgress before, Token word) {
    RowProgress known = before == null ? new RowProgress("", "") : before;
    String digits = Long.toHexString(word.index()).substring(1);
    return word.term() == 1
        ? new RowProgress(known.prefix + digits, known.cursor)
        : new RowProgress(known.prefix, known.cursor + digits);
  }
}
