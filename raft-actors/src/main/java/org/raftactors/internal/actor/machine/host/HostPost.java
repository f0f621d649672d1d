package org.raftactors.internal.actor.machine.host;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.Rejection;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.commands.post.Carrier;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.post.PairSweep;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.commands.post.Relay;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;
import org.raftactors.internal.support.settings.BackgroundWork;
import org.raftactors.internal.support.tracing.TracedPayloads;
import org.raftactors.internal.support.tracing.TracedPayloads.Traces;
import org.raftactors.internal.support.util.KeySpace;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link Relay} while the replica leads and its state machine has letters, and a {@link
 * PairSweep} while a recording leader on a node has marks. Without a node, the partition has all
 * keys, and this class carries the letters back to it. Belongs to the {@link StateMachineHost};
 * nothing is durable.
 */
final class HostPost implements BackgroundDuty, Relay.Host, PairSweep.Host, Carrier {

  private static final ThrottledLog LOG = new ThrottledLog(LoggerFactory.getLogger(Relay.class));
  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final int REPORTS_OF_A_RETURN = 60;

  final CallerHold callers;

  private final ActorContext<HostMessage> actor;
  private final ActorRef<RaftPartition.Command> shell;
  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final Tenancy tenancy;
  private final boolean takesBatches;
  private final HostTasks tasks;
  private final BooleanSupplier leads;

  /** True if the letters must wait, as for the successor of a sealed partition. */
  private final BooleanSupplier holds;

  private final Optional<Duration> forgetsAfter;
  private @Nullable Carrier carrier;
  private @Nullable Relay relay;
  private Suspension.Summary suspensions = Suspension.Summary.NONE;
  private @Nullable PairSweep sweep;
  private @Nullable Cancellable sweepTimer;

  /** The next step in counting the backlog, if one is under way. */
  private @Nullable Runnable counting;

  /** Whether the letters had to wait at the end of the last batch. */
  private boolean isHeld;

  /** The place at which this replica continues its sweep when it leads again. */
  private PairSweep.Progress swept = PairSweep.Progress.NONE;

  /** Null unless this replica has searched it as a leader. */
  private Post.@Nullable Schedule searched;

  HostPost(
      ActorContext<HostMessage> actor,
      ActorRef<RaftPartition.Command> shell,
      RecoveredStateMachine<?, ?, ?> start,
      HostTasks tasks,
      BooleanSupplier leads,
      BooleanSupplier holds) {
    this.actor = actor;
    this.shell = shell;
    this.blueprint = start.blueprint();
    this.tenancy = start.tenancy();
    this.takesBatches = start.traits().takesBatches();
    this.tasks = tasks;
    this.forgetsAfter = BackgroundWork.forgetPairsAfter(actor.getSystem().settings().config());
    this.leads = leads;
    this.holds = holds;
    this.callers = new CallerHold(shell, tasks, this::nanos);
  }

  @Override
  public void holdChanged() {
    batchEnded();
  }

  @Override
  public void batchEnded() {
    advance(holds.getAsBoolean());
  }

  private void advance(boolean held) {
    Post post = tenancy.post();
    Post.Backlog backlog = post == null ? null : post.backlog();
    if (post == null || backlog == null) {
      return;
    }
    isHeld = held;
    if (counting == null && !post.isCounted()) {
      countLater(post);
    }
    Posts shared = Posts.get(actor.getSystem());
    if (!post.forwarded().isEmpty() && leads()) {
      shared.forwarding().count(partition(), post.forwarded());
    }
    List<Letter> due = post.takeDue();
    Carrier way = carrier();
    if (held || !leads()) {
      pause();
      return;
    }
    int maxEntryBytes = blueprint.settings().core().maxEntryBytes();
    if (sweep == null && forgetsAfter.isPresent() && post.records() && !equals(way)) {
      sweep = new PairSweep(this, post, way, shared, forgetsAfter.get(), maxEntryBytes);
      sweep.start(swept);
    }
    if (backlog.messages() == 0) {
      stopRelay();
      return;
    } else if (relay == null) {
      relay = new Relay(this, post, way, shared, callers.windows, takesBatches, maxEntryBytes);
      due = due != null && post.isCounted() && due.size() == backlog.messages() ? due : null;
    }
    relay.batchEnded(due, backlog);
    TestClock.note(tasks.testClock, this, backlog.stalledPairs() == 0);
  }

  private Carrier carrier() {
    if (carrier == null) {
      Carrier ofNode = Posts.get(actor.getSystem()).carrierOf(blueprint.spec());
      carrier = Objects.requireNonNullElse(ofNode, this);
      shell.tell(ShellMessage.UsesMessages.INSTANCE);
    }
    return carrier;
  }

  /** Counts a letter that a caller's command sends in the present round, or refuses it. */
  boolean admitsOfCaller(Letter letter) {
    KeyRange target = carrier().rangeOf(letter.to());
    return callers.windows.admits(
        target, target.equals(carrier().rangeOf(letter.from())), letter.weight());
  }

  /** Lets commands come between the steps. Followers count too, since they may lead at any time. */
  private void countLater(Post post) {
    counting =
        new Runnable() {
          @Override
          public void run() {
            if (equals(counting)) {
              counting = null;
              post.countMore();
              advance(isHeld);
            }
          }
        };
    actor.getSelf().tell(new HostMessage.Continue(counting));
  }

  /** Returns the log time at which a leader must call {@link #addDue}. */
  long nextScheduled() {
    if (searched != null && !leads()) {
      forgetSchedule();
    }
    Post post = tenancy.post();
    if (post == null) {
      return Long.MAX_VALUE;
    }
    show(Objects.requireNonNull(tenancy.recorder()).suspensions());
    return Math.min(post.timetable().nextMillis(), suspensions.nextMillis());
  }

  private void show(Suspension.Summary present) {
    if (!present.equals(suspensions)) {
      suspensions = present;
      Posts.get(actor.getSystem()).noteSuspensions(this, present);
    }
  }

  /** Tells the key's present leader that an aborted command has ended. */
  void commandReturned(Suspension suspension) {
    reportReturn(suspension, REPORTS_OF_A_RETURN);
  }

  /** If all attempts fail, the key waits for an operator. */
  private void reportReturn(Suspension suspension, int attempts) {
    Carrier way =
        Objects.requireNonNullElse(Posts.get(actor.getSystem()).carrierOf(blueprint.spec()), this);
    var answer = way.propose(suspension.key(), suspension.request(Suspension.Stage.RETURNED, 0));
    tasks.when(
        answer.exceptionally(unknown -> Post.MISFIT),
        verdict -> {
          if (verdict != Post.DONE && attempts > 1) {
            tasks.after(DEADLINE, () -> reportReturn(suspension, attempts - 1));
          }
        });
  }

  /** Adds entries for due commands and suspensions, and returns the log time of the next call. */
  long addDue(long now, List<ExactlyOnceEntry> entries) {
    Post post = tenancy.post();
    if (post == null) {
      return Long.MAX_VALUE;
    }
    searched = post.timetable();
    List<Letter> due = searched.findDue(now, Posts.get(actor.getSystem()).held);
    Posts.get(actor.getSystem()).noteOverdue(this, searched.overdue());
    if (!due.isEmpty()) {
      long position = blueprint.node().keySpace().position(due.get(0).from());
      entries.add(new ExactlyOnceEntry.Plain(position, Body.carrying(Packet.Kind.DUE, due)));
    }
    Suspension next = suspensions.next();
    if (next != null && next.untilMillis() <= now) {
      long position = blueprint.node().keySpace().position(next.key());
      entries.add(new ExactlyOnceEntry.Plain(position, next.request(Suspension.Stage.EXPIRED, 0)));
    }
    return Math.min(searched.nextMillis(), suspensions.nextMillis());
  }

  @Override
  public void dropState() {
    stop();
    forgetSchedule();
  }

  private void forgetSchedule() {
    show(Suspension.Summary.NONE);
    if (searched != null) {
      searched.forget();
      Posts.get(actor.getSystem()).noteOverdue(this, null);
      searched = null;
    }
  }

  /** Ends the relay and the sweep, which must not outlive their keys or their state machine. */
  @Override
  public void stop() {
    pause();
    counting = null;
    swept = PairSweep.Progress.NONE;
  }

  private void pause() {
    stopRelay();
    if (sweep != null) {
      swept = sweep.progress();
      sweep.close();
      keptUp();
      sweep = null;
      Objects.requireNonNull(sweepTimer).cancel();
      sweepTimer = null;
    }
  }

  private void stopRelay() {
    if (relay != null) {
      relay.close();
      relay = null;
      TestClock.note(tasks.testClock, this, false);
    }
  }

  @Override
  public boolean leads() {
    return leads.getAsBoolean();
  }

  @Override
  public long partition() {
    return blueprint.spec().partition().value();
  }

  @Override
  public void when(CompletionStage<Runnable> next) {
    ActorRef<HostMessage> self = actor.getSelf();
    var unused = next.thenAccept(step -> self.tell(new HostMessage.Continue(() -> run(step))));
  }

  @Override
  public void after(Duration delay, Runnable next) {
    tasks.after(delay, () -> run(next));
  }

  @Override
  public void resumeSweepAfter(Duration delay, Runnable next) {
    sweepTimer = tasks.after(delay, () -> run(next));
  }

  @Override
  public long wallClockMillis() {
    return blueprint.environment().clock().steadyMillis();
  }

  @Override
  public long nanos() {
    return blueprint.environment().clock().nanos();
  }

  @Override
  public void fellBehind(Duration lasted) {
    LastingProblems.Problem problem =
        LastingProblems.Problem.of(
            LastingProblems.Kind.FORGETTING_BEHIND,
            "forgets idle pairs too slowly, so their marks take up ever more room",
            "No message is at risk. If the load stays this high, add nodes and split the"
                + " partition. Otherwise the node catches up by itself.");
    LastingProblems.get(actor.getSystem())
        .show(
            this,
            problem.in(blueprint.spec().partition()).withFigure("passSeconds", lasted.toSeconds()));
  }

  @Override
  public void keptUp() {
    LastingProblems.get(actor.getSystem()).end(this);
  }

  @Override
  public void forgot(int pairs) {
    Monitor.get(actor.getSystem()).count(Counter.FORGOTTEN_PAIRS, pairs);
  }

  private void run(Runnable next) {
    if (leads()) {
      next.run();
    } else {
      pause();
    }
  }

  @Override
  public void stalled(Letter letter, String reason) {
    KeySpace keys = blueprint.node().keySpace();
    LOG.about(reason)
        .error(
            "{} holds back message {} from the key at position {} to the key at position {}, and"
                + " all later messages of that pair, because {}. {}",
            blueprint.label(),
            letter.number(),
            HexFormat.of().toHexDigits(keys.position(letter.from())),
            HexFormat.of().toHexDigits(keys.position(letter.to())),
            reason,
            afterStall(letter, Objects.requireNonNull(tenancy.post()).records(), !equals(carrier)));
  }

  /** Says what follows from a stalled pair. Only a node has commands for operators. */
  static String afterStall(Letter letter, boolean records, boolean isOfNode) {
    String effect =
        records && letter.from().equals(letter.to())
            ? "The key has sent it to itself, so its scheduled commands and calls wait, too. "
            : "";
    if (!isOfNode) {
      return effect
          + (records
              ? "A refused message is retried automatically, so deploy a fix"
              : "Only StateStore.recording retries a refused message");
    }
    return effect
        + (records
            ? "A refused message is retried automatically, so refund it only after a successful"
                + " drop. "
            : "")
        + "List such pairs with RaftCluster.stalledPairs or the command 'stalled-pairs', and have"
        + " their messages delivered again or dropped";
  }

  @Override
  public boolean isEven() {
    return true; // One partition has all keys.
  }

  @Override
  public KeyRange rangeOf(String key) {
    return new KeyRange(blueprint.node().keySpace(), 0, -1);
  }

  @Override
  public CompletionStage<Integer> propose(String key, Body body) {
    Payload entry = Payload.of(new ExactlyOnceEntry.Plain(0, body).encode());
    List<Payload> entries = TracedPayloads.of(List.of(entry), only -> Traces.of(body));
    CompletionStage<ExactlyOnceResult> answer =
        AskPattern.ask(
            shell,
            replyTo -> new ProposeExactlyOnce(0, entries, replyTo),
            DEADLINE,
            actor.getSystem().scheduler());
    return Stages.plain(answer).thenApply(results -> verdictOf(results.results().get(0)));
  }

  private static int verdictOf(ProposalResult<byte[]> result) {
    if (result instanceof Rejection no) {
      throw new Declined(no.cause());
    }
    byte[] verdict = Outcome.decode(result.resultOrThrow()).result();
    return Post.verdictOf(Objects.requireNonNull(verdict));
  }

  @Override
  public CompletionStage<List<Letter>> read(String key, Packet query) {
    return CompletableFuture.completedStage(Objects.requireNonNull(tenancy.post()).query(query));
  }
}
