package org.raftactors.internal.core.reshape;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.ConfigurationFormat;

/**
 * The bytes of an attachment, little-endian: kind (byte), plan and other partition (longs), then
 * the remaining components in their order. A range is an int and two longs, a list of replicas an
 * int count and longs. No bytes stand for no attachment. Another layout takes another kind.
 */
public final class AttachmentFormat {

  private static final byte SPLIT = 1;
  private static final byte SEAL = 2;
  private static final byte ABSORB = 3;
  private static final int SPAN_BYTES = Integer.BYTES + 2 * Long.BYTES;

  private AttachmentFormat() {}

  /**
   * Writes an attachment.
   *
   * @param attachment null for none
   * @return its bytes
   */
  @SuppressWarnings("ByteBufferBackingArray") // begin allocates it
  public static byte[] write(@Nullable Attachment attachment) {
    if (attachment instanceof Attachment.Split split) {
      int members = split.voters().size() + split.learners().size();
      int rest = 2 * (SPAN_BYTES + Integer.BYTES) + members * Long.BYTES;
      ByteBuffer out = begin(SPLIT, split.plan(), split.child(), rest);
      putSpan(out, split.kept());
      putSpan(out, split.moved());
      ConfigurationFormat.putReplicas(out, split.voters());
      ConfigurationFormat.putReplicas(out, split.learners());
      return out.array();
    } else if (attachment instanceof Attachment.Seal seal) {
      return begin(SEAL, seal.plan(), seal.survivor(), 0).array();
    } else if (attachment instanceof Attachment.Absorb absorb) {
      ByteBuffer out = begin(ABSORB, absorb.plan(), absorb.source(), SPAN_BYTES + 2 * Long.BYTES);
      out.putLong(absorb.sealGeneration());
      putSpan(out, absorb.absorbed());
      out.putLong(absorb.sealedMillis());
      return out.array();
    }
    return new byte[0];
  }

  /**
   * Reads an attachment.
   *
   * @param in its bytes and no others
   * @return null if there are none
   * @throws IllegalArgumentException if these are no such bytes, or those of a later release
   */
  public static @Nullable Attachment read(ByteBuffer in) {
    if (!in.hasRemaining()) {
      return null;
    }
    try {
      Attachment attachment = get(in.order(ByteOrder.LITTLE_ENDIAN));
      if (in.hasRemaining()) {
        throw new IllegalArgumentException("attachment with " + in.remaining() + " bytes too many");
      }
      return attachment;
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("attachment that is cut off", e);
    }
  }

  private static Attachment get(ByteBuffer in) {
    byte kind = in.get();
    return switch (kind) {
      case SPLIT ->
          new Attachment.Split(
              in.getLong(),
              in.getLong(),
              getSpan(in),
              getSpan(in),
              getReplicas(in),
              getReplicas(in));
      case SEAL -> new Attachment.Seal(in.getLong(), in.getLong());
      case ABSORB ->
          new Attachment.Absorb(
              in.getLong(), in.getLong(), in.getLong(), getSpan(in), in.getLong());
      default ->
          throw new IllegalArgumentException(
              "attachment of kind " + kind + ", this release reads kinds 1 to " + ABSORB);
    };
  }

  private static ByteBuffer begin(byte kind, long plan, long partition, int rest) {
    ByteBuffer out = ByteBuffer.allocate(1 + 2 * Long.BYTES + rest).order(ByteOrder.LITTLE_ENDIAN);
    return out.put(kind).putLong(plan).putLong(partition);
  }

  private static void putSpan(ByteBuffer out, Span span) {
    out.putInt(span.keySpace()).putLong(span.first()).putLong(span.last());
  }

  private static Span getSpan(ByteBuffer in) {
    return new Span(in.getInt(), in.getLong(), in.getLong());
  }

  private static List<ReplicaId> getReplicas(ByteBuffer in) {
    List<ReplicaId> replicas = new ArrayList<>();
    for (long left = Integer.toUnsignedLong(in.getInt()); left > 0; left--) {
      replicas.add(new ReplicaId(in.getLong()));
    }
    return replicas;
  }
}
