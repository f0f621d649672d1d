package org.raftactors.cluster.nodesim.clients;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.Committed;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.mail.Mailroom;
import org.raftactors.cluster.nodesim.money.Bank;

/**
 * Keeps a copy of all keys up to date with the library's runner. The runner moves from node to
 * node, overlaps with its predecessor, and has a store that fails before and after commits. Each
 * command must give the copy the value that it gave the state machines, so a command that is
 * skipped, doubled or out of order fails the run.
 */
final class ProjectedCopy
    implements OffsetStore<Map<String, String>>,
        RaftProjection.Rebuild<Map<String, String>, String> {

  private record Started(NodeProcess at, CompletableFuture<RaftProjection.Running> runner) {}

  private final Calls calls;
  private final RandomGenerator random;
  private Map<String, String> values = new TreeMap<>();
  private String offset = "";
  private @Nullable Started started;
  private boolean finishing;

  ProjectedCopy(Calls calls) {
    this.calls = calls;
    this.random = calls.world.random("projection of " + calls.chronicle.cluster());
    calls.world.every(Duration.ofMillis(500), this::look);
  }

  /** Demands that the copy catches up. The cluster must have healed, and writes must have ended. */
  void finish() {
    finishing = true;
    if (!calls.await(this::hasCaughtUp, Progress.PATIENCE)) {
      calls.world.fail("progress", this + " does not catch up, although everything has healed");
    }
  }

  private boolean hasCaughtUp() {
    return Clients.KEYS.stream()
        .allMatch(key -> values.getOrDefault(key, "").equals(calls.chronicle.value(key)));
  }

  private void look() {
    Started old = started;
    if (old != null
        && old.at.process().isAlive()
        && !old.at.isStopping()
        && (finishing || random.nextInt(40) > 0)) {
      return;
    }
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
          RaftProjection.of("copy", mine.at.client(), this, this::handle)
              .withRebuild(Ledger.ALL, this)
              .withBatchSize(1 + random.nextInt(8))
              .start(mine.at.system());
      calls.watch(runner.whenEnded().toCompletableFuture());
      mine.runner.complete(runner);
    }
  }

  private void handle(Map<String, String> copy, List<Committed<String>> entries) {
    for (Committed<String> entry : entries) {
      for (String command : entry.commands()) {
        calls.world.count("projected command");
        if (Bank.has(command)) {
          calls.chronicle.money().streamed(entry.token().index(), command);
          continue;
        } else if (Mailroom.has(command)) {
          continue;
        }
        String[] words = command.split(" ", 2);
        String value = Ledger.append(copy.getOrDefault(words[0], ""), words[1]);
        copy.put(words[0], value);
        String result = calls.chronicle.resultOf(words[1]);
        if (!value.equals(result)) {
          calls.world.fail(
              "exactly once",
              "%s makes [%s] of %s, which gave [%s]".formatted(this, value, command, result));
        }
      }
    }
  }

  @Override
  public void clear(Map<String, String> copy) {
    calls.world.count(offset.isEmpty() ? "projection begun" : "projection rebuilt");
    copy.clear();
  }

  @Override
  public void load(Map<String, String> copy, String state) {
    for (String line : state.lines().toList()) {
      String[] pair = line.split("=", 2);
      if (copy.put(pair[0], pair[1]) != null) {
        calls.world.fail("exactly once", this + " is given " + pair[0] + " twice in a rebuild");
      }
    }
  }

  @Override
  public String load(String projection) {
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
