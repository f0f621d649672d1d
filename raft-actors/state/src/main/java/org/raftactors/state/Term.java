package org.raftactors.state;

import java.math.BigDecimal;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.raftactors.state.internal.views.Entries;

/**
 * A value under which a {@link RaftView} lists a row. It has one or more parts, and terms sort by
 * their first part, then by their second, and so on. Immutable.
 *
 * <ul>
 *   <li>A {@code String} sorts by its code points, so case matters. An enum counts as its name, and
 *       a {@code UUID} or a {@code Boolean} as its text.
 *   <li>Numbers sort by their values, whatever their classes are, so 5 and 5.0 are equal.
 *   <li>An {@code Instant} sorts by time. A {@code LocalDate} counts as its first instant in UTC.
 *   <li>Another {@code Term} counts as its parts.
 * </ul>
 */
public final class Term {
  final byte[] bytes;

  private Term(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Makes a term.
   *
   * @param parts at least one text, number or instant
   * @return the term
   * @throws IllegalArgumentException if there is no part, or if a part is null, is of another
   *     class, or is not a finite number
   */
  public static Term of(Object... parts) {
    if (parts.length == 0) {
      throw new IllegalArgumentException("a term has no parts, but needs at least one");
    }
    return new Term(Entries.join(Arrays.stream(parts).map(Term::encode).toArray(byte[][]::new)));
  }

  /**
   * Makes a term from the SHA-256 of a text. Use it for personal data, because page tokens contain
   * terms, and the database's own files can keep a term after a purge.
   *
   * @param text any text, such as an e-mail address
   * @return a term that suits only searches for equality
   */
  public static Term hashOf(String text) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(RowRange.bytesOf(text));
      return of(HexFormat.of().formatHex(hash, 0, 16));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  private static byte[] encode(@Nullable Object part) {
    return switch (part) {
      case Term term -> term.bytes;
      case String text -> Entries.text(text);
      case Enum<?> constant -> Entries.text(constant.name());
      case UUID id -> Entries.text(id.toString());
      case Boolean flag -> Entries.text(flag.toString());
      case Number number
          when !(number instanceof BigDecimal) && !Double.isFinite(number.doubleValue()) ->
          throw new IllegalArgumentException(
              "a part of a term is " + number + ", but must be finite");
      case Number number -> Entries.number(new BigDecimal(number.toString()));
      case Instant time -> Entries.instant(time);
      case LocalDate day -> Entries.instant(day.atStartOfDay(ZoneOffset.UTC).toInstant());
      case null, default ->
          throw new IllegalArgumentException(
              ("a part of a term is %s, but must be a String, an enum, a UUID, a Boolean, a number,"
                      + " an Instant or a LocalDate")
                  .formatted(part == null ? "null" : "a " + part.getClass().getName()));
    };
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Term term && Arrays.equals(bytes, term.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }
}
