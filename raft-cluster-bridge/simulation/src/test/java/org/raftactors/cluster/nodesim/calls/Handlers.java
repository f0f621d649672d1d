package org.raftactors.cluster.nodesim.calls;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.calls.Provider.Trouble;
import org.raftactors.cluster.nodesim.calls.Provider.Unavailable;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.money.CallHistory;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.state.Calls;
import org.raftactors.testkit.internal.actors.SlicedTask;

/**
 * The handlers of one process. They judge that its node keeps to the places of a kind, runs no call
 * twice at a time, and interrupts an attempt at its timeout or deadline. After an interrupt, they
 * return an outcome that must never arrive, and after that of a stop they return only such
 * outcomes.
 */
final class Handlers {

  /** The time that a node may take to end an attempt that is overdue. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** An attempt that ignores its interrupt keeps its place for this long. */
  private static final Duration UNTIL_ABANDONED = Duration.ofMinutes(1);

  /** A blocked handler looks this often whether it has been interrupted. */
  private static final Duration SLICE = Duration.ofMillis(200);

  /** In a stop it looks more often, so that it answers while its node could still take that. */
  private static final Duration SLICE_IN_A_STOP = Duration.ofMillis(10);

  /** No wrong clock brings a deadline near that is so far away. */
  private static final Duration FAR = Duration.ofDays(100);

  private static final List<Integer> PLACES = List.of(1, 2, 4, 4, 16);

  private final Provider provider;
  private final World world;
  private final RandomGenerator random;
  private final Machine machine;
  private final NodeProcess node;
  private final SimulatedProcess process;
  private final CallHistory history;
  private boolean hasStopInterrupted;

  Handlers(Provider provider, Machine machine, CallHistory history) {
    this.provider = provider;
    this.world = provider.world;
    this.random = provider.random;
    this.machine = machine;
    this.node = machine.process();
    this.process = node.process();
    this.history = history;
  }

  Kind kind(String name) {
    return new Kind(name);
  }

  /** One kind of call. */
  final class Kind {
    final int places = PLACES.get(random.nextInt(PLACES.size()));
    final Duration timeout =
        Duration.ofMillis(random.nextLong(1_000, Provider.LONGEST_ATTEMPT.toMillis()));

    private final String name;
    private final List<Attempt> running = new ArrayList<>();
    private final Retries retries;

    /** The attempts of keys that were not marked, since the last attempt of a marked key. */
    private int firstsInARow;

    private Kind(String name) {
      this.name = name;
      this.retries =
          new Retries(world, machine.clock(), places, provider.rate > 0, this::runningBadAttempts);
      provider.register(process, name, retries);
    }

    private int runningBadAttempts() {
      return (int) running.stream().filter(it -> it.badKeys() > 0 && !it.mayBeAbandoned()).count();
    }

    Attempt begin(Calls.Attempt call, String request) {
      Order order = Order.parse(request);
      long millisLeft = history.attempted(process, call, order);
      history.starts(name).judge(node, provider.rate);
      running.removeIf(Attempt::mayBeAbandoned);
      if (running.stream().anyMatch(each -> each.order.equals(order))) {
        fail("attempts " + order + " twice at a time");
      }
      Attempt attempt = new Attempt(this, order, millisLeft);
      running.add(attempt);
      if (running.size() > places) {
        fail("runs " + running.size() + " attempts in " + places + " places");
      } else if (running.size() == places && places > 1) {
        world.count("calls: all places taken");
      }
      boolean isRetry = retries.marks(order.account());
      if (attempt.badKeys() > 0 && (!isRetry || (places == 1 && firstsInARow >= 3))) {
        provider.noteExcusedAttempt();
      }
      if (attempt.badKeys() > 0 && isRetry) {
        retries.startedForABadKey();
      }
      firstsInARow = isRetry ? 0 : firstsInARow + 1;
      return attempt;
    }

    private void fail(String problem) {
      world.fail(CallHistory.JUDGE, process + ", kind " + name + ", " + problem);
    }
  }

  /** One run of a handler. */
  final class Attempt {
    private final Kind kind;
    private final long begunAt = process.nanoTime();
    private final Order order;
    private final Duration allowed;
    private final boolean hasNearDeadline;
    private final @Nullable Trouble trouble;
    private final Duration takes;
    private @Nullable Duration interruptedAfter;

    private Attempt(Kind kind, Order order, long millisLeft) {
      this.kind = kind;
      this.order = order;
      this.allowed = Duration.ofMillis(Math.min(kind.timeout.toMillis(), millisLeft));
      this.hasNearDeadline = millisLeft < FAR.toMillis();
      this.trouble = provider.drawTrouble(order.account(), machine);
      long most =
          has(ProviderFault.PROVIDER_ANSWERS_LATE) ? Provider.LONGEST_ATTEMPT.toMillis() : 60;
      Duration drawn = Duration.ofMillis(random.nextInt(4) == 0 ? 0 : random.nextLong(most));
      this.takes = provider.answersSlowly ? allowed.dividedBy(2) : drawn;
      String fate = trouble == null ? "is answered" : "meets " + trouble.fault();
      world.count("calls: attempt " + fate);
      if (badKeys() > 0) {
        world.count(NarrowFault.OF_A_KEY);
      } else if (trouble != null && trouble.machine() != null) {
        world.count(NarrowFault.OF_A_NODE);
      }
      if (world.trace().isDetailed()) {
        world.trace().remark(process.name(), "attempts " + order + ", which " + fate);
      }
    }

    private boolean has(ProviderFault fault) {
      return trouble != null && trouble.fault() == fault;
    }

    private boolean hangs() {
      return has(ProviderFault.PROVIDER_HANGS) || has(ProviderFault.HANDLER_ANSWERS_INTERRUPTS);
    }

    /** Returns the number of keys that share this attempt's fault, or 0 if it names no keys. */
    private int badKeys() {
      return trouble == null ? 0 : trouble.keys().size();
    }

    private Duration age() {
      return Duration.ofNanos(process.nanoTime() - begunAt);
    }

    /** The interrupt comes early if the node's log time is ahead, and late after a pause. */
    private boolean mayBeAbandoned() {
      Duration end =
          interruptedAfter != null && interruptedAfter.compareTo(allowed) < 0
              ? interruptedAfter.minus(SLICE)
              : allowed;
      return age().compareTo(end.plus(UNTIL_ABANDONED)) >= 0;
    }

    /** An interrupt is that of a stop if neither the timeout nor the deadline explains it. */
    private void noteInterrupt() {
      interruptedAfter = interruptedAfter == null ? age() : interruptedAfter;
      kind.retries.failed(order.account());
      hasStopInterrupted |= node.isStopping() && !hasNearDeadline && age().compareTo(allowed) < 0;
    }

    CompletableFuture<@Nullable String> stage() {
      CompletableFuture<@Nullable String> stage =
          new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean interrupts) {
              world.count("calls: stage cancelled");
              noteInterrupt();
              if (has(ProviderFault.HANDLER_ANSWERS_INTERRUPTS)) {
                end(this);
                return false;
              } else if (has(ProviderFault.PROVIDER_ANSWERS_LATE)) {
                return false; // Some stages cannot be cancelled.
              }
              kind.running.remove(Attempt.this);
              return super.cancel(interrupts);
            }
          };
      if (takes.isZero() && !hangs()) {
        kind.running.remove(this);
        stage.complete(answer());
        return stage;
      } else if (!hangs()) {
        process.after(takes.toNanos(), () -> end(stage));
      }
      // After a pause, the first timer may run before that of the node.
      process.after(
          allowed.toNanos(), () -> process.after(GRACE.toNanos(), () -> demandEnd(stage)));
      return stage;
    }

    private void end(CompletableFuture<@Nullable String> stage) {
      if (!stage.isDone()) {
        kind.running.remove(this);
        try {
          stage.complete(answer());
        } catch (Unavailable e) {
          stage.completeExceptionally(e);
        }
      }
    }

    private void demandEnd(CompletableFuture<?> stage) {
      if (!stage.isDone() && interruptedAfter == null) {
        kind.fail("has not cancelled the attempt of " + order + " after " + allowed);
      }
    }

    @Nullable String block() {
      try {
        boolean isDeaf = has(ProviderFault.PROVIDER_ANSWERS_LATE) || drawsDeafHang();
        for (Duration waited = Duration.ZERO; goesOnAfter(waited, isDeaf); ) {
          waited = waited.plus(waitForASlice());
          if (Thread.interrupted()) {
            noteInterrupt();
          }
          if (interruptedAfter != null && !isDeaf) {
            world.count("calls: thread interrupted");
            if (!has(ProviderFault.HANDLER_ANSWERS_INTERRUPTS)) {
              throw new Unavailable();
            }
          } else if (interruptedAfter == null && waited.compareTo(allowed.plus(GRACE)) > 0) {
            kind.fail("has not interrupted the attempt of " + order + " after " + allowed);
          }
        }
        if (interruptedAfter != null && isDeaf) {
          world.count("calls: thread has ignored its interrupt");
        }
        return answer();
      } finally {
        kind.running.remove(this);
      }
    }

    /**
     * Threads that never return may hold up healthy keys if a kind has one place, or if several
     * keys begin to hang together. So the faults of keys have such threads only in other cases.
     */
    private boolean drawsDeafHang() {
      return has(ProviderFault.PROVIDER_HANGS)
          && (badKeys() == 0 ? random.nextBoolean() : badKeys() == 1 && kind.places > 1);
    }

    private boolean goesOnAfter(Duration waited, boolean isDeaf) {
      return hangs()
          ? interruptedAfter == null || (isDeaf && provider.lasts(trouble))
          : waited.compareTo(takes) < 0;
    }

    private Duration waitForASlice() {
      if (SlicedTask.current() == null) { // The threads are unwound at the end of a run.
        throw new Unavailable();
      }
      Duration longest = node.isStopping() && interruptedAfter == null ? SLICE_IN_A_STOP : SLICE;
      Duration slice = hangs() || takes.compareTo(longest) > 0 ? longest : takes;
      process.join(process.timer(slice.toNanos()));
      return slice;
    }

    private @Nullable String answer() {
      if (trouble != null
          && !has(ProviderFault.PROVIDER_ANSWERS_LATE)
          && !has(ProviderFault.HANDLER_ANSWERS_INTERRUPTS)) {
        if (has(ProviderFault.PROVIDER_LOSES_ANSWERS)) {
          history.tookEffect(order);
        }
        kind.retries.failed(order.account());
        throw new Unavailable();
      }
      boolean isVoid = hasStopInterrupted || interruptedAfter != null;
      if (interruptedAfter == null) {
        kind.retries.succeeded(order.account());
      } else {
        kind.retries.failed(order.account());
      }
      if (hasStopInterrupted) {
        world.count(CallHistory.ANSWERED_IN_A_STOP);
      }
      return (isVoid ? history.answerAfterAnInterrupt(order) : history.answer(order))
          .map(Order::toString)
          .orElse(null);
    }
  }
}
