package org.raftactors.state.internal.rows;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Hashes single changes. Replicas of different releases compare the sums of these hashes, so they
 * must never change. They leave out the space and the position, which depend on the node.
 */
final class WriteHash {

  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private WriteHash() {}

  static long ofPut(byte[] address, byte[] value) {
    return add(add(1, address, Layout.PORTABLE), value, 0);
  }

  static long ofDeletion(byte[] address) {
    return add(2, address, Layout.PORTABLE);
  }

  static long ofRange(byte[] start, byte[] end) {
    return add(add(3, start, Layout.PORTABLE), end, Layout.PORTABLE);
  }

  static long ofClock(long clock) {
    return mix(mix(4, clock), 0);
  }

  static long ofFloor(Floor floor) {
    long hash = mix(mix(6, floor.millis()), 0);
    return floor.namesCluster() ? mix(mix(hash, floor.cluster()), floor.inherited()) : hash;
  }

  static long ofSection(Section dropped) {
    return mix(mix(5, Section.numberOf(dropped.of(0))), 0);
  }

  private static long add(long before, byte[] bytes, int from) {
    long hash = mix(before, bytes.length - from);
    int i = from;
    for (; i + Long.BYTES <= bytes.length; i += Long.BYTES) {
      hash = mix(hash, (long) WORD.get(bytes, i));
    }
    long rest = 0;
    for (; i < bytes.length; i++) {
      rest = (rest << 8) | (bytes[i] & 0xff);
    }
    return mix(mix(hash, rest), 0);
  }

  private static long mix(long hash, long word) {
    long product = (hash * 0x9e3779b97f4a7c15L + word) * 0xff51afd7ed558ccdL;
    return product ^ (product >>> 32);
  }
}
