package org.raftactors.internal.commands.post;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.raftactors.Codec;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.internal.support.util.Wtf8;

/**
 * A page of a partition's rows across keys, in the order of their <i>places</i>. A place is the
 * position of the key (long), the length of the key (int), the key and the row's name. Places are
 * compared as unsigned bytes, and are the same on all replicas. A <i>cursor</i> is a lower bound of
 * the places that remain. It has at least the position, or is empty if nothing remains.
 *
 * <p>A query or a page travels as the fields of its record. Each field takes as many letters of a
 * {@link Packet} as it needs, and its last letter has the number 0.
 *
 * @param records true if the state machine that has answered records outcomes
 * @param next the cursor after this page. A page may be empty although rows remain.
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record RowPage(boolean records, byte[] next, List<Row> rows) {
  /**
   * The codec of the readers of pages. A replica in their actor system sends them the packet
   * itself, so a page must share no array with the state.
   */
  public static final Codec<Packet> PACKETS =
      new Codec<>() {
        @Override
        public byte[] encode(Packet packet) {
          return packet.encode();
        }

        @Override
        public Packet decode(byte[] bytes, int offset, int length) {
          return Packet.decode(bytes, offset, length);
        }
      };

  private static final int KEY = Long.BYTES + Integer.BYTES;

  /** A row with its encoded value. */
  public record Row(byte[] place, byte[] value) {
    public String key() {
      return Wtf8.decode(place, KEY, nameOffset());
    }

    public byte[] name() {
      return Arrays.copyOfRange(place, nameOffset(), place.length);
    }

    private int nameOffset() {
      return KEY + ByteBuffer.wrap(place).getInt(Long.BYTES);
    }
  }

  /** Asks for the rows with a prefix, from a cursor up to the partition's last position. */
  public record Query(byte[] prefix, byte[] cursor, long last) {
    public byte[] encode() {
      return new Packet(Packet.Kind.ROW_PAGE, pack(List.of(prefix, cursor, cursorAt(last))))
          .encode();
    }

    public static Query of(List<Letter> letters) {
      List<byte[]> fields = unpack(letters);
      return new Query(fields.get(0), fields.get(1), positionOf(fields.get(2)));
    }
  }

  public static byte[] cursorAt(long position) {
    return ByteBuffer.allocate(Long.BYTES).putLong(position).array();
  }

  public static long positionOf(byte[] cursor) {
    return ByteBuffer.wrap(cursor).getLong();
  }

  public static byte[] placeOf(KeySpace keys, byte[] key, byte[] name) {
    ByteBuffer place = ByteBuffer.allocate(KEY + key.length + name.length);
    place.putLong(keys.position(Wtf8.decode(key, 0, key.length)));
    return place.putInt(key.length).put(key).put(name).array();
  }

  public List<Letter> asLetters() {
    List<byte[]> fields = new ArrayList<>(List.of(new byte[records ? 1 : 0], next));
    for (Row row : rows) {
      fields.add(row.place);
      fields.add(row.value);
    }
    return pack(fields);
  }

  public static RowPage of(List<Letter> letters) {
    List<byte[]> fields = unpack(letters);
    List<Row> rows = new ArrayList<>();
    for (int i = 2; i < fields.size(); i += 2) {
      rows.add(new Row(fields.get(i), fields.get(i + 1)));
    }
    return new RowPage(fields.get(0).length > 0, fields.get(1), rows);
  }

  private static List<Letter> pack(List<byte[]> fields) {
    List<Letter> letters = new ArrayList<>(fields.size());
    for (byte[] field : fields) {
      for (int left = field.length / Letter.MAX_WEIGHT, from = 0; left >= 0; left--) {
        int to = Math.min(field.length, from + Letter.MAX_WEIGHT);
        byte[] body = to - from == field.length ? field : Arrays.copyOfRange(field, from, to);
        letters.add(new Letter("", "", left, 0, 0, 0, body));
        from = to;
      }
    }
    return letters;
  }

  private static List<byte[]> unpack(List<Letter> letters) {
    List<byte[]> fields = new ArrayList<>(letters.size());
    ByteArrayOutputStream field = new ByteArrayOutputStream();
    boolean isInParts = false;
    for (Letter letter : letters) {
      if (letter.number() > 0) {
        field.writeBytes(letter.body());
        isInParts = true;
      } else if (isInParts) {
        field.writeBytes(letter.body());
        fields.add(field.toByteArray());
        field.reset();
        isInParts = false;
      } else {
        fields.add(letter.body());
      }
    }
    return fields;
  }
}
