package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.raftactors.KeyRange;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.post.Carrier;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.core.post.Letter;

/**
 * Takes the outcomes of one leader's calls to the present owners of their keys, in batches.
 * Repeating a batch is harmless, because only the first outcome of a call finds its row.
 * Thread-safe. It outlives its leader, and the places and the bound on outcomes limit its size.
 */
final class Outcomes {

  private static final long FIRST_PAUSE = Duration.ofMillis(20).toNanos();
  private static final long LONGEST_PAUSE = Duration.ofSeconds(1).toNanos();

  private static final int MOST_SENDERS = 4;

  private record Item(Letter outcome, Runnable done) {}

  private final CallEnvironment environment;
  private final Carrier carrier;
  private final long heaviestBatch;
  private final BooleanSupplier leads;
  private final long patienceNanos;
  private final ArrayDeque<Item> waiting = new ArrayDeque<>(0);
  private long waitingWeight;

  /** The batches that are on their way, are about to be taken, or pause after a failure. */
  private int senders;

  private int failures;
  private long failingSince;

  /**
   * A leader never gives up, since it would then call the provider without recording the result.
   *
   * @param patience the time for which it tries in vain once the leader has gone
   */
  Outcomes(
      CallEnvironment environment,
      Carrier carrier,
      long heaviestBatch,
      BooleanSupplier leads,
      Duration patience) {
    this.environment = environment;
    this.carrier = carrier;
    this.heaviestBatch = heaviestBatch;
    this.leads = leads;
    this.patienceNanos = patience.toNanos();
  }

  /** Runs the second argument when the outcome is committed or given up. */
  synchronized void add(Letter outcome, Runnable done) {
    waiting.add(new Item(outcome, done));
    waitingWeight += outcome.weight();
    if (senders < MOST_SENDERS && waitingWeight > senders * heaviestBatch) {
      senders++;
      environment.execute(this::send);
    }
  }

  private void send() {
    List<Item> batch = takeBatch();
    if (batch.isEmpty()) {
      return;
    }
    List<Letter> letters = batch.stream().map(Item::outcome).toList();
    var unused =
        CompletableFuture.completedStage(letters)
            .thenApply(CallOutcome::carrying)
            .thenCompose(body -> carrier.propose(letters.get(0).from(), body))
            .exceptionally(declinedOrUnknown -> Post.MISFIT)
            .thenAccept(verdict -> sent(batch, verdict == Post.DONE).forEach(Outcomes::finish));
  }

  private static void finish(Item item) {
    item.done().run();
  }

  private synchronized List<Item> takeBatch() {
    if (waiting.isEmpty()) {
      senders--;
      return List.of();
    }
    List<Item> batch = new ArrayList<>(List.of(waiting.remove()));
    Letter first = batch.get(0).outcome();
    KeyRange range = carrier.rangeOf(first.from());
    long room = heaviestBatch - first.weight();
    for (Iterator<Item> items = waiting.iterator(); items.hasNext(); ) {
      Item item = items.next();
      if (item.outcome().weight() > room) {
        break;
      } else if (range.contains(item.outcome().from())) {
        room -= item.outcome().weight();
        batch.add(item);
        items.remove();
      }
    }
    waitingWeight -= heaviestBatch - room;
    return batch;
  }

  /** Returns the items that are done. */
  private synchronized List<Item> sent(List<Item> batch, boolean isCommitted) {
    long now = environment.nanos();
    failingSince = failures == 0 ? now : failingSince;
    if (isCommitted || (!leads.getAsBoolean() && now - failingSince >= patienceNanos)) {
      failures = isCommitted ? 0 : failures;
      if (waiting.isEmpty()) {
        senders--;
      } else {
        environment.execute(this::send);
      }
      return batch;
    }
    waiting.addAll(batch); // Outcomes for other partitions go first.
    waitingWeight += batch.stream().mapToLong(item -> item.outcome().weight()).sum();
    long pause = Math.min(LONGEST_PAUSE, FIRST_PAUSE << Math.min(failures++, 10));
    var unused = environment.after(pause, this::send);
    return List.of();
  }
}
