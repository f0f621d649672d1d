package org.raftactors.internal.commands.snapshot;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A bounded number of permits, given out in the order of asking, without blocking anybody. */
final class Permits {

  /** Asked for, and given once {@code onGranted} runs. To be released in any case. */
  final class Ticket {
    private final Runnable onGranted;
    private final LongSupplier work;
    private boolean released;

    private Ticket(Runnable onGranted, LongSupplier work) {
      this.onGranted = onGranted;
      this.work = work;
    }

    /** Gives it back, or asks no more. A second time does nothing. */
    void release() {
      Ticket next;
      synchronized (Permits.this) {
        if (released) {
          return;
        }
        released = true;
        if (!holders.remove(this)) {
          waiting.remove(this);
          return;
        }
        endedWork += work.getAsLong() + 1;
        next = waiting.poll();
        if (next != null) {
          holders.add(next);
        }
      }
      if (next != null) {
        next.onGranted.run();
      }
    }
  }

  private final ArrayDeque<Ticket> waiting = new ArrayDeque<>();
  private final List<Ticket> holders = new ArrayList<>();
  private final int number;
  private long endedWork;

  Permits(int number) {
    this.number = number;
  }

  /**
   * Asks for a permit.
   *
   * @param onGranted runs once, perhaps at once, on any thread; only tells somebody
   */
  Ticket request(Runnable onGranted) {
    return request(onGranted, () -> 0);
  }

  /** The same, with a growing count of the asker's work, which any thread can read at once. */
  Ticket request(Runnable onGranted, LongSupplier work) {
    Ticket ticket = new Ticket(onGranted, work);
    synchronized (this) {
      if (holders.size() == number) {
        waiting.add(ticket);
        return ticket;
      }
      holders.add(ticket);
    }
    onGranted.run();
    return ticket;
  }

  /** Returns a number that grows whenever a holder works or gives its permit back. */
  synchronized long progress() {
    return endedWork + holders.stream().mapToLong(each -> each.work.getAsLong()).sum();
  }

  synchronized boolean areWanted() {
    return !waiting.isEmpty();
  }

  /** A permit if there is one now. */
  synchronized @Nullable Ticket tryNow() {
    if (holders.size() == number) {
      return null;
    }
    Ticket ticket = new Ticket(() -> {}, () -> 0);
    holders.add(ticket);
    return ticket;
  }
}
