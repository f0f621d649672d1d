package org.raftactors.internal.support.util;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Hash functions. Their results are stored and compared between nodes, so they must not change. */
public final class Hashes {

  /** Is added before a finalizer where zero must not stay zero. */
  public static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

  private Hashes() {}

  /** Returns a new SHA-256 digest. */
  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** Adds {@link #GOLDEN_GAMMA} and applies the finalizer of MurmurHash3. */
  public static long murmur(long value) {
    long h = value + GOLDEN_GAMMA;
    h = (h ^ (h >>> 33)) * 0xff51afd7ed558ccdL;
    h = (h ^ (h >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return h ^ (h >>> 33);
  }

  /** Applies the finalizer of SplitMix64. */
  public static long splitMix(long value) {
    long h = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    h = (h ^ (h >>> 27)) * 0x94d049bb133111ebL;
    return h ^ (h >>> 31);
  }
}
