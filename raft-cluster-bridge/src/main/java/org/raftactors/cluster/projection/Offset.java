package org.raftactors.cluster.projection;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.raftactors.PartitionId;
import org.raftactors.Token;

/**
 * The progress of a whole projection. It is stored as one text, so that a split or a merge changes
 * all its partitions atomically. Users' databases keep that text, so later releases must read it.
 *
 * @param lastPartition the highest partition id that the projection has taken into account
 * @param tokens the last handled entry of each partition that is followed
 * @param unread the generation of each partition whose state a rebuild has yet to read
 */
record Offset(
    long lastPartition, SortedMap<PartitionId, Token> tokens, SortedMap<PartitionId, Long> unread) {

  /** The offset of a projection that has never run. Its text is empty. */
  static final Offset NONE = new Offset(0, new TreeMap<>(), new TreeMap<>());

  private static final String VERSION = "v1";

  Offset {
    tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
    unread = Collections.unmodifiableSortedMap(new TreeMap<>(unread));
  }

  Offset with(SortedMap<PartitionId, Token> other) {
    return new Offset(lastPartition, other, unread);
  }

  /** Returns the offset after a rebuild has read the state that a token names. */
  Offset afterReading(Token token) {
    SortedMap<PartitionId, Token> read = new TreeMap<>(tokens);
    SortedMap<PartitionId, Long> rest = new TreeMap<>(unread);
    read.put(token.partition(), token);
    rest.remove(token.partition());
    return new Offset(lastPartition, read, rest);
  }

  /** Returns a text such as {@code v1 3 1.2.4.90 3?2}, in which p3 is unread. */
  String asText() {
    StringBuilder text = new StringBuilder(VERSION).append(' ').append(lastPartition);
    tokens.values().forEach(token -> text.append(' ').append(token.asText()));
    unread.forEach((id, generation) -> text.append(' ').append(id.value() + "?" + generation));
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
    try {
      for (int i = 2; i < words.length; i++) {
        String[] parts = words[i].split("\\?", 2);
        if (parts.length == 2) {
          unread.put(new PartitionId(Long.parseLong(parts[0])), Long.parseLong(parts[1]));
        } else {
          Token token = Token.parse(words[i]);
          tokens.put(token.partition(), token);
        }
      }
      return new Offset(Long.parseLong(words[1]), tokens, unread);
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
