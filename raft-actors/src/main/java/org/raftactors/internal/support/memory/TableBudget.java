package org.raftactors.internal.support.memory;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.internal.core.once.TableUsage;

/**
 * The heap that all replicas of an actor system, leaders and followers, have for request ids,
 * tickets, timers and sessions. Leaders refuse new ones before the log when it is used up. The
 * budget decides nothing about an entry that is in the log, so nodes may have different budgets.
 * Thread-safe; nothing is durable.
 *
 * <p>A session counts as new in each partition that it has not written to recently. Retries of
 * known requests, commands in open sessions, decisions on tickets and cancellations of pending
 * timers are never refused for the budget.
 *
 * <p>Partitions with many records are refused earlier, so that room remains for the other
 * partitions. A replica's <b>equal share</b> is the budget divided by the number of replicas that
 * run on its node. Once 90 % of the budget is used, a partition accepts new records only if its
 * replica holds less than an equal share.
 *
 * <p>A node can exceed its budget, because requests in flight are still applied, and because a node
 * accepts every replica that is moved to it and restores everything that it has stored. A split
 * also copies the record of every session to both parts, for {@code session-time-to-live}. With
 * 10,000 sessions, that adds 2.4 MB for each split.
 */
public final class TableBudget implements Extension {

  private static final class Id extends ExtensionId<TableBudget> {
    @Override
    public TableBudget createExtension(ActorSystem<?> system) {
      return new TableBudget(MemoryPlan.share(system, HeapUse.TABLES));
    }
  }

  /** The name of the setting. */
  public static final String SETTING = "raft-actors.tables.memory";

  private static final Id ID = new Id();

  /** The last part of the budget is kept for replicas that hold less than an equal share. */
  private static final int RESERVED_PART = 10;

  private final long bytes;
  private final Set<Share> shares = ConcurrentHashMap.newKeySet();
  private final HeapShare heap;
  private final LongAdder refusals = new LongAdder();

  public TableBudget(HeapShare heap) {
    this.heap = heap;
    this.bytes = heap.size();
  }

  /**
   * {@return the budget of an actor system}
   *
   * @param system the actor system
   */
  public static TableBudget get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** {@return the size of the results that are kept for retries, which have their own budget} */
  public long keptResultBytes() {
    return shares.stream().mapToLong(share -> share.resultBytes).sum();
  }

  /** {@return the size of the budget} */
  public long bytes() {
    return bytes;
  }

  /** {@return the estimated heap that the tables of all replicas take} */
  public long usedBytes() {
    return heap.used();
  }

  /** {@return the sum of the tables of all replicas} */
  public TableUsage usage() {
    return shares.stream().map(share -> share.usage).reduce(TableUsage.NONE, TableUsage::plus);
  }

  /** {@return the highest ratio of a table to a limit of its partition} */
  public double fullestPartition() {
    return shares.stream().mapToDouble(share -> share.usage.fullness()).max().orElse(0);
  }

  /** {@return true if the budget has no room for some of the replicas} */
  public boolean isFull() {
    return shares.stream().anyMatch(share -> isFullFor(share.usage));
  }

  /** {@return the number of requests that leaders here have refused because of a full budget} */
  public long refusals() {
    return refusals.sum();
  }

  /** Counts a request that a leader has refused because of a full budget. */
  public void refused() {
    refusals.increment();
  }

  /**
   * {@return true if a replica must take nothing new}
   *
   * @param own the size of the replica's table
   */
  public boolean isFullFor(TableUsage own) {
    long used = heap.used();
    return used >= bytes - bytes / RESERVED_PART
        && (used >= bytes || own.bytes() * shares.size() >= bytes);
  }

  /** {@return the share of a new replica} */
  public Share join() {
    Share share = new Share();
    shares.add(share);
    return share;
  }

  /** The part of one replica. Written by the thread that applies its entries. */
  public final class Share {
    private volatile TableUsage usage = TableUsage.NONE;

    private volatile long resultBytes;

    private Share() {}

    /**
     * Notes the size of the results that the replica keeps.
     *
     * @param kept their encoded size
     */
    public void holdResults(long kept) {
      resultBytes = kept;
    }

    /**
     * Notes the size of the replica's table.
     *
     * @param now the present size
     */
    public void hold(TableUsage now) {
      heap.add(now.bytes() - usage.bytes());
      usage = now;
    }

    /** Gives all back. The last call. */
    public void leave() {
      hold(TableUsage.NONE);
      shares.remove(this);
    }
  }
}
