package org.raftactors.internal.core.once;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceEntry.CancelTimer;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Close;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Fire;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Open;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Plain;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.post.Packet;

/**
 * The bytes of an exactly-once entry of version 1, which an {@link Envelope} may hold: version,
 * operation and flags (bytes), position and the operation's fields (longs), body. Anything new
 * needs a new version, since a malformed entry is passed over.
 */
final class EntryFormat {
  static final byte VERSION = 1;

  private static final byte PLAIN = 0;
  private static final byte OPEN = 1;
  private static final byte NUMBERED = 2;
  private static final byte CLOSE = 3;
  private static final byte ONCE = 4;
  private static final byte PREPARE = 5;
  private static final byte DECIDE = 6;
  private static final byte SET = 7;
  private static final byte FIRE = 8;
  private static final byte CANCEL = 9;

  private EntryFormat() {}

  /** Encodes an entry after some bytes that the caller fills. */
  static byte[] write(ExactlyOnceEntry entry, int room) {
    if (entry instanceof Numbered e) {
      return bytes(
          room,
          e,
          NUMBERED,
          e.lane().partition(),
          e.lane().index(),
          e.number(),
          e.after(),
          e.floor());
    } else if (entry instanceof Once e) {
      return bytes(room, e, ONCE, e.id().high(), e.id().low(), e.fingerprint(), e.ttlMillis());
    } else if (entry instanceof Open e) {
      return bytes(room, e, OPEN, e.ttlMillis());
    } else if (entry instanceof Close e) {
      return bytes(room, e, CLOSE, e.lane().partition(), e.lane().index());
    } else if (entry instanceof Prepare e) {
      return bytes(
          room, e, PREPARE, e.ticket().high(), e.ticket().low(), e.ttlMillis(), e.keepMillis());
    } else if (entry instanceof Decide e) {
      return bytes(room, e, DECIDE, e.ticket().high(), e.ticket().low(), e.commit() ? 1 : 0);
    } else if (entry instanceof SetTimer e) {
      return bytes(
          room,
          e,
          SET,
          e.timer().high(),
          e.timer().low(),
          e.request().high(),
          e.request().low(),
          e.keepMillis(),
          e.atMillis(),
          e.delayMillis());
    } else if (entry instanceof CancelTimer e) {
      return bytes(
          room,
          e,
          CANCEL,
          e.timer().high(),
          e.timer().low(),
          e.request().high(),
          e.request().low(),
          e.keepMillis());
    } else if (entry instanceof Fire e) {
      return bytes(room, e, FIRE, e.timer().high(), e.timer().low(), e.setIndex());
    }
    return bytes(room, entry, PLAIN);
  }

  private static byte[] bytes(int room, ExactlyOnceEntry entry, byte operation, long... fields) {
    Body body = entry.body();
    int flags = BodyFormat.flags(body);
    Packet packet = body.packet();
    int header = 3 + Long.BYTES * (1 + fields.length) + (packet == null ? 0 : 2 + packet.size());
    ByteBuffer out =
        ByteBuffer.allocate(room + header + BodyFormat.size(body, flags)).position(room);
    if (packet != null) {
      packet.writeTo(out.put(Envelope.NEWEST_VERSION).put(Envelope.RELAYED));
    }
    out.put(VERSION).put(operation).put((byte) flags).putLong(entry.position());
    for (long field : fields) {
      out.putLong(field);
    }
    BodyFormat.write(out, body, flags);
    return out.array();
  }

  static ExactlyOnceEntry read(ByteBuffer in) {
    try {
      byte version = in.get();
      if (version != VERSION) {
        throw new IllegalArgumentException(
            "an exactly-once entry has version "
                + version
                + ", but this release reads up to version "
                + Recorded.VERSION);
      }
      byte operation = in.get();
      byte flags = in.get();
      long position = in.getLong();
      ExactlyOnceEntry entry = readFields(in, operation, flags, position);
      Buffers.requireEnd(in);
      if (flags != BodyFormat.flags(entry.body()) || position != entry.position()) {
        throw new IllegalArgumentException(
            "flags " + flags + " or position " + position + " do not fit operation " + operation);
      }
      return entry;
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("an exactly-once entry is cut off", e);
    }
  }

  /** Only an operator's reset needs an id, because its verdict must survive a retry. */
  static ExactlyOnceEntry with(Packet packet, ExactlyOnceEntry entry) {
    Body body = new Body(entry.body().commands(), entry.body().list(), packet);
    if (entry instanceof Once e && packet.kind() == Packet.Kind.RESET) {
      return new Once(e.position(), e.id(), e.fingerprint(), e.ttlMillis(), body);
    } else if (entry instanceof Plain) {
      return new Plain(entry.position(), body);
    }
    throw new IllegalArgumentException("the packet " + packet.kind() + " is in a wrong entry");
  }

  /** Reads a payload, and returns null if it is malformed. */
  static @Nullable Envelope readOrNull(Payload payload) {
    try {
      return Envelope.decode(payload);
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }

  private static ExactlyOnceEntry readFields(ByteBuffer in, byte operation, int flags, long at) {
    return switch (operation) {
      case PLAIN -> new Plain(at, BodyFormat.read(in, flags));
      case OPEN -> new Open(in.getLong());
      case NUMBERED ->
          new Numbered(
              at, lane(in), in.getLong(), in.getLong(), in.getLong(), BodyFormat.read(in, flags));
      case CLOSE -> new Close(lane(in));
      case ONCE -> new Once(at, id(in), in.getLong(), in.getLong(), BodyFormat.read(in, flags));
      case PREPARE ->
          new Prepare(at, id(in), in.getLong(), in.getLong(), BodyFormat.read(in, flags));
      case DECIDE -> new Decide(at, id(in), isCommit(in.getLong()), BodyFormat.read(in, flags));
      case SET ->
          new SetTimer(
              at,
              id(in),
              id(in),
              in.getLong(),
              in.getLong(),
              in.getLong(),
              BodyFormat.read(in, flags));
      case FIRE -> new Fire(at, id(in), in.getLong(), BodyFormat.read(in, flags));
      case CANCEL -> new CancelTimer(at, id(in), id(in), in.getLong());
      default -> throw new IllegalArgumentException("the operation " + operation + " is unknown");
    };
  }

  private static LaneId lane(ByteBuffer in) {
    return new LaneId(in.getLong(), in.getLong());
  }

  private static Id id(ByteBuffer in) {
    return new Id(in.getLong(), in.getLong());
  }

  private static boolean isCommit(long decision) {
    if (decision != 0 && decision != 1) {
      throw new IllegalArgumentException("a decision is " + decision + ", but must be 0 or 1");
    }
    return decision == 1;
  }
}
