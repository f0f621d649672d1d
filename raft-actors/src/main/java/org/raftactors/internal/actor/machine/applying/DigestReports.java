package org.raftactors.internal.actor.machine.applying;

import java.util.Arrays;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.RaftPartition;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.SnapshotSource;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.actor.machine.starting.ReplayCheck;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.core.log.LogEntry;

/**
 * Hands the digests of what is applied to the shell, which compares them, and to a state machine
 * with storage of its own, which keeps them. Belongs to the {@code StateMachineHost}.
 */
public final class DigestReports {

  private static final byte[] NOTHING = new byte[0];
  private static final long[] NO_VALUES = new long[0];
  private static final int FIRST_CAPACITY = 2;

  private final ActorRef<RaftPartition.Command> shell;
  private final long compareEvery;
  private final boolean ownStorage;

  /** The write digest before the present batch, and after each of its entries so far. */
  private long[] values = NO_VALUES;

  private int count;
  private long lastValue;
  private boolean due;

  /** As of the last applied entry. The source also counts an entry at which the host is blocked. */
  private OptionalLong entries = OptionalLong.empty();

  public DigestReports(
      RecoveredStateMachine<?, ?, ?> start, ActorRef<RaftPartition.Command> shell) {
    this.shell = shell;
    this.compareEvery = start.blueprint().settings().compareStateEvery();
    this.ownStorage = start.traits().ownStorage();
  }

  /** Begins with the state after a start, or with that of an installed snapshot. */
  public void startAt(long index, WriteDigest writes) {
    lastValue = writes.value();
    if (writes.hasBegun()) {
      shell.tell(new ShellMessage.Wrote(writes.origin(), index, new long[] {lastValue}, false));
    }
  }

  /** Notes the digests after an entry. */
  public void applied(long index, SnapshotSource source, WriteDigest writes) {
    if (ownStorage) {
      entries = source.digest();
    }
    boolean compares = index % compareEvery == 0;
    if (compares) {
      source.digest().ifPresent(value -> shell.tell(new ShellMessage.Digested(index, value)));
    }
    if (writes.hasBegun()) {
      if (count == 0) {
        add(lastValue);
      }
      lastValue = writes.value();
      add(lastValue);
      due |= compares;
    }
  }

  /** Has the writes compared at the end of this batch, since a split or merge passes them on. */
  public void compareNow() {
    due = true;
  }

  private void add(long value) {
    if (count == values.length) {
      values = Arrays.copyOf(values, Math.max(FIRST_CAPACITY, 2 * count));
    }
    values[count++] = value;
  }

  /** Tells the shell what the batch has written. Returns the digest for the state machine. */
  public byte[] endBatch(LogEntry last, ExactlyOnceState hosted, ReplayCheck replay) {
    if (count > 0) {
      long origin = hosted.writes().origin();
      long[] wrote = count == values.length ? values : Arrays.copyOf(values, count);
      shell.tell(new ShellMessage.Wrote(origin, last.index(), wrote, due));
      values = NO_VALUES; // a sleeping replica keeps no buffer
      count = 0;
    }
    due = false;
    long uncheckedUntil = replay.distrusts(last.index()) ? replay.mark().index() : 0;
    return ownStorage ? hosted.toStore(last, entries).checkedAt(uncheckedUntil).encode() : NOTHING;
  }
}
