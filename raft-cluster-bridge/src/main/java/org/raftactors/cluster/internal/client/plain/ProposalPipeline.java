package org.raftactors.cluster.internal.client.plain;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.ProposalResult.Committed;
import org.raftactors.ProposalResult.Rejected;
import org.raftactors.ProposalResult.Unknown;
import org.raftactors.RejectReason;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.internal.client.routing.LeaderTracker;
import org.raftactors.cluster.internal.client.routing.PartitionLoad;
import org.raftactors.cluster.internal.client.routing.Rejections;
import org.raftactors.cluster.internal.client.routing.Retries;
import org.raftactors.cluster.internal.client.routing.RetryPauses;
import org.raftactors.cluster.internal.client.routing.WriteWay;
import org.raftactors.cluster.internal.support.settings.ClientSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.network.clientlink.ClientLink;

/**
 * The proposals of one client to one partition: a state machine without I/O, clock or threads.
 *
 * <p>It <b>flows</b> while the leader is known: proposals are sent behind those that are not
 * answered yet, so they reach the leader in the order in which they came. One that comes alone is
 * sent at once. While others are in flight, what comes leaves together as soon as a thread is free
 * for it; with many messages {@link InflightLimit}, when one of them is, or when there is enough
 * for a full one, or after a moment. The first rejection or unknown outcome <b>stops</b> it:
 * nothing is sent until everything in flight is answered; then what was rejected is sent again, in
 * the old order, followed by what came meanwhile. Where it is not sure who leads, it sends one
 * proposal alone, and the rest only after that was committed: if the supposed leader is dead, the
 * outcome of one is unknown and not that of all. {@link PartitionLoad} holds it back while the
 * leader is overloaded, and a {@code WriteLink} while the link to the leader is full.
 *
 * <p>The proposal that goes alone is the oldest. After an outage under steady load, the oldest
 * proposal always has too little time left for an answer, so the pipeline would never flow again.
 * If such a trial misses its deadline, the proposals that have used half of their time are
 * therefore rejected before the next trial.
 *
 * <p>Only a rejection is ever followed by another attempt, since only then is it certain that the
 * command has not been appended. Whatever was sent and not answered is reported as unknown: at its
 * deadline, or once another leader, or a later term of the same one, has been serving for a while.
 * It is also given up if the leader answers only on another way, and other proposals wait, or if
 * the leader answers by remoting while the {@link ClientLink} that carried it has failed. A leader
 * that has been silent for a while is sent nothing more until it answers, but one message each time
 * it says that it still leads: what it did not answer may be lost. Proposals go to the replica on
 * this node, which answers quickly in every state, or to a replica that was named as the leader:
 * never to one about which nothing is known, which may be dead. A leader that was not heard for a
 * moment counts as one about which nothing is known: it may have stopped since. If the nearest
 * replica is broken, all replicas are asked who leads, and the leader's own answer ends the pause.
 */
final class ProposalPipeline {

  private static final long NEVER = Long.MAX_VALUE;

  private final PipelineEffects effects;
  private final long maxBatchBytes;
  private final LeaderTracker leader;
  private final LeaderSilence silence;
  private final PartitionLoad load = new PartitionLoad();

  private final WaitingProposals waiting = new WaitingProposals();
  private final ProposalsInFlight inFlight = new ProposalsInFlight();
  private final InflightLimit inflight = new InflightLimit();
  private boolean flushAsked;
  private long lastNumber;

  /** Not later than that of any that waits or is in flight. */
  private long earliestDeadline = NEVER;

  private ReplicaId local;
  private boolean here; // true if that one is on this node: then it is never suspected

  private boolean stopped;
  private boolean retired;
  private long resumeAt = NEVER;
  private boolean stay;
  private Duration pause = Duration.ZERO;

  /** The rejection that holds up all proposals, also those that were never sent. */
  private Rejected<byte[]> obstacle = Rejections.NO_ANSWER;

  private long termOfTarget;
  private boolean probing;
  private long tickedAt;
  private boolean trialWasTooOld;

  /** True from the moment at which the link was full until no proposal waits. */
  private boolean heldByLink;

  /**
   * Makes one that has sent nothing.
   *
   * @param maxRequestBytes the largest command; a message with several takes half of it at most
   * @param here true if the local replica is on this node
   */
  ProposalPipeline(
      ClientSettings settings,
      int maxRequestBytes,
      ReplicaId local,
      boolean here,
      RandomGenerator random,
      PipelineEffects effects) {
    this.here = here;
    this.maxBatchBytes = WriteWay.maxBatchBytes(maxRequestBytes);
    this.local = local;
    this.effects = effects;
    RetryPauses pauses = new RetryPauses(settings, random, effects::isReshaping);
    this.leader = new LeaderTracker(local, pauses, effects::look);
    this.silence = new LeaderSilence(settings, leader);
  }

  /** A new proposal. */
  void submit(PendingProposal proposal, long now) {
    if (add(proposal, now)) {
      sendWaiting(now);
    } else if (!flushAsked && maySend(now)) {
      flushAsked = true;
      effects.flushSoon();
    }
  }

  /** A new proposal that leaves with the next {@link #flush}. Returns true if it is alone. */
  boolean add(PendingProposal proposal, long now) {
    proposal.number = ++lastNumber;
    proposal.halfTime = now + (proposal.deadline - now) / 2;
    int queued = inFlight.size() + waiting.size();
    boolean alone = queued == 0;
    if (alone) {
      load.restart(now);
      heldByLink = false;
      obstacle = stopped ? obstacle : Rejections.NO_ANSWER;
    } else if (load.refuses(queued, proposal.deadline, now)) {
      complete(proposal, overloaded(now));
      return false;
    }
    if (alone && !stopped && !leader.isTarget(local) && leader.isStale(now)) {
      leader.fallBackTo(local);
    }
    waiting.add(proposal);
    watch(proposal.deadline);
    return alone;
  }

  /**
   * Answers to what was sent.
   *
   * @param first the place in the batch of the proposal that the first result is of
   */
  void answered(ProposalBatch batch, int first, List<ProposalResult<byte[]>> results, long now) {
    boolean any = false;
    for (int i = 0; i < results.size() && first + i < batch.proposals.size(); i++) {
      PendingProposal proposal = batch.proposals.get(first + i);
      if (proposal.isInFlightWith(batch)) {
        if (land(proposal)) {
          inflight.answered(batch);
        }
        answered(proposal, results.get(i), now);
        any = true;
      }
    }
    if (any) {
      listen(now);
      goOn(now);
    }
  }

  private void answered(PendingProposal proposal, ProposalResult<byte[]> result, long now) {
    if (result instanceof Rejected<byte[]> rejected) {
      rejected(proposal, rejected);
    } else {
      obstacle = Rejections.NO_ANSWER;
      complete(proposal, result);
      if (result instanceof Committed<byte[]> committed) {
        load.committed(now);
        committed(proposal, committed);
      } else {
        load.forget();
        stop();
      }
    }
  }

  /**
   * A replica knows a leader whose term has begun to serve.
   *
   * @param named the leader
   * @param term its term
   * @param itself true if the leader itself says so
   */
  void sawLeader(ReplicaId named, long term, boolean itself, long now) {
    if (term < leader.term()) {
      return;
    }
    leader.sawTerm(term);
    if (waitsOnlyForItsLink() && !leader.isTarget(named)) {
      leader.doubt();
      leader.hint(named);
      resume(now);
    } else if (inFlight.isEmpty()) {
      if (stopped && !leader.isTarget(named)) {
        leader.hint(named);
      }
      if (stopped && itself && leader.takesShortcutTo(named)) {
        leader.hint(named);
        resume(now);
      }
    } else if (isQuiet(now)) {
      if (termOfTarget == 0 && leader.isTarget(named)) {
        termOfTarget = term;
      }
      if (!leader.isTarget(named) || term > termOfTarget) {
        leader.hint(named);
        silence.replaced(UnknownReason.LEADERSHIP_LOST, now);
        probing = false;
      } else if (itself
          && (effects.isWayInDoubt() || (!waiting.isEmpty() && effects.hasChangedWay(named)))) {
        // Nothing may overtake the proposals in flight, whose deadlines can be far away.
        leader.hint(named);
        silence.replaced(UnknownReason.TIMED_OUT, now);
      } else if (itself) {
        probing = true;
        sendWaiting(now);
      }
    }
  }

  /** The replica on this node has just learned of a leader, which ends any pause. */
  void elected(ReplicaId named, long term, long now) {
    if (term >= leader.term() && stopped && inFlight.isEmpty()) {
      leader.sawTerm(term);
      leader.hint(named);
      resume(now);
    } else {
      sawLeader(named, term, false, now);
    }
  }

  boolean isIdle() {
    return inFlight.isEmpty() && waiting.isEmpty();
  }

  ReplicaId target() {
    return leader.target();
  }

  /** A read was not served by this replica: it may not lead any more. */
  void doubt(ReplicaId replica) {
    if (leader.isSure() && leader.isTarget(replica)) {
      leader.fallBackTo(inFlight.isEmpty() ? local : replica);
    }
  }

  /** Time has passed: to be called when {@link #nextDeadline} has come. */
  void tick(long now) {
    expire(now);
    if (stopped && inFlight.isEmpty() && now >= resumeAt) {
      resume(now);
    }
    sendWaiting(now);
    tickedAt = now;
    if (!inFlight.isEmpty() && isQuiet(now)) {
      if (silence.isGraceOver(now)) {
        giveUp(silence.reason());
        goOn(now);
      } else {
        silence.look(effects, now);
      }
    }
  }

  /** When to call {@link #tick}: monotonic nanoseconds, or {@link Long#MAX_VALUE}. */
  long nextDeadline() {
    long next = inFlight.isEmpty() && waiting.isEmpty() ? NEVER : earliestDeadline;
    if (inFlight.isEmpty()) {
      return stopped ? Math.min(next, resumeAt) : next;
    }
    if (!stopped && !waiting.isEmpty() && inflight.allowAnotherAt() > tickedAt) {
      next = Math.min(next, inflight.allowAnotherAt());
    }
    if (!here || !leader.isTarget(local)) {
      next = Math.min(next, silence.nextDeadline(effects.isWayBroken()));
    }
    return next;
  }

  /** See {@link LeaderTracker#takeStandIn}. */
  @Nullable ReplicaId takeStandIn() {
    return leader.takeStandIn();
  }

  /** The leader, if it is known. */
  Optional<ReplicaId> leader() {
    return leader.isSure() ? Optional.of(leader.target()) : Optional.empty();
  }

  /**
   * The replicas have changed.
   *
   * @param nearest the replica to ask first from now on
   * @param isHere true if that one is on this node
   */
  void follow(ReplicaId nearest, boolean isHere) {
    if (inFlight.isEmpty()) { // Otherwise the target must remain the replica that owes the answers.
      leader.replace(local, nearest);
    }
    local = nearest;
    here = isHere;
  }

  /** Sends nothing any more. Answers and deadlines still count. */
  void retire() {
    retired = true;
  }

  /** Tells whether no answer or timeout would show that the leader was replaced. */
  boolean waitsOnlyForItsLink() {
    return heldByLink && !stopped && inFlight.isEmpty() && !waiting.isEmpty();
  }

  boolean awaitsAnswers() {
    return !inFlight.isEmpty();
  }

  /** Takes out the proposals that wait to be sent, also again, in their order. */
  List<PendingProposal> takeWaiting() {
    return waiting.takeFirst(Integer.MAX_VALUE, Long.MAX_VALUE);
  }

  /** Ends everything: what was sent is unknown, what was not is rejected. */
  void close() {
    giveUp(UnknownReason.STOPPED);
    takeWaiting().forEach(proposal -> complete(proposal, Rejections.NODE_STOPPED));
  }

  private boolean maySend(long now) {
    if (stopped || retired || inFlight.isEmpty()) {
      return !stopped && !retired;
    }
    return (probing || (leader.isSure() && !isQuiet(now) && load.room(inFlight.size()) > 0))
        && (inflight.allowAnother(waiting.size(), now) || waiting.bytes() >= maxBatchBytes);
  }

  /** Silent for too long. The replica on this node needs no suspicion: it answers for itself. */
  private boolean isQuiet(long now) {
    return (!here || !leader.isTarget(local)) && (silence.isSuspect(now) || effects.isWayBroken());
  }

  private void listen(long now) {
    silence.restart(now);
    probing = false;
    termOfTarget = 0;
  }

  /** It is answered, or will not be. Returns whether that is so for all of its batch. */
  private boolean land(PendingProposal proposal) {
    ProposalBatch batch = batchOf(proposal);
    if (!inFlight.removeOneOf(batch)) {
      return false;
    }
    effects.settled(batch);
    return true;
  }

  private static ProposalBatch batchOf(PendingProposal sent) {
    return Objects.requireNonNull(sent.batch);
  }

  private void committed(PendingProposal proposal, Committed<byte[]> committed) {
    leader.sawTerm(committed.token().term());
    if (!stopped && leader.isTarget(batchOf(proposal).to)) {
      leader.served(true);
    }
  }

  private void rejected(PendingProposal proposal, Rejected<byte[]> rejected) {
    if (!Retries.isWorthwhile(rejected)) {
      complete(proposal, rejected);
      return;
    }
    obstacle = Retries.toReport(obstacle, rejected);
    proposal.lastRejection = obstacle;
    ReplicaId sender = batchOf(proposal).to;
    leader.hintFrom(rejected, sender);
    proposal.state = PendingProposal.State.WAITING;
    proposal.batch = null; // Another pipeline may send it while its old batch is still open.
    waiting.putBack(proposal);
    stop();
    stay = rejected.reason() == RejectReason.OVERLOADED;
    if (stay) {
      load.overloaded();
    } else {
      load.forget();
    }
    Duration wait = leader.rejected(rejected, sender, sender.equals(local));
    if (wait.compareTo(pause) > 0) {
      pause = wait;
    }
  }

  private void stop() {
    stopped = true;
    leader.doubt();
    resumeAt = NEVER;
  }

  private void goOn(long now) {
    if (!stopped) {
      sendWaiting(now);
    } else if (inFlight.isEmpty()) {
      planResume(now);
    }
  }

  private void planResume(long now) {
    if (load.drained() && !leader.hasHint()) {
      resumeAt = now;
    } else {
      resumeAt = now + leader.pause(leader.hasHint(), pause);
      leader.moveTo(leader.hintOr(stay ? leader.target() : local));
    }
    pause = Duration.ZERO;
    stay = false;
    if (resumeAt <= now) {
      resume(now);
    }
  }

  private void resume(long now) {
    leader.resumeWith(leader.hintOr(leader.target()));
    stopped = false;
    resumeAt = NEVER;
    sendWaiting(now);
  }

  /** Sends what may leave, as {@link PipelineEffects#flushSoon} asked for. */
  void flush(long now) {
    flushAsked = false;
    sendWaiting(now);
  }

  private void sendWaiting(long now) {
    expire(now);
    if (trialWasTooOld && maySend(now)) {
      trialWasTooOld = false;
      waiting.takeIf(proposal -> proposal.halfTime <= now).forEach(old -> rejectUnsent(old, now));
    }
    if (waitsOnlyForItsLink() && effects.hasChangedWay(leader.target())) {
      leader.doubt(); // A relay has room even if the leader is dead, so one proposal goes first.
    }
    while (!waiting.isEmpty() && maySend(now) && mayFollow() && mayUseLink(now)) {
      int most = leader.isSure() ? Math.max(1, load.room(inFlight.size())) : 1;
      send(new ProposalBatch(waiting.takeFirst(most, maxBatchBytes), leader.target()), now);
    }
    heldByLink &= !waiting.isEmpty();
  }

  /** Proposals that need another way wait until nothing is in flight that they could overtake. */
  private boolean mayFollow() {
    return inFlight.isEmpty() || effects.mayFollow(waiting.bytes());
  }

  /**
   * Tells whether the link has room, and a proposal is left for it. If a link stays full, the
   * oldest proposal is always about to expire, and would only waste the link.
   */
  private boolean mayUseLink(long now) {
    if (!effects.hasRoom(leader.target())) {
      heldByLink = true;
      return false;
    }
    while (heldByLink && !waiting.isEmpty() && isTooOldForAFullLink(waiting.first(), now)) {
      rejectUnsent(waiting.takeFirst(1, 0).get(0), now);
    }
    return !waiting.isEmpty();
  }

  private boolean isTooOldForAFullLink(PendingProposal proposal, long now) {
    return proposal.halfTime <= now
        && proposal.deadline - now < effects.timeWhenFull(leader.target());
  }

  private void send(ProposalBatch batch, long now) {
    if (inFlight.isEmpty()) {
      listen(now);
    }
    probing = false;
    inflight.sent(batch, now);
    inFlight.add(batch);
    effects.send(batch);
  }

  /** Proposals that wait were not sent; those in flight may be committed all the same. */
  private void expire(long now) {
    if (earliestDeadline > now) {
      return;
    }
    earliestDeadline = NEVER;
    waiting.takeIf(proposal -> isDue(proposal, now)).forEach(due -> rejectUnsent(due, now));
    List<PendingProposal> sent =
        inFlight.toList().stream().filter(proposal -> isDue(proposal, now)).toList();
    if (!sent.isEmpty()) {
      trialWasTooOld = !leader.isSure() && sent.get(0).halfTime <= leader.silentSince();
      lose(sent, UnknownReason.TIMED_OUT);
      goOn(now);
    }
  }

  private void rejectUnsent(PendingProposal proposal, long now) {
    Rejected<byte[]> own = proposal.lastRejection;
    if (own != null) {
      complete(proposal, Retries.toReport(own, obstacle));
    } else {
      complete(
          proposal, heldByLink || load.holdsBack(inFlight.size()) ? overloaded(now) : obstacle);
    }
  }

  private boolean isDue(PendingProposal proposal, long now) {
    if (proposal.deadline <= now) {
      return true;
    }
    watch(proposal.deadline);
    return false;
  }

  private void watch(long deadline) {
    earliestDeadline = Math.min(earliestDeadline, deadline);
  }

  private void giveUp(UnknownReason reason) {
    load.forget();
    lose(inFlight.toList(), reason);
  }

  private void lose(List<PendingProposal> sent, UnknownReason reason) {
    for (PendingProposal proposal : sent) {
      if (land(proposal)) {
        inflight.givenUp(batchOf(proposal));
      }
      if (batchOf(proposal).to.equals(local)) {
        leader.silent(local);
      }
      complete(proposal, new Unknown<>(reason));
    }
    stop();
  }

  private Rejected<byte[]> overloaded(long now) {
    Duration retryAfter = load.retryAfter(inFlight.size() + waiting.size(), now);
    return new Rejected<>(RejectReason.OVERLOADED, Optional.of(leader.target()), retryAfter);
  }

  private void complete(PendingProposal proposal, ProposalResult<byte[]> result) {
    proposal.state = PendingProposal.State.DONE;
    effects.complete(proposal, result);
  }
}
