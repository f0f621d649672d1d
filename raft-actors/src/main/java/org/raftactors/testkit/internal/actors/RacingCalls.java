package org.raftactors.testkit.internal.actors;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCall;
import org.raftactors.internal.core.post.Letter;

/**
 * Attempts the calls of one play of {@link Races}. An attempt may reach its handler late, and its
 * outcome may be late or lost. The call is attempted again meanwhile, and may be cancelled or reach
 * its deadline.
 */
final class RacingCalls {

  /** Bounds the work of a step. Older calls wait until the play comes to rest. */
  private static final int MOST_IN_A_STEP = 50;

  /** A handler that fails at random has so many chances at the end. */
  private static final int LAST_ATTEMPTS = 100;

  /** The rest of an attempt. Its rank does not depend on the call's id, which shrinking changes. */
  private record Late(long rank, Runnable rest) {}

  private final LocalPartition<?, ?, ?> partition;
  private final CallJudge judge;
  private final Consumer<String> lines;
  private final List<PendingCall> made = new ArrayList<>();
  private final List<Late> late = new ArrayList<>();

  RacingCalls(LocalPartition<?, ?, ?> partition, CallJudge judge, Consumer<String> lines) {
    this.partition = partition;
    this.judge = judge;
    this.lines = lines;
    partition.onCall(made::add);
  }

  /** Attempts a share of the pending calls, and lets some of the late attempts go on. */
  void step(long order, double share) {
    goOn(rank -> new SplittableRandom(order - rank).nextDouble() < share / 4);
    List<PendingCall> newest = made.subList(Math.max(0, made.size() - MOST_IN_A_STEP), made.size());
    for (StoredCall stored : pendingAmong(newest)) {
      long rank = 31L * stored.call().key().hashCode() + Arrays.hashCode(stored.request());
      var random = new SplittableRandom(order + rank);
      if (random.nextDouble() < share) {
        TestedCall attempt = begin(stored);
        switch (random.nextInt(8)) {
          case 0 -> late.add(new Late(rank, () -> finish(attempt, " (the attempt was slow)")));
          case 1 -> run(attempt, " (the outcome is delayed)", it -> delay(rank, attempt, it));
          case 2, 3 -> run(attempt, " (the outcome is lost)", lost -> {});
          default -> finish(attempt, "");
        }
      }
    }
  }

  private List<StoredCall> pendingAmong(List<PendingCall> calls) {
    List<StoredCall> pending = new ArrayList<>();
    for (PendingCall call : calls) {
      StoredCall stored = partition.find(call);
      if (stored != null) {
        pending.add(stored);
      }
    }
    calls.clear();
    pending.forEach(stored -> calls.add(stored.call()));
    return pending;
  }

  private TestedCall begin(StoredCall stored) {
    TestedCall attempt = partition.attemptAt(stored);
    judge.begins(attempt);
    return attempt;
  }

  private void delay(long rank, TestedCall attempt, Letter outcome) {
    Runnable arrival =
        () -> {
          lines.accept("  (the delayed outcome of " + attempt + " arrives)");
          partition.store(outcome);
        };
    late.add(new Late(rank, arrival));
  }

  private void goOn(LongPredicate chosen) {
    List<Late> going = late.stream().filter(each -> chosen.test(each.rank())).toList();
    late.removeIf(each -> chosen.test(each.rank()));
    going.forEach(each -> each.rest().run());
  }

  private void finish(TestedCall attempt, String remark) {
    run(attempt, remark, partition::store);
  }

  private void run(TestedCall attempt, String remark, Consumer<Letter> way) {
    TestedCall.Answer answer = partition.run(attempt);
    judge.answered(attempt, answer);
    Letter outcome = answer.outcome();
    if (outcome != null) {
      lines.accept("  " + attempt + " -> " + answer + remark);
      way.accept(outcome);
    } else if (judge.failuresOf(attempt.call().id()) == 1) {
      lines.accept("  " + attempt + " -> " + answer);
    }
  }

  /** Attempts each call without faults until it ends or is given up. Tells if any has ended. */
  boolean finishAll() {
    boolean any = !late.isEmpty();
    goOn(all -> true);
    for (StoredCall stored : pendingAmong(made)) {
      PendingCall call = stored.call();
      boolean isPending = true;
      for (int i = 0; isPending && (i == 0 || judge.failuresOf(call.id()) < LAST_ATTEMPTS); i++) {
        int failures = judge.failuresOf(call.id());
        finish(begin(stored), "");
        isPending = partition.find(call) != null;
        if (isPending && failures == judge.failuresOf(call.id())) {
          throw judge.staysPending(begin(stored)); // Its outcome has not ended it.
        }
      }
      any |= !isPending;
    }
    return any;
  }

  /** Throws a {@link Mistake} if a call is pending that nothing will end. */
  void checkNonePending() {
    for (StoredCall stored : pendingAmong(made)) {
      long deadline = stored.deadlineMillis();
      if (deadline == StoredCall.NO_DEADLINE || deadline <= partition.millis()) {
        throw judge.staysPending(partition.attemptAt(stored));
      }
    }
  }
}
