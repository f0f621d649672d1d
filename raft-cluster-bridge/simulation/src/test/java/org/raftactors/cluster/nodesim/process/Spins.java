package org.raftactors.cluster.nodesim.process;

/**
 * Fails a run in which a process is busy without a pause, as in a retry that never waits. Such a
 * process may still answer, but in reality it takes a whole processor from the application.
 */
final class Spins {

  private static final long WINDOW_NANOS = 1_000_000_000;

  /** A task takes 10 µs on average, so this many tasks fill a third of the window. */
  private static final int MOST_TASKS = 33_000;

  private final World world;
  private final String process;
  private long windowBegan;
  private int tasks;
  private int backlog;

  Spins(World world, String process) {
    this.world = world;
    this.process = process;
  }

  /** Allows one further task after a pause, for a message that has arrived during that pause. */
  void allowATask() {
    backlog++;
  }

  void runs(Runnable task) {
    if (world.now() - windowBegan > WINDOW_NANOS) {
      windowBegan = world.now();
      tasks = 0;
    }
    tasks -= backlog;
    backlog = 0;
    if (++tasks == MOST_TASKS) {
      world.fail(
          "spins",
          "%s has run %d tasks within a second, and the last task was %s"
              .formatted(process, tasks, task.getClass().getName()));
    }
  }
}
