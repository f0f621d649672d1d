package org.raftactors.internal.core.once;

/**
 * The fingerprints that name the holder of a request id. They are part of the stored format, and
 * any release compares them like other fingerprints.
 *
 * <pre>
 * a constant (16 bits), a hash of the caller (24), a hash of the caller and the content (24)
 * </pre>
 */
public final class Fingerprints {

  private static final long TAG = 0x5743L << 48;
  private static final int CONTENT_BITS = 24;

  /**
   * Reserves an id, so that no request is applied under it. A leader that records stores an unknown
   * id if a request without commands has this fingerprint. Replicas take that for a renewal.
   */
  public static final long RESERVED = TAG;

  private Fingerprints() {}

  /** Joins the upper bits of two hashes. */
  public static long ofCaller(long caller, long content) {
    return TAG | (caller >>> 40) << CONTENT_BITS | content >>> 40;
  }

  /** Tells whether two fingerprints name callers, and not the same one. */
  public static boolean haveOtherCallers(long one, long other) {
    return namesHolder(one) && namesHolder(other) && (one ^ other) >>> CONTENT_BITS != 0;
  }

  /**
   * Answers a request whose id is stored with another fingerprint. The index of the outcome is that
   * fingerprint if it names a holder. Without a term, no release takes the index for an entry.
   */
  static Outcome mismatch(long stored) {
    return new Outcome(Outcome.Kind.MISMATCH, null, namesHolder(stored) ? stored : 0, 0);
  }

  private static boolean namesHolder(long fingerprint) {
    return (fingerprint ^ TAG) >>> 48 == 0;
  }
}
