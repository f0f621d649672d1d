package org.raftactors.internal.commands.archive;

/** The origin and the value of a {@code WriteDigest} at the entry where a restore point ends. */
public record PointDigest(long origin, long value) {

  /** The digest of a state machine that has reported nothing. */
  public static final PointDigest NONE = new PointDigest(0, 0);
}
