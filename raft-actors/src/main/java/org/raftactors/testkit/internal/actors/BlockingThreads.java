package org.raftactors.testkit.internal.actors;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The threads of one process that may block: each task begins after the time that the disk takes,
 * now and then a long time. Many do all they do at once; the others pause where they wait for the
 * disk, while the replica goes on, crashes and is started again. Ends with the process, whatever
 * still waits.
 */
final class BlockingThreads implements Executor {

  private final EventLoop loop;
  private final Disk disk;
  private final String lane;
  private final List<SlicedTask> tasks = new ArrayList<>();
  private boolean over;

  /**
   * Those of a process.
   *
   * @param lane of the process, which may be paused
   * @param disk that its tasks are busy with
   */
  BlockingThreads(EventLoop loop, String lane, Disk disk) {
    this.loop = loop;
    this.lane = lane;
    this.disk = disk;
  }

  @Override
  public void execute(Runnable task) {
    boolean sliced = disk.isSharedByThreads();
    later(
        () -> {
          if (sliced) {
            SlicedTask own = new SlicedTask(loop, task, this::begin, paused -> later(paused::goOn));
            tasks.removeIf(SlicedTask::isOver);
            tasks.add(own);
            own.goOn();
          } else {
            task.run();
          }
        });
  }

  private void later(Runnable slice) {
    loop.after(disk.blockingNanos(), () -> disk.whenItWorks(() -> begin(slice)));
  }

  private void begin(Runnable slice) {
    loop.execute(
        lane,
        () -> {
          if (!over) {
            slice.run();
          }
        });
  }

  /** The process is gone. */
  void end() {
    over = true;
  }

  boolean isOver() {
    return over;
  }

  /** The run is over: no thread stays behind. */
  void unwind() {
    over = true;
    tasks.forEach(SlicedTask::unwind);
    tasks.clear();
  }
}
