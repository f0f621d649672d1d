package org.raftactors.internal.support.codec.bounded;

/** The limit that settings, records and messages share. */
public final class PayloadLimit {

  /** The largest command, query or result that travels in parts. */
  public static final int MAX_BYTES = 16 << 20;

  private PayloadLimit() {}
}
