package org.raftactors.internal.core;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.invariant.InvariantViolation;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.membership.Quorum;
import org.raftactors.internal.core.message.AppendAccepted;
import org.raftactors.internal.core.message.AppendRejected;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.replication.InflightWindow;
import org.raftactors.internal.core.replication.Progress;

/**
 * Sends a leader's log to its followers and draws conclusions from their answers (Raft 5.3 and
 * 5.4.2). Lives for one leadership: a new one starts without any knowledge. Nothing here waits for
 * the leader's own disk, which counts like any other replica's.
 */
final class Replication {

  /** The longest wait after a snapshot that did not get through, in heartbeats. */
  private static final int LONGEST_SNAPSHOT_WAIT = 300;

  final Lease lease;

  private final ReplicaState state;
  private final LogCompaction compaction;
  private final Map<ReplicaId, Progress> followers = new LinkedHashMap<>();
  private final RoundTimes roundTimes;
  private long round;

  /** The follower whose answer has confirmed the latest confirmed round. */
  private @Nullable ReplicaId quickest;

  Replication(ReplicaState state, LogCompaction compaction) {
    this.state = state;
    this.compaction = compaction;
    this.lease = new Lease(state);
    this.roundTimes = new RoundTimes(state.now());
    membersChanged();
  }

  /** Sends the log to new members from now on. Those who left get it until that is committed. */
  void membersChanged() {
    for (ReplicaId member : state.configuration().members()) {
      if (!member.equals(state.self) && !followers.containsKey(member)) {
        followers.put(
            member,
            new Progress(
                state.log.lastIndex() + 1,
                state.now(),
                state.settings.maxInflightAppends(),
                state.settings.maxInflightBytes()));
      }
    }
  }

  /** Tells replicas that left that this is committed, and forgets them. */
  void releaseThoseWhoLeft() {
    List<ReplicaId> members = state.configuration().members();
    for (ReplicaId follower : List.copyOf(followers.keySet())) {
      if (!members.contains(follower)) {
        state.outbox.send(follower, new Heartbeat(state.term(), state.commitIndex(), round));
        followers.remove(follower);
        lease.forget(follower);
      }
    }
  }

  /** Bytes of the log that a follower lacks, at least; very many if it is out of reach. */
  long missingBytes(ReplicaId follower) {
    Progress progress = followers.get(follower);
    if (progress == null
        || !isInContact(progress)
        || isStateMissing(progress)
        || progress.state() != Progress.State.REPLICATE
        || progress.matchIndex() + 1 < state.log.firstInMemory()) {
      return Math.max(state.settings.maxAppendBytes(), state.log.bytesInMemory());
    }
    return state.log.bytesBetween(progress.matchIndex(), state.log.lastIndex());
  }

  /** Returns whether a member is this leader, or is heard. */
  boolean isThere(ReplicaId member) {
    Progress progress = followers.get(member);
    return member.equals(state.self) || (progress != null && isInContact(progress));
  }

  /** Returns whether a member is there with its state, as far as is known. */
  boolean hasState(ReplicaId member) {
    Progress progress = followers.get(member);
    return isThere(member)
        && (progress == null ? !state.isStateMissing() : !isStateMissing(progress));
  }

  private boolean isStateMissing(Progress progress) {
    return progress.isStateMissing(state.settings.electionTimeoutMin());
  }

  @Nullable Progress follower(ReplicaId replica) {
    return followers.get(replica);
  }

  long round() {
    return round;
  }

  /**
   * Opens a new round: keeps followers from electing, tells them the commit index, asks them to
   * confirm this leader.
   */
  void heartbeat() {
    nextRound();
    Heartbeat heartbeat = new Heartbeat(state.term(), state.commitIndex(), round);
    followers.forEach(
        (follower, progress) -> {
          state.outbox.send(follower, heartbeat);
          progress.told(heartbeat.leaderCommit());
          sendSnapshot(follower, progress); // if one that failed is due again
        });
  }

  /**
   * Opens a round with the quickest follower alone, and returns false if its answer would not be
   * enough. The ordinary heartbeats go to all, and so find out if another follower is quicker.
   */
  boolean askQuickest() {
    ReplicaId asked = quickest;
    if (asked == null || !followers.containsKey(asked) || !isQuorumWith(asked)) {
      return false;
    }
    state.outbox.send(asked, new Heartbeat(state.term(), state.commitIndex(), nextRound()));
    return true;
  }

  /** Returns whether this leader and one other replica are a quorum. */
  boolean isQuorumWith(ReplicaId other) {
    return Quorum.reached(
        state.configuration(), voter -> voter.equals(state.self) || voter.equals(other));
  }

  /**
   * Without this heartbeat, a follower that has just started would compare its log with the
   * leader's only at the next one, and its read would wait.
   */
  void tellCommit(ReplicaId reader, long readIndex) {
    Progress progress = followers.get(reader);
    if (progress != null && progress.toldCommit() < readIndex) {
      progress.told(state.commitIndex());
      state.outbox.send(reader, new Heartbeat(state.term(), state.commitIndex(), round));
    }
  }

  long nextRound() {
    round++;
    roundTimes.sent(round, state.now());
    lease.sent(round);
    return round;
  }

  void sendAppends() {
    followers.forEach(this::sendAppends);
  }

  private void sendAppends(ReplicaId follower, Progress progress) {
    RaftLog log = state.log;
    while (mayAppend(progress)) {
      long next = progress.nextIndex();
      boolean nothingNew = next > log.lastIndex();
      if (nothingNew && !progress.isProbing()) {
        return;
      }
      if (next <= log.terms().baseIndex() || isSnapshotCheaper(progress)) {
        sendSnapshotInstead(follower, progress);
        return;
      }
      if (!nothingNew && next < log.firstInMemory()) {
        fetch(follower, progress);
        return;
      }
      send(
          follower,
          progress,
          nothingNew ? List.of() : log.slice(next, log.lastIndex(), appendBytes(progress)));
    }
  }

  private boolean mayAppend(Progress progress) {
    return progress.mayAppend() && progress.inflightBytes() < windowBytes(progress);
  }

  /** What is sent to a follower that is away would fill the link ahead of what it needs later. */
  private long windowBytes(Progress progress) {
    long suitable =
        isInContact(progress)
            ? progress.suitableBytes(state.commitIndex())
            : InflightWindow.LEAST_BYTES;
    return Math.min(state.settings.maxInflightBytes(), suitable);
  }

  private int appendBytes(Progress progress) {
    long suitable = progress.suitableAppendBytes(state.commitIndex());
    return (int) Math.min(state.settings.maxAppendBytes(), suitable);
  }

  /**
   * Has entries read back: as much as may leave at once and this replica may hold in memory, and
   * not before that is a good deal. A follower that gets one append per read never catches up with
   * a busy leader.
   */
  private void fetch(ReplicaId follower, Progress progress) {
    long most = appendBytes(progress);
    if (!progress.isProbing()) {
      long room = windowBytes(progress) - progress.inflightBytes();
      if (room < windowBytes(progress) / 2) {
        return; // acknowledgements make more
      }
      most = Math.max(most, Math.min(room, state.tailBytes()));
    }
    progress.fetchStarted();
    long to = Math.min(state.log.lastIndex(), state.log.firstInMemory() - 1);
    state.effect(new Effect.Fetch(follower, progress.nextIndex(), to, (int) most));
  }

  /** Decided once it is known where the follower is, not again while entries are on their way. */
  private boolean isSnapshotCheaper(Progress progress) {
    return progress.isProbing()
        && progress.isLocated()
        && progress.nextIndex() < compaction.cheaperBelow();
  }

  private void sendSnapshotInstead(ReplicaId follower, Progress progress) {
    progress.snapshotNeeded(Math.max(compaction.newestIndex(), state.log.terms().baseIndex()));
    sendSnapshot(follower, progress);
  }

  private void sendSnapshot(ReplicaId follower, Progress progress) {
    if (isInContact(progress) && progress.startSnapshot(state.now())) {
      state.effect(new Effect.SendSnapshot(follower, progress.snapshotIndex(), state.term()));
    }
  }

  boolean isInContact(Progress progress) {
    return state.now() - progress.lastContact() < state.settings.electionTimeoutMin();
  }

  boolean isInContactWithAllVoters() {
    for (Map.Entry<ReplicaId, Progress> entry : followers.entrySet()) {
      if (state.configuration().isVoter(entry.getKey()) && !isInContact(entry.getValue())) {
        return false;
      }
    }
    return true;
  }

  /** A follower that is heard again need not wait for what failed because of its silence. */
  private void contacted(Progress progress) {
    if (!isInContact(progress)) {
      progress.snapshotMayBeTriedAgain();
    }
    progress.contacted(state.now());
  }

  /** A follower that lost its state asks for one, wherever its log is. */
  void onSnapshotRequested(ReplicaId from, long atLeastIndex) {
    Progress progress = followers.get(from);
    if (progress == null || atLeastIndex > state.commitIndex()) {
      return;
    }
    contacted(progress);
    progress.stateWanted(Math.max(atLeastIndex, compaction.newestIndex()));
    sendSnapshot(from, progress);
  }

  /** No contact: who told so may have left this leader's term long ago. */
  void snapshotSent(ReplicaId follower, long index, boolean delivered) {
    Progress progress = followers.get(follower);
    if (progress == null) {
      return;
    }
    long wait = state.settings.heartbeatInterval();
    progress.snapshotEnded(state.now(), wait, LONGEST_SNAPSHOT_WAIT * wait);
    if (delivered && index <= state.log.lastIndex()) {
      progress.probeBehindSnapshot(index);
      sendAppends(follower, progress);
    } else if (progress.nextIndex() > state.log.terms().baseIndex()) {
      progress.giveUpSnapshot(); // it was only to be cheaper
      sendAppends(follower, progress);
    }
  }

  /** The lowest index that a follower lacks, of those in contact and not served by a snapshot. */
  long neededByFollowers() {
    long needed = state.log.lastIndex() + 1;
    for (Progress progress : followers.values()) {
      if (isInContact(progress)) {
        needed = Math.min(needed, progress.neededFrom());
      }
    }
    return needed;
  }

  /**
   * The highest index that all followers are known to have, but for those that are away and lack
   * what memory no longer has: for them it is read back anyway. No limit if there are none.
   */
  long everyoneHas() {
    long index = Long.MAX_VALUE;
    for (Progress progress : followers.values()) {
      boolean beyondMemory = progress.matchIndex() + 1 < state.log.firstInMemory();
      if (!beyondMemory || isInContact(progress)) {
        index = Math.min(index, progress.matchIndex());
      }
    }
    return index;
  }

  private void send(ReplicaId follower, Progress progress, List<LogEntry> wanted) {
    List<LogEntry> entries = progress.toSend(wanted);
    LogPosition previous = state.log.positionAt(progress.nextIndex() - 1);
    AppendRequest append = new AppendRequest(state.term(), previous, entries, state.commitIndex());
    long bytes = 0;
    for (LogEntry entry : entries) {
      bytes += entry.sizeBytes();
    }
    progress.appendSent(append.lastIndex(), bytes, state.now());
    state.outbox.send(follower, append);
  }

  /**
   * Entries that were read back for a follower; an empty list is a failure, to be tried again with
   * a heartbeat's answer after a while.
   */
  void fetched(ReplicaId follower, List<LogEntry> entries) {
    Progress progress = followers.get(follower);
    if (progress == null) {
      return;
    }
    if (entries.isEmpty()) {
      progress.fetchFailed(state.now());
      return;
    }
    progress.fetchEnded();
    int from = 0;
    while (from < entries.size() && isWanted(entries.get(from), progress)) {
      int to = endOfAppend(entries, from, appendBytes(progress));
      send(follower, progress, entries.subList(from, to));
      from = to;
    }
    sendAppends(follower, progress);
  }

  private boolean isWanted(LogEntry entry, Progress progress) {
    return progress.nextIndex() > state.log.terms().baseIndex()
        && mayAppend(progress)
        && entry.index() == progress.nextIndex();
  }

  /** The end, exclusive, of what fits into one append: one entry at least. */
  private static int endOfAppend(List<LogEntry> entries, int from, int maxBytes) {
    long bytes = entries.get(from).sizeBytes();
    int to = from + 1;
    while (to < entries.size()) {
      bytes += entries.get(to).sizeBytes();
      if (bytes > maxBytes) {
        break;
      }
      to++;
    }
    return to;
  }

  void onAccepted(ReplicaId from, AppendAccepted accepted) {
    Progress progress = followers.get(from);
    if (progress == null || accepted.matchIndex() > state.log.lastIndex()) {
      return; // a stranger, or an acknowledgement of what this leader does not have
    }
    contacted(progress);
    progress.accepted(accepted.matchIndex(), state.now());
    sendAppends(from, progress);
  }

  void onRejected(ReplicaId from, AppendRejected rejected) {
    Progress progress = followers.get(from);
    if (progress == null) {
      return;
    }
    contacted(progress);
    LogPosition hint = rejected.hint();
    long agreeAt =
        hint.index() < state.log.terms().baseIndex()
            ? hint.index()
            : state.log.terms().highestIndexWithTermAtMost(hint.index(), hint.term());
    if (progress.rejected(rejected.previousIndex(), agreeAt)) {
      sendAppends(from, progress);
    }
  }

  void onHeartbeatAck(ReplicaId from, long ackedRound, boolean stateless) {
    Progress progress = followers.get(from);
    if (progress == null) {
      return;
    }
    contacted(progress);
    progress.confirmed(state.now());
    progress.stateReported(ackedRound, !stateless);
    if (ackedRound > confirmedRound() && isQuorumWith(from)) {
      quickest = from;
    }
    boolean stalled =
        progress.heartbeatAcked(ackedRound, state.now(), state.settings.heartbeatInterval());
    if (stalled && progress.nextIndex() <= state.log.terms().baseIndex()) {
      sendSnapshotInstead(from, progress); // what was sent and lost is not in the log any more
    } else if (stalled) {
      // An empty append behind everything that was sent: acknowledged if all arrived, rejected if
      // something is missing.
      LogPosition previous = state.log.positionAt(progress.nextIndex() - 1);
      state.outbox.send(
          from, new AppendRequest(state.term(), previous, List.of(), state.commitIndex()));
    }
    sendAppends(from, progress);
  }

  /**
   * The highest index that a majority has durably, if it is of this term: entries of earlier terms
   * never commit by counting (Raft 5.4.2, figure 8).
   */
  long committable() {
    long index =
        Quorum.highestReached(
            state.configuration(),
            voter -> voter.equals(state.self) ? state.pipeline.durableIndex() : match(voter));
    boolean ownTerm = index > state.commitIndex() && state.log.termAt(index) == state.term();
    return ownTerm ? index : state.commitIndex();
  }

  /** The latest round that a majority has acknowledged, this leader included. */
  long confirmedRound() {
    return Quorum.highestReached(
        state.configuration(),
        voter -> voter.equals(state.self) ? round : progressOf(voter).ackedRound());
  }

  /**
   * The latest moment of which it is known that no other replica led a newer term: when the last
   * round left that a majority has acknowledged. The present if this replica is a majority.
   */
  long ledAt() {
    return state.isOnlyVoter() ? state.now() : roundTimes.confirmed(confirmedRound());
  }

  /**
   * The moment since which a majority has been heard, this leader included, for check-quorum. Only
   * acknowledgements of heartbeats count: without them no read could be confirmed either. They
   * count from when they are read: a leader that is slow to read them is not alone. So this proves
   * nothing about what others have committed.
   */
  long majorityContact() {
    return Quorum.highestReached(
        state.configuration(),
        voter -> voter.equals(state.self) ? state.now() : progressOf(voter).confirmedAt());
  }

  /** Every member but this leader has one, from the moment on in which it becomes a member. */
  private Progress progressOf(ReplicaId member) {
    Progress progress = followers.get(member);
    if (progress == null) {
      throw new InvariantViolation("member " + member + " is not sent the log");
    }
    return progress;
  }

  /**
   * The other voter that has most of the log, among those in contact; null if there is none.
   *
   * @param except not these
   */
  @Nullable ReplicaId furthestVoter(Set<ReplicaId> except) {
    ReplicaId best = null;
    long bestMatch = -1;
    for (Map.Entry<ReplicaId, Progress> entry : followers.entrySet()) {
      Progress progress = entry.getValue();
      if (state.configuration().isVoter(entry.getKey())
          && !except.contains(entry.getKey())
          && isInContact(progress)
          && progress.matchIndex() > bestMatch) {
        best = entry.getKey();
        bestMatch = progress.matchIndex();
      }
    }
    return best;
  }

  void checkInvariants() {
    followers.forEach(this::checkProgress);
  }

  private void checkProgress(ReplicaId follower, Progress progress) {
    long match = progress.matchIndex();
    if (match >= progress.nextIndex() || match > state.log.lastIndex()) {
      throw new InvariantViolation(
          "progress of %s: match %s, next %s, last %s"
              .formatted(follower, match, progress.nextIndex(), state.log.lastIndex()));
    }
  }

  Map<ReplicaId, Long> silences(Predicate<ReplicaId> asleep) {
    Map<ReplicaId, Long> silences = new TreeMap<>();
    followers.forEach(
        (id, progress) ->
            silences.put(id, asleep.test(id) ? 0 : state.now() - progress.lastContact()));
    return Collections.unmodifiableMap(silences);
  }

  List<PeerStatus> describe() {
    List<PeerStatus> peers = new ArrayList<>();
    followers.forEach(
        (replica, progress) ->
            peers.add(
                new PeerStatus(
                    replica,
                    progress.state().name(),
                    progress.matchIndex(),
                    progress.nextIndex(),
                    progress.inflightBytes())));
    return peers;
  }

  private long match(ReplicaId voter) {
    Progress progress = followers.get(voter);
    return progress == null ? 0 : progress.matchIndex();
  }
}
