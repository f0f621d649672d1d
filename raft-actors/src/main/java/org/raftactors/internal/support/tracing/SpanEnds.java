package org.raftactors.internal.support.tracing;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.LoggerFactory;

/**
 * Ends spans on a thread of its own, because a tracer may export a span where it ends. The thread
 * lives only while spans arrive. Thread-safe.
 */
public final class SpanEnds {

  static final int MOST_WAITING = 8192;

  private static final ThrottledLog LOG = new ThrottledLog(LoggerFactory.getLogger(SpanEnds.class));

  private final ProcessEnvironment process;
  private final BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>(MOST_WAITING);
  private boolean hasThread;

  public SpanEnds(ProcessEnvironment process) {
    this.process = process;
  }

  /** Never waits for the tracer, and drops the span if too many others do. */
  public void add(Runnable end) {
    if (!waiting.offer(end)) {
      LOG.warn(
          "a span is dropped, because {} spans wait for the tracer. Export them in batches",
          MOST_WAITING);
    }
    startIfNeeded();
  }

  private synchronized void startIfNeeded() {
    if (!hasThread && !waiting.isEmpty()) {
      var unused = process.startThread("raft-tracing", this::work);
      hasThread = true;
    }
  }

  private void work() {
    try {
      Runnable end;
      while ((end = waiting.poll(1, TimeUnit.SECONDS)) != null) {
        Tracing.guarded(end);
      }
    } catch (InterruptedException e) {
      // The tracer has interrupted this thread, so another one goes on.
    } finally {
      synchronized (this) {
        hasThread = false;
      }
      startIfNeeded();
    }
  }
}
