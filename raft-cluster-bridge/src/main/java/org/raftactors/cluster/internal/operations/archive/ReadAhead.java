package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Reads a bounded number of segments at once, and gives them to one thread in their order. */
final class ReadAhead<T> {

  interface Read<T> {
    T of(SegmentName name) throws IOException;
  }

  private final ProcessEnvironment process = ProcessEnvironment.ofCaller();
  private final Queue<CompletableFuture<T>> running = new ArrayDeque<>();
  private final Iterator<SegmentName> names;
  private final int width;
  private final Read<T> read;

  /** With a width of 1, it starts no thread. */
  ReadAhead(List<SegmentName> names, int width, Read<T> read) {
    this.names = names.iterator();
    this.width = Math.min(width, names.size());
    this.read = read;
  }

  /** Fills at most a quarter of a node's heap, since a segment has a sixteenth or 32 MiB. */
  static int widthForTools() {
    return (int)
        Math.max(4, Math.min(16, ProcessEnvironment.ofCaller().maxHeapBytes() / (128 << 20)));
  }

  T next() throws IOException {
    if (width == 1) {
      return read.of(names.next());
    }
    while (running.size() < width && names.hasNext()) {
      SegmentName name = names.next();
      running.add(
          CompletableFuture.supplyAsync(
              () -> fetch(name), work -> process.startThread("raft-archive-read", work)));
    }
    try {
      return process.get(running.remove(), Duration.ofDays(1));
    } catch (ExecutionException | TimeoutException e) {
      throw e.getCause() instanceof IOException failure
          ? failure
          : new IOException(e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the reading of the archive was interrupted");
    }
  }

  private T fetch(SegmentName name) {
    try {
      return read.of(name);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }
}
