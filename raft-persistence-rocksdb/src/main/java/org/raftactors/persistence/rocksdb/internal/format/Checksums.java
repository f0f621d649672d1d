package org.raftactors.persistence.rocksdb.internal.format;

import java.util.zip.CRC32C;

/** Computes the CRC32C checksums of the store's entries. */
public final class Checksums {

  private Checksums() {}

  public static int of(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  /** Covers a key and a part of its value, so that a value under the wrong key is noticed. */
  public static int of(byte[] key, byte[] value, int from, int to) {
    CRC32C crc = new CRC32C();
    crc.update(key, 0, key.length);
    crc.update(value, from, to - from);
    return (int) crc.getValue();
  }
}
