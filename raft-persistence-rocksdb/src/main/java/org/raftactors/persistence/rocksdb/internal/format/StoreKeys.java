package org.raftactors.persistence.rocksdb.internal.format;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The keys on disk. Journal and snapshots: the number of the persistence id, then the sequence
 * number, eight bytes each, big endian. Neither is negative, so RocksDB's unsigned byte order is
 * their numeric order, and everything of one persistence id lies together. Numbers start at 1.
 */
@SuppressWarnings("MutablePublicArray") // RocksDB takes arrays, and only the store sees these.
public final class StoreKeys {

  /** Length of a journal or snapshot key. */
  public static final int LENGTH = 16;

  public static final byte[] FORMAT_VERSION = {'F'};
  public static final byte[] STORE_ID = {'S'};
  public static final byte[] NEXT_ID = {'N'};
  public static final byte[] HISTORY = {'H'};
  public static final byte[] CHECKPOINT = {'C'};

  private static final byte PERSISTENCE_ID = 'P';

  private static final byte DAMAGE = 'D';

  private static final byte FORGOTTEN = 'G';
  private static final byte SEGMENT = 'T';

  private static final int HASH_LENGTH = 32;

  /** Smaller than the key of every note of damage. */
  public static final byte[] FIRST_DAMAGE = {DAMAGE};

  /** Larger than the key of every note of damage. */
  public static final byte[] AFTER_DAMAGES = {DAMAGE + 1};

  /** Smaller than the key of every persistence id. */
  public static final byte[] FIRST_PERSISTENCE_ID = {PERSISTENCE_ID};

  /** Larger than the key of every persistence id. */
  public static final byte[] AFTER_PERSISTENCE_IDS = {PERSISTENCE_ID + 1};

  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private StoreKeys() {}

  public static byte[] of(long id, long sequenceNr) {
    byte[] key = new byte[LENGTH];
    WORD.set(key, 0, id);
    WORD.set(key, Long.BYTES, sequenceNr);
    return key;
  }

  /** The smallest key after one; there is one after the last sequence number, too. */
  public static byte[] after(long id, long sequenceNr) {
    return sequenceNr == Long.MAX_VALUE ? of(id + 1, 0) : of(id, sequenceNr + 1);
  }

  public static long id(byte[] key) {
    return (long) WORD.get(key, 0);
  }

  public static long sequenceNr(byte[] key) {
    return (long) WORD.get(key, Long.BYTES);
  }

  public static byte[] persistenceId(String persistenceId) {
    return named(PERSISTENCE_ID, persistenceId);
  }

  public static byte[] segment(long generation) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(SEGMENT).putLong(generation).array();
  }

  public static byte[] damage(String persistenceId) {
    return named(DAMAGE, persistenceId);
  }

  /**
   * A hash, not the persistence id: it may be personal data, which the store must not keep once it
   * is told to forget it. With 256 bits, no other persistence id is taken for a forgotten one.
   */
  public static byte[] forgotten(String persistenceId) {
    byte[] key = new byte[1 + HASH_LENGTH];
    key[0] = FORGOTTEN;
    try {
      MessageDigest hash = MessageDigest.getInstance("SHA-256");
      hash.update(persistenceId.getBytes(StandardCharsets.UTF_8));
      hash.digest(key, 1, HASH_LENGTH);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
    return key;
  }

  private static byte[] named(byte kind, String persistenceId) {
    byte[] utf8 = persistenceId.getBytes(StandardCharsets.UTF_8);
    byte[] key = new byte[utf8.length + 1];
    key[0] = kind;
    System.arraycopy(utf8, 0, key, 1, utf8.length);
    return key;
  }

  public static String persistenceId(byte[] key) {
    return new String(key, 1, key.length - 1, StandardCharsets.UTF_8);
  }

  /** The smallest key after a given one. */
  public static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }
}
