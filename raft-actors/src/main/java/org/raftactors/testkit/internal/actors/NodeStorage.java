package org.raftactors.testkit.internal.actors;

import org.raftactors.StateMachineFactory;

/** Tells the {@link SimulatedStorage} of a node what happens to that node. */
final class NodeStorage<C, Q, R> {

  private static final long TICK_NANOS = 250_000_000;

  private final SimulatedStorage<C, Q, R> storage;
  private final String who;
  private final String lane;
  private final EventLoop loop;
  private final Findings findings;
  private boolean running;
  private boolean hasFailed;

  NodeStorage(SimulatedStorage<C, Q, R> storage, long node, EventLoop loop, Findings findings) {
    this.storage = storage;
    this.who = "r" + node;
    this.lane = SimulatedSystem.lane(node);
    this.loop = loop;
    this.findings = findings;
  }

  StateMachineFactory<C, Q, R> start(BlockingThreads threads, NodeClock clock) {
    running = true;
    tickLater(threads);
    return storage.start(clock::nanos);
  }

  private void tickLater(BlockingThreads threads) {
    Runnable tick =
        () -> {
          if (!threads.isOver()) {
            checked(storage::tick);
            tickLater(threads);
          }
        };
    loop.after(TICK_NANOS, () -> loop.execute(lane, tick));
  }

  void end(boolean killed) {
    if (running) {
      running = false;
      checked(killed ? storage::crash : storage::stop);
    }
  }

  String fail() {
    hasFailed = true;
    return storage.fail();
  }

  void mend() {
    storage.mend();
  }

  /** Tells whether a fault explains that a replica has ended with a failure of this storage. */
  boolean mayFail() {
    return hasFailed;
  }

  private void checked(Runnable call) {
    try {
      call.run();
    } catch (RuntimeException | AssertionError e) {
      findings.violated(
          Checks.STORAGE, "the storage of " + who + " fails a check: " + CrashCause.stackTrace(e));
    }
  }
}
