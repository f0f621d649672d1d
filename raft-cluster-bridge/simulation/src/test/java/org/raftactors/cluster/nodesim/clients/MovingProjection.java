package org.raftactors.cluster.nodesim.clients;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.NodeProcess;

/**
 * Runs a projection into a map. The runner moves from node to node, overlaps with its predecessor,
 * and has a store that fails before and after commits.
 */
abstract class MovingProjection implements OffsetStore<Map<String, String>> {

  private record Started(NodeProcess at, CompletableFuture<RaftProjection.Running> runner) {}

  final Calls calls;
  final RandomGenerator random;
  Map<String, String> values = new TreeMap<>();
  String offset = "";
  private final Map<NodeProcess, RaftProjection<?, ?, ?, ?>> made = new HashMap<>();
  private @Nullable Started started;
  private boolean finishing;

  MovingProjection(Calls calls, String kind) {
    this.calls = calls;
    this.random = calls.world.random(kind + " of " + calls.chronicle.cluster());
    calls.world.every(Duration.ofMillis(500), this::look);
  }

  /** Demands that the copy catches up. The cluster must have healed, and writes must have ended. */
  void finish(BooleanSupplier hasCaughtUp) {
    finishing = true;
    if (!calls.await(hasCaughtUp, Progress.PATIENCE)) {
      calls.world.fail("progress", this + " does not catch up, although everything has healed");
    }
  }

  abstract RaftProjection<?, ?, ?, ?> projection(NodeProcess at);

  private void look() {
    Started old = started;
    if (old != null
        && old.at.process().isAlive()
        && !old.at.isStopping()
        && (finishing || random.nextInt(40) > 0)) {
      return;
    }
    made.keySet().removeIf(each -> !each.process().isAlive());
    if (old != null) {
      calls.world.after(
          Duration.ofMillis(random.nextInt(3_000)),
          () -> calls.watch(old.runner.thenAcceptAsync(each -> each.stop(), old.at.process())));
    }
    NodeProcess at = calls.anyNode();
    started = at == null ? null : new Started(at, new CompletableFuture<>());
    if (started != null) {
      Started mine = started;
      at.process().execute(() -> start(mine));
    }
  }

  private void start(Started mine) {
    if (!mine.at.isStopping()) {
      RaftProjection.Running runner =
          made.computeIfAbsent(mine.at, this::projection)
              .withBatchSize(1 + random.nextInt(8))
              .start(mine.at.system());
      calls.watch(runner.whenEnded().toCompletableFuture());
      mine.runner.complete(runner);
    }
  }

  @Override
  public String load(String projection) {
    if (calls.chronicle.money().calls().isHeld()) {
      calls.world.fail("hold", this + " uses its store, although nobody has resumed its cluster");
    }
    return offset;
  }

  @Override
  public boolean commit(
      String projection, String expected, String next, Work<Map<String, String>> work)
      throws Exception {
    if (!offset.equals(expected)) {
      calls.world.count("projection overtaken");
      return false;
    }
    Map<String, String> copy = new TreeMap<>(values);
    work.run(copy);
    mayFail();
    values = copy;
    offset = next;
    mayFail();
    return true;
  }

  private void mayFail() throws IOException {
    if (!finishing && random.nextInt(30) == 0) {
      throw new IOException("the simulated offset store fails");
    }
  }

  @Override
  public String toString() {
    return "the projection at \"" + offset + "\"";
  }
}
