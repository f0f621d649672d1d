package org.raftactors.internal.core.replication;

import java.util.List;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.membership.Fence;

/**
 * The leader's view of one follower. {@code 0 <= matchIndex < nextIndex} always holds. While
 * probing, one append at a time looks for the place where the logs agree; while replicating,
 * appends are pipelined optimistically; while a snapshot is on its way, nothing is sent.
 */
public final class Progress {

  private static final long NEVER = Long.MIN_VALUE / 2;

  /** A probe is repeated with each heartbeat, which must not fill a narrow link. */
  private static final int MAX_PROBE_BYTES = 1 << 10;

  /** The way in which the follower is being served. */
  public enum State {
    /** Looking for the last common position, one append at a time. */
    PROBE,
    /** Appends are pipelined. */
    REPLICATE,
    /** Waiting for a snapshot to be installed. */
    SNAPSHOT
  }

  private final int maxAppends;
  private final long maxBytes;
  private final InflightWindow window = new InflightWindow();
  private final SnapshotRetry snapshotRetry = new SnapshotRetry();
  private State state = State.PROBE;
  private long matchIndex;
  private long nextIndex;

  /** While probing: the probe has not been answered. */
  private boolean probeSent;

  /** While probing: the follower has said where its log may agree. */
  private boolean located;

  /** Entries are being read back for it from the journal. */
  private boolean fetching;

  private boolean fetchFailed;

  /** When the last append left or was answered: so long it is quiet about them. */
  private long quietSince;

  private long lastContact;
  private long confirmedAt;
  private long ackedRound;
  private long toldCommit;
  private long snapshotIndex;

  /** The follower has its log, and needs a snapshot for its state machine alone. */
  private boolean stateWanted;

  private boolean reportsState;

  /** Newest generation in its log, and the last round that was sent before that was known. */
  private long logGeneration = Fence.INITIAL.generation();

  private long generationRound;

  /** When it last asked for that: it does so with each heartbeat until it has one. */
  private long stateAskedAt = NEVER;

  /**
   * The view of a new leader: it knows nothing and probes at the end of its log.
   *
   * @param nextIndex the leader's last index + 1
   * @param now counts as contact, so that a new leader has a whole election timeout to hear from
   *     its followers
   * @param maxAppends bound of unacknowledged appends
   * @param maxBytes bound of unacknowledged bytes
   */
  public Progress(long nextIndex, long now, int maxAppends, long maxBytes) {
    this.nextIndex = nextIndex;
    this.lastContact = now;
    this.confirmedAt = now;
    this.quietSince = now;
    this.maxAppends = maxAppends;
    this.maxBytes = maxBytes;
  }

  private void becomeProbe(long next, boolean isLocated) {
    state = State.PROBE;
    nextIndex = next;
    located = isLocated;
    probeSent = false;
    window.clear();
  }

  private void becomeReplicate(long next) {
    state = State.REPLICATE;
    nextIndex = next;
    window.clear();
  }

  private void becomeSnapshot(long atLeastIndex) {
    state = State.SNAPSHOT;
    snapshotIndex = atLeastIndex;
    window.clear();
  }

  public State state() {
    return state;
  }

  public long matchIndex() {
    return matchIndex;
  }

  public long nextIndex() {
    return nextIndex;
  }

  /** The index that the snapshot which the follower needs must include at least. */
  public long snapshotIndex() {
    return snapshotIndex;
  }

  /** The lowest index that the log must still have for this follower. */
  public long neededFrom() {
    return (state == State.SNAPSHOT ? Math.max(matchIndex, snapshotIndex) : matchIndex) + 1;
  }

  /**
   * Returns whether the follower has said where its log may agree, so that the next index is no
   * guess.
   */
  public boolean isLocated() {
    return located;
  }

  public long lastContact() {
    return lastContact;
  }

  /** When it last acknowledged a heartbeat. */
  public long confirmedAt() {
    return confirmedAt;
  }

  public long ackedRound() {
    return ackedRound;
  }

  public long inflightBytes() {
    return window.bytes();
  }

  /**
   * Returns whether an append may leave now.
   *
   * @return false while a probe, a full window, a read-back or a snapshot is awaited
   */
  public boolean mayAppend() {
    return switch (state) {
      case PROBE -> !probeSent && !fetching;
      case REPLICATE -> window.size() < maxAppends && window.bytes() < maxBytes && !fetching;
      case SNAPSHOT -> false;
    };
  }

  /**
   * Returns the bytes in flight that suit the link. Entries for which a commit may still wait have
   * no such bound, so a burst of writes never waits for a measurement.
   */
  public long suitableBytes(long commitIndex) {
    return nextIndex <= commitIndex ? window.suitableBytes() : Long.MAX_VALUE;
  }

  /** Returns the bytes that suit the next append. An entry that exceeds them goes alone. */
  public long suitableAppendBytes(long commitIndex) {
    return isProbing() ? MAX_PROBE_BYTES : suitableBytes(commitIndex) / 2;
  }

  public boolean isProbing() {
    return state == State.PROBE;
  }

  /** Keeps a large entry out of a probe, which is repeated faster than the entry may travel. */
  public List<LogEntry> toSend(List<LogEntry> entries) {
    boolean large = !entries.isEmpty() && entries.get(0).sizeBytes() > MAX_PROBE_BYTES;
    return isProbing() && large ? List.of() : entries;
  }

  /**
   * Notes an append that left.
   *
   * @param lastIndex its last index
   * @param bytes the size of its entries
   * @param now the current time
   */
  public void appendSent(long lastIndex, long bytes, long now) {
    quietSince = now;
    if (state == State.PROBE) {
      probeSent = true;
    } else {
      nextIndex = lastIndex + 1;
      window.sent(lastIndex, bytes, now);
    }
  }

  public void contacted(long now) {
    lastContact = now;
  }

  /** A heartbeat was acknowledged. */
  public void confirmed(long now) {
    confirmedAt = now;
  }

  /** {@return a commit index that a heartbeat has told the follower, unless that was lost} */
  public long toldCommit() {
    return toldCommit;
  }

  public void told(long commitIndex) {
    toldCommit = commitIndex;
  }

  public void fetchStarted() {
    fetching = true;
  }

  public void fetchEnded() {
    fetching = false;
  }

  /**
   * Entries could not be read back: they are asked for again after a while.
   *
   * @param now the current time
   */
  public void fetchFailed(long now) {
    fetchFailed = true;
    quietSince = now;
  }

  /**
   * The follower's log equals the leader's up to an index, durably. An old acknowledgement changes
   * nothing.
   *
   * @param index the acknowledged index
   * @param now the current time
   */
  public void accepted(long index, long now) {
    if (index < matchIndex) {
      return;
    }
    quietSince = now;
    matchIndex = index;
    nextIndex = Math.max(nextIndex, index + 1);
    window.acknowledged(index, now);
    boolean resumes = state == State.PROBE || (state == State.SNAPSHOT && index >= snapshotIndex);
    if (resumes) {
      snapshotRetry.reset();
      becomeReplicate(index + 1);
    }
  }

  /**
   * The follower lacks an anchor.
   *
   * @param previousIndex the anchor that it rejected
   * @param agreeAt the leader's best guess of the last common index
   * @return false if the rejection is stale: of something acknowledged since, or not of the
   *     outstanding probe
   */
  public boolean rejected(long previousIndex, long agreeAt) {
    if (previousIndex <= matchIndex || state == State.SNAPSHOT) {
      return false;
    }
    if (state == State.PROBE && previousIndex != nextIndex - 1) {
      return false;
    }
    becomeProbe(Math.max(matchIndex + 1, Math.min(agreeAt + 1, previousIndex)), true);
    return true;
  }

  /**
   * Notes a heartbeat's acknowledgement. It shows that the follower answers: what it has not
   * answered for a while is lost. Time decides and not the number of acknowledgements, since each
   * round of reads brings one.
   *
   * @param round the round that it names
   * @param now the current time
   * @param patience longest time for an append to arrive, be written and be answered
   * @return true if appends seem to be lost, and the follower is to be asked how far it is
   */
  public boolean heartbeatAcked(long round, long now, long patience) {
    ackedRound = Math.max(ackedRound, round);
    boolean lost = now - quietSince >= patience;
    if (lost && state == State.PROBE) {
      probeSent = false;
    }
    if (lost && fetchFailed) {
      fetchFailed = false;
      fetching = false;
    }
    boolean stalled = lost && state == State.REPLICATE && window.size() > 0;
    if (stalled) {
      quietSince = now;
    }
    return stalled;
  }

  /**
   * The leader's log no longer reaches back to what the follower lacks.
   *
   * @param index the index that the snapshot includes
   */
  public void snapshotNeeded(long index) {
    becomeSnapshot(index);
  }

  /**
   * The follower lost its state, but not its log: it gets a snapshot beside the appends, which it
   * acknowledges as ever. Without them it would not count while a large one is on its way.
   *
   * @param index lowest index that the snapshot must include
   */
  public void stateWanted(long index) {
    stateWanted = true;
    stateAskedAt = lastContact;
    if (state != State.SNAPSHOT) {
      snapshotIndex = index;
    }
  }

  /**
   * Returns whether a snapshot is to be sent now; if so, it counts as under way.
   *
   * @param now the current time
   * @return false while one is under way, and for a while after one that failed
   */
  public boolean startSnapshot(long now) {
    return wantsSnapshot() && snapshotRetry.start(now);
  }

  private boolean wantsSnapshot() {
    return state == State.SNAPSHOT || stateWanted;
  }

  public boolean isSendingSnapshot() {
    return snapshotRetry.isSending();
  }

  /**
   * A snapshot got through, or it did not. Another one waits, longer each time, until the follower
   * has acknowledged what one includes.
   *
   * @param now the current time
   * @param firstWait the first wait, which doubles each time
   * @param longestWait longest wait
   */
  public void snapshotEnded(long now, long firstWait, long longestWait) {
    snapshotRetry.ended();
    if (wantsSnapshot()) {
      snapshotRetry.backOff(now, firstWait, longestWait);
    }
    stateWanted = false; // the follower asks again if this one did not help
  }

  /**
   * Returns whether the follower has no state for its state machine.
   *
   * @param patience longest time between two requests of one that has none
   * @return true unless it was heard for so long without asking for one
   */
  public boolean isStateMissing(long patience) {
    return lastContact - stateAskedAt < patience;
  }

  /**
   * Notes what the answer to a heartbeat says of the follower's state, unless a later one came.
   *
   * @param round that it answers
   * @param present true if its state machine has started with its state
   */
  public void stateReported(long round, boolean present) {
    if (round >= ackedRound && round > generationRound) {
      reportsState = present;
    }
  }

  /**
   * Notes a generation in the follower's log. Only answers to later rounds speak of that state.
   *
   * @param generation at its match index
   * @param round the last one that was sent
   */
  public void logReached(long generation, long round) {
    if (generation > logGeneration) {
      logGeneration = generation;
      generationRound = round;
      reportsState = false;
    }
  }

  /**
   * {@return true if the follower's newest answer to a heartbeat says that it has its state}
   *
   * @param generation that the state must have
   */
  public boolean reportsState(long generation) {
    return reportsState && logGeneration == generation;
  }

  /** Forgets failed attempts: the reason why snapshots did not get through is gone. */
  public void snapshotMayBeTriedAgain() {
    snapshotRetry.reset();
  }

  /**
   * The follower has all of a snapshot: where it stands shows a probe right behind that, which also
   * brings it back to replication.
   *
   * @param index last index in the snapshot
   */
  public void probeBehindSnapshot(long index) {
    if (state == State.SNAPSHOT) {
      // Not located: else a snapshot might be found cheaper at once, and again and again.
      becomeProbe(Math.max(matchIndex, index) + 1, false);
    }
  }

  /** The log is sent after all. */
  public void giveUpSnapshot() {
    if (state == State.SNAPSHOT) {
      becomeProbe(nextIndex, false); // as above
    }
  }

  @Override
  public String toString() {
    return state
        + " match="
        + matchIndex
        + " next="
        + nextIndex
        + " inflightBytes="
        + window.bytes()
        + (snapshotRetry.isSending() ? " sending a snapshot" : "");
  }
}
