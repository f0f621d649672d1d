package org.raftactors.internal.support.codec.bounded;

import java.util.Arrays;

/** Tells from the bytes of CBOR, without recursion, whether their value needs a large stack. */
public final class CborDepth {

  /** The most levels of nested maps and arrays that Jackson reads. */
  public static final int MOST = 1000;

  /** So many levels take less than a quarter of the usual stack of 1 MiB in a new JVM. */
  static final int SHALLOW = 100;

  private static final byte BREAK = (byte) 0xff;

  /** The number of items that an open container lacks if only a break ends it. */
  private static final long UNTIL_BREAK = Long.MAX_VALUE;

  private CborDepth() {}

  public static boolean isDeep(byte[] bytes) {
    return isDeep(bytes, 0, bytes.length);
  }

  /** Stops where the bytes are no CBOR, because Jackson stops there, too. */
  public static boolean isDeep(byte[] bytes, int offset, int length) {
    // Each level takes at least one byte.
    return length > SHALLOW && hasManyLevels(bytes, offset, offset + length);
  }

  private static boolean hasManyLevels(byte[] bytes, int start, int end) {
    long[] lacking = new long[8];
    lacking[0] = UNTIL_BREAK;
    int depth = 0;
    for (int at = start; at < end && CborHeads.sizeOf(bytes[at]) <= end - at; ) {
      byte head = bytes[at];
      long number = CborHeads.numberAt(bytes, at);
      at += CborHeads.sizeOf(head);
      int kind = CborHeads.kindOf(head);
      long count = number < 0 ? end - at : Math.min(number, end - at);
      if (head == BREAK) {
        lacking[depth] = 0;
      } else if (kind != CborHeads.TAG) {
        lacking[depth]--;
        if (!CborHeads.hasNumber(head) || kind == CborHeads.ARRAY || kind == CborHeads.MAP) {
          if (++depth > SHALLOW) {
            return true;
          } else if (depth == lacking.length) {
            lacking = Arrays.copyOf(lacking, SHALLOW + 1);
          }
          lacking[depth] =
              CborHeads.hasNumber(head) ? (kind == CborHeads.MAP ? 2 * count : count) : UNTIL_BREAK;
        } else if (kind == CborHeads.BYTES || kind == CborHeads.TEXT) {
          at += (int) count;
        }
      }
      while (depth > 0 && lacking[depth] == 0) {
        depth--;
      }
    }
    return false;
  }
}
