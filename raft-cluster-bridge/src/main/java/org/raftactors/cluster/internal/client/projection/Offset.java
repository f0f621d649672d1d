package org.raftactors.cluster.internal.client.projection;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.Token;

/**
 * The progress of a whole projection. It is stored as one text, so that a split or a merge changes
 * all its partitions atomically. Users' databases keep that text, so later releases must read it.
 *
 * <p>The text is {@code v1}, the last partition, the marks, the tokens, and {@code ID?GENERATION}
 * for each unread partition. A mark is written as a word for the first partition, with an
 * impossible generation: {@code ID.0.0.MARK}, or {@code ID?-MARK} if all partitions are unread.
 * Release 0.5.0 keeps only the last word of each partition, and so ignores the marks.
 *
 * <p>The {@link RowProgress} follows the marks, and is ignored in the same way. During a copy, the
 * text ends with {@code ID?0}. No partition has that generation, so a runner that does not know of
 * the copy begins a rebuild instead of taking the data for complete.
 *
 * @param lastPartition the highest partition id that the projection has taken into account
 * @param tokens the last handled entry of each partition that is followed
 * @param unread the generation of each partition whose state a rebuild has yet to read
 * @param clusters the {@linkplain ClusterMarks marks} of its cluster and of the cluster before
 * @param rows null unless this is a projection of rows
 */
record Offset(
    long lastPartition,
    SortedMap<PartitionId, Token> tokens,
    SortedMap<PartitionId, Long> unread,
    List<Long> clusters,
    @Nullable RowProgress rows) {

  /** The offset of a projection that has never run. Its text is empty. */
  static final Offset NONE = new Offset(0, new TreeMap<>(), new TreeMap<>(), List.of(), null);

  private static final String VERSION = "v1";
  private static final Pattern MARK = Pattern.compile("\\d+(?:\\.0\\.0\\.|\\?-)(\\d+)");

  Offset {
    tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
    unread = Collections.unmodifiableSortedMap(new TreeMap<>(unread));
  }

  Offset with(SortedMap<PartitionId, Token> other) {
    return new Offset(lastPartition, other, unread, clusters, rows);
  }

  Offset in(List<Long> marks) {
    return new Offset(lastPartition, tokens, unread, marks, rows);
  }

  Offset with(RowProgress progress) {
    return new Offset(lastPartition, tokens, unread, clusters, progress);
  }

  /** Returns the cursor of the copy, which is empty unless rows remain to be copied. */
  byte[] cursor() {
    return HexFormat.of().parseHex(rows == null ? "" : rows.cursor());
  }

  boolean isCopying() {
    return rows != null && !rows.cursor().isEmpty();
  }

  boolean isOfRows(byte[] prefix) {
    return RowProgress.of(prefix, cursor()).equals(rows);
  }

  /** Returns what this offset means to a projection of commands. */
  Offset withoutRows() {
    var rest = isCopying() ? new TreeMap<>(Map.of(tokens.firstKey(), 0L)) : unread;
    return new Offset(lastPartition, tokens, rest, clusters, null);
  }

  /** Returns the offset after a rebuild has read the state that a token names. */
  Offset afterReading(Token token) {
    SortedMap<PartitionId, Token> read = new TreeMap<>(tokens);
    SortedMap<PartitionId, Long> rest = new TreeMap<>(unread);
    read.put(token.partition(), token);
    rest.remove(token.partition());
    return new Offset(lastPartition, read, rest, clusters, rows);
  }

  /** Returns a text such as {@code v1 3 1.2.4.90 3?2}, in which p3 is unread. */
  String asText() {
    StringBuilder text = new StringBuilder(VERSION).append(' ').append(lastPartition);
    for (long mark : clusters) {
      if (!tokens.isEmpty()) {
        text.append(' ').append(new Token(tokens.firstKey(), 0, 0, mark).asText());
      } else if (!unread.isEmpty()) {
        text.append(' ').append(unread.firstKey().value() + "?-" + mark);
      }
    }
    text.append(rows == null ? "" : rows.asText(tokens.firstKey()));
    tokens.values().forEach(token -> text.append(' ').append(token.asText()));
    withoutRows()
        .unread
        .forEach((id, generation) -> text.append(' ').append(id.value() + "?" + generation));
    return text.toString();
  }

  static Offset parse(String text) {
    if (text.isEmpty()) {
      return NONE;
    }
    String[] words = text.split(" ", -1);
    if (words.length < 2 || !words[0].equals(VERSION)) {
      throw malformed(text);
    }
    SortedMap<PartitionId, Token> tokens = new TreeMap<>();
    SortedMap<PartitionId, Long> unread = new TreeMap<>();
    List<Long> clusters = new ArrayList<>();
    RowProgress rows = null;
    try {
      for (int i = 2; i < words.length; i++) {
        String[] parts = words[i].split("\\?", 2);
        Matcher mark = MARK.matcher(words[i]);
        if (mark.matches()) {
          clusters.add(Long.parseLong(mark.group(1)));
        } else if (parts.length == 2) {
          unread.put(new PartitionId(Long.parseLong(parts[0])), Long.parseLong(parts[1]));
        } else if (Token.parse(words[i]).generation() == 0) {
          rows = RowProgress.read(rows, Token.parse(words[i]));
        } else {
          Token token = Token.parse(words[i]);
          tokens.put(token.partition(), token);
        }
      }
      return new Offset(
          Long.parseLong(words[1]),
          tokens,
          rows == null ? unread : new TreeMap<>(),
          clusters,
          rows);
    } catch (IllegalArgumentException e) {
      IllegalArgumentException failure = malformed(text);
      failure.addSuppressed(e);
      throw failure;
    }
  }

  private static IllegalArgumentException malformed(String text) {
    return new IllegalArgumentException(
        ("the stored offset \"%.80s\" is not an offset of a projection: the offset store must"
                + " return exactly the text that it has committed, or the empty text at first")
            .formatted(text));
  }
}
