package org.raftactors.state;

import java.util.Arrays;
import java.util.Objects;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.state.internal.views.Entries;

/**
 * Selects one page of a {@link RaftView}, in the order of the terms, then of the keys, and then of
 * the rows' names. A row appears once for each of its terms that is selected. Immutable.
 *
 * <p>{@link #of} fixes the first parts of the {@link Term}. The bounds concern the parts after
 * those, and only narrow the search. For terms of a guest and a time, {@code
 * Search.of(guest).before(today).descending().limit(20)} selects that guest's last 20 earlier rows.
 *
 * <p>Texts, numbers and instants are three kinds of parts, and a search selects only parts of its
 * own kind. So the text "5" neither equals nor bounds a number.
 */
public final class Search {
  private static final int LARGEST_PAGE = 1_000;

  /** The lower bound leaves out the other rows that the cluster keeps for a view. */
  private static final Search ALL =
      new Search(new byte[0], RowRange.all().from(new byte[] {0x10}), 100, new byte[0]);

  private final byte[] fixed;
  private final RowRange range;
  private final int limit;
  private final byte[] last;

  private Search(byte[] fixed, RowRange range, int limit, byte[] last) {
    this.fixed = fixed;
    this.range = range;
    this.limit = limit;
    this.last = last;
  }

  /** {@return a search for all terms} */
  public static Search all() {
    return ALL;
  }

  /**
   * Selects the terms that equal some parts, or that have further parts after them.
   *
   * @param parts as for {@link Term#of}
   * @return the search
   */
  public static Search of(Object... parts) {
    byte[] fixed = Term.of(parts).bytes;
    return new Search(fixed, RowRange.withPrefix(fixed), ALL.limit, ALL.last);
  }

  /**
   * Selects the terms whose next part is a text with a prefix.
   *
   * @param prefix the beginning of that text
   * @return the narrower search
   */
  public Search startingWith(String prefix) {
    byte[] whole = bound(prefix);
    RowRange texts = RowRange.withPrefix(Arrays.copyOf(whole, whole.length - 1));
    return with(range.from(texts.start()).before(texts.end().orElseThrow()));
  }

  /**
   * Leaves out the terms whose next parts are lower than some parts.
   *
   * @param parts the lowest parts that are selected
   * @return the narrower search
   */
  public Search from(Object... parts) {
    return with(ofKind(parts).from(bound(parts)));
  }

  /**
   * Selects only the terms whose next parts are lower than some parts.
   *
   * @param parts the lowest parts that are left out
   * @return the narrower search
   */
  public Search before(Object... parts) {
    return with(ofKind(parts).before(bound(parts)));
  }

  /** {@return the same search, which begins with the highest term} */
  public Search descending() {
    return with(range.descending());
  }

  /**
   * Bounds the rows of a page. A page also ends once it has 1 MiB.
   *
   * @param rows from 1 to 1,000; the default is 100
   * @return the search with that limit
   */
  public Search limit(int rows) {
    if (rows < 1 || rows > LARGEST_PAGE) {
      throw new IllegalArgumentException("limit = " + rows + ": must be from 1 to " + LARGEST_PAGE);
    }
    return new Search(fixed, range, rows, last);
  }

  /**
   * Selects a later page. Pages are no snapshot, so a row whose term changes between two pages can
   * appear twice or never. No token leads beyond the terms that this search selects.
   *
   * @param token the {@link ViewPage#next} of the same search, or the empty text for the first page
   * @return the search for that page
   * @throws IllegalArgumentException if the token is malformed
   */
  public Search page(String token) {
    Objects.requireNonNull(token, "the page token is null, but that of the first page is empty");
    return new Search(fixed, range, limit, token.isEmpty() ? ALL.last : Entries.ofToken(token));
  }

  /** {@return the names of the entries that remain} */
  @InternalApi
  public RowRange entries() {
    if (last.length == 0) {
      return range;
    }
    return range.isDescending() ? range.before(last) : range.after(last);
  }

  /** {@return the greatest number of rows in a page} */
  @InternalApi
  public int pageSize() {
    return limit;
  }

  private byte[] bound(Object... parts) {
    return Entries.join(fixed, Term.of(parts).bytes);
  }

  /** Otherwise a bound such as the text "2027-01-01" would select every instant. */
  private RowRange ofKind(Object... parts) {
    byte[][] tags = Entries.tagsAround(Term.of(parts).bytes[0]);
    return range.from(Entries.join(fixed, tags[0])).before(Entries.join(fixed, tags[1]));
  }

  private Search with(RowRange other) {
    return new Search(fixed, other, limit, last);
  }
}
