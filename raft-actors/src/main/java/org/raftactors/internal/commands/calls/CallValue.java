package org.raftactors.internal.commands.calls;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.util.Wtf8;

/**
 * The value of a call's row, which the log records, too. The flag 1 means that the row has a trace,
 * which the log records beside the value. The other flags are 0.
 *
 * <pre>
 * flags (1), log time of its command (8), length of the kind (1), kind, [trace], request
 * </pre>
 */
public final class CallValue {

  private static final int KIND_LENGTH = 1 + Long.BYTES;

  private static final byte HAS_TRACE = 1;

  private CallValue() {}

  public static byte[] of(long madeAtMillis, byte[] kind, byte[] request) {
    return ByteBuffer.allocate(KIND_LENGTH + 1 + kind.length + request.length)
        .put((byte) 0)
        .putLong(madeAtMillis)
        .put((byte) kind.length)
        .put(kind)
        .put(request)
        .array();
  }

  public static long madeAtMillis(byte[] value) {
    return ByteBuffer.wrap(value).getLong(1);
  }

  public static String kindOf(byte[] value) {
    return Wtf8.decode(value, KIND_LENGTH + 1, endOfKind(value));
  }

  public static byte[] requestOf(byte[] value) {
    int start = endOfKind(value) + (value[0] == HAS_TRACE ? Trace.BYTES : 0);
    return Arrays.copyOfRange(value, start, value.length);
  }

  public static @Nullable Trace traceOf(byte[] value) {
    return value[0] == HAS_TRACE ? Trace.read(value, endOfKind(value)) : null;
  }

  /** Adds a trace to a recorded value. */
  public static byte[] traced(byte[] value, @Nullable Trace trace) {
    if (trace == null) {
      return value;
    }
    ByteBuffer out = ByteBuffer.allocate(value.length + Trace.BYTES);
    out.put(HAS_TRACE).put(value, 1, endOfKind(value) - 1);
    return out.put(trace.encode()).put(requestOf(value)).array();
  }

  private static int endOfKind(byte[] value) {
    if ((value[0] & ~HAS_TRACE) != 0) {
      throw new IllegalArgumentException("a call has flags that this release does not know");
    }
    return KIND_LENGTH + 1 + (value[KIND_LENGTH] & 0xff);
  }
}
