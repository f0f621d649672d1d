package org.raftactors;

import java.util.HexFormat;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.internal.support.util.KeySpace;

/**
 * The keys whose positions lie between two bounds. Positions are hashes, so these keys are no
 * neighbours in the alphabet.
 *
 * @param space gives each key its position
 * @param first lowest position, unsigned
 * @param last highest position, unsigned
 */
public record KeyRange(KeySpace space, long first, long last) {

  /**
   * Refuses an empty range.
   *
   * @param space gives each key its position
   * @param first lowest position, unsigned
   * @param last not below the first
   */
  public KeyRange {
    if (Long.compareUnsigned(first, last) > 0) {
      throw new IllegalArgumentException(
          "key range " + text(first, last) + ": must not end before it begins");
    }
  }

  /**
   * {@return true if the key lies in this range}
   *
   * @param key as clients give it with their requests
   */
  public boolean contains(String key) {
    return contains(space.position(key));
  }

  /**
   * {@return true if the position lies in this range}
   *
   * @param position an unsigned number
   */
  public boolean contains(long position) {
    return Long.compareUnsigned(first, position) <= 0 && Long.compareUnsigned(position, last) <= 0;
  }

  @Override
  public String toString() {
    return text(first, last);
  }

  private static String text(long first, long last) {
    return HexFormat.of().toHexDigits(first) + ".." + HexFormat.of().toHexDigits(last);
  }

  /**
   * {@return the range that an entry of the log states}
   *
   * @param span from that entry
   */
  @InternalApi
  public static KeyRange of(Span span) {
    return new KeyRange(new KeySpace(span.keySpace()), span.first(), span.last());
  }
}
