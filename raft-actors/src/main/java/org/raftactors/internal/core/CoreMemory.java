package org.raftactors.internal.core;

/**
 * The memory that the entries of a {@link RaftCore} take, and its limits. No method is a step, and
 * no limit is durable.
 */
public final class CoreMemory {

  private final ReplicaState state;
  private final Replica replica;

  CoreMemory(ReplicaState state, Replica replica) {
    this.state = state;
    this.replica = replica;
  }

  /**
   * Limits what the tail of the log takes in memory from now on, as many replicas share a process.
   * The excess leaves at once: a replica that waits for its state machine may write nothing.
   *
   * @param bytes counts if it is less than the settings allow
   */
  public void limitTail(long bytes) {
    if (state.limitTail(bytes)) {
      replica.evict();
    }
  }

  /**
   * Lowers the bounds for uncommitted and for unapplied entries, as many replicas share a process.
   *
   * @param bytes at least 1; counts if it is less than the settings allow
   */
  public void limitBacklog(long bytes) {
    state.limitBacklog(bytes);
  }

  /**
   * Keeps the last applied entries in memory, however small the tail is.
   *
   * @param expected true while streams or other readers follow the log
   */
  public void expectReaders(boolean expected) {
    state.expectReaders(expected);
  }

  /** {@return the memory of proposals and unapplied entries, apart from a follower's tail} */
  public long backlogBytes() {
    long waiting = state.log.bytesBetween(replica.applying.handedIndex(), state.commitIndex());
    return replica.proposals.uncommittedBytes()
        + replica.applying.handedBytes()
        + Math.max(0, state.isLeader() ? waiting : waiting - state.tailBytes());
  }

  /** {@return the size of the entries that the log has in memory} */
  public long bytesInMemory() {
    return state.log.bytesInMemory();
  }
}
