package org.raftactors.state;

import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.state.internal.rows.Text;

/**
 * A range of row names, and the direction in which a scan visits them. Names are compared by their
 * unsigned bytes, so write numbers with a fixed width: "009" comes before "010", but "9" comes
 * after "10".
 *
 * <p>A range is immutable. {@code from}, {@code after} and {@code before} only narrow it, and a
 * range that ends before it begins is empty. For example, {@code
 * RowRange.withPrefix("event/").before("event/042").descending()} visits the earlier events, the
 * newest first.
 */
public final class RowRange {

  private static final RowRange ALL = new RowRange(new byte[0], null, false);

  private final byte[] start;
  private final byte @Nullable [] end;
  private final boolean descending;

  private RowRange(byte[] start, byte @Nullable [] end, boolean descending) {
    this.start = start;
    this.end = end;
    this.descending = descending;
  }

  /**
   * Covers all rows of a key.
   *
   * @return the range, in ascending order
   */
  public static RowRange all() {
    return ALL;
  }

  /**
   * Covers the names that begin with a prefix.
   *
   * @param prefix the first bytes of the names
   * @return the range, in ascending order
   */
  public static RowRange withPrefix(byte[] prefix) {
    int length = prefix.length;
    while (length > 0 && prefix[length - 1] == (byte) 0xff) {
      length--;
    }
    if (length == 0) {
      return ALL.from(prefix);
    }
    byte[] end = Arrays.copyOf(prefix, length);
    end[length - 1]++;
    return new RowRange(prefix.clone(), end, false);
  }

  /**
   * Covers the names that begin with a text.
   *
   * @param prefix the beginning of the names
   * @return the range, in ascending order
   */
  public static RowRange withPrefix(String prefix) {
    return withPrefix(bytesOf(prefix));
  }

  /**
   * Leaves out the names before a name.
   *
   * @param name the lowest name that stays in the range
   * @return the narrower range
   */
  public RowRange from(byte[] name) {
    return Arrays.compareUnsigned(name, start) > 0
        ? new RowRange(name.clone(), end, descending)
        : this;
  }

  /**
   * Leaves out the names before a text.
   *
   * @param name the lowest name that stays in the range
   * @return the narrower range
   */
  public RowRange from(String name) {
    return from(bytesOf(name));
  }

  /**
   * Leaves out a name and all names before it, as the next page of an ascending scan does.
   *
   * @param name the highest name that is left out
   * @return the narrower range
   */
  public RowRange after(byte[] name) {
    return from(Arrays.copyOf(name, name.length + 1));
  }

  /**
   * Leaves out a text and all names before it, as the next page of an ascending scan does.
   *
   * @param name the highest name that is left out
   * @return the narrower range
   */
  public RowRange after(String name) {
    return after(bytesOf(name));
  }

  /**
   * Leaves out a name and all names after it, as the next page of a descending scan does.
   *
   * @param name the lowest name that is left out
   * @return the narrower range
   */
  public RowRange before(byte[] name) {
    return end == null || Arrays.compareUnsigned(name, end) < 0
        ? new RowRange(start, name.clone(), descending)
        : this;
  }

  /**
   * Leaves out a text and all names after it, as the next page of a descending scan does.
   *
   * @param name the lowest name that is left out
   * @return the narrower range
   */
  public RowRange before(String name) {
    return before(bytesOf(name));
  }

  /**
   * Makes a scan begin with the highest name.
   *
   * @return the same names, in descending order
   */
  public RowRange descending() {
    return new RowRange(start, end, true);
  }

  /**
   * Gives the lower bound.
   *
   * @return the lowest name that the range may contain
   */
  public byte[] start() {
    return start.clone();
  }

  /**
   * Gives the upper bound.
   *
   * @return the lowest name after the range, or empty if the range has no upper bound
   */
  public Optional<byte[]> end() {
    return end == null ? Optional.empty() : Optional.of(end.clone());
  }

  /**
   * Tells the direction of a scan.
   *
   * @return true if a scan begins with the highest name
   */
  public boolean isDescending() {
    return descending;
  }

  static byte[] bytesOf(String name) {
    return Text.encode(name);
  }
}
