package org.raftactors.cluster.nodesim.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Kills a process before each of its syncs in turn, restarts it, and then cuts the power. The
 * restarted process can read what was never synced, so it must sync whatever it relies on.
 */
public final class KillThenPowerCut {

  private static final int ENDINGS = 20;

  /** Works with the files below the root of a disk. */
  @FunctionalInterface
  public interface Step {
    void run(Path root) throws IOException;
  }

  /** The restarted process. */
  @FunctionalInterface
  public interface Restart {
    /** Returns the check that must hold after the power cut. */
    Step run(Path root) throws IOException;
  }

  /** No code under test handles this, just as no code handles a kill. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;
  }

  private KillThenPowerCut() {}

  /** Plays every place of the kill with several outcomes of the power cut. */
  public static void atEverySync(Step killed, Restart restart) throws IOException {
    int syncs = 0;
    while (play(syncs, killed, restart)) {
      syncs++;
    }
    assertThat(syncs).as("syncs of the killed process").isPositive();
  }

  /** Returns false if the process finished before the kill. */
  private static boolean play(int syncs, Step killed, Restart restart) throws IOException {
    for (int seed = 0; seed < ENDINGS; seed++) {
      SimulatedDisk disk = new SimulatedDisk("n1", () -> 0);
      AtomicInteger left = new AtomicInteger(syncs);
      disk.intercept(
          (operation, path) -> {
            if (operation == SimulatedDisk.Operation.SYNC && left.getAndDecrement() == 0) {
              throw new Killed();
            }
          });
      try {
        killed.run(disk.newProcess().getPath("/"));
        return false;
      } catch (Killed e) {
        disk.endProcesses();
      }
      Step check = restart.run(disk.newProcess().getPath("/"));
      disk.powerCut(new SplittableRandom(seed));
      check.run(disk.newProcess().getPath("/"));
    }
    return true;
  }
}
