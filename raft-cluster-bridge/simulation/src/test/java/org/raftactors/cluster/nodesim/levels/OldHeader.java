package org.raftactors.cluster.nodesim.levels;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;

/**
 * Gives a backup the header of a lower format level, which this release no longer writes. The
 * comment of {@code BackupFormat} describes the bytes.
 */
public final class OldHeader {

  /** The lowest level that a header names. From it on, all backups have the same frames. */
  public static final int LOWEST_LEVEL = 5;

  private static final int VERSION_AT = 8;
  private static final int PREAMBLE_BYTES = 16;
  private static final int SECTION_BYTES = 17;
  private static final int COUNTS_BYTES = 17;
  private static final int HASH_BYTES = 32;
  private static final byte LAYOUT = 3;

  private final ByteBuffer bytes;
  private int headerCheck;
  private long sections;

  private OldHeader(byte[] backup) {
    this.bytes = ByteBuffer.wrap(backup.clone()).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns a copy of a complete backup with another level, and with checks that fit. */
  public static byte[] withLevel(byte[] backup, int level) {
    return new OldHeader(backup).rewrite(level);
  }

  private byte[] rewrite(int level) {
    bytes.putInt(VERSION_AT, level - 1);
    int at = PREAMBLE_BYTES + bytes.getInt(VERSION_AT + Integer.BYTES);
    CRC32C crc = new CRC32C();
    crc.update(bytes.array(), 0, at);
    headerCheck = (int) crc.getValue();
    bytes.putInt(at, headerCheck);
    at += Integer.BYTES;
    while (bytes.get(at) != LAYOUT) {
      at = bytes.get(at) == 0 ? at + 1 : afterSection(at);
    }
    int hashAt = bytes.limit() - Integer.BYTES - HASH_BYTES;
    int trailer = hashAt - COUNTS_BYTES;
    putCheck(at, trailer - 2 * Integer.BYTES);
    bytes.put(hashAt, hashUpTo(hashAt));
    putCheck(trailer, hashAt + HASH_BYTES);
    return bytes.array();
  }

  private int afterSection(int at) {
    putCheck(at, at + SECTION_BYTES);
    sections++;
    return at + SECTION_BYTES + Integer.BYTES + (int) bytes.getLong(at + 1 + Long.BYTES);
  }

  private void putCheck(int from, int to) {
    CRC32C crc = new CRC32C();
    var place = ByteBuffer.allocate(Integer.BYTES + Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    crc.update(place.putInt(headerCheck).putLong(sections).flip());
    crc.update(bytes.array(), from, to - from);
    bytes.putInt(to, (int) crc.getValue());
  }

  private byte[] hashUpTo(int end) {
    try {
      MessageDigest hash = MessageDigest.getInstance("SHA-256");
      hash.update(bytes.array(), 0, end);
      return hash.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
