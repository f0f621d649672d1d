package org.raftactors.cluster.nodesim.process;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The heap of one process. Measuring it is expensive, so this class asks the judge for a sample
 * only when the process has done enough work to fill a good part of the heap.
 */
public final class Heap {

  /** Measures heaps. A sample must not change the course of the run. */
  public interface Judge {

    /** Returns the size of each heap. */
    long heapBytes();

    /** Measures the heap of a process, perhaps in the middle of one of its tasks. */
    void sample(SimulatedProcess process);
  }

  private static final long USUAL_BYTES = 512L << 20;
  private static final int SAMPLES_IN_A_HEAP = 4;

  /** A task may have read this much from a disk. */
  private static final int BYTES_OF_A_TASK = 512;

  private final SimulatedProcess process;
  private final @Nullable Judge judge;
  private final Map<Object, Runnable> timers = new LinkedHashMap<>();
  private long work;
  private long largestBatch = 8 << 10;

  Heap(SimulatedProcess process, @Nullable Judge judge) {
    this.process = process;
    this.judge = judge;
  }

  /** Notes that the process has received, sent or produced some bytes. */
  public void handles(long bytes) {
    work += bytes;
    if (judge != null && work >= maxBytes() / SAMPLES_IN_A_HEAP) {
      work = 0;
      judge.sample(process);
    }
  }

  /** Notes that an open batch is about to be stored. It exists only within the present task. */
  public void writesRows(long bytes) {
    if (judge != null && bytes > largestBatch + largestBatch / 4) {
      largestBatch = bytes;
      judge.sample(process);
    }
  }

  /** Returns the tasks of the pending timers, which no actor needs to refer to. */
  public Collection<Runnable> timerTasks() {
    return timers.values();
  }

  long maxBytes() {
    return judge == null ? USUAL_BYTES : judge.heapBytes();
  }

  void runsATask() {
    handles(BYTES_OF_A_TASK);
  }

  void hold(Object timer, Runnable task) {
    if (judge != null) {
      timers.put(timer, task);
    }
  }

  void release(Object timer) {
    if (judge != null) {
      timers.remove(timer);
    }
  }
}
