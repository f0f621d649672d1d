package org.raftactors.internal.core.once;

import java.nio.ByteBuffer;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceEntry.CancelTimer;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Plain;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.post.Packet;

/**
 * Version 2 of an exactly-once entry. It begins with the version and a kind (bytes), and has one of
 * two forms.
 *
 * <p>An <b>owned</b> entry continues with the digest of the request's key (two longs), called its
 * owner, and an entry of version 1. Two keys can have the same position, and the owner tells their
 * request ids and timers apart.
 *
 * <p>A <b>quiet</b> entry continues with a duration (long). Its leader has measured that much time
 * without any entry, so the gap before it counts in full up to that duration.
 *
 * <p>Version 3 has two more forms. Its <b>renewing</b> entry is laid out like an owned entry, and
 * holds a request with an id whose time to live begins anew if the id is known. Its <b>relayed</b>
 * entry continues with a {@link Packet} of messages between keys, and an entry of version 1 with
 * their commands. Version 4 puts a {@linkplain Recorded record} before an entry of any earlier
 * version.
 *
 * @param entry the request; for a quiet entry, a request that does nothing
 * @param owner {@link #NO_OWNER} unless the entry is owned
 * @param quietMillis 0 unless the entry is quiet, or its record has such a time
 * @param renews true if the entry is renewing
 */
public record Envelope(ExactlyOnceEntry entry, Id owner, long quietMillis, boolean renews) {
  /** The owner of entries of version 1, and of what they store. It matches every owner. */
  public static final Id NO_OWNER = new Id(0, 0);

  /** Number of bytes that an owner adds to an entry. */
  public static final int OWNER_BYTES = 2 + 2 * Long.BYTES;

  static final byte VERSION = 2;
  static final byte NEWEST_VERSION = 3;

  static final byte RELAYED = 3;

  private static final byte OWNED = 0;
  private static final byte QUIET = 1;
  private static final byte RENEWING = 2;
  private static final ExactlyOnceEntry NOTHING = new Plain(0, Body.NONE);

  /** Makes the content of an entry that renews nothing. */
  public Envelope(ExactlyOnceEntry entry, Id owner, long quietMillis) {
    this(entry, owner, quietMillis, false);
  }

  /**
   * Encodes a request, in version 1 if it has no owner.
   *
   * @param entry a request; if it has an owner, a request with an id or for a timer
   * @param owner the digest of its key, or {@link #NO_OWNER}
   * @param renews true for a request with an id that may renew that id, which needs an owner
   * @return the bytes for the log
   */
  public static byte[] encode(ExactlyOnceEntry entry, Id owner, boolean renews) {
    if (owner.equals(NO_OWNER)) {
      return entry.encode();
    }
    byte[] bytes = EntryFormat.write(entry, OWNER_BYTES);
    ByteBuffer.wrap(bytes)
        .put(renews ? NEWEST_VERSION : VERSION)
        .put(renews ? RENEWING : OWNED)
        .putLong(owner.high())
        .putLong(owner.low());
    return bytes;
  }

  /**
   * {@return true if a request is sure to stay within a size when it names its owner}
   *
   * @param entry any request
   * @param maxEntryBytes the largest entry that a partition accepts
   */
  public static boolean hasRoomForOwner(ExactlyOnceEntry entry, int maxEntryBytes) {
    Body body = entry.body();
    int header = ExactlyOnceEntry.MAX_HEADER_BYTES + OWNER_BYTES;
    return header + BodyFormat.size(body, BodyFormat.flags(body)) <= maxEntryBytes;
  }

  /**
   * Encodes an entry that only lets time pass.
   *
   * @param millis the time since the last entry; 0 gives an entry of version 1, whose gap counts
   *     for {@link ExactlyOnceTable#MAX_STEP_MILLIS} at most
   * @return the bytes for the log
   */
  public static byte[] quiet(long millis) {
    return millis == 0
        ? NOTHING.encode()
        : ByteBuffer.allocate(2 + Long.BYTES).put(VERSION).put(QUIET).putLong(millis).array();
  }

  /**
   * Reads an entry of any version. Its commands share the payload's array.
   *
   * @param payload the encoded entry
   * @return its content
   * @throws IllegalArgumentException if it is malformed, or of a later version
   */
  public static Envelope decode(Payload payload) {
    return read(ByteBuffer.wrap(payload.bytes(), payload.offset(), payload.length()));
  }

  /**
   * {@return true if the entry has version 2}
   *
   * @param payload the encoded entry
   */
  public static boolean isVersion2(Payload payload) {
    return payload.length() > 0 && payload.bytes()[payload.offset()] == VERSION;
  }

  /** Tells whether a request has a packet, without reading it. */
  public static boolean isRelayed(Payload request) {
    return request.length() > 1
        && request.bytes()[request.offset()] == NEWEST_VERSION
        && request.bytes()[request.offset() + 1] == RELAYED;
  }

  static Envelope read(ByteBuffer in) {
    boolean hasRecord = in.hasRemaining() && in.get(in.position()) == Recorded.VERSION;
    long quietMillis = hasRecord ? Recorded.skip(in) : 0;
    Envelope request = readRequest(in);
    return quietMillis > request.quietMillis
        ? new Envelope(request.entry, request.owner, quietMillis, request.renews)
        : request;
  }

  private static Envelope readRequest(ByteBuffer in) {
    byte version = in.hasRemaining() ? in.get(in.position()) : EntryFormat.VERSION;
    if (version < VERSION || version > NEWEST_VERSION) {
      return new Envelope(EntryFormat.read(in), NO_OWNER, 0);
    }
    Buffers.available(in, 2 + Long.BYTES);
    in.get();
    byte kind = in.get();
    if (version == NEWEST_VERSION && kind == RELAYED) {
      return new Envelope(EntryFormat.with(Packet.read(in), EntryFormat.read(in)), NO_OWNER, 0);
    }
    long first = in.getLong();
    if (version == VERSION && kind == QUIET && first > 0 && !in.hasRemaining()) {
      return new Envelope(NOTHING, NO_OWNER, first);
    } else if (kind == (version == VERSION ? OWNED : RENEWING) && in.remaining() > Long.BYTES) {
      Id owner = new Id(first, in.getLong());
      ExactlyOnceEntry entry = EntryFormat.read(in);
      boolean renews = kind == RENEWING;
      if (!owner.equals(NO_OWNER) && (renews ? entry instanceof Once : canBeOwned(entry))) {
        return new Envelope(entry, owner, 0, renews);
      }
    }
    throw new IllegalArgumentException(
        "an exactly-once entry of version " + version + " and kind " + kind + " is malformed");
  }

  /**
   * {@return true if the request names something that belongs to a key: a request id or a timer}
   *
   * @param entry any request
   */
  public static boolean canBeOwned(ExactlyOnceEntry entry) {
    return entry instanceof Once || entry instanceof SetTimer || entry instanceof CancelTimer;
  }
}
