package org.raftactors.internal.actor;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.testkit.internal.actors.JournalStore;

/**
 * One persistent actor's events in memory, as bytes, with an order in which operations happen: each
 * waits for the one before it, and all of them while the store is held. Like the real journal, it
 * refuses a write that does not follow on the last one.
 */
public final class TestStore implements JournalStore {

  private static final Map<String, TestStore> STORES = new ConcurrentHashMap<>();

  /** Failure of a journal that checks its records, and finds one damaged. */
  static final class BadRecord extends RuntimeException {
    private static final long serialVersionUID = 1L;

    BadRecord(String message) {
      super(message);
    }
  }

  private final List<Event> events = new ArrayList<>();
  private final Map<Long, RuntimeException> unreadable = new ConcurrentHashMap<>();
  private CompletableFuture<?> tail = CompletableFuture.completedFuture(null);
  private CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
  private final AtomicInteger refusals = new AtomicInteger();
  private final AtomicReference<Runnable> beforeQuery = new AtomicReference<>(() -> {});
  private long highestLost;
  private int failuresToCome;
  private boolean writesThoughFailing;
  private int heldOperations;

  static TestStore of(String persistenceId) {
    return STORES.computeIfAbsent(persistenceId, id -> new TestStore());
  }

  /** From now on nothing is written or read, until {@link #release}. */
  synchronized void hold() {
    gate = new CompletableFuture<>();
    heldOperations = 0;
  }

  void release() {
    CompletableFuture<Void> open;
    synchronized (this) {
      open = gate;
    }
    open.complete(null);
  }

  /** Number of operations that have arrived since the store was held. */
  synchronized int heldOperations() {
    return heldOperations;
  }

  /**
   * Lets the next write fail.
   *
   * @param writes true if it is written although it fails, as it may be when a disk fails
   */
  public synchronized void failNextWrite(boolean writes) {
    failuresToCome++;
    writesThoughFailing = writes;
  }

  synchronized List<Event> events() {
    return List.copyOf(events);
  }

  synchronized void damage(int event, int at) {
    events.get(event).bytes()[at] ^= 0x10;
  }

  /** From now on the journal itself refuses to give an event out, until {@link #mend}. */
  void refuse(long sequenceNumber, RuntimeException why) {
    unreadable.put(sequenceNumber, why);
  }

  void mend() {
    unreadable.clear();
  }

  @Override
  public void check(Event event) {
    RuntimeException why = unreadable.get(event.sequenceNr());
    if (why != null) {
      refusals.incrementAndGet();
      throw why;
    }
  }

  /** Number of times that an event was not given out. */
  int refusals() {
    return refusals.get();
  }

  synchronized void forge(Event event) {
    events.add(event);
  }

  synchronized long highest() {
    return events.isEmpty() ? highestLost : events.get(events.size() - 1).sequenceNr();
  }

  /** Loses all events, but not the number of the last one. */
  synchronized void loseEvents() {
    highestLost = highest();
    events.clear();
  }

  /** Loses the last event without a trace, as a power cut may. */
  synchronized void loseLastEvent() {
    events.remove(events.size() - 1);
  }

  /** Appends what follows on the last event, in its turn. */
  @Override
  public CompletableFuture<@Nullable Void> write(List<Event> batch, String writerUuid) {
    return inTurn(
        () -> {
          boolean fails = failuresToCome > 0;
          if (fails) {
            failuresToCome--;
          }
          if (batch.get(0).sequenceNr() != highest() + 1) {
            return CompletableFuture.failedFuture(
                new IOException("write of " + batch.get(0).sequenceNr() + " behind " + highest()));
          }
          if (!fails || writesThoughFailing) {
            events.addAll(batch);
          }
          return fails
              ? CompletableFuture.failedFuture(new IOException("the disk fails, says the test"))
              : CompletableFuture.completedFuture(null);
        });
  }

  /** Deletes the oldest events, in its turn; never the newest one. */
  @Override
  public CompletableFuture<@Nullable Void> delete(long sequenceNumber) {
    return inTurn(
        () -> {
          long to = Math.min(sequenceNumber, highest() - 1);
          events.removeIf(event -> event.sequenceNr() <= to);
          return CompletableFuture.completedFuture(null);
        });
  }

  @Override
  public CompletableFuture<Long> beginRecovery() {
    return inTurn(() -> CompletableFuture.completedFuture(highest()));
  }

  @Override
  public CompletableFuture<List<Event>> read() {
    return inTurn(() -> CompletableFuture.completedFuture(events()));
  }

  /** Runs an action once, when entries are next read back. */
  void beforeNextQuery(Runnable action) {
    beforeQuery.set(action);
  }

  @Override
  public List<Event> query() {
    beforeQuery.getAndSet(() -> {}).run();
    return events();
  }

  /** Does something behind everything that came before. */
  private synchronized <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> operation) {
    heldOperations++;
    CompletableFuture<Void> open = gate;
    CompletableFuture<T> result =
        tail.handle((value, failure) -> null)
            .thenCompose(none -> open)
            .thenCompose(
                none -> {
                  synchronized (this) {
                    return operation.get();
                  }
                });
    tail = result;
    return result;
  }
}
