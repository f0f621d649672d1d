package org.raftactors.internal.actor.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.internal.core.message.WriteDigests;

/**
 * The write digest after each of a replica's newest entries, by which the first entry that differs
 * is found. It grows while its node's budget has room, and otherwise drops its oldest digests.
 * Belongs to the shell; nothing is durable.
 *
 * <p>A replica keeps the digests that some member has not confirmed yet, and only {@link #FREE} of
 * them while it sleeps. If the first difference is older than the history, for example after a
 * restart, the alarm names a range of entries that contains the difference.
 */
public final class WriteHistory {

  /** The number of digests that a replica may keep whatever the budget. */
  public static final int FREE = 8;

  /** The greatest number of digests of one replica. */
  static final int MOST = 1 << 16;

  /** The number of digests that the replicas of an actor system may keep. Thread-safe. */
  public static final class Budget implements Extension {
    /** That is 16 MiB. */
    private static final long OF_NODE = 2 << 20;

    private static final ExtensionId<Budget> ID =
        new ExtensionId<>() {
          @Override
          public Budget createExtension(ActorSystem<?> system) {
            return new Budget(OF_NODE);
          }
        };

    private final long size;
    private final AtomicLong used = new AtomicLong();

    public Budget(long size) {
      this.size = size;
    }

    public static Budget get(ActorSystem<?> system) {
      return ID.apply(system);
    }

    public long used() {
      return used.get();
    }

    public boolean isTight() {
      return used.get() > size / 2;
    }

    /** Takes room, or gives it back if the amount is negative. Returns false if there is none. */
    private boolean take(long amount) {
      if (used.addAndGet(amount) > size && amount > 0) {
        used.addAndGet(-amount);
        return false;
      }
      return true;
    }
  }

  private final Budget budget;

  /** A ring whose length is a power of two. An index is at its remainder. */
  private long[] ring = new long[FREE];

  private long first;
  private long last = -1;

  public WriteHistory(Budget budget) {
    this.budget = budget;
  }

  public long last() {
    return last;
  }

  public boolean has(long index) {
    return first <= index && index <= last;
  }

  public long at(long index) {
    return ring[(int) (index & (ring.length - 1))];
  }

  /**
   * Adds the digests of consecutive entries. The first of them repeats the last that is here.
   *
   * @param index of the last of them
   * @return false if they do not continue this history, which then begins anew
   */
  public boolean add(long index, long[] values) {
    long from = index - values.length + 1;
    boolean continues = from == last && at(last) == values[0];
    if (!continues) {
      clear();
      first = from;
      last = from - 1;
    }
    for (int i = continues ? 1 : 0; i < values.length; i++) {
      if (last - first + 1 == ring.length && (ring.length == MOST || !resize(2 * ring.length))) {
        first++;
      }
      ring[(int) (++last & (ring.length - 1))] = values[i];
    }
    return continues;
  }

  /** Drops the digests before an index, but never the last digest. */
  public void dropBefore(long index) {
    first = Math.max(first, Math.min(index, last));
    int length = ring.length;
    while (length > FREE && last - first + 1 <= length / 2) {
      length /= 2;
    }
    if (length < ring.length) {
      resize(length);
    }
  }

  /** Drops all digests, and gives their room back. */
  public void clear() {
    first = 0;
    last = -1;
    resize(FREE);
  }

  private boolean resize(int length) {
    if (!budget.take(length - ring.length)) {
      return false;
    }
    long[] next = new long[length];
    for (long index = first; index <= last; index++) {
      next[(int) (index & (length - 1))] = at(index);
    }
    ring = next;
    return true;
  }

  /** Answers a question with evenly spaced digests from the part of its range that is here. */
  public WriteDigests samples(WriteDigests question, long term, long origin) {
    long from = Math.max(first, question.from());
    long to = Math.min(last, question.to());
    int count = (int) Math.max(0, Math.min(WriteDigests.MAX_VALUES, to - from + 1));
    List<Long> values = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      values.add(at(WriteDigests.indexOf(i, count, from, to)));
    }
    return new WriteDigests(
        term, WriteDigests.Kind.SAMPLES, origin, from, Math.max(from, to), values);
  }

  /** Returns the later of an index and the index of the oldest digest. */
  public long notBefore(long index) {
    return Math.max(first, index);
  }
}
