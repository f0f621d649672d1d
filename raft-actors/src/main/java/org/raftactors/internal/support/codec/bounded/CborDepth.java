package org.raftactors.internal.support.codec.bounded;

import java.util.Arrays;

/** Tells from the bytes of CBOR, without recursion, whether their value needs a large stack. */
public final class CborDepth {

  /** The most levels of nested maps and arrays that Jackson reads. */
  public static final int MOST = 1000;

  /** So many levels take less than a quarter of the usual stack of 1 MiB in a new JVM. */
  static final int SHALLOW = 100;

  private static final int BYTES = 2;
  private static final int TEXT = 3;
  private static final int ARRAY = 4;
  private static final int MAP = 5;
  private static final int TAG = 6;
  private static final int ONE_BYTE = 24;
  private static final int EIGHT_BYTES = 27;
  private static final int INDEFINITE = 31;
  private static final int BREAK = 0xff;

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
    for (int at = start; at < end; ) {
      int head = bytes[at++] & 0xff;
      int kind = head >>> 5;
      int argument = head & INDEFINITE;
      long number = argument;
      if (argument >= ONE_BYTE && argument <= EIGHT_BYTES) {
        number = 0;
        for (int size = 1 << (argument - ONE_BYTE); size > 0 && at < end; size--) {
          number = number << 8 | (bytes[at++] & 0xff);
        }
      }
      long count = number < 0 ? end - at : Math.min(number, end - at);
      if (head == BREAK) {
        lacking[depth] = 0;
      } else if (kind != TAG) {
        lacking[depth]--;
        if (argument == INDEFINITE || kind == ARRAY || kind == MAP) {
          if (++depth > SHALLOW) {
            return true;
          } else if (depth == lacking.length) {
            lacking = Arrays.copyOf(lacking, SHALLOW + 1);
          }
          lacking[depth] = argument == INDEFINITE ? UNTIL_BREAK : kind == MAP ? 2 * count : count;
        } else if (kind == BYTES || kind == TEXT) {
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
