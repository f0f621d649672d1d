package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.BooleanSupplier;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.core.once.ResultMemory;
import org.raftactors.snapshot.SnapshotStore;

/**
 * A snapshot whose bytes are somewhere else than in the store of a replica, such as in a backup.
 * Read once, from its first byte to its last, which are read in this order; nothing is handed out
 * that was not checked. Belongs to one thread, which may block.
 */
public final class ForeignSnapshot {

  private final FrameReader frames;
  private final SnapshotInput input;

  private ForeignSnapshot(FrameReader frames) {
    this.frames = frames;
    this.input = new SnapshotInput(frames, bytes -> {}, () -> false);
  }

  /**
   * Reads the header.
   *
   * @param name for errors
   * @param content the snapshot, exactly; the caller's to close
   * @return to go on with
   * @throws UnusableSnapshotException if that is not what was written
   * @throws IOException if it cannot be read
   */
  public static ForeignSnapshot open(String name, SnapshotStore.Content content)
      throws IOException {
    return new ForeignSnapshot(new FrameReader(name, content));
  }

  /** {@return header of the snapshot} */
  public SnapshotHeader header() {
    return frames.header();
  }

  /** {@return number of bytes that were read and found good} */
  public long checkedBytes() {
    return frames.position();
  }

  /** {@return the state; its end is only reported if all of the snapshot is good} */
  public InputStream state() {
    return input;
  }

  /**
   * Reads what is left, and so checks all of it.
   *
   * @throws UnusableSnapshotException if it is not what was written
   * @throws IOException if it cannot be read
   */
  public void verify() throws IOException {
    input.drain();
  }

  /**
   * Gives it to {@link Snapshots#write}, for a recovered replica that goes on with the same log.
   * Only the records of sessions from before a split or merge are left out.
   *
   * @return the view; nothing else must have been read before
   * @throws IOException if the exactly-once state is damaged or cannot be read
   */
  public SnapshotView copy() throws IOException {
    return ExactlyOnceSections.read(frames, Long.MAX_VALUE, ResultMemory.UNSHARED)
        .addForRecoveryTo(input::transferTo);
  }

  /**
   * The same for a new cluster: request ids, tickets and timers stay, sessions do not.
   *
   * @return the view; nothing else must have been read before
   * @throws IOException if the exactly-once state is damaged or cannot be read
   */
  public SnapshotView copyWithoutSessions() throws IOException {
    return ExactlyOnceSections.read(frames, Long.MAX_VALUE, ResultMemory.UNSHARED)
        .addWithoutSessionsTo(input::transferTo, header().base().position().index());
  }

  /**
   * Reads the exactly-once state, which includes the key range.
   *
   * @param keptResultsBytes bound on the results that it keeps
   * @return the state; nothing else must have been read before
   * @throws IOException if it is damaged or cannot be read
   */
  public ExactlyOnceState exactlyOnceState(long keptResultsBytes) throws IOException {
    return exactlyOnceState(keptResultsBytes, ResultMemory.UNSHARED);
  }

  /** Reads the exactly-once state, and keeps only the results that also fit into a memory. */
  public ExactlyOnceState exactlyOnceState(long keptResultsBytes, ResultMemory memory)
      throws IOException {
    return ExactlyOnceSections.read(frames, keptResultsBytes, memory);
  }

  /**
   * Has a state machine restore the state, and checks all of it.
   *
   * @param machine a fresh one
   * @param abandoned asked for each part; once true, reading fails
   * @throws IOException if the snapshot is damaged or cannot be read
   * @throws RestoreFailedException if the state machine fails with a good snapshot
   */
  public void restore(StateMachine<?, ?, ?> machine, BooleanSupplier abandoned) throws IOException {
    Restoring.feed(
        "of " + header().partition(), new SnapshotInput(frames, bytes -> {}, abandoned), machine);
  }
}
