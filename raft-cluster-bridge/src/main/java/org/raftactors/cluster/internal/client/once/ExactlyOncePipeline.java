package org.raftactors.cluster.internal.client.once;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.RejectReason;
import org.raftactors.cluster.internal.client.plain.InflightLimit;
import org.raftactors.cluster.internal.client.routing.LeaderTracker;
import org.raftactors.cluster.internal.client.routing.PartitionLoad;
import org.raftactors.cluster.internal.client.routing.RetryPauses;
import org.raftactors.cluster.internal.support.settings.ClientSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.client.Channel;
import org.raftactors.internal.core.once.client.Copy;
import org.raftactors.internal.core.once.client.Request;

/**
 * Carries the copies of {@link ExactlyOnceCalls} to the leader: a state machine without I/O, clock
 * or threads. It decides only when and where copies go, so no mistake here applies a command twice.
 *
 * <p>It <b>probes</b> with one copy until a leader has answered, and then <b>flows</b>, many copies
 * in a message. A copy that fails <b>stops</b> it until the others are answered; after a pause all
 * open requests go again. So they do after a {@link RetryTimeout} without an answer, or when a
 * later term serves. Overdue answers still count: a slow leader would otherwise never be heard. No
 * copy leaves while the {@code WriteLink} to the leader is full. The final refusal of a request
 * with an id stops nothing.
 */
final class ExactlyOncePipeline {
  private static final long NEVER = Long.MAX_VALUE;

  /** Silence after which the nearest replica is asked who leads, again and again. */
  private static final long LOOK = Duration.ofMillis(100).toNanos();

  /** Time after which the answers to a message are taken for lost. */
  private static final long FORGET = Duration.ofMinutes(1).toNanos();

  /** Bytes that a message needs for each entry beside the entry. */
  private static final int ENTRY_OVERHEAD = 32;

  /** Time up to which all of a deadline counts for waiting in a queue. */
  private static final long SHORT_DEADLINE = Duration.ofSeconds(5).toNanos();

  /** Ratio of the default deadlines of these calls and of plain proposals. */
  private static final int FAILOVER_ALLOWANCE = 6;

  private final ExactlyOnceCalls calls;
  private final Channel<ExactlyOnceCall> channel;
  private final ExactlyOnceEffects effects;
  private final LeaderTracker leader;
  private final PartitionLoad load = new PartitionLoad();
  private final long suspectAfter;
  private final RetryTimeout timeout;
  private final long maxBatchBytes;
  private final Set<ExactlyOnceBatch> inFlight = new LinkedHashSet<>();
  private final Set<ExactlyOnceBatch> overdue = new LinkedHashSet<>();
  private int copiesInFlight;

  /** Most copies in flight. Halved by an overloaded leader; grows by one with each answer. */
  private int window = ExactlyOnceTable.WINDOW;

  private boolean stopped;
  private long notBefore;
  private long resumeAt = NEVER;
  private long gatherUntil = NEVER;
  private long sentAt;

  /** Since then, copies have been waiting for room on the link without a break. */
  private long heldSince = NEVER;

  private long lookedAt;
  private long prunedAt;
  private long shedAt;
  private long overloadedAt;
  private long catchingUpUntil = Long.MIN_VALUE;

  ExactlyOncePipeline(
      ClientSettings settings,
      long maxBatchBytes,
      RandomGenerator random,
      ExactlyOnceCalls calls,
      ExactlyOnceEffects effects) {
    this.calls = calls;
    this.channel = calls.channel();
    this.effects = effects;
    RetryPauses pauses = new RetryPauses(settings, random, effects::isReshaping);
    this.leader = new LeaderTracker(effects.nearest(), pauses, () -> effects.look(true));
    this.suspectAfter = settings.suspectAfter().toNanos();
    this.timeout = new RetryTimeout(suspectAfter);
    this.maxBatchBytes = maxBatchBytes;
  }

  /** Adds a call, which leaves with the next {@link #advance}, unless it would wait too long. */
  void add(ExactlyOnceCall call, Request<ExactlyOnceCall> request, long now) {
    if (calls.isEmpty()) {
      load.restart(now);
    } else if (!request.isInDoubt() && wouldWaitTooLong(patience(call.deadline - now), now)) {
      overloadedAt = now;
      calls.refuse(call, load.retryAfter(calls.size(), now));
      return;
    }
    if (calls.isEmpty() && leader.isStale(now)) {
      leader.fallBackTo(effects.nearest());
    }
    call.halfTime = now + (call.deadline - now) / 2;
    calls.add(call, request);
  }

  /**
   * A leader also answers {@code OVERLOADED} to a copy that it has already, or whose predecessor it
   * lacks. Both happen when leaders change, so that answer alone does not show an overload.
   */
  private boolean wouldWaitTooLong(long patience, long now) {
    return load.isMeasured(patience, now) && load.refuses(calls.size(), now + patience, now);
  }

  /**
   * Notes that calls have piled up while their keys changed owners. That backlog is no overload: it
   * gets some time to drain before new calls are refused.
   */
  void inherited(long now) {
    catchingUpUntil = now + SHORT_DEADLINE;
  }

  /** The part of a call's time that bounds its queue. The rest is there for failovers. */
  private static long patience(long time) {
    return Math.max(Math.min(time, SHORT_DEADLINE), time / FAILOVER_ALLOWANCE);
  }

  /** The replica that is taken for the leader. */
  ReplicaId target() {
    return leader.target();
  }

  /** Tells whether that replica has served, and nothing has failed since. */
  boolean isSureOfTarget() {
    return leader.isSure();
  }

  /** See {@link LeaderTracker#takeStandIn}. */
  @Nullable ReplicaId takeStandIn() {
    return leader.takeStandIn();
  }

  /** Takes in answers, of which the first is for the copy at {@code first}. */
  void answered(ExactlyOnceBatch batch, int first, List<ProposalResult<byte[]>> results, long now) {
    boolean current = inFlight.contains(batch);
    if (!inFlight.isEmpty() && batch.sentAt <= oldest().sentAt && leader.isTarget(batch.to)) {
      timeout.progressed(now);
    }
    for (int i = 0; i < results.size(); i++) {
      Copy<ExactlyOnceCall> copy = batch.take(first + i);
      if (copy != null) {
        boolean settled = calls.take(copy, results.get(i), now);
        if (current) {
          copiesInFlight--;
        }
        if (settled && results.get(i) instanceof ProposalResult.Committed<byte[]> committed) {
          timeout.committed(batch, now);
          served(batch.to, committed.token().term(), now);
          madeRoom(batch.to, now);
        } else if (settled && ExactlyOnceCalls.isFromLeader(results.get(i))) {
          served(batch.to, leader.term(), now);
        } else if (!settled && current) {
          failed(results.get(i), now);
        } else if (!leader.isSure() && results.get(i) instanceof ProposalResult.Rejected<?> late) {
          leader.hintFrom(late, batch.to); // on a slow link, every refusal is overdue
        }
      }
    }
    if (batch.unanswered() == 0 && (inFlight.remove(batch) || overdue.remove(batch))) {
      effects.forget(batch);
    }
    advance(now);
  }

  private void served(ReplicaId by, long term, long now) {
    if (term > leader.term()) {
      load.restart(now);
    }
    if (now - overloadedAt >= SHORT_DEADLINE) {
      load.forget(); // else the next failover would count as overload, too
    }
    load.committed(now);
    if (leader.isTarget(by) && term >= leader.term()) {
      leader.sawTerm(term);
      leader.restartSilence(now);
      leader.served(!stopped);
      if (!stopped) {
        window = Math.min(ExactlyOnceTable.WINDOW, window + 1);
      }
    }
  }

  /** After a commit, only the back-off applies. The pause of a refusal would idle the leader. */
  private void madeRoom(ReplicaId replica, long now) {
    if (stopped && now < notBefore && leader.isTarget(replica)) {
      notBefore = now;
      resumeAt = NEVER;
    }
  }

  private void failed(ProposalResult<byte[]> result, long now) {
    if (result instanceof ProposalResult.Rejected<byte[]> rejected) {
      Duration wait =
          leader.rejected(rejected, leader.target(), leader.isTarget(effects.nearest()));
      notBefore = Math.max(notBefore, now + wait.toNanos());
      if (rejected.reason() != RejectReason.OVERLOADED) {
        load.restart(now);
        leader.doubt();
        leader.hintFrom(rejected, leader.target());
      } else if (!stopped) {
        leader.hint(leader.target());
        if (leader.isSure() && now >= catchingUpUntil) {
          load.overloaded();
          overloadedAt = now;
        }
        window = leader.isSure() ? Math.max(1, Math.min(window, copiesInFlight) / 2) : window;
      }
    } else if (result instanceof ProposalResult.Committed) {
      leader.hint(leader.target());
    } else {
      leader.doubt();
    }
    stopped = true;
  }

  /** A replica knows a leader whose term has begun to serve. */
  void sawLeader(ReplicaId named, long term, long now) {
    if (term > leader.term() && (leader.term() != 0 || !leader.isTarget(named))) {
      load.restart(now);
      startOver(named);
    } else if (term >= leader.term() && waitsOnlyForItsLink() && !leader.isTarget(named)) {
      startOver(named);
    } else if (term >= leader.term() && !leader.isSure() && !leader.isTarget(named)) {
      leader.hint(named);
      if (stopped && inFlight.isEmpty() && leader.takesShortcutTo(named)) {
        resume(named);
      }
    }
    leader.sawTerm(term);
    advance(now);
  }

  /** The replica on this node has just learned of a leader, which ends any wait for another one. */
  void elected(ReplicaId named, long term, long now) {
    if (term >= leader.term() && (inFlight.isEmpty() || !leader.isTarget(named))) {
      load.restart(now);
      leader.sawTerm(term);
      startOver(named);
      advance(now);
    }
  }

  /** Does all that is due. Called after {@link #add}, and when {@link #nextDeadline} has come. */
  void advance(long now) {
    calls.expire(now);
    if (heldSince != NEVER && now - shedAt >= LOOK) {
      shedAt = now;
      calls.shed(
          now, now + effects.timeWhenFull(leader.target()), load.retryAfter(calls.size(), now));
    }
    gatherUntil = NEVER;
    if (calls.isEmpty()) {
      rest();
      return;
    }
    watch(now);
    if (stopped && inFlight.isEmpty()) {
      if (resumeAt == NEVER) {
        boolean movesOn = !leader.isTarget(leader.hintOr(leader.target()));
        resumeAt = Math.max(notBefore, now + leader.pause(movesOn, Duration.ZERO));
      }
      if (now >= resumeAt) {
        resume(leader.hintOr(effects.nearest()));
      }
    }
    if (!stopped) {
      send(now);
    }
  }

  /** Returns the time for the next {@link #advance}, or {@link Long#MAX_VALUE}. */
  long nextDeadline() {
    if (calls.isEmpty()) {
      return NEVER;
    }
    long next = Math.min(calls.earliestDeadline(), Math.min(resumeAt, gatherUntil));
    return inFlight.isEmpty() ? next : Math.min(next, Math.min(timeout.dueAt(oldest()), lookAt()));
  }

  /** Tells whether no answer or timeout would show that the leader was replaced. */
  boolean waitsOnlyForItsLink() {
    return heldSince != NEVER && !stopped && inFlight.isEmpty();
  }

  /**
   * Counts the messages that are neither answered nor overdue, including the message being sent.
   */
  int messagesInFlight() {
    return inFlight.size();
  }

  private ExactlyOnceBatch oldest() {
    return inFlight.iterator().next();
  }

  private long lookAt() {
    return Math.max(oldest().sentAt, Math.max(leader.silentSince(), lookedAt)) + LOOK;
  }

  private void watch(long now) {
    if (!overdue.isEmpty() && now - prunedAt >= suspectAfter) {
      prunedAt = now;
      forget(batch -> now - batch.sentAt >= FORGET || !batch.isAwaited());
    }
    if (inFlight.isEmpty()) {
      return;
    }
    if (now >= timeout.dueAt(oldest())) {
      timeout.expired(oldest());
      if (leader.isTarget(effects.nearest())) {
        leader.silent(leader.target());
      }
      startOver(leader.hintOr(effects.nearest()));
      effects.look(true);
    } else if (now >= lookAt()) {
      lookedAt = now;
      effects.look(false);
    }
  }

  private void startOver(ReplicaId with) {
    overdue.addAll(inFlight);
    inFlight.clear();
    copiesInFlight = 0;
    leader.doubt();
    resume(with);
  }

  private void resume(ReplicaId with) {
    leader.resumeWith(with);
    stopped = false;
    notBefore = 0;
    resumeAt = NEVER;
    channel.rewind();
  }

  /** Leaves nothing behind that needs a timer or holds a message. */
  private void rest() {
    heldSince = NEVER;
    if (!inFlight.isEmpty()) {
      startOver(effects.nearest());
    }
    if (!overdue.isEmpty()) {
      forget(batch -> true);
    }
  }

  private void forget(Predicate<ExactlyOnceBatch> useless) {
    for (ExactlyOnceBatch batch : overdue.stream().filter(useless).toList()) {
      overdue.remove(batch);
      effects.forget(batch);
    }
  }

  /** Gathers copies as {@link InflightLimit} does: each message costs every replica a write. */
  private void send(long now) {
    int room = Math.min(channel.due(), (leader.isSure() ? window : 1) - copiesInFlight);
    if (room <= 0 || !mayUseLink(now)) {
      return;
    } else if (copiesInFlight >= InflightLimit.MAX
        && room < copiesInFlight
        && now - sentAt < InflightLimit.LONGEST_WAIT) {
      gatherUntil = sentAt + InflightLimit.LONGEST_WAIT;
      return;
    }
    List<Copy<ExactlyOnceCall>> copies = new ArrayList<>();
    List<Payload> entries = new ArrayList<>();
    long bytes = 0;
    boolean hasRoom = true;
    for (Copy<ExactlyOnceCall> copy;
        hasRoom && room > 0 && (copy = channel.next()) != null;
        room--) {
      Payload entry = Payload.of(copy.encode());
      long size = (long) entry.length() + ENTRY_OVERHEAD;
      boolean overflows = bytes + size > maxBatchBytes;
      if (overflows) {
        drain(copies, entries, bytes, now);
        bytes = 0;
      }
      bytes += size;
      copies.add(copy);
      entries.add(entry);
      if (bytes > maxBatchBytes) {
        drain(copies, entries, bytes, now);
        bytes = 0;
      }
      hasRoom = !overflows || channel.due() == 0 || mayUseLink(now);
    }
    drain(copies, entries, bytes, now);
    heldSince = channel.due() == 0 ? NEVER : heldSince;
  }

  /** A link that stays full counts as an overloaded leader, so that the queue stays short. */
  private boolean mayUseLink(long now) {
    if (effects.hasRoom(leader.target())) {
      return true;
    }
    heldSince = Math.min(heldSince, now);
    if (now - heldSince >= SHORT_DEADLINE && leader.isSure()) {
      load.overloaded();
      overloadedAt = now;
    }
    return false;
  }

  private void drain(
      List<Copy<ExactlyOnceCall>> copies, List<Payload> entries, long bytes, long now) {
    if (!copies.isEmpty()) {
      ExactlyOnceBatch batch = new ExactlyOnceBatch(copies, bytes, leader.target(), now);
      inFlight.add(batch);
      copiesInFlight += copies.size();
      sentAt = now;
      effects.send(batch, List.copyOf(entries));
      copies.clear();
      entries.clear();
    }
  }
}
