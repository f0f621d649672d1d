package org.raftactors.state.internal.views;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.internal.rows.Text;

/**
 * The stored forms of a view, whose unsigned bytes sort as their values do. They never change.
 *
 * <p>A <i>term</i> is a sequence of parts. Each part begins with a tag of at least 0x10, is no
 * prefix of another part, and has no byte 0. The <i>terms</i> of a row are sorted and distinct, and
 * each ends with a 0. An <i>entry</i> is named by a term, a 0, the key as a text, and the row's
 * name. A <i>place</i> names a row as in {@link RowPage}.
 */
public final class Entries {
  /** The greatest {@link #weight} of one row, with which a command stays within its bounds. */
  private static final int HEAVIEST_ROW = 512 << 10;

  private static final int OVERHEAD = 32;
  private static final int NUMBER = 0x12;
  private static final int INSTANT = 0x15;
  private static final int TEXT = 0x20;
  private static final int END = 1;

  private Entries() {}

  /** Encodes a text in the order of its code points. No byte of UTF-8 exceeds 0xf4. */
  public static byte[] text(String text) {
    byte[] plain = Text.encode(text);
    byte[] part = new byte[plain.length + 2];
    part[0] = TEXT;
    for (int i = 0; i < plain.length; i++) {
      part[i + 1] = (byte) (plain[i] + 2);
    }
    part[part.length - 1] = END;
    return part;
  }

  public static byte[] number(BigDecimal value) {
    return decimal(NUMBER, value);
  }

  public static byte[] instant(Instant time) {
    BigDecimal nanos = BigDecimal.valueOf(time.getNano(), 9);
    return decimal(INSTANT, nanos.add(BigDecimal.valueOf(time.getEpochSecond())));
  }

  /** The sign moves the tag. The exponent and the digits follow, inverted if it is negative. */
  private static byte[] decimal(int tag, BigDecimal value) {
    BigDecimal plain = value.abs().stripTrailingZeros();
    int exponent = Math.subtractExact(plain.precision(), plain.scale());
    String digits =
        HexFormat.of().toHexDigits(exponent ^ Integer.MIN_VALUE) + plain.unscaledValue();
    byte[] part = (" " + digits + (char) END).getBytes(US_ASCII);
    for (int i = 0; i < part.length && value.signum() < 0; i++) {
      part[i] = (byte) ~part[i];
    }
    part[0] = (byte) (tag + value.signum());
    return part;
  }

  /** Returns the lowest tag of the parts of the same kind as a tag's, and a tag above them. */
  public static byte[][] tagsAround(byte tag) {
    int middle = tag == TEXT ? TEXT : tag <= NUMBER + 1 ? NUMBER : INSTANT;
    return new byte[][] {{(byte) (middle - 1)}, {(byte) (middle + 2)}};
  }

  public static byte[] join(byte[]... pieces) {
    var all = new ByteArrayOutputStream();
    Arrays.stream(pieces).forEach(all::writeBytes);
    return all.toByteArray();
  }

  public static byte[] placeOf(KeySpace keys, String key, byte[] name) {
    return RowPage.placeOf(keys, Text.encode(key), name);
  }

  /** Returns the names of a row's entries. */
  public static List<byte[]> namesOf(byte[] place, byte[] terms) {
    var row = new RowPage.Row(place, terms);
    byte[] suffix = join(text(row.key()), row.name());
    List<byte[]> names = new ArrayList<>();
    for (int from = 0, to; from < terms.length; from = to) {
      to = after(0, terms, from);
      names.add(
          ByteBuffer.allocate(to - from + suffix.length)
              .put(terms, from, to - from)
              .put(suffix)
              .array());
    }
    return names;
  }

  private static int after(int mark, byte[] bytes, int from) {
    int at = from;
    while (bytes[at] != mark) {
      at++;
    }
    return at + 1;
  }

  /** Tells whether an entry stands under one of some terms. */
  public static boolean isUnder(byte[] entry, byte[] terms) {
    int length = after(0, entry, 0);
    for (int from = 0; from < terms.length; from = after(0, terms, from)) {
      if (Arrays.equals(entry, 0, length, terms, from, after(0, terms, from))) {
        return true;
      }
    }
    return false;
  }

  public static String keyOf(byte[] entry) {
    int from = after(0, entry, 0) + 1;
    byte[] key = Arrays.copyOfRange(entry, from, after(END, entry, from) - 1);
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (key[i] - 2);
    }
    return Text.decode(key, 0, key.length);
  }

  public static String rowNameOf(byte[] entry) {
    return Text.decode(entry, after(END, entry, after(0, entry, 0)), entry.length);
  }

  /** Returns the token of the page that follows an entry. */
  public static String tokenOf(byte[] entry) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(entry);
  }

  /** Returns the entry of a page's token, or throws if no entry has that token. */
  public static byte[] ofToken(String token) {
    String rule = "the page token must be the 'next' of an earlier page";
    try {
      byte[] entry = Base64.getUrlDecoder().decode(token);
      var unused = after(END, entry, after(0, entry, 0));
      return entry;
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException(rule, e);
    }
  }

  /** Returns what a row adds to the size of its view, which is nothing without terms. */
  public static long weight(byte[] place, byte[] terms, int valueSize) {
    long weight = terms.length == 0 ? 0 : place.length + 2L * terms.length;
    for (int from = 0; from < terms.length; from = after(0, terms, from)) {
      weight += place.length + valueSize + OVERHEAD;
    }
    return weight;
  }

  /** Returns the weight of a row, or throws if no view can hold the row. */
  public static long checkedWeight(byte[] place, byte[] terms, int valueSize) {
    long weight = weight(place, terms, valueSize);
    if (weight > HEAVIEST_ROW) {
      throw new TooHeavyException(weight);
    }
    return weight;
  }

  /** A row is too large for a view. The message has no data of the application. */
  public static final class TooHeavyException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    TooHeavyException(long weight) {
      super(
          "a row takes %s bytes in its view, with one copy for each term, but may take at most %s"
              .formatted(weight, HEAVIEST_ROW));
    }
  }
}
