package org.raftactors.examples.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.process.NodeProcess;

/**
 * A node under faults that may overlap: it is started again when the last one that keeps it down is
 * over. Thread-safe by its monitor, which is held while a signal is sent, but not while a node
 * takes its time to stop.
 *
 * <p>One whose files were damaged may refuse to run with them, once it has said so. It then gets
 * one damaged file back at a time. If it still refuses, it is lost, and nobody starts it again.
 *
 * <p>Where members change, another node may take over the place, which is vacant in between.
 */
final class ChaosNode {

  private static final int START_AGAIN = 75;

  /** The number of damaged files whose originals stay in memory. */
  private static final int MOST_WOUNDS = 9;

  private final List<NodeProcess> processes = new CopyOnWriteArrayList<>();
  private final Path home;
  private final @Nullable OwnDisk disk;
  private int down;
  private int paused;
  private int soundLines = Integer.MAX_VALUE;
  private @Nullable String lost;
  private final List<Damage.Wound> wounds = new ArrayList<>();
  private int linesBeforeRepair;
  private int filesPutBack;
  private boolean isFull;
  private boolean struck;
  private boolean leaves;
  private boolean vacant;

  /**
   * A node.
   *
   * @param process of it
   * @param home directory of all its files
   * @param disk which that is on, null if it shares one
   * @param vacant true if the process is never to run
   */
  ChaosNode(NodeProcess process, Path home, @Nullable OwnDisk disk, boolean vacant) {
    processes.add(process);
    this.home = home;
    this.disk = disk;
    this.vacant = vacant;
  }

  /** The present process, or the last one. */
  NodeProcess process() {
    return processes.get(processes.size() - 1);
  }

  /** The processes of all nodes that were here. */
  List<NodeProcess> processes() {
    return List.copyOf(processes);
  }

  synchronized void start() throws IOException {
    process().start();
  }

  /** True of a node that runs, or should. */
  synchronized boolean isExpected() {
    return lost == null && !vacant;
  }

  /** The node is told to leave the cluster: it ends by itself then, for good. */
  synchronized void mayLeave() {
    leaves = true;
  }

  /** Whatever is here ends, its disk is lost, and another node begins with an empty one. */
  synchronized void renew(NodeProcess next) throws IOException, InterruptedException {
    if (process().isAlive()) {
      process().kill();
    }
    Damage.wipe(home);
    processes.add(next);
    leaves = false;
    vacant = false;
    if (down == 0) {
      next.start();
    }
  }

  /** SIGKILL; what came of it. */
  synchronized Strike.Effect kill() throws InterruptedException {
    down++;
    if (!process().isAlive()) {
      return Strike.Effect.none(process().id() + " was down already");
    }
    process().kill();
    return Strike.Effect.full(process().id() + " killed");
  }

  /** SIGTERM; what came of it is known when the node has ended. */
  Strike.Effect terminate() throws InterruptedException {
    NodeProcess ending = process();
    synchronized (this) {
      down++;
      if (!ending.isAlive()) {
        return Strike.Effect.none(ending.id() + " was down already");
      }
    }
    int status = ending.terminate();
    return Strike.Effect.full(ending.id() + " ended with " + status);
  }

  /** The database of its state store, which exists only with {@code --state disk}. */
  Path stateDatabase() {
    return home.resolve("data").resolve("state").resolve("current");
  }

  /**
   * SIGKILL, and then damage; what came of it. Rows are a cache, so damage that strikes only the
   * state store excuses no failed replica and no lost node.
   */
  synchronized Strike.Effect damage(Random random) throws IOException, InterruptedException {
    String killed = kill().text();
    boolean onlyState = Files.isDirectory(stateDatabase()) && random.nextBoolean();
    List<String> done = onlyState ? Damage.strikeState(stateDatabase(), random) : wound(random);
    if (done.isEmpty()) {
      return Strike.Effect.none(killed + ", there was nothing to damage");
    } else if (!onlyState) {
      soundLines = Math.min(soundLines, NodeLogs.lines(process()).size());
    }
    struck = true;
    return Strike.Effect.full(killed + ", " + String.join(", ", done));
  }

  private List<String> wound(Random random) throws IOException {
    List<Damage.Wound> fresh = Damage.strike(home, random);
    wounds.addAll(0, fresh);
    wounds.subList(Math.min(MOST_WOUNDS, wounds.size()), wounds.size()).clear();
    return fresh.stream().map(Damage.Wound::toString).toList();
  }

  /** Undoes one damage, as an operator with a sound copy would. Tells whether there was any. */
  private boolean putAFileBack(String refusal) throws IOException {
    for (Damage.Wound wound : List.copyOf(wounds)) {
      if (wound.undo()) {
        wounds.remove(wound);
        filesPutBack++;
        System.err.println("chaos: " + this + " gets a file back (" + wound + "): " + refusal);
        return true;
      }
    }
    return false;
  }

  synchronized int filesPutBack() {
    return filesPutBack;
  }

  /** Leaves hardly any room on its disk, or none. */
  synchronized Strike.Effect fill(long leave) throws IOException {
    OwnDisk full = disk;
    if (full == null) {
      throw new IllegalStateException(process().id() + " has no disk of its own");
    }
    struck = true;
    isFull = true;
    return Strike.Effect.full(full.fill(leave) + " bytes left to " + process().id());
  }

  /** There is room again. */
  synchronized void free() throws IOException {
    if (disk != null) {
      disk.free();
      isFull = false;
    }
  }

  /** Ends it for good, and saves what it has from a disk that goes with the cluster. */
  synchronized void keep() throws IOException, InterruptedException {
    if (process().isAlive()) {
      process().kill();
    }
    if (disk != null) {
      disk.moveTo(home.resolveSibling(home.getFileName() + "-kept"));
    }
  }

  /** Lines in the node's log before the first damage; {@code Integer.MAX_VALUE} without any. */
  synchronized int soundLines() {
    return soundLines;
  }

  /** Tells whether any of its files was ever damaged, or its disk was ever filled. */
  synchronized boolean isStruck() {
    return struck;
  }

  synchronized boolean isDamaged() {
    return soundLines < Integer.MAX_VALUE;
  }

  /** Refusal with which the node ended for good, null if the node is not lost. */
  synchronized @Nullable String lost() {
    return lost;
  }

  /** Ends a fault that kept the node down. After the last one, a node that is not lost starts. */
  synchronized void mayRun() throws IOException {
    down--;
    if (down == 0 && isExpected() && !process().isAlive()) {
      process().start();
    }
  }

  /** SIGSTOP; what came of it is seen when it is over. */
  synchronized Strike.Effect pause() throws IOException, InterruptedException {
    paused++;
    if (!process().isAlive()) {
      return Strike.Effect.none(process().id() + " was down");
    }
    process().pause();
    return Strike.Effect.none(process().id() + " stopped");
  }

  /** SIGCONT, unless another fault wants it to stand still; whether it did stand still. */
  synchronized Strike.Effect goOn() throws IOException, InterruptedException {
    paused--;
    boolean stoodStill = process().isAlive() && process().standsStill();
    if (paused == 0 && process().isAlive()) {
      process().goOn();
    }
    return new Strike.Effect(
        stoodStill,
        process().id() + (stoodStill ? " stood still until the end" : " was down or ran"));
  }

  /** As a supervisor would: starts what has ended by itself, and returns its exit status. */
  synchronized Optional<Integer> supervise() throws IOException, InterruptedException {
    if (down > 0 || !isExpected() || process().isAlive()) {
      return Optional.empty();
    }
    int status = process().awaitExit();
    if (leaves && NodeLogs.hasLeft(NodeLogs.lines(process()))) {
      vacant = true;
      return Optional.empty();
    }
    if (isDamaged() && status != START_AGAIN) {
      List<String> lines = NodeLogs.lines(process());
      Optional<String> refusal = NodeLogs.refusal(lines.subList(linesBeforeRepair, lines.size()));
      if (refusal.isPresent()) {
        if (isFull) {
          return Optional.empty(); // The original of a file may need room.
        } else if (putAFileBack(refusal.get())) {
          linesBeforeRepair = lines.size();
          process().start();
        } else {
          lost = refusal.get();
        }
        return Optional.empty();
      }
    }
    process().start();
    return Optional.of(status);
  }

  @Override
  public String toString() {
    return process().id();
  }
}
