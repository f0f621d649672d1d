package org.raftactors.internal.actor.machine.applying;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;

/**
 * The memory that the replicas of an actor system have for what their open batches have produced,
 * which are changed rows and the results for proposers. A short command may produce any amount, so
 * the bytes of its entry bound nothing. No replica waits for room, because a replica makes room by
 * ending its batch. The changes of ended batches that wait to be written ({@link WriteBehind}) may
 * take a quarter of the same memory. Thread-safe; nothing is durable.
 */
public final class BatchBudget implements Extension {

  /** A batch ends after the entry with which it has produced this much. */
  static final StepBound BATCH_BYTES = new StepBound("bytes that a batch produces", 4 << 20, 1);

  /** Batches are counted in such steps, so that small batches share no variable between threads. */
  static final StepBound STEP_BYTES =
      new StepBound("bytes in which batches are counted", 128 << 10, 1);

  /** Writing more at once would delay the replica's next batch by many milliseconds. */
  static final StepBound WAITING_BYTES =
      new StepBound("bytes of the waiting rows of a replica", 1 << 20, 1);

  private static final ExtensionId<BatchBudget> ID =
      new ExtensionId<>() {
        @Override
        public BatchBudget createExtension(ActorSystem<?> system) {
          return new BatchBudget(MemoryPlan.share(system, HeapUse.BATCHES));
        }
      };

  private final long memory;
  private final HeapShare heap;

  /** It is counted exactly, since thousands of replicas may have waiting changes at once. */
  private final AtomicLong allWaiting = new AtomicLong();

  BatchBudget(HeapShare heap) {
    this.heap = heap;
    this.memory = heap.size();
  }

  public static BatchBudget get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns the share of a state machine that runs outside of any node. */
  public static Share withoutNode() {
    return new BatchBudget(HeapShare.of(BatchContext.BYTES_WITHOUT_NODE)).join();
  }

  public Share join() {
    return new Share();
  }

  private long held() {
    return heap.used();
  }

  /** The memory of one replica. Belongs to the thread that applies its entries. */
  public final class Share {
    private long rows;
    private long results;
    private long counted;
    private long waiting;

    /** Includes the rows that have left the heap before the end of the batch. */
    private long produced;

    private Share() {}

    /** Implements {@link BatchContext#holds}. */
    public boolean holdRows(long bytes) {
      produced += Math.max(0, bytes - rows);
      rows = bytes;
      count();
      return rows < STEP_BYTES.get() || held() <= memory;
    }

    public void addResult(long bytes) {
      produced += bytes;
      results += bytes;
      count();
    }

    /** Reserves the memory of all waiting changes, or changes nothing and returns false. */
    public boolean holdWaiting(long bytes) {
      if (bytes > WAITING_BYTES.get()) {
        return false;
      }
      long more = bytes - waiting;
      if (allWaiting.addAndGet(more) > memory / 4) {
        allWaiting.addAndGet(-more);
        return false;
      }
      heap.add(more);
      waiting = bytes;
      return true;
    }

    public void endWaiting() {
      if (waiting > 0) {
        allWaiting.addAndGet(-waiting);
        heap.add(-waiting);
        waiting = 0;
      }
    }

    private void count() {
      long held = (rows + results) / STEP_BYTES.get() * STEP_BYTES.get();
      if (held != counted) {
        heap.add(held - counted);
        counted = held;
      }
    }

    /**
     * Tells whether the batch must end before the next entry. Half of the memory is left for
     * entries that have begun.
     */
    public boolean isFull() {
      return produced >= STEP_BYTES.get() && (produced >= BATCH_BYTES.get() || held() > memory / 2);
    }

    /** Gives the memory of the batch back, and returns the bytes that the batch has produced. */
    public long end() {
      long all = produced;
      produced = 0;
      rows = 0;
      results = 0;
      count();
      return all;
    }
  }
}
