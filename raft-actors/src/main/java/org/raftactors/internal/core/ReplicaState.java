package org.raftactors.internal.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.VoteResponse;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.Outbox;
import org.raftactors.internal.core.write.WritePipeline;

/**
 * State that the parts of a replica share: hard state, log, role, leader, commit index, the clock
 * reading of the current step and the effects of it. Changed by the parts of the core only, within
 * a step.
 */
final class ReplicaState {

  static final long NEVER = Long.MAX_VALUE;

  /**
   * No honest cluster gets here; a message that claims more is damaged or malicious (scenario 16).
   */
  static final long HIGHEST_TERM = 1L << 62;

  /**
   * Election time-outs that a replica leaves to the others if it could not serve clients, and as
   * many if it led and got nowhere.
   */
  private static final int YIELDED_TIMEOUTS = 3;

  /**
   * The same for one that does not know the time of the log. Every majority has a replica whose log
   * is as long and who wrote its last entry itself; that one knows.
   */
  private static final int YIELDED_WITHOUT_TIME = 50;

  /** Divisor of a replica's share of memory that gives its spare bytes. */
  private static final int SPARE_PART = 64;

  final CoreSettings settings;
  final ReplicaId self;
  final RaftLog log;
  final WritePipeline pipeline;
  final Outbox outbox;
  final OwnMachine machine;
  final Replay replay = new Replay();
  final LogClock clock;
  final VotePromise promise;
  final Caution caution = new Caution(this);
  final EmptyStart emptyStart = new EmptyStart(this);

  private final RandomGenerator random;
  private List<Effect> effects = new ArrayList<>();
  private CoreObserver observer = CoreObserver.NONE;

  /**
   * The time of the last entry is unknown: that came with a snapshot which is lost, or not read
   * yet. Later entries would perhaps be stamped with an earlier time.
   */
  private boolean timeLost;

  private HardState hardState;

  private Role role = Role.FOLLOWER;
  private @Nullable ReplicaId leader;
  private boolean published;
  private long announcedTerm;
  private long commitIndex;

  /** Bytes that the tail of the log may take in memory; never more than the settings allow. */
  private long tailBytes;

  private long backlogLimit = Long.MAX_VALUE;

  /** Bytes of the tail for applied entries that no other replica needs. */
  private long spareBytes;

  private boolean hasReaders;

  private long now;
  private long electionTimeout;
  private long electionDeadline;
  private long lastLeaderContact = Long.MIN_VALUE;

  /** True from a missed {@link LeaderProbe} until a leader is heard. */
  private boolean leaderMissedProbes;

  /** True from a refused vote until a leader is heard. */
  private boolean refusedShorterLog;

  /** Time-outs left to others since a leader was heard or somebody was voted for. */
  private int yieldedTimeouts;

  private boolean avoidsLeading;

  /** The term in which this replica led and got nowhere, if that was the last. */
  private long asideFromTerm = -1;

  /** Everything up to here is known to equal the log of the leader of this term. */
  private long verifiedIndex;

  ReplicaState(
      CoreSettings settings,
      ReplicaId self,
      DurableState durable,
      RaftLog log,
      RandomGenerator random,
      long now) {
    this.settings = settings;
    this.tailBytes = settings.tailBytes();
    this.spareBytes = settings.maxAppendBytes();
    this.self = self;
    this.log = log;
    this.random = random;
    this.now = now;
    this.pipeline = new WritePipeline(durable);
    this.machine = new OwnMachine(settings);
    this.clock = new LogClock(self, durable.lastTimestampMillis(), now);
    this.promise = new VotePromise(settings, durable.hardState().term(), now);
    this.outbox =
        new Outbox(pipeline, (to, message) -> effects.add(new Effect.Send(to, withClock(message))));
    this.hardState = durable.hardState();
    this.timeLost = durable.isBaseReceived();
    this.announcedTerm = durable.hardState().term();
    this.commitIndex = durable.commitHint();
    this.verifiedIndex = durable.commitHint();
    drawElectionTimeout();
  }

  void beginStep(long time) {
    now = Math.max(now, time);
  }

  /** {@return true if the limit is now lower than before} */
  boolean limitTail(long bytes) {
    long before = tailBytes;
    long spareBefore = spareBytes;
    spareBytes = Math.min(settings.maxAppendBytes(), bytes / SPARE_PART);
    tailBytes = Math.min(settings.tailBytes(), Math.max(bytes, settings.maxAppendBytes()));
    return tailBytes < before || spareBytes < spareBefore;
  }

  void limitBacklog(long bytes) {
    backlogLimit = bytes;
  }

  long maxUncommittedBytes() {
    return Math.min(settings.maxUncommittedBytes(), backlogLimit);
  }

  long maxApplyBacklogBytes() {
    return Math.min(settings.maxApplyBacklogBytes(), backlogLimit);
  }

  long spareBytes() {
    return Math.min(tailBytes, hasReaders ? settings.maxAppendBytes() : spareBytes);
  }

  void expectReaders(boolean expected) {
    hasReaders = expected;
  }

  long tailBytes() {
    return tailBytes;
  }

  long now() {
    return now;
  }

  CoreObserver observer() {
    return observer;
  }

  void observe(CoreObserver newObserver) {
    observer = newObserver;
  }

  void effect(Effect effect) {
    effects.add(effect);
  }

  /** If executing one fails, those behind it stay: somebody waits for each answer among them. */
  void takeEffects(Consumer<Effect> executor) {
    if (effects.isEmpty()) {
      return;
    }
    List<Effect> taken = effects;
    effects = new ArrayList<>();
    int executed = 0;
    try {
      while (executed < taken.size()) {
        executor.accept(taken.get(executed++));
      }
    } finally {
      if (executed < taken.size()) {
        effects.addAll(0, taken.subList(executed, taken.size()));
      }
    }
  }

  /** The latest configuration of the log counts, committed or not (rule 11). */
  Configuration configuration() {
    return log.configurations().latest();
  }

  boolean isStateMissing() {
    return machine.isMissing();
  }

  /** A state machine that is starting may yet find that its state is lost. */
  boolean isStateless() {
    return isStateMissing() || machine.isStarting();
  }

  /** The generation at an index. Below the base only the first one is certain. */
  long generationAt(long index) {
    return index < log.terms().baseIndex()
        ? Fence.INITIAL.generation()
        : log.configurations().at(index).fence().generation();
  }

  /** Returns whether it may stand for election now, and be leader. */
  boolean mayCampaign() {
    boolean votes = isVoter() || log.configurations().at(commitIndex).isVoter(self);
    return (votes || refusedShorterLog) && !isStorageSlow();
  }

  /**
   * A candidate has shown the end of its log. If that is behind the own one, it gets no vote here.
   * Perhaps no voter has what is here: a learner that blocks every election must win one itself.
   */
  void candidateShows(LogPosition last) {
    refusedShorterLog |= !last.isAtLeastAsUpToDateAs(log.last());
  }

  /**
   * Returns whether its state machine can answer clients; who cannot leads only if nobody else
   * does. The only voter lets clients wait for a long call: nobody else could serve them.
   */
  boolean canServe() {
    MachineCondition condition = machine.condition(now);
    return condition == MachineCondition.SERVING
        || (condition == MachineCondition.STALLED && isOnlyVoter());
  }

  /**
   * True if clients would be served soon if it led. One that still applies its log after a start
   * leads only if nobody else does, and serves when that is done.
   */
  boolean isReadyToLead() {
    boolean replays =
        !isOnlyVoter() && replay.lasts(commitIndex, now, settings.electionTimeoutMin());
    return (canServe() || machine.awaitsOnlyALeader(now)) && !replays && !timeLost;
  }

  boolean isOnlyVoter() {
    return isVoter() && configuration().hasOneVoter();
  }

  /** The reason for which a request for the state machine is refused while that cannot serve. */
  Refusal refusalWithoutMachine() {
    return isLeader() ? Refusal.TRANSFERRING : Refusal.NOT_LEADER;
  }

  /**
   * Returns whether the election time-out that has passed is left to those who can serve clients.
   * Not for ever: perhaps this log is the only one that may win.
   */
  boolean yieldsTimeout() {
    int yielded = timeoutsToYield();
    return yielded > 0 && ++yieldedTimeouts <= yielded;
  }

  /** Returns 0 if this replica would be as good a leader as any other. */
  int timeoutsToYield() {
    int yielded = isReadyToLead() ? 0 : YIELDED_TIMEOUTS;
    if (avoidsLeading && !isOnlyVoter()) {
      yielded += YIELDED_TIMEOUTS;
    }
    if (asideFromTerm == term()) {
      yielded += YIELDED_TIMEOUTS;
    }
    if (timeLost) {
      yielded = YIELDED_WITHOUT_TIME;
    }
    return yielded;
  }

  void avoidLeading(boolean avoid) {
    avoidsLeading = avoid;
  }

  /** This leader got nowhere: others, who may, go first. */
  void stepAside() {
    asideFromTerm = term();
    yieldedTimeouts = 0;
  }

  boolean isVoter() {
    return configuration().isVoter(self);
  }

  HardState hardState() {
    return hardState;
  }

  long term() {
    return hardState.term();
  }

  Role role() {
    return role;
  }

  boolean isLeader() {
    return role == Role.LEADER;
  }

  @Nullable ReplicaId leader() {
    return leader;
  }

  boolean isPublished() {
    return published;
  }

  long commitIndex() {
    return commitIndex;
  }

  void commitTo(long index) {
    commitIndex = Math.max(commitIndex, index);
  }

  long verifiedIndex() {
    return verifiedIndex;
  }

  void verifiedTo(long index) {
    verifiedIndex = Math.max(verifiedIndex, index);
  }

  /** The timestamp of entries that a leader appends now. */
  long nextTimestamp() {
    return clock.advance(configuration(), now);
  }

  void sawTimestamp(long millis) {
    timeLost = false;
    clock.saw(millis, now);
  }

  /** The state machine has applied entries up to a time; 0 if it does not know which. */
  void appliedBefore(long millis) {
    timeLost &= millis <= clock.millis();
    clock.notBefore(millis, now);
  }

  /** A leader learns the clocks of the others from what they answer anyway. */
  private RaftMessage withClock(RaftMessage message) {
    if (message instanceof HeartbeatAck ack) {
      return new HeartbeatAck(
          ack.term(),
          ack.round(),
          clock.wallClock(now),
          ack.promiseNanos(),
          ack.stateless(),
          false,
          clock.hasLeapt());
    } else if (message instanceof VoteResponse vote && vote.granted()) {
      return new VoteResponse(vote.term(), true, clock.wallClock(now));
    }
    return message;
  }

  /** Enters a term: whatever an older one promised and did not send stays unsent. */
  void enterTerm(long term, @Nullable ReplicaId vote) {
    hardState = new HardState(term, emptyStart.abstains() ? EmptyStart.NOBODY : vote);
    outbox.termChanged();
    verifiedIndex = commitIndex;
  }

  void vote(ReplicaId candidate) {
    hardState = new HardState(hardState.term(), candidate);
    yieldedTimeouts = 0;
  }

  void become(Role newRole, @Nullable ReplicaId newLeader, boolean newPublished) {
    boolean same =
        role == newRole
            && Objects.equals(leader, newLeader)
            && published == newPublished
            && announcedTerm == term();
    announcedTerm = term();
    boolean lostLeader = newRole == Role.FOLLOWER && newLeader == null && leader != null;
    role = newRole;
    leader = newLeader;
    published = newPublished;
    if (lostLeader) {
      lastLeaderContact = Long.MIN_VALUE;
    }
    if (!same) {
      effect(new Effect.LeadershipChanged(term(), role, leader, published));
    }
  }

  /** A leader of this term was heard. */
  void leaderContact() {
    leaderMissedProbes = false;
    lastLeaderContact = now;
    refusedShorterLog = false;
    yieldedTimeouts = 0;
    electionDeadline = now + electionTimeout;
  }

  void leaderMissedProbes() {
    leaderMissedProbes = true;
  }

  /** Leader stickiness (thesis 4.2.3): a replica that has a leader helps nobody to depose it. */
  boolean hasFreshLeader() {
    return isLeader()
        || (lastLeaderContact != Long.MIN_VALUE
            && !leaderMissedProbes
            && now - lastLeaderContact < settings.electionTimeoutMin());
  }

  /** A new time-out from the full range, for each attempt (rule 10). */
  void drawElectionTimeout() {
    electionTimeout = random.nextLong(settings.electionTimeoutMin(), settings.electionTimeoutMax());
    electionDeadline = now + electionTimeout;
  }

  /** Moves the end of the election timeout, but not before the end of a promise. */
  void campaignAt(long time) {
    electionDeadline = Math.max(time, promise.until());
  }

  long electionTimeout() {
    return electionTimeout;
  }

  /** Time since a leader was heard; 0 at the leader, -1 if unknown. */
  long leaderSilence() {
    if (isLeader()) {
      return 0;
    }
    return lastLeaderContact == Long.MIN_VALUE ? -1 : now - lastLeaderContact;
  }

  long electionDeadline() {
    return electionDeadline;
  }

  /**
   * The disk has not answered for an election timeout: this replica must not lead, nor help others
   * to.
   */
  boolean isStorageSlow() {
    return pipeline.writeAge(now) >= settings.electionTimeoutMin();
  }
}
