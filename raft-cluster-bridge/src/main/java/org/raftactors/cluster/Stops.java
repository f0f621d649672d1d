package org.raftactors.cluster;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the time for which the caller of a stop waits. Nothing can end a thread that hangs in the
 * application's code, so the stop itself goes on, and frees nothing before that code has returned.
 */
final class Stops {
  private static final Logger LOG = LoggerFactory.getLogger(Stops.class);

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private Stops() {}

  /**
   * Returns a copy of a stage that fails with a {@link TimeoutException} if the stop is late.
   *
   * @param late names what has not stopped
   */
  static CompletionStage<Done> bounded(
      ProcessEnvironment process, CompletableFuture<Done> stopped, Supplier<String> late) {
    return process
        .orTimeout(stopped.copy(), PATIENCE)
        .exceptionallyCompose(failure -> stopped.isDone() ? stopped : timedOut(late.get()));
  }

  private static CompletionStage<Done> timedOut(String what) {
    String text =
        "%s has not stopped within %s s. The application's code or a disk may hang, which a thread dump shows. The stop ends when that call returns"
            .formatted(what, PATIENCE.toSeconds());
    LOG.error("{}", text);
    return CompletableFuture.failedStage(new TimeoutException(text));
  }
}
