package org.raftactors.cluster.internal.operations.archive;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Tells what a long command is doing, every few seconds. For one thread. */
final class Progress {

  private static final long EVERY_NANOS = Duration.ofSeconds(3).toNanos();

  private final ProcessEnvironment process = ProcessEnvironment.ofCaller();
  private final Consumer<String> out;
  private long toldAt = process.nanoTime() - EVERY_NANOS;

  Progress(Consumer<String> out) {
    this.out = out;
  }

  /** Tells something that the operator must know, however recent the last text is. */
  void warn(String text) {
    out.accept("warning: " + text);
  }

  void tell(Supplier<String> text) {
    if (process.nanoTime() - toldAt >= EVERY_NANOS) {
      toldAt = process.nanoTime();
      out.accept(text.get());
    }
  }
}
