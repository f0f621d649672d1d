package org.raftactors.cluster.internal.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Asks for a format level until the cluster has it, a node prevents it, or the time is over. */
public final class LevelRequest {

  private static final Duration PAUSE = Duration.ofMillis(50);

  private final CompletableFuture<Boolean> result = new CompletableFuture<>();
  private final ClientHost host;
  private final ProcessEnvironment process;
  private final Executor later;
  private final int level;
  private final Duration within;
  private final long began;

  public LevelRequest(ClientHost host, ActorSystem<?> system, int level, Duration within) {
    this.host = host;
    this.process = ProcessEnvironment.of(system);
    this.later = process.delayed(PAUSE, OwnActors.executor(system));
    this.level = level;
    this.within = within;
    this.began = process.nanoTime();
  }

  public CompletionStage<Boolean> begin() {
    look();
    return result;
  }

  private void look() {
    if (host.map().level() >= level) {
      result.complete(true);
    } else if (!host.gates().askForLevel(level)) {
      result.complete(false);
    } else if (process.nanoTime() - began < within.toNanos()) {
      later.execute(this::look);
    } else {
      String text = "the system partition has not raised the format level to %d within %s";
      result.completeExceptionally(new TimeoutException(text.formatted(level, within)));
    }
  }
}
