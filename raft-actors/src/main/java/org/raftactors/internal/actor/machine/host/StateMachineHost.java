package org.raftactors.internal.actor.machine.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.StateMachine;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.SnapshotSource;
import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.actor.machine.answering.HostAnswers;
import org.raftactors.internal.actor.machine.answering.ReadQueue;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.answering.WaitingCommand;
import org.raftactors.internal.actor.machine.applying.BatchBudget;
import org.raftactors.internal.actor.machine.applying.ChangedKeys;
import org.raftactors.internal.actor.machine.applying.CommandCalls;
import org.raftactors.internal.actor.machine.applying.DigestReports;
import org.raftactors.internal.actor.machine.applying.EntryContext;
import org.raftactors.internal.actor.machine.applying.ExactlyOnceApplier;
import org.raftactors.internal.actor.machine.applying.Undecodable;
import org.raftactors.internal.actor.machine.evaluating.Evaluation;
import org.raftactors.internal.actor.machine.starting.Checkpoints;
import org.raftactors.internal.actor.machine.starting.ExactlyOnceReplay;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.actor.machine.starting.ReplayCheck;
import org.raftactors.internal.actor.machine.starting.StoredResults;
import org.raftactors.internal.commands.apply.Applied;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.commands.recording.ResultStore;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.reshape.SourceStaged;
import org.raftactors.internal.commands.snapshot.RestoreOutcome;
import org.raftactors.internal.commands.snapshot.SnapshotEvent;
import org.raftactors.internal.commands.snapshot.SnapshotTaker;
import org.raftactors.internal.commands.snapshot.UnusableSnapshotException;
import org.raftactors.internal.core.ApplyBatch;
import org.raftactors.internal.core.Round;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.post.WatchRequest;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.support.codec.bounded.Replaying;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.StateSize;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the application's state machine: applies batches in log order, answers their proposers,
 * serves queries from what it has applied. Whatever the state machine throws while it applies ends
 * this actor and so the replica: an entry is never skipped. A query that it cannot answer is
 * rejected.
 *
 * <p>A command that the codec cannot read is no such failure: other replicas may have applied it.
 * The host is blocked there, answers from what it has applied, and goes on after a restart with
 * code that reads it, or with a snapshot that includes it.
 *
 * <p>If outcomes are recorded, commands run only in an {@link Evaluation}, where an exception fails
 * one request.
 *
 * <p>A batch ends early when what it has produced fills its share of the {@link BatchBudget}.
 *
 * <p>An entry that changes the fence is a batch of its own. Before a split or merge the host pauses
 * until no view is open. Without the source of a merge it is blocked until that or a snapshot
 * comes.
 *
 * <p>Owner of the state machine; nothing of it is durable but what the state machine itself keeps.
 * After a crash a fresh one is fed from the newest snapshot and the log. While it takes over the
 * state of a received snapshot there is none: then nothing is applied and reads are refused.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class StateMachineHost<C, Q, R> {

  /**
   * The rest of the replica, as far as the host's thread may touch it.
   *
   * @param ledTerm the term in which the replica leads, and -1 while it does not
   * @param sized told the size of the state, null while that is unknown
   * @param stored told the bytes that the state machine's own storage takes
   * @param readRejected told of each read that has waited too long
   * @param replay knows what the replica had written before this start
   */
  public record Surroundings(
      LongSupplier ledTerm,
      Consumer<@Nullable StateSize> sized,
      LongConsumer stored,
      Runnable readRejected,
      ReplayCheck replay) {

    BooleanSupplier leads() {
      return () -> ledTerm.getAsLong() >= 0;
    }
  }

  private static final Logger logger = LoggerFactory.getLogger(StateMachineHost.class);

  private final ActorContext<HostMessage> actor;
  private final ActorRef<RaftPartition.Command> shell;
  private final ReplicaBlueprint<C, Q, R> blueprint;
  private final String label;
  private final Tenancy tenancy;
  private final UnansweredRequests.Progress progress;
  private final HostAnswers<Q, R> answers;
  private final SnapshotSource source;
  private final ChangedKeys<C> keys;
  private final CommandCalls<C, R> calls;
  private final ExactlyOnceApplier<C, R> hosted;
  private final DigestReports digests;
  private final Checkpoints checkpoints;
  private final HostViews views;
  private final HostTasks tasks;
  private final HostReads reads;
  private final Reshaper<C, Q, R> reshaper;
  private final BackgroundDuties duties;
  private final Surroundings replica;
  private final MachineFacts facts;
  private final BatchBudget.Share produced;
  private final HostWriteBehind behind;
  private final boolean divisible;

  /** Position of the last entry that is applied. */
  private LogPosition position;

  /** When the last entries were handed over. A leader has had at least its term's first entry. */
  private long appliedAt;

  /** The monotonic time at which the evaluation of the last round ended. */
  private long evaluatedAt = Long.MIN_VALUE;

  /** A committed entry that cannot be applied stands behind {@link #position}. */
  private boolean blocked;

  /** The letters wait, because no majority has this state. */
  private boolean disputed;

  /** The source of the merge at which it is blocked, if it is. */
  private @Nullable MergeSource lacked;

  /** Null while another state is taken over. */
  private @Nullable StateMachine<C, Q, R> stateMachine;

  private StateMachineHost(
      ActorContext<HostMessage> actor,
      RecoveredStateMachine<C, Q, R> start,
      UnansweredRequests.Progress progress,
      ActorRef<RaftPartition.Command> shell,
      Surroundings replica) {
    this.actor = actor;
    this.shell = shell;
    this.blueprint = start.blueprint();
    this.label = blueprint.label();
    this.tenancy = start.tenancy();
    this.progress = progress;
    this.position = start.position();
    this.answers = new HostAnswers<>(blueprint, start.traits(), actor.getSystem(), progress);
    this.source =
        new SnapshotSource(
            blueprint.spec(), start.origin(), blueprint.environment().clock()::wallClockMillis);
    boolean mayRefuseKeys =
        start.traits().rebuildable()
            && (start.hosted().range().isPresent() || blueprint.node().initialRange().isPresent());
    this.keys = new ChangedKeys<>(blueprint.codecs(), mayRefuseKeys);
    this.calls = new CommandCalls<>(blueprint, progress, keys, actor.getSystem());
    this.hosted = new ExactlyOnceApplier<>(start, calls, answers, progress, actor.getSystem());
    this.digests = new DigestReports(start, shell);
    this.checkpoints = new Checkpoints(start);
    this.views = new HostViews(start, source, progress, actor.getSystem());
    this.tasks = new HostTasks(actor, label, this::handle);
    this.reads =
        new HostReads(
            progress.reads(),
            tasks,
            blueprint.environment().clock(),
            replica.leads(),
            tasks.apart(this::onQuery),
            this::onLateQuery);
    this.reshaper = new Reshaper<>(actor.getSystem(), start, tasks, replica.leads(), this::review);
    this.facts = new MachineFacts(blueprint, replica.stored());
    var state =
        new BackgroundDuties.HostState(
            replica.ledTerm(),
            () -> position.term(),
            source::timestampMillis,
            () -> facts.rangeOf(hosted.state()),
            () -> source.fence().sealed() || disputed || isUnchecked());
    this.duties = new BackgroundDuties(actor, shell, start, tasks, answers, state);
    this.replica = replica;
    this.produced = BatchBudget.get(actor.getSystem()).join();
    this.behind =
        new HostWriteBehind(
            label, produced, tasks, progress, blueprint.environment().clock()::nanos);
    if (start.traits().rebuildable()) {
      source.sparePeriodicSnapshots();
    }
    this.divisible = start.traits().divisible();
    this.stateMachine = start.stateMachine();
  }

  /**
   * The behavior.
   *
   * @param start the state machine, which belongs to this actor from now on
   * @param progress asked before each answer
   * @param shell told after each batch
   */
  public static <C, Q, R> Behavior<HostMessage> create(
      RecoveredStateMachine<C, Q, R> start,
      UnansweredRequests.Progress progress,
      ActorRef<RaftPartition.Command> shell,
      Surroundings replica) {
    return Behaviors.setup(
        context -> {
          StateMachineHost<C, Q, R> host =
              new StateMachineHost<>(context, start, progress, shell, replica);
          // The replica may have ended before its child began.
          boolean mayBegin = start.tenancy().begin(Tenancy.Use.RUNNING);
          return mayBegin
              ? host.tasks.behavior(() -> host.begin(start.ahead()), host::onStop)
              : Behaviors.stopped();
        });
  }

  private void begin(ExactlyOnceReplay.@Nullable Ahead ahead) {

    if (ahead != null) {
      source.beganAheadOf(ahead.savedGeneration(), ahead.unsaved());
      ahead.unsavedSinceMillis().ifPresent(source::unsavedSince);
      ahead.seeds().forEach(reshaper::takeUp);
    }
    if (ahead != null && ahead.missing() != null) {
      stateMachine = null;
      lack(ahead.missing());
    } else if (position.index() > 0
        || source.fence().equals(Fence.INITIAL)) { // else its state is lost
      facts.tellRange(Objects.requireNonNull(stateMachine), hosted.state());
      digests.startAt(position.index(), hosted.state().writes());
      fenceApplied();
    }
    review();
  }

  private void handle(HostMessage message) {
    if (message instanceof HostMessage.Apply apply) {
      onApply(apply.batch());
      reads.wrote(false);
    } else if (message instanceof HostMessage.Evaluate evaluate) {
      if (!duties.post.callers.holds(evaluate.round())) {
        shell.tell(new ShellMessage.Evaluated(evaluate.round(), evaluate(evaluate.round())));
        reads.wrote(true);
      }
    } else if (message instanceof HostMessage.Query query) {
      reads.add(query.place());
    } else if (message instanceof HostMessage.TurnOfReads) {
      reads.takeTurn();
    } else if (message instanceof HostMessage.Attach attach) {
      source.attach(attach.taker(), attach.policy());
    } else if (message instanceof HostMessage.TakeView take) {
      take.replyTo().tell(views.next(() -> view(take.anyway())));
    } else if (message instanceof HostMessage.Follow follow) {
      views.follow(follow.reservation(), position);
    } else if (message instanceof HostMessage.Saved saved) {
      source.saved(saved.sizeBytes());
      facts.askSize(stateMachine);
      review();
    } else if (message instanceof HostMessage.Install install) {
      onInstall(install);
    } else if (message instanceof HostMessage.Complete complete) {
      shell.tell(
          new ShellMessage.Completed(
              complete.number(), hosted.state().complete(complete.decision())));
    } else if (message instanceof HostMessage.FindKnown find) {
      shell.tell(new ShellMessage.Known(find.number(), hosted.state().knows(find.requests())));
    } else if (message instanceof HostMessage.FindDue find) {
      List<ExactlyOnceEntry> due =
          new ArrayList<>(hosted.due(find.logMillis(), find.maxCount(), find.maxBytes()));
      boolean serves = stateMachine != null && !blocked;
      progress.scheduledMillis(serves ? duties.post.addDue(find.logMillis(), due) : Long.MAX_VALUE);
      shell.tell(new ShellMessage.Due(due));
    } else if (message instanceof HostMessage.Compacted compacted) {
      hosted.compactedTo(compacted.index());
    } else if (message instanceof HostMessage.Staged staged) {
      onStaged(staged.notice());
    } else if (message instanceof HostMessage.Resume) {
      onResume();
    } else if (message instanceof HostMessage.Disputed notice) {
      disputed = notice.disputed();
      holdChanged();
    } else {
      throw new IllegalArgumentException("not a message of a running host: " + message.getClass());
    }
  }

  /**
   * Evaluates nothing from a state that is in doubt, because all replicas would take the results.
   */
  private List<Payload> evaluate(Round round) {
    Recorder recorder = stateMachine == null ? null : tenancy.recorder();
    LogEntry first = round.entries().get(0);
    if (recorder == null
        || blocked
        || disputed
        || isUnchecked()
        || first.index() != position.index() + 1) {
      return List.of();
    }
    progress.otherCall(true);
    ReplicaClock clock = blueprint.environment().clock();
    long quietMillis = Duration.ofNanos(clock.nanos() - appliedAt).toMillis();
    Post post = Objects.requireNonNull(tenancy.post());
    post.watchCallers(duties.post::admitsOfCaller);
    var evaluation =
        new Evaluation<>(
            round,
            clock,
            quietMillis,
            contextAt(first),
            hosted,
            calls,
            recorder,
            post,
            tenancy.mayWriteNewestFormats(blueprint.node()));
    List<Payload> records = evaluation.run(produced, evaluatedAt, duties.post.callers::mayRun);
    evaluatedAt = clock.nanos();
    Optional.ofNullable(evaluation.returned()).ifPresent(duties.post::commandReturned);
    progress.otherCall(false);
    return records;
  }

  private EntryContext contextAt(LogEntry first) {
    return new EntryContext(
        blueprint.spec().partition(),
        source.fence().generation(),
        keys.watching(hosted.state().ownedKeys(blueprint.node()::initialRange)),
        first,
        produced);
  }

  private void onApply(ApplyBatch batch) {
    if (blocked) {
      return; // the shell answers who waits
    }
    StateMachine<C, Q, R> machine = stateMachine;
    if (machine == null) {
      throw new StateMachineFailure(
          FailureCode.MACHINE_FAILED, label + " is to apply entries while it takes a state over");
    }
    List<LogEntry> entries = batch.entries();
    EntryContext context = contextAt(entries.get(0)).with(behind);
    ReplicaClock clock = blueprint.environment().clock();
    appliedAt = clock.nanos();
    int count = 0;
    try {
      while (count < entries.size() && !source.changesFence(entries.get(count))) {
        if (produced.isFull()) {
          endBatch(machine, batch, count);
        }
        if (waitsForViewBefore(machine, batch, count)) {
          return;
        }
        LogEntry entry = entries.get(count);
        Object waiter = batch.waiters()[count];
        Applied<R> result = apply(machine, context.at(entry), entry, waiter);
        if (waiter != null) {
          produced.addResult(answers.prepare(waiter, result, entry));
        }
        Outcome outcome = result.outcome();
        if (outcome != null && tenancy.results() != null) {
          produced.addResult(outcome.resultBytes()); // The store gets a copy.
        }
        count++;
        applied(entry);
        checkpoints.applied(entry, hosted.state(), count == entries.size());
      }
      endBatch(machine, batch, count);
      source.took(clock.nanos() - appliedAt);
      if (count < entries.size()) {
        reshape(machine, rest(batch, count));
      }
      review();
    } catch (Undecodable e) {
      endBatch(machine, batch, count);
      boolean wasUnchecked = isUnchecked();
      blocked = true;
      if (wasUnchecked) {
        holdChanged();
      }
      logger.debug("{} cannot read entry {}", label, e.told().index(), LogText.redact(e));
      shell.tell(e.told());
    }
  }

  private Applied<R> apply(
      StateMachine<C, Q, R> machine, EntryContext at, LogEntry entry, @Nullable Object waiter)
      throws Undecodable {
    count(entry);
    hosted.continueTracesOf(waiter);
    if (entry.kind() == EntryKind.HOSTED) {
      return hosted.apply(machine, at, entry, waiter);
    }
    hosted.state().pass(entry);
    return entry.kind() == EntryKind.COMMAND
        ? hosted.applyPlain(machine, at, entry, command(entry, waiter))
        : new Applied.Returned<>(null);
  }

  private void applied(LogEntry entry) {
    ReplayCheck replay = replica.replay();
    if (replay.differsAt(entry.index(), hosted.state().writes())) {
      throw replay.failure(label);
    }
    digests.applied(entry.index(), source, hosted.state().writes());
  }

  /** True while a replay may yet turn out to differ from what the replica wrote before. */
  private boolean isUnchecked() {
    return replica.replay().distrusts(position.index());
  }

  private void count(LogEntry entry) {
    if (!source.add(entry)) {
      throw new StateMachineFailure(
          FailureCode.MACHINE_FAILED,
          label + ": the bytes of entry " + entry.position() + " are damaged: not applied");
    }
  }

  /** Cuts off the first entries. The bytes of the whole are reported with its last part. */
  private static ApplyBatch rest(ApplyBatch batch, int from) {
    int size = batch.entries().size();
    return new ApplyBatch(
        batch.entries().subList(from, size),
        Arrays.copyOfRange(batch.waiters(), from, size),
        batch.sizeBytes());
  }

  /** Applies a batch whose first entry changes the fence. */
  private void reshape(StateMachine<C, Q, R> machine, ApplyBatch batch) {
    LogEntry entry = batch.entries().get(0);
    Attachment attachment = Attachment.of(entry);
    if (waitsForViewBefore(machine, batch, 0)) {
      return;
    }
    duties.stop();
    if (attachment == null || attachment instanceof Attachment.Seal) {
      pass(entry);
      reshaped(machine, batch);
    } else if (!divisible) {
      blocked = true;
      shell.tell(
          new ShellMessage.MachineBlocked(
              entry.index(),
              "it is a split or merge, and StateMachine.isDivisible() is false, or split or merge"
                  + " is not implemented"));
    } else if (attachment instanceof Attachment.Split split) {
      tasks.pauseFor(
          views.revoke(),
          none ->
              reshaper.split(machine, pass(entry), entry, split, () -> reshaped(machine, batch)));
    } else {
      absorb(machine, batch, (Attachment.Absorb) attachment);
    }
  }

  private void absorb(StateMachine<C, Q, R> machine, ApplyBatch batch, Attachment.Absorb absorb) {
    LogEntry entry = batch.entries().get(0);
    MergeSource wanted = MergeSource.of(absorb);
    tasks.pauseFor(
        reshaper.take(wanted).thenCombine(views.revoke(), (staged, none) -> staged),
        staged -> {
          if (staged.machine() == null) {
            lack(new ShellMessage.SourceMissing(entry.index(), wanted, staged.problem()));
          } else {
            reshaper.absorb(machine, pass(entry), entry, absorb, staged);
            reshaped(machine, batch);
          }
        });
  }

  private ExactlyOnceState pass(LogEntry entry) {
    count(entry);
    hosted.state().pass(entry);
    return hosted.state();
  }

  private void reshaped(StateMachine<C, Q, R> machine, ApplyBatch batch) {
    boolean isLast = batch.entries().size() == 1;
    applied(batch.entries().get(0));
    digests.compareNow();
    hosted.reshaped();
    facts.tellRange(machine, hosted.state());
    endBatch(machine, batch, 1);
    fenceApplied();
    review();
    if (!isLast) {
      tasks.next(new HostMessage.Apply(rest(batch, 1)));
    }
  }

  private void fenceApplied() {
    answers.applied(source.fence());
    reshaper.passed(source.fence());
    duties.start(hosted.state(), tenancy.post());
  }

  /** Tells the size of the state, and that a snapshot is due. */
  private void review() {
    source.hold(blocked || isUnchecked() || !reshaper.allowsSnapshot());
    source.tellIfDue();
    replica.sized().accept(source.size(divisible));
  }

  private void lack(ShellMessage.SourceMissing missing) {
    blocked = true;
    lacked = missing.source();
    review();
    shell.tell(missing);
  }

  private void onStaged(SourceStaged notice) {
    MergeSource staged = notice.source();
    if (lacked == null || lacked.equals(staged) || !notice.present()) {
      reshaper.staged(
          notice,
          () -> {
            if (staged.equals(lacked)) {
              shell.tell(ShellMessage.SourceFound.INSTANCE);
            }
          });
    }
  }

  private void onResume() {
    if (stateMachine == null) { // storage of its own is past the merge: only a start replays that
      throw new UncheckedIOException(
          new IOException(label + " has the snapshot of " + lacked + " now, and starts again"));
    }
    blocked = false;
    lacked = null;
  }

  /** Decoded from the bytes of the entry: here, or when this replica took them into the log. */
  @SuppressWarnings("unchecked") // by the same codec
  private C command(LogEntry entry, @Nullable Object waiter) throws Undecodable {
    if (waiter instanceof WaitingCommand waiting
        && waiting.decoded() != null
        && Replaying.readsSameValues()) {
      return (C) waiting.decoded();
    }
    Payload payload = entry.payload();
    return calls.decode(entry, payload.bytes(), payload.offset(), payload.length());
  }

  /**
   * Ends the state machine's batch after the given number of entries, unless it has ended there
   * already, and answers their proposers.
   */
  private void endBatch(StateMachine<C, Q, R> machine, ApplyBatch batch, int count) {
    if (count == 0 || batch.entries().get(count - 1).index() == position.index()) {
      return;
    }
    long bytes = count == batch.entries().size() ? batch.sizeBytes() : 0;
    LogEntry last = batch.entries().get(count - 1);
    store(machine, last.position(), digests.endBatch(last, hosted.state(), replica.replay()));
    progress.returned();
    hosted.publish();
    progress.scheduledMillis(duties.post.nextScheduled());
    answers.tellProposers();
    shell.tell(new ShellMessage.Applied(position.index(), bytes));
    facts.batchEnded(machine, Math.max(bytes, produced.end()));
    duties.batchEnded();
    views.applied(position);
  }

  private void holdChanged() {
    if (stateMachine != null) {
      duties.holdChanged();
    }
  }

  private void store(StateMachine<C, Q, R> machine, LogPosition last, byte[] digest) {
    long before = position.index();
    position = last;
    try {
      ResultStore results = tenancy.results();
      if (results != null) {
        StoredResults.write(results, hosted.state().takeResultChanges(), before);
      }
      machine.endBatch(position.index(), digest);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw StateMachineFailure.redacted(
          FailureCode.END_BATCH_FAILED, label + " cannot end the batch at " + position, e);
    }
  }

  private void onLateQuery(ReadQueue.Place place) {
    replica.readRejected().run();
    answers.tellReader(place.read(), new CoreAnswers(blueprint.settings()).overloaded());
  }

  private void onQuery(ReadQueue.Place place) {
    Read read = place.read();
    StateMachine<C, Q, R> machine = stateMachine;
    if (machine == null || (isUnchecked() && !blocked)) {
      answers.tellReader(read, CoreAnswers.refused(RejectCause.RESTORING, Duration.ofSeconds(1)));
    } else if (position.index() < place.readIndex()
        || (blocked && (isUnchecked() || !(read.level() instanceof ReadLevel.Stale)))) {
      // It may have to see what is not applied, also if a block has ended while it waited.
      answers.tellReader(
          read, CoreAnswers.refused(RejectCause.STATE_MACHINE_UNAVAILABLE, Duration.ofSeconds(1)));
    } else if (WatchRequest.isIn(read.query())) {
      duties.watches.receive(read, tenancy.recorder(), position);
    } else {
      answers.tellReader(
          read, answers.query(read, machine, tenancy.post(), position, hosted::notOwned));
    }
  }

  private SnapshotTaker.Command view(boolean anyway) {
    StateMachine<C, Q, R> machine = blocked ? null : stateMachine;
    if (!reshaper.allowsSnapshot()) {
      return HostViews.HELD;
    }
    return machine != null && position.index() > 0 && isUnchecked()
        ? HostViews.UNCHECKED
        : views.take(machine, hosted.state(), position, anyway);
  }

  /**
   * Takes the view that a reservation wants before the entry at a place of a batch, if any. Returns
   * true if that view has to wait, and the rest of the batch follows later.
   */
  private boolean waitsForViewBefore(StateMachine<C, Q, R> machine, ApplyBatch batch, int place) {
    if (views.mustKeepBefore(batch.entries().get(place))) {
      endBatch(machine, batch, place);
      if (views.waitsForTurn(tasks, () -> tasks.next(new HostMessage.Apply(rest(batch, place))))) {
        return true;
      }
      views.keep(view(false));
    }
    return false;
  }

  private void onStop() {
    produced.end();
    behind.stop();
    hosted.stop();
    duties.dropState();
    try {
      views.withdraw();
    } finally { // whatever its closing throws: the next incarnation waits for this
      tenancy.leave();
      tenancy.end(Tenancy.Use.RUNNING);
    }
  }

  private void onInstall(HostMessage.Install install) {
    if (install.position().index() <= position.index()) {
      throw new StateMachineFailure(
          FailureCode.MACHINE_FAILED,
          label + " is at " + position + " and is to go back to " + install.position());
    }
    duties.dropState();
    behind.writeNow();
    stateMachine = null; // its memory is needed for the other
    lacked = null;
    hosted.installing();
    reshaper.installing();
    LogPosition to = install.position();
    tasks.when(
        views
            .revoke()
            .thenApplyAsync(
                none -> RecoveredStateMachine.restore(blueprint, tenancy, install.snapshots(), to),
                blueprint.limits(actor.getSystem()).blocking()),
        outcome -> onRestored(to, outcome));
  }

  private void onRestored(LogPosition to, RestoreOutcome<StateMachine<C, Q, R>> outcome) {
    for (UnusableSnapshotException damaged : outcome.damaged()) {
      logger.error("{}: {}", label, damaged.getMessage());
    }
    if (outcome instanceof RestoreOutcome.Restored<StateMachine<C, Q, R>> state) {
      stateMachine = state.machine();
      position = state.snapshot().position();
      blocked = false;
      hosted.installed(state.hosted(), position.index());
      source.restored(state.snapshot());
      views.applied(position);
      facts.tellRange(state.machine(), hosted.state());
      digests.startAt(position.index(), hosted.state().writes());
      fenceApplied();
      review();
      shell.tell(new SnapshotEvent.Installed(state.snapshot()));
    } else {
      shell.tell(
          new SnapshotEvent.InstallFailed(
              to.index(), "it is damaged or gone: " + outcome.damaged()));
    }
  }
}
