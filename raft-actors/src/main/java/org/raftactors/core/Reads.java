package org.raftactors.core;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.log.LogPosition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.core.message.ReadIndexRequest;
import org.raftactors.core.message.ReadIndexResponse;

/**
 * Reads at a leader and at a follower (thesis 6.4). One that names a committed entry waits only for
 * the state machine. At the leader any other read waits for a round that starts after it; at a
 * follower it waits for the leader to do the same. Everybody who waits is answered: served, or
 * refused when leadership changes or the leader does not answer within an election timeout.
 */
final class Reads {

  private record Forwarded(List<PendingRead> waiters, long deadline) {}

  private final ReplicaState state;
  private final ApplyPipeline applying;
  private final ReadRounds rounds = new ReadRounds();
  private List<PendingRead> gatheredAtFollower = new ArrayList<>();
  private final Map<Long, Forwarded> forwarded = new LinkedHashMap<>();
  private int forwardedReads;
  private long lastReadId;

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

  /** At the leader: opens a round for all reads that wait. */
  void openRound(Replication replication) {
    replication.heartbeat();
    rounds.open(replication.round(), state.commitIndex());
    confirm(replication);
  }

  /** At the leader: a round was acknowledged, perhaps by a majority now. */
  void confirm(Replication replication) {
    for (ReadRounds.Confirmed confirmed : rounds.confirm(replication.confirmedRound())) {
      PendingRead read = confirmed.read();
      if (read.waiter() != null) {
        serve(read, confirmed.readIndex());
      } else {
        respond(Objects.requireNonNull(read.follower()), read.readId(), confirmed.readIndex());
      }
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

  void onRequest(ReplicaId from, ReadIndexRequest request) {
    if (state.isLeader() && size() < state.settings.maxPendingReads()) {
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

  /** When the next forwarded read is given up. */
  long nextDeadline() {
    return forwarded.isEmpty()
        ? ReplicaState.NEVER
        : forwarded.values().iterator().next().deadline();
  }

  void onTick() {
    while (nextDeadline() <= state.now()) {
      Map.Entry<Long, Forwarded> oldest = forwarded.entrySet().iterator().next();
      forwarded.remove(oldest.getKey());
      forwardedReads -= oldest.getValue().waiters().size();
      oldest.getValue().waiters().forEach(read -> reject(read.reader(), Refusal.NOT_LEADER));
    }
  }

  /** The leader changed or was lost: what is not confirmed never will be (scenario 60). */
  void abandonUnconfirmed(Refusal refusal) {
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
      return entry.term() > base.term();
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
