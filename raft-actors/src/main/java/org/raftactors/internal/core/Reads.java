package org.raftactors.internal.core;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.TermGap;
import org.raftactors.internal.core.message.ReadIndexRequest;
import org.raftactors.internal.core.message.ReadIndexResponse;

/**
 * Reads at a leader and at a follower (thesis 6.4). One that names a committed entry waits only for
 * the state machine. At the leader any other read waits for a round that starts after it; at a
 * follower it waits for an index from the leader. Everybody who waits is answered: served, or
 * refused when leadership changes or the leader does not answer within an election timeout.
 *
 * <p>A round shows that a quorum was still in the leader's term after a read had begun. A
 * follower's request shows the same of its sender. So the leader answers with its commit index, and
 * without a round, under these conditions:
 *
 * <ol>
 *   <li><b>Same term.</b> The request has the term that its receiver leads ({@link Replica}).
 *   <li><b>Quorum.</b> The two are a quorum of the leader's latest configuration, committed or not.
 *       Only voters count, and a joint configuration needs both of its majorities.
 *   <li><b>Own term committed.</b> The leader has committed an entry of its term.
 *   <li><b>Later request.</b> A read joins only a request that is made after it has arrived.
 *   <li><b>Own answer.</b> The follower takes only the answer with that request's id. Ids begin at
 *       a random number at each start, so a late or repeated answer fits no other read.
 *   <li><b>Own reads.</b> The request confirms no other reads, because the leader cannot know when
 *       it left.
 * </ol>
 *
 * <p>A vote counts only when it is durable, so neither of the two had voted in a later term when
 * the read began (1, 4 to 6), whatever has restarted. The first leader of a later term has all that
 * this leader commits, so their configurations are at most one step apart (3), and it needs the
 * vote of one of the two (2). That also holds for the target of a transfer. So no later leader had
 * been elected, and the commit index covers all that was committed (3). No clock is involved.
 *
 * <p>Followers of all releases keep conditions 4 and 5, and a leader may always choose a round.
 */
final class Reads {

  /** The part of a heartbeat interval for which a round waits for a single follower. */
  private static final int PATIENCE_DIVISOR = 10;

  private record Forwarded(List<PendingRead> waiters, long deadline) {}

  private final ReplicaState state;
  private final ApplyPipeline applying;
  private final ReadRounds rounds = new ReadRounds();
  private List<PendingRead> gatheredAtFollower = new ArrayList<>();
  private final Map<Long, Forwarded> forwarded = new LinkedHashMap<>();
  private int forwardedReads;
  private long lastReadId;

  /** When all followers are asked, because the only one that was asked has not answered. */
  private long askAllAt = ReplicaState.NEVER;

  Reads(ReplicaState state, ApplyPipeline applying, long firstReadId) {
    this.state = state;
    this.applying = applying;
    this.lastReadId = firstReadId;
  }

  void read(Object waiter, @Nullable LogPosition atLeast) {
    PendingRead read = PendingRead.local(waiter, atLeast == null ? LogPosition.ZERO : atLeast);
    if (size() >= state.settings.maxPendingReads()) {
      reject(waiter, Refusal.OVERLOADED);
    } else if (!state.canServe()) {
      reject(waiter, state.refusalWithoutMachine());
    } else if (atLeast != null && atLeast.index() <= state.commitIndex()) {
      serve(read, atLeast.index());
    } else if (state.isLeader()) {
      rounds.add(read);
    } else if (state.leader() != null) {
      gatheredAtFollower.add(read);
    } else {
      reject(waiter, Refusal.NOT_LEADER);
    }
  }

  int size() {
    return rounds.size() + gatheredAtFollower.size() + forwardedReads + applying.waitingReads();
  }

  /**
   * Returns whether the end of the drain has something to do; at the leader not before its first
   * own entry is committed.
   */
  boolean wantsDrain(boolean ownTermCommitted) {
    return state.isLeader()
        ? rounds.hasWaiting() && ownTermCommitted
        : !gatheredAtFollower.isEmpty();
  }

  /**
   * At the leader: opens a round for all reads that wait. It asks a single follower if that is
   * enough, and no earlier round still waits for its answer.
   */
  void openRound(Replication replication) {
    if (!rounds.hasOpen() && replication.askQuickest()) {
      askAllAt = state.now() + state.settings.heartbeatInterval() / PATIENCE_DIVISOR;
    } else {
      askAll(replication);
    }
    rounds.open(replication.round(), state.commitIndex());
    confirm(replication);
  }

  private void askAll(Replication replication) {
    askAllAt = ReplicaState.NEVER;
    replication.heartbeat();
  }

  /** At the leader: a round was acknowledged, perhaps by a majority now. */
  void confirm(Replication replication) {
    for (ReadRounds.Confirmed confirmed : rounds.confirm(replication.confirmedRound())) {
      PendingRead read = confirmed.read();
      if (read.waiter() != null) {
        serve(read, confirmed.readIndex());
      } else {
        ReplicaId follower = Objects.requireNonNull(read.follower());
        replication.tellCommit(follower, confirmed.readIndex());
        respond(follower, read.readId(), confirmed.readIndex());
      }
    }
    if (!rounds.hasOpen()) {
      askAllAt = ReplicaState.NEVER;
    }
  }

  /** At a follower: one request for all reads that gathered. */
  void forward() {
    ReplicaId leader = state.leader();
    List<PendingRead> waiters = gatheredAtFollower;
    gatheredAtFollower = new ArrayList<>();
    if (leader == null) {
      waiters.forEach(read -> reject(read.reader(), Refusal.NOT_LEADER));
      return;
    }
    long id = ++lastReadId;
    forwarded.put(id, new Forwarded(waiters, state.now() + state.settings.electionTimeoutMin()));
    forwardedReads += waiters.size();
    state.outbox.sendAfterTerm(leader, new ReadIndexRequest(state.term(), id));
  }

  /** Takes a request of the present term. There is no replication unless this replica leads. */
  void onRequest(
      ReplicaId from,
      ReadIndexRequest request,
      @Nullable Replication leading,
      boolean ownTermCommitted) {
    if (leading != null && ownTermCommitted && leading.isQuorumWith(from)) {
      leading.tellCommit(from, state.commitIndex());
      respond(from, request.readId(), state.commitIndex());
    } else if (state.isLeader() && size() < state.settings.maxPendingReads()) {
      rounds.add(PendingRead.remote(from, request.readId()));
    } else {
      respond(from, request.readId(), -1);
    }
  }

  void onResponse(ReadIndexResponse response) {
    Forwarded answered = forwarded.remove(response.readId());
    if (answered == null) {
      return;
    }
    forwardedReads -= answered.waiters().size();
    for (PendingRead read : answered.waiters()) {
      if (response.readIndex() >= 0) {
        serve(read, response.readIndex());
      } else {
        reject(read.reader(), Refusal.NOT_LEADER);
      }
    }
  }

  long nextDeadline() {
    return Math.min(askAllAt, nextGivenUpAt());
  }

  private long nextGivenUpAt() {
    return forwarded.isEmpty()
        ? ReplicaState.NEVER
        : forwarded.values().iterator().next().deadline();
  }

  void onTick(@Nullable Replication leading) {
    if (leading != null && askAllAt <= state.now()) {
      askAll(leading);
    }
    while (nextGivenUpAt() <= state.now()) {
      Map.Entry<Long, Forwarded> oldest = forwarded.entrySet().iterator().next();
      forwarded.remove(oldest.getKey());
      forwardedReads -= oldest.getValue().waiters().size();
      oldest.getValue().waiters().forEach(read -> reject(read.reader(), Refusal.NOT_LEADER));
    }
  }

  /** The leader changed or was lost: what is not confirmed never will be (scenario 60). */
  void abandonUnconfirmed(Refusal refusal) {
    askAllAt = ReplicaState.NEVER;
    for (PendingRead read : rounds.clear()) {
      if (read.waiter() != null) {
        reject(read.reader(), refusal);
      } else {
        respond(Objects.requireNonNull(read.follower()), read.readId(), -1);
      }
    }
    List<PendingRead> waiters = new ArrayList<>(gatheredAtFollower);
    forwarded.values().forEach(one -> waiters.addAll(one.waiters()));
    gatheredAtFollower = new ArrayList<>();
    forwarded.clear();
    forwardedReads = 0;
    waiters.forEach(read -> reject(read.reader(), refusal));
  }

  /** No leader is heard any more: nobody brings the entries that some of the reads must see. */
  void abandonUnreachable(Refusal refusal) {
    abandonUnconfirmed(refusal);
    applying.clearReadsAbove(state.commitIndex()).forEach(waiter -> reject(waiter, refusal));
  }

  /** The replica stops: also what was confirmed will not be served. */
  void abandonAll(Refusal refusal) {
    abandonUnconfirmed(refusal);
    applying.clearReadsAbove(-1).forEach(waiter -> reject(waiter, refusal));
  }

  /** An entry that the reader has seen was committed before the read, so within its read index. */
  private void serve(PendingRead read, long readIndex) {
    LogPosition entry = read.atLeast();
    if (entry.index() > 0 && (entry.index() > readIndex || isOfAnotherHistory(entry))) {
      reject(read.reader(), Refusal.TOO_LARGE);
    } else {
      applying.serveWhenApplied(read.reader(), readIndex);
    }
  }

  /** A restored or recovered cluster gives the indexes of lost entries again. */
  private boolean isOfAnotherHistory(LogPosition entry) {
    LogPosition base = state.log.base().position();
    if (entry.index() < base.index()) {
      return entry.term() > base.term() || TermGap.separates(entry.term(), base.term());
    }
    return entry.index() <= state.commitIndex() && !state.log.contains(entry);
  }

  private void respond(ReplicaId follower, long readId, long readIndex) {
    state.outbox.sendAfterTerm(follower, new ReadIndexResponse(state.term(), readId, readIndex));
  }

  private void reject(Object waiter, Refusal refusal) {
    state.effect(new Effect.RejectRead(waiter, refusal, state.leader()));
  }
}
