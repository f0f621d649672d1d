package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.money.CallHistory;

/** The operator who resumes a restored or recovered cluster. */
final class Resumption {
  private static final Duration LOOK_EVERY = Duration.ofMillis(500);

  private final Calls calls;
  private final CallHistory history;
  private final RandomGenerator random;
  private CompletableFuture<?> request = CompletableFuture.completedFuture(true);
  private long askedAt;
  private boolean isDue;

  /**
   * Looks at the cluster from now on.
   *
   * @param isPrompt false to leave the cluster held until {@link #finish}
   */
  Resumption(Calls calls, boolean isPrompt) {
    this.calls = calls;
    this.history = calls.chronicle.money().calls();
    this.random = calls.world.random("resumption of " + calls.chronicle.cluster());
    this.isDue = isPrompt;
    calls.world.every(LOOK_EVERY, this::look);
  }

  /** Demands that the cluster is resumed. It must have healed. */
  void finish() {
    isDue = true;
    if (history.mayBeHeld() && !calls.await(() -> !history.mayBeHeld(), Progress.PATIENCE)) {
      calls.world.fail("progress", "resume does not succeed, although everything has healed");
    }
  }

  private void look() {
    // A process that dies answers nothing.
    boolean isFree = request.isDone() || calls.world.now() - askedAt > 10 * LOOK_EVERY.toNanos();
    NodeProcess at =
        isDue && history.mayBeHeld() && isFree && random.nextInt(3) == 0 ? calls.anyNode() : null;
    if (at != null) {
      history.resumed();
      askedAt = calls.world.now();
      request =
          CompletableFuture.completedFuture(at)
              .thenComposeAsync(node -> node.node().cluster().resume(), at.process())
              .thenAccept(
                  change -> {
                    if (change instanceof ClusterChange.Accepted) {
                      history.confirmResumption();
                    }
                  });
    }
  }
}
