package org.raftactors.internal.core.write;

/**
 * The digest of what the commands had written when this replica applied an index. It is stored in
 * the replica's own journal, so it outlives a state that a crash loses.
 *
 * @param index a committed entry, or 0 for no mark
 * @param origin identifies the entry at which the digest began
 * @param value the digest
 */
public record WriteMark(long index, long origin, long value) {

  public static final WriteMark NONE = new WriteMark(0, 0, 0);

  /** Tells whether both marks have the same digest, whatever their indexes are. */
  public boolean hasDigestOf(WriteMark other) {
    return origin == other.origin && value == other.value;
  }
}
