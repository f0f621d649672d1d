package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.state.Recording;

/**
 * Callers that wait with {@code readWhen} until a key has some more entries. Most waits outlast a
 * storm.
 *
 * <p>A waiter whose state has come must be answered within {@link #SOON} after the faults have
 * ended, if ordinary reads through its client succeed all that time. Nobody writes meanwhile, since
 * a later change of the key would hide a lost wake-up.
 *
 * <p>Three quarters of the runs that can have watches use waits. An eighth of the other runs do,
 * because their waits poll, and so keep partitions awake.
 */
public final class Waits {
  public static final String ANSWERED = "wait answered";
  public static final String DEMANDED = "waits demanded";

  static final String JUDGE = "waiting reads";

  private static final Duration SOON = Duration.ofSeconds(25);
  private static final Duration LONG = Duration.ofHours(12);
  private static final int MOST_OPEN = 24;

  private record Wait(Caller at, String key, long entries, CompletableFuture<?> outcome) {}

  private final Calls calls;
  private final BiFunction<Caller, String, CompletableFuture<Boolean>> write;
  private final RandomGenerator random;
  private final List<Wait> open = new ArrayList<>();
  private final boolean records;
  private final boolean used;
  private boolean loading;

  Waits(
      Calls calls,
      Map<String, Object> settings,
      BiFunction<Caller, String, CompletableFuture<Boolean>> write) {
    this.calls = calls;
    this.write = write;
    this.random = calls.world.random("waits in " + calls.chronicle.cluster());
    this.records = Recording.isIn(settings);
    this.used = random.nextInt(8) < (records ? 6 : 1);
    if (used) {
      next();
    }
  }

  void load(boolean on) {
    loading = on;
  }

  private void next() {
    calls.world.after(Duration.ofMillis(random.nextInt(1_000)), this::next);
    forgetEnded();
    Caller at = loading && open.size() < MOST_OPEN ? calls.anyCaller(random) : null;
    if (at != null) {
      String key = Clients.KEYS.get(random.nextInt(Clients.KEYS.size()));
      Duration within = random.nextInt(4) == 0 ? Duration.ofMillis(random.nextInt(1, 9_000)) : LONG;
      begin(at, key, random.nextInt(6), within);
    }
  }

  private void forgetEnded() {
    open.removeIf(it -> it.outcome().isDone() || !it.at().process().isAlive());
  }

  private static long entriesIn(String value) {
    return value.chars().filter(each -> each == ' ').count();
  }

  private void begin(Caller at, String key, int more, Duration within) {
    long entries = entriesIn(calls.chronicle.value(key)) + more;
    Predicate<String> condition = value -> entriesIn(value) >= entries;
    boolean byMessage = random.nextInt(3) == 0;
    long began = calls.world.now();
    CompletableFuture<ReadResult<String>> outcome =
        calls.call(at, "wait for " + key, () -> send(at, key, condition, within, byMessage));
    open.add(new Wait(at, key, entries, outcome));
    calls.judge(
        outcome,
        result -> {
          if (result instanceof ReadResult.Answered<String> answer) {
            calls.world.count(ANSWERED);
            calls.chronicle.seen("a wait through " + at.process(), key, answer.result());
            if (!condition.test(answer.result())) {
              calls.world.fail(JUDGE, answer + " has fewer than " + entries + " entries");
            }
          } else if (result instanceof Rejection rejection && rejection.retryCanHelp()) {
            boolean isEarly = calls.world.now() - began < within.toNanos() / 2;
            if (isEarly || !rejection.cause().equals(RejectCause.WAIT_EXPIRED)) {
              calls.world.fail(JUDGE, "a wait of " + within + " has ended with " + rejection);
            }
          }
        });
  }

  private CompletionStage<ReadResult<String>> send(
      Caller at, String key, Predicate<String> condition, Duration within, boolean byMessage) {
    return byMessage
        ? ByMessage.ask(
            calls.world,
            at.system(),
            at.client(key).ref(),
            replyTo -> RaftRequest.readWhen(key, key, condition, within, replyTo))
        : at.client(key).readWhen(key, key, condition, within);
  }

  /** Demands the answers that are due, and then lets new waits race with writes. */
  void demandAnswers() {
    if (!used) {
      return;
    }
    demandDueAnswers();
    Caller at = calls.anyCaller(random);
    if (at == null) {
      return;
    }
    for (String key : Clients.KEYS) {
      begin(at, key, 1, SOON.multipliedBy(2));
      calls.watch(write.apply(at, key));
      calls.world.runFor(Duration.ofNanos(random.nextInt(4_000_000)));
    }
    calls.world.runFor(Duration.ofMillis(500));
    demandDueAnswers();
  }

  /**
   * Ends the waits of a run that does not record. They poll, and its tour may demand that
   * partitions fall asleep. This writes the entries that they lack, and demands their answers. The
   * cluster must have healed.
   */
  void endPolling() {
    forgetEnded();
    if (!records && !open.isEmpty()) {
      List.copyOf(open).forEach(this::fulfil);
      demandDueAnswers();
    }
  }

  private void fulfil(Wait wait) {
    long end = calls.world.now() + SOON.toNanos();
    while (!isDue(wait) && calls.world.now() < end) {
      Caller at = calls.anyCaller(random);
      if (at != null) {
        calls.watch(write.apply(at, wait.key()));
      }
      calls.world.runFor(Duration.ofMillis(100));
    }
  }

  private boolean isDue(Wait wait) {
    return entriesIn(calls.chronicle.value(wait.key())) >= wait.entries();
  }

  private void demandDueAnswers() {
    forgetEnded();
    List<Wait> due = new ArrayList<>(open);
    due.removeIf(it -> !isDue(it));
    long end = calls.world.now() + SOON.toNanos();
    while (!due.isEmpty() && calls.world.now() < end) {
      calls.world.runFor(Duration.ofMillis(500));
      due.removeIf(it -> it.outcome().isDone() || !isServed(it) || it.outcome().isDone());
    }
    calls.world.count(DEMANDED);
    for (Wait wait : due) {
      calls.world.fail(
          JUDGE,
          "%s has %s entries, but the wait for them through %s is not answered within %s"
              .formatted(wait.key(), wait.entries(), wait.at().process(), SOON));
    }
  }

  private boolean isServed(Wait wait) {
    String key = wait.key();
    var read =
        calls.call(
            wait.at(),
            "read of " + key,
            () -> wait.at().client(key).read(key, key, ReadLevel.LINEARIZABLE));
    return calls.world.runUntil(read::isDone, Duration.ofSeconds(2))
        && read.join() instanceof ReadResult.Answered<String>;
  }
}
