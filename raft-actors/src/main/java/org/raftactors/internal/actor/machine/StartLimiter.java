package org.raftactors.internal.actor.machine;

import com.typesafe.config.ConfigException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.settings.SettingsReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The starts of the replicas of an actor system: lets only so many of them read their journals at
 * once, and only so many restore and apply, and says every few seconds how far they are. Configured
 * by {@code raft-actors.starts}.
 *
 * <p>Each start has two turns. The first is over when the journal is read: then the replica votes
 * and acknowledges. The second is for its state machine. No second turn begins while anybody waits
 * for a first one, since partitions need votes before they need states. Deferred starts do not
 * count in that: they may keep coming for minutes.
 *
 * <p>Memory is bounded for each phase. A journal replays without waiting for its reader, so a first
 * turn may hold what the journal has behind the saved state of the log ({@code
 * log-state-every-bytes}). Between the turns, a replica holds its share of {@code TailBudget} and
 * what is not committed yet, however much its leader appends: the rest is read back when it is
 * applied. A second turn adds the state machine's backlog ({@code max-apply-backlog-bytes}).
 *
 * <p>Thread-safe by its monitor. A turn that makes no progress for long still counts as under way,
 * but does not hold up the others any more. A start that ends gives back whatever it has or waits
 * for.
 */
public final class StartLimiter implements Extension {

  /** Room for turns of one kind, and who waits for it, in the order of asking. */
  private static final class Places {
    private final ArrayDeque<Start> waiting = new ArrayDeque<>();
    private int free;

    private Places(int free) {
      this.free = free;
    }
  }

  /** One start of one replica. */
  public final class Start {
    private final Consumer<Start> onTurn;
    private volatile CompletableFuture<@Nullable Void> machineTurn = new CompletableFuture<>();
    private final boolean deferred;
    private boolean granted;

    /** The place that it takes: none between its turns, and once it is stuck. */
    private @Nullable Places holdsUp;

    private volatile boolean ended;
    private boolean moved;
    private long quietNanos;
    private long from;
    private long goal = -1;
    private long applied;

    private Start(Consumer<Start> onTurn, boolean deferred) {
      this.deferred = deferred;
      this.onTurn = onTurn;
    }

    /** Tells whether it may read its journal. */
    public boolean isGranted() {
      synchronized (StartLimiter.this) {
        return granted;
      }
    }

    /** Entries were read from the journal. */
    public void read(int entries, long bytes) {
      synchronized (StartLimiter.this) {
        moved = true;
        readEntries += entries;
        readBytes += bytes;
      }
    }

    /** The journal is read: others may read theirs. */
    public void recovered() {
      change(() -> leave(this));
    }

    /**
     * Asks for the turn of the state machine.
     *
     * @return completed on any thread when it may restore and apply; never if the start ends before
     */
    public CompletionStage<@Nullable Void> machineTurn() {
      change(
          () -> {
            if (!ended) {
              machines.waiting.add(this);
            }
          });
      return machineTurn;
    }

    /** Gives the turn of the state machine back. It must be asked for again. */
    public void pause() {
      change(
          () -> {
            if (!ended) {
              leave(this);
              machineTurn = new CompletableFuture<>();
            }
          });
    }

    /** A part of a snapshot was read. */
    public void restored(long bytes) {
      synchronized (StartLimiter.this) {
        moved = true;
        restoredBytes += bytes;
      }
    }

    /**
     * Sets the entries that are left to apply. Ends the start if there are none.
     *
     * @param appliedIndex index up to which the state machine has applied
     * @param commitIndex index up to which it should apply
     */
    public void prepared(long appliedIndex, long commitIndex) {
      synchronized (StartLimiter.this) {
        moved = true;
        from = appliedIndex;
        applied = appliedIndex;
        goal = commitIndex;
      }
      if (appliedIndex >= commitIndex) {
        end();
      }
    }

    /** The state machine has got further. */
    public void applied(long index, long bytes) {
      if (ended) {
        return; // called for each batch, for ever: no monitor for that
      }
      boolean there;
      synchronized (StartLimiter.this) {
        moved = true;
        appliedEntries += index - applied;
        appliedBytes += bytes;
        applied = index;
        there = index >= goal;
      }
      if (there) {
        end();
      }
    }

    /** It serves, or it is given up. A second time does nothing. */
    public void end() {
      change(
          () -> {
            if (!ended) {
              ended = true;
              done++;
              lastEndAt = clock.nanos();
              journals.waiting.remove(this);
              machines.waiting.remove(this);
              leave(this);
            }
          });
    }

    private double fraction() {
      return goal <= from ? 0 : (double) (applied - from) / (goal - from);
    }
  }

  /** Makes the one of an actor system. */
  private static final class Id extends ExtensionId<StartLimiter> {
    @Override
    public StartLimiter createExtension(ActorSystem<?> system) {
      return new StartLimiter(system);
    }
  }

  private static final Id ID = new Id();
  private static final String PATH = "raft-actors.starts";
  private static final Logger logger = LoggerFactory.getLogger(StartLimiter.class);

  private final ThrottledLog repeated = new ThrottledLog(logger);
  private final ActorSystem<?> system;
  private final ReplicaClock clock;
  private final Duration reportEvery;
  private final Duration stuckAfter;
  private final Places journals;
  private final Places machines;
  private final Set<Start> underWay = new LinkedHashSet<>();
  private @Nullable Cancellable reports;

  // Since the last time that there was nothing to do.
  private int all;
  private int done;
  private long firstAt;
  private long lastEndAt;
  private long readEntries;
  private long readBytes;
  private long appliedEntries;
  private long appliedBytes;
  private long restoredBytes;

  private StartLimiter(ActorSystem<?> system) {
    this.system = system;
    this.clock = ReplicaClock.of(ProcessEnvironment.of(system));
    SettingsReader in = SettingsReader.ofExtension(system.settings().config(), PATH);
    int most = in.number("max-concurrent");
    this.journals = new Places(most);
    this.machines = new Places(most);
    this.reportEvery =
        TimerLimit.cut(
            in.duration("report-every", value -> !value.isNegative(), "of zero or more"));
    this.stuckAfter =
        in.duration(
            "stuck-after", value -> value.compareTo(Duration.ZERO) > 0, "greater than zero");
  }

  /**
   * The starts in an actor system.
   *
   * @param system the actor system
   * @return always the same
   * @throws ConfigException naming the key that is wrong
   */
  public static StartLimiter get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Asks for leave to read a journal.
   *
   * @param onTurn runs once if it has to wait, on any thread; only tells somebody
   * @param deferred true if the start of the replica was deferred
   * @return its turn may be at once; to be ended in any case
   */
  public Start request(Consumer<Start> onTurn, boolean deferred) {
    Start start = new Start(onTurn, deferred);
    synchronized (this) {
      if (all == done && reports == null) {
        beginRound();
      }
      all++;
      if (journals.free == 0) {
        journals.waiting.add(start);
      } else {
        begin(start, journals);
        start.granted = true;
      }
    }
    return start;
  }

  /**
   * Begins something small that the others may need: it waits for nobody, and does not count.
   *
   * @return has had both turns
   */
  public Start atOnce() {
    Start start = new Start(turn -> {}, false);
    start.granted = true;
    start.ended = true;
    start.machineTurn.complete(null);
    return start;
  }

  private void beginRound() {
    all = 0;
    done = 0;
    firstAt = clock.nanos();
    readEntries = 0;
    readBytes = 0;
    appliedEntries = 0;
    appliedBytes = 0;
    restoredBytes = 0;
    if (!reportEvery.isZero()) {
      // Pekko's ManualTime would go on with a fixed rate whose task has cancelled itself.
      reports =
          system
              .scheduler()
              .scheduleWithFixedDelay(
                  reportEvery, reportEvery, this::report, OwnActors.executor(system));
    }
  }

  /** Does a step under the monitor, and tells those whose turn it brings without. */
  private void change(Runnable step) {
    List<Runnable> turns;
    synchronized (this) {
      step.run();
      turns = nextTurns();
    }
    turns.forEach(Runnable::run);
  }

  /** Gives free places away; to be told when the monitor is free. */
  private List<Runnable> nextTurns() {
    List<Runnable> turns = new ArrayList<>(0);
    while (journals.free > 0 && !journals.waiting.isEmpty()) {
      Start next = journals.waiting.remove();
      begin(next, journals);
      next.granted = true;
      turns.add(() -> next.onTurn.accept(next));
    }
    while (machines.free > 0
        && !machines.waiting.isEmpty()
        && (journals.waiting.isEmpty() || journals.waiting.getFirst().deferred)) {
      Start next = machines.waiting.remove();
      begin(next, machines);
      turns.add(() -> next.machineTurn.complete(null));
    }
    return turns;
  }

  private void begin(Start start, Places places) {
    places.free--;
    start.holdsUp = places;
    start.moved = true;
    underWay.add(start);
  }

  private void leave(Start start) {
    underWay.remove(start);
    letGo(start);
  }

  private static void letGo(Start start) {
    if (start.holdsUp != null) {
      start.holdsUp.free++;
      start.holdsUp = null;
    }
  }

  private void report() {
    StartProgress progress;
    List<Runnable> turns;
    int stuck = 0;
    boolean moved = false;
    synchronized (this) {
      progress = progress();
      if (progress.isOver() && reports != null) {
        reports.cancel();
        reports = null;
      }
      for (Start start : underWay) {
        moved |= start.moved;
        start.quietNanos = start.moved ? 0 : start.quietNanos + reportEvery.toNanos();
        start.moved = false;
        if (start.holdsUp != null && start.quietNanos >= stuckAfter.toNanos()) {
          stuck++;
          letGo(start);
        }
      }
      turns = nextTurns();
    }
    if (moved || progress.isOver()) {
      logger.info(progress.text());
    } else {
      repeated.info("{}", progress.text());
    }
    if (stuck > 0) {
      logger.warn(
          "{} partitions have not got further in their starts for {}: others go on beside them",
          stuck,
          stuckAfter);
    }
    turns.forEach(Runnable::run);
  }

  /**
   * Returns the progress of the starts that are under way, or were last.
   *
   * @return at this moment
   */
  public synchronized StartProgress progress() {
    double finished = done;
    for (Start start : underWay) {
      finished += start.fraction();
    }
    long tookNanos = (done == all ? lastEndAt : clock.nanos()) - firstAt;
    Optional<Duration> left =
        finished == 0
            ? Optional.empty()
            : Optional.of(Duration.ofNanos((long) (tookNanos / finished * (all - finished))));
    return new StartProgress(
        done,
        all,
        underWay.size(),
        readEntries,
        readBytes,
        appliedEntries,
        appliedBytes,
        restoredBytes,
        Duration.ofNanos(Math.max(0, tookNanos)),
        left);
  }
}
