package org.raftactors.internal.core.once;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Images of tables as one array: id (byte), length (int) and bytes of each section. */
public final class Images {
  public static final long PARTITION = 7;

  private Images() {}

  public static byte[] bytes(ExactlyOnceImage image) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    image.writeTo(
        (id, bytes) -> {
          out.writeBytes(ByteBuffer.allocate(5).put((byte) id).putInt(bytes.length).array());
          out.writeBytes(bytes);
        });
    return out.toByteArray();
  }

  public static ExactlyOnceTable restore(ExactlyOnceImage image, long keptResultBytes) {
    return restore(bytes(image), keptResultBytes);
  }

  static ExactlyOnceTable restore(byte[] bytes, long keptResultBytes) {
    return restore(PARTITION, bytes, keptResultBytes);
  }

  public static ExactlyOnceTable restore(long partition, byte[] bytes, long keptResultBytes) {
    ExactlyOnceRestore restore =
        new ExactlyOnceRestore(partition, keptResultBytes, ResultMemory.UNSHARED);
    ByteBuffer in = ByteBuffer.wrap(bytes);
    while (in.remaining() >= 5) {
      restore.section(in.get(), Buffers.take(in, in.getInt()));
    }
    Buffers.requireEnd(in);
    return restore.finish();
  }
}
