package org.raftactors.internal.support.codec;

import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.internal.support.codec.bounded.PayloadLimit;

/**
 * A part of a serialized message that is larger than a frame of remoting. As bytes: version, the
 * components in their order, and CRC32C of all that.
 *
 * @param id of the whole message, drawn at random
 * @param serializer identifier of the serializer of the whole message
 * @param manifest of the whole message
 * @param recipient of the whole message; null if that is the receiver of the parts
 * @param total length of the whole message
 * @param offset of this part in it
 * @param bytes of this part
 * @param isWanted is not sent. If it is false when the first part leaves the queue of remoting,
 *     that part becomes a last part, so that the receiver drops the whole message
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record MessagePart(
    long id,
    int serializer,
    String manifest,
    @Nullable ActorRef<Object> recipient,
    int total,
    int offset,
    byte[] bytes,
    BooleanSupplier isWanted)
    implements RaftPartition.Command {

  /** Bytes of a message besides its payload, generously. */
  public static final int ENVELOPE_BYTES = 4096;

  /** For a message that its sender never takes back. */
  public static final BooleanSupplier ALWAYS = () -> true;

  private static final int VERSION = 1;

  /** Checks that the part lies within a message of a possible size. */
  public MessagePart {
    if (total > PayloadLimit.MAX_BYTES + ENVELOPE_BYTES
        || offset < 0
        || bytes.length == 0
        || (long) offset + bytes.length > total) {
      throw new IllegalArgumentException(
          "no message of %d bytes has a part of %d at %d".formatted(total, bytes.length, offset));
    }
  }

  int sizeHint() {
    return bytes.length + ENVELOPE_BYTES;
  }

  void write(ByteWriter out, Refs refs) {
    out.putByte(VERSION);
    out.putLong(id);
    out.putInt(serializer);
    out.putText(manifest);
    out.putText(recipient == null ? "" : refs.toText(recipient));
    out.putInt(total);
    boolean isGivenUp = offset == 0 && !isWanted.getAsBoolean();
    out.putInt(isGivenUp ? total - 1 : offset);
    out.putBytes(isGivenUp ? new byte[1] : bytes);
    out.putHeaderChecksum();
  }

  static MessagePart read(byte[] encoded, Refs refs) {
    ByteReader in = new ByteReader("part of a message", encoded, VERSION, VERSION);
    long id = in.getLong();
    int serializer = in.getInt();
    String manifest = in.getText("manifest");
    String reference = in.getText("recipient");
    int total = in.getInt();
    int offset = in.getInt();
    byte[] bytes = in.getBytes("part");
    in.checkHeader();
    ActorRef<Object> recipient = reference.isEmpty() ? null : refs.resolve(reference);
    return new MessagePart(id, serializer, manifest, recipient, total, offset, bytes, ALWAYS);
  }
}
