package org.raftactors.cluster.scenarios.applications;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.fixtures.RealCluster;

/** Code that waits where Pekko says that it may wait does not keep a node from starting. */
class WaitingApplicationTest {

  @TempDir Path directory;

  @Test
  void node_starts_whileComponentsWaitForIt() throws Exception {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      RealCluster.Running one = cluster.up("n1");
      Executor blocking = one.system().dispatchers().lookup(DispatcherSelector.blocking());
      CountDownLatch over = new CountDownLatch(1);
      for (int i = 0; i < 16; i++) {
        blocking.execute(
            () -> {
              try {
                while (!one.started().toCompletableFuture().isDone()
                    && !over.await(10, TimeUnit.MILLISECONDS)) {
                  // Waits for the node, as whoever needs it does.
                }
              } catch (InterruptedException e) {
                throw new IllegalStateException(e);
              }
            });
      }
      try {
        one.started().toCompletableFuture().get(120, TimeUnit.SECONDS);
      } finally {
        over.countDown();
      }
    }
  }
}
